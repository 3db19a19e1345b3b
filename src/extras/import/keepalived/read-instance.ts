/** Reads `vrrp_instance`. */
import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';
import { familyOf, parseIp } from '../../../net/ip.ts';
import type { Authentication, Statement, VirtualAddress, VrrpInstance, Word } from './conf.ts';
import {
  addressFlags,
  addressOptions,
  instanceKeywords,
  lastOf,
  linesOf,
  notifyOf,
  numberOf,
  type Report,
  settingOf,
  settingsOf,
  trackedOf,
} from './read-block.ts';

/** Reads the name after the keyword. */
export const nameOf = (statement: Statement, report: Report): Word | undefined => {
  const [name] = statement.values;
  if (name === undefined || statement.block === undefined) {
    report(
      fault('keepalived/expected', {
        message: `${statement.name.text} has no ${name === undefined ? 'name' : 'block'}.`,
        remedy: `Write it as: ${statement.name.text} <name> { … }`,
        place: statement.name.place,
      }),
    );
    return undefined;
  }
  return name;
};

export const readAddresses = (block: readonly Statement[], name: string, report: Report): VirtualAddress[] =>
  linesOf(block, name).flatMap((line) => readAddress(line, report) ?? []);

export const field = <K extends string>(key: K, word: Word | undefined): { readonly [P in K]?: Word } =>
  (word === undefined ? {} : { [key]: word }) as { readonly [P in K]?: Word };

export const readInstance = (statement: Statement, report: Report): VrrpInstance | undefined => {
  const name = nameOf(statement, report);
  const block = statement.block;
  if (name === undefined || block === undefined) return undefined;
  const authentication = linesOf(block, 'authentication');
  return {
    kind: 'vrrp-instance',
    name,
    ...field('state', stateOf(block, report)),
    ...field('interface', settingOf(block, 'interface', report)),
    ...field('virtualRouterId', numberOf(block, 'virtual_router_id', { from: 1, to: 255, digits: 'whole' }, report)),
    ...field('priority', numberOf(block, 'priority', priority, report)),
    ...field('advertIntSeconds', numberOf(block, 'advert_int', advert, report)),
    ...field('noPreempt', lastOf(block, 'nopreempt')?.name),
    ...field('preemptDelaySeconds', numberOf(block, 'preempt_delay', delay, report)),
    ...(authentication.length === 0 ? {} : { authentication: readAuthentication(authentication, report) }),
    addresses: readAddresses(block, 'virtual_ipaddress', report),
    excludedAddresses: readAddresses(block, 'virtual_ipaddress_excluded', report),
    routes: linesOf(block, 'virtual_routes'),
    rules: linesOf(block, 'virtual_rules'),
    trackInterfaces: trackedOf(block, 'track_interface', report),
    trackScripts: trackedOf(block, 'track_script', report),
    notify: notifyOf(block, report),
    ...field('unicastSource', addressOf(settingOf(block, 'unicast_src_ip', report), report)),
    unicastPeers: linesOf(block, 'unicast_peer').flatMap((line) => addressOf(line.name, report) ?? []),
    settings: settingsOf(block, instanceFields, instanceKeywords, 'vrrp_instance', report),
  };
};

/** keepalived only prints a warning for these values (vrrp_parser.c). It does not start VRRP without a virtual_router_id. */
const priority = { from: 1, to: 255, digits: 'whole', otherwise: 'uses 100' } as const;

const advert = { from: 0.01, to: 255, digits: 'decimal', otherwise: 'uses 1' } as const;

const delay = { from: 0, to: 1000, digits: 'decimal', otherwise: 'uses 0' } as const;

const stateOf = (block: readonly Statement[], report: Report): Word | undefined => {
  const state = settingOf(block, 'state', report);
  if (state === undefined || state.text === 'MASTER' || state.text === 'BACKUP') return state;
  report(
    warning('keepalived/bad-state', {
      message: `state cannot be ${state.text}. keepalived uses BACKUP.`,
      remedy: 'Write MASTER or BACKUP.',
      place: state.place,
    }),
  );
  return { ...state, text: 'BACKUP' };
};

