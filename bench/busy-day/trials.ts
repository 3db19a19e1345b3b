/** The rows of the table. Each measures the pair, and the plain server where that can be compared. */
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import type { Lab } from '../../src/extras/lab/lab.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import { runRelais } from '../../test/real/run-relais.ts';
import { startCrowd, visit } from '../../test/support/crowd.ts';
import { median } from '../beside/median.ts';
import { onHost, phpSite, proxySite, staticSite } from './sites.ts';

export interface Bench {
  readonly lab: Lab;
  /** Has the pair's relais.yaml. */
  readonly folder: string;
  readonly pair: string;
  readonly plain: string;
}

export type Row = readonly [what: string, result: string];

const nodes = ['web1', 'web2'];

/** @throws Error if an answer is an error: it would be quick */
const requestsPerS = async (ip: string, site: string, path: string, clients: number, seconds = 3): Promise<number> => {
  const words = ['-t1', `-c${clients}`, `-d${seconds}s`, '-H', `Host: ${site}`, `http://${ip}${path}`];
  const { stdout } = await execa('wrk', words);
  if (/Non-2xx/.test(stdout)) throw new Error(`${ip}${path}:\n${stdout}`);
  return Number(/Requests\/sec:\s+([\d.]+)/.exec(stdout)?.[1]);
};

const pages: readonly (readonly [what: string, path: string, clients: number, site?: string])[] = [
  ['a static site, 8 clients', '/index.html', 8, staticSite],
  ['a static page of a PHP site, 8 clients', '/index.html', 8],
  ['a page that reads 10 rows, 4 clients', '/read.php', 4],
  ['a page that writes a row, 1 client', '/write.php', 1],
  // The last one, because the pair still copies these sessions when the turn is over.
  ['a page that begins a session, 4 clients', '/session.php', 4],
];

const speed = async ({ pair, plain }: Bench): Promise<readonly Row[]> => {
  const rows: Row[] = [];
  for (const [what, path, clients, site = phpSite] of pages) {
    const rounds: (readonly [number, number])[] = [];
    // The machine's speed changes within seconds, so turns are short. A short one would hide the copying of sessions.
    const [count, seconds] = path === '/session.php' ? [3, 3] : [9, 1];
    for (let round = 0; round < count; round++) {
      const alone = await requestsPerS(plain, site, path, clients, seconds);
      rounds.push([(await requestsPerS(pair, site, path, clients, seconds)) / alone, alone]);
      if (path === '/session.php') await pause(3000);
    }
    const [ratio, alone] = [median(rounds.map(([each]) => each)), median(rounds.map(([, each]) => each))];
    rows.push([`${what}: pair to plain`, `${ratio.toFixed(2)} of ${Math.round(alone)}/s`]);
  }
  return rows;
};

const statusOf = async ({ folder }: Bench): Promise<ClusterStatus> =>
  JSON.parse((await runRelais(folder, ['status', '--output', 'json'])).stdout) as ClusterStatus;

/** @returns the verdict, and the seconds until `status` had a finding with this code and these words */
const untilNamed = async (bench: Bench, code: string, words: string, untilMs: number): Promise<string> => {
  const fromMs = Date.now();
  while (Date.now() < untilMs) {
    await pause(2000);
    const { verdict, findings } = await statusOf(bench);
    if (findings.some((each) => each.code === code && each.message.includes(words)))
      return `${verdict.toUpperCase()} after ${Math.round((Date.now() - fromMs) / 1000)} s`;
  }
  return 'NOT NAMED';
};

const normalLimitS = 20;

/** @returns the seconds from now until a page comes within half a second */
const untilNormal = async (ip: string, site: string, path: string): Promise<number> => {
  const fromMs = Date.now();
  const crowd = startCrowd({ ip, site, path, perS: 4 });
  const first = (): number | undefined =>
    crowd.visits.find(({ status, tookMs }) => status === 200 && tookMs < 500)?.sentMs;
  while (first() === undefined && Date.now() - fromMs < normalLimitS * 1000) await pause(250);
  await crowd.end();
  return ((first() ?? Number.POSITIVE_INFINITY) - fromMs) / 1000;
};

const signsOfMoves = 'A processor failed|contact with quorum device|to another node|Stopping (apache2|nginx|php)';

const countMoves = async ({ lab }: Bench, sinceMs: number): Promise<number> => {
  const since = String(Math.floor(sinceMs / 1000));
  const journals = await Promise.all(nodes.map((node) => onHost(lab, node, 'journalctl -q --since "@$1"', since)));
  return journals.join('').match(new RegExp(signsOfMoves, 'g'))?.length ?? 0;
};

/** The plain server would work on them for more than a minute. */
const dropQueues = `systemctl kill --signal=KILL 'php*-fpm.service' || :
systemctl restart "$(basename /usr/lib/systemd/system/php*-fpm.service)" program
systemctl try-restart 'nginx*.service' 'apache2*.service'; sleep 2`;

const rushMs = Number(process.env.RELAIS_RUSH_SECONDS ?? 60) * 1000;

