/** What would cut off the admin, the cluster or the visitors: refused beforehand where that can be known, else put back. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { adminOf } from './admin.ts';
import { isAll } from './extent.ts';
import { type Ended, runRelais } from './run-relais.ts';
import { startRelais } from './start-relais.ts';
import { type Project, twoNodes } from './two-nodes.ts';
import { expectServedWhile } from './visitors.ts';

const names = ['one', 'two'] as const;
type Name = (typeof names)[number];
const last = { one: '11', two: '12' } as const;

/** All that a refused or undone apply must leave as it was. What it notes for itself is not asked. */
const look = `cd /
find etc/corosync etc/apache2/*-available etc/apache2/*-enabled etc/hosts etc/ufw srv/relais -path '*/versions' -prune -o -printf '%y %m %u:%g %p %l\\n' 2>/dev/null |
  grep -v 'relais-status\\|mods-' | sort
find etc/corosync etc/apache2/*-available etc/hosts etc/ufw -type f -exec sha256sum {} + 2>/dev/null | grep -v mods- | sort -k 2
for unit in corosync pacemaker apache2; do systemctl is-active $unit; done
cibadmin --query --scope configuration | grep -v 'name="last-lrm-refresh"'
corosync-cmapctl -g totem.token; corosync-cmapctl | grep 'ring._addr'
iptables-save 2>/dev/null | grep ufw-user-input`;

interface Refusal {
  readonly name: string;
  /** Of the file, which is as it was applied before. */
  readonly edit: (yaml: string) => string;
  /** Done by hand on the second node before, and undone after. */
  readonly byHand?: readonly [string, string];
  readonly says: readonly RegExp[];
  /** Held by a test without hosts too: tried here with RELAIS_TESTS=all alone. */
  readonly isAlsoPure?: true;
}

const broken = '/etc/apache2/conf-enabled/by-hand.conf';
const away = (network: string): readonly [string, string] => [
  `nft 'table inet away { chain out { type filter hook output priority 0; ip daddr ${network}.0/24 udp dport 5405-5412 drop; }; }'`,
  'nft delete table inet away',
];

