/** Saved plans: `plan --out` writes one, and `apply` runs it unless something has changed since. */

import { scryptSync } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { cibFile } from '../facts/cib.ts';
import { appliedFile } from '../facts/last-apply.ts';
import { parseCib, printCib, withoutSource } from '../formats/cib/cib-xml.ts';
import type { Plan } from './plan.ts';
import { hideSecrets } from './record/redact.ts';
import type { Action, Step } from './step.ts';

/** The content of the file. */
export interface SavedPlan {
  readonly plan: PlainPlan;
  readonly basis: Basis;
}

/** The state from which the plan was made. */
export interface Basis {
  /** The version of relais, because another version may make another plan. */
  readonly relais: string;
  /** ISO 8601, UTC. */
  readonly madeAt: string;
  /** The absolute path of relais.yaml, and the digest of its text. */
  readonly file: string;
  readonly fileDigest: string;
  /** Digests of the folders of content, by their absolute paths. */
  readonly folders: Readonly<Record<string, string>>;
  /** The digest of the active configuration; '' if there was none. */
  readonly configuration: string;
  /** IDs of objects to take over. */
  readonly adopt: readonly string[];
  /** Whether it may continue without unreachable nodes. */
  readonly missing: 'refuse' | 'allow';
  /** The digest of all secrets in the plan; '' if there are none. */
  readonly secrets: string;
  /** The salt for digests with secrets: see saltedDigest. */
  readonly salt: string;
}

const format: Plan['format'] = 'relais.plan/1';

export const printSavedPlan = ({ plan, basis }: SavedPlan): string =>
  `${JSON.stringify({ ...plan, basis }, undefined, 1)}\n`;

/**
 * Returns undefined if the text is not a plan, but probably a relais.yaml. `unusable`: the plan is damaged, or was not made with --out.
 */
export const parseSavedPlan = (text: string): SavedPlan | 'unusable' | undefined => {
  const value = parse(text);
  if (value === undefined || typeof value.format !== 'string' || !value.format.startsWith('relais.plan/')) {
    return undefined;
  }
  const { basis, ...plan } = value;
  if (value.format !== format || !isBasis(basis)) return 'unusable';
  return { plan: plan as unknown as PlainPlan, basis };
};

