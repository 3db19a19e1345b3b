/** Removes objects of relais that are no longer needed on a node, after the services have stopped using them. Manual changes are kept in a copy. */
import { posix } from 'node:path';
import { type Command, script } from '../command/command.ts';
import { addressId } from '../config/address-id.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, note, type Place } from '../diagnostic/diagnostic.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import type { ConfiguredKind } from '../subjects/service-kind.ts';
import type { Element } from './element.ts';
import type { Change } from './element-kind.ts';
import { takeBlockAway } from './elements/block.ts';
import { kindOf } from './elements/element-kind-list.ts';
import { isProgramLink } from './elements/node-package.ts';
import { removeContent } from './elements/site-content.ts';
import { type Staying, siteNames, siteStops } from './gone-sites.ts';
import { primitivesOf } from './impact/parts.ts';
import type { Observed, ObservedNode } from './observed.ts';
import { goneElements } from './record/applied.ts';
import { elementDigest } from './record/made.ts';
import { kindsReading, reloadCommand, reloadImpact, testCommand } from './servers/server-reload.ts';
import type { State } from './state.ts';
import type { BackupTarget, ServiceImpact, Step } from './step.ts';

/** Links are removed before their targets: a site is first disabled, then deleted. */
const order: readonly Element['kind'][] = ['link', 'file', 'block', 'tree'];

/** A timer goes before its service. Otherwise it may start the service again, and systemd cancels the stop. */
const startersFirst = (element: Element): number =>
  element.kind === 'file' && element.path.endsWith('.timer') ? 0 : 1;

/** @param place the line that causes the removal, if nothing else is needed on that node. */
export const goneChanges = (
  node: string,
  desired: ReadonlyMap<string, Element>,
  observed: ObservedNode | undefined,
  staying: Staying,
  place?: Place,
): readonly Change[] =>
  goneElements(node, observed?.applied, desired, place)
    .toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind) || startersFirst(a) - startersFirst(b))
    .flatMap((element) => {
      const id = kindOf(element).id(element);
      const seen = observed?.elements.get(id);
      const last = observed?.applied?.elements[id];
      if (seen === undefined) return [];
      const asItWas = last === undefined || last === elementDigest(seen) || isProgramLink(seen);
      const what = removal(element, seen, asItWas, desired);
      const stops = element.kind === 'file' ? siteStops(element.path, observed?.applied, staying) : undefined;
      return what === undefined ? [] : [goneChange(id, element, what, asItWas, stops)];
    });

const goneChange = (
  id: string,
  { node, origin }: Element,
  what: Removal,
  asItWas: boolean,
  stops: ServiceImpact | undefined,
): Change => ({
  difference: {
    node,
    change: 'remove',
    title: what.title,
    cause: asItWas ? 'new-in-file' : 'both',
    ...(what.kept === undefined ? {} : { detail: [`the current file is kept as ${what.kept}`] }),
    origin,
  },
  steps: [
    {
      id: `${node}/${id}`,
      node,
      wave: 'clean-up',
      title: `delete ${what.title}`,
      action: { kind: 'run', commands: [what.command] },
      backupTargets: what.backupTargets,
      ...(stops !== undefined && { serviceImpact: stops }),
      origin,
    },
  ],
});

interface Removal {
  readonly title: string;
  readonly command: Command;
  readonly backupTargets: readonly BackupTarget[];
  readonly kept?: string;
}

/** Returns nothing if the object is already gone. */
const removal = (
  made: Element,
  seen: Element,
  asItWas: boolean,
  desired: ReadonlyMap<string, Element>,
): Removal | undefined => {
  switch (made.kind) {
    case 'link':
      // A link with another target now belongs to somebody else.
      return seen.kind !== 'link' || seen.target !== made.target
        ? undefined
        : {
            title: made.path,
            command: script('[ "$(readlink -- "$1")" != "$2" ] || rm -f -- "$1"', made.path, made.target),
            backupTargets: [{ kind: 'path', path: made.path }],
          };
    case 'file': {
      const unit = unitOf(made.path);
      const isGone = unit !== undefined && !desired.has(`unit ${unit}`);
      const backupTargets: readonly BackupTarget[] = [
        { kind: 'path', path: made.path },
        ...(isGone && !unit.includes('@') ? [{ kind: 'unit', unit } as const] : []),
      ];
      const first = isGone ? stopUnit : '';
      const then = made.path.startsWith('/etc/systemd/') ? ' && systemctl daemon-reload' : '';
      const about = { title: made.path, backupTargets };
      if (asItWas) return { ...about, command: script(`${first}rm -f -- "$1"${then}`, made.path) };
      const kept = `${made.path}.by-hand`;
      return { ...about, command: script(`${first}mv -f -- "$1" "$2"${then}`, made.path, kept), kept };
    }
    case 'tree': {
      const site = posix.dirname(made.link);
      return {
        title: `content of ${site}`,
        command: removeSite(site),
        backupTargets: [{ kind: 'folder', path: site, keep: 'content' }],
      };
    }
    case 'block':
      return {
        title:
          made.path === '/etc/hosts'
            ? `${made.path} (names of the nodes of ${made.label})`
            : `relais's lines in ${made.path}`,
        command: takeBlockAway(made.path, made.label),
        backupTargets: [{ kind: 'path', path: made.path }],
      };
    default:
      return undefined;
  }
};

