/** Finds what two machines can't have at the same time as it is, each with the reason and a proposal. */
import { type Diagnostic, note, warning } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import { sizeText, titles } from './describe-server.ts';
import { hasLogins } from './homes.ts';
import { jobFor, renews } from './moved-jobs.ts';
import { sortStacks } from './moved-stacks.ts';
import type { RunningServer } from './server.ts';

export const findOnlyOnce = (server: RunningServer): readonly Diagnostic[] =>
  [
    ...[
      ...cronJobs(server),
      ...timers(server),
      ...databases(server),
      ...unsafeTables(server),
      ...sortStacks(server).findings,
    ],
    ...[...sites(server), ...receivedMail(server), ...sentMail(server), ...wildcards(server), ...mounts(server)],
  ].map((each) => ({ ...each, host: printableLine(server.machine.name) }));

/** The condition that relais twin gives the service of a timer. */
export const guardOf = (service: string): string => `/etc/systemd/system/${service}.d/relais-beside.conf`;

const besideAddress =
  'relais twin lets it run only on the machine that has the service address. To have it made up for after a failure, write it under jobs: in relais.yaml (docs/programs.md#jobs).';

export const becomesJob =
  'relais twin writes it under jobs: in relais.yaml. It then runs only on the machine that has the service address.';

const cronJobs = (server: RunningServer): readonly Diagnostic[] =>
  server.jobs
    .filter((job) => job.package === undefined && !renews(job.command) && !job.command.includes('only-beside'))
    .map((job) =>
      warning('twin/cron-job', {
        message: `The cron job of ${printableLine(job.user)} would run on both machines: ${printableLine(`${job.when} ${job.command}`)}`,
        remedy: `${jobFor(server, job) === undefined ? besideAddress : becomesJob} A job that only looks after its own machine, such as a backup of its disk, may run on both.`,
      }),
    );

const timers = ({ units: { added, dropIns } }: RunningServer): readonly Diagnostic[] =>
  added
    .filter(({ isRunning, starts }) => starts !== undefined && isRunning && !dropIns.includes(guardOf(starts)))
    .map(({ name }) =>
      warning('twin/timer', {
        message: `${printableLine(name)} would start its job on both machines.`,
        remedy: besideAddress,
      }),
    );

/** relais keeps these the same on both machines. */
const replicated = new Set(['mariadb', 'postgresql']);

const remedyForEngine = (engine: string): string => {
  if (engine === 'mysql')
    return 'relais keeps MariaDB and PostgreSQL the same on both machines. Move the databases to MariaDB first.';
  const otherwise = /^(redis|valkey)$/.test(engine)
    ? 'add valkey: yes to the service in relais.yaml (docs/sessions.md)'
    : 'set up its own replication';
  return `If it only holds caches, leave it as it is. Otherwise ${otherwise}.`;
};

/** The admin may need time for a change. */
const unsafeTables = ({ databases: all }: RunningServer): readonly Diagnostic[] =>
  all.flatMap(({ engine, unsafeTables: tables = [] }) => {
    if (engine !== 'mariadb' || tables.length === 0) return [];
    const named = tables.slice(0, 5).map(({ name, why }) => `${name} (${why})`);
    const more = tables.length > 5 ? ` and ${tables.length - 5} more` : '';
    return warning('twin/tables', {
      message: `These tables are not safe while two machines copy them: ${printableLine(named.join(', '))}${more}.`,
      remedy:
        'The apply converts tables to InnoDB, after a backup. relais plan prints the statements that add primary keys.',
    });
  });

const databases = ({ databases: all }: RunningServer): readonly Diagnostic[] => [
  ...all
    .filter(({ engine, isRunning }) => isRunning && !replicated.has(engine))
    .map(({ engine }) =>
      warning('twin/database', {
        message: `${titles[engine] ?? engine} stores its data on this machine alone.`,
        remedy: remedyForEngine(engine),
      }),
    ),
  ...(all.filter(({ engine, isRunning }) => engine === 'postgresql' && isRunning).length > 1
    ? [
        warning('twin/database-clusters', {
          message: 'Several clusters of PostgreSQL run here. relais keeps one of them the same on both machines.',
          remedy: 'Move all databases into one cluster: pg_dump, pg_restore.',
        }),
      ]
    : []),
];

/** A server that listens on an address starts only where that address is. */
const sites = ({ web }: RunningServer): readonly Diagnostic[] =>
  web.sites.flatMap(({ server, text, file }) => {
    const [, address] =
      (server === 'nginx'
        ? /^\s*listen\s+((?!127\.|\[::1?\])(?:\d+\.\d+\.\d+\.\d+|\[[\da-f:]+\]))/m
        : /^\s*<VirtualHost\s+((?!127\.)(?:\d+\.\d+\.\d+\.\d+|\[[\da-f:]+\]))/im
      ).exec(text) ?? [];
    return address === undefined || address === '0.0.0.0'
      ? []
      : [
          warning('twin/listens-on-address', {
            message: `${printableLine(file)} listens on ${address}, which the second machine does not have.`,
            remedy: server === 'nginx' ? 'Write only the port: listen 80;' : 'Write <VirtualHost *:80>.',
          }),
        ];
  });

/** Mail that people can fetch is replicated: homes.ts. */
const receivedMail = (server: RunningServer): readonly Diagnostic[] => {
  const { mailboxes } = server.mail;
  const bytes = mailboxes.reduce((sum, each) => sum + each.bytes, 0);
  return bytes === 0 || hasLogins(server)
    ? []
    : [
        warning('twin/mailboxes', {
          message: `Mail that arrives stays on the machine that received it (${sizeText(bytes)} in ${mailboxes.length} mailboxes).`,
          remedy:
            'Let another server receive mail, or forward it: a line such as “root: you@example.org” in /etc/aliases.',
        }),
      ];
};

const sentMail = ({ mail }: RunningServer): readonly Diagnostic[] =>
  mail.servers.some(({ name, isRunning }) => isRunning && name !== 'dovecot') &&
  !mail.settings.some(
    ({ name, value }) =>
      (/^(relayhost|smarthost)$/.test(name) && value !== '') || (name === 'eximconfig_configtype' && value === 'local'),
  )
    ? [
        note('twin/sent-mail', {
          message: 'The second machine sends mail from its own address. Other servers may take it for spam.',
          remedy: 'Add that address to the SPF record of your domain, or send through a provider (relayhost).',
        }),
      ]
    : [];

const wildcards = ({ certificates }: RunningServer): readonly Diagnostic[] =>
  certificates.flatMap(({ names }) => {
    const name = names.find((each) => each.startsWith('*.'));
    return name === undefined
      ? []
      : [
          warning('twin/wildcard', {
            message: `The certificate for ${printableLine(name)} needs changes of the DNS, which relais does not make.`,
            remedy: 'Name each site. relais then fetches a certificate for these names.',
          }),
        ];
  });

const mounts = ({ folders }: RunningServer): readonly Diagnostic[] =>
  folders.mounts.map(({ folder, source }) =>
    note('twin/mount', {
      message: `${printableLine(folder)} is on another machine: ${printableLine(source)}.`,
      remedy: 'Mount it on the second machine, too: copy its line of /etc/fstab.',
    }),
  );