const instanceFields = new Set([
  ...[
    'state',
    'interface',
    'virtual_router_id',
    'priority',
    'advert_int',
    'nopreempt',
    'preempt_delay',
    'authentication',
  ],
  ...[
    'virtual_ipaddress',
    'virtual_ipaddress_excluded',
    'virtual_routes',
    'virtual_rules',
    'track_interface',
    'track_script',
  ],
  ...['unicast_src_ip', 'unicast_peer'],
]);

/** keepalived ignores a prefix length after these addresses. */
const addressOf = (word: Word | undefined, report: Report): Word | undefined => {
  if (word === undefined) return undefined;
  const text = word.text.replace(/\/\d{1,3}$/, '');
  if (parseIp(text) !== undefined) return { ...word, text };
  const message = `${word.text} is not an IPv4 or IPv6 address.`;
  report(
    fault('keepalived/bad-address', { message, remedy: 'Write an address, for example 192.0.2.1.', place: word.place }),
  );
  return undefined;
};

const readAuthentication = (block: readonly Statement[], report: Report): Authentication => {
  settingsOf(block, new Set(['auth_type', 'auth_pass']), new Set(), 'authentication', report);
  return {
    kind: 'authentication',
    ...field('type', settingOf(block, 'auth_type', report)),
    ...field('password', settingOf(block, 'auth_pass', report)),
  };
};

/** Reads a line of virtual_ipaddress: `192.0.2.10/24 dev eth0 label eth0:1`. */
const readAddress = (line: Statement, report: (diagnostic: Diagnostic) => void): VirtualAddress | undefined => {
  const [address = '', prefix, ...more] = line.name.text.split('/');
  const ip = parseIp(address);
  const family = ip && familyOf(ip);
  const longest = family === 4 ? 32 : 128;
  if (
    family === undefined ||
    more.length > 0 ||
    (prefix !== undefined && !(/^\d{1,3}$/.test(prefix) && Number(prefix) <= longest))
  ) {
    report(
      fault('keepalived/bad-address', {
        message: `${line.name.text} is not an IPv4 or IPv6 address.`,
        remedy: address.startsWith('$')
          ? `keepalived only replaces $NAME before a space or at the end of a line. Write \${${address.slice(1)}}${prefix === undefined ? '' : `/${prefix}`}, and define it above.`
          : 'Write it with its prefix length, for example 192.0.2.10/24.',
        place: line.name.place,
      }),
    );
    return undefined;
  }
  const options: Record<string, Word> = {};
  const others: Word[] = [];
  for (let at = 0; at < line.values.length; at += 1) {
    const word = line.values[at];
    const value = line.values[at + 1];
    if (word === undefined) break;
    if (addressFlags.has(word.text)) {
      others.push(word);
    } else if (addressOptions.has(word.text) && value !== undefined) {
      if (word.text in names) options[names[word.text] ?? ''] = value;
      else others.push(word, value);
      at += 1;
    } else {
      report(
        warning('keepalived/unknown-option', {
          message: `${word.text} is not an option of an address.`,
          remedy: `Use one of ${[...addressOptions, ...addressFlags].join(', ')}.`,
          place: word.place,
        }),
      );
      others.push(word);
    }
  }
  return {
    kind: 'virtual-address',
    address: { text: address, place: line.name.place },
    family,
    ...(prefix === undefined ? {} : { prefix: Number(prefix) }),
    ...options,
    others,
  };
};

const names: Readonly<Record<string, string>> = {
  brd: 'broadcast',
  broadcast: 'broadcast',
  dev: 'device',
  scope: 'scope',
  label: 'label',
  peer: 'peer',
};
