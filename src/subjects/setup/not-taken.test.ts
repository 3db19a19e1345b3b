import { expect, it } from 'vitest';
import { describeLeft } from './not-taken.ts';

const messages = (why: 'conflict' | 'manual' | 'pages', ...keys: string[]): readonly string[] =>
  describeLeft({ why, keys, detail: 'http://a.test/' }, 'one', 'two', 'relais.yaml').map(({ message }) => message);

it('names what broke a page, and the accounts that no comparison of the nodes shows', () => {
  expect(messages('pages', '/etc/a:b', 'package:php-gd')).toEqual([
    'two went back to what it had, because http://a.test/ stopped working with these changes of one: /etc/a:b, the package php-gd.',
  ]);
  expect(messages('conflict', '/etc/a', 'password:anna', 'member:anna:staff')).toEqual([
    'one and two have both changed this, in different ways: the password of anna, anna in the group staff.',
  ]);
  expect([messages('conflict', '/etc/a'), messages('manual', '/etc/crontab')]).toEqual([[], []]);
});
