/** `program:` begins a new installation, so it must not take the place of one that somebody uses. */
import type { Check } from '../../checks/check.ts';
import { script } from '../../command/command.ts';
import { type Diagnostic, fault, note } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { passwordFile, programFolder, setUpMark } from './packaged-program.ts';
import { type ProgramSite, programSitesOf } from './program-sites.ts';

/** $1 is the program's folder, then come patterns. Prints `set up`, `begun`, `unused`, or the first file of others. */
const findUse = `[ ! -e "$1/.relais-set-up" ] || { echo 'set up'; exit; }
[ ! -e "$1/.relais-unfinished" ] || { echo begun; exit; }
shift
for file in $@; do
  [ ! -e "$file" ] || grep -qs 'Made by relais' "$file" || { echo "$file"; exit; }
done
echo unused`;

export const programsNotInUse: Check = {
  id: 'programs',
  title: 'no program of Debian is replaced by a new one',
  run: async ({ config, nodes, options }) => {
    const found = config.services
      .flatMap(({ server }) => programSitesOf(server))
      .map(async (site) => {
        const { name, database, signsOfUse = [] } = site.program;
        const signs = [...signsOfUse, ...(database === undefined ? [] : [`/var/lib/mysql/${name}/*.frm`])];
        const ask = { ...script(findUse, programFolder(name), ...signs), name: 'program-in-use' };
        const answers = nodes.map(async ({ node, host }) => {
          return [node.name, (await host.run(ask, options)).stdout.trim()] as const;
        });
        return judgeUse(site, new Map(await Promise.all(answers)));
      });
    return (await Promise.all(found)).flat();
  },
};

/** @param answers of `findUse`, by node */
export const judgeUse = (
  { site, program }: ProgramSite,
  answers: ReadonlyMap<string, string>,
): readonly Diagnostic[] => {
  const { name, title, account } = program;
  const states = [...answers.values()];
  if (states.includes('set up')) return [];
  const [silent] = [...answers].find(([, answer]) => !/^(\/|begun$|unused$)/.test(answer)) ?? [];
  if (silent !== undefined) {
    return [
      fault('check/program-unknown', {
        ...{ host: silent, place: site.place },
        message: `${silent} did not report whether it already has a ${title}.`,
        remedy: 'Run the command again.',
      }),
    ];
  }
  const [host, file] = [...answers].find(([, answer]) => answer.startsWith('/')) ?? [];
  if (file !== undefined && !states.includes('begun')) {
    return [
      fault('check/program-in-use', {
        ...{ host, place: site.place },
        message: `${host} already has a ${title} (${visible(file)}), and program: would begin a new one, because no node has ${setUpMark(name)}.`,
        remedy: `To keep it, write its virtual host under conf: and its folders under sync:. If relais had set it up, restore ${programFolder(name)}. See docs/websites.md#programs-from-debians-packages`,
      }),
    ];
  }
  return [
    note('check/new-program', {
      place: site.place,
      message: `The apply sets up a new ${title} at ${site.serverName}.`,
      remedy:
        account === undefined
          ? `Afterwards, enter your settings in ${programFolder(name)} on the node with the address.`
          : `Afterwards, log in as ${account}. To see the password, type on a node: sudo cat ${passwordFile(name)}`,
    }),
  ];
};
