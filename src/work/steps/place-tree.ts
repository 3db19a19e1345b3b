/** Unpacks a site's new content next to the old versions. It is served only when it is complete. */

import { withTimeout } from '../../command/command.ts';
import { type Diagnostic, fault, note } from '../../diagnostic/diagnostic.ts';
import { FolderChanged } from '../../hosts/folder-content.ts';
import { placeContent } from '../../plan/elements/site-content.ts';
import type { Step, TreeAction } from '../../plan/step.ts';
import { hostOf, type StepContext, stepFailed } from './step-context.ts';

/** Enough for a large site on a slow connection. */
const timeoutMs = 30 * 60_000;

export const placeTree = async (
  step: Step,
  action: TreeAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  try {
    const answer = await hostOf(step, context).run(
      withTimeout(placeContent(action.link, action.digest, action), timeoutMs),
      { signal: context.signal, input: context.archiveOf(action.root) },
    );
    if (answer.exitCode !== 0)
      return stepFailed(
        step,
        answer,
        `Check the free disk space of /srv on ${step.node}, then run relais apply again.`,
      );
    for (const notice of changedByOthers(step, action, answer.stdout)) context.onNotice(notice);
    return undefined;
  } catch (error) {
    if (!(error instanceof FolderChanged)) throw error;
    return fault('apply/folder-changed', {
      message: `${step.node}: could not ${step.title}: ${action.root} changed while it was being copied (${error.message}). Visitors still get the old version.`,
      remedy: 'Run relais apply again when nobody is changing the folder.',
      host: step.node,
      place: step.origin,
    });
  }
};

/** Reports files that were changed both on the node and in the admin's folder. The newer file is served. */
const changedByOthers = (step: Step, { link, root }: TreeAction, output: string): readonly Diagnostic[] => {
  const named = (word: string): readonly string[] =>
    [...output.matchAll(new RegExp(`^${word} (.+)$`, 'gm'))].map(([, path = '']) => path);
  const [stay, kept] = [named('stays'), named('kept')];
  const about = { host: step.node, place: step.origin };
  const live = link.replace(/current$/, 'live');
  return [
    ...(stay.length === 0
      ? []
      : [
          note('apply/newer-file-stays', {
            ...about,
            message: `${step.node}: ${some(stay)} in ${live} ${stay.length === 1 ? 'is' : 'are'} newer than in ${root}, so ${stay.length === 1 ? 'it was' : 'they were'} not replaced.`,
            remedy: `To use your ${stay.length === 1 ? 'version' : 'versions'}, delete the ${stay.length === 1 ? 'file' : 'files'} there, save yours again, and run relais apply.`,
          }),
        ]),
    ...(kept.length === 0
      ? []
      : [
          note('apply/changed-file-kept', {
            ...about,
            message: `${step.node}: ${kept.length === 1 ? 'a file' : `${kept.length} files`} in ${live} had been changed there. Your newer ${kept.length === 1 ? 'version has' : 'versions have'} replaced ${kept.length === 1 ? 'it' : 'them'}.`,
            remedy: `The old ${kept.length === 1 ? 'version is' : 'versions are'} in ${some(kept)}.`,
          }),
        ]),
  ];
};

const some = (paths: readonly string[]): string =>
  `${paths.slice(0, 3).join(', ')}${paths.length > 3 ? ` and ${paths.length - 3} more` : ''}`;
