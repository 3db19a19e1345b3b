/**
 * `npm test`: all but the long pure tests, and the journey on lab hosts. `npm run test:hosts [WORD…] [OPTION…]`: the host files, or those whose path has
 * one of these words. The options go to vitest, and leave the ledger as it is.
 */
import { listHostFiles } from './ledger/ledger.ts';
import { runHostFile } from './ledger/run-host-file.ts';
import { endWith } from './read-options.ts';
import { type Counts, endWithCounts, journey, prepareHosts, runProject } from './run-tests.ts';

const [which, ...words] = process.argv.slice(2);
const isReady = (await prepareHosts()) === 'ready';

const runHostFiles = (): readonly Counts[] => {
  if (words.some((word) => word.startsWith('-'))) return [runProject('hosts', words)];
  const files = listHostFiles().filter((file) => file.endsWith('.real.test.ts'));
  const unknown = words.find((word) => !files.some((file) => file.includes(word)));
  if (unknown !== undefined)
    endWith({ exitCode: 2, text: `No *.real.test.ts has "${unknown}" in its path. For a story: npm run story` });
  return files
    .filter((file) => words.length === 0 || words.some((word) => file.includes(word)))
    .map((file) => runHostFile(file));
};

if (which === 'hosts') endWithCounts(isReady ? runHostFiles() : []);
else endWithCounts([runProject('quick'), ...(isReady ? [runProject('hosts', [journey])] : [])]);
