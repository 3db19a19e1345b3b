/** Judges what was seen on a machine: what is in the way of the next release, and what changes. */
import { quote } from '../../command/quote.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { ReleaseStep } from '../../facts/releases.ts';
import type { MachineSeen } from './look-at-machine.ts';

export interface MachineJudged {
  readonly obstacles: readonly Diagnostic[];
  /** A sentence each. */
  readonly changes: readonly string[];
}

/** @param without packages that the admin gives up */
export const judgeMachine = (seen: MachineSeen, step: ReleaseStep, without: readonly string[]): MachineJudged => ({
  obstacles: [ofApt, ofPackages, ofBoot, ofRoom]
    .flatMap((find) => find(seen, step, without))
    .map(([code, message, remedy]) => fault(`release/${code}`, { host: seen.name, message: visible(message), remedy })),
  changes: changesOf(seen, step).map(visible),
});

type Obstacle = readonly [code: string, message: string, remedy: string];
type Find = (seen: MachineSeen, step: ReleaseStep, without: readonly string[]) => readonly Obstacle[];

const ifAny = <T>(found: readonly string[], make: (names: string, words: string) => T): readonly T[] =>
  found.length === 0 ? [] : [make(found.join(', '), found.map(quote).join(' '))];

/** The cluster and its data depend on these. Other builds of them were not tried. */
const essential =
  /^(php|mariadb|mysql|galera|postgresql|patroni|etcd|corosync|pacemaker|apache2|nginx|haproxy|syncthing|redis|valkey|nodejs)/;

const ofApt: Find = ({ name, lines, sources }, { debian, codename }) => [
  ...ifAny(
    sources.hasRelease ? [] : [name],
    (): Obstacle => [
      'no-source',
      `${name} has no source of apt for Debian ${debian[0]} itself.`,
      `Add a mirror of Debian for ${codename[0]} to /etc/apt/sources.list there.`,
    ],
  ),
  ...ifAny(
    lines('unfinished'),
    (): Obstacle => [
      'packages-unfinished',
      `${name} has packages whose installation did not finish.`,
      `Type on ${name}: dpkg --configure -a; apt-get -f install`,
    ],
  ),
  ...ifAny(
    lines('hold'),
    (names, words): Obstacle => [
      'packages-held',
      `${name} holds back ${names}, so apt can't upgrade everything.`,
      `Type on ${name}: apt-mark unhold ${words}`,
    ],
  ),
  ...ifAny(
    lines('pin'),
    (names, words): Obstacle => [
      'packages-pinned',
      `${name} prefers certain versions or releases in ${names}, so apt would mix two releases.`,
      `Move that away. Type on ${name}: mv -i ${words} /root/`,
    ],
  ),
  ...ifAny(
    lines('foreign').filter((each) => essential.test(each)),
    (names, words): Obstacle => [
      'foreign-packages',
      `${name} has ${names} from a source other than Debian. relais knows the upgrade only for Debian's own packages.`,
      `Install Debian's versions, or upgrade by hand: docs/updates.md#the-next-debian. To see the sources, type on ${name}: apt-cache policy ${words}`,
    ],
  ),
];

/** Packages that somebody chose, or that a site may need, and that would be gone. Libraries only get new names. */
const lostPackages = ({ lines, changes: { successors, kept, words } }: MachineSeen): readonly string[] => {
  const [manual, absent, added] = [new Set(lines('manual')), lines('absent'), new Set(lines('new'))];
  return lines('removed')
    .filter((name) => {
      const successor = successors.get(name);
      if (successor !== undefined) return absent.includes(successor) && !kept.includes(name);
      return (
        manual.has(name) && !/^lib(?!apache2)/.test(name) && !added.has(`${name}t64`) && !words.includes(`${name}-`)
      );
    })
    .toSorted();
};

const ofPackages: Find = (seen, { debian, postgresql }, without) => {
  const { name, lines, changes } = seen;
  const isLost = (each: string): boolean =>
    lines('removed').includes(each) || lines('absent').includes(changes.successors.get(each) ?? '');
  return [
    ...ifAny(
      lostPackages(seen).filter((each) => !without.includes(each)),
      (names, words): Obstacle => [
        'packages-lost',
        `${name} would lose ${names}: Debian ${debian[1]} has no successor.`,
        `If nothing needs that, add: --without ${words.replaceAll(' ', ',')}`,
      ],
    ),
    ...ifAny(
      changes.kept.filter(isLost),
      (names, words): Obstacle => [
        'database-packages',
        `${name} has ${names}. Debian ${debian[1]} can't keep that for PostgreSQL ${postgresql[0]}, or lacks it for ${postgresql[1]}.`,
        `If no database uses it, type on ${name}: apt-get remove ${words}\nOtherwise upgrade by hand: docs/updates.md#the-next-debian`,
      ],
    ),
  ];
};

const hasKernel = ({ lines }: MachineSeen): boolean => lines('installed').some((each) => /^linux-image-\d/.test(each));

