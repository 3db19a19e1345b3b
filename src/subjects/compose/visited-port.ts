/** Chooses the port of a stack at which visitors get pages. */

import { type Diagnostic, note } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { unlessAccepted } from './accepted.ts';
import type { Front } from './compose-schema.ts';
import { allPorts, portsOf, portText, rangesText, unnumberedPorts } from './container-options.ts';
import { listOf, pairsOf, scalar } from './fields.ts';
import { isDatabaseImage } from './images.ts';
import { withoutSite } from './own-proxy.ts';
import type { Reading, ServiceRead } from './reading.ts';
import type { Container, Port } from './stack.ts';

/** ssh, mail, DNS, and databases. */
const withoutPage = [22, 2222, 25, 1025, 53, 110, 143, 465, 587, 993, 3306, 5432, 6379];

const isSecured = ({ target }: Port): boolean => target % 1000 === 443;

const mayHavePage = ({ protocol, target }: Port): boolean => protocol === 'tcp' && !withoutPage.includes(target);

/** Prefers a port that visitors reach, then the usual ones of the web, then one without TLS. */
export const pageOf = (ports: readonly Port[]): string | undefined => {
  const rankOf = (port: Port): number =>
    4 * Number(port.ip !== '') + 2 * Number(![80, 443].includes(port.published)) + Number(isSecured(port));
  const [port] = ports.filter(mayHavePage).toSorted((a, b) => rankOf(a) - rankOf(b));
  return port && `${isSecured(port) ? 'https' : 'http'}://127.0.0.1:${port.published}/`;
};

export interface Fronted {
  /** They publish one port, which only the web server reaches. */
  readonly containers: readonly Container[];
  /** For the plan. */
  readonly lines: readonly string[];
  /** Name the ports of compose.yaml that are no longer published. */
  readonly notes: readonly Diagnostic[];
}

export const behindFront = (containers: readonly Container[], front: Front, reading: Reading): Fronted => {
  const { further = [] } = front;
  checkPublished(containers, further, reading);
  const isFurther = (port: Port): boolean => further.some((each) => each.port === portText(port));
  const rest = containers.map((each) => ({ ...each, ports: each.ports.filter((port) => !isFurther(port)) }));
  const chosen = chooseTarget(rest.some(({ ports }) => ports.some(mayHavePage)) ? rest : containers, front, reading);
  if (chosen === undefined) return { containers, lines: [], notes: [] };
  const { name, target } = chosen;
  const visited: Port = { ip: '127.0.0.1', published: front.port, target, protocol: 'tcp' };
  const notes = rest.flatMap((each) => {
    const closed = each.ports.filter(
      (port) => each.name !== name || !(isSecured(port) || (port.target === target && port.protocol === 'tcp')),
    );
    if (closed.length === 0) return [];
    return note('compose/port-closed', {
      place: reading.compose.placeOf('services', each.name, 'ports'),
      message: `Port ${rangesText(closed)} of ${each.name} is not published: visitors reach only ${front.site}.`,
      remedy: `To open it for everybody, write under compose: ports: [${[...further.map(({ port }) => port), ...closed.slice(0, 5).map(portText)].join(', ')}]`,
    });
  });
  const fronted = containers.map((each): Container => {
    const own = new Map(each.ports.filter(isFurther).map((port) => [portText(port), { ...port, ip: '' }]));
    return { ...each, ports: each.name === name ? [visited] : [], ...(own.size > 0 && { further: [...own.values()] }) };
  });
  return {
    containers: fronted,
    lines: [
      `${front.site}: visitors get port ${target} of ${name}`,
      ...fronted.flatMap((each) =>
        (each.further ?? []).map(
          (port) => `port ${portText(port)}: everybody gets port ${port.target} of ${each.name}`,
        ),
      ),
    ],
    notes: [...notes, ...(isSecured(visited) ? withTls(chosen, reading) : [])],
  };
};

/** Exactly one container has to publish each further port. */
const checkPublished = (containers: readonly Container[], further: Front['further'], { refuse }: Reading): void => {
  const all = containers.flatMap(({ name, ports }) => ports.map((port) => ({ ...port, name })));
  for (const { port, place } of further ?? []) {
    const [number, protocol = 'tcp'] = port.split('/');
    const targets = [...new Set(all.filter((each) => portText(each) === port).map(textOf))];
    if (targets.length > 1)
      refuse('port-taken', `Port ${port} leads to ${targets.join(' and ')}.`, 'Remove one in compose.yaml.', place);
    if (targets.length > 0) continue;
    const meant = all.find((each) => String(each.protocol === protocol ? each.target : each.published) === number);
    const remedy = meant
      ? `Write the port that ${meant.name} publishes: ${portText(meant)}`
      : `Add it to an application in compose.yaml: ports: ["${number}:${port}"]`;
    refuse('no-such-port', `No container of compose.yaml publishes port ${port}.`, remedy, place);
  }
};

const toPlainPort =
  'Name a port with plain http, of this service or of the program behind it. Write under compose: port: SERVICE:PORT';

/** Some programs speak plain http at 8443. The admin's own `conf:` may speak https, and has `published:`. */
const withTls = ({ name, target }: Target, reading: Reading): readonly Diagnostic[] =>
  unlessAccepted(reading, 'https-port', name, {
    severity: target === 443 && reading.wishes.front?.port === reading.wishes.front?.portOfName ? 'error' : 'warning',
    place: reading.compose.placeOf('services', name, 'ports'),
    message: `Port ${target} of ${name} is usually for HTTPS, but the web server speaks plain http to it.`,
    remedy: toPlainPort,
    otherwise: 'If they do understand each other',
  });

