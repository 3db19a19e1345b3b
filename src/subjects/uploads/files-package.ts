/** The Python package that keeps copied folders whole through power cuts: see docs/decisions/copied-files.md. */
import { programText } from '../../command/program-text.ts';
import { configurationFile } from './copied-folder.ts';

const library = '/usr/local/lib/relais';

/** For `ExecStart=` of a unit whose instance is the user. -P keeps the working directory out of the search path. */
export const filesCommand = (command: 'start' | 'flush'): string =>
  `/usr/bin/env PYTHONPATH=${library} /usr/bin/python3 -BP -m relais_files ${command} ${configurationFile('%i')}`;

export const filesModules = Object.entries({
  __init__: programText(import.meta.url, './node/relais_files/__init__.py'),
  __main__: programText(import.meta.url, './node/relais_files/__main__.py'),
  act_as: programText(import.meta.url, './node/relais_files/act_as.py'),
  announce: programText(import.meta.url, './node/relais_files/announce.py'),
  aside: programText(import.meta.url, './node/relais_files/aside.py'),
  boot: programText(import.meta.url, './node/relais_files/boot.py'),
  catch_up: programText(import.meta.url, './node/relais_files/catch_up.py'),
  checkpoint: programText(import.meta.url, './node/relais_files/checkpoint.py'),
  decide: programText(import.meta.url, './node/relais_files/decide.py'),
  disk: programText(import.meta.url, './node/relais_files/disk.py'),
  errors: programText(import.meta.url, './node/relais_files/errors.py'),
  examine: programText(import.meta.url, './node/relais_files/examine.py'),
  flush: programText(import.meta.url, './node/relais_files/flush.py'),
  git_objects: programText(import.meta.url, './node/relais_files/git_objects.py'),
  kernel: programText(import.meta.url, './node/relais_files/kernel.py'),
  offline: programText(import.meta.url, './node/relais_files/offline.py'),
  owner_list: programText(import.meta.url, './node/relais_files/owner_list.py'),
  owners: programText(import.meta.url, './node/relais_files/owners.py'),
  record: programText(import.meta.url, './node/relais_files/record.py'),
  repositories: programText(import.meta.url, './node/relais_files/repositories.py'),
  settings: programText(import.meta.url, './node/relais_files/settings.py'),
  sqlite: programText(import.meta.url, './node/relais_files/sqlite.py'),
  start: programText(import.meta.url, './node/relais_files/start.py'),
  store_copies: programText(import.meta.url, './node/relais_files/store_copies.py'),
  store_notes: programText(import.meta.url, './node/relais_files/store_notes.py'),
  store_report: programText(import.meta.url, './node/relais_files/store_report.py'),
  store_watch: programText(import.meta.url, './node/relais_files/store_watch.py'),
  stores: programText(import.meta.url, './node/relais_files/stores.py'),
  subversion: programText(import.meta.url, './node/relais_files/subversion.py'),
  syncthing: programText(import.meta.url, './node/relais_files/syncthing.py'),
  takeover: programText(import.meta.url, './node/relais_files/takeover.py'),
}).map(([name, text]) => ({ path: `${library}/relais_files/${name}.py`, text }));
