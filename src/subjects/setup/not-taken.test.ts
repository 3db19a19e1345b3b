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

it('names the commands that update and remove, which relais level does not', () => {
  const keys = ['update:redmine', 'removal:cowsay', 'sshd:/etc/ssh/sshd_config'];
  const [found] = describeLeft({ why: 'failed', keys, detail: '' }, 'one', 'two', 'relais.yaml');
  expect(found?.message).toContain(
    'the update of redmine, the removal of cowsay, the Match blocks in /etc/ssh/sshd_config',
  );
  expect(found?.remedy).toMatch(
    /now: relais upgrade; then on two, apt remove cowsay; then on two, edit \/etc\/ssh\/sshd_config$/,
  );
});
