/** What a node of the model answers to the questions of an observation. */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import type { Command, CommandResult } from '../../src/command/command.ts';
import { agentsFact } from '../../src/facts/agents.ts';
import { bootAddresses } from '../../src/facts/boot-addresses.ts';
import { cibFile, cibInForce, cibOnDisk, clusterXmlAnswer, pacemakerVersion } from '../../src/facts/cib.ts';
import { corosyncConf, corosyncConfFile, corosyncInForce } from '../../src/facts/corosync.ts';
import { filesFact } from '../../src/facts/files.ts';
import { appliedRecord, fileApplied, lastApply } from '../../src/facts/last-apply.ts';
import { installMarker } from '../../src/facts/packages.ts';
import { unitsByName } from '../../src/facts/units.ts';
import type { Element } from '../../src/plan/element.ts';
import { kindOf } from '../../src/plan/elements/element-kind-list.ts';
import { databaseAgent } from '../support/sample-agents.ts';
import { parametersOf, textOf } from './command-words.ts';
import { cibOf, cmapOf, contentOf, type ModelCluster, type ModelNode } from './model-cluster.ts';

type Known = Partial<Pick<CommandResult, 'exitCode' | 'stdout'>>;

const origin = { file: '', line: 1, column: 1, length: 1 };
const on = { node: '', origin };
const queryOf = (element: Element): string => textOf(kindOf(element).query(element));

/** All agents say the same here. */
const agentHex = Buffer.from(databaseAgent).toString('hex');
const agentDigest = `${'a'.repeat(64)}-${'b'.repeat(64)}`;

const sha256 = (text: string): string => createHash('sha256').update(text, 'latin1').digest('hex');

