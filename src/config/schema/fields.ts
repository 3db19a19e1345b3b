/** Fields that several parts of the file share, with their grammars. */
import * as z from 'zod';
import { familyOf, hostPart, type IpAddress, parseIp } from '../../net/ip.ts';
import { nameOf, parseDuration, textOf, whyNotHostName, whyNotNodeName } from '../grammar/grammar.ts';

/** An address of one machine. */
export const ipAddress = () =>
  textOf({
    code: 'config/bad-address',
    why: (text) => {
      const ip = parseIp(text);
      if (ip !== undefined) return whyNotUnicast(ip);
      return text.includes('/')
        ? 'has a prefix, but the address of a node needs none'
        : 'is not an IPv4 or IPv6 address';
    },
    pattern: '^[0-9a-fA-F.:]+$',
    remedy: 'Use the address at which the other nodes reach it, such as 192.0.2.11.',
  });

/** An address with the size of its network, such as 192.0.2.10/24. @param word is accepted, too */
export const networkAddress = (word?: 'nodes') =>
  textOf({
    code: 'config/bad-service-address',
    why: (text) => {
      if (text === word) return undefined;
      const [address = '', prefix, ...more] = text.split('/');
      const ip = parseIp(address);
      if (ip === undefined || more.length > 0) return 'is not an IPv4 or IPv6 address with a prefix';
      if (prefix === undefined) return 'has no prefix, so the size of its network is unknown';
      const most = familyOf(ip) === 4 ? 32 : 128;
      if (!/^[1-9]\d{0,2}$/.test(prefix) || Number(prefix) > most) return `has a prefix that is not from 1 to ${most}`;
      const part = hostPart(ip, Number(prefix));
      if (part === 'all zeros') return 'is the name of the whole network, not an address in it';
      if (part === 'all ones' && familyOf(ip) === 4) return 'is the broadcast address of its network';
      return whyNotUnicast(ip);
    },
    pattern: `^[0-9a-fA-F.:]+/[1-9][0-9]{0,2}$${word === undefined ? '' : `|^${word}$`}`,
    remedy: `Use a free address of the service network, with its prefix: 192.0.2.10/24.${word === undefined ? '' : ' For nodes in different networks: { name: at.example.org }'}`,
  });

/** Returns why no machine can have this address, or undefined. */
const whyNotUnicast = (ip: IpAddress): string | undefined => {
  const range = ip.range();
  if (range === 'unspecified') return 'is not the address of a machine';
  if (range === 'loopback') return 'is a loopback address, which every machine has for itself';
  if (range === 'multicast') return 'is a multicast address';
  // There, networks for documentation also count as reserved.
  return familyOf(ip) === 4 && (ip.toByteArray()[0] ?? 0) >= 240 ? 'is reserved and belongs to no machine' : undefined;
};

export const hostName = (code: string, remedy: (text: string) => string) =>
  textOf({ code, why: whyNotHostName, pattern: '^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$', remedy });

export const nodeName = (code: string, remedy: string) =>
  textOf({ code, why: whyNotNodeName, pattern: '^[A-Za-z0-9_]([A-Za-z0-9._-]*[A-Za-z0-9_])?$', remedy });

/** A name from which relais makes Pacemaker IDs and file names. */
export const plainName = (code: string, most: number, remedy: string) =>
  textOf({
    code,
    why: (text) => {
      if (text === '') return 'is empty';
      if (text.length > most) return `is longer than ${most} characters`;
      if (!/^[A-Za-z]/.test(text)) return 'does not begin with a letter';
      const odd = /[^A-Za-z0-9_-]/u.exec(text)?.[0];
      return odd === undefined ? undefined : `holds ${nameOf(odd)}`;
    },
    pattern: `^[A-Za-z][A-Za-z0-9_-]{0,${most - 1}}$`,
    remedy,
  });

/** A path on the controller. */
export const path = (remedy: string, whyElse?: (text: string) => string | undefined) =>
  textOf({
    code: 'config/bad-path',
    why: (text) => {
      if (text === '') return 'is empty';
      if (text.startsWith('-')) return 'begins with a hyphen, so programs would read it as an option';
      return text.length > 4000 ? 'is longer than 4000 characters' : whyElse?.(text);
    },
    remedy,
  });

