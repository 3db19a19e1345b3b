/**
 * A node loses its power or its cable at a random moment during or just after relais's own work, while visitors write and read. The cluster is judged before
 * that node returns: each acknowledged row is there, no read goes back in time, and writes go on. See "Faults during relais's own work" in CONTRIBUTING.md.
 */
import { loadavg } from 'node:os';
import { setTimeout as pass } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { chanceOf } from '../../../scripts/soak/random.ts';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { cutCable, healCable } from '../../../src/extras/lab/cut-cable.ts';
import { powerOff, powerOn, waitForLogin } from '../../../src/extras/lab/power.ts';
import { patiently } from '../admin.ts';
import { narrowWindows } from './narrow-windows.ts';
import { recoveryLimitMs, type Scene, takeoverLimitMs, watchedSite } from './watched-site.ts';
import { type Work, works } from './works.ts';

const impossible = await realHostsImpossible();

const chosen = process.env.RELAIS_WORK?.split(',').map((word) => works.find(({ name }) => name === word)) ?? works;
const [seed, count] = [Number(process.env.RELAIS_SEED ?? 1), Number(process.env.RELAIS_FAULTS ?? chosen.length)];
if (!Number.isInteger(seed) || !(count > 0)) throw new Error('RELAIS_SEED, RELAIS_FAULTS or RELAIS_WORK is wrong.');

const chance = chanceOf(seed);
const faults = Array.from({ length: count }, (_, at) => {
  const work = chosen[at % chosen.length] ?? expect.fail('RELAIS_WORK names no work.');
  return {
    ...{ number: at + 1, work, title: work.name },
    kind: chance.pick(['power', 'power', 'cable'] as const),
    // By its role when the work begins. Most work makes the spare the serving node.
    victim: chance.pick(['spare', 'spare', 'active'] as const),
    afterBeginMs: chance.between(0, work.spanMs),
    // Commands spend most of their time with looking. So two of three faults come just after the first thing that visitors notice.
    afterChangeMs: chance.pick([undefined, chance.between(0, 1000), chance.between(1000, 4000)]),
    afterEndMs: chance.between(0, 3000),
    // The lost node's return is work, too. After the loss of the other node, both return, so that comes last.
    inReturn: Array.from({ length: work.returns ?? 0 }, (_, nth) => ({
      kind: chance.pick(['power', 'power', 'cable'] as const),
      isOfOther: nth + 1 === work.returns && chance.between(0, 5) < 1,
      afterMs: chance.between(0, 18_000),
    })),
  };
});
type Fault = (typeof faults)[number];

/** For a node that may be behind, and rightly refuses. */
const refusalMs = 8000;

describe.skipIf(impossible !== undefined).each(['mariadb', 'postgresql'] as const)('%s', (engine) => {
  const play = watchedSite(engine);
  const options = { timeout: 1_800_000 };

  it.for(faults)(`seed ${seed}, fault $number: $kind of the $victim node in $title`, options, (fault, context) =>
    play((scene) => causeFault(scene, fault), context),
  );

  it.for(Object.entries(narrowWindows[engine]))('narrow window: %s', options, ([, trial], context) =>
    play(trial, context),
  );
});

