/** Probes for a stack on a mirrored volume. None of its programs waits for a disk, and none may lose anything. Each node is read through a snapshot of its own copy. */
import { quote } from '../../../src/command/quote.ts';
import { linesOn, makeText, type Probe, pageOf, textValue } from './probe.ts';
import { stackSite } from './stack.ts';
import { probeOfTable } from './tables.ts';
import { uploadsIn } from './uploads.ts';

/** Runs a script in a folder with the volumes of a stack, which is also `$copy`. A plain folder has no snapshots. */
export const inCopy = (script: string, stack = 'app'): string => `set -e; top=$(mktemp -d); export copy=$top/copy
trap 'cd /; rm -rf --one-file-system "$top"' EXIT
if [ -e /etc/relais/volumes/${stack}.json ] && [ ! -e /srv/volumes/${stack}/.stfolder ]; then
  mkfifo "$top/in" "$top/out"
  /usr/local/lib/relais/volume snapshot ${stack} "$copy" <"$top/in" >"$top/out" &
  exec 3>"$top/in"; read -r _ <"$top/out"
else cp -a /srv/volumes/${stack} "$copy"; fi
(cd "$copy"; sh -ec ${quote(script)} sh "$@") 3>&- && code=0 || code=$?
exec 3>&-; [ -z "$!" ] || wait $!; exit $code`;

const inStack = (probe: Probe): Probe => ({ ...probe, site: stackSite, mayLoseMs: 0 });

const pairsOf =
  (script: string): Probe['read'] =>
  async (lab, node) =>
    (await linesOn(lab, node, inCopy(script))).map((line) => {
      const [key = '', text = ''] = line.split(' ');
      return { key, ...textValue(text) };
    });

/** Starts a server on the copy, which checks its files, and ends it after the question. It has a network of its own. */
const askServer = (start: string, question: string): string =>
  `unshare --net sh -ec ${quote(`ip link set lo up
${start} >server.log 2>&1 &
trap 'kill -KILL $!; wait $! 2>/dev/null || true' EXIT
for _ in $(seq 300); do
  kill -0 $! || break
  if { ${question}; } >answer 2>>server.log; then cat answer; exit; fi
  sleep 0.3
done
tail -n 5 server.log >&2; exit 1`)}`;

const sqlite = probeOfTable({
  ...{ name: 'sqlite', driver: 'php-sqlite3', mayLoseMs: 0, counter: 'INTEGER PRIMARY KEY' },
  login: `'sqlite:/uploads/.book.db', null, null`,
  ask: inCopy(`[ "$(sqlite3 uploads/.book.db 'PRAGMA integrity_check')" = ok ]; sqlite3 uploads/.book.db "$1"`),
});

const withoutSync = (page = ''): string => page.replace('[$sql,', "$db->exec('PRAGMA synchronous = OFF');\n[$sql,");

export const etcdOptions = '--unsafe-no-fsync --heartbeat-interval=20 --election-timeout=100 --log-level=error';

const etcd: Probe = {
  ...{ name: 'etcd', mayLoseMs: 0, packages: [], make: makeText },
  pages: {
    'etcd.php': pageOf(`function kv($verb, $body) {
  $http = ['method' => 'POST', 'header' => 'Content-Type: application/json', 'content' => json_encode(array_map('base64_encode', $body))];
  return json_decode(file_get_contents("http://etcd:2379/v3/kv/$verb", false, stream_context_create(['http' => $http])));
}
$found = kv('range', ['key' => $key]);
if (($do == 'replace' || $do == 'delete') && empty($found->kvs)) absent();
if ($do == 'delete') kv('deleterange', ['key' => $key]);
elseif ($do != 'prepare') kv('put', ['key' => $key, 'value' => $value]);`),
  },
  read: pairsOf(
    askServer(
      `etcd --data-dir=etcd/data ${etcdOptions}`,
      `etcdctl get --from-key '' >pairs && paste -d ' ' - - <pairs`,
    ),
  ),
};

const listDocuments = `import pymongo
db = pymongo.MongoClient(serverSelectionTimeoutMS=500).probes
assert db.command("validate", "entries", full=True)["valid"]
for each in db.entries.find(): print(each["_id"], each["content"])`;

/** Without `j`, MongoDB itself keeps a write in its memory for 100 ms. */
const mongodb: Probe = {
  ...{ name: 'mongodb', mayLoseMs: 0, packages: [], make: makeText },
  pages: {
    'mongodb.php': pageOf(`$server = new MongoDB\\Driver\\Manager('mongodb://mongodb/?journal=true');
$write = new MongoDB\\Driver\\BulkWrite();
if ($do == 'delete' || $do == 'prepare') $write->delete(['_id' => $key]);
else $write->update(['_id' => $key], ['content' => $value], ['upsert' => $do == 'store']);
$result = $server->executeBulkWrite('probes.entries', $write);
if ($do != 'prepare' && $result->getMatchedCount() + $result->getUpsertedCount() + $result->getDeletedCount() == 0) absent();`),
  },
  read: pairsOf(
    askServer('/opt/mongodb/bin/mongod --dbpath mongodb --nounixsocket', `python3 -c ${quote(listDocuments)}`),
  ),
};

export const mirroredProbes = {
  uploads: inStack(uploadsIn('/uploads', 'uploads', inCopy)),
  sqlite: inStack({ ...sqlite, pages: { 'sqlite.php': withoutSync(sqlite.pages['sqlite.php']) } }),
  etcd: inStack(etcd),
} as const;

export const mongodbProbe = inStack(mongodb);
