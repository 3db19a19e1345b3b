/**
 * Visitors who write numbered rows into a site's database through the floating address, and note a number only after the site has said that its
 * commit was acknowledged. Each noted number has to be on every node afterwards.
 *
 * By hand, where the site has `pagesForRows`: node test/support/numbered-rows.ts ADDRESS SITE SECONDS [FILE for the acknowledged numbers]
 */
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';

/** Where the site answers. */
export interface RowsSite {
  readonly ip: string;
  /** The site's name. */
  readonly site: string;
  readonly port?: number;
}

interface WriterOptions {
  readonly everyMs?: number;
  /** After that long without an answer a visitor gives up: the row may be there or not. */
  readonly timeoutMs?: number;
  /** Called at each acknowledged number, with the node that has acknowledged it. */
  readonly onAcknowledged?: (number: number, node: string) => void;
}

export interface RowsWritten {
  /** Numbers whose commit was acknowledged. */
  readonly acknowledged: readonly number[];
  readonly sent: number;
  /** Longest time in ms without an acknowledged row, and without a page that reads one. */
  readonly writeGapMs: number;
  readonly readGapMs: number;
  /** Nodes that acknowledged rows, in the order in which they took over. */
  readonly nodes: readonly string[];
  /** What visitors saw instead of an answer, with how often. */
  readonly errors: ReadonlyMap<string, number>;
}

const database = 'relais_rows';

/** Run once, on the node that takes writes: the rows' table, and a login for the web server's user without a password. */
export const makeRowsTable = `CREATE DATABASE IF NOT EXISTS ${database};
CREATE TABLE IF NOT EXISTS ${database}.numbered (n BIGINT PRIMARY KEY, node VARCHAR(64) NOT NULL) ENGINE=InnoDB;
CREATE USER IF NOT EXISTS 'www-data'@'localhost' IDENTIFIED VIA unix_socket;
GRANT ALL ON ${database}.* TO 'www-data'@'localhost';`;

const connect = `<?php
ini_set('display_errors', '0');
mysqli_report(MYSQLI_REPORT_ERROR | MYSQLI_REPORT_STRICT);
function fail($e) { http_response_code(503); echo $e->getCode(), ' ', $e->getMessage(); exit; }
set_exception_handler('fail');
$db = new mysqli('localhost', 'www-data', '', '${database}');
`;

/** The site's pages, by file name: they need php-mysql. */
export const pagesForRows: Readonly<Record<string, string>> = {
  'index.html': 'numbered rows\n',
  'write.php': `${connect}$n = (int) $_GET['n'];
$db->query("INSERT INTO numbered (n, node) VALUES ($n, '" . $db->real_escape_string(gethostname()) . "')");
echo "ok $n ", gethostname();
`,
  'read.php': `${connect}echo 'ok ', (int) $db->query('SELECT MAX(n) FROM numbered')->fetch_row()[0], ' ', gethostname();
`,
};

