/** The programs that copy SQLite databases, for a node that is a folder: ROOT/NODE. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { databasesModules } from '../../src/subjects/sqlite/databases.ts';
import { putProgram } from './put-program.ts';

const start = `#!/usr/bin/python3 -IS
import os, sys
sys.pycache_prefix = os.path.join(os.path.dirname(sys.argv[0]), "..", "compiled")
sys.path.append(${JSON.stringify(path.join(import.meta.dirname, '../../src/node'))})
`;

/** `look ADDRESS FOLDER` does once what `watch` does all the time. */
const asNode = (root: string, node: string): string => `from types import SimpleNamespace
from relais.clients import replicated_folders
from relais.sqlite import home
from relais.system import paths
os.uname = lambda: SimpleNamespace(nodename="${node}")
replicated_folders.FOLDERS, home.BOOT_ID = "${root}/folders.json", "${root}/${node}/boot"
paths.syncthing_socket = lambda _: "${root}/${node}/api.sock"
if sys.argv[1] == "look":
    from relais.sqlite import entries, search, watch
    own, folders = home.Home(), search.list_mounted(sys.argv[3:])
    for each in sorted(search.survey(own, folders, folders) * 2):
        watch.look_after(own, sys.argv[2], each, [])
    sys.exit(entries.Entries(own).compare())
`;

export const installDatabases = (root: string, node: string): void => {
  for (const [name, module] of Object.entries(databasesModules)) {
    const own = name === 'databases' ? asNode(root, node) : '';
    putProgram(path.join(root, node, name), `${start}${own}from relais.${module} import main\nmain()\n`);
  }
  writeFileSync(path.join(root, node, 'api.sock'), '');
  reboot(root, node);
};

export const reboot = (root: string, node: string): void => writeFileSync(path.join(root, node, 'boot'), randomUUID());
