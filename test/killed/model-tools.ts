/** What the commands of an apply do to a node of the model: acts come as effects in their order. */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import type { Command } from '../../src/command/command.ts';
import { saveToDiskInShell } from '../../src/command/save-to-disk.ts';
import { cibFile } from '../../src/facts/cib.ts';
import { corosyncConfFile } from '../../src/facts/corosync.ts';
import { installMarker } from '../../src/facts/packages.ts';
import { installScript } from '../../src/plan/elements/packages.ts';
import { siteContentProgram } from '../../src/plan/elements/site-content.ts';
import { comparePages } from '../../src/plan/servers/server-pages.ts';
import { parametersOf, textOf } from './command-words.ts';
import {
  contentOf,
  type Entry,
  type ModelCluster,
  type ModelNode,
  packagedConf,
  startUnit,
  stopUnit,
} from './model-cluster.ts';
import { daemonTools, type Tool } from './model-daemons.ts';
import { half, move, type Quirk, type StepRunner, writing } from './model-files.ts';

const isUnder = (folder: string) => (path: string) => path === folder || path.startsWith(`${folder}/`);

const remove = ({ files }: ModelNode, which: (path: string) => boolean): void => {
  for (const path of [...files.keys()].filter(which)) files.delete(path);
};

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** The names and digests of the programs that come with the package. They follow the modules. */
const programsIn = (json: string): readonly (readonly [string, string])[] =>
  Object.entries<string>(JSON.parse(`{${json.slice(json.indexOf(',"programs/') + 1)}`)).map(([name, text]) => [
    name,
    sha256(text),
  ]);