/** Returns the unit of a file, such as `relais-certificates.timer`. Undefined for a drop-in, whose unit continues. */
const unitOf = (path: string): string | undefined =>
  /^\/etc\/systemd\/system\/([^/]+\.(service|timer))$/.exec(path)?.[1];

/** Stops the unit, because it would otherwise run until the next boot. For a template, stops all of its instances. */
const stopUnit = `unit=\${1##*/}
systemctl --quiet disable "$unit" 2>/dev/null
case $unit in *@.*) unit=\${unit%@.*}@*.\${unit##*.} ;; esac
systemctl stop "$unit" || exit
`;

/** Deletes the files of relais in the folder of one site. Files that others wrote there stay. The path comes from a record on the node, so it is checked. */
export const removeSite = (folder: string): Command =>
  /^\/srv\/relais\/[^/.][^/]*$/.test(folder)
    ? removeContent(`${folder}/current`)
    : script('echo "relais: $1 is not the folder of a site" >&2; exit 64', folder);

/** @param changes removals from goneChanges. */
export const tidySteps = (config: ClusterConfig, changes: readonly Change[]): readonly Step[] =>
  [
    ...Map.groupBy(
      changes.flatMap((change) => change.steps),
      ({ node }) => node,
    ),
  ].flatMap(([node, steps]) => {
    const content = steps.filter(({ id }) => id.startsWith(`${node}/tree `));
    const rest = steps.filter((step) => !content.includes(step));
    return [
      ...rest,
      ...kindsReading(rest.flatMap(pathsOf)).map((kind) => reloadWithout(config, node, kind)),
      ...content,
    ];
  });

const pathsOf = ({ backupTargets = [] }: Step): readonly string[] =>
  backupTargets.flatMap((target) => (target.kind === 'path' ? [target.path] : []));

/** The ID ends like that of a test, because a rejected configuration must not stay on the disk. */
const reloadWithout = (config: ClusterConfig, node: string, kind: ConfiguredKind): Step => ({
  id: `${node}/${kind.name} test without`,
  node,
  wave: 'clean-up',
  title: `test ${kind.title}'s configuration without them, and reload it gracefully`,
  action: { kind: 'run', commands: [testCommand(kind), reloadCommand(kind)] },
  serviceImpact: reloadImpact(kind),
  origin: config.place,
});

/** Reports packages that are no longer needed. They stay installed. */
export const keptPackages = (desired: State, observed: Observed, gone: readonly Change[]): readonly Diagnostic[] => {
  const nodes = new Set(gone.map(({ difference }) => difference.node));
  const kept = [...nodes].flatMap((node) => {
    const wanted = desired.nodes.get(node)?.get('packages');
    const names = wanted?.kind === 'packages' ? wanted.names : [];
    return (observed.get(node)?.applied?.packages ?? []).flatMap((name) =>
      names.includes(name) ? [] : [name.replace(/\|.*/, '')],
    );
  });
  if (kept.length === 0) return [];
  const names = [...new Set(kept)];
  const [stay, them] = names.length === 1 ? ['stays', 'it'] : ['stay', 'them'];
  return [
    note('plan/packages-stay', {
      message: `${names.join(', ')} ${stay} installed on ${[...nodes].join(', ')}, although the file no longer needs ${them}.`,
      remedy: `To remove ${them} unless another package needs ${them}, type there: apt-mark auto ${names.join(' ')}; apt-get autoremove`,
    }),
  ];
};

/**
 * @param recorded names of services in the nodes' records. @param wanted the desired configuration.
 * @returns also services whose address stays as a resource with the same ID
 */
export const stayingServices = (
  config: ClusterConfig,
  recorded: readonly string[],
  wanted: Configuration | undefined,
): Staying => {
  const primitives = primitivesOf(wanted?.resources ?? []);
  return {
    services: new Set([
      ...config.services.map(({ name }) => name),
      ...recorded.filter((name) => primitives.has(addressId({ name }))),
    ]),
    sites: siteNames(config),
  };
};
