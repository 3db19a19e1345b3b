/** Reads the record of an apply: who did what, when, and how it ended. */
import { isApplyId } from '../../facts/last-apply.ts';
import { printableLine } from '../../hosts/printable.ts';
import type { Step } from '../../plan/step.ts';

export interface About {
  readonly format: 'relais.history/1';
  readonly id: string;
  readonly doing: 'apply' | 'rollback';
  /** Start time by the controller's clock: ISO 8601 in UTC. */
  readonly began: string;
  readonly who: string;
  readonly from: string;
  /** Version of relais. */
  readonly version: string;
  readonly cluster: string;
  readonly file: string;
  /** Nodes that could not be reached and were left out. */
  readonly missing: readonly string[];
  /** Changes of the plan, most important first. Missing in records of earlier versions. */
  readonly changes?: readonly string[];
  readonly steps: readonly Pick<Step, 'id' | 'node' | 'wave' | 'title'>[];
}

export interface Outcome {
  readonly outcome: 'done' | 'failed' | 'interrupted' | 'rolled back';
  readonly ended: string;
  /** Whether the apply itself undid its changes, or the node's timer. */
  readonly by?: 'apply' | 'timer';
  /** A sentence about the cause, if the apply failed. */
  readonly why?: string;
  /** The things that an undo did not restore. */
  readonly failed?: string;
}

/** Never throws. Returns undefined for an invalid file. */
export const readAbout = (value: unknown): About | undefined => {
  const json = fields(value);
  const steps = Array.isArray(json.steps) ? json.steps.map(fields) : [];
  if (json.format !== 'relais.history/1' || !isApplyId(word(json, 'id'))) return undefined;
  return {
    format: 'relais.history/1',
    id: word(json, 'id'),
    doing: json.doing === 'rollback' ? 'rollback' : 'apply',
    began: word(json, 'began'),
    who: word(json, 'who'),
    from: word(json, 'from'),
    version: word(json, 'version'),
    cluster: word(json, 'cluster'),
    file: word(json, 'file'),
    missing: words(json.missing),
    ...(Array.isArray(json.changes) ? { changes: words(json.changes) } : {}),
    steps: steps.map((step) => ({
      id: word(step, 'id'),
      node: word(step, 'node'),
      wave: word(step, 'wave') as Step['wave'],
      title: word(step, 'title'),
    })),
  };
};

/** Reads the line that a node wrote. Returns undefined if it is missing or invalid. */
export const parseOutcome = (text: string): Outcome | undefined => {
  try {
    return readOutcome(JSON.parse(text));
  } catch {
    return undefined;
  }
};

export const readOutcome = (value: unknown): Outcome | undefined => {
  const json = fields(value);
  const outcome = outcomes.find((one) => one === json.outcome);
  if (outcome === undefined) return undefined;
  return {
    outcome,
    ended: word(json, 'ended'),
    ...(json.by === 'timer' || json.by === 'apply' ? { by: json.by } : {}),
    ...(typeof json.why === 'string' ? { why: printableLine(json.why, 600) } : {}),
    ...(typeof json.failed === 'string' && json.failed !== '' ? { failed: printableLine(json.failed, 800) } : {}),
  };
};

const outcomes = ['done', 'failed', 'interrupted', 'rolled back'] as const;

const fields = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};

const word = (json: Readonly<Record<string, unknown>>, key: string): string => {
  const value = json[key];
  return typeof value === 'string' ? printableLine(value, 300) : '';
};

const words = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.flatMap((one) => (typeof one === 'string' ? [printableLine(one, 300)] : [])) : [];
