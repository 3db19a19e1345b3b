/** The images and the user that a stack needs on a node, and the steps that copy them to all nodes. */

import { script, withTimeout } from '../../command/command.ts';
import { stackUser } from '../../config/stack-names.ts';
import { Unclear } from '../../facts/answer.ts';
import type { Change, ElementKind } from '../../plan/element-kind.ts';
import type { Compared } from '../compared.ts';
import { stacksOf } from './compose.ts';
import { pinsOf } from './images.ts';
import { lookAtDocker, markChanges, readDockerSeen } from './in-docker.ts';
import type { StackElement } from './stack.ts';

/** sh: prints "PIN ID" for each pinned image of the name $1. */
export const listPins = `! command -v podman >/dev/null || podman images --no-trunc --format '{{.Repository}}:{{.Tag}} {{.ID}}' || exit`;

export const readPins = (text: string, service: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...text.matchAll(/^(\S+) (?:sha256:)?([0-9a-f]{64})$/gm)].flatMap(([, pin = '', id = '']) =>
      pin.startsWith(`${pinsOf(service)}:`) ? [[pin, id]] : [],
    ),
  );

export const stackKind: ElementKind<StackElement> = {
  kind: 'stack',
  question: () => 'which images it has',
  id: ({ service }) => `stack ${service}`,
  query: ({ service, replaces }) => {
    const look = `${listPins}\necho "owner $(id -u "$1" 2>/dev/null)"`;
    const user = stackUser(service);
    return withTimeout(
      replaces === undefined ? script(look, user) : script(`${look}\nshift\n${lookAtDocker}`, user, service, replaces),
      60_000,
    );
  },
  read: ({ stdout }, desired) => {
    const [whole, owner] = /^owner (\d*)$/m.exec(stdout) ?? [];
    if (whole === undefined) throw new Unclear('podman does not list its images');
    const ids = readPins(stdout, desired.service);
    const images = desired.images.filter(({ pin }) => pin in ids);
    const docker = readDockerSeen(stdout);
    return {
      ...desired,
      images,
      ids,
      ...(docker && { docker }),
      owner: desired.owner === undefined || owner === '' ? undefined : Number(owner),
    };
  },
  // The images are compared for all nodes together.
  change: () => undefined,
};

/** Another account may have the same number, such as www-data. Files of an earlier number would become unreadable. */
const makeUser = `if was=$(id -u "$1" 2>/dev/null); then
  echo "$1 has the number $was, and the containers write as $2 now. Stop relais-files@$1, then type on each node:" \\
    "usermod -o -u $2 $1; groupmod -o -g $2 $1; chown -R $2:$2 /srv/volumes/$3 /var/lib/relais-files/$1" >&2
  exit 1
fi
getent group "$1" >/dev/null || groupadd --non-unique --gid "$2" "$1" || exit
useradd --non-unique --uid "$2" --gid "$1" --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin "$1"`;

export const stackChanges = ({ config, desired, actual }: Compared): readonly Change[] => {
  const wanted = [...desired.values()].flatMap((elements) =>
    [...elements.values()].filter((each) => each.kind === 'stack'),
  );
  return [...Map.groupBy(wanted, ({ service }) => service)].flatMap(([service, nodes]) => {
    const [first] = nodes;
    if (first === undefined) return [];
    const { origin } = first;
    const seenOn = (node: string): Partial<StackElement> => {
      const there = actual.get(node)?.get(stackKind.id(first));
      return there?.kind === 'stack' ? there : {};
    };
    const users = nodes
      .filter(({ node, owner }) => owner !== undefined && seenOn(node).owner !== owner)
      .map(({ node, owner }): Change => {
        const title = `the user ${stackUser(service)} (${owner}), who owns the replicated volumes`;
        const action = {
          kind: 'run',
          commands: [script(makeUser, stackUser(service), String(owner), service)],
        } as const;
        return {
          difference: { node, change: 'add', title, origin },
          steps: [{ id: `${node}/user of ${service}`, node, wave: 'stage', title: `make ${title}`, action, origin }],
        };
      });
    const marks = markChanges(first, new Map(nodes.map(({ node }) => [node, seenOn(node).docker])));
    const lacking = first.images.filter(({ pin }) => {
      const ids = new Set(nodes.map(({ node }) => seenOn(node).ids?.[pin]));
      return ids.size > 1 || ids.has(undefined);
    });
    if (lacking.length === 0) return [...marks, ...users];
    const names = lacking.map(({ reference }) => reference).join(', ');
    const isNew = nodes.every(({ node }) => Object.keys(seenOn(node).ids ?? {}).length === 0);
    const lines = isNew
      ? (stacksOf(config).find(({ name }) => name === service)?.stack?.lines ?? [])
      : [`images of ${service}: ${names}`];
    const action = { kind: 'images', service, images: first.images, nodes: nodes.map(({ node }) => node) } as const;
    const step = {
      id: `${first.node}/images of ${service}`,
      node: first.node,
      wave: 'stage',
      title: `copy ${names} to every node`,
      action,
      origin,
    } as const;
    return [
      ...lines.map(
        (title, at): Change => ({
          difference: { node: 'cluster', change: 'add', title, origin },
          steps: at === 0 ? [step] : [],
        }),
      ),
      ...marks,
      ...users,
    ];
  });
};
