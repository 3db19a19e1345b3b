/** Writes a relais.yaml for a running server and its second machine. Each line has a comment that names what was found. */

import { stringify } from 'yaml';
import { splitBrainComment } from '../../config/accept.ts';
import { isDoorWord } from '../../config/door.ts';
import { doorLine } from '../../config/new-file.ts';
import { backupsComment, notifyLine } from '../../config/upkeep-lines.ts';
import { allHomes } from '../../config/volume-config.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { databaseLine } from '../../subjects/database-engines.ts';
import { whyNotBackedUp } from '../../subjects/offsite/offsite-schema.ts';
import { sizeText, titles } from './describe-server.ts';
import type { FetchedStack } from './fetch-stacks.ts';
import { hasLogins } from './homes.ts';
import type { DatabaseServer } from './look/data.ts';
import type { PossibleJob } from './look/jobs.ts';
import { accountsForClients, type MovedFolders, movedFolders } from './moved-folders.ts';
import { movedJobs } from './moved-jobs.ts';
import { type MovedSites, type MovedTls, movedSites } from './moved-sites.ts';
import { becomesJob } from './only-once.ts';
import type { RunningServer } from './server.ts';
import { type SiteAccounts, siteAccounts } from './site-accounts.ts';
import { siteLines } from './site-lines.ts';
import { comment, line, plain } from './yaml-lines.ts';

export interface TwinOptions {
  /** In the file's order: the running server first. */
  readonly nodes: readonly TwinNode[];
  /** The service address with its prefix. */
  readonly address: string;
  /** `its present one`: the running server gives that to the service, and gets the address in `nodes`. */
  readonly serviceAddress?: 'a new one' | 'its present one';
  readonly arbiter?: string | undefined;
  /** Who gets alerts, as the admin has answered. */
  readonly notify?: string | undefined;
  readonly stacks?: readonly FetchedStack[];
}

interface TwinNode {
  readonly name: string;
  readonly address: string;
  /** Its real address, if its provider translates `address`. */
  readonly private?: string | undefined;
  /** As the admin has named the machine for ssh. Absent for hosts of a lab, whose login relais finds. */
  readonly ssh?: TwinLogin | undefined;
}

interface TwinLogin {
  readonly host?: string | undefined;
  readonly user?: string | undefined;
  readonly port?: number | undefined;
  readonly knownHostsFile?: string | undefined;
}

export interface TwinFile {
  readonly text: string;
  /** Configurations of the sites and folders of the stacks, to write next to it. */
  readonly beside: readonly { readonly name: string; readonly content: string | Uint8Array }[];
}

/** The name of the service with the sites. */
export const webService = 'web';

export const twinFile = (server: RunningServer, findings: readonly Diagnostic[], wishes: TwinOptions): TwinFile => {
  const { nodes, address, arbiter, serviceAddress = 'a new one', stacks = [] } = wishes;
  const isNew = serviceAddress === 'a new one';
  const [first, second] = nodes;
  const sites = movedSites(server, webService);
  const databases = databasesOf(server);
  const engines = [
    ...new Set([...databases.map(({ engine }) => engine), ...stacks.flatMap(({ lines }) => lines.engine ?? [])]),
  ];
  const confs = new Map((sites?.sites ?? []).map((site) => [site, `${site.name}.conf`]));
  const accounts = siteAccounts(server, sites);
  const text = [
    '# yaml-language-server: $schema=./relais.schema.json',
    `${madeBy(server)} The comments say what was found there.`,
    `cluster: ${plain(clusterName(server, sites))}`,
    'nodes:',
    line(2, nodeText(first), `${server.machine.system}; ${isNew ? 'it keeps this address' : 'its new own address'}`),
    line(2, nodeText(second), 'the second machine'),
    arbiter === undefined
      ? '# arbiter: ADDRESS # any third Debian machine. Without it, both may serve at once when they lose their connection'
      : line(
          0,
          `arbiter: ${withLogin(arbiter, { user: second?.ssh?.user })}`,
          'the third vote: decides which machine continues when the two lose their connection',
        ),
    ...(arbiter === undefined ? [acceptComment(stacks, movedFolders(server))] : []),
    line(0, 'fencing: none', 'no machine can switch off another one that hangs: docs/safety.md'),
    notifyLine(wishes.notify),
    ...backupsLines(server, arbiter),
    'services:',
    `  ${webService}:`,
    isDoorWord(address)
      ? `    ${doorLine(address)}`
      : line(
          4,
          `address: ${plain(address)}`,
          isNew
            ? `new, beside ${first?.address}: visitors come here once the DNS names it`
            : `until now that of ${first?.name}: visitors come here as before, also when a machine fails`,
        ),
    ...(isNew ? preferLines(first, engines) : []),
    ...tlsLines(sites?.tls ?? { kind: 'none' }),
    ...portLines(server, sites),
    ...databaseLines(engines, databases, stacks, arbiter),
    ...(isDoorWord(address) ? [] : sshLines(server)),
    ...syncLines(movedFolders(server), accounts),
    ...(arbiter === undefined ? [] : homesLines(server)),
    ...movedJobLines(movedJobs(server)),
    ...(sites === undefined ? [] : siteLines(sites, server, confs, stacks, accounts)),
    ...jobLines(findings.filter(({ code, remedy }) => isSettled(code) && !remedy.startsWith(becomesJob))),
    ...leftLines(findings.filter(({ code }) => !isSettled(code))),
    '',
  ].join('\n');
  const folders = stacks.map(({ name, archive }) => ({ name, content: archive }));
  return { text, beside: [...[...confs].map(([{ conf }, name]) => ({ name, content: conf })), ...folders] };
};

