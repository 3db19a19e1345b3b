import assert from 'node:assert';
import path from 'node:path';
import { ownAgents } from '../../src/subjects/agent-files.ts';
import { putProgram } from './put-program.ts';

/**
 * Writes an agent of relais into a folder, with the files that it reads.
 * @param adapt gets the text of each file. @returns the path of the agent
 */
export const putAgent = (folder: string, name: string, adapt = (text: string): string => text): string => {
  const programs = ownAgents.get(`ocf:relais:${name}`);
  assert(programs);
  for (const each of programs) putProgram(path.join(folder, path.basename(each.path)), adapt(each.text));
  return path.join(folder, name);
};
