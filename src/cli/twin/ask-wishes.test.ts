import { expect, it } from 'vitest';
import type { CommandResult } from '../../command/command.ts';
import type { Machine, Machines } from '../../extras/twin/open-machines.ts';
import type { CliContext } from '../cli-context.ts';
import { askOptions, type WishFlags } from './ask-wishes.ts';
import { undoQuestion } from './run-undo.ts';

const fixed = 'interface\teth0\tifupdown\tstatic\nline\t/etc/network/interfaces\taddress 192.0.2.11/24\n';

/** Answers without a terminal. @param look what the running server says of its address */
const ask = async (flags: WishFlags, look = fixed) => {
  const answer = (stdout: string): CommandResult => ({ exitCode: 0, stdout, stderr: '', elapsedMs: 1 });
  const machine = (name: string, address: string): Partial<Machine> => ({
    ...{ address, prefix: 24 },
    server: { machine: { name }, databases: [] } as unknown as Machine['server'],
    host: { ask: async () => [answer(''), answer(look)] } as unknown as Machine['host'],
  });
  const machines = { first: machine('my-server', '192.0.2.11'), second: machine('second', '192.0.2.12') };
  const said: string[] = [];
  const context = {
    ...{ interactive: false, colour: false, cwd: '/', signal: new AbortController().signal },
    ...{ err: (text: string) => void said.push(text), exit: () => {} },
  };
  const wishes = await askOptions(machines as Machines, flags, context as unknown as CliContext);
  return { wishes, said: said.join('') };
};

it('lets visitors keep the address, or gives them a new one', async () => {
  for (const address of [undefined, '192.0.2.11', '192.0.2.11/24'])
    expect((await ask({ ownAddress: '192.0.2.13', ...(address && { address }) })).wishes).toEqual({
      ...{ address: '192.0.2.11/24', own: '192.0.2.13', arbiter: undefined },
    });
  expect((await ask({ address: '192.0.2.10' })).wishes).toEqual({ address: '192.0.2.10/24', arbiter: undefined });
});

it.each([
  [{}, 'twin/no-address'],
  [{ address: '192.0.2.11' }, 'twin/no-own-address'],
  [{ ownAddress: '192.0.2.11' }, 'twin/same-address'],
  [{ ownAddress: '192.0.2.12' }, '192.0.2.12 is the address of second.'],
  [{ ownAddress: '192.0.2.13', address: '192.0.2.10' }, 'twin/other-service-address'],
])('explains what is wrong with %j', async (flags, words) => {
  const { wishes, said } = await ask(flags);
  expect(wishes).toBeUndefined();
  expect(said).toContain(words);
});

it('refuses an address that the server can’t give away before it asks anything', async () => {
  const { wishes, said } = await ask({ ownAddress: '192.0.2.13' }, 'interface\teth0\ta unit of its own\tstatic\n');
  expect(wishes).toBeUndefined();
  expect(said).toContain('twin/address-set-by-others');
});

it('says of each machine what an undo does there', () => {
  expect(undoQuestion('second', { kind: 'second' })).toContain('loses the packages');
  const first = undoQuestion('my-server', { kind: 'first', address: '192.0.2.11' });
  expect(first).toContain('192.0.2.11 becomes its own address again');
  expect(first).not.toContain('loses');
});
