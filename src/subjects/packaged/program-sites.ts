/** Adds the copied folders and the jobs of sites with `program:` to their service. */
import type { ServerConfig, ServiceConfig, SiteConfig } from '../../config/cluster-config.ts';
import type { JobConfig } from '../jobs/job-config.ts';
import { calendarOfEvery } from '../jobs/job-times.ts';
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

/** The file may have a job of the same name, or the same folder with other options. These count instead. */
export const withPrograms = (service: ServiceConfig): ServiceConfig => {
  const sites = programSitesOf(service.server);
  if (sites.length === 0) return service;
  const { sync = [], syncOptions = [], jobs = [] } = service;
  const options = sites.flatMap(({ program: { name, notCopied } }): readonly SyncOptions[] =>
    notCopied === undefined ? [] : [{ folder: programFolder(name), except: notCopied }],
  );
  const allJobs = [...jobs, ...sites.flatMap(jobsOf).filter(({ name }) => !jobs.some((own) => own.name === name))];
  return {
    ...service,
    sync: [...new Set([...sync, ...sites.flatMap(({ program }) => foldersOf(program))])],
    syncOptions: [...syncOptions, ...options],
    jobs: allJobs.length === 0 ? undefined : allJobs,
  };
};

const jobsOf = ({ site, program }: ProgramSite): readonly JobConfig[] =>
  Object.entries(program.jobs ?? {}).map(([name, { every, run }]) => ({
    name,
    when: `every ${every}`,
    calendar: calendarOfEvery(every) ?? '',
    run: `[ ! -e ${openMark(program.name)} ] || ${run}`,
    user: 'www-data',
    folder: program.root,
    // Each of them only does the work that is left.
    repeat: true,
    place: site.place,
  }));