const ofBoot: Find = (seen, { debian }) => {
  const { name, lines } = seen;
  const [architecture = ''] = lines('architecture');
  const isFollowed = lines('installed').some((each) => /^linux-image-\D/.test(each));
  return [
    ...ifAny(
      ['amd64', 'arm64'].includes(architecture) ? [] : [architecture],
      (): Obstacle => [
        'architecture',
        `${name} is a machine of the kind ${architecture}. relais upgrades only amd64 and arm64.`,
        `Install Debian ${debian[1]} there yourself.`,
      ],
    ),
    ...ifAny(
      hasKernel(seen) && !isFollowed ? [name] : [],
      (): Obstacle => [
        'no-kernel',
        `${name} has only a kernel with a number in its name, so it would not get the new one.`,
        `Type on ${name}: apt-get install linux-image-${architecture}`,
      ],
    ),
    ...ifAny(
      lines('lost-boot-disk'),
      (names): Obstacle => [
        'boot-disk',
        `GRUB on ${name} installs itself on ${names}, which is not there. The machine might not boot.`,
        `Choose its disk. Type on ${name}: dpkg-reconfigure grub-pc`,
      ],
    ),
    ...ifAny(
      lines('plain-disk'),
      (names): Obstacle => [
        'plain-encryption',
        `Debian ${debian[1]} has other defaults for plain dm-crypt, so ${name} could no longer read ${names}.`,
        'Add those of these options that its line in /etc/crypttab lacks: cipher=aes-cbc-essiv:sha256,size=256,hash=ripemd160',
      ],
    ),
    ...ifAny(
      lines('dsa'),
      (names): Obstacle => [
        'dsa-keys',
        `${names} on ${name} has only DSA keys, which ssh of Debian ${debian[1]} does not accept.`,
        'Add a newer key there: ssh-keygen -t ed25519, then ssh-copy-id',
      ],
    ),
  ];
};

const megabytes = (text = ''): number => {
  const [, number = '0', unit = ''] = /([\d,.]+) ([kMG]?)B/.exec(text) ?? [];
  return Math.ceil(Number(number.replaceAll(',', '')) * 1000 ** (['', 'k', 'M', 'G'].indexOf(unit) - 2));
};

const downloadMb = ({ lines }: MachineSeen): number => megabytes(lines('Need')[0]);

/** dpkg keeps the old files of a package until it has unpacked the new ones. */
const spareMb = 1000;

const ofRoom: Find = (seen) => {
  const { name, lines } = seen;
  const needs: Readonly<Record<string, number>> = {
    '/usr': spareMb + megabytes(lines('After').find((line) => line.includes('additional'))),
    '/var/cache/apt/archives': downloadMb(seen) + 200,
    '/boot': hasKernel(seen) ? 300 : 0,
  };
  const folders = lines('free').map((line) => line.split(' '));
  return [...Map.groupBy(folders, ([, , device]) => device).values()].flatMap((same): readonly Obstacle[] => {
    const [folder = '', free = '0'] = same[0] ?? [];
    const needed = same.reduce((sum, [each = '']) => sum + (needs[each] ?? 0), 0);
    if (Number(free) >= needed) return [];
    const remedy = `Delete files there. To delete old kernels and packages, type on ${name}: apt-get autoremove --purge; apt-get clean`;
    return [['no-room', `${name} needs ${needed} MB on the disk of ${folder}, and ${free} MB are free.`, remedy]];
  });
};

const changesOf = (seen: MachineSeen, { debian, php, python }: ReleaseStep): readonly string[] => {
  const { lines, sources } = seen;
  const settings = [...new Set(lines('php').map((line) => line.replace(/^\S+ |=.*/g, '')))];
  const unused = lines('environment').filter((each) => !lines('used-environment').includes(each));
  const byHand = lines('installed').filter((each) => ['dovecot-core', 'rabbitmq-server'].includes(each));
  return [
    ...ifAny(lines('new'), () => `${lines('new').length} packages, ${downloadMb(seen)} MB to download, and a reboot`),
    ...ifAny(lostPackages(seen), (names) => `removed without a successor: ${names}`),
    ...sources.disabled.map((source) => `this source of apt is switched off: ${source}`),
    ...ifAny([...settings, ...lines('pool')], (names) => `carried over from PHP ${php[0]} to ${php[1]}: ${names}`),
    ...ifAny(
      lines('used-environment'),
      (names) => `${names} was made for Python ${python[0]}: relais stops, and says how to make it again`,
    ),
    ...ifAny(unused, (names) => `${names} was made for Python ${python[0]}, and will not work afterwards`),
    ...ifAny(
      lines('names-version'),
      (names) => `edit this, because it names PHP ${php[0]} or Python ${python[0]}: ${names}`,
    ),
    ...ifAny(
      lines('card').map((line) => line.split(' ')[0] ?? ''),
      (names) => `network cards keep their names: ${names}`,
    ),
    ...ifAny(lines('sysctl'), () => '/etc/sysctl.conf is copied to /etc/sysctl.d/99-sysctl-kept.conf'),
    ...ifAny(byHand, (names) => `needs your work afterwards, see the release notes of Debian ${debian[1]}: ${names}`),
  ];
};