/** A time with its unit. */
const duration = (leastMs: number, mostMs: number) =>
  textOf({
    code: 'config/bad-duration',
    why: (text) => {
      const ms = parseDuration(text);
      if (ms === undefined) return 'is not a time with a unit';
      if (ms < leastMs) return `is less than ${leastMs} ms`;
      return ms > mostMs ? `is more than ${mostMs / 1000} s` : undefined;
    },
    pattern: '^[0-9]+(\\.[0-9]{1,3})? ?(ms|s|min)$',
    remedy: 'Write a number and its unit (ms or s), such as 800ms or 2s.',
  });

const yesWords = ['yes', 'on', 'Yes', 'On', 'YES', 'ON', 'True', 'TRUE'] as const;
const noWords = ['no', 'off', 'No', 'Off', 'NO', 'OFF', 'False', 'FALSE'] as const;

/** Accepts yes, no, on and off as in YAML 1.1. In YAML 1.2 they are only words. */
export const yesOrNo = () => z.union([z.boolean(), z.enum([...yesWords, ...noWords])]);

export const isYes = (value: unknown): boolean => value === true || yesWords.some((word) => word === value);

export const isNo = (value: unknown): boolean => value === false || noWords.some((word) => word === value);

export const described = <T extends z.ZodType>(schema: T, description: string, ...examples: unknown[]): T =>
  schema.meta({ description, ...(examples.length === 0 ? {} : { examples }) }) as T;

/** Reasons why a map does not have fields that similar maps have, by the names of the fields. */
export const lackingFields = z.registry<Readonly<Record<string, string>>>();

/** Rejects an empty map. Its keys and values have their own schemas. */
export const filled = <T extends z.ZodType<object>>(schema: T, code: string, message: string, remedy: string): T =>
  schema.check((context) => {
    if (Object.keys(context.value).length > 0) return;
    context.issues.push({ code: 'custom', input: context.value, message, params: { code, remedy } });
  });

export const profiles = ['fast', 'balanced', 'patient'] as const;

const hourMs = 3_600_000;

/** How fast a lost node is detected: a profile, or own values. */
export const failoverSchema = described(
  z.union([
    described(
      z.enum(profiles),
      'How soon a silent node is suspected to be lost. fast: after 300 ms; balanced: 1 s; patient: 3 s. With an arbiter: 1.25, 1.5 and 3 s.',
      'balanced',
    ),
    z.strictObject({
      token: described(
        duration(1, hourMs),
        'How long Corosync waits for a silent node before it suspects that the node is lost (totem.token).',
        '800ms',
      ),
      consensus: described(
        duration(1, hourMs),
        'How long the other nodes then take to agree (totem.consensus). Default: 1.2 × token.',
        '960ms',
      ).optional(),
      budget: described(
        duration(1, hourMs),
        'The longest gap for visitors that a drill accepts when a node loses power. Default: token + consensus + 1 s, and with an arbiter also the time for its decision.',
        '4s',
      ).optional(),
      monitor: described(
        duration(100, hourMs),
        'How often Pacemaker checks that a server runs. Default: 5s.',
        '5s',
      ).optional(),
    }),
  ]),
  'How fast a lost node is detected: fast, balanced or patient, or your own values. Default: balanced.',
  'balanced',
);

/** A port that visitors use: 8080, or 53/udp. */
const port = () =>
  z.union([
    z.int().min(1).max(65_535),
    textOf({
      code: 'config/bad-port',
      why: (text) => {
        const [, number = ''] = /^([1-9]\d{0,4})(\/(tcp|udp))?$/.exec(text) ?? [];
        return number !== '' && Number(number) <= 65_535 ? undefined : 'is not a port';
      },
      pattern: '^[0-9]+(/(tcp|udp))?$',
      remedy: 'Write the port number. For UDP, add /udp: 53/udp.',
    }),
  ]);

export const portsSchema = described(
  z.array(port()).min(1).max(50),
  'Ports that visitors use and that relais cannot know. relais opens them in the firewall of the nodes.',
  [8080],
);
