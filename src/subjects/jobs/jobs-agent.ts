/** ocf:relais:jobs decides where and when jobs run. Their units call it, too: see src/node/relais/jobs/commands.py. */
import { type Command, command } from '../../command/command.ts';
import { programsFolder, sentProgram } from '../../command/node-package.ts';
import { programText } from '../../command/program-text.ts';

export const jobsAgentFile = '/usr/lib/ocf/resource.d/relais/jobs';

export const jobsAgent = programText(import.meta.url, './jobs.sh');

/** The agent starts it. */
export const jobsProgramFile = `${programsFolder}/jobs`;

export const jobsSettingsFile = '/etc/relais/jobs.json';

/** It brings its modules and the names along, because the nodes may have those of an older relais. @param jobs `SERVICE:JOB` */
export const passOnLastRuns = (jobs: readonly string[], root = ''): Command =>
  command(...sentProgram('jobs.last_runs'), root, ...jobs);
