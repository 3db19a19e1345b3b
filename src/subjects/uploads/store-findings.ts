/** Findings of `relais status` about embedded stores in copied folders: see src/node/relais/uploads/stores.py. */
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { folderOf, volumesFolder } from '../../config/stack-names.ts';
import { type Diagnostic, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';

export const unprotectedStores: Find = ({ config, answers }) => {
  const reported = [...answers.values()].flatMap((answer) => (answer.kind === 'reached' ? answer.copies.troubles : []));
  const stores = reported.filter(({ kind }) => kind === 'unprotected');
  return [...Map.groupBy(stores, ({ folders: [folder = ''] }) => folder)].flatMap(([folder, found]) => {
    const service = config.services.find(({ sync = [] }) => sync.includes(folder));
    const kinds = new Map(found.map(({ names: [name = ''] = [], said = '' }) => [name, said]));
    return service === undefined ? [] : judgeFolder(config, service, folder, kinds);
  });
};

const judgeFolder = (
  config: ClusterConfig,
  service: ServiceConfig,
  folder: string,
  kinds: ReadonlyMap<string, string>,
): readonly Diagnostic[] => {
  const answers = Object.entries(service.syncOptions?.find((each) => each.folder === folder)?.stores ?? {});
  const stores = [...kinds].map(([name, kind]) => ({
    ...{ name, kind },
    entry: volumeEntry(config, folder, name) ?? syncEntry(service, folder, name),
    isAccepted: answers.some(
      ([top, answer]) => answer === 'unprotected' && `/${name}/`.startsWith(top.replace(/\/?$/, '/')),
    ),
  }));
  return stores.map(({ name, kind, entry, isAccepted }) => {
    const about = {
      place: entry.place,
      message: `${visible(name === '' ? folder : `${folder}/${name}`)} is a store of ${visible(kind)}, and is not protected: after a takeover it may be damaged, or lack everything since it was last at rest.`,
    };
    if (isAccepted) return note('status/database-in-files', { ...about, remedy: 'Keep regular exports of it.' });
    // All findings of one entry print the same line, so that no remedy undoes another.
    const open = stores.filter((each) => !each.isAccepted && each.entry.start === entry.start);
    const added = open.map((each) => each.entry.key).toSorted();
    const all = { ...Object.fromEntries(added.map((key) => [key, 'unprotected'])), ...entry.fields.stores };
    const remedy = [
      'To protect its data, let the program use MariaDB, PostgreSQL or SQLite.',
      `To accept the risk, export it regularly, and ${entry.start} ${asYaml({ ...entry.fields, stores: all })}`,
      name === ''
        ? 'If its program makes it again when it is missing, move it into a subfolder, and run relais status again.'
        : `If its program makes it again when it is missing, change its answer in that line to ${asYaml(entry.key)}: rebuilt`,
    ].join('\n');
    return warning('status/database-in-files', { ...about, remedy });
  });
};

/** The part of relais.yaml that takes the answer for a store. */
interface Entry {
  readonly place: Place;
  /** The remedy's words before the fields. */
  readonly start: string;
  readonly fields: { readonly stores?: object | undefined; readonly [field: string]: unknown };
  /** The store's key under `stores:`. */
  readonly key: string;
}

const volumeEntry = ({ services, backends }: ClusterConfig, folder: string, name: string): Entry | undefined => {
  const stack = [...services, ...backends].find((each) => volumesFolder(each.name) === folder);
  const compose = stack?.server?.compose;
  const [top, ...below] = name.split('/');
  const volume = Object.keys(compose?.volumes ?? {}).find((key) => folderOf(key, compose) === top);
  if (stack === undefined || volume === undefined) return undefined;
  return {
    place: stack.place,
    start: `replace its entry under volumes: ${asYaml(volume)}:`,
    fields: compose?.volumeOptions?.[volume] ?? {},
    key: `/${below.join('/')}`,
  };
};

const syncEntry = ({ place, syncEntries, syncOptions }: ServiceConfig, folder: string, name: string): Entry => {
  const written = syncEntries?.find((each) => each.folder === folder);
  const { except = [], keepDays, stores } = syncOptions?.find((each) => each.folder === folder) ?? {};
  return {
    place: written?.place ?? place,
    start: `${written === undefined ? 'add this entry once' : 'replace its entry'} under sync: -`,
    fields: {
      folder,
      ...(except.length > 0 && { except }),
      ...(keepDays && { 'keep-deleted': `${keepDays} days` }),
      stores,
    },
    key: `/${name}`,
  };
};

const asYaml = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(asYaml).join(', ')}]`;
  if (typeof value !== 'string') {
    const fields = Object.entries(value ?? {}).map((pair) => pair.map(asYaml).join(': '));
    return `{ ${fields.join(', ')} }`;
  }
  const isPlain = /^(?!(true|false|null)$)(([a-z/]|\.\/)[\w./-]*|\d+ days)$/i.test(value);
  return isPlain ? value : visible(JSON.stringify(value));
};
