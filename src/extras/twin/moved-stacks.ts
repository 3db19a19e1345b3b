/** Decides which projects of Docker Compose become stacks: those behind one site of the server's nginx or Apache. */
import path from 'node:path';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { programPorts } from '../../formats/virtual-hosts.ts';
import { printableLine } from '../../hosts/printable.ts';
import type { Container } from './look/data.ts';
import { type MovedSite, movedSites } from './moved-sites.ts';
import type { RunningServer } from './server.ts';

export interface MovedStack {
  /** In relais.yaml, and of its folder next to that. */
  readonly name: string;
  readonly project: string;
  readonly site: string;
  /** The site sends its visitors there. */
  readonly port: number;
  /** On the server. */
  readonly folder: string;
  /** The name of its compose.yaml in that folder. */
  readonly file: string;
  /** Folders of the server into which its containers may write. `relais adopt` copies them. */
  readonly written: readonly string[];
}

interface Sorted {
  readonly moved: readonly MovedStack[];
  /** For all other containers. */
  readonly findings: readonly Diagnostic[];
}

export const sortStacks = (server: RunningServer): Sorted => {
  const sites = movedSites(server, '')?.sites ?? [];
  const projects = Map.groupBy(
    server.containers.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    ({ compose }) => compose?.project ?? '',
  );
  const judged = [...projects].map(([project, containers]) => ({
    containers,
    stack: project === '' ? 'are not from Docker Compose' : stackOf(project, containers, sites),
  }));
  const moved = judged.flatMap(({ stack }) => (typeof stack === 'string' ? [] : [stack]));
  const left = judged.flatMap(({ containers, stack }) =>
    typeof stack === 'string' ? [notMoved(containers, stack)] : [],
  );
  return { moved, findings: [...left, ...(moved.length === 0 ? [] : startingUnits(server))] };
};

const usualFile = /^(docker-)?compose\.ya?ml$/;

/** @returns why not, as the end of a sentence about its containers */
const stackOf = (
  project: string,
  containers: readonly Container[],
  sites: readonly MovedSite[],
): MovedStack | string => {
  const parts = containers.flatMap(({ compose }) => compose ?? []);
  const { folder = '', files = [] } = parts[0] ?? {};
  const [file = '', ...more] = files.map((each) => path.posix.relative(folder, path.posix.resolve(folder, each)));
  if (!parts.some(({ isRunning }) => isRunning)) return 'do not run';
  const isOverride = (name: string): boolean =>
    usualFile.test(file) && /^(docker-)?compose\.override\.ya?ml$/.test(name);
  if (!/^[a-z0-9][a-z0-9_-]{0,62}$/.test(project) || !/^\w[\w.-]*$/.test(file) || !more.every(isOverride))
    return 'were started with several files, or with one outside of their folder';
  const published = new Set(parts.flatMap(({ ports }) => ports));
  const uses = sites.flatMap((site) => programPorts(site.conf).map(({ port }) => ({ site, port: Number(port) })));
  const [use, ...others] = uses.filter(({ port }) => published.has(port));
  if (use === undefined) return 'are behind no site of nginx or Apache';
  if (others.length > 0 || uses.some(({ site, port }) => site === use.site && port !== use.port))
    return 'are behind several sites or ports, or share a site with another program';
  const name = project.replaceAll('_', '-').slice(0, 24);
  const written = [...new Set(parts.flatMap(({ writes }) => writes))];
  return {
    name: name === 'web' ? 'web-stack' : name,
    project,
    site: use.site.name,
    port: use.port,
    folder,
    file,
    written,
  };
};

const notMoved = (containers: readonly Container[], why: string): Diagnostic =>
  warning('twin/containers', {
    message: `relais does not copy these containers and their volumes, because they ${why}: ${printableLine(containers.map(({ name }) => name).join(', '))}.`,
    remedy: 'They stay on this machine. To have them taken over, see docs/containers.md, “A stack that runs already”.',
  });

const startingUnits = ({ units }: RunningServer): readonly Diagnostic[] =>
  units.added
    .filter(({ command, isEnabled }) => isEnabled && /\bdocker[ -]compose\b/.test(command))
    .map(({ name }) =>
      warning('twin/starts-compose', {
        message: `${printableLine(name)} starts Docker Compose. It would do so on both machines, with old or empty data.`,
        remedy: `If it is for a stack in relais.yaml, type on both machines before the apply: systemctl disable ${printableLine(name)}`,
      }),
    );
