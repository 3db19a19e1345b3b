import { expect, it } from 'vitest';
import { codes, recordingOf, servedBy, statusOf } from '../../../test/status-of-recording.ts';

/** How the page answers on the node with the visitors, and on the other one. */
const statusWith = async (here: string, there: string) => {
  const { 'lan-master': one = [], 'lan-slave': two = [] } = recordingOf('healthy');
  const answering = (status: string) => ({
    asked: 'page-answers',
    exitCode: 0,
    stdout: status
      .split(', ')
      .filter(Boolean)
      .map((line) => `${line} http://inform.test/\n`)
      .join(''),
  });
  return await statusOf(
    { 'lan-master': [...one, answering(here)], 'lan-slave': [...two, answering(there)] },
    servedBy('lan-master'),
  );
};

it('is yellow where the other node could not show a page that visitors have, and names the command', async () => {
  const status = await statusWith('200', '404');
  expect(status.verdict).toBe('yellow');
  expect(status.findings).toMatchObject([
    {
      code: 'status/page-missing-elsewhere',
      host: 'lan-slave',
      message: expect.stringContaining('inform.test answers with HTTP 404 on lan-slave, and with 200 on lan-master'),
      remedy: expect.stringContaining('curl -ki --connect-to ::127.0.0.1: http://inform.test/'),
    },
  ]);
});

it.each([
  ['200, bytes 24000', '200, bytes 740', 'a page of 740 bytes on lan-slave, and with a page of 24,000 bytes on'],
  ['200, bytes 90', '200, bytes 10703', 'a page of 10,703 bytes on lan-slave'],
  ['200', '302', 'a redirect on lan-slave, and with a page on lan-master'],
])('is yellow with %s where visitors are, and %s on the other node', async (here, there, words) => {
  const { verdict, findings } = await statusWith(here, there);
  expect([verdict, findings]).toMatchObject([
    'yellow',
    [{ code: 'status/page-differs', host: 'lan-slave', message: expect.stringContaining(words) }],
  ]);
});

it.each([
  ['200, bytes 24000', '200, bytes 12000'],
  ['200, bytes 20', '200, bytes 200'],
  ['200, bytes 24000', '200'],
  ['301, bytes 0', '302, bytes 900'],
  ['200', '200'],
  ['200', '401'],
  ['404', '404'],
  ['200', ''],
  ['', '404'],
])('finds nothing with %s where visitors are, and %s on the other node', async (here, there) => {
  expect(codes(await statusWith(here, there))).toEqual([]);
});
