/** Labs for tests on real hosts: raised under a name of their own, taken away whatever becomes of the test. */
import { randomBytes, randomInt } from 'node:crypto';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { needPackage } from '../../src/extras/lab/choose-engine.ts';
import { takenSubnets } from '../../src/extras/lab/choose-subnets.ts';
import { downLab } from '../../src/extras/lab/down-lab.ts';
import type { DebianRelease, HostPlan, Lab } from '../../src/extras/lab/lab.ts';
import { readLab } from '../../src/extras/lab/lab-folder.ts';
import { raiseLab } from '../../src/extras/lab/raise-lab.ts';
import { overlap, parseSubnet } from '../../src/net/ip.ts';
import { keepLogs } from '../real/keep-logs.ts';
import { type HostKind, packagesOf } from './host-kinds.ts';

interface TestLabPlan {
  /** Shows in the lab's name, before what makes it unlike any other. */
  readonly name: string;
  readonly debian?: DebianRelease;
  /** Names, or hosts with addresses. */
  readonly nodes: readonly (string | HostPlan)[];
  /** The packages that the hosts come with. Default: `bare`. */
  readonly hosts?: HostKind;
  /** Each host has a watchdog, as with `fencing: watchdog`. */
  readonly watchdogs?: true;
  /** Each host has DRBD, as for a file with mirrored volumes. */
  readonly volumes?: true;
  /** Each network of the hosts is a place, 20 ms from the others. */
  readonly isApart?: true;
}

/** With RELAIS_KEEP_LAB=WORD, a lab is called WORD-NAME, stays after the tests, and is used again as it is. */
const kept = process.env.RELAIS_KEEP_LAB;

/** Raises the lab before the tests of the describe block that it is called in, and takes it away after them. */
export const labForTests = ({
  name,
  debian = '13',
  nodes,
  hosts = 'bare',
  watchdogs,
  volumes,
  isApart,
}: TestLabPlan): { readonly lab: () => Lab } => {
  let raised: Lab | undefined;
  // Only for the first failure: the later ones usually follow from it.
  let hasLogs = false;
  const unique = kept ? `${kept}-${name}` : `test-${name}-${randomBytes(3).toString('hex')}`;
  beforeAll(async () => {
    raised = await raiseLab({
      name: unique,
      debian,
      hosts: nodes.map((node) => (typeof node === 'string' ? { name: node } : node)),
      packages: packagesOf(hosts),
      watchdogs,
      volumes,
      sites: isApart && {},
    });
  });
  afterEach(async ({ task: { name: title, result } }) => {
    if (raised === undefined || result?.state !== 'fail' || hasLogs) return;
    hasLogs = true;
    // A test may have replaced hosts.
    const folder = await keepLogs((await readLab(unique)) ?? raised, (result.startTime ?? 0) - 30_000, {});
    process.stderr.write(`The logs of "${title}" are in ${folder}\n`);
  });
  afterAll(async () => {
    if (!kept) await downLab(unique);
  }, 300_000);
  return {
    lab: () => {
      if (raised === undefined) throw new Error('the lab is raised before the tests, not while they are collected');
      return raised;
    },
  };
};

/** The first three numbers of as many networks, such as 10.231.84; none of them is in use here, be it by a lab that a run cut off has left behind. */
export const networksForTests = async (count: number): Promise<readonly string[]> => {
  await needPackage('ip', 'iproute2', () => {});
  const taken = await takenSubnets();
  const chosen = new Set<string>();
  while (chosen.size < count) {
    const network = `10.${randomInt(220, 250)}.${randomInt(0, 256)}`;
    const subnet = parseSubnet(`${network}.0/24`);
    if (subnet !== undefined && !taken.some((one) => overlap(one.subnet, subnet))) chosen.add(network);
  }
  return [...chosen];
};
