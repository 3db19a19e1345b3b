/** `relais files` for a mirrored volume, with nodes that give fixed answers. */
import { assert, expect, it } from 'vitest';
import { app, stackOf } from '../../test/compose/stack-of.ts';
import type { Command } from '../command/command.ts';
import type { ActionEnvironment } from './action-context.ts';
import { restoreFiles } from './files.ts';

const restore = async (
  folder: string,
  lists: Readonly<Record<string, string>>,
  stillCopied: readonly string[] = [],
) => {
  const { config, text } = stackOf(app('volumes: [media:/m]'), 'volumes: { media: sync }');
  assert(config, text);
  const restoredOn: string[] = [];
  const startHost = (name: string) => {
    const run = async ({ argv }: Command) => {
      const [[program], verb] = [argv, argv.find((word) => word === 'restore')];
      if (verb === 'restore') restoredOn.push(name);
      const stdout = program === 'date' ? '100 now' : verb === 'restore' ? 'back 1' : lists[name];
      return { exitCode: Number(program === 'test' && !stillCopied.includes(name)), stdout, stderr: '' };
    };
    return { host: { name, run, close: async () => {} }, ready: Promise.resolve() };
  };
  const context = { signal: new AbortController().signal, startHost } as unknown as ActionEnvironment;
  const { found, diagnostics } = await restoreFiles(
    { folder, since: '2h' },
    config,
    context,
    async ({ files }) => files,
  );
  const paths = found && [...found.files.values()].flat().map(({ path }) => path);
  return { paths, diagnostics, restoredOn };
};

it('restores a single file, on the node that has the volume mounted', async () => {
  const lists = {
    web1: 'deleted 9 1 media/a%20b\n',
    web2: 'mounted\ndeleted 5 1 media/a%20b\ndeleted 5 1 media/a%20bc\n',
  };
  expect(await restore('/srv/volumes/shop/media/a b', lists)).toEqual({
    ...{ paths: ['media/a%20b'], restoredOn: ['web2'], diagnostics: [] },
  });
});

it('names the files that only the passive node has', async () => {
  const lists = { web1: 'mounted\ndeleted 5 1 media/a\n', web2: 'deleted 5 1 media/a\ndeleted 5 1 media/b\n' };
  const { diagnostics } = await restore('/srv/volumes/shop/', lists);
  expect(diagnostics).toMatchObject([{ detail: 'media/b', remedy: expect.stringContaining('relais move web web2') }]);
});

it('uses the versions of Syncthing until an apply has moved the folder onto its volume', async () => {
  const lists = { web1: '', web2: 'deleted 5 1 media/a\n' };
  expect(await restore('/srv/volumes/shop', lists, ['web1', 'web2'])).toMatchObject({
    paths: ['media/a'],
    diagnostics: [],
  });
});

it('fails if no node has the volume mounted', async () => {
  expect(await restore('/srv/volumes/shop', { web1: '', web2: 'deleted 5 1 media/a\n' })).toMatchObject({
    ...{ paths: undefined, restoredOn: [], diagnostics: [{ severity: 'error' }] },
  });
});
