/** Tests new configurations with Corosync and the servers before they are written, so that a rejected one never becomes active. */
import { posix } from 'node:path';
import { type Command, scratchFolder, script, withStdin } from '../command/command.ts';
import { secret } from '../command/secret.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import { corosyncConfFile } from '../facts/corosync.ts';
import type { ConfiguredKind } from '../subjects/service-kind.ts';
import type { Element, FileElement, LinkElement, ServerCertificateElement } from './element.ts';
import type { Change } from './element-kind.ts';
import { readerOf } from './servers/server-reload.ts';
import { findProgram, startedProgram } from './servers/started-program.ts';
import type { State } from './state.ts';
import type { Step } from './step.ts';

/** Reads the text on stdin. corosync(8): -t tests a configuration. If the cluster has no key yet, any other key is used for the test. */
const readByCorosync = `umask 077
${scratchFolder('dir')}
conf=$dir/corosync.conf
cat >"$conf"
if [ ! -e /etc/corosync/authkey ] && ! grep -q '^[[:space:]]*keyfile' "$conf"; then
  head -c 2048 /dev/urandom >"$dir/authkey"
  printf 'totem {\\n  keyfile: %s\\n}\\n' "$dir/authkey" >>"$conf"
fi
corosync -t -c "$conf" >"$dir/output" 2>&1 && exit 0
sed -e "s#$dir/#/etc/corosync/#g" -e 's/^.*\\] //' -e '/exiting with status/d' "$dir/output" >&2
exit 1`;

/**
 * $1 is the folder of a server's configuration, $2 the command line that tests it. Then come groups of three: `file`, `link` or `server-certificate`, the path,
 * and a link's target ('' means none). On stdin comes a line for each file with its content in base64. A copy of the folder replaces the real one only for this
 * command. If root in a container may not do this, only the test after writing remains. Certificates are created later, so the test uses any certificate.
 */
const readByServer = `etc=$1 test=$2
shift 2
[ -d "$etc" ] || exit 0
umask 077
${scratchFolder('dir')}
cp -a "$etc/." "$dir" || exit 1
while [ $# -gt 0 ]; do
  to=$dir/\${2#"$etc/"}
  [ "$1" = server-certificate ] || rm -f -- "$to"
  case $1 in
    server-certificate) [ -s "$to" ] || { mkdir -p -- "\${to%/*}" && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \\
      -subj /CN=relais -keyout "$to" -out "$to" 2>/dev/null; } || exit 0 ;;
    file) mkdir -p -- "\${to%/*}" && read -r text && printf %s "$text" | base64 -d >"$to" ;;
    link) [ -z "$3" ] || ln -s -- "$3" "$to" ;;
  esac
  shift 3
done
# apache2ctl makes /run/apache2, where www-data needs the sockets of mod_cgid and mod_wsgi.
umask 022
unshare --mount true 2>/dev/null || exit 0
unshare --mount sh -c 'mount --bind "$1" "$2" || exit 0; eval "$3"' relais "$dir" "$etc" "$test" >&2`;

/** In an error message, a server names a file by its link or by its own path. */
export const sourcesOf = (elements: readonly Element[]): Readonly<Record<string, string>> => {
  const own = new Map(
    elements.flatMap((element) =>
      element.kind === 'file' && element.source !== undefined ? [[element.path, element.source] as const] : [],
    ),
  );
  const links = elements.flatMap((element) => {
    if (element.kind !== 'link') return [];
    const source = own.get(posix.resolve(posix.dirname(element.path), element.target));
    return source === undefined ? [] : [[element.path, source] as const];
  });
  return Object.fromEntries([...own, ...links]);
};

/**
 * @param elements changed files and links of the server, and its certificates. They may contain a key.
 * @param gone paths that the test leaves out
 */
