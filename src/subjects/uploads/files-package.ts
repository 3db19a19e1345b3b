/** The Python package that keeps copied folders whole through power cuts: see docs/decisions/copied-files.md. */
import { pythonPackage } from '../../command/python-package.ts';
import { configurationFile } from './copied-folder.ts';

const library = '/usr/local/lib/relais';

/** For `ExecStart=` of a unit whose instance is the user. -P keeps the working directory out of the search path. */
export const filesCommand = (command: 'start' | 'flush'): string =>
  `/usr/bin/env PYTHONPATH=${library} /usr/bin/python3 -BP -m relais_files ${command} ${configurationFile('%i')}`;

export const filesModules = Object.entries(pythonPackage(import.meta.url, './node/relais_files')).map(
  ([name, text]) => ({ path: `${library}/${name}`, text }),
);
