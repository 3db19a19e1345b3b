/** Completes `jobs:` of a service: when each job runs, as which user, and where. */
import { isYes } from '../../config/schema/fields.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { commandLineOf, type Surroundings } from './command-line.ts';
import type { JobConfig } from './job-config.ts';
import { calendarOfAt, calendarOfEvery } from './job-times.ts';
import type { JobsContent } from './jobs-schema.ts';

export const jobConfigsOf = (
  content: JobsContent | undefined,
  around: Surroundings,
  placeOf: (job: string) => Place,
): readonly JobConfig[] | undefined =>
  content &&
  Object.entries(content).map(([name, { at, every, run, repeat, ...runAs }]) => ({
    name,
    when: at ?? `every ${every}`,
    calendar: (at === undefined ? calendarOfEvery(every ?? '') : calendarOfAt(at)) ?? '',
    ...commandLineOf(run, runAs, around),
    repeat: isYes(repeat),
    place: placeOf(name),
  }));