interface Target {
  readonly name: string;
  /** The port inside of that container. */
  readonly target: number;
}

type Published = Port & Target;

const textOf = ({ name, target }: Target): string => `${name}:${target}`;

const forAdmins = /adminer|phpmyadmin|pgadmin|pgweb|mongo-express|mail(pit|hog|catcher)|flower|portainer/;

/** Returns SERVICE:PORT if labels for Traefik name one port, and the file does not publish just that one. @throws BadText */
export const labelledPort = (programs: readonly ServiceRead[]): string | undefined => {
  const forVisitors = programs.filter(({ reference }) => !forAdmins.test(reference));
  const [labelled, ...others] = new Set(
    forVisitors.flatMap(({ name, fields }) =>
      pairsOf(fields.labels)
        .filter(([label]) => /^traefik\.(http\.services\.[^.]+\.loadbalancer\.server\.)?port$/i.test(label))
        .map(([, port]) => `${name}:${port}`),
    ),
  );
  const published = programs.flatMap(({ name, fields }) =>
    portsOf(fields, allPorts).map((port) => textOf({ ...port, name })),
  );
  return others.length === 0 && /:[1-9]\d{0,4}$/.test(labelled ?? '') && published.join() !== labelled
    ? labelled
    : undefined;
};

/** It never guesses among several: the wrong one could be a page for the admin of the database. */
const chooseTarget = (
  containers: readonly Container[],
  { site, target, port: published }: Front,
  { refuse, compose, wishes }: Reading,
): Target | undefined => {
  const names = containers.map(({ name }) => name);
  const isPlain = (port: Port): boolean => mayHavePage(port) && !isSecured(port);
  const numbered = containers.flatMap(({ name, ports }) => ports.map((port) => ({ ...port, name })));
  const unnumbered = names.flatMap((name) =>
    unnumberedPorts(compose.services.get(name) ?? {}).map(
      (port): Published => ({ name, ip: '', published: 0, target: port, protocol: 'tcp' }),
    ),
  );
  const found = (numbered.some(isPlain) ? numbered : unnumbered).filter(isPlain);
  if (target !== undefined) {
    const [name = '', port] = target.split(':');
    const written = { name, target: Number(port) };
    const mistake = mistakeIn(written, names, found);
    if (mistake === undefined) return written;
    const message = `${site} can't get its pages from ${target}: ${mistake.why}.`;
    refuse('no-such-port', message, `Write, for example: port: ${textOf(mistake.meant)}`);
    return undefined;
  }
  const named = found.find((each) => each.published === published);
  if (named !== undefined) return named;
  const choices = [...new Set(found.map(textOf))];
  const exposed = names.flatMap((name) =>
    listOf(compose.services.get(name)?.expose).map((port) => `${name}:${Number.parseInt(scalar(port), 10)}`),
  );
  const isForAdmin = (choice: string): boolean => {
    const { name = '', reference = '' } = containers.find((each) => choice.startsWith(`${each.name}:`)) ?? {};
    return forAdmins.test(reference) || wishes.keep.includes(name) || isDatabaseImage(reference);
  };
  if (choices.length === 1 && (names.length === 1 || !choices.some(isForAdmin))) return found[0];
  if (containers.some(({ reference }) => reference.includes('/nginx-proxy-manager'))) {
    const message = `Nginx Proxy Manager needs its own ports for HTTPS and for its admin, and behind ${site} it gets only one.`;
    refuse('several-ports', message, withoutSite);
    return undefined;
  }
  const example = [...choices, ...exposed].find((choice) => !isForAdmin(choice));
  const secured = numbered.find(isSecured);
  if (example === undefined && secured !== undefined) {
    refuse('no-port', `${textOf(secured)} is a port for HTTPS, and ${site} needs one for http.`, toPlainPort);
    return undefined;
  }
  refuse(
    choices.length === 0 ? 'no-port' : 'several-ports',
    `compose.yaml publishes ${choices.slice(0, 20).join(', ') || 'no port for http'}, so relais does not know which one is for ${site}.`,
    example === undefined
      ? `Find in the manual of the program on which port it listens. Then write under compose: port: ${names[0] ?? 'app'}:PORT`
      : `Write under compose the service and the port on which its program listens, such as: port: ${example}`,
  );
  return undefined;
};

/** A port that compose.yaml does not name may be right: the program may listen there without publishing it. */
const mistakeIn = (
  { name, target }: Target,
  names: readonly string[],
  found: readonly Published[],
): { readonly why: string; readonly meant: Target } | undefined => {
  const isKnown = names.includes(name);
  const container = isKnown ? name : (nearest(name, names) ?? found[0]?.name ?? names[0] ?? 'app');
  const own = found.filter((each) => each.name === container);
  const inner = own.find((each) => each.target === target) ?? own.find((each) => each.published === target);
  const meant = inner ?? own[0] ?? { name: container, target: 8080 };
  if (!isKnown) return { why: `compose.yaml has no container ${name}`, meant };
  if (target > 65_535) return { why: `there is no port ${target}`, meant };
  if (inner === undefined || inner.target === target) return undefined;
  return { why: `${target} is the port that ${name} publishes, not the one inside of it`, meant };
};
