/** Gets the files and the version of a moment ready next to the live ones, or refuses that moment. */
import * as z from 'zod';
import { fileWord, quote } from '../../command/quote.ts';
import { migrationRecordSchema } from '../../contracts/migration.ts';
import { comparedSchema as answerOfCompare, aroundSchema, describedSchema } from '../../contracts/site-restore.ts';
import { sitesOf } from '../../subjects/migrations/site-parts.ts';
import { type RestoreRecord, restoreCommand } from '../../subjects/offsite/site-restores.ts';
import { call, callAll, keptFolder, refusal, type SiteNodes, type Stopped } from './site-nodes.ts';

const described = describedSchema.extend({ migrations: migrationRecordSchema.nullable() });
const comparedSchema = answerOfCompare.extend({ past: described, present: described });

type Compared = z.output<typeof comparedSchema>;

export interface PastState extends Compared {
  readonly target: RestoreRecord['target'];
  readonly time: string;
  /** Its folder on each node. */
  readonly copy: string;
  /** In the order of the hosts. */
  readonly onNodes: readonly Compared[];
}

/** @param scratch the folder for what comes from the store */
export const preparePast = async (
  nodes: SiteNodes,
  target: RestoreRecord['target'] | string,
  scratch: string,
): Promise<PastState> => {
  const state =
    typeof target !== 'string' && target.node !== undefined
      ? await openKept(nodes, target)
      : await fetchStored(nodes, typeof target === 'string' ? target : `@${target.at}`, scratch);
  const [why, remedy = ''] = findObstacle(nodes, state) ?? [];
  if (why === undefined) return state;
  throw refusal('site-restore/no-moment', `${nodes.parts.name} can’t go back to ${state.time}: ${why}.`, remedy);
};

const compare = async (nodes: SiteNodes, copy: string) => {
  const onNodes = z.array(comparedSchema).parse(await callAll(nodes, 'compare', copy));
  return { ...comparedSchema.parse(onNodes[nodes.hosts.indexOf(nodes.active)]), copy, onNodes };
};

const openKept = async (nodes: SiteNodes, target: RestoreRecord['target']): Promise<PastState> => {
  const { parts, active, service } = nodes;
  const time = `${new Date(target.at * 1000).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  if (parts.folders.length > 0 && target.node !== active.name)
    throw refusal(
      'site-restore/kept-elsewhere',
      `The files of ${time} are kept on ${target.node}, but ${active.name} serves ${parts.name}.`,
      `Move it first: relais move ${service.name} ${target.node}`,
    );
  return { ...(await compare(nodes, keptFolder(nodes, target.at))), target, time };
};

/** Between two snapshots, the files are known only if both have the same. */
const fetchStored = async (nodes: SiteNodes, when: string, copy: string): Promise<PastState> => {
  const found = aroundSchema.parse(await call(nodes, nodes.active, 'find', when));
  const { at, time, before, after } = found;
  if (before === null) throw notInStore(nodes, found);
  await callAll(nodes, 'fetch', copy, before.id);
  const compared = await compare(nodes, copy);
  const hasChanged = async (): Promise<boolean> =>
    after === null
      ? compared.files.length > 0 || JSON.stringify(compared.past) !== JSON.stringify(compared.present)
      : (await call(nodes, nodes.active, 'changed', copy, before.id, after.id)) !== false;
  if (at !== before.at && (await hasChanged())) throw notInStore(nodes, found);
  return { ...compared, target: { at }, time };
};

const notInStore = (nodes: SiteNodes, { at, time, before, after }: z.output<typeof aroundSchema>): Stopped => {
  const { parts, database, config } = nodes;
  const restore = (one: { readonly time: string }): string =>
    `  ${restoreCommand(parts.name, config)} --to ${quote(one.time)}`;
  const changed = `they changed ${after ? 'between the snapshots around that time' : 'after the last snapshot'}`;
  const why = before ? changed : 'its snapshots begin later';
  return refusal(
    'site-restore/no-moment',
    `The store does not have the files of ${parts.name} as of ${time}: ${why}.`,
    [
      `Take the moment of a snapshot${database ? ', for files and rows' : ''}.`,
      ...(before ? [`${at - before.at} s earlier:`, restore(before)] : []),
      ...(after ? [`${after.at - at} s later, which may have the damage:`, restore(after)] : []),
      ...(before && database
        ? [
            'To get the rows of your time afterwards, if no migration ran in between:',
            `  relais backup restore ${quote(database.name)}${fileWord(config.file)} --engine ${database.engine} --to ${quote(time)}`,
          ]
        : []),
    ].join('\n'),
  );
};

const findObstacle = (
  { parts, database, roots, config }: SiteNodes,
  { past, present, target }: PastState,
): readonly [why: string, remedy: string] | undefined => {
  if (target.node === undefined && past.migrations?.last?.state === 'begun')
    return ['a migration was under way', 'Take a moment before that apply: relais history'];
  if (database?.engine === 'postgresql' && past.user !== present.user)
    return [`its tables belonged to ${past.user}`, 'Apply the site with the user: of that time first.'];
  if (past.version === present.version) return undefined;
  if (parts.stack !== undefined)
    return [
      'its stack had another version, which only an apply brings back',
      'Apply the compose file of that time, with maintenance: yes at the site. Then run the same command again.',
    ];
  const other = sitesOf(config).find((each) => each.parts.name !== parts.name && each.roots[0] === roots[0]);
  return (
    other && [`${other.parts.name} has the same root`, 'Copy that folder, and name the copy as root of this site.']
  );
};
