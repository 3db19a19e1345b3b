/** Each trial returns lines of the table. */
import { setTimeout as pause } from 'node:timers/promises';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { powerOff } from '../../src/extras/lab/power.ts';
import { runRelais } from '../../test/real/run-relais.ts';
import { median } from '../beside/median.ts';
import { countLost, install, on, relais, type Site, siteName, startVisitors, untilGreen } from './site.ts';
import type { Visit } from './visitor-process.ts';

type Trial = (site: Site) => Promise<readonly (readonly [what: string, result: string])[]>;

const runs = Number(process.env.RELAIS_RUNS ?? 5);

const addressOf = ({ lab }: Site, node: string): string => hostOfLab(lab, node).address;
const everybody = (site: Site): readonly string[] => ['name', addressOf(site, 'web1'), addressOf(site, 'web2')];
const seconds = (all: readonly number[]): string =>
  `${[median(all), Math.max(...all)].map((ms) => (ms / 1000).toFixed(1)).join(' / ')} s`;
const failures = (visits: readonly Visit[]): string =>
  `${visits.filter(({ isServed }) => !isServed).length} of ${visits.length}`;

/** The longest time without a stored row. */
const gapMs = (visits: readonly Visit[], kind: string, sinceMs: number): number => {
  const served = visits.filter((each) => each.kind === kind && each.isServed && each.doneMs > sinceMs);
  return Math.max(...served.map(({ doneMs }, at) => doneMs - (served[at - 1]?.doneMs ?? sinceMs)));
};

const untilServed = async (visits: readonly Visit[], kinds: readonly string[]): Promise<void> => {
  const sinceMs = Date.now();
  const isServed = (kind: string) =>
    visits.some((each) => each.kind === kind && each.isServed && each.sentMs > sinceMs);
  while (!kinds.every(isServed)) {
    if (Date.now() > sinceMs + 300_000) throw new Error('Visitors are not served.');
    await pause(200);
  }
};

const moves: Trial = async (site) => {
  const kinds = everybody(site);
  using visitors = await startVisitors(site, 200, kinds);
  const gaps: number[] = [];
  for (let run = 0; run < runs; run++) {
    const [, spare] = await untilGreen(site);
    const sinceMs = Date.now();
    await relais(site, 'move', 'web', spare, '--yes');
    await pause(3000);
    gaps.push(Math.max(...kinds.map((kind) => gapMs(visitors.visits, kind, sinceMs))));
  }
  await pause(10_000);
  return [
    ['planned move: pause', seconds(gaps)],
    ['planned move: failed requests', failures(visitors.visits)],
    ['planned move: lost rows', String(await countLost(site, visitors.visits))],
  ];
};

/** @param who `name` or `browser` */
const powerCuts = async (site: Site, who: string, count: number) => {
  const [byWho, atSurvivor, all]: [number[], number[], Visit[]] = [[], [], []];
  for (let run = 0; run < count; run++) {
    const [active, spare] = await untilGreen(site);
    const kinds = [who, addressOf(site, spare)];
    using visitors = await startVisitors(site, 200, kinds);
    await untilServed(visitors.visits, kinds);
    // At any moment of the resolver's 10 s.
    await pause(1000 + (10_000 * run) / count);
    const sinceMs = Date.now();
    await powerOff(site.lab, active);
    await untilServed(visitors.visits, kinds);
    byWho.push(gapMs(visitors.visits, who, sinceMs));
    atSurvivor.push(gapMs(visitors.visits, addressOf(site, spare), sinceMs));
    await relais(site, 'lab', 'power', 'on', active);
    all.push(...visitors.visits);
  }
  await untilGreen(site);
  return { byWho, atSurvivor, lost: await countLost(site, all) };
};

const fire: Trial = async (site) => {
  const { byWho, atSurvivor, lost } = await powerCuts(site, 'name', runs);
  return [
    ['power cut: new visitors', seconds(byWho)],
    ['power cut: those at the other node', seconds(atSurvivor)],
    ['power cut: lost rows', String(lost)],
  ];
};

