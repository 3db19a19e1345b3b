/** Objects that relais has made on a node, and that it removes when they are no longer needed. */

import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { kindNamed } from '../../config/servers.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { settingsIn } from '../../formats/corosync/diff-corosync-conf.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import { isAgentFile } from '../../subjects/agent-files.ts';
import { type Element, type FileElement, type NodePackageElement, sha256Of } from '../element.ts';

/** Enough data to find the object again, and to know which program must be reloaded after its removal. */
export type Made =
  | { readonly kind: 'file'; readonly path: string; readonly of: FileElement['of'] }
  | { readonly kind: 'link'; readonly path: string; readonly target: string; readonly of: string }
  | { readonly kind: 'tree'; readonly link: string; readonly service: string }
  | { readonly kind: 'block'; readonly path: string; readonly label: string };

/** Returns undefined for elements that stay: packages, units, the clock, the cluster's own files, and links that others may use. */
export const madeOf = (element: Element): Made | undefined => {
  switch (element.kind) {
    case 'file':
      return element.of === 'corosync' ? undefined : { kind: 'file', path: element.path, of: element.of };
    case 'link':
      return element.target === '' || element.keep === 'always'
        ? undefined
        : { kind: 'link', path: element.path, target: element.target, of: element.of };
    case 'tree':
      return { kind: 'tree', link: element.link, service: element.service };
    case 'block':
      return { kind: 'block', path: element.path, label: element.label };
    default:
      return undefined;
  }
};

/** Returns the element, so that its kind can query it. */
export const elementOf = (made: Made, node: string, origin: Place): Element => {
  switch (made.kind) {
    case 'file':
      return { ...made, node, origin, content: { kind: 'digest', sha256: '' }, mode: 0, owner: '' };
    case 'link':
      return { ...made, node, origin };
    case 'tree':
      return { ...made, node, origin, digest: '', root: '' };
    case 'block':
      return { ...made, node, origin, lines: [] };
  }
};

/** Returns undefined for data that relais cannot have written, so that a manipulated record cannot remove anything. */
export const readMade = (value: unknown): Made | undefined => {
  const { kind, path, of, target, link, label, service } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (kind === 'file' && isReader(of) && isIn(path, '/')) {
    const isOurs = of === 'agent' ? isAgentFile(path) : path.startsWith('/etc/');
    if (isOurs || path.startsWith('/usr/local/lib/relais/')) return { kind, path, of };
  }
  if (kind === 'link' && isReader(of) && isIn(path, '/etc/') && typeof target === 'string')
    return { kind, path, target, of };
  if (kind === 'tree' && isIn(link, '/srv/relais/') && /^\/srv\/relais\/[^/]+\/current$/.test(link)) {
    return { kind, link, service: typeof service === 'string' ? service : '' };
  }
  if (kind === 'block' && isIn(path, '/etc/') && typeof label === 'string' && !/[\r\n]/.test(label)) {
    return { kind, path, label };
  }
  return undefined;
};

const isReader = (of: unknown): of is string =>
  typeof of === 'string' && (['corosync', 'systemd', 'agent', 'fencing'].includes(of) || kindNamed(of) !== undefined);

const isIn = (path: unknown, folder: string): path is string =>
  typeof path === 'string' && path.startsWith(folder) && posix.normalize(path) === path && !path.includes('\0');

/** Returns a digest of an element. Equal desired and observed elements have the same digest. */
export const elementDigest = (element: Element): string =>
  createHash('sha256')
    .update(JSON.stringify(essentials(element)))
    .digest('hex');

/** Returns each program that a node lacks or has in another form, with what it has. */
export const changedPrograms = (
  { programs }: NodePackageElement,
  actual: NodePackageElement | undefined,
): readonly (readonly [desired: FileElement, seen: FileElement | undefined])[] =>
  programs.flatMap((desired) => {
    const seen = actual?.programs.find(({ path }) => path === desired.path);
    return seen !== undefined && elementDigest(seen) === elementDigest(desired) ? [] : [[desired, seen] as const];
  });

const essentials = (element: Element): readonly unknown[] => {
  switch (element.kind) {
    case 'packages':
      return [element.kind, element.names.toSorted()];
    case 'file':
      return [element.kind, element.path, contentOf(element), element.mode, element.owner];
    case 'link':
      return [element.kind, element.path, element.target];
    case 'block':
      return [element.kind, element.path, element.label, element.lines];
    case 'unit':
      return [element.kind, element.unit, element.enabled, element.active];
    case 'authkey':
      return [element.kind, element.sha256, element.mode, element.owner];
    case 'certificate':
      return [element.kind, element.authority, element.cluster];
    case 'tree':
      return [element.kind, element.link, element.digest];
    case 'shared':
      return [element.kind, element.folder, element.purpose];
    case 'server-certificate':
      return [element.kind, element.path, element.line];
    case 'firewall':
      return [element.kind, element.openings.map(({ protocol, ports, from }) => [protocol, ports, from])];
    case 'node-package':
      return [element.kind, element.digest];
    case 'clock':
      return [element.kind, element.service];
    case 'copied-folders':
      return [element.kind, element.folders, element.peers];
    case 'database':
      return [element.kind, element.engine];
    case 'program':
      return [element.kind, element.program, element.lacks ?? []];
    case 'migration':
      return [element.kind, element.id, element.version];
    case 'cron-lines':
      return [element.kind, element.lines];
    case 'site-users':
    case 'sizes':
      return [element.kind];
    case 'stack':
      return [element.kind, element.service, element.images, element.owner];
    case 'volume':
      return [element.kind, element.name];
    case 'bound-folders':
      return [element.kind, element.folders];
  }
};

/** Ignores comments in corosync.conf. */
const contentOf = ({ of, content }: FileElement): unknown => {
  const { conf } = of === 'corosync' && typeof content === 'string' ? parseCorosyncConf(content) : {};
  return conf === undefined ? sha256Of(content) : settingsIn(conf);
};
