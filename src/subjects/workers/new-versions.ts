/** An apply restarts a worker whose code or unit it changes. If the worker then ends with an error, the apply fails, and is undone. */
import { type Command, command, script, withTimeout } from '../../command/command.ts';
import type { ServiceConfig } from '../../config/cluster-config.ts';
import type { WorkerConfig } from '../../config/worker-config.ts';
import { type Element, sha256Of } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { workerAgentFile, workerId, workerParameters, workerTitle } from './worker-agent.ts';
import { dropInOf, workerFiles } from './worker-units.ts';

export const newVersions = (
  service: ServiceConfig,
  worker: WorkerConfig,
  { desired, actual }: Compared,
): readonly Change[] => {
  const ids = [...worker.reads, ...workerFiles(service, worker).keys()].flatMap((at) => [`file ${at}`, `tree ${at}`]);
  const nodes = [...desired.keys()];
  const isNew = (node: string, id: string): boolean =>
    versionOf(desired.get(node)?.get(id)) !== undefined &&
    versionOf(desired.get(node)?.get(id)) !== versionOf(actual.get(node)?.get(id));
  if (!nodes.some((node) => ids.some((id) => isNew(node, id)))) return [];
  const known = nodes.filter((node) => actual.get(node)?.get(`file ${dropInOf(worker)}`) !== undefined);
  const title = `the worker ${workerTitle(service, worker)}`;
  const env = Object.fromEntries([
    ['OCF_RESOURCE_INSTANCE', workerId(service, worker)],
    ...Object.entries(workerParameters(service, worker)).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
  ]);
  const step = (node: string, wave: Step['wave'], does: string, run: Command): Step => ({
    ...{ id: `${node}/${wave} ${worker.unit}`, node, wave, title: does, origin: worker.place },
    action: { kind: 'run', commands: [withTimeout({ ...run, env }, 240_000)] },
  });
  const excuse = script('[ ! -x "$1" ] || exec "$1" excuse', workerAgentFile);
  return [
    {
      difference: {
        ...{ node: 'cluster', change: 'change', origin: worker.place },
        title: `${title} ${known.length === 0 ? 'starts' : 'restarts with the new version'}`,
      },
      // The address may move during the apply, so every node looks whether it has the worker.
      steps: [
        ...known.map((node) => step(node, 'prepare', `note whether ${title} runs`, excuse)),
        ...nodes.map((node) => ({
          ...step(node, 'settle', `run ${title} for 5 s`, command(workerAgentFile, 'prove')),
          // Sets the rollback timers, by which a failure here is undone.
          risk: 'cluster' as const,
        })),
      ],
    },
  ];
};

const versionOf = (element: Element | undefined): string | undefined => {
  if (element?.kind === 'tree') return element.digest;
  return element?.kind === 'file' ? sha256Of(element.content) : undefined;
};
