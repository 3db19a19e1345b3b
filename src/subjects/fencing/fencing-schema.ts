/** The schema of `fencing:`, which has a device for each node. */

import * as z from 'zod';
import { textOf, whyNotHostName } from '../../config/grammar/grammar.ts';
import { described, path as filePath, nodeName } from '../../config/schema/fields.ts';
import { type PasswordSource, variable } from '../../config/schema/password-source.ts';
import { parseIp } from '../../net/ip.ts';
import { word } from '../../pacemaker/word.ts';
import { type FenceKindName, fenceKinds, kindNames } from './fence-kinds.ts';

export type DeviceValue = Partial<Readonly<Record<FenceKindName, string>>> & {
  readonly agent?: string;
  /** Node → plug, or a list of nodes. */
  readonly nodes?: Readonly<Record<string, string>> | readonly string[];
  readonly plug?: string;
  readonly password?: PasswordSource;
  readonly [param: string]: unknown;
};

const agentWord = textOf({
  code: 'config/bad-fence-agent',
  why: (text) => (/^fence_[a-z0-9_]+$/.test(text) ? undefined : 'is not the name of a fence agent'),
  pattern: '^fence_[a-z0-9_]+$',
  remedy: 'Write its name as `ls /usr/sbin/fence_*` shows it: fence_ipmilan.',
});

/** pacemaker-fenced(7), pcmk_host_map: spaces and ; : = are separators there. */
const plug = textOf({
  code: 'config/bad-plug',
  why: (text) => (/^[A-Za-z0-9_][A-Za-z0-9_.-]{0,99}$/.test(text) ? undefined : 'is not a simple word or number'),
  pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,99}$',
  remedy: 'Write the number of the outlet, or the number, name or UUID of the virtual machine: plug: 101.',
});

/** A device's name or address. */
const deviceAddress = textOf({
  code: 'config/bad-device-address',
  why: (text) => (parseIp(text) === undefined ? whyNotHostName(text) : undefined),
  remedy: 'Write the address or name of the device: ipmi: 192.0.2.21.',
});

const plugWord = z.union([plug, z.number()]).transform(String);

const nodeKey = () => nodeName('config/bad-node-name', 'Use the name of a node of this cluster.');

const password = described(
  z.union([
    z.strictObject({
      env: described(
        variable,
        'The environment variable with the password. If it is not set, relais asks for the password.',
        'BMC_PASSWORD',
      ),
    }),
    z.strictObject({
      file: described(filePath('Write the path of a file with the password.'), 'The file with the password.', './bmc'),
    }),
    word,
  ]),
  'Where relais reads the password of the device. On the nodes, only root can read it.',
  { env: 'BMC_PASSWORD' },
);

const device = z
  .object({
    ...Object.fromEntries(kindNames.map((name) => [name, described(deviceAddress, fenceKinds[name].about).optional()])),
    agent: described(agentWord, 'Any other fence agent. Write its parameters next to it.', 'fence_ipmilan').optional(),
    nodes: described(
      z.union([z.array(nodeKey()).min(1), z.record(nodeKey(), plugWord)]),
      'The nodes of a device for several nodes: node → plug.',
      { web1: 101, web2: 102 },
    ).optional(),
    plug: described(plugWord, 'The outlet or virtual machine of this node on the device.', 101).optional(),
    password: password.optional(),
  })
  .catchall(word)
  .check((context) => {
    for (const name of Object.keys(context.value)) {
      if (/^[A-Za-z][A-Za-z0-9_-]{0,60}$/.test(name)) continue;
      context.issues.push({
        code: 'custom',
        input: context.value,
        path: [name],
        message: 'this is not a valid name of an agent parameter.',
        params: { code: 'config/bad-parameter', remedy: 'Write it as in the metadata of the agent: cipher: 3.' },
      });
    }
  })
  .check((context) => {
    const given = ['agent', ...kindNames].filter((name) => Object.hasOwn(context.value, name));
    if (given.length === 1) return;
    context.issues.push({
      code: 'custom',
      input: context.value,
      message:
        given.length === 0
          ? 'the kind of the device is missing.'
          : `${given.join(' and ')} are different kinds of devices.`,
      params: {
        code: 'config/which-fence-device',
        remedy:
          given.length === 0
            ? `Add its kind and address (${kindNames.join(', ')}), or agent. For example: ipmi: 192.0.2.21.`
            : `Keep one of them.`,
      },
    });
  }) as unknown as z.ZodType<DeviceValue>;

const example = { web1: { ipmi: '192.168.79.133', username: 'ha', password: { env: 'BMC_PASSWORD' } } };

export const fencingSchema = described(
  z.union([
    z.enum(['none', 'watchdog', 'provider']),
    described(
      z.record(nodeKey(), z.union([device, z.array(device).min(1)])),
      'Node → device, or a list of devices that are tried one after the other. A device for several nodes has its own name, and nodes.',
      example,
    ),
  ]),
  'How a node that no longer answers is switched off: node → device; required unless resources or properties define it. watchdog: its own watchdog resets it; two nodes then need an arbiter. provider: the provider of rented servers cuts its power, see providers. none: nothing switches it off, so both nodes may have the address when they lose their connection.',
  'none',
);
