/** Rules about nodes: their number, links and IDs, and their names in other fields. */
import { type Diagnostic, fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { familyOf, parseIp, sameIp } from '../../net/ip.ts';
import { isNodeid } from '../../pacemaker/nodes.ts';
import type { Rule } from '../draft.ts';
import { shown } from '../grammar/grammar.ts';
import { valueAt } from '../yaml-path.ts';

/** Red Hat and SUSE support as many, and Corosync is tested with as many (corosync.org). */
const mostNodes = 16;

/** Limits the number of nodes. */
export const nodeCount: Rule = ({ nodes }, yaml) => {
  const place = yaml.keyPlace(['nodes']);
  if (nodes.length > mostNodes) {
    return [
      fault('config/too-many-nodes', {
        place: yaml.keyPlace(nodes[mostNodes]?.path ?? ['nodes']),
        message: `There are ${nodes.length} nodes, but Corosync works well with at most ${mostNodes}.`,
        remedy: `Use at most ${mostNodes} nodes in one cluster.`,
      }),
    ];
  }
  if (nodes.length !== 1) return [];
  return [
    warning('config/one-node', {
      place,
      message: 'There is only one node. If it fails, no other node takes over.',
      remedy: 'Add a second machine under nodes.',
    }),
  ];
};

/** Every node needs the same number of links, and a link has only one address family. */
export const nodeLinks: Rule = (draft, yaml) => {
  const counted = draft.nodes.flatMap((node) => {
    const links = node.links ?? (node.address === undefined ? [] : [node.address]);
    return links.length === 0 ? [] : [{ node, links }];
  });
  const first = counted[0];
  if (first === undefined) return [];
  const most = counted.reduce((best, each) => (each.links.length > best.links.length ? each : best), first);
  return counted.flatMap(({ node, links }) => {
    if (links.length !== most.links.length) {
      return [
        fault('config/uneven-links', {
          place: yaml.keyPlace(node.links === undefined ? node.path : [...node.path, 'links']),
          message: `Node ${node.name} has ${count(links.length)}, but ${most.node.name} has ${count(most.links.length)}.`,
          remedy: `All nodes need the same number of links: links: [${most.links.map(() => 'ADDRESS').join(', ')}].`,
        }),
      ];
    }
    return links.flatMap((link, index) => {
      if (links.findIndex((each) => sameIp(each.text, link.text)) < index) {
        return [
          fault('config/link-twice', {
            place: yaml.valuePlace(link.path),
            message: `Node ${node.name} already uses ${link.text} for an earlier link, so both would fail together.`,
            remedy: 'Use an address of another network for each link.',
          }),
        ];
      }
      const other = most.links[index];
      const [family, others] = [link.text, other?.text ?? ''].map((text) => {
        const ip = parseIp(text);
        return ip && familyOf(ip);
      });
      if (other === undefined || family === others) return [];
      return [
        fault('config/mixed-link', {
          place: yaml.valuePlace(link.path),
          message: `Link ${index} uses IPv${family} here, but IPv${others} on ${most.node.name}, so the nodes cannot connect.`,
          remedy: `Use the same address family for link ${index} on all nodes.`,
        }),
      ];
    });
  });
};

const count = (links: number): string => (links === 1 ? 'one link' : `${links} links`);

/** Corosync and Pacemaker identify nodes by the same number. */
export const numberedNodes: Rule = ({ nodes, isSound }, yaml) => {
  const holders = new Map<string, string>();
  return nodes.flatMap(({ name, path }): readonly Diagnostic[] => {
    const at = [...path, 'nodeid'];
    const given = valueAt(yaml.value, at);
    const type = valueAt(yaml.value, [...path, 'type']) ?? 'member';
    if (given === undefined || !isSound(at) || (type !== 'member' && type !== 'normal')) return [];
    const nodeid = String(given);
    const other = holders.get(nodeid);
    holders.set(nodeid, name);
    const place = yaml.valuePlace(at);
    const remedy = 'Remove nodeid. relais numbers the nodes.';
    if (!isNodeid(nodeid))
      return [
        fault('config/bad-nodeid', {
          place,
          message: `A nodeid must be a number from 1, not ${shown(nodeid)}.`,
          remedy,
        }),
      ];
    return other === undefined
      ? []
      : [fault('config/nodeid-twice', { place, message: `${other} already has the nodeid ${nodeid}.`, remedy })];
  });
};

/** Fields with a node name must have a node of the file. */
export const knownNodes: Rule = (draft, yaml) => {
  const names = draft.nodes.map((node) => node.name);
  if (names.length === 0) return [];
  const unknown = (name: string, place: Place): Diagnostic => {
    const meant = nearest(name, names);
    return fault('config/unknown-node', {
      place,
      message: `${shown(name)} is not a node of this cluster.${meant === undefined ? '' : ` Did you mean “${meant}”?`}`,
      remedy: meant === undefined ? `Use one of ${names.join(', ')}.` : `Write ${meant}.`,
    });
  };
  return draft.services.flatMap((service) => [
    ...(service.prefer === undefined || names.includes(service.prefer.text)
      ? []
      : [unknown(service.prefer.text, yaml.valuePlace(service.prefer.path))]),
    ...service.sites.flatMap((site) => {
      const given = site.perNode;
      if (given === undefined) return [];
      const without = names.filter((name) => !given.includes(name));
      return [
        ...given
          .filter((name) => !names.includes(name))
          .map((name) => unknown(name, yaml.keyPlace([...site.path, 'root', name]))),
        ...(without.length === 0
          ? []
          : [
              fault('config/site-without-node', {
                place: yaml.keyPlace([...site.path, 'root']),
                message: `Site ${site.name} has no folder for ${without.join(', ')}, so there would be no page after a move.`,
                remedy: `Add a folder for each node, or one folder for all: root: ./site.`,
              }),
            ]),
      ];
    }),
  ]);
};
