/** The database as a part of planned work: with some engines no node accepts entries while another one takes over. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { engineOf } from '../../subjects/database-engines.ts';
import { longestGap } from './expected-gap.ts';
import type { Effect, Impact } from './impact.ts';
import type { PlannedWork } from './planned-work.ts';

/** @param writesOn the node that accepts writes now; undefined if there is none */
export const withDatabaseMove = (
  impact: Impact,
  work: PlannedWork,
  config: Pick<ClusterConfig, 'services'>,
  writesOn: string | undefined,
): Impact => {
  const engine = engineOf(config);
  if (engine?.handOverMs === undefined || writesOn === undefined || !leaves(work, config, writesOn)) return impact;
  const gap = { ms: engine.handOverMs, source: 'lab' } as const;
  const to = work.kind === 'move' ? work.node : 'another node';
  const says = `nothing can be entered until ${engine.title} has moved from ${writesOn} to ${to}`;
  const using = config.services.filter(({ database }) => database !== undefined).map(({ name }) => name);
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

const leaves = (work: PlannedWork, { services }: Pick<ClusterConfig, 'services'>, writesOn: string): boolean => {
  if (work.kind === 'standby' || work.kind === 'reboot') return work.node === writesOn;
  const isMoved = ({ name, database }: ClusterConfig['services'][number]): boolean =>
    work.kind === 'move' && name === work.service && database !== undefined;
  return work.kind === 'move' && work.node !== writesOn && services.some(isMoved);
};
