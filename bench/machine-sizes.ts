/**
 * The memory and the disk that the README's example needs, on a node and on the arbiter, on top of a bare Debian.
 *
 *     npm run bench machine-sizes
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import type { Lab } from '../src/extras/lab/lab.ts';
import { runOn } from '../src/extras/lab/log-in.ts';
import { raiseLab } from '../src/extras/lab/raise-lab.ts';
import { writeRowsWhile } from '../test/support/numbered-rows.ts';
import { usedMib } from './beside/memory.ts';
import { databaseSetups } from './failover/databases.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

/** Prints MiB of memory and of disk. */
const look = `${usedMib}
du -sm --exclude=/var/cache/apt /etc /srv /usr /var 2>/dev/null | awk '{ sum += $1 } END { print sum }'`;

const sizesOf = (lab: Lab): Promise<readonly (readonly number[])[]> =>
  Promise.all(
    lab.hosts.map(async ({ name }) => {
      const { stdout } = await runOn(lab, name, ['sh', '-c', look], { timeoutMs: 120_000 });
      return stdout.trim().split('\n').map(Number);
    }),
  );

console.log('| | the larger node: memory | disk | the arbiter: memory | disk |\n|---|---|---|---|---|');
for (const setup of databaseSetups.filter(({ name }) => ['mariadb', 'postgresql'].includes(name))) {
  const name = `sizes-${setup.name}-${process.pid}`;
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-sizes-'));
  try {
    const hosts = ['one', 'two', 'arbiter'].map((each) => ({ name: each }));
    const lab = await raiseLab({ name, debian: '13', hosts, services: [{ name: 'web' }], packages: [] });
    const [before, ip] = [await sizesOf(lab), lab.services[0]?.address.split('/')[0] ?? ''];
    await setup.install(lab, { ip, serverName: 'shop.test' }, folder);
    const { acknowledged } = await writeRowsWhile({ ip, site: 'shop.test' }, () => pause(60_000));
    if (acknowledged.length === 0) throw new Error(`${setup.name} has stored no row.`);
    const [one = [], two = [], arbiter = []] = (await sizesOf(lab)).map((sizes, host) =>
      sizes.map((size, at) => size - (before[host]?.[at] ?? 0)),
    );
    const cells = [...one.map((size, at) => Math.max(size, two[at] ?? 0)), ...arbiter];
    console.log(`| ${setup.name} | ${cells.map((size) => `${size} MiB`).join(' | ')} |`);
  } finally {
    await downLab(name);
    rmSync(folder, { recursive: true });
  }
}