export const testAsPlanned = (
  { configuration }: ConfiguredKind,
  elements: readonly Element[],
  gone: readonly string[] = [],
): Command => {
  const changed = elements.filter((element): element is FileElement | LinkElement | ServerCertificateElement =>
    ['file', 'link', 'server-certificate'].includes(element.kind),
  );
  const words = [
    ...changed.flatMap((element) => [element.kind, element.path, element.kind === 'link' ? element.target : '']),
    ...gone.flatMap((path) => ['link', path, '']),
  ];
  const texts = changed.flatMap((element) => (element.kind === 'file' ? [plainTextOf(element)] : []));
  const lines = texts.map((text) => `${Buffer.from(text).toString('base64')}\n`).join('');
  return withStdin(script(readByServer, configuration.folder, configuration.test, ...words), secret(lines));
};

const plainTextOf = ({ content }: FileElement): string => {
  if (typeof content === 'string') return content;
  return content.kind === 'secret' ? content.reveal() : '';
};

/** @param gone removals, which come last: until then a server has its former files and the new ones. Both configurations are tested. */
export const stagedSteps = (
  config: ClusterConfig,
  desired: State,
  changes: readonly Change[],
  gone: readonly Change[] = [],
): readonly Step[] => {
  const steps = changes.flatMap((change) => change.steps);
  const changed = new Set(steps.map(({ id }) => id));
  return [...desired.nodes].flatMap(([node, elements]) => {
    const touched = [...elements].flatMap(([id, element]) => (changed.has(`${node}/${id}`) ? [element] : []));
    const actions = steps.flatMap((each) => (each.node === node ? [each.action] : []));
    const step = (what: string, origin: Place, ...commands: readonly Command[]): Step => ({
      id: `${node}/${what} staged`,
      node,
      wave: 'stage',
      title: `test ${what} before it is written`,
      action: { kind: 'run', commands },
      origin,
    });
    const conf = actions.find((action) => action.kind === 'write' && action.path === corosyncConfFile);
    const ofServers = Map.groupBy(touched, readerOf);
    const programs = touched.flatMap((element) => {
      // Only for the admin's own unit files, because programs of relais are installed together with theirs.
      const isOwn = element.kind === 'file' && element.of === 'systemd' && element.source !== undefined;
      const program = isOwn && startedProgram(plainTextOf(element));
      return program
        ? [step(`the program of ${posix.basename(element.path)}`, element.origin, findProgram(program))]
        : [];
    });
    return [
      ...programs,
      ...(conf?.kind === 'write'
        ? [step('corosync.conf', corosyncPlace(config), withStdin(script(readByCorosync), conf.content))]
        : []),
      ...[...ofServers].flatMap(([kind, read]) => {
        if (kind === undefined) return [];
        const planned = [...read, ...certificatesOf(elements, kind)];
        const former = formerFiles(node, kind, gone);
        const tests = [[], ...(former.length === 0 ? [] : [former])].map((left) => testAsPlanned(kind, planned, left));
        const of = step(`${kind.title}'s configuration`, serverPlace(config, kind), ...tests);
        return [{ ...of, sources: sourcesOf([...elements.values()]) }];
      }),
    ];
  });
};

/** Files and links of a server that the apply deletes. A block loses only some lines. */
const formerFiles = (node: string, { configuration }: ConfiguredKind, gone: readonly Change[]): readonly string[] =>
  gone
    .flatMap(({ steps }) => steps)
    .filter((step) => step.node === node && !step.id.startsWith(`${node}/block `))
    .flatMap(({ backupTargets = [] }) => backupTargets)
    .flatMap((target) =>
      target.kind === 'path' && target.path.startsWith(`${configuration.folder}/`) ? [target.path] : [],
    );

const certificatesOf = (elements: ReadonlyMap<string, Element>, kind: ConfiguredKind): readonly Element[] =>
  [...elements.values()].filter((element) => element.kind === 'server-certificate' && readerOf(element) === kind);

/** Mistakes are more often in the admin's settings under corosync: than in those of relais. */
const corosyncPlace = ({ file, pacemaker, failover }: ClusterConfig): Place =>
  pacemaker?.corosync === undefined
    ? failover.place
    : { file, line: pacemaker.corosync.lineOf(['corosync']), column: 1 };

const serverPlace = ({ services, place }: ClusterConfig, { name }: ConfiguredKind): Place =>
  services.find(({ server }) => server?.kind === name)?.server?.place ?? place;