const queries = new Map<string, (node: ModelNode, words: readonly string[], cluster: ModelCluster) => Known>([
  [
    textOf(unitsByName.ask()),
    ({ packages, files, enabled, active }, units) => ({
      stdout: units
        // Of a package, or brought by an apply.
        .filter((unit) => packages.has(unit.replace('.service', '')) || files.has(`/etc/systemd/system/${unit}`))
        .map((unit) => {
          const [file, state] = [enabled.has(unit) ? 'enabled' : 'disabled', active.has(unit) ? 'active' : 'inactive'];
          return `Id=${unit}\nUnitFileState=${file}\nActiveState=${state}\n`;
        })
        .join('\n'),
    }),
  ],
  [textOf(corosyncConf.ask), (node) => fileAnswer(node, corosyncConfFile)],
  [
    textOf(cibOnDisk.ask),
    ({ files }) => ({ stdout: !files.has(cibFile) ? '' : files.has(`${cibFile}.sig`) ? 'used' : 'seed' }),
  ],
  [
    textOf(cibInForce.ask),
    (node, _, cluster) => {
      const kept = node.files.has(`${cibFile}.sig`) ? (contentOf(node, cibFile) ?? '') : '';
      return { stdout: clusterXmlAnswer({ cib: node.active.has('pacemaker.service') ? cibOf(cluster, node) : kept }) };
    },
  ],
  [textOf(lastApply.ask), () => ({})],
  [textOf(bootAddresses.ask), () => ({})],
  [textOf(fileApplied.ask), () => ({})],
  [
    textOf(agentsFact([]).ask),
    ({ packages }, words) => ({
      stdout: words
        .filter((_, at) => at % 2 === 0)
        .map((_, at) => `${at} ${packages.has('resource-agents') ? `told ${agentDigest} ${agentHex}` : 'absent '}\n`)
        .join(''),
    }),
  ],
  [
    textOf(pacemakerVersion.ask),
    ({ packages }) => ({ stdout: packages.has('pacemaker') ? 'installed 3.0.0-1' : 'release debian 13' }),
  ],
  [textOf(appliedRecord.ask), (node, [path = '']) => ({ stdout: contentOf(node, path) ?? '' })],
  [
    textOf(corosyncInForce.ask),
    (node) => (node.active.has('corosync.service') ? { stdout: cmapOf(node) } : { exitCode: 3 }),
  ],
  [
    queryOf({ ...on, kind: 'packages', names: [] }),
    ({ packages, files }, names) => ({
      stdout: [...names.filter((name) => packages.has(name)), ...(files.has(installMarker) ? ['unfinished'] : [])].join(
        '\n',
      ),
    }),
  ],
  [
    queryOf({ ...on, kind: 'node-package', digest: '', programs: [] }),
    ({ files }, [link = '', ...paths]) => {
      const entry = files.get(link);
      if (entry?.kind !== 'link') return {};
      const version = `${posix.dirname(link)}/${entry.target}`;
      const programs = paths.flatMap((path) => {
        const text = files.get(`${version}/programs/${posix.basename(path)}`);
        return files.has(path) && text?.kind === 'file' ? `755 root:root ${path}\n${text.content}  ${path}\n` : [];
      });
      return { stdout: `modules ${entry.target.slice(0, 64)}  -\n${programs.join('')}` };
    },
  ],
  [queryOf({ ...on, kind: 'clock', service: '' }), () => ({ stdout: "the host's\n" })],
  [queryOf({ ...on, kind: 'sizes' }), () => ({ stdout: 'memory 3830\nprocessors 2\n' })],
  [queryOf({ ...on, kind: 'firewall', openings: [] }), () => ({ stdout: 'end\n' })],
  [
    textOf(filesFact([]).ask),
    ({ files }, words) => ({
      stdout: words
        .filter((_, at) => at % 2 === 0)
        .map((path, at) => {
          const entry = files.get(path);
          if (entry === undefined) return `${at} absent\n`;
          const { mode, owner, text } =
            entry.kind === 'file'
              ? { ...entry, text: entry.content }
              : { mode: 0o777, owner: 'root:root', text: entry.target };
          const said =
            words[2 * at + 1] === 'digest' && entry.kind === 'file'
              ? `. ${sha256(text)}`
              : `${Buffer.from(text, 'latin1').toString('hex') || '-'} .`;
          return `${at} ${entry.kind} ${mode.toString(8)} ${owner} ${text.length} ${said}\n`;
        })
        .join(''),
    }),
  ],
  [
    queryOf({ ...on, kind: 'tree', link: '', digest: '', root: '', service: '' }),
    ({ files }, [link = '']) => {
      const entry = files.get(link);
      if (entry?.kind !== 'link') return { exitCode: 3 };
      const version = `${posix.dirname(link)}/${entry.target}`;
      return files.has(`${version}.complete`) ? { stdout: posix.basename(version) } : { exitCode: 4 };
    },
  ],
  [
    queryOf({ ...on, kind: 'block', path: '', label: '', lines: [] }),
    (node, [path = '', begin = '', end = '']) => {
      const lines = contentOf(node, path)?.split('\n');
      if (lines === undefined) return { exitCode: 4 };
      const from = lines.indexOf(begin);
      return from < 0
        ? { exitCode: 3, stdout: lines.join('\n') }
        : { stdout: lines.slice(from + 1, lines.indexOf(end, from)).join('\n') };
    },
  ],
  [
    queryOf({ ...on, kind: 'authkey', sha256: '', mode: 0, owner: '' }),
    ({ files }, [path = '']) => {
      const entry = files.get(path);
      return entry?.kind === 'file'
        ? { stdout: `${entry.mode.toString(8)} ${entry.owner}\n${sha256(entry.content)}  -\n` }
        : { exitCode: 3 };
    },
  ],
]);

const fileAnswer = (node: ModelNode, path: string): Known => {
  const content = contentOf(node, path);
  return content === undefined ? { exitCode: 3 } : { stdout: content };
};

/** Undefined for what is no question. */
export const answerOf = (cluster: ModelCluster, node: ModelNode, command: Command): Known | undefined =>
  queries.get(textOf(command))?.(node, parametersOf(command), cluster);