const parse = (text: string): Readonly<Record<string, unknown>> | undefined => {
  if (!text.trimStart().startsWith('{')) return undefined;
  try {
    return JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    // An incomplete plan. No YAML begins like this.
    return /^\s*\{\s*"format": "relais\.plan\//.test(text) ? { format: 'relais.plan/damaged' } : undefined;
  }
};

const isBasis = (value: unknown): value is Basis => {
  const { folders, adopt, ...texts } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return (
    ['relais', 'madeAt', 'file', 'fileDigest', 'configuration', 'secrets', 'salt'].every(
      (key) => typeof texts[key] === 'string',
    ) &&
    (texts.missing === 'refuse' || texts.missing === 'allow') &&
    isRecordOfTexts(folders) &&
    Array.isArray(adopt) &&
    adopt.every((id) => typeof id === 'string')
  );
};

const isRecordOfTexts = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.values(value).every((each) => typeof each === 'string');

/** The same fields as a Plan, each of them JSON. */
export type PlainPlan = Readonly<Record<string, unknown>> & Pick<Plan, 'format' | 'cluster' | 'file'>;

/** Returns a plan as plain data, with *** instead of secrets, for JSON output and for files. */
export const plainPlan = (plan: Plan): PlainPlan =>
  JSON.parse(JSON.stringify(withHidden(plan, () => '***'))) as PlainPlan;

/** Makes one digest of all secrets together, so that a short one cannot be guessed alone. */
export const digestOfSecrets = (plan: Plan, salt: string): string => {
  const secrets: string[] = [];
  withHidden(plan, (secret) => {
    secrets.push(secret);
    return '***';
  });
  return secrets.length === 0 ? '' : saltedDigest(JSON.stringify(secrets), salt);
};

/** Takes about 0.1 s on purpose, so that nobody can test many passwords with a plan file. RFC 7914 */
export const saltedDigest = (text: string, salt: string): string =>
  scryptSync(text, salt, 32, { N: 2 ** 15, r: 8, p: 1, maxmem: 2 ** 26 }).toString('hex');

const withHidden = (plan: Plan, hide: (secret: string) => string): unknown => {
  const steps = plan.steps.map((step): Step => ({ ...step, action: withHiddenText(step.action, hide) }));
  return hideSecrets({ ...plan, steps }, hide);
};

/** Hides secrets in texts. A seed is a whole CIB. A node's record has digests of secrets without salt, which only root may read. */
const withHiddenText = (action: Action, hide: (secret: string) => string): Action => {
  if (action.kind === 'verify') return { ...action, cib: hiddenIn(action.cib, hide) };
  if (action.kind !== 'write' || typeof action.content !== 'string') return action;
  if (action.path === appliedFile) return { ...action, content: '***' };
  return action.path === cibFile ? { ...action, content: hiddenIn(action.content, hide) } : action;
};

const hiddenIn = (text: string, hide: (secret: string) => string): string => {
  const { cib } = parseCib(text);
  // If the text cannot be parsed, all of it may be secret.
  return cib === undefined ? hide(text) : printCib(hideSecrets(withoutSource(cib), hide) as typeof cib);
};

export interface Fingerprint {
  readonly plan: PlainPlan;
  readonly basis: Omit<Basis, 'madeAt' | 'salt' | 'adopt' | 'missing' | 'file'>;
}

/** Whether the file is the same and nothing is left to do, because the plan was already run, or its changes were made in another way. */
const hasComeTrue = (then: Fingerprint, now: Fingerprint): boolean =>
  differencesIn(now.plan).length === 0 &&
  then.basis.fileDigest === now.basis.fileDigest &&
  changedFolders(then.basis.folders, now.basis.folders).length === 0;

/**
 * Returns the reasons why a saved plan cannot be run any more, as sentences without full stops. Returns none if a new plan would be the same, or
 * empty.
 */
export const staleness = (then: Fingerprint, now: Fingerprint): readonly string[] => {
  if (hasComeTrue(then, now)) return [];
  const reasons = whatChanged(then, now);
  return reasons.length === 0 || then.basis.relais === now.basis.relais
    ? reasons
    : [`it was made by relais ${then.basis.relais}, but this is ${now.basis.relais}`, ...reasons];
};

const whatChanged = (then: Fingerprint, now: Fingerprint): readonly string[] => {
  const reasons = [
    ...(then.basis.fileDigest === now.basis.fileDigest ? [] : ['the file has changed since then']),
    ...changedFolders(then.basis.folders, now.basis.folders).map(
      (folder) => `the content of ${folder} has changed since then`,
    ),
    ...(then.basis.configuration === now.basis.configuration
      ? []
      : ["the cluster's configuration has changed since then"]),
    ...changedDifferences(then.plan, now.plan),
  ];
  if (reasons.length > 0) return reasons;
  if (!isDeepStrictEqual(effects(then.plan), effects(now.plan))) {
    return ['the state of the services has changed, so the plan would now have another effect on them'];
  }
  if (!isDeepStrictEqual(actions(then.plan), actions(now.plan))) return ['the necessary steps have changed'];
  return then.basis.secrets === now.basis.secrets ? [] : ['a password, a key or a secret file has changed since then'];
};

const changedFolders = (
  then: Readonly<Record<string, string>>,
  now: Readonly<Record<string, string>>,
): readonly string[] =>
  [...new Set([...Object.keys(then), ...Object.keys(now)])].filter((folder) => then[folder] !== now[folder]).toSorted();

/** Ignores places in the file, because moved lines do not change the plan. */
const withoutPlaces = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withoutPlaces);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => key !== 'origin')
      .map(([key, inner]) => [key, withoutPlaces(inner)]),
  );
};

const actions = ({ steps, unmanaged }: PlainPlan): unknown => withoutPlaces({ steps, unmanaged });

/** Also ignores the expected gap, which changes with every drill. */
const effects = ({ impact }: PlainPlan): unknown => {
  const { effects: of, needs } = (impact ?? {}) as { effects?: readonly object[]; needs?: unknown };
  return { needs, effects: of?.map((effect) => ({ ...effect, gap: undefined })) };
};

interface Told {
  readonly node: string;
  readonly title: string;
  readonly detail?: readonly string[];
}

const changedDifferences = (then: PlainPlan, now: PlainPlan): readonly string[] => {
  const old = byName(then);
  const fresh = byName(now);
  return [...new Set([...old.keys(), ...fresh.keys()])].flatMap((name) => {
    if (!fresh.has(name)) return [`${name} now matches the file`];
    if (!old.has(name)) return [`${name} now differs from the file`];
    const [before, after] = [old.get(name), fresh.get(name)];
    return isDeepStrictEqual(before, after) ? [] : [`${name} now differs in another way${newLines(before, after)}`];
  });
};

/** Returns the first new lines of the difference. */
const newLines = (before: Told | undefined, after: Told | undefined): string => {
  const known = new Set(before?.detail ?? []);
  const lines = (after?.detail ?? []).filter((line) => !known.has(line)).map((line) => line.trim());
  if (lines.length === 0) return '';
  return `: ${lines.slice(0, maxLines).join(' | ')}${lines.length > maxLines ? ` | and ${lines.length - maxLines} more lines` : ''}`;
};

const maxLines = 3;

const differencesIn = ({ differences }: PlainPlan): readonly Told[] => (differences ?? []) as readonly Told[];

const byName = (plan: PlainPlan): ReadonlyMap<string, Told> =>
  new Map(differencesIn(plan).map((each) => [`${each.node}: ${each.title}`, withoutPlaces(each) as Told]));