/** Without an arbiter, there is no mirrored volume. */
const acceptComment = (stacks: readonly FetchedStack[], { synced }: MovedFolders): string => {
  const names = [
    ...(synced.length > 0 ? [webService] : []),
    ...stacks.flatMap((each) => (each.lines.isCopied ? each.name : [])),
  ];
  const words = names.map((name) => `, asynchronous-files:${name}`);
  if (words.length === 0) return splitBrainComment;
  return `${splitBrainComment.replace(']', `${words.join('')}]`)}. A failover also lacks the newest files`;
};

/** Marks the file, so that a later run continues with it. */
export const madeBy = ({ machine }: RunningServer): string => `# Made by relais twin from ${comment(machine.name)}.`;

/** Folders that are copied only once are not in the file otherwise, so the backups would lack them. */
const backupsLines = (server: RunningServer, arbiter: string | undefined): readonly string[] => {
  const { store = 'arbiter', keepDays, also = [] } = server.backups ?? {};
  const copied = movedFolders(server).copied.map(({ path }) => path);
  const folders = [...new Set([...also, ...copied])].filter((path) => whyNotBackedUp(path) === undefined);
  if (server.backups === undefined && (arbiter === undefined || folders.length === 0)) return [backupsComment(arbiter)];
  const backups = { to: store, keep: keepDays, ...(folders.length > 0 && { also: folders.toSorted() }) };
  const text = stringify(backups, { collectionStyle: 'flow', lineWidth: 0 }).trimEnd();
  const found =
    server.backups === undefined ? 'with the folders that only people change' : 'as until now, with the same password';
  return [line(0, `backups: ${text}`, found)];
};

/** PostgreSQL stays where it accepts writes, and the address with it. */
const preferLines = (first: TwinNode | undefined, engines: readonly string[]): readonly string[] =>
  first === undefined || engines.includes('postgresql')
    ? []
    : [
        line(
          4,
          `prefer: ${plain(first.name)}`,
          `visitors come to ${first.address} until then. Delete this line afterwards, and the address stays where it is after a failure`,
        ),
      ];

const nodeText = (node: TwinNode | undefined): string =>
  node === undefined ? '' : `${plain(node.name)}: ${withLogin(node.address, node.ssh ?? {}, node.private)}`;

/** ssh knows a machine by the name that the admin uses for it. */
const withLogin = (address: string, { host, user, port, knownHostsFile }: TwinLogin, real?: string) => {
  const login = [
    ...(host === undefined || host === address ? [] : [`host: ${plain(host)}`]),
    ...(user === undefined ? [] : [`user: ${plain(user)}`]),
    ...(port === undefined ? [] : [`port: ${port}`]),
    ...(knownHostsFile === undefined ? [] : [`knownHostsFile: ${plain(knownHostsFile)}`]),
  ];
  const more = [
    ...(real === undefined ? [] : [`private: ${plain(real)}`]),
    ...(login.length === 0 ? [] : [`ssh: { ${login.join(', ')} }`]),
  ];
  return more.length === 0 ? plain(address) : `{ address: ${plain(address)}, ${more.join(', ')} }`;
};

/** After the first site: the cluster may outlive the machine, and status would begin with the name of a dead one. */
const clusterName = ({ machine }: RunningServer, sites: MovedSites | undefined): string =>
  [
    ...(sites?.sites ?? []).map(({ name }) => name.replace(/^www\./, '')).filter((name) => name.includes('.')),
    machine.name,
  ]
    .map((name) => (name.split('.')[0] ?? '').replaceAll(/[^A-Za-z\d-]/g, '-').slice(0, 32))
    .find((name) => /^[A-Za-z]/.test(name)) ?? 'server';

const tlsLines = (tls: MovedTls): readonly string[] => {
  if (tls.kind === 'none') return [];
  if (tls.kind === 'as it is')
    return [
      `    # No tls: the sites keep their certificates: ${comment(tls.certificates.map(({ file }) => file).join(', '))}`,
    ];
  const { certificate, directory } = tls;
  const found = `${certificate.issuer}, until ${certificate.expires?.slice(0, 10)}; ${certificate.renewal?.tool} renewed it, from now on relais does`;
  return [
    line(4, directory === undefined ? 'tls: auto' : `tls: { issuer: auto, directory: ${plain(directory)} }`, found),
  ];
};

