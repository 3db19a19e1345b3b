/**
 * Finds settings of Corosync that are valid alone, but that it rejects or ignores together. Compares those in the file with those that relais
 * adds: totemconfig.c of Corosync 3.1.
 */
import { type Diagnostic, fault, type Place, warning } from '../diagnostic/diagnostic.ts';
import type { CorosyncMap, CorosyncValue } from '../pacemaker/corosync.ts';
import { corosyncNodes, sectionNamed, settingNamed } from '../pacemaker/corosync-members.ts';
import { nodeIds } from '../pacemaker/nodes.ts';
import type { ClusterConfig } from './cluster-config.ts';
import { corosyncOf } from './corosync-conf.ts';
import { type CorosyncSettings, quorumTogether } from './corosync-quorum.ts';
import type { YamlPath } from './yaml-path.ts';

/** Returns nothing if the file has no settings of Corosync. @param placeOf returns the place of the last key of a path. */
export const corosyncTogether = (config: ClusterConfig, placeOf: (path: YamlPath) => Place): readonly Diagnostic[] => {
  const whole = config.pacemaker?.corosync?.whole;
  if (whole === undefined) return [];
  const conf = corosyncOf(config, nodeIds(config.nodes));
  const quorum = sectionNamed(conf, 'quorum').items;
  const device = sectionNamed({ kind: 'corosync-conf', items: quorum }, 'device').items;
  const input: CorosyncSettings = {
    conf,
    links: Math.max(...config.nodes.map(({ links }) => links.length)),
    isGiven: (...path) => isGivenIn(whole, path),
    placeOf: (...path) => placeOf(['corosync', ...path]),
    totem: (key) => settingNamed(sectionNamed(conf, 'totem').items, key),
    quorum: (key) => settingNamed(quorum, key),
    device: (key) => settingNamed(device, key),
  };
  return [...ofTransport(input), ...ofTimings(input), ...quorumTogether(input)];
};

const isGivenIn = (value: CorosyncValue | undefined, [key, ...rest]: readonly string[]): boolean =>
  key === undefined ||
  (typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    Object.hasOwn(value, key) &&
    isGivenIn((value as CorosyncMap)[key], rest));

const ofTransport = ({ conf, links, isGiven, placeOf, totem }: CorosyncSettings): readonly Diagnostic[] => {
  const transport = totem('transport') ?? 'knet';
  const authenticated =
    totem('secauth') === 'on' ? { cipher: 'aes256', hash: 'sha256' } : { cipher: 'none', hash: 'none' };
  const cipher = totem('crypto_cipher') ?? authenticated.cipher;
  const hash = totem('crypto_hash') ?? authenticated.hash;
  if (transport === 'knet') {
    const found: Diagnostic[] = [];
    if (cipher !== 'none' && hash === 'none') {
      const key = isGiven('totem', 'crypto_hash') ? 'crypto_hash' : 'crypto_cipher';
      found.push(
        fault('corosync/cipher-without-hash', {
          message: `With the cipher ${cipher}, Corosync needs a hash, but there is none. It does not start with this.`,
          remedy: `Remove ${key}. relais uses aes256 and sha256.`,
          place: placeOf('totem', key),
        }),
      );
    } else if (cipher === 'none') {
      const key = ['crypto_cipher', 'secauth'].find((each) => isGiven('totem', each)) ?? 'crypto_cipher';
      found.push(
        warning('corosync/unencrypted', {
          message: `The cluster's traffic is not encrypted${hash === 'none' ? ' and not signed, so anyone who reaches port 5405 of a node can join' : ''}.`,
          remedy: 'Remove crypto_cipher, crypto_hash and secauth. relais uses aes256 and sha256.',
          place: placeOf('totem', key),
        }),
      );
    }
    if (corosyncNodes(conf).length === 0) {
      found.push(
        fault('corosync/no-nodelist', {
          message: 'Corosync does not start without a nodelist, because it needs the list for knet.',
          remedy: 'Remove nodelist. relais writes it from the nodes of this file.',
          place: placeOf('nodelist'),
        }),
      );
    }
    return found;
  }
  const place = placeOf('totem', 'transport');
  const remedy = 'Remove transport. relais uses knet, the default of Corosync 3.';
  if (cipher !== 'none' || hash !== 'none') {
    const message = `Corosync only supports encryption with knet. With ${transport} and ${cipher !== 'none' ? cipher : hash} it does not start.`;
    return [fault('corosync/transport', { message, remedy, place })];
  }
  if (links > 1) {
    const message = `With ${transport}, Corosync only supports one link, but each node has ${links}. It does not start with this.`;
    return [fault('corosync/transport', { message, remedy, place })];
  }
  return [
    warning('corosync/old-transport', {
      message: `${transport} has no encryption, and Corosync after 3.1 only supports knet.`,
      remedy: 'Remove transport, crypto_cipher and crypto_hash. relais uses knet with encryption.',
      place,
    }),
  ];
};

/** totemconfig.c, MINIMUM_TIMEOUT. */
const leastMs = 30;

/** Uses the defaults of the man page. Those that depend on the token are calculated. */
const ofTimings = ({ conf, isGiven, placeOf, totem }: CorosyncSettings): readonly Diagnostic[] => {
  const figure = (key: string, otherwise: number): number => Number(totem(key) ?? otherwise);
  const more = Math.max(0, corosyncNodes(conf).length - 2) * figure('token_coefficient', 650);
  const token = figure('token', 3000) + more;
  const turns = figure('token_retransmits_before_loss_const', 4);
  const retransmit = Math.trunc(token / (turns + 0.2));
  const join = figure('join', 50);
  const consensus = figure('consensus', Math.trunc(1.2 * token));
  const refuse = (keys: readonly string[], message: string, remedy: string): readonly Diagnostic[] => {
    // Values of `failover` have their own rules.
    const key = keys.find((each) => isGiven('totem', each));
    if (key === undefined) return [];
    return [
      fault('corosync/timing', {
        message: `${message}. Corosync does not start with this.`,
        remedy,
        place: placeOf('totem', key),
      }),
    ];
  };
  const short = ['join', 'merge', 'downcheck', 'max_network_delay'].filter((key) => figure(key, leastMs) < leastMs);
  return [
    ...short.flatMap((key) =>
      refuse([key], `${key} must be at least ${leastMs} ms`, `Remove ${key}, or write ${leastMs} or more.`),
    ),
    ...(totem('token_retransmit') !== undefined || retransmit >= leastMs
      ? []
      : refuse(
          ['token_retransmits_before_loss_const', 'token'],
          `With a token of ${token} ms and ${turns} retransmits, the retransmit interval would be ${retransmit} ms, but it must be at least ${leastMs} ms`,
          isGiven('totem', 'token_retransmits_before_loss_const')
            ? 'Remove token_retransmits_before_loss_const, or increase token.'
            : 'Remove token, so that failover decides.',
        )),
    ...(consensus >= join || short.includes('join')
      ? []
      : refuse(
          ['join', 'consensus', 'token'],
          `The consensus of ${consensus} ms must not be shorter than the join timeout of ${join} ms`,
          isGiven('totem', 'join') ? 'Remove join.' : 'Remove consensus, so that failover decides.',
        )),
  ];
};