/** Five rows and five reads a second from before `work` until after it, whether or not those before were answered. */
export const writeRowsWhile = async (
  site: RowsSite,
  work: () => Promise<unknown>,
  { everyMs = 200, timeoutMs = 20_000, onAcknowledged = () => {} }: WriterOptions = {},
): Promise<RowsWritten> => {
  const [written, read]: [Answered[], Answered[]] = [[], []];
  const errors = new Map<string, number>();
  const open = new Set<Promise<void>>();
  const ask = (page: string, into: Answered[], number: number, onAnswer?: typeof onAcknowledged): void => {
    const one = get(site, page, timeoutMs).then((text) => {
      open.delete(one);
      const [, acknowledged, node = ''] = /^ok (\d+) (\S+)$/.exec(text) ?? [];
      if (acknowledged !== undefined) {
        into.push({ number, node, atMs: performance.now() });
        onAnswer?.(number, node);
      } else errors.set(`${page.split('?')[0]}: ${text}`, (errors.get(`${page.split('?')[0]}: ${text}`) ?? 0) + 1);
    });
    open.add(one);
  };
  // By the clock: numbers of a later run never meet those of an earlier one.
  const first = Date.now();
  let sent = 0;
  const beganMs = performance.now();
  const timer = setInterval(() => {
    ask(`/write.php?n=${first + sent}`, written, first + sent, onAcknowledged);
    ask('/read.php', read, first + sent);
    sent += 1;
  }, everyMs);
  let endedMs = beganMs;
  try {
    await work();
  } finally {
    clearInterval(timer);
    endedMs = performance.now();
    await Promise.all(open);
  }
  const inOrder = written.toSorted((a, b) => a.atMs - b.atMs);
  return {
    acknowledged: written.map(({ number }) => number).toSorted((a, b) => a - b),
    sent,
    writeGapMs: longestGap(written, beganMs, endedMs),
    readGapMs: longestGap(read, beganMs, endedMs),
    nodes: inOrder.flatMap(({ node }, at) => (node === inOrder[at - 1]?.node ? [] : [node])),
    errors,
  };
};

interface Answered {
  readonly number: number;
  readonly node: string;
  readonly atMs: number;
}

/** Silence up to the end counts, too. */
const longestGap = (answered: readonly Answered[], beganMs: number, endedMs: number): number => {
  const times = [beganMs, ...answered.map(({ atMs }) => atMs).toSorted((a, b) => a - b), endedMs];
  return Math.round(Math.max(...times.map((time, at) => time - (times[at - 1] ?? time))));
};

/** The page's text, or what was wrong. */
const get = ({ ip, site, port = 80 }: RowsSite, path: string, timeoutMs: number): Promise<string> =>
  new Promise((resolve) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const fail = (error: NodeJS.ErrnoException): void => resolve(signal.aborted ? 'no answer' : `${error.code}`);
    const request = http.get({ host: ip, port, path, headers: { host: site }, agent: false, signal }, (response) => {
      let body = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => {
        body += part;
      });
      response.on('end', () =>
        resolve(response.statusCode === 200 ? body.trim() : `${response.statusCode} ${body.slice(0, 100)}`),
      );
      response.on('error', fail);
    });
    request.on('error', fail);
  });

/** Those that were acknowledged, and that the node does not have. @throws Error where the node's database does not answer */
export const findLostRows = async (
  lab: Lab,
  node: string,
  acknowledged: readonly number[],
): Promise<readonly number[]> => {
  const ask = ['mariadb', '--no-defaults', '-NBe', `SELECT n FROM ${database}.numbered`];
  const { exitCode, stdout, stderr } = await runOn(lab, node, ask);
  if (exitCode !== 0) throw new Error(`${node}: ${stderr}`);
  return missingIn(stdout, acknowledged);
};

/** @param rows a number a line */
export const missingIn = (rows: string, acknowledged: readonly number[]): readonly number[] => {
  const there = new Set(rows.split('\n').map(Number));
  return acknowledged.filter((number) => !there.has(number));
};

/** One line for people, with what visitors saw below it. */
export const printRows = (label: string, { acknowledged, sent, writeGapMs, readGapMs, ...rest }: RowsWritten): string =>
  [
    `${label}: no write for ${writeGapMs / 1000} s, no read for ${readGapMs / 1000} s, ${acknowledged.length} of ${sent} acknowledged by ${rest.nodes.join(' > ')}`,
    ...[...rest.errors].map(([what, count]) => `   ${count} × ${what}`),
    '',
  ].join('\n');

if (import.meta.main) {
  const [ip = '', site = '', seconds = '10', file] = process.argv.slice(2);
  const written = await writeRowsWhile(
    { ip, site },
    () => new Promise((resolve) => setTimeout(resolve, Number(seconds) * 1000)),
  );
  process.stdout.write(printRows(site, written));
  if (file !== undefined) writeFileSync(file, written.acknowledged.map((number) => `${number}\n`).join(''));
}
