/**
 * Makes a relais.yaml from a file of another tool, or from a running cluster. Changes nothing. A new format is a parser in this folder, a line in `importers`
 * below, a choice in src/cli/verbs/import.ts, and a mark by which src/actions/read-source.ts recognises it.
 */

import { globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { loginTo } from '../../actions/open-hosts.ts';
import { decodeText, nothingIn, ofPcs, readSource, wrongFormat } from '../../actions/read-source.ts';
import { validateText } from '../../actions/validate.ts';
import { type Diagnostic, fault, isFault, warning } from '../../diagnostic/diagnostic.ts';
import { rememberSource } from '../../diagnostic/source-texts.ts';
import { cibInForce } from '../../facts/cib.ts';
import { corosyncConf } from '../../facts/corosync.ts';
import { nodeName } from '../../facts/machine.ts';
import { askNames, readNames } from '../../facts/network.ts';
import { parseCib } from '../../formats/cib/cib-xml.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { oldConstructs } from '../../formats/cib/schema/old-constructs.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import type { Host } from '../../hosts/host.ts';
import { hostDiagnostic } from '../../hosts/host-diagnostic.ts';
import { openHosts } from '../../hosts/open-hosts.ts';
import { parseIp } from '../../net/ip.ts';
import { withoutNames } from '../../pacemaker/attribute-sets.ts';
import { type CorosyncNode, corosyncNodes, failoverOf } from '../../pacemaker/corosync-members.ts';
import { withoutOfPacemaker } from '../../pacemaker/settings.ts';
import { ownershipTagId } from '../../plan/ownership-tag.ts';
import { commentsLeft } from './comments-left.ts';
import { type Imported, withoutPlace } from './file-of.ts';
import { importCib, importCrm, withoutEmergencies } from './from-cib.ts';
import { importKeepalived } from './from-keepalived.ts';
import { clusterNameIn, importCorosync, nodeOf, withCorosync } from './import-corosync.ts';
import type { KeepalivedOptions } from './keepalived/parse-keepalived-conf.ts';
import type { Include } from './keepalived/read-lines.ts';
import { recogniseServices } from './recognise-services.ts';
import { withoutPrompts } from './without-prompts.ts';

type Importer = (text: string, file: string, options: KeepalivedOptions) => Imported;

const importers = {
  cib: importCib,
  crm: importCrm,
  corosync: importCorosync,
  keepalived: importKeepalived,
} satisfies Readonly<Record<string, Importer>>;

interface ImportOptions {
  readonly from: keyof typeof importers;
  /** Folder with Pacemaker's schemas, for a CIB; default: those of this machine. */
  readonly schemas?: string | undefined;
  /** For a keepalived.conf: the id of the machine. */
  readonly configId?: string | undefined;
}

/** @param file `-` for standard input. */
export const importFile = async (
  file: string,
  { from, schemas, configId }: ImportOptions,
  context: ActionEnvironment,
): Promise<Imported> => {
  const source = await readSource(file, context, 'other');
  if (typeof source !== 'string') return { diagnostics: [source] };
  const text = from === 'cib' ? withoutPrompts(source) : source;
  if (text.trim() === '') return { diagnostics: [nothingIn(file)] };
  rememberSource(file, text);
  const pcs = from === 'cib' ? undefined : ofPcs(text, file);
  if (pcs !== undefined) return { diagnostics: [pcs] };
  const importer: Importer = importers[from];
  const imported = importer(text, file, { configId, include: includedFiles(context.cwd) });
  const wrong = imported.diagnostics.some(isFault) ? wrongFormat({ text, file, from, verb: 'import' }) : undefined;
  if (wrong !== undefined) return { diagnostics: [wrong] };
  const against = from === 'cib' ? await validateText(text, file, context, schemas) : [];
  const left =
    imported.text === undefined ? [] : commentsLeft(text, file, from, { verb: 'import', text: imported.text });
  return { ...imported, diagnostics: [...against, ...imported.diagnostics, ...left] };
};

const maximumBytes = 8 * 1024 * 1024;

/** Reads the files that a keepalived.conf includes. Like keepalived, it takes patterns relative to the including file. */
const includedFiles =
  (cwd: string): Include =>
  (pattern, from) => {
    const folder = from === '-' ? '.' : path.dirname(from);
    const files = path.isAbsolute(pattern)
      ? globSync(pattern)
      : globSync(pattern, { cwd: path.resolve(cwd, folder) }).map((file) => path.join(folder, file));
    return files.toSorted().flatMap((file) => {
      const text = readText(path.resolve(cwd, file), file);
      if (text === undefined) return [];
      rememberSource(file, text);
      return [{ file, text }];
    });
  };

/** @returns undefined for a file that is not text or can't be read: the caller reports the line that includes it */
const readText = (full: string, file: string): string | undefined => {
  try {
    const stat = statSync(full);
    if (!stat.isFile() || stat.size > maximumBytes) return undefined;
    const text = decodeText(readFileSync(full), file);
    return typeof text === 'string' && !/(?!\s)\p{Cc}/u.test(text) ? text.replace(/^\uFEFF/, '') : undefined;
  } catch {
    return undefined;
  }
};

/** Imports a running cluster from its CIB and corosync.conf. @param hosts ssh destinations. @param as how an address with its server is written */
export const importLive = async (
  hosts: readonly string[],
  context: ActionEnvironment,
  as: 'services' | 'resources' = 'services',
): Promise<Imported> => {
  const { signal, startHost } = context;
  const targets = await Promise.all(hosts.map(async (host) => ({ name: host, ssh: await loginTo(host, context) })));
  const opened = await openHosts(targets, { signal, startHost });
  try {
    const diagnostics: readonly Diagnostic[] = opened.unreachable.map((error) =>
      hostDiagnostic(error, { place: undefined, target: targets.find(({ name }) => name === error.host)?.ssh }),
    );
    const answers = await Promise.all([...opened.hosts].map(([host, open]) => ask(host, open)));
    const [first] = answers;
    if (diagnostics.length > 0 || first === undefined) return { diagnostics };
    const unlike = answers.filter(({ conf }) => conf !== first.conf);
    if (unlike.length > 0) return { diagnostics: unlike.map(({ host }) => otherConf(host, first.host)) };
    return liveFile(answers, await addressesOf(first, opened.hosts.get(first.host)), as);
  } finally {
    await opened.close();
  }
};

const ask = async (host: string, open: Host): Promise<LiveAnswer> => {
  const [name, conf, cib] = await open.ask([nodeName.ask, corosyncConf.ask, cibInForce.ask]);
  return {
    host,
    name: name === undefined ? '' : nodeName.read(name),
    conf: conf === undefined ? '' : corosyncConf.read(conf),
    cib: cib === undefined ? '' : cibInForce.read(cib),
  };
};

/** Resolves the host names that corosync.conf has instead of addresses. */
const addressesOf = async ({ conf }: LiveAnswer, host: Host | undefined): Promise<ReadonlyMap<string, string>> => {
  const read = parseCorosyncConf(conf).conf;
  const links = read === undefined ? [] : corosyncNodes(read).flatMap((node) => node.links);
  const names = links.filter((link) => parseIp(link) === undefined);
  return names.length === 0 || host === undefined ? new Map() : readNames(await host.run(askNames(names)));
};

const otherConf = (host: string, first: string): Diagnostic =>
  fault('import/other-conf', {
    host,
    message: `${host} and ${first} have different corosync.conf files.`,
    remedy: 'Make them equal, or name only one host.',
  });

export interface LiveAnswer {
  /** As typed on the command line. */
  readonly host: string;
  /** Output of `uname -n` on the host. */
  readonly name: string;
  /** Text of corosync.conf; '' when there is none. */
  readonly conf: string;
  /** XML of the CIB; '' when there is none. */
  readonly cib: string;
}

/** @param addresses of the host names in corosync.conf */
export const liveFile = (
  answers: readonly LiveAnswer[],
  addresses: ReadonlyMap<string, string>,
  as: 'services' | 'resources' = 'services',
): Imported => {
  const [first] = answers;
  const { conf, diagnostics: ofConf } = parseCorosyncConf(first?.conf ?? '', 'corosync.conf');
  const holder = answers.find((answer) => answer.cib !== '');
  if (first === undefined || conf === undefined || first.conf === '') {
    return { diagnostics: [...ofConf, noCluster(first?.host ?? '', 'it has no corosync.conf')] };
  }
  if (holder === undefined) return { diagnostics: [noCluster(first.host, 'Pacemaker has no CIB')] };
  const { cib, diagnostics: ofCib } = parseCib(holder.cib, `CIB of ${holder.host}`, withoutPlace);
  if (cib === undefined || [...ofConf, ...ofCib].some(isFault)) return { diagnostics: [...ofConf, ...ofCib] };
  const { configuration: inForce, diagnostics: ofEmergencies } = withoutEmergencies(
    cib.configuration,
    `CIB of ${holder.host}`,
  );
  const diagnostics = [...ofConf, ...ofCib, ...oldConstructs(cib, `CIB of ${holder.host}`), ...ofEmergencies];
  const nodes = corosyncNodes(conf);
  const names = nodes.map((node) => nameOf(node, cib.configuration, answers));
  const addressOf = (link: string): string | undefined => (parseIp(link) === undefined ? addresses.get(link) : link);
  const cluster = clusterNameIn(conf);
  const isApplied = cib.configuration.tags.some(({ id }) => id === ownershipTagId);
  const whole = lasting(inForce, names);
  const recognised = as === 'services' ? recogniseServices(whole) : undefined;
  const made = withCorosync(
    {
      from: `the live cluster of ${answers.map(({ host }) => host).join(', ')}`,
      cluster,
      nodes: new Map(nodes.map((node, index) => [names[index] ?? '', nodeOf(node, index, addressOf)])),
      adopt: 'all',
      ...(!isApplied && { updates: 'unattended' }),
      failover: failoverOf(conf),
      services: recognised?.services,
      configuration: recognised?.configuration ?? whole,
      ids: 'plain',
      comments: [
        ...(isApplied ? [{ path: [], text: `${lacks}. To print it: ${theVeryFile}` }] : []),
        ...(recognised?.comments ?? []),
      ],
    },
    conf,
    names,
  );
  const told = [...(isApplied ? [appliedBefore] : []), ...(recognised?.diagnostics ?? [])];
  return { ...made, diagnostics: [...diagnostics, ...told, ...made.diagnostics] };
};

const lacks =
  'relais has already applied another file to this cluster, with services, sites and server settings that this import lacks';

/** Prints the applied file. The imported file is enough for this, because it names the nodes. */
const theVeryFile = 'relais history show in-force THIS_FILE --file';

const appliedBefore: Diagnostic = warning('import/applied-before', {
  message: `${lacks}. Applying this import would remove them.`,
  remedy: `Save this import as THIS_FILE. It names the nodes, which still have the applied file: ${theVeryFile} > applied.yaml\nThe content of sites with root: is in /srv/relais on the nodes, and programs are in /srv/relais and /etc/systemd/system. Copy them back beside applied.yaml before you apply it.`,
});

const nameOf = ({ name, nodeid }: CorosyncNode, configuration: Configuration, answers: readonly LiveAnswer[]): string =>
  name ?? configuration.nodes.find(({ id }) => id === String(nodeid))?.uname ?? answers[0]?.name ?? '';

/** Temporary settings of an admin, which do not belong in a file. */
const forNow = new Set(['standby', 'maintenance']);

const lasting = (configuration: Configuration, names: readonly string[]): Configuration => ({
  ...withoutOfPacemaker(configuration),
  // In the order of corosync.conf, which determines the nodeids.
  nodes: configuration.nodes
    .toSorted((one, other) => names.indexOf(one.uname ?? '') - names.indexOf(other.uname ?? ''))
    .map(({ id: _id, ...node }, index) => ({
      ...node,
      id: node.type === 'remote' ? (node.uname ?? '') : String(index + 1),
      instanceAttributes: withoutNames(node.instanceAttributes, forNow),
    })),
  tags: configuration.tags.filter(({ id }) => id !== ownershipTagId),
});

const noCluster = (host: string, why: string): Diagnostic =>
  fault('import/no-cluster', {
    host,
    message: `There is no cluster on ${host}: ${why}.`,
    remedy: 'Name a host with a running cluster of Corosync and Pacemaker. For new machines, use relais init.',
  });
