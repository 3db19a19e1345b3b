/** Two nodes that both serve also store different data, and nothing can merge all of these afterwards. */
import type { Risk } from '../../config/accept.ts';
import { stacksWithValkey } from '../../config/backends.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { hasOpenTie } from '../../config/corosync-conf.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { fencingGrade } from '../../plan/impact/fence-devices.ts';
import { phpPlace } from '../sessions/php-place.ts';

export const splitBrain = (config: ClusterConfig, wanted: Configuration): readonly Risk[] => {
  const isOpen = hasOpenTie(config);
  const names = config.nodes.map(({ name }) => name);
  if (fencingGrade(wanted, names, isOpen ? 'open' : 'broken')?.grade !== 'D') return [];
  const data = dataOf(config).flatMap(([what, place]) => (place === undefined ? [] : [{ what, place }]));
  if (data[0] === undefined) return [];
  return [
    {
      name: 'split-brain',
      place: data[0].place,
      message: `If the nodes lose their connection, both serve and change data: ${[...new Set(data.map(({ what }) => what))].join(', ')}. What one of them has stored may be lost afterwards.`,
      remedy: isOpen
        ? 'Name any third Debian machine, next to nodes: arbiter: ADDRESS\nOr give each node a fence device under fencing: docs/safety.md'
        : 'Remove no-quorum-policy under properties, so that a node without quorum stops.',
    },
  ];
};

/** `sync` includes writable sites, and the volumes of stacks. */
const dataOf = (config: ClusterConfig): readonly (readonly [string, Place | undefined])[] => [
  ...config.services.flatMap(({ databases, sync = [], syncEntries, mirrored, valkey, jobs, place }) => [
    ['the database', databases?.[0]?.place] as const,
    ['files', sync.length === 0 ? undefined : (syncEntries?.[0]?.place ?? place)] as const,
    ['files', mirrored?.[0]?.place] as const,
    ['Valkey', valkey] as const,
    ['what jobs write', jobs?.[0]?.place] as const,
  ]),
  ['Valkey', stacksWithValkey(config.backends)[0]?.place],
  ['PHP’s sessions', phpPlace(config)],
];
