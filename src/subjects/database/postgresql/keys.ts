/** The steps that give each machine of PostgreSQL its key. */
import { type Command, script } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { Change } from '../../../plan/element-kind.ts';
import type { Step } from '../../../plan/step.ts';
import { keysFolder, machinesOf } from './configuration.ts';
import type { Machine } from './machine-seen.ts';

const makeKeys = programText(import.meta.url, './make-keys.sh');
const letRead = programText(import.meta.url, './let-read.sh');

type Members = Pick<ClusterConfig, 'nodes' | 'arbiter'>;

export const makeKeysFor = (config: Members, folder: string): Command =>
  script(makeKeys, folder, ...machinesOf(config).map(({ name, address }) => `${name}=${address}`));

export const nodeKeyFiles = (config: Members): readonly string[] => [
  'ca.pem',
  'ca.key',
  ...machinesOf(config).map(({ address }) => `${address}.pem`),
];

/** One authority for all, which signs for a machine that is new. The nodes have all keys, so that each of them can; the arbiter has only its own. */
export const keyChanges = (
  config: Pick<ClusterConfig, 'cluster' | 'nodes' | 'arbiter' | 'services'>,
  machines: readonly Machine[],
): readonly Change[] => {
  const nodes = machines.filter(({ element }) => element.part === 'data');
  const wanted = machinesOf(config);
  const signers = nodes.filter(({ seen }) => seen.signs);
  const source = signers.find(({ seen }) => seen.isRunning) ?? signers[0] ?? nodes[0];
  if (source === undefined) return [];
  const isNew = signers.length === 0 || wanted.some(({ address }) => !source.seen.keys.includes(address));
  const lacks = ({ seen, element }: Machine): boolean =>
    signers.length === 0 ||
    seen.authority !== source.seen.authority ||
    (element.part === 'vote' ? !seen.keys.includes(element.address) : isNew || !seen.signs);
  const lacking = machines.filter((machine) => machine !== source && lacks(machine));
  const unreadable = machines.filter((machine) => lacking.includes(machine) || !machine.seen.isReadable);
  if (!isNew && lacking.length === 0 && unreadable.length === 0) return [];
  const { node, origin, suffix = '' } = source.element;
  const folder = keysFolder(config);
  const title = 'the keys by which the machines of the database know each other';
  const make = isNew ? makeKeysFor(config, folder) : undefined;
  const nodeFiles = nodeKeyFiles(config);
  const share = (id: string, files: readonly string[], to: readonly Machine[], first?: Command): Step => ({
    ...{ id, node, wave: 'shared', title: `${first === undefined ? 'hand on' : 'make'} ${title}`, origin },
    action: { kind: 'share', make: first, folder, files, to: to.map(({ element }) => element.node) },
  });
  const others = lacking.filter(({ element }) => element.part === 'data');
  const votes = lacking.filter(({ element }) => element.part === 'vote');
  return [
    {
      difference: { node: 'cluster', change: signers.length === 0 ? 'add' : 'change', title, origin },
      steps: [
        ...(make === undefined && others.length === 0
          ? []
          : [share(`${node}/database${suffix} keys`, others.length === 0 ? [] : nodeFiles, others, make)]),
        ...votes.map((vote) =>
          share(`${node}/database${suffix} keys of the arbiter`, ['ca.pem', `${vote.element.address}.pem`], [vote]),
        ),
        ...unreadable.map(
          ({ element }): Step => ({
            id: `${element.node}/database${suffix} keys readable`,
            node: element.node,
            wave: 'certificates',
            title: 'let the database read its key',
            action: {
              kind: 'run',
              commands: [script(letRead, folder, element.part === 'vote' ? 'etcd' : 'postgres', element.address)],
            },
            origin,
          }),
        ),
      ],
    },
  ];
};