const chromium = `systemd-run --quiet --unit=browser chromium --headless --no-sandbox --disable-gpu --disable-quic --no-first-run \\
  --disable-background-networking --disable-component-update --disable-sync --remote-debugging-port=9222 \\
  --host-resolver-rules="MAP * ~NOTFOUND, EXCLUDE ${siteName}" --user-data-dir="$(mktemp -d)"
timeout 60 sh -c 'until curl -s http://127.0.0.1:9222/json/version; do sleep 0.5; done'`;

/** Each run has a new browser, which has just asked for the name: the worst case. */
const browser: Trial = async (site) => {
  await install(site, 'chromium');
  const gaps: number[] = [];
  for (let run = 0; run < runs; run++) {
    await on(site, 'client', chromium);
    gaps.push(...(await powerCuts(site, 'browser', 1)).byWho);
    await on(site, 'client', 'systemctl stop browser');
  }
  return [['power cut: Chromium, with reloads', seconds(gaps)]];
};

/** Prints the processor time of all processes, and that of the door's, in hundredths of a second. */
const ticks = `cat /proc/[0-9]*/stat 2>/dev/null | awk '{ own = /\\((door|nsd[^)]*|wireguard[^)]*)\\)/; sub(/.*\\) /, "")
  t = $12 + $13 + $14 + $15; all += t; if (own) door += t } END { print all, door }'`;

const cost: Trial = async (site) => {
  const [active, spare] = await untilGreen(site);
  const times = async (each: string): Promise<number> => {
    const text = await on(
      site,
      'client',
      `for n in $(seq 41); do curl -fsS -H "Host: ${siteName}" ${each}; echo; done`,
    );
    return median(text.split('\n').map(Number));
  };
  const commit = (sign: string) => times(`"http://${addressOf(site, active)}/store.php?row=-${sign}$n"`);
  const page = async (node: string) => 1000 * (await times(`-o /dev/null -w "%{time_total}" ${addressOf(site, node)}`));
  const [far, direct, passedOn] = [await commit('10'), await page(active), await page(spare)];
  await relais(site, 'lab', 'distance', '0');
  const near = await commit('20');
  await relais(site, 'lab', 'distance', '20');
  const read = async () => (await on(site, active, ticks)).split(' ').map(Number);
  await pause(5000);
  const [allBefore = 0, doorBefore = 0] = await read();
  await pause(60_000);
  const [allAfter = 0, doorAfter = 0] = await read();
  const [all, door] = [allAfter - allBefore, doorAfter - doorBefore];
  return [
    ['a commit; the same without distance', `${far.toFixed(0)}; ${near.toFixed(0)} ms`],
    ['a page that is passed on; a direct one', `${passedOn.toFixed(0)}; ${direct.toFixed(0)} ms`],
    ['idle processor time, to that without tunnel and name servers', (all / (all - door)).toFixed(2)],
  ];
};

const loss: Trial = async (site) => {
  await untilGreen(site);
  const since = String(Math.floor(Date.now() / 1000));
  await relais(site, 'lab', 'distance', '20', '--jitter', '10', '--loss', '1');
  using visitors = await startVisitors(site, 1000, everybody(site));
  await pause(3_600_000);
  await relais(site, 'lab', 'distance', '20');
  const search = 'journalctl -q --since "@$1" | grep -cE "A new membership|Actions: " || :';
  const changes = await Promise.all(['web1', 'web2'].map((node) => on(site, node, search, since)));
  return [
    ['an hour with loss: changes in the cluster', String(Math.max(...changes.map(Number)))],
    ['an hour with loss: failed requests', failures(visitors.visits)],
    ['an hour with loss: lost rows', String(await countLost(site, visitors.visits))],
  ];
};

const drills: Trial = async (site) => {
  const lines: [string, string][] = [];
  for (const drill of ['standby', 'stop-cluster', 'kill-server', 'isolate', 'power-off']) {
    await untilGreen(site);
    const { stdout, stderr } = await runRelais(site.folder, ['drill', drill]);
    lines.push([`drill ${drill}`, (stdout || stderr).trim().split('\n')[0] ?? '']);
  }
  return lines;
};

export const trials: Readonly<Record<string, Trial>> = { cost, moves, fire, drills, browser, loss };

/** The others take long, and run only when they are named. */
export const usualTrials = ['cost', 'moves', 'fire'];