/** The second parameter has the first three numbers of the lab's two networks. */
export const harmfulChangesCases = (lab: () => Lab, [first, second]: readonly [string, string]): void => {
  let project: Project;
  const { tryOn } = adminOf(lab, () => project.folder);
  let yaml: string;
  const table: string[] = [];
  const state = async (): Promise<string> =>
    (await Promise.all(names.map(async (name) => `${name}\n${await tryOn(name, look)}`))).join('\n');
  const write = (edit: (text: string) => string): void =>
    writeFileSync(path.join(project.folder, 'relais.yaml'), edit(yaml));
  const withLinks =
    (links: (name: Name) => readonly string[]) =>
    (text: string): string =>
      names.reduce((before, name) => {
        const own = `${first}.${last[name]}`;
        return before.replace(
          `  ${name}: ${own}`,
          `  ${name}: { address: ${own}, links: [${links(name).join(', ')}] }`,
        );
      }, text);
  const apply = (...words: readonly string[]): Promise<Ended> =>
    runRelais(project.folder, ['apply', '--yes', '--output', 'plain', ...words]);
  /** With the site watched meanwhile. */
  const watched = async (work: () => Promise<Ended>): Promise<{ readonly ended: Ended; readonly gapMs: number }> => {
    let ended: Ended | undefined;
    const gapMs = await expectServedWhile(project.ip, async () => {
      ended = await work();
    });
    if (ended === undefined) throw new Error('it did not end');
    return { ended, gapMs };
  };
  const tell = (what: string, outcome: string, { ended, gapMs }: { ended: Ended; gapMs: number }): void => {
    table.push(
      `${what}: ${outcome} after ${(ended.elapsedMs / 1000).toFixed(1)} s, longest gap ${Math.round(gapMs)} ms`,
    );
  };

  beforeAll(async () => {
    project = twoNodes(lab());
    yaml = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8');
    const { exitCode, stderr } = await apply();
    expect(exitCode, stderr).toBe(0);
  }, 900_000);
  afterAll(() => {
    rmSync(project.folder, { recursive: true });
    process.stderr.write(`Debian ${lab().debian}\n${table.map((line) => `  ${line}\n`).join('')}`);
  });

  const otherSite = (text: string): string =>
    text.replace(/inform\.test: .*/, (line) => `${line}\n        other.test: { root: ./site }`);
  const otherAddress =
    (address: string) =>
    (text: string): string =>
      text.replace(/address: \S+\/24/, `address: ${address}`);
  const refusals: readonly Refusal[] = [
    {
      name: 'an Apache that was broken by hand',
      edit: otherSite,
      byHand: [`printf '\\n\\nNonsense\\n' > ${broken}`, `rm ${broken}`],
      says: [/\[two\] error\[check\/server-configuration\].*line 3 of \S+by-hand\.conf: Invalid command 'Nonsense'/],
    },
    {
      name: 'an Apache configuration that fails together with the new one alone',
      edit: otherSite,
      byHand: [
        `printf '<IfFile /etc/apache2/sites-available/relais-other.test.conf>\\nNonsense\\n</IfFile>\\n' > ${broken}`,
        `rm ${broken}`,
      ],
      says: [/\[two\] error\[check\/configuration-refused\]/, /line 2 of \S+by-hand\.conf/],
    },
    {
      name: 'a corosync.conf that Corosync would not start with',
      edit: (text) => `${text}corosync:\n  totem: { hold: 1 }\n`,
      says: [/:14:1: \[one\] error\[apply\/refused-beforehand\]/, /token hold timeout/],
    },
    {
      name: 'a link whose packets do not get through',
      edit: withLinks((name) => [`${first}.${last[name]}`, `${second}.${last[name]}`]),
      byHand: away(second),
      says: [/\[one\] error\[check\/port-blocked\].*UDP 5406 from two .* does not reach one/],
    },
    {
      name: 'a link on an address that a node does not have',
      isAlsoPure: true,
      edit: withLinks((name) => [`${first}.${last[name]}`, `${second}.${name === 'two' ? '77' : last[name]}`]),
      says: [/:4:3: \[two\] error\[check\/address-not-there\].*does not have the address \S+\.77/],
    },
    {
      name: "a service address that is a node's own",
      edit: otherAddress(`${second}.12/24`),
      says: [/:9:14: \[two\] error\[check\/address-set-by-hand\].*on eth1, but no cluster has set it/],
    },
    {
      name: 'a service address that is the broadcast address of the interface',
      isAlsoPure: true,
      edit: otherAddress(`${first}.255/16`),
      says: [/:9:14: \[one\] error\[check\/address-of-network\]/],
    },
    {
      name: 'a service address that a node of the file has',
      isAlsoPure: true,
      edit: otherAddress(`${first}.12/24`),
      says: [/:9:14: error\[config\/address-twice\].*node two/],
    },
    {
      name: 'a service address in a network of nobody',
      isAlsoPure: true,
      edit: otherAddress('198.51.100.5/24'),
      says: [/:9:14: \[one\] error\[check\/no-service-network\]/],
    },
    {
      name: 'a port for ssh at which nobody listens',
      isAlsoPure: true,
      edit: (text) => text.replace(`two: ${first}.12`, `two: { address: ${first}.12, ssh: { port: 2222 } }`),
      says: [/:4:3: \[two\] error\[host\/connection-refused\].*port 2222/],
    },
  ];

  it.each(refusals.filter(({ isAlsoPure }) => isAll || isAlsoPure === undefined))(
    'refuses beforehand $name',
    async ({ name, edit, byHand: [make, undo] = ['', ''], says }) => {
      if (make !== '') await tryOn('two', make);
      try {
        const before = await state();
        write(edit);
        const seen = await watched(apply);
        tell(name, 'refused', seen);
        expect(seen.ended.exitCode).toBe(1);
        for (const words of says) expect(seen.ended.stderr).toMatch(words);
        expect(await state()).toBe(before);
      } finally {
        if (undo !== '') await tryOn('two', undo);
      }
    },
  );

  it('has the status name a file of Apache that somebody broke, while the site still answers', async () => {
    write((text) => text);
    await tryOn('two', `echo Nonsense > ${broken}`);
    const { stdout } = await runRelais(project.folder, ['status', '--output', 'json']);
    const check = await runRelais(project.folder, ['check', '--output', 'plain']);
    await tryOn('two', `rm ${broken}`);
    const { verdict, findings } = JSON.parse(stdout) as {
      verdict: string;
      findings: { code: string; host: string }[];
    };
    expect(verdict).toBe('yellow');
    expect(findings).toMatchObject([
      { code: 'status/server-configuration', host: 'two' },
      { code: 'status/only-on-spare', host: 'two' },
    ]);
    expect(check.exitCode).toBe(1);
    expect(check.stderr).toMatch(
      /line 1 of \S+by-hand\.conf[\s\S]*on two\. To test it, type there: apache2ctl configtest/,
    );
  });

  /** An apply that goes wrong without having been foreseeable: all is as before it, and the site answered all the while. */
  const comesBack = async (what: string, work: () => Promise<Ended>): Promise<Ended> => {
    const before = await state();
    const seen = await watched(work);
    tell(what, 'put back', seen);
    expect(seen.ended.stderr).toContain('apply/rolled-back');
    expect(seen.ended.exitCode).toBe(1);
    expect(await state()).toBe(before);
    return seen.ended;
  };

  it('puts back an address that Pacemaker can place nowhere', async () => {
    write(
      (text) =>
        `${text}resources:\n  far: { agent: ocf:heartbeat:IPaddr2, params: { ip: 198.51.100.5, cidr_netmask: '24' } }\n`,
    );
    const { stderr } = await comesBack('an address of no network, in Pacemaker’s own words', () =>
      apply('--confirm-timeout', '10'),
    );
    expect(stderr).toMatch(/All changes of this apply were undone\. Reason: The cluster (is not|will not be) whole/);
  });

  it.runIf(isAll)('puts back a ring that does not form, the services running on', async () => {
    write(withLinks((name) => [`${second}.${last[name]}`]));
    await comesBack('a ring that does not form', async () => {
      const run = startRelais(project.folder, ['apply', '--yes', '--output', 'ndjson', '--confirm-timeout', '60']);
      await run.says('"started"', '/cluster down');
      await tryOn('two', away(second)[0]);
      return await run.ended;
    });
    await tryOn('two', away(second)[1]);
  });

  it.runIf(isAll)('puts back a firewall whose reload has shut ssh out', async () => {
    const ufw = `export DEBIAN_FRONTEND=noninteractive
apt-get -q update >/dev/null; apt-get -q -y install --no-install-recommends ufw iptables >/dev/null
ufw allow 22/tcp; ufw allow 80/tcp; ufw allow 5404:5407/udp; ufw --force enable`;
    // Somebody took ssh out of the file and has not loaded it: the next rule that is added does.
    const latent = `sed -i '/### tuple ### allow tcp 22 /,+1d' /etc/ufw/user.rules /etc/ufw/user6.rules`;
    await tryOn('one', `${ufw}; ${latent}`);
    expect(await tryOn('one', 'iptables-save')).toMatch(/ufw-user-input .*--dport 22 /);
    write((text) => text);
    await comesBack('a firewall whose reload shuts ssh out', () => apply('--confirm-timeout', '15'));
    expect(await tryOn('one', 'iptables-save')).toMatch(/ufw-user-input .*--dport 22 /);
    await tryOn('one', 'ufw disable; apt-get -q -y purge ufw >/dev/null');
  });
};
