/** The field `compose:` of a service. */

import * as z from 'zod';
import { differences } from '../../config/accept.ts';
import { textOf } from '../../config/grammar/grammar.ts';
import { described, isYes, path, portsSchema, yesOrNo } from '../../config/schema/fields.ts';
import { folderOf } from '../../config/stack-names.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { exceptSchema, storesSchema } from '../uploads/synced-folder-schema.ts';
import type { Stack } from './stack.ts';

const file = described(
  path('Give a file: ./compose.yaml.'),
  'The file of Docker Compose, as it is. Its .env is next to it.',
  './compose.yaml',
);

const word = (pattern: string, what: string, remedy: string) =>
  textOf({
    code: 'config/bad-compose-word',
    why: (text) => (new RegExp(pattern).test(text) ? undefined : `is not ${what}`),
    pattern,
    remedy,
  });

const service = word(
  '^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$',
  'the name of a service of Compose',
  'Write it as in compose.yaml: web',
);

export type Difference = (typeof differences)[number];

const answer = z.enum(['sync', 'no', 'copy']);

const longAnswer = z
  .strictObject({
    as: described(z.enum(answer.options), 'sync, no or copy. Default: sync.', 'sync').optional(),
    except: exceptSchema.optional(),
    stores: storesSchema.optional(),
    name: described(
      word('^[A-Za-z0-9_][A-Za-z0-9_-]{0,219}$', 'the name of a folder', 'Use letters, digits, - and _: data-2'),
      'The name of its folder on the nodes. Default: the letters and digits of the volume.',
      'data-2',
    ).optional(),
  })
  .check(({ value, issues }) => {
    for (const field of ['except', 'stores'] as const) {
      if (value[field] === undefined || (value.as ?? 'sync') === 'sync') continue;
      const code = field === 'except' ? 'config/bad-except' : 'config/bad-store';
      const params = { code, remedy: `Remove ${field}, or write as: sync.` };
      issues.push({ code: 'custom', input: value, path: [field], message: 'is only for a volume with sync.', params });
    }
  });

const longForm = z.strictObject({
  file,
  volumes: described(
    z.record(
      word(
        '^[A-Za-z0-9_./~][A-Za-z0-9À-ɏ_./:@+-]{0,199}$',
        'a volume or a path',
        'Write it as in compose.yaml: media, or ./data. If its path has spaces or other signs, rename it there',
      ),
      z.union([answer, longAnswer]),
    ),
    'An answer for each volume. sync: it is mirrored between the nodes. no: it may be lost, like a cache. copy: a folder of settings next to the file, which an apply copies to the nodes.',
    { media: 'sync', cache: 'no' },
  ).optional(),
  'writes-as': described(
    z.record(
      service,
      z.union([
        z.int().min(1).max(99_999),
        word(
          '^(any|root|[1-9][0-9]{0,4})$',
          'the number of a user, any or root',
          'Write it as id -u prints it in the container: 1000',
        ),
      ]),
    ),
    'The user as which a service writes into replicated volumes. any: each file keeps its owner, root included, as for a service that names no user. Without a mirrored volume, that needs Debian 13. root: the service is run as an ordinary user instead.',
    { web: '33' },
  ).optional(),
  without: described(z.array(service).min(1), 'Services of the file that are left out.', ['watchtower']).optional(),
  keep: described(
    z.array(service).min(1),
    'Databases of the file that stay containers, such as a cache. Their data are lost at a takeover.',
    ['redis'],
  ).optional(),
  trial: described(
    z.enum(['copy', 'live']),
    'What a new version gets in its trial. copy: a copy of the database, an empty Valkey, and no connection to other machines. live: the real ones, for a program that does not start without another machine. Default: copy.',
    'live',
  ).optional(),
  accept: described(
    z
      .array(
        word(
          `^(${differences.join('|')}):[A-Za-z0-9_.-]{1,200}$`,
          'a difference from Docker with the name of its service or network',
          'Write it as relais check prints it: access-rules:app',
        ),
      )
      .min(1),
    'Words of accept at the top level that hold for this stack alone.',
    ['access-rules:app'],
  ).optional(),
  extensions: described(
    z
      .array(word('^[a-z][a-z0-9_-]{0,62}$', 'the name of an extension', 'Write it as for CREATE EXTENSION: vector'))
      .min(1),
    'Extensions of PostgreSQL that only a superuser can create. relais creates them in the database of the stack.',
    ['pg_stat_statements'],
  ).optional(),
  pulled: described(
    word('^[A-Za-z0-9][A-Za-z0-9 .:_-]{0,39}$', 'a date or a word', 'Write a date: 2027-01-31'),
    'Any date or word. When you change it, the next apply asks the registry again for tags that move, such as latest, and builds images again.',
    '2027-01-31',
  ).optional(),
  overlap: described(
    yesOrNo(),
    'Zero-downtime deploys, for a stack behind a site: a new version starts next to the old one, and gets the visitors when it is healthy. Not with an embedded database such as SQLite. Default: no.',
    'yes',
  ).optional(),
  isolated: described(
    yesOrNo(),
    'no: other stacks and PHP reach its unpublished ports, PHP also its volumes and its Valkey, and it may take all database connections. When memory runs out, the kernel does not prefer to kill in this stack. Default: yes.',
    'no',
  ).optional(),
});

