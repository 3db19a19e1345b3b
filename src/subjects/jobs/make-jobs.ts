/** Completes `jobs:` of a service: when each job runs, as which user, and where. */
import { quote } from '../../command/quote.ts';
import type { CommandLine, JobConfig } from '../../config/job-config.ts';
import { calendarOfAt, calendarOfEvery } from '../../config/job-times.ts';
import { isYes } from '../../config/schema/fields.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { commandLineOf, type Surroundings, scriptOf } from './command-line.ts';
import type { JobsContent } from './jobs-schema.ts';

export const jobConfigsOf = (
  content: JobsContent | undefined,
  around: Surroundings,
  placeOf: (job: string) => Place,
): readonly JobConfig[] | undefined =>
  content &&
  Object.entries(content).map(([name, { at, every, run, repeat, container, ...runAs }]) => ({
    name,
    when: at ?? `every ${every}`,
    calendar: (at === undefined ? calendarOfEvery(every ?? '') : calendarOfAt(at)) ?? '',
    ...(container === undefined
      ? commandLineOf(run, runAs, around)
      : { container, ...inContainer(container, run, runAs) }),
    repeat: isYes(repeat),
    place: placeOf(name),
  }));

/** After a takeover, a job may be due before its container runs. */
const inContainer = (
  container: string,
  run: string,
  { user, folder }: Pick<JobsContent[string], 'user' | 'folder'>,
): CommandLine => {
  const wait = `for turn in $(seq 120); do [ -z "$(podman ps -q --filter 'name=^${container}$')" ] || break; sleep 1; done`;
  const options = [
    ...(user === undefined ? [] : [`--user=${user}`]),
    ...(folder === undefined ? [] : [`--workdir=${folder}`]),
  ];
  const words = ['podman', '--events-backend=none', 'exec', ...options, container, 'sh', '-c', scriptOf(run)];
  return { run: `${wait}; exec ${words.map(quote).join(' ')}`, user: 'root', folder: '/' };
};
