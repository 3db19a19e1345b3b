/** Reads the web sites that nginx or Apache already serves on a machine, with their database, for a first relais.yaml. Changes nothing there. */
import { script, withTimeout } from '../command/command.ts';
import { quote } from '../command/quote.ts';
import type { NewFile, NewSite } from '../config/new-file.ts';
import { isWildcard } from '../config/site-names.ts';
import { type Diagnostic, fault, note, warning } from '../diagnostic/diagnostic.ts';
import { readVirtualHost, type VirtualHost } from '../formats/virtual-hosts.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { hostDiagnostic } from '../hosts/host-diagnostic.ts';
import { whyNotCopied } from '../subjects/uploads/folder-rules.ts';
import type { ActionEnvironment } from './action-context.ts';
import { loginTo, openHost } from './open-hosts.ts';

export interface TakenOver extends Pick<NewFile, 'database' | 'sync' | 'packages'> {
  readonly server: 'apache' | 'nginx';
  /** Sites that used only http keep using it. */
  readonly tls: NewFile['tls'];
  readonly sites: readonly NewSite[];
  /** Files to write next to relais.yaml: the text of a virtual host, or a folder as tar.gz. */
  readonly beside: readonly { readonly name: string; readonly content: string | Uint8Array }[];
  /** Remaining manual steps. */
  readonly diagnostics: readonly Diagnostic[];
}

/** @param node that serves the sites. @returns the sites, or why there are none */
export const takeOverSites = async (
  node: { readonly name: string; readonly address: string },
  context: ActionEnvironment,
): Promise<TakenOver | Diagnostic> => {
  const ssh = await loginTo(node.address, context);
  try {
    const host = await openHost(node.name, ssh, context, { signal: context.signal });
    try {
      const found = readFound((await host.run(script(listSites), { signal: context.signal })).stdout);
      const taken = found && (await draftSites(found, host, context.signal));
      return taken === undefined || taken.sites.length === 0 ? nothingServed(node.name) : taken;
    } finally {
      await host.close();
    }
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return hostDiagnostic(error, { place: undefined, target: ssh });
  }
};

/** Prints one line for each site: server, state, text in base64, file. */
const listSites = `for server in nginx apache2; do
  state=$(systemctl is-active $server.service)
  for file in /etc/$server/sites-enabled/*; do
    case $file in */relais-* | */000-0-relais-*) ! ls /etc/$server/conf*/relais.conf >/dev/null 2>&1 || continue ;; esac
    [ ! -f "$file" ] || printf '%s %s %s %s\\n' "$server" "$state" "$(base64 -w0 <"$file")" "$file"
  done
done`;

interface Found {
  readonly server: 'apache' | 'nginx';
  readonly hosts: readonly (VirtualHost & { readonly file: string; readonly text: string })[];
}

/** Chooses the running server when both are installed. */
const readFound = (stdout: string): Found | undefined => {
  const lines = [...stdout.matchAll(/^(nginx|apache2) (\S+) (\S*) (\/.+)$/gm)];
  const chosen = (lines.find(([, , state]) => state === 'active') ?? lines[0])?.[1];
  if (chosen === undefined) return undefined;
  const server = chosen === 'nginx' ? 'nginx' : 'apache';
  const hosts = lines
    .filter(([, each]) => each === chosen)
    .map(([, , , base64 = '', file = '']) => {
      const text = Buffer.from(base64, 'base64').toString();
      return { ...readVirtualHost(server, text), file, text };
    })
    .filter(({ serves }) => serves.kind !== 'nothing');
  return hosts.length === 0 ? undefined : { server, hosts };
};

const draftSites = async ({ server, hosts }: Found, host: Host, signal: AbortSignal): Promise<TakenOver> => {
  const sites: NewSite[] = [];
  const beside: TakenOver['beside'][number][] = [];
  const diagnostics: Diagnostic[] = [];
  const sync: string[] = [];
  const isSecured = hosts.some(({ text }) => /^\s*(ssl_certificate|SSLCertificateFile)\s/im.test(text));
  // The first site answers requests for unknown names, so a site without names comes first.
  for (const { names, serves, file, text } of hosts.toSorted(
    (a, b) => Math.min(a.names.length, 1) - Math.min(b.names.length, 1),
  )) {
    const [name = `${host.name.split('.')[0]?.replaceAll('_', '-')}.internal`, ...others] = names.filter(isName);
    const wildcards = names.filter((each) => isWildcard(each) && isName(each.slice(2)));
    // The file may get tls: auto, which allows no wildcard. The site's own configuration keeps it.
    const needsConf = isSecured && wildcards.length > 0;
    const aliases = [...others, ...wildcards];
    if (sites.some((site) => site.name === name)) continue;
    const replaces = [file];
    if (serves.kind === 'program' && !needsConf) {
      sites.push({ name, aliases, replaces, proxy: serves.url });
      continue;
    }
    const packed = serves.kind === 'folder' && !needsConf ? await packFolder(serves.folder, host, signal) : undefined;
    if (packed === 'Debian’s own page') continue;
    if (packed !== undefined) {
      sites.push({ name, aliases, replaces, root: `./${name}` });
      beside.push({ name, content: packed });
      continue;
    }
    sites.push({ name, replaces, conf: `./${name}.conf` });
    beside.push({ name: `${name}.conf`, content: text });
    const folders = serves.kind === 'folder' ? [serves.folder] : serves.kind === 'own' ? serves.folders : [];
    for (const folder of folders) {
      if (await isWrittenByProgram(folder, host, signal)) sync.push(folder);
      else diagnostics.push(folderOnOneNode(name, folder, host.name));
    }
  }
  return {
    server,
    tls: isSecured ? 'by name' : 'none',
    ...(sync.length > 0 && { sync: [...new Set(sync)], ...(await findProgramNeeds(host, signal)) }),
    sites: withRest(
      sites,
      hosts.map(({ file }) => file),
    ),
    beside,
    diagnostics: [...diagnostics, stillEnabled(host.name)],
  };
};

