/** `trusted-proxies:` in relais.yaml: the machines whose X-Forwarded-For and X-Forwarded-Proto a web server believes. */
import * as z from 'zod';
import type { Rule } from '../../../config/draft.ts';
import { textOf } from '../../../config/grammar/grammar.ts';
import { described } from '../../../config/schema/fields.ts';
import { valueAt } from '../../../config/yaml-path.ts';
import { fault } from '../../../diagnostic/diagnostic.ts';
import { holds, parseSubnet, printIp, printSubnet, sameIp, uniqueSubnets } from '../../../net/ip.ts';

const usualRemedy = 'Write the address or network from which the proxy connects: 198.51.100.7 or 198.51.100.0/24.';

const problemOf = (text: string): { readonly why: string; readonly remedy?: string } | undefined => {
  const [network, [address = '']] = [parseSubnet(text), text.split('/')];
  if (network === undefined) return { why: 'is not an IP address or a network' };
  // fc00::/7 is the largest private network.
  if (network.prefix < 7) return { why: 'has so many addresses that visitors could forge theirs' };
  if (holds(network, '127.0.0.1'))
    return {
      why: 'has the address by which the web server recognises health checks',
      remedy: 'Let a proxy on the nodes connect to their own addresses instead of 127.0.0.1, and write those here.',
    };
  if (network.base.range() === 'ipv4Mapped') return { why: 'is an IPv4 address in the form of IPv6' };
  if (network.base.range() === 'unspecified') return { why: 'is not the address of a machine' };
  if (sameIp(address, printIp(network.base))) return undefined;
  return {
    why: 'could mean one machine or its whole network',
    remedy: `Write ${address} for the machine, or ${printSubnet(network)} for the network.`,
  };
};

export const trustedProxiesSchema = described(
  z.array(
    textOf({
      code: 'config/bad-trusted-proxy',
      why: (text) => problemOf(text)?.why,
      pattern: '^[0-9a-fA-F.:]+(/[0-9]{1,3})?$',
      remedy: (text) => problemOf(text)?.remedy ?? usualRemedy,
    }),
  ),
  'The addresses or networks of a CDN or load balancer in front of the sites. Only these may name the visitor in X-Forwarded-For, and https in X-Forwarded-Proto.',
  ['198.51.100.0/24'],
);

/** All services of a kind share one server, which answers for each site at each address. */
export const sameProxies: Rule = ({ services, isSound }, yaml) =>
  ['apache', 'nginx'].flatMap((kind) => {
    const lists = services.flatMap(({ name, path }) => {
      const at = [...path, kind, 'trusted-proxies'];
      const written = valueAt(yaml.value, at) ?? [];
      if (valueAt(yaml.value, [...path, kind]) === undefined || !isSound(at) || !Array.isArray(written)) return [];
      const networks = uniqueSubnets(written.filter((each) => typeof each === 'string'));
      return { name, networks, place: yaml.keyPlace(networks.length === 0 ? [...path, kind] : at) };
    });
    const all = uniqueSubnets(lists.flatMap(({ networks }) => networks));
    return lists
      .filter(({ networks }) => networks.length < all.length)
      .map(({ name, place }) =>
        fault('config/trusted-proxies-differ', {
          place,
          message: `${name} shares its web server with a service that trusts other proxies.`,
          remedy: `Write next to the sites of ${name}: trusted-proxies: [${all.join(', ')}]`,
        }),
      );
  });

/** Applications read these, too. A proxy may pass them on from a visitor, so they are removed. */
export const uncheckedHeaders = ['Client-IP', 'X-Forwarded-Port', 'X-Forwarded-Scheme', 'X-Forwarded-Ssl'];
