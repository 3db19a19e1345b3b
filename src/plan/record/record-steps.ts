/**
 * The steps that write the record of an apply on a node. New objects, and files that servers and Corosync must read, are recorded before they are written, so
 * that an interrupted apply leaves nothing unknown. The applied state is recorded at the end.
 */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { corosyncConfFile } from '../../facts/corosync.ts';
import { appliedFile } from '../../facts/last-apply.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { DeviceChoice } from '../../subjects/arbiter/quorum-device.ts';
import { namesDevice } from '../corosync-device.ts';
import { type Element, textOf, withPrograms } from '../element.ts';
import { kindOf } from '../elements/element-kind-list.ts';
import type { ServersByNode } from '../servers/server-reload.ts';
import type { State } from '../state.ts';
import type { Step } from '../step.ts';
import { type Applied, nothingApplied, printApplied, rememberedCib, type UnreadCorosync } from './applied.ts';
import { elementDigest, madeOf } from './made.ts';

interface RecordSteps {
  /** For plans that make objects that are not recorded yet. */
  readonly before: readonly Step[];
  /** For every node whose record changes. */
  readonly after: readonly Step[];
}

/** The servers that must be reloaded on each node. After an interruption, the next apply does it. */
interface ToRead {
  readonly servers: ServersByNode;
  readonly corosync: ReadonlyMap<string, UnreadCorosync>;
  /** `as it is`: the apply changes neither the device nor its record. */
  readonly quorumDevice?: DeviceChoice['kind'];
}

export const recordSteps = (
  config: ClusterConfig,
  desired: State,
  remembered: ReadonlyMap<string, Applied | undefined>,
  toRead: ToRead = { servers: new Map(), corosync: new Map() },
): RecordSteps => {
  const nodes = [...desired.nodes].map(([node, elements]) => {
    const last = remembered.get(node) ?? nothingApplied(config.cluster);
    const isManaged =
      toRead.quorumDevice === 'as it is'
        ? last.quorumDevice !== undefined
        : namesDevice(textOf(elements.get(`file ${corosyncConfFile}`)));
    const next = {
      ...appliedOf(config, withPrograms(elements), desired.configuration, last),
      ...(isManaged ? managed : {}),
    };
    const { corosync: _, ...kept } = last;
    const under = {
      ...kept,
      ...(isManaged ? managed : {}),
      made: { ...last.made, ...next.made },
      ...unreadOf(node, toRead),
    };
    return { node, last, next, under };
  });
  return {
    before: nodes.flatMap(({ node, last, under }) =>
      printApplied(last) === printApplied(under)
        ? []
        : [writeStep(config, node, 'note', 'note what will be made', { ...under, apply: 'begun' })],
    ),
    after: nodes.flatMap(({ node, last, under, next }) =>
      // Earlier notes are also removed if the file itself has no change.
      [last, under].every((each) => printApplied(each) === printApplied(next))
        ? []
        : [writeStep(config, node, 'remember', 'remember what was applied', next)],
    ),
  };
};

const managed = { quorumDevice: 'managed' } as const;

const unreadOf = (node: string, { servers, corosync }: ToRead): Pick<Applied, 'unread' | 'corosync'> => {
  const unread = corosync.get(node) ?? {};
  return {
    ...(servers.has(node) ? { unread: [...(servers.get(node) ?? [])].toSorted() } : {}),
    ...(Object.keys(unread).length === 0 ? {} : { corosync: unread }),
  };
};

const appliedOf = (
  config: ClusterConfig,
  elements: ReadonlyMap<string, Element>,
  configuration: Configuration | undefined,
  last: Applied,
): Applied => ({
  ...nothingApplied(config.cluster),
  elements: Object.fromEntries(
    [...elements].map(([id, element]) => [
      id,
      (isLeftAsItIs(element) ? last.elements[id] : undefined) ?? elementDigest(element),
    ]),
  ),
  made: Object.fromEntries(
    [...elements.values()].flatMap((element) => {
      const made = madeOf(element);
      return made === undefined ? [] : [[kindOf(element).id(element), made] as const];
    }),
  ),
  packages: [...elements.values()].flatMap((element) => (element.kind === 'packages' ? element.names : [])),
  cib: configuration === undefined ? '' : rememberedCib(configuration),
});

/** A file with a secret that is not at hand, for example because its variable is not set. */
const isLeftAsItIs = (element: Element): boolean =>
  element.kind === 'file' &&
  typeof element.content !== 'string' &&
  element.content.kind === 'digest' &&
  element.content.sha256 === '';

const writeStep = (
  config: ClusterConfig,
  node: string,
  wave: 'note' | 'remember',
  title: string,
  record: Applied,
): Step => ({
  id: `${node}/${wave}`,
  node,
  wave,
  title,
  action: { kind: 'write', path: appliedFile, content: printApplied(record), mode: 0o600, owner: 'root:root' },
  origin: config.place,
});
