/** `ssh:` of a node and of the arbiter: how relais logs in there. */
import * as z from 'zod';
import { parseIp } from '../../net/ip.ts';
import { nameOf, textOf, whyNotNodeName } from '../grammar/grammar.ts';
import { described, path } from './fields.ts';

const sshHost = textOf({
  code: 'config/bad-ssh-host',
  why: (text) => {
    if (parseIp(text) !== undefined) return undefined;
    // A Host in ~/.ssh/config may have the same names as a node.
    return text.includes('@') ? 'contains “@”, but the user has its own field' : whyNotNodeName(text);
  },
  remedy: 'Write a name, an address, or a Host of your ~/.ssh/config: host: web2.example.org.',
});

const userName = textOf({
  code: 'config/bad-user',
  why: (text) => {
    if (!/^[A-Za-z_]/.test(text)) return 'does not begin with a letter';
    if (text.length > 64) return 'is longer than 64 characters';
    const odd = /[^A-Za-z0-9._@-]/u.exec(text)?.[0];
    return odd === undefined ? undefined : `holds ${nameOf(odd)}`;
  },
  remedy: 'Write the user name on that machine: user: admin.',
});

export const sshSchema = described(
  z.strictObject({
    host: described(
      sshHost,
      'The destination for ssh: a name, an address, or a Host of ~/.ssh/config. Default: the address of the node.',
      'web2.example.org',
    ).optional(),
    user: described(
      userName,
      'The user name. This user needs sudo, unless it is root. Default: as in your ssh configuration.',
      'admin',
    ).optional(),
    port: described(
      z.int().min(1).max(65_535),
      'The port of sshd. Default: as in your ssh configuration.',
      22,
    ).optional(),
    identityFile: described(
      path('Write the path of a private key: ~/.ssh/id_ed25519.'),
      'A private key for the login, in addition to those that ssh finds.',
      '~/.ssh/id_ed25519',
    ).optional(),
    knownHostsFile: described(
      path('Write the path of a known_hosts file.'),
      'Another known_hosts file than your own.',
      './known_hosts',
    ).optional(),
  }),
  'How ssh reaches the node. For missing fields, your ssh configuration is used.',
  { user: 'admin', port: 22 },
);
