/** The databases that `names:` asks for: made for the program's own user, who logs in on its node without a password. */
import { script, withTimeout } from '../../../command/command.ts';
import { programUnit } from '../../../config/backends.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { Change } from '../../../plan/element-kind.ts';
import { databaseOf } from '../names.ts';
import type { Machine } from './changes.ts';

/** @param nodes those that have the data, in the file's order */
export const namedDatabases = (
  { services, backends }: Pick<ClusterConfig, 'services' | 'backends'>,
  nodes: readonly Machine[],
): readonly Change[] => {
  const [first] = nodes;
  if (first === undefined) return [];
  const { node, origin, suffix = '' } = first.element;
  const there = new Set(nodes.flatMap(({ seen }) => seen.databases.map(({ name }) => name)));
  return services.flatMap((service) => {
    const database = databaseOf(service, 'mariadb');
    const names = (database?.names ?? []).filter((name) => !there.has(name) && !database?.owned?.includes(name));
    if (names.length === 0) return [];
    const title = `the ${names.length === 1 ? 'database' : 'databases'} ${names.join(', ')} for ${service.name}`;
    const change: Change = {
      difference: { node: 'cluster', change: 'add', title, origin: database?.place ?? origin },
      steps: [
        {
          id: `${node}/databases${suffix} of ${service.name}`,
          node,
          wave: 'start',
          title: `make ${title}`,
          action: { kind: 'run', commands: [makeDatabases(programUnit(service, backends), names)] },
          origin: database?.place ?? origin,
        },
      ],
    };
    return [change];
  });
};

/**
 * In a grant, _ stands for any character. The database comes last: where its folder is there, its user is, too. An account that exists keeps its way to log in.
 * Galera refuses with one of these three errors while a backup ends on this node, or while the node rejoins after a stall.
 */
const program = `try() { setpriv --reuid=mysql --regid=mysql --clear-groups mariadb --no-defaults --user=mysql -e "$1" || mariadb --no-defaults -e "$1"; }
sql() {
  for _ in $(seq 30); do
    output=$(try "$1" 2>&1) && return
    case $output in *'ERROR 1047 '* | *'ERROR 1205 '* | *'ERROR 1213 '*) sleep 1 ;; *) break ;; esac
  done
  echo "$output" >&2
  return 1
}
unit=$1; shift
user=www-data
[ -z "$unit" ] || user=$(systemctl show --property=User --value "$unit")
for name; do
  sql "CREATE USER IF NOT EXISTS '\${user:-root}'@'localhost' IDENTIFIED VIA unix_socket;
GRANT ALL ON \\\`$(printf %s "$name" | sed 's/_/\\\\_/g')\\\`.* TO '\${user:-root}'@'localhost';
CREATE DATABASE IF NOT EXISTS \\\`$name\\\` CHARACTER SET utf8mb4" || exit 1
done`;

/** Web servers and php-fpm run as www-data in Debian. */
export const makeDatabases = (unit: string | undefined, names: readonly string[]) =>
  withTimeout(script(program, unit ?? '', ...names), 120_000);
