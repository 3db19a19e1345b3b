import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { warning } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import type { PageAnswer, ServiceStatus } from '../status/cluster-status.ts';
import { errorLines, phpErrorIn } from './error-lines.ts';

const { config } = readConfig(
  `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services: { web: { address: 192.0.2.20/24, nginx: { sites: { shop.test: { root: ./shop, php: yes } } } } }
`,
  'relais.yaml',
);

const host: Partial<Host> = {
  run: async ({ argv }) => ({
    ...{ exitCode: 0, stderr: '', elapsedMs: 1 },
    stdout: argv.at(-1) === '/var/log/nginx/shop.test-error.log' ? 'one\nPHP Fatal error: no database\n' : '',
  }),
};

const linesFor = async (status: number): Promise<readonly string[]> => {
  const answer: PageAnswer = {
    kind: 'answered',
    status,
    node: 'n2',
    bytes: 0,
    elapsedMs: 1,
    askedFrom: 'this machine',
  };
  const web: ServiceStatus = {
    ...{ name: 'web', address: '192.0.2.20', holders: ['n2'], carriers: ['n2'], moreAddresses: [] },
    pages: [{ address: '192.0.2.20', site: 'shop.test', answer }],
  };
  const hosts = new Map([['n2', host as Host]]);
  return await errorLines({ services: [web] }, { config: config!, hosts, signal: new AbortController().signal });
};

it('prints the end of the log where a page is an error, with the node and the path', async () => {
  expect(await linesFor(500)).toEqual([
    'n2, /var/log/nginx/shop.test-error.log:',
    'one',
    'PHP Fatal error: no database',
  ]);
  expect(await linesFor(404)).toEqual([]);
});

it('quotes the error of a container that keeps ending', async () => {
  const findings = [warning('status/container-fails', { message: 'It ends.', detail: '[F] No index', remedy: '' })];
  const context = { config: config!, hosts: new Map(), signal: new AbortController().signal };
  expect(await errorLines({ services: [], findings }, context)).toEqual(['It ends.', '[F] No index']);
});

it.each([
  [
    'Apache',
    [
      `[Tue Dec 22 15:00:01.1 2026] [proxy_fcgi:error] [pid 7] AH01071: Got error 'PHP message: PHP Parse error:  syntax error, unexpected token "}" in /srv/relais/shop.test/versions/a83f/a.php on line 3'`,
    ],
    'syntax error, unexpected token "}" in a.php on line 3',
  ],
  [
    'nginx',
    [
      '2026/12/22 15:00:01 [error] 7#7: *1 FastCGI sent in stderr: "PHP message: PHP Fatal error:  Uncaught Error: no database in /srv/a.php:3',
      'Stack trace:',
      '#0 {main}',
      '  thrown in /srv/a.php on line 3" while reading response header from upstream, client: 127.0.0.1',
    ],
    'Uncaught Error: no database in /srv/a.php:3',
  ],
  ['another program', ['[Tue Dec 22 15:00:01.1 2026] AH01630: client denied'], undefined],
])('finds the error of PHP in a log of %s', (_, lines, error) => {
  expect(phpErrorIn(lines)).toBe(error);
});
