/** Asks a node how far a program of Debian is set up, and plans the rest for all nodes together. */
import { look, script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { volumeProgram } from '../../config/stack-names.ts';
import type { Change, ElementKind } from '../../plan/element-kind.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { openMark, type PackagedProgram, passwordFile, programFolder, setUpMark } from './packaged-program.ts';
import type { ProgramElement } from './program-element.ts';
import { programNamed } from './program-list.ts';

const body = `my ($set_up, $open, @enabled) = @ARGV;
print "set-up\\n" if !-e $set_up;
print "open\\n" if !-e $open;
print "quiet\\n" if grep { -e } map { glob } @enabled;`;

const enabledFiles = ({ apacheConf, units = [] }: Partial<PackagedProgram> = {}): readonly string[] => [
  ...(apacheConf === undefined ? [] : [`/etc/apache2/conf-enabled/${apacheConf}`]),
  ...units.map((unit) => `/etc/systemd/system/*.wants/${unit}`),
];

export const programKind: ElementKind<ProgramElement> = {
  kind: 'program',
  question: ({ program }) => `whether ${program} is set up`,
  id: ({ program }) => `program ${program}`,
  query: ({ program }) => look(body, setUpMark(program), openMark(program), ...enabledFiles(programNamed(program))),
  read: ({ exitCode, stdout }, desired) => {
    const lacks = (['set-up', 'open', 'quiet'] as const).filter((word) => stdout.split('\n').includes(word));
    return exitCode === 0 ? { ...desired, ...(lacks.length === 0 ? {} : { lacks }) } : undefined;
  },
  change: () => undefined,
};

export const programChanges = ({ desired, actual }: Pick<Compared, 'desired' | 'actual'>): readonly Change[] => {
  const seen = [...desired.values()].flatMap((elements) =>
    [...elements].flatMap(([id, element]): readonly ProgramElement[] => {
      if (element.kind !== 'program') return [];
      const there = actual.get(element.node)?.get(id);
      return [{ ...element, lacks: there?.kind === 'program' ? there.lacks : ['set-up', 'open'] }];
    }),
  );
  return [...Map.groupBy(seen, ({ program }) => program)].flatMap(([name, nodes]) => {
    const [program, first] = [programNamed(name), nodes[0]];
    if (program === undefined || first === undefined) return [];
    // A node on which the site was open has had the data. If they are gone, a new program would hide that.
    const isNew = nodes.every(({ lacks = [] }) => lacks.includes('set-up') && lacks.includes('open'));
    return [
      ...(isNew ? [setUpChange(program, first, nodes)] : []),
      ...nodes.flatMap((node) => nodeChange(program, node)),
    ];
  });
};

const setUpProgram = programText(import.meta.url, './set-up.sh');

const setUpChange = (program: PackagedProgram, first: ProgramElement, all: readonly ProgramElement[]): Change => {
  const { site, origin, volume } = first;
  const { name, title, database = '', account, grants = '', setUp } = program;
  const parts = [
    ...(database === '' ? [] : [`the database ${name}`]),
    `settings in ${programFolder(name)}`,
    ...(account === undefined ? [] : [`the account ${account}`]),
  ];
  const password = account === undefined ? '' : passwordFile(name);
  const run = script(setUpProgram, name, programFolder(name), site, database, password, grants, setUp);
  const onOneNode = volume === undefined ? run : { ...run, argv: [volumeProgram, 'lend', volume, ...run.argv] };
  return {
    difference: { node: 'cluster', change: 'add', title: `a new ${title} for ${site}: ${parts.join(', ')}`, origin },
    steps: (volume === undefined ? [first] : all).map(({ node }) => ({
      ...{ id: `${node}/set up ${name}`, node, origin },
      // The database runs, and the folder is copied or can be mounted.
      wave: volume === undefined ? 'start' : 'first-migrate',
      title: `set up ${title}${volume === undefined ? '' : ', if this node has its folder'}`,
      action: { kind: 'run', commands: [withTimeout(onOneNode, 30 * 60_000)] },
    })),
  };
};

/** a2disconf(8) remembers it, so that an upgrade of the package does not enable the file again. */
const disable = `conf=$1; shift
if [ -n "$conf" ] && [ -e "/etc/apache2/conf-enabled/$conf" ]; then
  a2disconf -q "$conf" && systemctl try-reload-or-restart apache2.service || exit
fi
for unit; do
  ! systemctl --quiet is-enabled "$unit" || systemctl --quiet disable --now "$unit" || exit
done`;

const openSite = programText(import.meta.url, './open-site.sh');

const nodeChange = (
  program: PackagedProgram,
  { node, site, origin, lacks = [] }: ProgramElement,
): readonly Change[] => {
  const { name, title, root, apacheConf = '', units = [] } = program;
  const isClosed = lacks.includes('open');
  if (!isClosed && !lacks.includes('quiet')) return [];
  const own = [apacheConf, ...units].filter((each) => each !== '').join(', ');
  const quiet: Step = {
    ...{ id: `${node}/quiet ${name}`, node, origin, wave: 'prepare' },
    title: `disable ${own} of the package`,
    action: { kind: 'run', commands: [withTimeout(script(disable, apacheConf, ...units), 120_000)] },
  };
  const open: Step = {
    ...{ id: `${node}/program ${name}`, node, origin, wave: 'configure' },
    title: `wait for the files of ${title}, and open ${site}`,
    action: {
      kind: 'run',
      commands: [withTimeout(script(openSite, programFolder(name), root, openMark(name)), 15 * 60_000)],
    },
  };
  return [
    {
      difference: isClosed
        ? { node, change: 'add', title: `${title} at ${site}`, origin }
        : { node, change: 'change', title: `${own} of ${title}'s package: disabled`, origin },
      steps: [...(own === '' ? [] : [quiet]), ...(isClosed ? [open] : [])],
    },
  ];
};
