/**
 * Tries to break DRBD on preallocated files, on Debian's own kernels: docs/decisions/drbd.md. Without names, it runs all short trials on both
 * releases, and then `memory` for 5 minutes. It needs root, podman, amd64 and 12 GB of memory. A new trial is an entry in bench/drbd/disk-*.ts.
 *
 *     npm run bench -- drbd [TRIAL…] [--minutes 60] [--kernel qemu-13] [--cores 0.7]
 */
import { parseArgs } from 'node:util';
import { diskFaults } from './drbd/disk-faults.ts';
import { diskSpace } from './drbd/disk-space.ts';
import { writeUnderPressure } from './drbd/memory-pressure.ts';
import { kernels, startRig } from './drbd/rig.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: { type: 'string', default: '5' },
    kernel: { type: 'string', multiple: true, default: ['uml-12', 'uml-13'] },
    cores: { type: 'string' },
  },
});
const trials = { ...diskFaults, ...diskSpace };
const known = [...Object.keys(trials), 'memory'];
const names = positionals.length > 0 ? positionals : known;
const chosen = kernels.filter((kernel) => values.kernel.includes(kernel));
if (!names.every((name) => known.includes(name))) throw new Error(`The trials are: ${known.join(', ')}`);
if (chosen.length !== values.kernel.length) throw new Error(`The kernels are: ${kernels.join(', ')}`);
if (!(Number(values.minutes) >= 1)) throw new Error('--minutes needs a number from 1.');

await using rig = await startRig(values.cores);
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void rig[Symbol.asyncDispose]().then(() => process.exit(130)));
console.log(`The console logs are in ${rig.folder}.`);

const run = async (title: string, work: () => Promise<void>): Promise<void> => {
  console.log(title);
  await work().catch((error: unknown) => {
    console.log('  FAILED', error);
    process.exitCode = 1;
  });
};

for (const name of names) {
  const trial = trials[name];
  if (trial === undefined) await run(name, () => writeUnderPressure(rig, Number(values.minutes)));
  else
    for (const kernel of chosen)
      await run(`${name}, ${kernel}`, async () => {
        const sizes = { memoryMb: 256, diskMb: 700 };
        const [primary, spare] = await Promise.all([rig.newNode(1, kernel, sizes), rig.newNode(2, kernel, sizes)]);
        await trial({ minor: 0, primary, spare, sizeMb: 512 });
      });
}
