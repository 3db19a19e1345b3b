/** Collects status, logs and configuration for support in one archive, without secrets. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { command, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { cibInForce } from '../facts/cib.ts';
import { parseCib, printCib } from '../formats/cib/cib-xml.ts';
import type { Cib } from '../formats/cib/model/cib.ts';
import { hideInSource } from '../formats/hide-in-source.ts';
import { packTar, type SmallFile } from '../hosts/tar.ts';
import { hideSecrets, redact } from '../plan/record/redact.ts';
import { expand } from '../subjects/expand.ts';
import { notifyKinds } from '../subjects/notify/notify-schema.ts';
import { providerKinds } from '../subjects/provider-kinds.ts';
import { unitsOf } from '../subjects/subject-list.ts';
import type { ActionEnvironment } from './action-context.ts';
import { withPasswords } from './fencing-passwords.ts';
import { openHosts } from './open-hosts.ts';
import { readStatus } from './status.ts';
import { version } from './version.ts';
import { writeOwnFile } from './write-own-file.ts';

/** Commands for each node. Each has a time limit, because a node in trouble may not answer all of them. */
const questions: Readonly<Record<string, readonly [string, ...string[]]>> = {
  'crm_mon.txt': ['crm_mon', '--one-shot', '--show-detail', '--failcounts', '--inactive'],
  'corosync-quorum.txt': ['corosync-quorumtool', '-s'],
  'corosync-links.txt': ['corosync-cfgtool', '-s'],
  'corosync.conf': ['cat', '/etc/corosync/corosync.conf'],
  'addresses.txt': ['ip', 'address', 'show'],
  'units.txt': ['systemctl', '--no-pager', 'status', 'corosync', 'pacemaker', 'corosync-qdevice', 'sbd'],
  'journal.txt': [
    'journalctl',
    '--no-pager',
    '--quiet',
    '--lines=5000',
    '--unit=corosync',
    '--unit=pacemaker',
    '--unit=corosync-qdevice',
  ],
};

const versionsOf = (config: ClusterConfig): readonly [string, ...string[]] => [
  ...(['dpkg-query', '-W', 'corosync*', 'pacemaker*', 'resource-agents*', 'fence-agents*', 'sbd'] as const),
  ...expand(config).packages.flatMap((names) => names.split('|')),
];

/** The programs of the admin are left out, because nobody knows what they print. */
const journalsOf = (config: ClusterConfig): typeof questions => {
  const journal = (role: 'stores' | 'assists') => {
    const units = unitsOf(config, role).map((unit) => `--unit=${unit}`);
    return units.length === 0
      ? undefined
      : (['journalctl', '--no-pager', '--quiet', '--lines=5000', ...units] as const);
  };
  const [ofDatabases, ofRelais] = [journal('stores'), journal('assists')];
  return {
    ...(ofDatabases && { 'journal-databases.txt': ofDatabases }),
    ...(ofRelais && { 'journal-relais.txt': ofRelais }),
  };
};

/** @returns a tar archive */
export const makeReport = async (config: ClusterConfig, context: ActionEnvironment): Promise<Uint8Array> => {
  const [status, file, { texts, cibs }, known] = await Promise.all([
    readStatus(config, {}, context),
    readFile(path.resolve(context.cwd, config.file), 'utf8').catch(() => ''),
    askNodes(config, context),
    withPasswords(config, context),
  ]);
  const secrets = secretsIn([known, ...cibs.values()]);
  const hide = (text: string): string => hideSecretsIn(text, secrets);
  const about = { relais: version, made: new Date().toISOString(), node: process.version };
  const files: Readonly<Record<string, string>> = {
    'about.json': `${JSON.stringify(about, undefined, 2)}\n`,
    'relais.yaml': hide(hideInSource(file, new Set(notifyKinds))),
    'status.json': hide(`${JSON.stringify(status, undefined, 2)}\n`),
    ...Object.fromEntries([...texts].map(([name, text]) => [name, hide(text)])),
    ...Object.fromEntries([...cibs].map(([name, cib]) => [name, hide(`${printCib(redact(cib))}\n`)])),
  };
  const mtimeMs = Date.now();
  return packTar(
    Object.entries(files).map(
      ([name, content]): SmallFile => ({ path: `${top}${name}`, mode: 0o600, mtimeMs, content }),
    ),
  );
};

