/** Decides what stack-isolation.service closes. What the admin's own files use stays open. */

import type * as z from 'zod';
import { runPaths } from '../../../command/run-paths.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { phpUnitsIn } from '../../../config/php-units.ts';
import { volumesFolder } from '../../../config/stack-names.ts';
import type { isolationSettingsSchema } from '../../../contracts/stack-isolation.ts';
import type { ControllerContent } from '../../service-kind.ts';
import { usesPhp } from '../../sizes/users.ts';
import { stacksOf } from '../compose.ts';

export type Settings = Readonly<z.output<typeof isolationSettingsSchema>>;

/** The official images of WordPress and Nextcloud have the same number. */
export const wwwData = 33;

/** Deleted files, snapshots of SQLite, and Syncthing's API. */
const ofReplication = ['/var/lib/relais-files', '/var/lib/relais-offsite-sqlite', runPaths.files];

/** Neither a network nor a gateway, which programs name as their proxy. */
const containerAddress = /(?<![\d.])10\.89\.\d+\.(?!255)[1-9]\d\d?(?!\d|\/\d)/;

export const settingsOf = (config: ClusterConfig, content: Pick<ControllerContent, 'textOf'>): Settings => {
  const all = stacksOf(config);
  const isolated = all.filter(({ isOpen }) => !isOpen);
  const ofNode = textsOfNode(config, content);
  const ofStacks = all.map(({ name, stack }) => ({ who: name, text: stack?.definition.reveal() ?? '' }));
  const exceptions: string[] = [];
  const isNamed = (texts: readonly Text[], pattern: RegExp, effect: string): boolean => {
    const { who, text = '' } = texts.find((each) => pattern.test(each.text)) ?? {};
    if (who !== undefined) exceptions.push(`${effect}, because ${who} names ${pattern.exec(text)?.[0]}`);
    return who !== undefined;
  };
  const closed = isolated.filter(({ name, stack }) => {
    const [top, effect] = [`/srv/volumes(/${name})?`, `the volumes of ${name} stay open`];
    // Root mounts a folder inside for a container, whatever the mode of this one is.
    const mounted = new RegExp(`(?<="from": ")${top}(?=/?")`);
    const used = new RegExp(`${volumesFolder(name)}(?![\\w-])|/srv/volumes(?!/?[\\w-])`);
    const hasVolumes = stack?.isCopied || stack?.isMirrored;
    return hasVolumes && !isNamed(ofNode, used, effect) && !isNamed(ofStacks, mounted, effect);
  });
  const valkeys = isolated.flatMap(({ name, stack }) => {
    const host = stack?.valkey?.host;
    const named = new RegExp(`${host?.replaceAll('.', '\\.')}\\b`);
    return host === undefined || isNamed(ofNode, named, `the Valkey of ${name} stays open`) ? [] : [[name, host]];
  });
  const hasPhp = usesPhp(config) !== 'no';
  // The top of a mirrored volume belongs to root.
  const shared = closed.filter(({ stack }) => hasPhp && stack?.isCopied && stack.owner === wwwData);
  return {
    format: 1,
    stacks: namesOf(all),
    isolated: namesOf(isolated),
    reaching: ofStacks
      .filter((each) => isNamed([each], containerAddress, `${each.who} reaches all containers`))
      .map(({ who }) => who),
    isReachedByNode: isNamed(ofNode, containerAddress, 'the programs of the nodes reach all containers'),
    valkeys: Object.fromEntries(valkeys),
    volumes: namesOf(closed),
    php: hasPhp ? phpUnitsIn(config) : [],
    hidden: shared.length === 0 ? [] : [...namesOf(shared).map(volumesFolder), ...ofReplication],
    connections: limitedStacks(config),
    exceptions,
  };
};

const namesOf = (stacks: readonly { readonly name: string }[]): readonly string[] =>
  stacks.map(({ name }) => name).toSorted();

interface Text {
  readonly who: string;
  readonly text: string;
}

/** Root gets everywhere, so its jobs need no exception. */
const textsOfNode = ({ services, backends }: ClusterConfig, { textOf }: Pick<ControllerContent, 'textOf'>) => {
  const read = (file: string | undefined): string =>
    file === undefined ? '' : textOf(file).replaceAll(/^[ \t]*#.*/gm, '');
  return [
    ...[...services, ...backends].flatMap(({ name, server }): readonly Text[] => [
      { who: name, text: `${read(server?.conf)}\n${read(server?.files?.unit)}` },
      ...(server?.sites ?? []).map((site) => ({ who: site.serverName, text: `${site.proxy}\n${read(site.conf)}` })),
    ]),
    ...services
      .flatMap(({ jobs = [], workers = [] }) => [
        ...jobs,
        ...workers.map(({ name, command }) => ({ ...command, name })),
      ])
      .filter(({ user }) => user !== 'root')
      .map(({ name, run, folder }) => ({ who: name, text: `${run}\n${folder}` })),
  ];
};

/** A stack that has a server for itself keeps all its connections. */
const limitedStacks = (config: ClusterConfig): Settings['connections'] => {
  const hasPrograms =
    usesPhp(config) !== 'no' || [...config.services, ...config.backends].some(({ server }) => server?.kind === 'unit');
  const byEngine = Map.groupBy(stacksOf(config), ({ stack }) => stack?.claims.find(({ engine }) => engine)?.engine);
  return Object.fromEntries(
    [...byEngine].flatMap(([engine, stacks]) => {
      const limited = namesOf(stacks.filter(({ isOpen }) => !isOpen));
      return engine !== undefined && limited.length > 0 && (hasPrograms || stacks.length > 1)
        ? [[engine, limited]]
        : [];
    }),
  );
};
