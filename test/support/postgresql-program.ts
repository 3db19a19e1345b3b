/** The program of PostgreSQL's nodes, for tests that call its functions. */
import { cpSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { programOfNodes } from '../../src/subjects/database/postgresql/elements.ts';

const packages = path.join(import.meta.dirname, '../../src/subjects/database/postgresql/node');

/** Writes it as database.py, next to its package. Python finds that next to a script, which a test does not run. */
export const writeProgramOfNodes = (folder: string): void => {
  cpSync(packages, folder, { recursive: true });
  const findPackage = `import sys; sys.path.insert(0, ${JSON.stringify(folder)})\n`;
  const moveMark = `import relais_postgresql.behind as behind; behind.MARK = ${JSON.stringify(`${folder}/behind/mark`)}\n`;
  writeFileSync(path.join(folder, 'database.py'), findPackage + moveMark + programOfNodes);
};
