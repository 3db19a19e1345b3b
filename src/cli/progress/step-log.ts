/** A command with hundreds of steps shows those that are slow or fail. Its log has all, with the output of their tools. */
import { appendFileSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { stateFolder } from '../../actions/user-folders.ts';
import type { CliContext, StepLog } from '../cli-context.ts';

const mostLogs = 50;

/** A run that has changed nothing leaves no log. */
export const withStepLog = async (
  verb: string,
  cliContext: CliContext,
  run: (cliContext: CliContext) => Promise<void>,
): Promise<void> => {
  const folder = stateFolder('logs', cliContext.env);
  const file = path.join(folder, `${new Date().toISOString().replaceAll(/:|\.\d+/g, '')}-${process.pid}-${verb}.log`);
  let state: 'unused' | 'open' | 'broken' = 'unused';
  let pending = '';
  const attempt = (work: () => void): void => {
    try {
      work();
      state = 'open';
    } catch (error) {
      state = 'broken';
      cliContext.err(`Every step is shown, because the log can't be written: ${(error as Error).message}\n`);
    }
  };
  const stepLog: StepLog = {
    open: () => {
      if (state === 'unused')
        attempt(() => {
          mkdirSync(folder, { recursive: true, mode: 0o700 });
          const older = readdirSync(folder).filter((name) => /^\d{4}-.*Z-\d+-\w+\.log$/.test(name));
          for (const name of older.toSorted().slice(0, 1 - mostLogs)) rmSync(path.join(folder, name), { force: true });
          appendFileSync(file, pending, { mode: 0o600 });
          cliContext.err(`Only slow steps are shown. All are in ${file}\n`);
        });
      return state === 'open';
    },
    write: (text) => {
      if (state === 'unused') pending += stripVTControlCharacters(text);
      if (state === 'open') attempt(() => appendFileSync(file, stripVTControlCharacters(text)));
    },
  };
  const err = (text: string): void => {
    stepLog.write(text);
    cliContext.err(text);
  };
  await run({ ...cliContext, err, steps: { log: stepLog, show: cliContext.err } });
};
