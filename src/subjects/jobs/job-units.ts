/** A job is a systemd unit with a timer, on every node. The agent ocf:relais:jobs decides where it runs. */
import type { ServiceConfig } from '../../config/cluster-config.ts';
import type { JobConfig } from '../../config/job-config.ts';
import { type Form, inCluster, plainHead } from '../plain-server.ts';
import { plainEnvironment } from '../websites/unit/unit.ts';
import { environmentLine, execLines } from './command-line.ts';
import { jobsAgentFile } from './jobs-agent.ts';

/** The name of a job's units without suffix. A colon, because names of services and jobs may contain hyphens. */
export const jobUnit = (service: string, job: string, form: Form = 'relais'): string => `${form}-job-${service}:${job}`;

export const serviceText = (service: ServiceConfig, job: JobConfig, form: Form): string => {
  const { name, environment } = job;
  const ofCluster = (text: string): string => inCluster(form, text).join('');
  const head = `# Made by relais: runs only on the node with the address of ${service.name}. To run it there now: systemctl start ${jobUnit(service.name, name)}\n`;
  return `${form === 'site' ? plainHead : head}[Unit]
Description=Job ${name} of ${service.name}
${ofCluster('# At a shutdown, Pacemaker lets it end before the address moves. systemd would stop it at once.\nDefaultDependencies=no\n')}StartLimitIntervalSec=0

[Service]
Type=exec
# Background processes belong to the run. systemd would kill them when the command ends.
ExitType=cgroup
${[
  ofCluster(`ExecCondition=+${jobsAgentFile} begin ${service.name} ${name}\n`),
  execLines(job),
  ofCluster(`ExecStopPost=+${jobsAgentFile} end ${service.name} ${name}\n`),
  environmentLine(form === 'site' && environment !== undefined ? plainEnvironment(environment) : environment),
].join('')}# An overloaded machine needs long before the command begins. The command itself has no limit.
TimeoutStartSec=10min
TimeoutStopSec=30
SyslogIdentifier=${service.name}:${name}
# Leaves out systemd's own messages about each start.
SyslogLevel=notice
LogLevelMax=notice
`;
};

export const followerUnit = 'relais-jobs-record.service';

export const followerText = `# Made by relais: see docs/programs.md
[Unit]
Description=Writes the record of jobs that run on another node to this disk
StartLimitIntervalSec=0

[Service]
ExecStart=${jobsAgentFile} follow
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`;

/** Without a cluster, systemd makes up for a run that it missed while the machine was off. */
export const timerText = (
  service: string,
  { name, calendar }: JobConfig,
  form: Form,
): string => `${form === 'site' ? plainHead : '# Made by relais\n'}[Unit]
Description=Starts the job ${name} of ${service}

[Timer]
OnCalendar=${calendar}
AccuracySec=1s
${form === 'site' ? 'Persistent=yes\n' : ''}
[Install]
WantedBy=timers.target
`;

/** A job that was a timer starts the timer's service, which does the work. */
export const unitsStartedBy = (run: string): readonly string[] => {
  const [, name] = /^systemctl start ([\w:.@-]+?)(?:\.service)?$/.exec(run) ?? [];
  return name === undefined ? [] : [`${name}.service`];
};
