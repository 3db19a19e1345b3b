/** The files by which systemd runs a worker. `relais leave` removes the one named relais.conf, and then systemd alone starts the worker. */
import type { ServiceConfig } from '../../config/cluster-config.ts';
import type { CommandLine } from '../../config/job-config.ts';
import type { WorkerConfig } from '../../config/worker-config.ts';
import { environmentLine, execLines } from '../jobs/command-line.ts';
import { workerAgentFile, workersFolder, workerTitle } from './worker-agent.ts';

/** Returns their texts by their paths. */
export const workerFiles = (service: ServiceConfig, worker: WorkerConfig): ReadonlyMap<string, string> => {
  const { unit, command } = worker;
  return new Map([
    ...(command === undefined ? [] : [[`${units}/${unit}`, unitText(service, worker, command)] as const]),
    [dropInOf(worker), dropInText(service, worker)],
    [`${units}/multi-user.target.d/worker-${service.name}:${worker.name}.conf`, atBootText(unit)],
  ]);
};

const units = '/etc/systemd/system';

export const dropInOf = ({ unit }: WorkerConfig): string => `${units}/${unit}.d/relais.conf`;

const unitText = (service: ServiceConfig, worker: WorkerConfig, command: CommandLine): string => `[Unit]
Description=Worker ${workerTitle(service, worker)}
After=network.target
StartLimitIntervalSec=0

[Service]
${execLines({ ...command, run: waitedFor(command.run) })}Restart=always
RestartSec=2
TimeoutStopSec=30
SyslogIdentifier=${service.name}:${worker.name}
`;

/**
 * When the shell ends, systemd sends a second SIGTERM to its program, which may still finish a task. With a trap, the shell waits for the program, and
 * ends then.
 */
const waitedFor = (run: string): string => `trap 'exit 0' TERM; ${run}`;

const dropInText = (
  service: ServiceConfig,
  worker: WorkerConfig,
): string => `# Made by relais: the cluster starts and stops this unit, so at a shutdown the cluster goes first.
[Unit]
Before=pacemaker.service
ConditionPathExists=${workersFolder}/${worker.unit}.here
StartLimitIntervalSec=0

[Service]
RestartSec=2
ExecStopPost=-+${workerAgentFile} ended ${worker.unit} "${workerTitle(service, worker)}"
${environmentLine(worker.command?.environment)}`;

const atBootText = (unit: string): string => `# Starts ${unit} at boot, unless a cluster decides where it runs.
[Unit]
Wants=${unit}
`;