export const composeSchema = described(
  z.union([file, longForm]),
  'The containers of a compose.yaml, on the node with the address. database: and valkey: take the place of its database and its Redis.',
  './compose.yaml',
);

const longFormOfSite = longForm.extend({
  name: described(
    word(
      '^[a-z0-9][a-z0-9-]{0,23}$',
      'a name of up to 24 small letters, digits and hyphens',
      'Write a short one: reader',
    ),
    'The name of the stack in its containers, folders and logs. Default: the first word of the site’s name, after www.',
    'reader',
  ).optional(),
  port: described(
    word(
      '^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}:[1-9][0-9]{0,3}[0-9]?$',
      'a service of Compose with its port',
      'Write the service of compose.yaml and the port inside its container, such as app:8080',
    ),
    'The service that gets the visitors, and the port on which it speaks http inside its container. Default: the port for the web that compose.yaml publishes.',
    'app:8080',
  ).optional(),
  ports: described(
    z.array(portsSchema.element).min(1).max(50),
    'Further ports that compose.yaml publishes, such as that for ssh. Everybody reaches them at the IPv4 address of the site. For UDP: 5000/udp.',
    [222],
  ).optional(),
  published: described(
    z.int().min(1024).max(65_535),
    'The port at 127.0.0.1 to which the web server sends the visitors. It is needed next to conf, and with replaces. Default: one that relais chooses.',
    8080,
  ).optional(),
  replaces: described(
    word('^[a-z0-9][a-z0-9_-]{0,62}$', 'the name of a project', 'Write it as docker compose ls prints it: reader'),
    'A project of Docker Compose that runs on a node. It keeps serving after the apply, until relais adopt moves its data into the stack.',
    'reader',
  ).optional(),
});

export const composeOfSiteSchema = described(
  z.union([file, longFormOfSite]),
  'Instead of a folder: the containers of a compose.yaml, on the node with the address. Visitors reach them only through the web server.',
  './reader/compose.yaml',
);

export type ComposeOfSiteContent = z.output<typeof composeOfSiteSchema>;

export type ComposeContent = z.output<typeof composeSchema>;

export interface ComposeConfig {
  /** An absolute path on the controller. */
  readonly file: string;
  readonly volumes: Readonly<Record<string, 'sync' | 'no' | 'copy'>>;
  /** Of the volumes that have more than a word. */
  readonly volumeOptions?: Readonly<Record<string, z.output<typeof longAnswer>>>;
  readonly writesAs: Readonly<Record<string, string>>;
  readonly without: readonly string[];
  readonly keep: readonly string[];
  readonly accept?: readonly string[] | undefined;
  readonly trial?: 'copy' | 'live' | undefined;
  readonly extensions: readonly string[];
  readonly pulled: string;
  readonly overlap?: true;
  /** `isolated: no` */
  readonly isOpen?: true;
  /** Absent if visitors come to the ports of the containers themselves. */
  readonly front?: Front;
  /** Known only if the file was read from a disk. */
  readonly stack?: Stack;
}

/** The site whose web server sends visitors to the containers. */
export interface Front {
  readonly service: string;
  readonly site: string;
  /** The web server finds the containers there, at 127.0.0.1. */
  readonly port: number;
  /** The same, unless the file has `published:`. */
  readonly portOfName: number;
  /** A project of Docker Compose. */
  readonly replaces?: string | undefined;
  /** `port:` in the file. */
  readonly target: string | undefined;
  /** `ports:` in the file: `222`, `5000/udp`. */
  readonly further?: readonly { readonly port: string; readonly place: Place }[];
}

export const composeConfigOf = (content: ComposeContent, absolute: (file: string) => string): ComposeConfig => {
  const written = typeof content === 'string' ? { file: content } : content;
  const { volumes = {}, 'writes-as': writesAs = {}, without = [], keep = [], extensions = [], pulled = '' } = written;
  const users = Object.fromEntries(Object.entries(writesAs).map(([name, user]) => [name, String(user)]));
  const answers = Object.entries(volumes);
  return {
    ...{ file: absolute(written.file), writesAs: users, without, keep, extensions, pulled, accept: written.accept },
    trial: written.trial,
    ...(isYes(written.overlap) && { overlap: true }),
    ...(written.isolated !== undefined && !isYes(written.isolated) && { isOpen: true }),
    volumes: Object.fromEntries(answers.map(([key, one]) => [key, typeof one === 'string' ? one : (one.as ?? 'sync')])),
    volumeOptions: Object.fromEntries(answers.flatMap(([key, one]) => (typeof one === 'string' ? [] : [[key, one]]))),
  };
};

/** The steps of a stack in a hand-over. */
export const partProgram = '/usr/local/lib/relais/stack-part';

export const adoptProgram = '/usr/local/lib/relais/adopt-stack';

/** Returns a name for the folder of a volume that none of `taken` has. */
export const freeFolder = (key: string, taken: readonly string[]): string => {
  let number = 2;
  while (taken.includes(`${folderOf(key)}-${number}`)) number += 1;
  return `${folderOf(key)}-${number}`;
};
