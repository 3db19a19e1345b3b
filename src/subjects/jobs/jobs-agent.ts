/** ocf:relais:jobs decides where and when jobs run. Their units call it, too: see jobs.pl. */
import { type Command, command } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';

export const jobsAgentFile = '/usr/lib/ocf/resource.d/relais/jobs';

/** Rows of all services with jobs, and of the jobs. */
export const jobsList = '/etc/relais/jobs';

const record = programText(import.meta.url, './record.pl');

const dueTimes = programText(import.meta.url, './due-times.pl');

const main = programText(import.meta.url, './jobs.pl');

const beforeMove = programText(import.meta.url, './before-move.pl');

const paths = (root: string): string =>
  `($list, $records, $state) = qw(${root}${jobsList} ${root}/var/lib/relais/jobs ${root}/run/relais-jobs);`;

/** It has its own text, because the nodes may have the agent of an older relais. */
export const passOnLastRuns = (root = ''): Command =>
  command('perl', '-e', [paths(root), record, programText(import.meta.url, './last-runs.pl')].join('\n'), root);

export const jobsAgent = `#!/usr/bin/perl
# Made by relais: runs the jobs of a service on the node with its address, OCF resource agent (ocf:relais:jobs).
${paths('')}

${record}
${dueTimes}
${main}
${beforeMove}`;
