/** Adds the copied folders, the jobs and the workers of sites with `program:` to their service. */
import type { ServerConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { JobConfig } from '../../config/job-config.ts';
import { calendarOfEvery } from '../../config/job-times.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import type { WorkerConfig } from '../../config/worker-config.ts';
import type { SyncOptions } from '../uploads/synced-folder-schema.ts';
import { openMark, type PackagedProgram, programFolder } from './packaged-program.ts';
import { programNamed } from './program-list.ts';

export interface ProgramSite {
  readonly site: SiteConfig;
  readonly program: PackagedProgram;
}

export const programSitesOf = (server: ServerConfig | undefined): readonly ProgramSite[] =>
  (server?.sites ?? []).flatMap((site) => {
    const program = programNamed(site.program);
    return program === undefined ? [] : [{ site, program }];
  });

export const foldersOf = ({ name, copied = [] }: PackagedProgram): readonly string[] => [
  programFolder(name),
  ...copied,
];

/** The file may have a job or a worker of the same name, or the same folder with other options. These count instead. */
export const withPrograms = (service: ServiceConfig): ServiceConfig => {
  const sites = programSitesOf(service.server);
  if (sites.length === 0) return service;
  const { sync = [], syncOptions = [], jobs = [], workers = [] } = service;
  const options = sites.flatMap(({ program: { name, notCopied } }): readonly SyncOptions[] =>
    notCopied === undefined ? [] : [{ folder: programFolder(name), except: notCopied }],
  );
  const allJobs = [...jobs, ...sites.flatMap(jobsOf).filter(({ name }) => !jobs.some((own) => own.name === name))];
  const isFree = ({ name, unit }: WorkerConfig): boolean =>
    !workers.some((own) => own.name === name || own.unit === unit);
  const allWorkers = [...workers, ...sites.flatMap(workersOf).filter(isFree)];
  return {
    ...service,
    sync: [...new Set([...sync, ...sites.flatMap(({ program }) => foldersOf(program))])],
    syncOptions: [...syncOptions, ...options],
    jobs: allJobs.length === 0 ? undefined : allJobs,
    workers: allWorkers.length === 0 ? undefined : allWorkers,
  };
};

const workersOf = ({ site: { place }, program: { name, worker: unit } }: ProgramSite): readonly WorkerConfig[] =>
  unit === undefined ? [] : [{ name, unit, reads: [], everywhere: false, place }];

const jobsOf = ({ site, program }: ProgramSite): readonly JobConfig[] =>
  Object.entries(program.jobs ?? {}).map(([name, { every, run }]) => ({
    name,
    when: `every ${every}`,
    calendar: calendarOfEvery(every) ?? '',
    run: `[ ! -e ${openMark(program.name)} ] || ${run}`,
    user: site.user ?? 'www-data',
    folder: program.root,
    // Each of them only does the work that is left.
    repeat: true,
    place: site.place,
  }));
