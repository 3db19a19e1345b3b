import { expect, it } from 'vitest';
import { serverReportSchema } from '../../../contracts/postgresql.ts';
import { judgePostgresql } from './findings.ts';

const place = { file: 'relais.yaml', line: 1, column: 1 } as never;
const report = (state: string, more: object) =>
  serverReportSchema.parse({ state, paused: false, complete: ['one', 'two'], arbiter: 'reached', free: 9000, ...more });
const judge = (onLeader: object, onStandby: object = {}) =>
  judgePostgresql({
    ...{ names: ['one', 'two'], place, now: 0 },
    seen: new Map([
      ['one', report('ready', onLeader)],
      ['two', report('standby', onStandby)],
    ]),
  });

const lock = {
  ...{ pid: 4711, account: 'anna', database: 'shop', isIdle: true, ageS: 300 },
  ...{ table: 'orders', waiting: 6, waitedS: 14, holdsUpRows: true },
};

it('is RED while rows wait for a lock, and names its holder with the command that ends it', () => {
  expect(judge({ locks: [lock] })).toMatchObject([
    {
      ...{ severity: 'error', code: 'status/database-lock', host: 'one' },
      message:
        '6 statements have waited for up to 14 s for a lock on the table orders in PostgreSQL on one. Connection 4711 holds it (account anna, database shop), and is idle in a transaction that began 5 min ago.',
      remedy: expect.stringMatching(
        /type on one: runuser -u postgres -- psql -c 'SELECT pg_terminate_backend\(4711\)'$/,
      ),
    },
  ]);
});

it('only warns while nothing but a change of a table waits', () => {
  expect(judge({ locks: [{ ...lock, holdsUpRows: false }] })).toMatchObject([{ severity: 'warning' }]);
});

it('prints no control characters of a name', () => {
  expect(judge({ locks: [{ ...lock, table: 'a\u001b[2J', account: 'b\n' }] })[0]?.message).not.toMatch(/\p{Cc}/u);
});

const user = { account: 'www-data', database: 'shop', from: '', count: 95, idle: 2, oldest: [7, 8, 9] };

it('names who has all connections, and ends idle ones only', () => {
  expect(judge({ connections: { allowed: 100, users: [user] } })).toMatchObject([
    {
      ...{ severity: 'error', code: 'status/database-refuses' },
      message: expect.stringMatching(/no free connection \(max_connections is 100\)\. The account www-data has 95/),
      remedy: expect.stringContaining("psql -c 'SELECT pg_terminate_backend(unnest(ARRAY[7,8]))'"),
    },
  ]);
});

it('proposes no psql where that would get no connection either', () => {
  expect(judge({ connections: { allowed: 100, refusesAdmin: true, users: [user] } })[0]?.remedy).toContain(
    'type on one: kill 7 8\n',
  );
  expect(judge({ connections: { users: [] } })[0]?.remedy).toContain('ps -u postgres');
});

it('only warns of a standby without a free connection, or that was killed for memory', () => {
  expect(judge({}, { connections: { allowed: 100, users: [user] }, killedForMemory: 0 })).toMatchObject([
    { severity: 'warning', code: 'status/database-refuses', host: 'two' },
    { severity: 'warning', code: 'status/database-memory', host: 'two' },
  ]);
});
