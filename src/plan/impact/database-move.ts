/** The database as a part of planned work: with some engines no node accepts entries while another one takes over. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { databasesIn } from '../../subjects/database/database-status.ts';
import { enginesOf } from '../../subjects/database-engines.ts';
import { longestGap } from './expected-gap.ts';
import type { Effect, Impact } from './impact.ts';
import type { PlannedWork } from './planned-work.ts';

export const withDatabaseMove = (
  impact: Impact,
  work: PlannedWork,
  config: Pick<ClusterConfig, 'services'>,
  status: Parameters<typeof databasesIn>[0],
): Impact => {
  const engine = enginesOf(config).find(({ handOverMs }) => handOverMs !== undefined);
  const writesOn = databasesIn(status).find((each) => each.engine === engine?.name)?.writesOn;
  const using = config.services
    .filter(({ databases = [] }) => databases.some((each) => each.engine === engine?.name))
    .map(({ name }) => name);
  if (engine?.handOverMs === undefined || writesOn === undefined || !leaves(work, using, writesOn)) return impact;
  const gap = { ms: engine.handOverMs, source: 'lab' } as const;
  const to = work.kind === 'move' ? work.node : 'another node';
  const says = `nothing can be entered until ${engine.title} has moved from ${writesOn} to ${to}`;
  const isUsing = ({ of, name }: Effect): boolean => of === 'service' && using.includes(name);
  const known = impact.effects.filter(isUsing);
  return {
    ...impact,
    effects: [
      ...using.map((name): Effect => {
        const same = known.find((each) => each.name === name);
        if (same?.effect === 'stops') return same;
        return {
          ...{ of: 'service', name, effect: 'interrupted' },
          says: [...(same?.says ?? []), says],
          gap: longestGap([...(same?.gap === undefined ? [] : [same.gap]), gap]) ?? gap,
        };
      }),
      ...impact.effects.filter((each) => !isUsing(each)),
    ],
  };
};

/** @param using the names of the services with that database */
const leaves = (work: PlannedWork, using: readonly string[], writesOn: string): boolean => {
  if (work.kind === 'standby' || work.kind === 'reboot') return work.node === writesOn;
  return work.kind === 'move' && work.node !== writesOn && using.includes(work.service);
};
