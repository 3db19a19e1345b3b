/** Saves a plan in a file, and checks later that it is still current. */
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import { configurationDigest, liveCib } from '../plan/live-cib.ts';
import type { Plan } from '../plan/plan.ts';
import {
  type Basis,
  digestOfSecrets,
  type Fingerprint,
  parseSavedPlan,
  plainPlan,
  printSavedPlan,
  type SavedPlan,
  saltedDigest,
  staleness,
} from '../plan/saved-plan.ts';
import { adoptionOf } from '../plan/unmanaged-objects.ts';
import type { ActionContext, ActionEnvironment } from './action-context.ts';
import { type ClusterSnapshot, type Planned, planChanges } from './plan.ts';
import { readSource } from './read-source.ts';
import { version } from './version.ts';
import { writeOwnFile } from './write-own-file.ts';

/** @param out the path as typed. @param wishes options of the plan. @returns the error; undefined on success */
export const savePlan = async (
  plan: Plan,
  snapshot: ClusterSnapshot,
  out: string,
  wishes: Pick<Basis, 'adopt' | 'missing'>,
  context: ActionEnvironment,
): Promise<Diagnostic | undefined> => {
  const salt = randomBytes(16).toString('hex');
  const fingerprint = await fingerprintOf(plan, snapshot, salt, context);
  const file = path.resolve(context.cwd, snapshot.config.file);
  const text = printSavedPlan({
    plan: fingerprint.plan,
    basis: { ...fingerprint.basis, madeAt: new Date().toISOString(), file, ...wishes, salt },
  });
  return await writePlan(out, text, context);
};

/** @param out the path as typed. @returns the error; undefined on success */
export const writePlan = (
  out: string,
  text: string,
  context: Pick<ActionEnvironment, 'cwd'>,
): Promise<Diagnostic | undefined> =>
  writeOwnFile(
    { out, content: text, kind: 'plan', isEarlier: (content) => parseSavedPlan(content.toString()) !== undefined },
    context,
  );

/**
 * Makes the plan again and compares it with the saved one, so that nothing is executed from a file that somebody may have changed.
 * @param file of the saved plan, as typed
 */
export const planAsSaved = async (
  { file, saved }: { readonly file: string; readonly saved: SavedPlan },
  config: ClusterConfig,
  context: ActionContext,
): Promise<Planned> => {
  const { adopt, missing, salt } = saved.basis;
  // An apply with nothing to change reports the state of the services.
  const wishes = { adoption: adoptionOf(adopt), missing, look: 'plan and status' } as const;
  const planned = await planChanges(config, wishes, context);
  const { plan, snapshot, diagnostics } = planned;
  if (plan === undefined || snapshot === undefined || diagnostics.some(isFault)) return planned;
  const reasons = staleness(saved, await fingerprintOf(plan, snapshot, salt, context));
  if (reasons.length === 0) return { ...planned, isFirstRound: undefined };
  await planned[Symbol.asyncDispose]();
  return {
    diagnostics: [...diagnostics, stale(file, saved, reasons, config.file)],
    [Symbol.asyncDispose]: async () => {},
  };
};

/** More lines would hide the rest. */
const maxReasons = 6;

const stale = (file: string, { basis }: SavedPlan, reasons: readonly string[], from: string): Diagnostic =>
  fault('apply/stale-plan', {
    message: `Nothing was changed: the plan ${file} was made at ${basis.madeAt} and is outdated.`,
    remedy: `Make a new plan and read it: relais plan ${from} --out ${file}`,
    detail: [
      ...reasons.slice(0, maxReasons),
      ...(reasons.length > maxReasons ? [`and ${reasons.length - maxReasons} more`] : []),
    ].join('\n'),
  });

/** Collects everything that a plan depends on, to compare it with a saved one. */
const fingerprintOf = async (
  plan: Plan,
  { config, folders, observed }: ClusterSnapshot,
  salt: string,
  context: ActionEnvironment,
): Promise<Fingerprint> => {
  const text = await readSource(config.file, context);
  const live = liveCib(config, observed);
  return {
    plan: plainPlan(plan),
    basis: {
      relais: version,
      // A file that was deleted since it was read counts as changed.
      fileDigest: typeof text === 'string' ? saltedDigest(text, salt) : '',
      folders: Object.fromEntries([...folders].map(([root, { digest }]) => [root, digest])),
      configuration: live === undefined ? '' : configurationDigest(live.cib.configuration, 'all'),
      secrets: digestOfSecrets(plan, salt),
    },
  };
};
