/** The state of a server on a node, according to the cluster. */

import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readyAttribute, runsOnce, type Server, serverId } from '../../config/servers.ts';
import type { Primitive } from '../../formats/cib/model/resources.ts';
import { attributeOf, elementOf, elementsOf, type XmlElement } from '../../formats/xml/element.ts';
import { parseXml } from '../../formats/xml/parse-xml.ts';
import { isTrue, valueIn } from '../check-cib-change.ts';
import { primitivesOf } from '../impact/parts.ts';
import type { LiveCib } from '../live-cib.ts';
import type { Observed } from '../observed.ts';
import type { RestartedServer } from '../step.ts';
import { expectationOf, expectationText, type UnitExpectation } from './unit-agent.ts';

interface Seen {
  readonly observed: Observed;
  readonly live: LiveCib | undefined;
}

export interface ServerState {
  /** Absent if only the cluster will start it. */
  readonly how?: Exclude<RestartedServer['how'], 'reload' | 'await'>;
  readonly answers: 'yes' | 'no';
}

export const stateOn = (node: string, server: Server, { observed, live }: Seen): ServerState => {
  const unit = observed.get(node)?.elements.get(`unit ${server.unit}`);
  const runs = unit?.kind === 'unit' && unit.runs === true;
  const isManaged =
    live?.state === 'running' &&
    observed.get(node)?.units.pacemaker === true &&
    primitiveOf(server, live) !== undefined;
  if (!isManaged) return runs ? { how: 'unmanaged', answers: 'yes' } : { answers: 'no' };
  if (runs) return { how: 'restart', answers: isSilent(live, node, server) ? 'no' : 'yes' };
  return runsOnce(server) || isInStandby(live, node) ? { answers: 'no' } : { how: 'start', answers: 'no' };
};

export const primitiveOf = (server: Server, live: LiveCib | undefined): Primitive | undefined =>
  live && primitivesOf(live.cib.configuration.resources).get(serverId(server));

const isInStandby = ({ cib }: LiveCib, node: string): boolean =>
  isTrue(valueIn(cib.configuration.nodes.find(({ uname }) => uname === node)?.instanceAttributes ?? [], 'standby'));

/** Whether its agent has reported to the cluster that it does not answer. */
const isSilent = (live: LiveCib, node: string, server: Server): boolean =>
  elementsOf(elementOf(stateIn(live, node), 'transient_attributes'), 'instance_attributes')
    .flatMap((set) => elementsOf(set, 'nvpair'))
    .some((pair) => attributeOf(pair, 'name') === readyAttribute(server) && attributeOf(pair, 'value') === '0');

const stateIn = ({ text }: LiveCib, node: string): XmlElement | undefined =>
  elementsOf(elementOf(parseXml(text, 'cib').root, 'status'), 'node_state').find(
    (each) => attributeOf(each, 'uname') === node,
  );

/** Returns '' if the cluster already has it, or does not know the server. */
export const newExpectation = (server: Server, { live }: Seen): string => {
  const primitive = primitiveOf(server, live);
  if (primitive === undefined) return '';
  const value = (name: string): string | undefined => valueIn(primitive.instanceAttributes, name);
  const until = { pages: value('pages'), expected: value('expected'), listens: value('listens') };
  const wanted = expectationOf(server);
  const now = server.kind.unit === '' ? wanted : ofPages(wanted, until.pages?.split(' ') ?? []);
  const [before, after] = [until, now].map((each) => expectationText(until, each));
  return before === after ? '' : (after ?? '');
};

/** The program behind a new site may start only with the cluster's new configuration. */
const ofPages = (
  { pages = '', expected = '', ...rest }: UnitExpectation,
  known: readonly string[],
): UnitExpectation => ({
  ...rest,
  pages: pages
    .split(' ')
    .filter((url) => known.includes(url))
    .join(' '),
  expected: expected
    .split(';')
    .filter((entry) => known.includes(entry.split(' ')[1] ?? ''))
    .join(';'),
});

/** Whether the node has an address of the server, according to Pacemaker's last actions. */
export const holdsAddress = (live: LiveCib, node: string, { services }: ClusterConfig): boolean => {
  const ids = new Set(services.map(addressId));
  const known = elementsOf(elementOf(elementOf(stateIn(live, node), 'lrm'), 'lrm_resources'), 'lrm_resource');
  return known
    .filter((resource) => ids.has(attributeOf(resource, 'id') ?? ''))
    .some((resource) => {
      const callOf = (operation: XmlElement): number => Number(attributeOf(operation, 'call-id'));
      const [last] = elementsOf(resource, 'lrm_rsc_op').toSorted((one, other) => callOf(other) - callOf(one));
      if (last === undefined || attributeOf(last, 'rc-code') !== '0') return false;
      return ['start', 'monitor', 'migrate_from'].includes(attributeOf(last, 'operation') ?? '');
    });
};