/** Debian's own page, and further files for a name, are replaced together with the first site. */
const withRest = ([first, ...others]: readonly NewSite[], files: readonly string[]): readonly NewSite[] => {
  if (first === undefined) return [];
  const replaced = [first, ...others].flatMap(({ replaces = [] }) => replaces);
  const rest = files.filter((file) => !replaced.includes(file) && file !== '/etc/nginx/sites-enabled/default');
  return [{ ...first, replaces: [...(first.replaces ?? []), ...rest] }, ...others];
};

const isName = (name: string): boolean => /^[a-z\d][a-z\d.-]*[a-z]$/i.test(name);

/** $1 is a folder. Folders with programs are not copied, because the programs may write into them. */
const pack = `cd -- "$1" || exit 1
case $(ls -A) in
  index.nginx-debian.html) exit 3 ;;
  index.html) ! grep -q 'Apache2 Debian Default Page' index.html || exit 3 ;;
esac
[ -z "$(find . -name '*.php' -print -quit)" ] && [ "$(du -sm . | cut -f1)" -lt 100 ] || exit 1
tar -cz . | base64 -w0`;

/** @returns undefined when the folder is too large, or contains programs */
const packFolder = async (
  folder: string,
  host: Host,
  signal: AbortSignal,
): Promise<Uint8Array | 'Debian’s own page' | undefined> => {
  try {
    const { exitCode, stdout } = await host.run(withTimeout(script(pack, folder), 120_000), { signal });
    if (exitCode === 3) return 'Debian’s own page';
    return exitCode === 0 ? Buffer.from(stdout, 'base64') : undefined;
  } catch (error) {
    if (error instanceof HostError && error.reason === 'output-too-large') return undefined;
    throw error;
  }
};

/** A folder of PHP pages that belongs to the program's user, as WordPress needs it for its uploads, plugins and updates. */
const isWrittenByProgram = async (folder: string, host: Host, signal: AbortSignal): Promise<boolean> => {
  if (whyNotCopied(folder) !== undefined) return false;
  const text = '[ "$(stat -c %u -- "$1")" != 0 ] && [ -n "$(find "$1" -name \'*.php\' -print -quit)" ]';
  return (await host.run(script(text, folder), { signal })).exitCode === 0;
};

/** Prints `database` where MariaDB has databases of somebody's, and a line for each package of PHP that the admin chose. */
const listNeeds = `if systemctl is-active --quiet mariadb; then
  for folder in /var/lib/mysql/*/; do
    case $folder in */mysql/ | */sys/ | */performance_schema/ | */test/ | */lost+found/ | */\\*/) ;; *) echo database; break ;; esac
  done
fi
apt-mark showmanual | sed -nE 's/^(php|libapache2-mod-)/package &/p'`;

const findProgramNeeds = async (host: Host, signal: AbortSignal): Promise<Pick<NewFile, 'database' | 'packages'>> => {
  const lines = (await host.run(script(listNeeds), { signal })).stdout.split('\n');
  const packages = lines.flatMap((line) => /^package ([a-z\d][a-z\d.+-]+)$/.exec(line)?.[1] ?? []);
  return {
    ...(lines.includes('database') && { database: { engine: 'mariadb' } }),
    ...(packages.length > 0 && { packages }),
  };
};

const folderOnOneNode = (site: string, folder: string, node: string): Diagnostic =>
  warning('init/folder-on-one-node', {
    host: node,
    message: `${site} serves ${folder}, which exists only on ${node}. After a failure of ${node}, visitors would get no pages.`,
    remedy: `Before relais apply, copy it to the other nodes. Type on ${node}: rsync -a ${quote(`${folder}/`)} root@NODE:${quote(`${folder}/`)}`,
  });

const stillEnabled = (node: string): Diagnostic =>
  note('init/still-enabled', {
    host: node,
    message: `${node} serves these sites with their old configuration until relais apply.`,
    remedy: 'You need not do anything: the apply disables the files that relais.yaml names under replaces:.',
  });

const nothingServed = (node: string): Diagnostic =>
  fault('init/nothing-served', {
    host: node,
    message: `There is no site of nginx or Apache in sites-enabled on ${node}.`,
    remedy: 'Name the machine that serves the sites now, or choose a folder of pages instead.',
  });