const rush = (title: string, site: string, path: string) => async (bench: Bench) => {
  const capacity = await requestsPerS(bench.plain, site, path, 4);
  const measure = async (ip: string, beside: () => Promise<unknown>) => {
    const crowd = startCrowd({ ip, site, path, perS: 5 * capacity });
    const watched = beside();
    await pause(rushMs);
    const answered = crowd.visits.filter(({ status }) => status === 200).length;
    const [visits, normalS] = await Promise.all([crowd.end(), untilNormal(ip, site, path), watched]);
    const share = answered / ((capacity * rushMs) / 1000);
    const refusals = visits.filter(({ retryAfter }) => retryAfter !== undefined).map(({ tookMs }) => tookMs);
    const inVain = visits.filter(({ status, retryAfter }) => status !== 200 && retryAfter === undefined).length;
    return { share, normalS, refusals, inVain: Math.round((100 * inVain) / visits.length) };
  };
  let named = '';
  const fromMs = Date.now();
  const pair = await measure(bench.pair, async () => {
    named = await untilNamed(bench, 'status/rush', site, Date.now() + rushMs);
  });
  const moves = await countMoves(bench, fromMs);
  const plain = await measure(bench.plain, async () => {});
  await onHost(bench.lab, 'plain', dropQueues);
  const both = (of: (one: typeof pair) => string): string => `${of(pair)} (plain: ${of(plain)})`;
  return [
    [`${title}: answered in 10 s, of what it can do`, both(({ share }) => share.toFixed(2))],
    [`${title}: no answer, or a plain error`, both(({ inVain }) => `${inVain} %`)],
    [`${title}: median wait for a refusal`, `${median(pair.refusals)} ms`],
    [
      `${title}: normal again after`,
      both(({ normalS }) => (normalS > normalLimitS ? `over ${normalLimitS} s` : `${normalS.toFixed(1)} s`)),
    ],
    [`${title}: status; moves and restarts`, `${named}; ${moves}`],
  ] as const;
};

const blocked = async (bench: Bench): Promise<readonly Row[]> => {
  const fromMs = Date.now();
  const crowd = startCrowd({ ip: bench.pair, site: phpSite, path: '/stuck.php', perS: 2 });
  const named = await untilNamed(bench, 'status/queue-blocked', 'stuck.php', fromMs + 60_000);
  await Promise.all([crowd.end(), untilNormal(bench.pair, phpSite, '/write.php')]);
  return [["PHP's workers wait: status names the page; moves", `${named}; ${await countMoves(bench, fromMs)}`]];
};

const move = async (bench: Bench): Promise<readonly Row[]> => {
  const { folder, pair } = bench;
  const { carriers = [] } = (await statusOf(bench)).services[0] ?? {};
  const crowd = startCrowd({ ip: pair, site: phpSite, path: '/write.php', perS: 20 });
  const problems: string[] = [];
  for (const node of [...nodes.filter((each) => !carriers.includes(each)), ...carriers]) {
    const { exitCode, stderr } = await runRelais(folder, ['move', 'web', node, '--yes']);
    if (exitCode !== 0) problems.push(stderr);
    await pause(1000);
  }
  const visits = await crowd.end();
  if (problems.length > 0) throw new Error(`relais move failed:\n${problems.join('\n')}`);
  const answeredMs = visits.map(({ sentMs, tookMs }) => sentMs + tookMs).toSorted((a, b) => a - b);
  const gapMs = Math.max(...answeredMs.slice(1).map((at, before) => at - (answeredMs[before] ?? at)));
  const failed = visits.filter(({ status }) => status !== 200).length;
  return [['a planned move and back: no row is written for; failed', `${(gapMs / 1000).toFixed(1)} s; ${failed}`]];
};

/** proc_pid_stat(5): the ticks of each process, and of its children that have ended. */
const ticks = `cat /proc/[0-9]*/stat 2>/dev/null | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'`;

const idle = async ({ lab }: Bench): Promise<readonly Row[]> => {
  const script = `before=$(${ticks}); sleep 60; echo $(($(${ticks}) - before))`;
  const used = await Promise.all(nodes.map((node) => onHost(lab, node, script)));
  return [['an idle node, of one core', `${(Math.max(...used.map(Number)) / 60).toFixed(1)} %`]];
};

/** On real machines, only the serving node's share would limit the site. */
const costs = async (bench: Bench): Promise<readonly Row[]> => {
  const { carriers = [] } = (await statusOf(bench)).services[0] ?? {};
  const pair = [...carriers, ...nodes.filter((node) => !carriers.includes(node))];
  const read = (hosts: readonly string[]) =>
    Promise.all(hosts.map(async (host) => Number(await onHost(bench.lab, host, ticks))));
  const rows: Row[] = [];
  for (const [what, path, clients] of pages.slice(-2)) {
    const measure = async (ip: string, hosts: readonly string[]): Promise<readonly string[]> => {
      const before = await read(hosts);
      const requests = 4 * (await requestsPerS(ip, phpSite, path, clients, 4));
      await pause(2000);
      return (await read(hosts)).map((after, at) => ((10 * (after - (before[at] ?? 0))) / requests).toFixed(2));
    };
    const [ofPair, [plain]] = [await measure(bench.pair, pair), await measure(bench.plain, ['plain'])];
    rows.push([`${what}: processor time, serving node + other`, `${ofPair.join(' + ')} ms (plain: ${plain})`]);
  }
  return rows;
};

export const trials: Readonly<Record<string, (bench: Bench) => Promise<readonly Row[]>>> = {
  move,
  rush: rush('a traffic spike on PHP', phpSite, '/work.php'),
  proxy: rush('a traffic spike on a program', proxySite, '/'),
  blocked,
  // By now, the work that follows an apply has ended.
  idle,
  speed,
  costs,
};

export const prepare = async ({ pair, plain }: Bench): Promise<void> => {
  for (const ip of [pair, plain]) {
    const { status, body } = await visit({ ip, site: phpSite, path: '/prepare.php' });
    if (status !== 200) throw new Error(`The table was not made at ${ip}: HTTP ${status} ${body}`);
  }
};
