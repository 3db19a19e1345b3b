/** Runs the phases of a change of keys on two folders, and lets OpenSSL connect them after each single step. */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { connect, createServer } from 'node:tls';
import { afterAll, expect, it } from 'vitest';
import { type Command, script } from '../command/command.ts';
import { makeKeys } from '../subjects/database/mariadb/changes.ts';
import { makeKeysFor } from '../subjects/database/postgresql/keys.ts';
import { makeKey } from '../subjects/node-key/key-files.ts';
import { replaceKeysProgram } from './replace-keys.ts';

const top = mkdtempSync(path.join(tmpdir(), 'relais-keys-'));
afterAll(() => rmSync(top, { recursive: true }));

const run = ({ argv: [program = '', ...words] }: Command): void => {
  execFileSync(program, words, { stdio: 'pipe' });
};

const members = { nodes: [{ name: 'one', address: '192.0.2.11' }] } as unknown as Parameters<typeof makeKeysFor>[0];
const pair = { trusted: 'node.pem', cert: 'node.pem', key: 'node.key' };

const ofNodes = { name: 'sessions and Valkey', make: makeKey, ...pair };

const kinds = [
  ofNodes,
  { name: 'MariaDB', make: (folder: string) => script(makeKeys, folder), ...pair },
  {
    name: 'PostgreSQL',
    make: (folder: string) => makeKeysFor(members, folder),
    trusted: 'ca.pem',
    cert: '192.0.2.11.pem',
    key: '192.0.2.11.pem',
  },
];

type Kind = (typeof kinds)[number];

/** Whether the server accepts the client. With `checks`, the client has to accept the server, too. */
const connects = async ({ trusted, cert, key }: Kind, server: string, client: string, checks = true) => {
  const options = (folder: string) => {
    const read = (name: string): Buffer => readFileSync(path.join(folder, name));
    return { ca: read(trusted), cert: read(cert), key: read(key) };
  };
  await using listener = createServer({ ...options(server), requestCert: true }, (socket) => socket.end('hello'));
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const { port } = listener.address() as AddressInfo;
  return await new Promise<boolean>((resolve) => {
    const checking = { rejectUnauthorized: checks, checkServerIdentity: () => undefined };
    connect({ ...options(client), ...checking, host: '127.0.0.1', port })
      .on('data', () => resolve(true))
      .on('error', () => resolve(false))
      .on('close', () => resolve(false));
  });
};

const twoMachines = (kind: Kind) => {
  const folder = mkdtempSync(path.join(top, 'case-'));
  const [one = '', two = '', old = ''] = ['one', 'two', 'old'].map((name) => path.join(folder, name));
  run(kind.make(one));
  chmodSync(path.join(one, kind.key), 0o640);
  for (const copy of [two, old]) cpSync(one, copy, { recursive: true });
  /** Does so many of the six steps. */
  const change = async (count: number): Promise<void> => {
    rmSync(`${one}/next`, { recursive: true, force: true });
    run(kind.make(`${one}/next`));
    cpSync(`${one}/next`, `${two}/next`, { recursive: true });
    const steps = ['trust', 'use', 'drop'].flatMap((phase) => [one, two].map((machine) => ({ phase, machine })));
    for (const { phase, machine } of steps.slice(0, count)) {
      run(script(replaceKeysProgram, phase, machine, kind.trusted));
      const both = [await connects(kind, one, two), await connects(kind, two, one)];
      expect(both, `after ${phase} in ${machine}`).toEqual([true, true]);
    }
  };
  return { one, two, old, change };
};

it.for(kinds)('keeps the machines of $name connected, and locks out the old keys', async (kind) => {
  const { one, two, old, change } = twoMachines(kind);
  expect(await connects(kind, one, old, false)).toBe(true);
  writeFileSync(path.join(one, '192.0.2.99.pem'), 'of a machine that has left');
  await change(6);
  expect([await connects(kind, one, old, false), await connects(kind, two, old, false)]).toEqual([false, false]);
  const listed = (folder: string) => readdirSync(folder).map((name) => [name, statSync(path.join(folder, name)).mode]);
  expect(listed(one)).toEqual(listed(old));
});

it.for([1, 3, 5])('can be run again after it was cut off at step %i', async (count) => {
  const { one, old, change } = twoMachines(ofNodes);
  await change(count);
  await change(6);
  expect(await connects(ofNodes, one, old, false)).toBe(false);
});

it('changes nothing on a machine that has not got the new keys', () => {
  const folder = path.join(top, 'alone');
  run(makeKey(folder));
  expect(() => run(script(replaceKeysProgram, 'drop', folder, 'node.pem'))).toThrow('has no new keys');
  expect(readdirSync(folder)).toEqual(['node.key', 'node.pem', 'purpose']);
});
