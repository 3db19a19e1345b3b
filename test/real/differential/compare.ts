/** Sends one visit to the plain server and to the cluster, and compares what the client prints. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { on } from '../admin.ts';
import { plainDomain } from './plain-server.ts';
import { siteNames } from './sites.ts';
import type { Visit } from './visits.ts';

/** It has no site, and both sides are equally far from it. */
export const visitorHost = 'arbiter';

export const expectSame = async (lab: Lab, { name, script, plain, difference }: Visit): Promise<void> => {
  const visit = (domain: string): Promise<string> => on(lab, visitorHost, asVisitor(script), domain);
  const [ofPlain, ofRelais] = await Promise.all([visit(plainDomain), visit('test')]);
  expect(ofPlain, `${name}, on the plain server`).toMatch(plain);
  if (difference === undefined) return expect(ofRelais, `${name}, behind relais`).toBe(ofPlain);
  expect(ofRelais, `${name}, behind relais`).toMatch(difference.relais);
  const table = readFileSync(new URL('../../../docs/differences.md', import.meta.url), 'utf8');
  expect(table).toContain(`\n| ${difference.row} |`);
};

const asVisitor = (script: string): string => String.raw`domain=$1 folder=$(mktemp -d)
unset http_proxy https_proxy
get() { curl --no-progress-meter --insecure -m 500 -w ' %{http_code}\n' "$@"; }
(cd "$folder" || exit; ${script}
) 2>&1
rm -rf "$folder"`;

/**
 * The plain server is no oracle for this: its podman loses its rules for good with a reload of the firewall. A request in that moment may hang
 * behind relais, too, so this one is repeated.
 */
export const expectStackBack = async (lab: Lab, site: string): Promise<void> => {
  const ask = `curl -sS --noproxy '*' -m 10 --retry 5 --retry-delay 1 -o /tmp/page -w '%{http_code}' "http://$1/"`;
  expect(await on(lab, visitorHost, ask, site), site).toBe('200');
};

/** Points the names of both sides' sites to their addresses, on one host. */
export const enterNames = async (lab: Lab, host: string, clusterAddress: string): Promise<void> => {
  const line = (address: string, domain: string): string =>
    `${address} ${siteNames.map((name) => `${name}.${domain}`).join(' ')} # sites`;
  const replace = String.raw`others=$(grep -v '# sites$' /etc/hosts); printf '%s\n' "$others" "$@" >/etc/hosts`;
  await on(lab, host, replace, line(clusterAddress, 'test'), line(lab.client.address, plainDomain));
};
