/** A program that starts as official images do: root prepares the volume, and another user runs it. It needs a name server, as with Docker. */
import { linesOn } from '../probe.ts';
import type { WorkProbe } from './work-probe.ts';

/** Its arguments are those of the PHP that follows. No node has an account for 4711, and the lab's admin has 1000. */
export const startAsRoot = `<?php
set_error_handler(function ($code, $text) { throw new ErrorException($text); });
if (posix_getuid() != 0) throw new Exception('this image has to start as root');
if (!dns_get_record('app.', DNS_A)) throw new Exception('no name server knows this service');
function own($path, $user, $group, $mode) { chown($path, $user); chgrp($path, $group); chmod($path, $mode); }
if (!is_file('/settings/ready')) {
  foreach (['private', 'data'] as $name) is_dir("/settings/$name") || mkdir("/settings/$name");
  foreach (['private/key', 'shared'] as $name) file_put_contents("/settings/$name", 'secret');
  own('/settings/private', 0, 0, 0700);
  own('/settings/private/key', 0, 0, 0600);
  own('/settings/shared', 1000, 33, 0640);
  own('/settings/data', 4711, 4712, 0700);
  own('/uploads', 4711, 4712, 0700);
  touch('/settings/ready');
}
if (file_get_contents('/settings/private/key') != 'secret') throw new Exception('the key is damaged');
posix_setgid(4712);
posix_setuid(4711);
umask(077);
$db = new PDO('sqlite:/settings/data/starts.db', null, null, [PDO::ATTR_TIMEOUT => 20]);
$db->exec('PRAGMA journal_mode = wal; CREATE TABLE IF NOT EXISTS starts (at); INSERT INTO starts VALUES (unixepoch())');
$db = null;
pcntl_exec(PHP_BINARY, array_slice($argv, 1));
`;

const wanted = [
  'settings/data 4711:4712 700',
  'settings/data/starts.db 4711:4712 600',
  'settings/private 0:0 700',
  'settings/private/key 0:0 600',
  'settings/shared 1000:33 640',
  'uploads 4711:4712 700',
];

/** Hidden files are Syncthing's unfinished ones. */
const list = `cd /srv/volumes/app && stat -c '%n %u:%g %a' "$@" &&
find uploads -ignore_readdir_race ! -name '.*' \\( ! -uid 4711 -o ! -gid 4712 \\) -printf '%p %U:%G\\n'`;

export const owners: WorkProbe = {
  name: 'owners of files',
  watch: (site) => async () => {
    const paths = wanted.map((line) => line.replace(/ .*/, ''));
    const found = await Promise.all(site.nodes.map((node) => linesOn(site.lab, node, list, ...paths)));
    return site.nodes.flatMap((node, at) =>
      (found[at] ?? []).filter((line) => !wanted.includes(line)).map((line) => `${node} has ${line}`),
    );
  },
};
