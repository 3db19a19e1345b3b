/** Collects what the subjects try after an apply. */
import type { Plan } from '../plan/plan.ts';
import type { Trial } from '../subjects/subject.ts';
import { subjects } from '../subjects/subject-list.ts';
import type { ActionEnvironment } from './action-context.ts';
import type { ClusterSnapshot } from './plan.ts';

export const trialsAfter = async (
  { steps }: Plan,
  { config, open }: ClusterSnapshot,
  { signal }: Pick<ActionEnvironment, 'signal'>,
): Promise<readonly Trial[]> => {
  const applied = { config, steps, hosts: [...open.hosts.values()], signal };
  return (await Promise.all(subjects.map(async ({ trial }) => await trial?.(applied)))).flatMap((each) => each ?? []);
};
