/** The programs that copy SQLite databases, for a node that is a folder: ROOT/NODE. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { databasesPrograms } from '../../src/subjects/sqlite/databases.ts';

/** `look ADDRESS FOLDER` does once what `watch` does all the time. */
const oneLook = `elsif ($what eq 'look') {
    my $ip = shift @folders;
    for my $path (@{ survey(mounted(@folders)) }) { look_after($ip, $path) for 1, 2 }
    compare_kept();
}
else {`;

export const installDatabases = (root: string, node: string): void => {
  for (const [name, text] of Object.entries(databasesPrograms)) {
    const own = text
      .replace('Sys::Hostname::hostname()', `'${node}'`)
      .replace("'/etc/relais'", `'${root}/etc'`)
      .replace('/proc/sys/kernel/random/boot_id', path.join(root, node, 'boot'))
      .replace('"/run/relais-files/$user/api.sock"', () => `'${path.join(root, node, 'api.sock')}'`)
      .replace(/\nelse \{(?=\n {4}# Visitors wait)/, () => `\n${oneLook}`);
    writeFileSync(path.join(root, node, name), own, { mode: 0o755 });
  }
  writeFileSync(path.join(root, node, 'api.sock'), '');
  reboot(root, node);
};

export const reboot = (root: string, node: string): void => writeFileSync(path.join(root, node, 'boot'), randomUUID());
