/** The fields of a site that concern its account. */
import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { described } from '../../config/schema/fields.ts';

/** Accounts and groups of Debian, of the packages that relais installs, and of the database servers. */
const reserved = `root daemon bin sys sync games man lp mail news uucp proxy backup list irc nobody nogroup adm
tty disk sudo staff users shadow admin operator src audio video sshd messagebus hacluster haclient coroqnetd mysql postgres
etcd redis valkey haproxy stunnel4 nsd postfix docker ssl-cert zabbix public none`.split(/\s+/);

const whyNoUser = (text: string): string | undefined => {
  if (!/^[a-z][a-z0-9_-]{0,31}$/.test(text)) return 'is not a name of up to 32 small letters, digits, - and _';
  return reserved.includes(text) || /^(relais(_|$|-store)|compose-|systemd-|debian-|pg_)/.test(text)
    ? 'is an account or a group of the system'
    : undefined;
};

export const siteUserSchema = described(
  textOf({
    code: 'config/bad-site-user',
    why: whyNoUser,
    pattern: '^[a-z][a-z0-9_-]{0,31}$',
    remedy: 'Write a new name of small letters, which no other site has.',
  }),
  'The account of this site, which relais creates on all nodes. It has the site’s PHP, sessions, files, jobs, Valkey and database login. Sites with the same account share these, and www-data can read all sites. Default: with PHP, site_ and its name, such as site_shop_example_org.',
  'shop',
);

export const phpWorkersSchema = described(
  z.int().min(1).max(500),
  'The most PHP workers of this site. Its memory limit and its number of database connections follow from it. Default: a share of the machine.',
  12,
);

export const siteValkeySchema = described(
  z.enum(['own', 'shared', 'no']),
  'With valkey: yes in a service, what this site finds at localhost:6379. own: a server that no other site reaches. shared: the one of the units and of www-data. no: nothing. Default: own; shared for the only site of a file; no for program.',
  'shared',
);

const name = described(
  textOf({
    code: 'config/bad-database-name',
    why: (text) => {
      if (!/^[A-Za-z0-9_]{1,63}$/.test(text)) return 'is not made of up to 63 letters, digits and _';
      return /^(mariadb|mysql|sys|relais|(information|performance)_schema|postgres(ql)?|template[01])$/i.test(text)
        ? 'is the name of a database server, or of a system database'
        : undefined;
    },
    pattern: '^[A-Za-z0-9_]{1,63}$',
    remedy:
      'Write a name of letters, digits and _ that no other site has, here and in the settings of your application.',
  }),
  'The name of the database.',
  'shop',
);

const engine = described(z.enum(['mariadb', 'postgresql']), 'The server of the service that has it.', 'mariadb');

export const siteDatabaseSchema = described(
  z.union([name, z.strictObject({ name, engine })]),
  'The database of this site. relais creates it, by default in the first server under the service’s database. The site’s user logs in at localhost without a password.',
  'shop',
);
