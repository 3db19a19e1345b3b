/** The admin's small files that relais.yaml names, as they were written. They may burn with the admin's machine, so the backups have them. */
import { secret } from '../../command/secret.ts';
import type { Input } from '../inputs.ts';
import type { ControllerContent } from '../service-kind.ts';
import { type NodeFile, offsiteFolder } from './node-files.ts';

export const ownFilesOnNode = `${offsiteFolder}/own-files.json`;

/** Nothing if relais.yaml names no such file. */
export const ownFiles = (inputs: readonly Input[], { secretOf }: ControllerContent): readonly NodeFile[] => {
  const texts = inputs
    .filter(({ namesOthers }) => !namesOthers)
    .map(({ position, path }) => [position, secretOf(path).reveal()]);
  if (texts.length === 0) return [];
  return [{ path: ownFilesOnNode, content: secret(`${JSON.stringify(Object.fromEntries(texts))}\n`), mode: 0o600 }];
};
