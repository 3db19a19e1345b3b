/** Findings about what differs from the record of the last apply: what the next failure or reboot needs is a warning, all else a note. */
import { type Diagnostic, note, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { corosyncConfFile } from '../../../facts/corosync.ts';
import type { CibChange } from '../../../formats/cib/diff/diff-configuration.ts';
import type { Configuration } from '../../../formats/cib/model/cib.ts';
import { parsePacemakerVersion } from '../../../formats/cib/version/pacemaker-version.ts';
import { propertyOf } from '../../../pacemaker/settings.ts';
import { inClusterWords } from '../../../plan/live-cib.ts';
import { type Applied, appliedConfiguration, cibDrift } from '../../../plan/record/applied.ts';
import { elementDigest } from '../../../plan/record/made.ts';
import type { Find } from '../judged.ts';
import type { NodeAnswers } from '../observed.ts';
import type { ChangedFile } from '../queries/node.ts';

type Reached = Extract<NodeAnswers, { readonly kind: 'reached' }>;

/** Services continue without these, until a node fails or boots. */
export const changedAndNeeded: Find = ({ config, answers }, { workUnderWay }) =>
  config.nodes.flatMap(({ name, place }) => {
    const answer = answers.get(name);
    if (answer?.kind !== 'reached' || isChanging(answer) || workUnderWay !== undefined) return [];
    const files = changedOn(name, answer, place).filter((file) => isNeeded(file, answer.applied));
    const changes = [...(answer.byHand?.(answer.applied) ?? []), ...files.map(pathText)];
    if (changes.length === 0) return [];
    return [
      warning('status/changed-by-hand', {
        place,
        host: name,
        message: `Somebody has changed on ${name} what the next failure or reboot needs: ${changes.map(visible).join('; ')}.`,
        remedy: 'To restore it: relais apply. To see the difference before: relais plan.',
      }),
    ];
  });

/** Other files. The services still run, but their next start may fail. */
export const changedFiles: Find = ({ config, answers }) =>
  config.nodes.flatMap(({ name, place }) => {
    const answer = answers.get(name);
    if (answer?.kind !== 'reached' || isChanging(answer)) return [];
    const files = changedOn(name, answer, place).filter((file) => !isNeeded(file, answer.applied));
    if (files.length === 0) return [];
    return [
      note('status/file-changed', {
        place,
        host: name,
        message: `Changed on ${name} since the last finished apply: ${files.map(pathText).join(', ')}.`,
        remedy: `To see the difference: relais plan. To restore it: relais apply.\nNo other node gets this change, and the next apply ends it. To keep it, make it in ${config.file}, or in the site's conf: file next to that.`,
      }),
    ];
  });

/** A running apply writes its record last. */
const isChanging = ({ lastApply }: Reached): boolean => lastApply?.underWay === 'yes';

export const changedOn = (node: string, { changedOnDisk }: Reached, origin: Place): readonly ChangedFile[] =>
  changedOnDisk.filter(({ path, digest, now }) => {
    const of = path === corosyncConfFile ? 'corosync' : '';
    const element = { kind: 'file', node, origin, of, path } as const;
    return now === undefined || elementDigest({ ...element, ...now }) !== digest;
  });

/** Deleted files, and those of the cluster: its configuration, agents, health checks, units and other programs. Servers read the others. */
const isNeeded = ({ path, now }: ChangedFile, applied: Applied | undefined): boolean => {
  if (now === undefined || path === corosyncConfFile) return true;
  const made = applied?.made[`file ${path}`];
  return made?.kind === 'file' && ['systemd', 'agent', 'fencing'].includes(made.of);
};

const pathText = ({ path, now }: ChangedFile): string => (now === undefined ? `${path} (deleted)` : path);

/** Objects of the CIB that changed since the last apply. Without a resource or its checks, the next failure may go unnoticed. */
export const changedCib: Find = ({ config, answers }, { viewOf, live }): readonly Diagnostic[] => {
  const answer = viewOf === undefined ? undefined : answers.get(viewOf);
  if (answer?.kind !== 'reached' || isChanging(answer)) return [];
  const applied = appliedConfiguration(answer.applied);
  if (applied === undefined || live === undefined) return [];
  const words = inWordsOf(live);
  const changes = cibDrift(words(applied), words(live), config.pacemaker?.unstated);
  if (changes.length === 0) return [];
  const report = changes.some(isOfResource) ? warning : note;
  return [
    report('status/cib-changed', {
      place: config.place,
      message: `Changed in the CIB since the last finished apply: ${changes.map(changeText).join(', ')}.`,
      remedy:
        'To see the difference: relais plan. To restore it: relais apply. To keep the change, write it into the file.',
    }),
  ];
};

/** `change` is what would undo the difference: `add` means that the object was deleted, `remove` that it is new. */
const isOfResource = ({ what, change }: CibChange): boolean =>
  change !== 'remove' && ['primitive', 'group', 'clone', 'alert'].includes(what);

/** Pacemaker may have been upgraded since the last apply, so both sides are written for the running version. */
const inWordsOf = (live: Configuration): ((configuration: Configuration) => Configuration) => {
  const version = parsePacemakerVersion(propertyOf(live, 'dc-version') ?? '');
  return inClusterWords(new Map([['', version === undefined ? {} : { pacemaker: { version, state: 'installed' } }]]));
};

const changeText = ({ what, id, change }: CibChange): string =>
  visible(`${what} ${id}${{ add: ' (deleted)', remove: ' (new)', change: '' }[change]}`);
