/** Creates the folder of an apply on a node. It gets its final name only when it is complete. */
import { type Command, script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { authkeyPath, nextKeyPath } from '../../facts/corosync.ts';
import { historyFolder, leftMark } from '../../facts/last-apply.ts';
import type { About } from './about.ts';

export interface HistoryTexts {
  readonly about: About;
  /** relais.yaml as it was applied. */
  readonly file: string;
  /** The plan as it was shown. */
  readonly plan: string;
}

const begin = programText(import.meta.url, './begin-history.sh');

/** @param request from `snapshotRequest` */
export const beginHistory = (texts: HistoryTexts, request: string): Command => {
  const parts = [`${JSON.stringify(texts.about)}\n`, texts.file, texts.plan].map((text) => Buffer.from(text));
  return withTimeout(
    withStdin(
      script(begin, historyFolder, texts.about.id, ...parts.map((part) => String(part.length))),
      Buffer.concat([...parts, Buffer.from(request)]),
    ),
    120_000,
  );
};

/** Appends lines to the record of steps. */
export const appendSteps = (id: string, lines: string): Command =>
  withStdin(script('umask 077; cat >>"$1/$2/steps.ndjson"', historyFolder, id), lines);

/** Runs in the folder of the history. Deletes former keys of the cluster as soon as no rollback can need them. */
export const forgetKeys = `for each in [0-9]*; do
  [ ! -e "$each/armed" ] || exit 0
  [ ! -e "$each/fired" ] || [ -e "$each/outcome.json" ] || exit 0
done
for each in [0-9]*; do
  for key in ${authkeyPath} ${nextKeyPath}; do rm -f -- "$each/snapshot/root$key"; done
done`;

/** $1 the folder of the history, $2 the id. */
const end = `umask 077
cd "$1/$2" && cat >outcome.new || exit
# After a rollback, the outcome is already there, but perhaps not what the comparison with the state before has found.
if [ -e fired ] && ! grep -q '"failed"' outcome.new; then rm outcome.new; else sync outcome.new; mv outcome.new outcome.json; sync .; fi
cd ..
if [ -e ${leftMark} ]; then
  [ -e ../applied.json ] || rm -rf -- [0-9]*/snapshot/root/etc/relais
  rm -f ${leftMark}
fi
${forgetKeys}`;

/** Deletes from the record that the undo of an apply left something: nothing differs from the file any more. */
export const forgetLeft = (id: string): Command =>
  script(
    `sed -i 's/,"failed":"[^"]*"//' "$1/$2/outcome.json" && sync -- "$1/$2/outcome.json" "$1/$2"`,
    historyFolder,
    id,
  );

/** Records the outcome, unless a rollback timer has already done so. */
export const endHistory = (id: string, outcome: string): Command =>
  withStdin(script(end, historyFolder, id), `${outcome}\n`);
