/** The command with which a lab's background programs call this relais. */
import path from 'node:path';

/** Not `process.argv`: the demo, the benchmarks and the tests import the lab from its source. */
export const relaisCommand: readonly string[] = import.meta.filename.endsWith('.ts')
  ? [path.join(import.meta.dirname, '..', '..', '..', 'bin', 'relais')]
  : [process.execPath, path.join(import.meta.dirname, 'relais.js')];
