import { expect, it } from 'vitest';
import type { Host } from '../../hosts/host.ts';
import { askApplication } from './data-changes.ts';

/** @param secured undefined if nothing listens for https */
const statusOf = async (plain: number, secured: number | undefined): Promise<unknown> => {
  const run = ({ argv }: { readonly argv: readonly string[] }) => {
    const status = argv.at(-1)?.startsWith('https:') ? secured : plain;
    return Promise.resolve({ exitCode: status ? 0 : 7, stdout: `${status ?? '000'} 1 0.1  `, stderr: '' });
  };
  const page = { ip: '127.0.0.1', port: 80, site: 'news.test', path: '/' };
  const answer = await askApplication({ name: 'one', run } as unknown as Host, page);
  return answer?.kind === 'answered' && answer.status;
};

it('does not take a redirect to https for an application that works', async () => {
  expect(await Promise.all([statusOf(301, 500), statusOf(301, undefined), statusOf(200, 500)])).toEqual([
    500, 301, 200,
  ]);
});