const tools: readonly Tool[] = [
  {
    words: 'def compile_missing(',
    runStep: ({ node: { files }, words, stdin }) => {
      const [top = '', digest = ''] = words.slice(-2);
      const programs = programsIn(stdin);
      const target = `${digest}-${sha256(JSON.stringify(programs))}`;
      const link = (path: string, to: string) => () => void files.set(path, { kind: 'link', target: to });
      const linkAll = (some: typeof programs) => () => {
        for (const [name] of some) link(`${posix.dirname(top)}/${posix.basename(name)}`, `python/current/${name}`)();
      };
      const write = (): void => {
        for (const [name, content] of programs)
          files.set(`${top}/${target}/${name}`, { kind: 'file', content, mode: 0o755, owner: 'root:root' });
      };
      return { effects: [write, link(`${top}/current`, target), linkAll(programs.slice(0, 2)), linkAll(programs)] };
    },
  },
  {
    words: installScript,
    runStep: ({ node: { files, packages, enabled }, words }) => {
      const file = (content: string): Entry => ({ kind: 'file', content, mode: 0o644, owner: 'root:root' });
      const units = ['corosync', 'pacemaker', 'apache2'].filter((name) => !packages.has(name));
      const install = (names: readonly string[]): void => {
        for (const name of names) {
          packages.add(name);
          if (units.includes(name)) enabled.add(`${name}.service`);
          if (name === 'corosync' && !files.has(corosyncConfFile)) files.set(corosyncConfFile, file(packagedConf));
        }
      };
      return {
        effects: [
          () => files.set(installMarker, file('')),
          () => install(words.slice(0, words.length >> 1)),
          () => install(words),
          () => files.delete(installMarker),
          () => units.forEach((name) => void enabled.delete(`${name}.service`)),
        ],
      };
    },
  },
  {
    words: /^systemctl --quiet (enable|disable) /,
    runStep: ({ node: { enabled }, words: [, verb, unit = ''] }) => ({
      effects: [() => (verb === 'enable' ? enabled.add(unit) : enabled.delete(unit))],
    }),
  },
  { words: /^systemctl daemon-reload/, runStep: () => ({ effects: [] }) },
  // Waits for quorum before Pacemaker starts.
  { words: 'corosync-quorumtool -s | grep', runStep: () => ({ effects: [] }) },
  { words: 'corosync-cpgtool | grep', runStep: () => ({ effects: [] }) },
  { words: saveToDiskInShell, runStep: () => ({ effects: [] }) },
  { words: comparePages, runStep: () => ({ effects: [] }) },
  {
    words: /^systemctl start /,
    runStep: ({ cluster, node, words: [, unit = ''] }) => ({ effects: [() => startUnit(cluster, node, unit)] }),
  },
  {
    // corosync-qdevice, whose vote is waited for where it is started.
    words: 'voted=/run/relais-device-voted',
    runStep: ({ cluster, node, words: [unit = ''], text }) => ({
      effects: [
        () => stopUnit(cluster, node, unit),
        ...(text.includes('systemctl restart') ? [() => startUnit(cluster, node, unit)] : []),
      ],
    }),
  },
  {
    words: /^systemctl stop /,
    runStep: ({ cluster, node, words: [, ...units] }) => ({
      effects: units.map((unit) => () => stopUnit(cluster, node, unit)),
    }),
  },
  {
    words: 'rm -f /var/lib/pacemaker/cib/cib*',
    runStep: ({ node }) => ({ effects: [() => remove(node, (path) => path.startsWith(cibFile))] }),
  },
  {
    // The block of /etc/hosts.
    words: 'without_marked "$2" "$3" "$1" > "$new"\n{ printf',
    runStep: ({ node, words: [path = '', begin = '', end = ''], stdin }) => {
      const entry = node.files.get(path);
      const lines = contentOf(node, path)?.split('\n') ?? [];
      const from = lines.indexOf(begin);
      const others = from < 0 ? lines : [...lines.slice(0, from), ...lines.slice(lines.indexOf(end, from) + 1)];
      const content = `${others.filter((line) => line !== '').join('\n')}\n${begin}\n${stdin}${end}\n`;
      const { mode, owner } = entry?.kind === 'file' ? entry : { mode: 0o644, owner: 'root:root' };
      const { effects } = writing(node, path, content, { mode, owner }, undefined);
      return { effects };
    },
  },
  {
    words: 'corosync-keygen -l',
    runStep: ({ node, words: [path = ''] }) => {
      const key = `key of ${node.name} `.repeat(9);
      const made = { kind: 'file', mode: 0o400, owner: 'root:root' } as const;
      return {
        effects: [
          () => node.files.set(`${path}.relais-new`, { ...made, content: half(key) }),
          () => node.files.set(`${path}.relais-new`, { ...made, content: key }),
          () => move(node.files, `${path}.relais-new`, path),
        ],
      };
    },
  },
  {
    words: 'ln -sfn -- "$2" "$1.relais-new"',
    runStep: ({ node: { files }, words: [path = '', target = ''] }) => ({
      effects:
        target === ''
          ? [() => files.delete(path)]
          : [
              () => files.set(`${path}.relais-new`, { kind: 'link', target }),
              () => move(files, `${path}.relais-new`, path),
            ],
    }),
  },
  {
    words: ' relais.site_content.commands ',
    runStep: ({ node, words, stdin }) => {
      const [what, link = '', digest = ''] = words.slice(siteContentProgram().length - 1);
      const { files } = node;
      if (what === 'away') {
        const isOfSite = isUnder(posix.dirname(link));
        return { effects: [...files.keys()].filter(isOfSite).map((path) => () => files.delete(path)) };
      }
      const versions = `${posix.dirname(link)}/versions`;
      const file = (content: string): Entry => ({ kind: 'file', content, mode: 0o644, owner: 'root:root' });
      const now = files.get(link);
      const isCutOff = (path: string): boolean =>
        path.startsWith(`${versions}/`) &&
        !path.endsWith('.complete') &&
        !files.has(`${path}.complete`) &&
        !(now?.kind === 'link' && path === `${posix.dirname(link)}/${now.target}`);
      return {
        effects: [
          () => remove(node, isCutOff),
          () => files.set(`${versions}/.new.x`, file(half(stdin))),
          () => files.set(`${versions}/.new.x`, file(stdin)),
          () =>
            files.has(`${versions}/${digest}.complete`)
              ? files.delete(`${versions}/.new.x`)
              : move(files, `${versions}/.new.x`, `${versions}/${digest}`),
          () => files.set(`${versions}/${digest}.complete`, file('')),
          () => files.set(`${link}.relais-new`, { kind: 'link', target: `versions/${digest}` }),
          () => move(files, `${link}.relais-new`, link),
        ],
      };
    },
  },
  ...daemonTools,
  {
    words: '[ "$(readlink -- "$1")" != "$2" ] || rm -f -- "$1"',
    runStep: ({ node, words: [path = ''] }) => ({ effects: [() => node.files.delete(path)] }),
  },
  {
    words: 'rm -f -- "$1"',
    runStep: ({ node, words: [path = ''] }) => ({ effects: [() => node.files.delete(path)] }),
  },
  {
    words: 'rm -rf -- "$1"',
    runStep: ({ node, words: [folder = ''] }) => ({
      effects: [...node.files.keys()].filter(isUnder(folder)).map((path) => () => node.files.delete(path)),
    }),
  },
  {
    // Before another's corosync.conf is replaced, it is kept.
    words: '[ ! -f "$1" ] || [ -s "$2" ] ||',
    runStep: () => ({ effects: [] }),
  },
];

/** @throws Error for what the model does not know */
export const actOf = (
  cluster: ModelCluster,
  node: ModelNode,
  command: Command,
  quirk: Quirk | undefined,
): StepRunner => {
  const text = textOf(command);
  const tool = tools.find(({ words }) => (typeof words === 'string' ? text.includes(words) : words.test(text)));
  if (tool === undefined) throw new Error(`The model does not know this command: ${text}`);
  const { stdin = '' } = command;
  const given =
    typeof stdin === 'string' ? stdin : stdin instanceof Uint8Array ? Buffer.from(stdin).toString('latin1') : '';
  return {
    what: text.split('\n')[0]?.slice(0, 60) ?? '',
    ...tool.runStep({ cluster, node, words: parametersOf(command), text, stdin: given, quirk }),
  };
};