/** tls: would open it. The admin's firewall may admit only some visitors, so `relais check` then asks. */
const portLines = ({ firewall }: RunningServer, sites: MovedSites | undefined): readonly string[] =>
  sites?.tls.kind === 'as it is' && firewall.kind === 'none' ? [line(4, 'ports: [443]', 'for https')] : [];

/** Returns the largest server of each engine that relais can keep the same on both machines. The backups of the server have an order already. */
export const databasesOf = ({ databases, backups }: RunningServer): readonly DatabaseServer[] => {
  const isFirst = ({ engine }: DatabaseServer): number => Number(engine === backups?.engine);
  return databases
    .filter(
      ({ engine, isRunning, databases: all }) => /^(mariadb|postgresql)$/.test(engine) && isRunning && all.length > 0,
    )
    .toSorted((a, b) => isFirst(b) - isFirst(a) || bytesOf(b) - bytesOf(a))
    .filter(({ engine }, at, all) => all.findIndex((each) => each.engine === engine) === at);
};

const bytesOf = ({ databases }: DatabaseServer): number => databases.reduce((sum, { bytes }) => sum + bytes, 0);

const databaseLines = (
  engines: readonly string[],
  servers: readonly DatabaseServer[],
  stacks: readonly FetchedStack[],
  arbiter: string | undefined,
): readonly string[] => {
  if (engines.length === 0) return [];
  const found = [
    ...servers.map(
      ({ engine, version, databases }) =>
        `${titles[engine]} ${version}: ${databases.map(({ name, bytes }) => `${name} (${sizeText(bytes)})`).join(', ')}`,
    ),
    ...stacks.flatMap(({ name, lines: { engine } }) => (engine === undefined ? [] : `${titles[engine]} of ${name}`)),
  ].join('; ');
  const field = databaseLine(engines);
  return arbiter === undefined ? [`    # ${field} # needs an arbiter. ${comment(found)}`] : [line(4, field, found)];
};

const sshLines = (server: RunningServer): readonly string[] => {
  const names = accountsForClients(server).map(({ name }) => name);
  return names.length === 0 ? [] : [line(4, 'ssh: yes', `the clients of ${names.join(', ')} keep this host key`)];
};

const syncLines = ({ synced }: MovedFolders, accounts: SiteAccounts): readonly string[] =>
  synced.length === 0
    ? []
    : [
        line(4, 'sync:', 'programs write into these folders'),
        ...synced.map(({ path, owner, bytes, files, except }) => {
          const options = [
            ...[...accounts].flatMap(([site, folders]) => (folders.includes(path) ? `site: ${plain(site)}` : [])),
            ...(except.length === 0 ? [] : [`except: [${except.join(', ')}]`]),
          ];
          const entry = options.length === 0 ? plain(path) : `{ folder: ${plain(path)}, ${options.join(', ')} }`;
          return line(6, `- ${entry}`, `of ${owner}, ${sizeText(bytes)} in ${files} files`);
        }),
      ];

const homesLines = (server: RunningServer): readonly string[] =>
  hasLogins(server) && movedFolders(server).synced.length > 0
    ? [line(6, `- ${allHomes}`, 'the homes of later accounts with a password')]
    : [];

/** A copy gives these jobs a condition: see facts/setup/job-conditions.ts. */
export const isSettled = (code: string): boolean => code === 'twin/cron-job' || code === 'twin/timer';

const movedJobLines = (jobs: readonly PossibleJob[]): readonly string[] =>
  jobs.length === 0
    ? []
    : [
        line(4, 'jobs:', 'the apply turns off the cron line of each job whose at: and run: are unchanged'),
        ...jobs.flatMap(({ name, file, fields: { at, run, user, folder } }) => [
          line(6, `${plain(name)}:`, `from ${file}`),
          `        at: ${JSON.stringify(at)}`,
          `        run: ${plain(run)}`,
          `        user: ${plain(user)}`,
          `        folder: ${folder}`,
        ]),
      ];

const jobLines = (jobs: readonly Diagnostic[]): readonly string[] =>
  jobs.length === 0
    ? []
    : [
        '',
        '# These stay as they are, and run only on the machine that has the service address:',
        ...jobs.map(
          ({ message }) => `# - ${comment(message.replace(/ would (run|start its job) on both machines/, ''))}`,
        ),
        '# Under jobs: of the service, relais also makes up for a missed run, and reports a failed one: docs/programs.md#jobs',
      ];

/** The rest of the work is the admin's. */
const leftLines = (findings: readonly Diagnostic[]): readonly string[] =>
  findings.length === 0
    ? []
    : [
        '',
        '# Two machines can’t have this at the same time as it is:',
        ...findings.flatMap(({ message, remedy }) => [`# - ${comment(message)}`, `#   ${comment(remedy)}`]),
      ];
