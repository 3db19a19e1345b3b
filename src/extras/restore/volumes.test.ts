import { expect, it } from 'vitest';
import { volumesLeftOut } from './volumes.ts';

const path = '/srv/volumes/chat';
const settings = {
  folders: [
    { path, kind: 'mirrored' },
    { path: '/srv/relais', kind: 'if there' },
  ],
};

it.each([
  ['nothing of a volume that is as new as the files', { [path]: { at: 0, bytes: 1, isStale: false } }, []],
  ['the age of one whose later backups failed', { [path]: { at: 0, bytes: 1, isStale: true } }, ['as of 1970-01-01']],
  ['that one without a backup begins empty', {}, [`${path} begins empty`]],
])('a restore says %s', (_, volumes, texts) => {
  const messages = volumesLeftOut({ settings, volumes }).map(({ message }) => message);
  expect(messages).toEqual(texts.map((text) => expect.stringContaining(text)));
});
