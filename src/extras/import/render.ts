/** Prints the full configuration behind a relais.yaml, in several formats. Contacts no host. */

import type { ActionEnvironment } from '../../actions/action-context.ts';
import { readControllerContent } from '../../actions/controller-content.ts';
import { knownAgents } from '../../actions/known-agents.ts';
import { readSource, wrongFormat } from '../../actions/read-source.ts';
import { validateConfig } from '../../actions/validate.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readWithoutAddresses } from '../../config/read-config.ts';
import { type Diagnostic, isFault, note } from '../../diagnostic/diagnostic.ts';
import { rememberSource } from '../../diagnostic/source-texts.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { forVersion } from '../../formats/cib/version/for-version.ts';
import type { PacemakerVersion } from '../../formats/cib/version/pacemaker-version.ts';
import { printFile } from '../../pacemaker/print-file.ts';
import { writingFor } from '../../pacemaker/word.ts';
import { writeSections } from '../../pacemaker/write-sections.ts';
import { advise, type Unadvised } from '../../plan/agents/advise.ts';
import { desiredState, wantedConfiguration } from '../../plan/desired.ts';
import { desiredCorosync } from '../../plan/desired-corosync.ts';
import { type Element, withPrograms } from '../../plan/element.ts';
import { seedCib } from '../../plan/seed-cib.ts';
import type { State } from '../../plan/state.ts';
import { expand } from '../../subjects/expand.ts';
import { cibToCrm } from './crmsh/from-cib/cib-to-crm.ts';
import { printCrm } from './crmsh/print/print-crm.ts';

export interface RenderOptions {
  readonly as: 'yaml' | 'cib' | 'crm' | 'corosync' | 'files';
  /** Target version; default: the newest that relais knows. */
  readonly pacemaker?: PacemakerVersion;
  /** Folder with Pacemaker's schemas, to validate the output. */
  readonly schemas?: string;
}

interface Rendered {
  /** Absent when a diagnostic is a fault. */
  readonly text?: string;
  readonly diagnostics: readonly Diagnostic[];
}

/** @param file `-` for standard input. @returns `risks` separately, because they are not about the output format */
export const renderFile = async (
  file: string,
  wishes: RenderOptions,
  context: ActionEnvironment,
): Promise<Rendered & { readonly risks: readonly Diagnostic[] }> => {
  const source = await readSource(file, context);
  if (typeof source !== 'string') return { risks: [], diagnostics: [source] };
  rememberSource(file, source);
  const { config, diagnostics: risks } = readWithoutAddresses(source, file);
  if (config === undefined) {
    const wrong = wrongFormat({ text: source, file, from: 'relais.yaml', verb: 'other' });
    return { risks: [], diagnostics: wrong === undefined ? risks : [wrong] };
  }
  const rendered = await renderConfig(config, wishes, context);
  const refused = ofPacemaker.has(wishes.as)
    ? (await validateConfig(config, risks, context, wishes.schemas)).diagnostics
    : [];
  const diagnostics = [...refused, ...rendered.diagnostics];
  return diagnostics.some(isFault) ? { risks, diagnostics } : { text: rendered.text, risks, diagnostics };
};

/** Formats for Pacemaker: output that its schema rejects is not printed. */
const ofPacemaker: ReadonlySet<RenderOptions['as']> = new Set(['yaml', 'cib', 'crm']);

const renderConfig = async (
  config: ClusterConfig,
  { as, pacemaker }: RenderOptions,
  context: ActionEnvironment,
): Promise<Rendered> => {
  if (as === 'corosync') return { text: desiredCorosync(config), diagnostics: [] };
  if (as === 'files') {
    const { content, diagnostics } = await readControllerContent(config, context);
    return { text: filesText(desiredState(config, content)), diagnostics };
  }
  const advised = await advisedConfiguration(config, context);
  const { configuration, diagnostics: ofVersion } =
    pacemaker === undefined
      ? { ...advised, diagnostics: [] }
      : forVersion(advised.configuration, pacemaker, config.pacemaker?.placeOf);
  const diagnostics = [...advised.diagnostics, ...ofVersion];
  if (as === 'cib') return { text: seedCib(configuration), diagnostics };
  if (as === 'crm') {
    const told = cibToCrm(configuration, { placeOf: (item) => config.pacemaker?.placeOf(item) });
    return { text: printCrm(told.configuration), diagnostics: [...diagnostics, ...told.diagnostics] };
  }
  const nothing = { properties: [], rsc_defaults: [], op_defaults: [] };
  const { nodes: _nodes, ...sections } = writeSections(configuration, nothing, writingFor(configuration, 'exact'));
  return { text: printFile(sections, []), diagnostics };
};

/** Adds the operations that agents recommend, if their metadata is known. */
const advisedConfiguration = async (
  config: ClusterConfig,
  { env }: ActionEnvironment,
): Promise<{ readonly configuration: Configuration; readonly diagnostics: readonly Diagnostic[] }> => {
  const wanted = wantedConfiguration(config, expand(config));
  const unstated = config.pacemaker?.unstated ?? new Set<string>();
  if (unstated.size === 0) return { configuration: wanted, diagnostics: [] };
  const { heard } = await knownAgents(config, env);
  const { configuration, unadvised } = advise(wanted, unstated, heard);
  return { configuration, diagnostics: unadvised.length === 0 ? [] : [notAdvised(unadvised)] };
};

const notAdvised = (unadvised: readonly Unadvised[]): Diagnostic =>
  note('render/not-advised', {
    message: `${unadvised.map(({ resource }) => resource).join(', ')} will get the operations that ${[...new Set(unadvised.map(({ agent }) => agent))].join(', ')} recommends. relais does not know them yet.`,
    remedy: 'Run relais plan when the packages are installed on the nodes. relais then stores the recommendations.',
  });

/** Prints every file for the nodes: nodes, path, permissions, owner and content. */
const filesText = ({ nodes }: State): string => {
  const pieces = new Map<string, string[]>();
  for (const [node, elements] of nodes) {
    for (const element of withPrograms(elements).values()) {
      const piece = pieceOf(element);
      if (piece === undefined) continue;
      const on = pieces.get(piece);
      if (on === undefined) pieces.set(piece, [node]);
      else on.push(node);
    }
  }
  return [...pieces].map(([piece, on]) => `# ${on.join(', ')}: ${piece}`).join('\n');
};

const pieceOf = (element: Element): string | undefined => {
  switch (element.kind) {
    case 'file':
      return `${element.path} (${element.mode.toString(8)} ${element.owner})\n${typeof element.content === 'string' ? element.content : '***\n'}`;
    case 'block':
      return `${element.path}, the lines of ${element.label}\n${element.lines.map((line) => `${line}\n`).join('')}`;
    case 'link':
      return element.target === '' ? `${element.path} is not there\n` : `${element.path} → ${element.target}\n`;
    case 'tree':
      return `${element.link} holds the content of ${element.root}\n`;
    default:
      return undefined;
  }
};
