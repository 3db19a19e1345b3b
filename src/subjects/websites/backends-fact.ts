/** Asks HAProxy on a node which of its backends have a server that answers. */
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';

export interface Backend {
  readonly name: string;
  /** A backend without any server, such as a redirect, counts as working. */
  readonly isWorking: boolean;
  readonly servers: readonly {
    readonly name: string;
    /** `UP`, `DOWN`, `MAINT`, `no check`, … */
    readonly state: string;
    /** The result of the last check, in HAProxy's words. */
    readonly found: string;
  }[];
}

/**
 * Debian starts HAProxy with this socket, whatever haproxy.cfg says. `@1` is the worker with the present configuration. Without `quit`, HAProxy waits for
 * another command: https://docs.haproxy.org/3.0/management.html#9.4
 */
const ask = `socket=/run/haproxy-master.sock
[ ! -S "$socket" ] || exec perl -MSocket -e '
  socket my $haproxy, PF_UNIX, SOCK_STREAM, 0 or die;
  connect $haproxy, pack_sockaddr_un($ARGV[0]) or die "$ARGV[0]: $!\\n";
  syswrite $haproxy, "\\@1 show stat\\nquit\\n";
  print <$haproxy>' "$socket"`;

/** Undefined on a node where HAProxy does not run, or does not answer this. */
export const haproxyBackends = defineFact<readonly Backend[] | undefined>({
  name: 'haproxy-backends',
  ask: withTimeout(script(ask), 2000),
  read: ({ exitCode, stdout }) => (exitCode === 0 ? readBackends(stdout) : undefined),
});

/** Columns are named in the first line. Only the last ones, such as last_chk, may have quotes and commas in them. */
const readBackends = (csv: string): readonly Backend[] | undefined => {
  const [head = '', ...lines] = csv.split('\n').filter((line) => line !== '');
  const columns = head.replace(/^# /, '').split(',');
  if (!['pxname', 'svname', 'status'].every((name) => columns.includes(name))) return undefined;
  const rows = lines.map((line) => {
    const fields = [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(
      ([, quoted, plain]) => quoted?.replaceAll('""', '"') ?? plain ?? '',
    );
    return (name: string): string => fields[columns.indexOf(name)] ?? '';
  });
  return rows
    .filter((row) => row('svname') === 'BACKEND')
    .map((row) => ({
      name: row('pxname'),
      isWorking: row('status').startsWith('UP'),
      servers: rows
        .filter((each) => each('pxname') === row('pxname') && !['BACKEND', 'FRONTEND'].includes(each('svname')))
        .map((each) => ({
          name: each('svname'),
          state: each('status'),
          found: [each('check_desc'), each('last_chk')].filter((text) => text !== '').join(': '),
        })),
    }));
};
