/** The command of a job or a worker: its fields in relais.yaml, who runs it and where, and its lines in a unit. */

import * as z from 'zod';
import { usedBackends } from '../../config/backends.ts';
import type { BackendConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { textOf } from '../../config/grammar/grammar.ts';
import type { CommandLine } from '../../config/job-config.ts';
import { described } from '../../config/schema/fields.ts';
import { documentRoot, siteFolder } from '../../config/site-names.ts';
import { programFolder } from '../packaged/packaged-program.ts';
import { programNamed } from '../packaged/program-list.ts';
import { environmentFile } from '../websites/unit/unit.ts';

export const runSchema = textOf({
  code: 'config/bad-job-command',
  hasLines: true,
  why: (text) => {
    if (text.trim() === '') return 'is empty';
    return text.length > 2000 ? 'is longer than 2000 characters' : undefined;
  },
  remedy: 'Write a few lines as in a shell, without tabs. For more, write a script, and run it: run: sh bin/report.sh.',
});

const userSchema = textOf({
  code: 'config/bad-job-user',
  why: (text) => (/^[a-z_][a-z0-9_-]{0,31}$/.test(text) ? undefined : 'is not the name of a user'),
  pattern: '^[a-z_][a-z0-9_-]*$',
  remedy: 'Write the name of a user that exists on each node: user: myapp.',
});

const folderSchema = textOf({
  code: 'config/bad-job-folder',
  why: (text) =>
    /^(\/|(\/[\w.@+-]+)+)$/.test(text) && text.length < 200 && !/\/\.\.?(\/|$)/.test(text)
      ? undefined
      : 'is not the whole path of a folder on the nodes',
  pattern: '^/',
  remedy: 'Write a path such as /srv/app.',
});

/** Who runs a command, and where. */
export const runAsShape = {
  site: described(
    z.string(),
    'The site in whose folder it runs, if the service has several with a folder.',
    'shop.test',
  ).optional(),
  user: described(
    userSchema,
    'The user that runs it. Default: that of its web site, or www-data. Needed for a program.',
    'myapp',
  ).optional(),
  folder: described(
    folderSchema,
    'The folder on the nodes in which it runs. Default: that of the site, or of the program that relais copies.',
    '/srv/app',
  ).optional(),
};

type RunAs = z.output<z.ZodObject<typeof runAsShape>>;

/** The parts of the file that say where the code of a service is. */
export interface Surroundings extends Pick<ServiceConfig, 'name' | 'server'> {
  readonly backends: readonly BackendConfig[];
}

/** A site with a folder, or a program. */
interface Code {
  readonly site?: string;
  readonly user?: string | undefined;
  /** Paths on the nodes. */
  readonly folder?: string | undefined;
  readonly environment?: string | undefined;
}

/** Returns the sites of a service that have a folder, then its own program, or those to which its sites point. */
export const codeOf = ({ name, server, backends }: Surroundings): readonly Code[] => {
  const used = new Set(usedBackends({ server }, backends).map(({ unit }) => unit));
  const programs = [{ name, server }, ...backends.filter((each) => used.has(each.server.unit ?? ''))];
  return [
    ...(server?.sites ?? [])
      .filter(({ roots }) => roots.size > 0)
      .map(({ serverName, user }) => ({ site: serverName, user, folder: documentRoot(serverName) })),
    ...programs
      .map((each) => ({
        folder: each.server?.files?.folder && documentRoot(each.name),
        environment: each.server?.files?.environment && environmentFile(each.name),
      }))
      .filter(({ folder, environment }) => (folder ?? environment) !== undefined),
  ];
};

export const commandLineOf = (run: string, { site, user, folder }: RunAs, around: Surroundings): CommandLine => {
  const all = codeOf(around);
  const [named] = all.filter((each) => (site === undefined ? each.folder === folder : each.site === site));
  // Among several programs, only `folder:` can say which one is meant.
  const own = named ?? (all[0]?.site !== undefined || all.length === 1 ? all[0] : undefined);
  return {
    run: scriptOf(run),
    user: user ?? (site === undefined && folder !== undefined ? userIn(folder, around) : own?.user) ?? 'www-data',
    folder: folder ?? own?.folder ?? '/',
    environment: own?.environment,
  };
};

/** Returns the user of the site that has this folder, or of the only one. */
const userIn = (folder: string, { server }: Surroundings): string | undefined =>
  server?.sites.find(
    ({ serverName, program, isAlone }) =>
      isAlone ||
      (program === undefined ? [siteFolder(serverName)] : [programFolder(program), programNamed(program)?.root]).some(
        (top) => `${folder}/`.startsWith(`${top}/`),
      ),
  )?.user;

/** Several lines end at the first that fails. Otherwise only the last one would count, and the run would seem fine. */
export const scriptOf = (run: string): string => {
  const text = run.replace(/\n+$/, '');
  return text.includes('\n') ? `set -e\n${text}` : text;
};

/** The lines of a unit's section [Service] that run it. */
export const execLines = ({ run, user, folder }: CommandLine): string =>
  `ExecStart=/bin/sh -c ${quoteInUnit(`cd ${folder} || exit; ${run}`)}\nUser=${user}\n`;

export const environmentLine = (environment: string | undefined): string =>
  environment === undefined ? '' : `EnvironmentFile=${environment}\n`;

/** systemd.service(5), "COMMAND LINES"; systemd.syntax(7), "QUOTING"; systemd.unit(5), "SPECIFIERS". */
const quoteInUnit = (text: string): string =>
  `"${text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('$', '$$$$').replaceAll('%', '%%').replaceAll('\n', '\\n')}"`;
