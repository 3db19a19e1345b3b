/** Plans the accounts of sites. docs/decisions/site-users.md has the reasons for the order of the steps. */
import { createHash } from 'node:crypto';
import { type Command, command, look, script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { ownedSites, usersFile, usersProgram } from '../../config/site-accounts.ts';
import { accountComment } from '../../config/site-names.ts';
import type { Settings } from '../../contracts/site-users.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { Unclear } from '../../facts/answer.ts';
import type { Change, ElementKind } from '../../plan/element-kind.ts';
import type { Step, Wave } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { allPhpWorkers } from '../sizes/changes.ts';
import { settingsOf } from './settings.ts';
import type { SiteUsersElement } from './users-element.ts';

const lookProgram = programText(import.meta.url, './look.pl');

export const usersKind: ElementKind<SiteUsersElement> = {
  kind: 'site-users',
  question: () => 'which accounts its sites have',
  id: () => 'site-users',
  query: ({ expected }) => ({ ...look(lookProgram, ...expected), name: 'site-users' }),
  read: ({ exitCode, stdout, stderr }, desired) => {
    if (exitCode !== 0) throw new Unclear(`The query ended with exit code ${exitCode}. ${stderr}`);
    const after = (word: string): readonly string[] =>
      stdout.split('\n').flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1) : []));
    return { ...desired, seen: { settings: after('settings').join('\n'), faults: after('fault').map(visible) } };
  },
  change: () => undefined,
};

export const expectedOf = (config: ClusterConfig): readonly string[] =>
  settingsOf(config, 0).sites.flatMap(({ user, pool, closed, written }) => [
    `account ${user}`,
    ...(pool === '' ? [] : [`pool ${pool}`]),
    ...closed.map((folder) => `closed ${folder}`),
    ...written.map((folder) => `written ${folder} ${user}`),
  ]);

export const userChanges = (compared: Pick<Compared, 'config' | 'actual' | 'desired'>): readonly Change[] => {
  const { config, actual, desired } = compared;
  const wanted = [...desired.values()][0]?.get('site-users');
  const settings = settingsOf(config, allPhpWorkers(compared), wanted?.kind === 'site-users' ? wanted.served : {});
  const origin = ownedSites(config)[0]?.place ?? config.place;
  return config.nodes.flatMap(({ name: node }) => {
    const elements = actual.get(node);
    if (elements === undefined) return [];
    // A node is also asked for the files of earlier applies.
    if (settings.sites.length === 0) return elements.has(`file ${usersProgram}`) ? lastRemoved({ node, origin }) : [];
    const there = elements.get('site-users');
    const seen = (there?.kind === 'site-users' && there.seen) || { settings: '', faults: [] };
    return seen.settings === textOf(settings) && seen.faults.length === 0
      ? []
      : change({ node, origin }, settings, seen);
  });
};

type About = Pick<SiteUsersElement, 'node' | 'origin'>;

const textOf = (settings: Settings): string => JSON.stringify(settings, undefined, 2);

const stepOf = (about: About, wave: Wave, title: string, run: Command): Step => ({
  ...{ ...about, id: `${about.node}/site users ${wave}`, wave, title },
  // A folder may have millions of files.
  action: { kind: 'run', commands: [withTimeout(run, 1_800_000)] },
});

const setStep = (about: About, wave: Wave, title: string, text: string): Step => ({
  ...stepOf(about, wave, title, withStdin(command(usersProgram, 'set'), text)),
  backupTargets: [{ kind: 'path', path: usersFile }],
});

const giveBack = 'give sites without a user back to www-data';

const lastRemoved = (about: About): Change => ({
  difference: {
    ...about,
    change: 'remove',
    title: 'users of sites: www-data gets their files, sessions and databases',
  },
  steps: [setStep(about, 'prepare', giveBack, '')],
});

const change = (about: About, settings: Settings, seen: NonNullable<SiteUsersElement['seen']>): Change => {
  const text = `${textOf(settings)}\n`;
  const before = [...seen.settings.matchAll(/"name": "([\w.-]+)"/g)].map(([, name = '']) => name);
  const leaving = before.filter((name) => !settings.sites.some((site) => site.name === name));
  const users = [...new Set(settings.sites.map(({ user }) => user))];
  const accounts = script(makeAccounts, accountComment, ...users.flatMap((user) => [user, numberOf(user)]));
  return {
    difference: {
      ...{ ...about, change: seen.settings === '' ? 'add' : 'change' },
      title: `users of sites: ${users.join(', ')}`,
      detail:
        seen.settings === textOf(settings)
          ? seen.faults
          : [...describe(settings), ...leaving.map((name) => `www-data gets the files and the database of ${name}`)],
    },
    steps: [
      stepOf(about, 'stage', 'create the accounts of the sites', accounts),
      ...(leaving.length === 0 ? [] : [setStep(about, 'prepare', giveBack, text)]),
      setStep(about, 'files', 'close the folders of the sites, and set up their PHP', text),
      stepOf(about, 'start', 'give each site to its user, while its requests wait', command(usersProgram, 'switch')),
      stepOf(about, 'configure', 'revoke former logins to their databases', command(usersProgram, 'revoke')),
    ],
  };
};

const describe = ({ sites, logins }: Settings): readonly string[] => [
  ...sites.map(({ name, user, pool, workers, memoryMb, written }) =>
    [
      `${name} belongs to ${user}`,
      ...(pool === '' ? [] : [`with up to ${workers} PHP workers in ${memoryMb} MB`]),
      ...written.map((folder) => `with ${folder}`),
    ].join(', '),
  ),
  ...logins.map(
    ({ database, user, connections }) =>
      `the login to the database ${database} is ${user}, with up to ${connections} connections`,
  ),
];

/** The same on each node, also on a later one. Debian and systemd give out none of these numbers. */
const numberOf = (user: string): string =>
  String(70_000 + (createHash('sha256').update(user).digest().readUInt32BE() % 30_000));

/** If the number is taken, any other will do: copies and backups go by name. */
const makeAccounts = `set -e
comment=$1
shift
install -d -m 755 /var/lib/site-users
while [ $# -gt 0 ]; do
  if ! getent passwd "$1" >/dev/null; then
    number=--uid=$2
    ! getent passwd "$2" >/dev/null || number=--system
    useradd --system "$number" --user-group -c "$comment" -d "/var/lib/site-users/$1" -s /usr/sbin/nologin -- "$1"
  fi
  [ "$(getent passwd "$1" | cut -d: -f5)" = "$comment" ] || { echo "$1 is somebody else's account." >&2; exit 1; }
  install -d -m 700 -o "$1" -g "$(id -g "$1")" "/var/lib/site-users/$1"
  shift 2
done`;
