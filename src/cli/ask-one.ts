/** Asks one question of `relais init`, and checks its answer. */

import { faultsOfParts, type NewFile } from '../config/new-file.ts';
import { isCancel, text } from './prompts.ts';

/** The admin pressed Ctrl-C or Esc. */
export class Cancelled extends Error {}

export const output = process.stderr;

export const ask = async (
  message: string,
  /** `usual` is the answer to an empty line. */
  { usual = '', placeholder = usual }: { readonly usual?: string; readonly placeholder?: string },
  problem: (given: string) => string | undefined,
): Promise<string> => {
  const meant = (value: string | undefined): string => (value ?? '').trim() || usual;
  const answer = await text({ message, placeholder, output, validate: (value) => problem(meant(value)) });
  return meant(given(answer));
};

export const given = (answer: string | symbol | undefined): string => {
  if (isCancel(answer)) throw new Cancelled();
  return typeof answer === 'string' ? answer : '';
};

/** Returns the first mistake in an answer, as one line. */
export const problemOf = (answers: Partial<NewFile>): string | undefined => {
  const [first] = faultsOfParts(answers);
  return first === undefined ? undefined : `${first.message.replace(/^\S+: /, '')} ${first.remedy}`;
};
