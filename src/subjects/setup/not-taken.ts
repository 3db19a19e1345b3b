/** Changes that a spare has not taken by itself. The node that serves has their list. */
import * as z from 'zod';
import { script } from '../../command/command.ts';
import { fileWord, quote } from '../../command/quote.ts';
import { runPaths } from '../../command/run-paths.ts';
import { leftSchema } from '../../contracts/follow.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { defineFact } from '../../facts/fact.ts';
import { parsed } from '../../facts/json-answer.ts';
import { firstOf } from '../../facts/setup/setup.ts';
import type { Find } from '../../work/status/judged.ts';

type Left = z.output<typeof leftSchema>;

/** By the name of the spare. */
export const notTaken = defineFact<Readonly<Record<string, readonly Left[]>> | undefined>({
  name: 'not-taken',
  ask: script('[ ! -e "$1" ] || cat "$1"', `${runPaths.setup}/left`),
  read: ({ stdout }) => z.record(z.string(), z.array(leftSchema)).safeParse(parsed(stdout)).data,
});

export const changesNotTaken: Find = ({ config, answers }, { services }) =>
  [...answers].flatMap(([serving, answer]) => {
    if (answer.kind !== 'reached' || !services[0]?.carriers.includes(serving)) return [];
    return Object.entries(answer.notTaken ?? {}).flatMap(([spare, all]) =>
      all.flatMap((left) => describeLeft(left, serving, visible(spare), config.file)),
    );
  });

const isOfAccount = (key: string): boolean => /^(account|password|member|sshd):|\/\.ssh\/authorized_keys$/.test(key);

/** `relais level` only adds packages, and leaves sshd alone. */
const remedyFor = (keys: readonly string[], host: string, file: string): string => {
  const named = (kind: string): readonly string[] =>
    keys.flatMap((key) => (key.startsWith(`${kind}:`) ? quote(visible(key.slice(kind.length + 1))) : []));
  return [
    ...(keys.every((key) => /^(update|removal|sshd):/.test(key)) ? [] : [`relais level${fileWord(file)}`]),
    ...(named('update').length === 0 ? [] : [`relais upgrade${fileWord(file)}`]),
    ...(named('removal').length === 0 ? [] : [`on ${host}, apt remove ${named('removal').join(' ')}`]),
    ...named('sshd').map((path) => `on ${host}, edit ${path}`),
  ].join('; then ');
};

/** The comparison of the nodes names all other differences, with their remedies. */
export const describeLeft = (
  { why, keys, detail }: Left,
  serving: string,
  host: string,
  file: string,
): readonly Diagnostic[] => {
  const named = why === 'conflict' ? keys.filter(isOfAccount) : why === 'manual' ? [] : keys;
  if (named.length === 0) return [];
  const list = firstOf(
    named.map((key) =>
      key
        .replace(/^member:(.*):/, '$1 in the group ')
        .replace(/^(password|update|removal):/, 'the $1 of ')
        .replace(/^sshd:/, 'the Match blocks in ')
        .replace(/^(\w+):/, 'the $1 '),
    ),
    6,
  );
  const level = remedyFor(named, host, file);
  const texts = {
    conflict: {
      message: `${serving} and ${host} have both changed this, in different ways: ${list}.`,
      remedy: 'Make it the same on both. This warning ends within two minutes.',
    },
    pages: {
      message: `${host} went back to what it had, because ${visible(detail)} stopped working with these changes of ${serving}: ${list}.`,
      remedy: `If that is a mistake, correct it on ${serving}, before its server reads it.\nIf it is intended: ${level}`,
    },
    homes: {
      message: `These homes are not replicated, though those of other people are, so their mail and files would be missing on ${host}: ${list}.`,
      remedy: `Add them under sync: in ${file}, and apply. With a mirrored volume, /home/* stands for all, also for later ones. If each node should have its own, add them under mayDiffer:.`,
    },
    failed: {
      message: `${host} could not take these changes of ${serving}: ${list}.`,
      remedy: `If the error below is a mistake in them, correct it on ${serving}. To make them now: ${level}`,
      detail: visible(detail),
    },
  };
  return why === 'manual' ? [] : [warning('status/change-not-taken', { host, ...texts[why] })];
};
