/** A cluster on Debian 12 whose visitors write all the time, for the tests of `relais upgrade --release`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import path from 'node:path';
import { expect, vi } from 'vitest';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { type DatabaseName, databases } from '../../support/numbered-databases.ts';
import { printRows, type RowsWritten, writeRowsWhile } from '../../support/numbered-rows.ts';
import { type adminOf, on, patiently } from '../admin.ts';
import type { Store } from './stores.ts';

export const nodes = ['one', 'two'] as const;
export const machines = [...nodes, 'arbiter'];

export type Admin = ReturnType<typeof adminOf>;
export type Written = Pick<Store, 'name' | 'site' | 'pages' | 'findLost'>;

export const rowsIn = (engine: DatabaseName): Written => ({ ...databases[engine], name: 'rows', site: 'rows.test' });

export const addressIn = (lab: Lab, last: number): string => hostOfLab(lab, 'one').address.replace(/\d+$/, `${last}`);

export const put = (folder: string, file: string, text: string): void => {
  mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  writeFileSync(path.join(folder, file), text);
};

/** Writes the pages of the sites. @returns the beginning of relais.yaml, and the lines of `sites:` */
export const writeSites = (lab: Lab, folder: string, sites: readonly Written[]): readonly [string, string] => {
  for (const { name, pages } of sites)
    for (const [file, text] of Object.entries(pages)) put(folder, `${name}/${file}`, text);
  const [one, two, arbiter] = machines.map((name) => hostOfLab(lab, name).address);
  return [
    `cluster: old\nnodes: { one: ${one}, two: ${two} }\narbiter: ${arbiter}\nfencing: none\n`,
    sites.map(({ name, site }) => `        ${site}: { root: ./${name}, php: yes, user: www-data }\n`).join(''),
  ];
};

/** The image has the packages of all machines. A folder that came with it can't be renamed, as one on a disk can. */
export const trimHosts = async (lab: Lab): Promise<void> => {
  const ofNodes =
    "'php*' 'apache2*' 'pacemaker*' 'resource-agents*' 'mariadb*' 'postgresql*' 'patroni*' 'python3*' syncthing";
  const fromImage =
    'for each in /var/lib/postgresql/*/main; do [ ! -d "$each" ] || { cp -a "$each" "$each.new" && rm -r "$each" && mv "$each.new" "$each"; }; done';
  await Promise.all([
    on(
      lab,
      'arbiter',
      `dpkg-query -Wf '\${db:Status-Abbrev}\${Package}\\n' ${ofNodes} 2>/dev/null | sed -n 's/^ii //p' |
DEBIAN_FRONTEND=noninteractive xargs apt-get -qq purge --auto-remove >/dev/null`,
    ),
    ...nodes.map((node) => on(lab, node, fromImage)),
  ]);
};

const failsWithNewPhp =
  "<?php if (PHP_VERSION_ID >= 80400 && !file_exists('/var/lib/mended')) http_response_code(500); echo 1;";

/**
 * A cluster with numbered rows, and a page that fails on the first upgraded node until that has /var/lib/mended.
 * @returns the node that serves, and the other one
 */
export const applyFragileSite = async (
  lab: Lab,
  admin: Admin,
  folder: string,
  engine: DatabaseName,
): Promise<readonly [string, string]> => {
  const [head, lines] = writeSites(lab, folder, [rowsIn(engine)]);
  const { field, phpPackage, makeTable } = databases[engine];
  put(folder, 'new/index.php', failsWithNewPhp);
  put(
    folder,
    'relais.yaml',
    `${head}services:
  web:
    address: ${addressIn(lab, 100)}/24
    database: ${field}
    apache:
      packages: [${phpPackage}]
      sites:
${lines}        new.test: { root: ./new, php: yes, user: www-data }
`,
  );
  await trimHosts(lab);
  await admin.relais('apply', '--yes', '--output', 'plain');
  const serving = await admin.serving();
  await admin.on(serving, `touch /var/lib/mended\n${makeTable}`);
  return [serving, serving === 'one' ? 'two' : 'one'];
};

/** Visitors write to each site while the work runs. Afterwards both nodes have everything that was acknowledged. */
export const losesNothing = async (
  lab: Lab,
  sites: readonly Written[],
  work: () => Promise<void>,
): Promise<readonly RowsWritten[]> => {
  const working = work();
  const loads: number[] = [];
  const timer = setInterval(() => loads.push(Math.round(loadavg()[0] ?? 0)), 10_000);
  const writing = sites.map(({ site }) =>
    writeRowsWhile({ ip: addressIn(lab, 100), site }, () => working.catch(() => {}), {
      everyMs: 500,
      timeoutMs: 60_000,
    }),
  );
  const written = await Promise.all(writing);
  clearInterval(timer);
  for (const [at, rows] of written.entries())
    process.stderr.write(printRows(`${sites[at]?.name}, load ${Math.min(...loads)} to ${Math.max(...loads)}`, rows));
  await working;
  for (const [at, { acknowledged }] of written.entries()) {
    expect(acknowledged.length).toBeGreaterThan(50);
    for (const node of nodes)
      await vi.waitFor(
        async () => expect(await sites[at]?.findLost(lab, node, acknowledged)).toEqual([]),
        patiently(90_000),
      );
  }
  return written;
};

/** All machines have Debian 13, and nothing is left to do. */
export const isUpgraded = async (admin: Admin): Promise<void> => {
  for (const machine of machines) {
    const left = 'ls /etc/systemd/system/*.d/zz-relais-* /var/lib/relais/release/phase 2>/dev/null';
    expect(await admin.on(machine, `. /etc/os-release; echo "$VERSION_ID"; dpkg --audit; ${left}; :`), machine).toBe(
      '13',
    );
  }
  await isSettled(admin);
};

/** The plan is empty, and the status GREEN. */
export const isSettled = async ({ run, status }: Admin): Promise<void> => {
  const plan = await run('plan', '--detailed-exitcode');
  expect(plan.exitCode, plan.stdout + plan.stderr).toBe(0);
  await vi.waitFor(
    async () => expect((await status()).findings.filter(({ severity }) => severity !== 'note')).toEqual([]),
    patiently(240_000),
  );
};