const top = 'relais-report/';

/** Writes the archive. Overwrites only an earlier report. @returns the error; undefined on success */
export const writeReport = (
  out: string,
  archive: Uint8Array,
  context: Pick<ActionEnvironment, 'cwd'>,
): Promise<Diagnostic | undefined> =>
  writeOwnFile(
    {
      out,
      content: archive,
      kind: 'report',
      isEarlier: (content) => content.toString('latin1', 0, top.length) === top,
    },
    context,
  );

/** Finds values that are marked as secrets, or have the name of a secret in a CIB. */
const secretsIn = (values: readonly unknown[]): readonly string[] => {
  const found = new Set<string>();
  hideSecrets(values, (value) => {
    // A journal contains a multi-line secret line by line. Very short values would hide half of any text.
    for (const line of [value, ...value.split('\n')]) if (line.trim().length >= 4) found.add(line.trim());
    return '';
  });
  return [...found].sort((a, b) => b.length - a.length);
};

/** Removes secrets: known values, values after the name of a secret, and parts of URLs and options that usually hold one. */
export const hideSecretsIn = (text: string, secrets: readonly string[]): string => {
  const withoutValues = secrets
    .flatMap((value) => [...new Set([value, JSON.stringify(value).slice(1, -1)])])
    .reduce((shown, value) => shown.replaceAll(value, '***'), text);
  return hideInSource(withoutValues)
    .replaceAll(urls, (url, scheme: string, login: string | undefined, host: string, rest: string) =>
      login === undefined && (rest.length < 2 || loopback.test(host))
        ? url
        : `${scheme}${login === undefined ? '' : '***@'}${host}${rest.length < 2 ? rest : '/***'}`,
    )
    .replaceAll(options, '$1***')
    .replaceAll(logins, '$1***')
    .replaceAll(authorization, '$1***')
    .replaceAll(/\*{3}[* ]*\*|\*+( \*+)+/g, '***');
};

/** The path of a webhook or an ntfy topic is a secret, because it is enough to send messages. */
const urls = /\b(https?:\/\/)(?:([^\s/@"'<>]+)@)?([^\s/"'<>]+)(\/?[^\s"'<>]*)/g;

const loopback = /^(127\.|localhost\b|\[::1\])/;

/** Options in lists of processes: `fence_x --password VALUE`, `pcs … -p VALUE`. */
const options = /(\s--?(?:[\w-]*(?:pass\w*|secret|token|key|community)|p)\s+)(?!-)\S+/gi;

/** Fields with logins for providers of rented servers: `consumer_key: VALUE`. `token` is a time in corosync.conf, too. */
const logins = new RegExp(
  `(\\b(?:${Object.values(providerKinds)
    .flatMap(({ secrets }) => Object.keys(secrets))
    .filter((name) => name !== 'user' && name !== 'token')
    .join('|')})["']?\\s*[:=]\\s*["']?)(?![{*])[^\\s"',}]+`,
  'g',
);

const authorization = /\b((?:Bearer|Basic)\s+)[\w.~+/=-]{8,}/g;

const askNodes = async (
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<{ readonly texts: ReadonlyMap<string, string>; readonly cibs: ReadonlyMap<string, Cib> }> => {
  await using open = await openHosts(config, context);
  const texts = new Map<string, string>();
  const cibs = new Map<string, Cib>();
  await Promise.all(
    [...open.hosts].flatMap(([node, host]) => [
      ...Object.entries({ ...questions, 'packages.txt': versionsOf(config), ...journalsOf(config) }).map(
        async ([name, argv]) => {
          const { stdout, stderr } = await host.run(withTimeout(command(...argv), 30_000), { signal: context.signal });
          texts.set(`${node}/${name}`, `${stdout}${stderr}`);
        },
      ),
      (async () => {
        const { cib } = parseCib(cibInForce.read(await host.run(cibInForce.ask, { signal: context.signal })));
        // Secrets can't be removed from an unreadable CIB, so it is omitted.
        if (cib === undefined) texts.set(`${node}/cib.xml`, '');
        else cibs.set(`${node}/cib.xml`, cib);
      })(),
    ]),
  );
  const unreachable = open.failures.map(({ host, reason, detail }) => `${host}: ${reason} ${detail}\n`).join('');
  if (unreachable !== '') texts.set('unreachable.txt', unreachable);
  return { texts, cibs };
};
