/** Findings of `relais status` about embedded stores in copied folders: see node/relais_files/stores.py. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { note, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { folderOf, volumesFolder } from '../compose/compose-schema.ts';

export const unprotectedStores: Find = ({ config, answers }) => {
  const reported = [...answers.values()].flatMap((answer) => (answer.kind === 'reached' ? answer.copies.troubles : []));
  const found = reported.flatMap(({ kind, folders: [folder = ''], names: [name = ''] = [], said = '' }) => {
    const service = config.services.find(({ sync = [] }) => sync.includes(folder));
    if (kind !== 'unprotected' || service === undefined) return [];
    const { place, syncOptions = [] } = service;
    const path = name === '' ? folder : `${folder}/${name}`;
    const message = `${visible(path)} is a store of ${visible(said)}, and is not protected: it is copied while it changes, so it may be damaged after a power cut.`;
    const isAccepted = Object.entries(syncOptions.find((each) => each.folder === folder)?.stores ?? {}).some(
      ([top, answer]) => answer === 'unprotected' && `/${name}/`.startsWith(top.replace(/\/?$/, '/')),
    );
    return isAccepted
      ? note('status/database-in-files', { place, message, remedy: 'Keep regular exports of it.' })
      : warning('status/database-in-files', { place, message, remedy: remedyFor(config, folder, name) });
  });
  return [...new Map(found.map((one) => [one.message, one])).values()];
};

const remedyFor = (config: ClusterConfig, folder: string, name: string): string =>
  [
    name === ''
      ? 'If its program makes it again when it is missing, move it into a subfolder, and run relais status again.'
      : `If its program makes it again when it is missing, write ${lineFor(config, folder, name, 'rebuilt')}`,
    'Otherwise let the program use MariaDB, PostgreSQL or SQLite.',
    `To accept the risk, export it regularly, and write ${lineFor(config, folder, name, 'unprotected')}`,
  ].join('\n');

const lineFor = ({ services, backends }: ClusterConfig, folder: string, name: string, answer: string): string => {
  const compose = [...services, ...backends].find((each) => volumesFolder(each.name) === folder)?.server?.compose;
  const [top, ...below] = name.split('/');
  const volume = Object.keys(compose?.volumes ?? {}).find((key) => folderOf(key, compose) === top);
  const field = (inner: string): string => `stores: { ${asKey(`/${inner}`)}: ${answer} }`;
  return volume === undefined
    ? `under sync: - { folder: ${folder}, ${field(name)} }`
    : `under volumes: ${asKey(volume)}: { ${field(below.join('/'))} }`;
};

const asKey = (text: string): string => (/^[\w./-]+$/.test(text) ? text : visible(JSON.stringify(text)));
