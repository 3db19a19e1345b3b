/** What the commands of an apply do to the running Pacemaker, Corosync and Apache of the model. */
import { corosyncConfFile } from '../../src/facts/corosync.ts';
import { letGo, withoutMaintenanceMode } from '../../src/plan/maintenance-mode.ts';
import { restartProgram } from '../../src/plan/servers/restart-program.ts';
import { reloadCommand, testCommand } from '../../src/plan/servers/server-reload.ts';
import { apache } from '../../src/subjects/websites/apache/apache.ts';
import { textOf } from './command-words.ts';
import { cibOf, contentOf, type ModelCluster, type ModelNode, readApache, replaceCib } from './model-cluster.ts';
import type { Quirk, StepRunner } from './model-files.ts';

export interface Tool {
  /** Words that no other command has. */
  readonly words: string | RegExp;
  readonly runStep: (context: {
    readonly cluster: ModelCluster;
    readonly node: ModelNode;
    readonly words: readonly string[];
    /** The whole of it. */
    readonly text: string;
    readonly stdin: string;
    readonly quirk: Quirk | undefined;
  }) => Omit<StepRunner, 'what'>;
}

export const daemonTools: readonly Tool[] = [
  {
    // Maintenance mode, for as long as Corosync is started anew.
    words: '--name maintenance-mode --update true',
    runStep: ({ cluster, node, words: [id = ''] }) => ({ effects: [() => hold(cluster, node, id)] }),
  },
  {
    words: textOf(letGo),
    runStep: ({ cluster, node }) => ({ effects: [() => release(cluster, node)] }),
  },
  {
    words: 'whole() {',
    runStep: ({ cluster, node, words: [, mode, ...names] }) => ({
      effects: [
        () =>
          names.every((name) => cluster.nodes.get(name)?.active.has('pacemaker.service'))
            ? undefined
            : `Not all of ${names.join(' ')} are online`,
        () => (mode === 'keep' ? undefined : release(cluster, node)),
      ],
    }),
  },
  { words: 'crm_verify --verbose --xml-pipe', runStep: () => ({ effects: [] }) },
  { words: 'corosync -t -c "$conf"', runStep: () => ({ effects: [] }) },
  { words: 'unshare --mount sh -c', runStep: () => ({ effects: [] }) },
  { words: textOf(testCommand(apache)), runStep: () => ({ effects: [] }) },
  {
    words: textOf(reloadCommand(apache)),
    runStep: ({ node }) => ({ effects: [() => (node.active.has('pacemaker.service') ? readApache(node) : undefined)] }),
  },
  {
    // Apache is the only server of the model.
    words: restartProgram,
    runStep: ({ node }) => ({ effects: [() => (node.active.has('pacemaker.service') ? readApache(node) : undefined)] }),
  },
  {
    words: 'corosync-cfgtool -R',
    runStep: ({ cluster }) => ({
      effects: [...cluster.nodes.values()]
        .filter(({ active }) => active.has('corosync.service'))
        .map((each) => () => {
          each.corosync = contentOf(each, corosyncConfFile) ?? '';
        }),
    }),
  },
  {
    words: 'cibadmin --patch',
    runStep: ({ cluster, node, words: [mark = ''], stdin }) => {
      const [before = '', after = ''] = stdin.split(`${mark}\n`);
      return before.trimEnd() === cibOf(cluster, node).trimEnd()
        ? { effects: [() => replaceCib(cluster, node, after)] }
        : { effects: [], answer: 4 };
    },
  },
];

/** The property's set is there in every CIB that relais has made. */
const hold = (cluster: ModelCluster, node: ModelNode, id: string): string | undefined => {
  const cib = cibOf(cluster, node);
  if (cib === '') return 'crm_attribute: no cluster';
  const pair = `<nvpair id="${id}" name="maintenance-mode" value="true"/>\n`;
  replaceCib(
    cluster,
    node,
    laterThan(withoutMaintenanceMode(cib).cib).replace(/<cluster_property_set [^>]*>\n?/, (set) => `${set}${pair}`),
  );
  return undefined;
};

const release = (cluster: ModelCluster, node: ModelNode): string | undefined => {
  const { cib, held } = withoutMaintenanceMode(cibOf(cluster, node));
  if (cib === '') return 'crm_attribute: no cluster';
  if (held) replaceCib(cluster, node, laterThan(cib));
  return undefined;
};

const laterThan = (cib: string): string => cib.replace(/ epoch="(\d+)"/, (_, epoch) => ` epoch="${Number(epoch) + 1}"`);