const causeFault = async (scene: Scene, fault: Fault): Promise<void> => {
  const { lab, admin, active, spare } = scene;
  const { work, kind, afterChangeMs } = fault;
  const [victim, survivor] = fault.victim === 'active' ? [active, spare] : [spare, active];
  await work.prepare?.(scene);
  const [beganMs, words] = [Date.now(), work.command?.(scene)];
  let hasEnded = false;
  const exited = words ? admin.run(...words).then(({ exitCode }) => exitCode) : scene.untilWhole().then(() => 0);
  const ended = exited.catch(() => 1).finally(() => (hasEnded = true));
  const drawn =
    words && afterChangeMs !== undefined
      ? scene.untilChange(() => hasEnded).then(() => pass(afterChangeMs))
      : pass(fault.afterBeginMs);
  await Promise.race([drawn, ended.then(() => pass(fault.afterEndMs))]);
  const [isAfter, title] = [hasEnded, `${scene.engine} ${fault.number}`];
  await cutAndJudge(scene, work, {
    ...{ title, kind, victim, survivor, beganMs, role: fault.victim },
    during: `${work.name}${isAfter ? ', which had ended' : ''}`,
    mayRefuse: async (cutMs) => !isAfter && (await work.isAway?.(scene, survivor, cutMs)) === true,
  });
  for (const { kind, isOfOther, afterMs } of fault.inReturn) {
    const beganMs = Date.now();
    await pass(afterMs);
    await cutAndJudge(scene, work, {
      ...{ title, kind, beganMs, during: 'return', mayRefuse: async () => isOfOther },
      ...(isOfOther ? { victim: survivor, survivor: victim, role: 'active' } : { victim, survivor, role: 'returning' }),
    });
  }
  await Promise.all([active, spare].map((node) => waitForLogin(lab, node, recoveryLimitMs)));
  await finishWork(scene, work, await ended);
};

interface Cut {
  readonly title: string;
  readonly kind: Fault['kind'];
  readonly victim: string;
  readonly survivor: string;
  readonly role: string;
  readonly during: string;
  readonly beganMs: number;
  readonly mayRefuse: (cutMs: number) => Promise<boolean>;
}

/** Prints one line, and gives the victim its power or its cable back. */
const cutAndJudge = async (scene: Scene, work: Work, cut: Cut): Promise<void> => {
  const { title, kind, victim, survivor, role, during, beganMs } = cut;
  await (kind === 'power' ? powerOff : cutCable)(scene.lab, victim);
  const cutMs = Date.now();
  const outcome = await judgeSurvivor(scene, survivor, work, { cutMs, isSecondFault: await cut.mayRefuse(cutMs) });
  await (kind === 'power' ? powerOn : healCable)(scene.lab, victim);
  const line = `${title}: ${kind} of the ${role} node ${victim}, ${seconds(cutMs - beganMs)} into ${during}: ${outcome}`;
  process.stdout.write(`${new Date(cutMs).toISOString().slice(11, 21)} ${line}; load ${loadavg()[0]?.toFixed(0)}\n`);
};

const endStandby = 'for n in $(seq 30); do ! crm_standby --delete || exit 0; sleep 1; done; exit 1';

/** While the victim is still away. @returns what happened, in words */
const judgeSurvivor = async (
  scene: Scene,
  survivor: string,
  work: Work,
  { cutMs, isSecondFault }: { readonly cutMs: number; readonly isSecondFault: boolean },
): Promise<string> => {
  const { admin, problems } = scene;
  const isInStandby = work.usesStandby && (await admin.tryOn(survivor, 'crm_standby --query --quiet')) === 'on';
  if (isInStandby) await admin.tryOn(survivor, endStandby);
  const firstMs = await scene.awaitWrites(survivor, cutMs, isSecondFault ? refusalMs : takeoverLimitMs);
  if (firstMs === undefined && isSecondFault) return `${survivor} was not back yet, and refuses`;
  if (firstMs === undefined) problems.push(`${survivor} accepts no writes: ${scene.lastError()}`);
  problems.push(...(await scene.findMissing(survivor).catch(({ message }: Error) => [message])));
  if (firstMs === undefined) return 'no writes';
  return `${survivor} writes after ${seconds(firstMs - cutMs)}${isInStandby ? ', with the end of its standby' : ''}`;
};

/** As the admin does, once all machines are there again. */
const finishWork = async (scene: Scene, work: Work, exitCode: number): Promise<void> => {
  const succeed = (words: readonly string[]) =>
    vi.waitFor(() => scene.admin.relais(...words), { timeout: recoveryLimitMs, interval: 5000 });
  if (exitCode !== 0 && work.finish) await succeed(work.finish);
  if (!work.usesStandby) return;
  for (const node of [scene.active, scene.spare]) {
    const ask = () => scene.admin.on(node, 'crm_standby --query --quiet');
    if ((await vi.waitFor(ask, patiently(recoveryLimitMs))) === 'on') await succeed(['resume', node, '--yes']);
  }
};

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
