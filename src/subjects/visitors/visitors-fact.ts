/** Reads what a node's visitors get: relais_visitors/service.py writes it. */
import * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { runFolder } from './servers.ts';

const count = z.int().nonnegative();

const figures = z.object({
  requests: count,
  errors: count,
  refused: count,
  abandoned: count,
  late: count,
  p90Ms: count,
});

/** Requests of one kind that keep failing. */
const trouble = z.object({
  site: z.string(),
  kind: z.enum(['files', 'pages', 'forms']),
  what: z.enum(['errors', 'waits']),
  failed: count,
  requests: count,
  seconds: count,
  /** These two are of the most frequent failure. The path may be ''. */
  status: count,
  path: z.string(),
  /** The last requests of a quiet site. Too few come to know that it lasts. */
  isRare: z.boolean().optional(),
});

const fullQueue = z.object({
  /** `php`, or the port of a program. */
  name: z.string(),
  waiting: count,
  answersPerS: z.number(),
  /** The script that has taken most of their time. Null for other programs, and if php-fpm does not say. */
  workers: z.object({ all: count, script: z.string(), inScript: count, longestS: count }).nullable(),
});

const stateSchema = z.object({
  minute: figures,
  /** Counted in the last five seconds, if a queue is full. */
  recent: figures.nullable(),
  troubles: z.array(trouble),
  queues: z.array(fullQueue),
});

/** `lacksConnections`: in the last minute, nginx has closed new connections unread, so that no log of a site has them. */
export type Visited = z.output<typeof stateSchema> & { readonly lacksConnections?: true };
export type Trouble = z.output<typeof trouble>;
export type FullQueue = z.output<typeof fullQueue>;

/** systemd removes the folder when the program ends. A program that has just started gets a second for its first figures. */
const body = `[ -e /etc/relais/visitors.json ] || exit 0
[ -e "$1" ] || sleep 1.5
cat "$1" 2>/dev/null || { echo stopped; exit; }
last=$(tail -n 200 /var/log/nginx/error.log 2>/dev/null | grep 'worker_connections are not enough$' | tail -n 1 | cut -c 1-19)
[ -z "$last" ] || [ "$(date -d "$last" +%s)" -lt "$(date -d '1 minute ago' +%s)" ] || printf '\\nconnections'`;

/** Undefined where nothing is to be counted. */
export const visited = defineFact<Visited | 'stopped' | undefined>({
  name: 'visitors',
  ask: withTimeout(script(body, `${runFolder}/state`), 5000),
  read: ({ stdout }) => {
    if (stdout.trim() === '') return undefined;
    try {
      const [state = '', connections] = stdout.trim().split('\n');
      return { ...stateSchema.parse(JSON.parse(state)), ...(connections !== undefined && { lacksConnections: true }) };
    } catch {
      return 'stopped';
    }
  },
});
