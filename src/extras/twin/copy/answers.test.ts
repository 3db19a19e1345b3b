import { expect, it } from 'vitest';
import { selectAnswers } from './answers.ts';

const question = (name: string, value: string, owners: string, flags = 'Flags: seen\n'): string =>
  `Name: ${name}\nTemplate: ${name}\nValue: ${value}\nOwners: ${owners}\n${flags}\n`;

it('passes on what somebody chose for the new packages, but not what names the machine', () => {
  const text = [
    question('dokuwiki/system/accessible', 'global', 'dokuwiki'),
    question('dokuwiki/wiki/title', 'Our wiki # 1', 'dokuwiki'),
    question('dokuwiki/wiki/license', 'cc-by-sa', 'dokuwiki', ''),
    question('shared/server', 'apache2, nginx', 'grub-pc, dokuwiki'),
    question('grub-pc/install_devices', '/dev/sda', 'grub-pc'),
    question('postfix/mailname', 'srv1.example.org', 'postfix'),
    question('postfix/mynetworks', '127.0.0.0/8 192.0.2.11/32', 'postfix'),
    question('postfix/relayhost', 'srv10.example.org', 'postfix'),
    question('postfix/banner', 'one\\ntwo\\', 'postfix'),
  ].join('');
  expect(selectAnswers(text, ['dokuwiki', 'postfix'], ['srv1', '192.0.2.11'])).toEqual([
    'dokuwiki dokuwiki/system/accessible string global',
    'dokuwiki dokuwiki/wiki/title string Our wiki # 1',
    'dokuwiki shared/server string apache2, nginx',
    'postfix postfix/relayhost string srv10.example.org',
  ]);
});
