/** The questions of `relais init` about what the address serves. */
import { existsSync } from 'node:fs';
import type { NewFile } from '../config/new-file.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { ask, Cancelled, given, output, problemOf } from './ask-one.ts';
import { log, select, spinner } from './prompts.ts';

export type Served = Pick<NewFile, 'sites' | 'server' | 'tls' | 'unit' | 'program' | 'database' | 'sync' | 'packages'>;

/** Reads which sites a machine already serves. */
export type TakeOver = (node: NewFile['nodes'][number]) => Promise<Served | Diagnostic>;

interface Machines {
  readonly nodes: NewFile['nodes'];
  /** '' if there is none. */
  readonly arbiter: string;
}

export const askServed = async (machines: Machines, takeOver: TakeOver): Promise<Served> => {
  const what = given(
    await select({
      message: 'What will this address serve?',
      initialValue: 'pages',
      options: [
        { value: 'pages', label: 'a folder of HTML pages' },
        { value: 'php', label: 'a PHP site', hint: 'with or without a database' },
        { value: 'program', label: 'a program that listens on a port', hint: 'behind nginx' },
        { value: 'compose', label: 'the containers of a compose.yaml', hint: 'behind nginx' },
        { value: 'there', label: 'web sites that one of the machines already serves' },
        { value: 'nothing', label: 'only the address', hint: 'you can add services to the file later' },
      ],
      output,
    }),
  );
  if (what === 'there') return await askTakeOver(machines, takeOver);
  if (what === 'nothing') return { sites: [] };
  const name = await ask('Domain name of the site', { placeholder: 'www.example.org' }, (each) =>
    each === '' ? 'Enter the domain name that visitors type.' : problemOf({ sites: [{ name: each, root: '.' }] }),
  );
  if (what === 'php') return await askPhp(name, machines);
  if (what === 'compose') return await askCompose(name);
  return what === 'pages' ? await askPages(name) : await askProgram(name);
};

const askPages = async (name: string): Promise<Served> => ({ sites: [{ name, root: await askRoot(name) }] });

const askCompose = async (name: string): Promise<Served> => {
  const compose = await ask('Path of its compose file', { usual: './compose.yaml' }, (each) =>
    existsSync(each) ? undefined : 'There is no such file.',
  );
  return { server: 'nginx', sites: [{ name, compose }] };
};

const askRoot = (name: string): Promise<string> =>
  ask('Folder with its pages', { usual: './site' }, (each) => problemOf({ sites: [{ name, root: each }] }));

const askPhp = async (name: string, { nodes, arbiter }: Machines): Promise<Served> => {
  const sites = [{ name, root: await askRoot(name), php: 'yes' as const }];
  // Two votes are not enough for a database: the loss of one node would stop all writes.
  if (nodes.length < 3 && arbiter === '') {
    log.info('A database needs an arbiter, so this site gets none. You can add both to the file later.', { output });
    return { sites };
  }
  const engine = given(
    await select({
      message: 'Which database does it use?',
      initialValue: 'none',
      options: [
        { value: 'none', label: 'none' },
        { value: 'mariadb', label: 'MariaDB or MySQL' },
        { value: 'postgresql', label: 'PostgreSQL' },
      ],
      output,
    }),
  );
  if (engine !== 'mariadb' && engine !== 'postgresql') return { sites };
  const group = arbiter === '' ? { nodes } : { nodes, arbiter };
  const database = await ask('Name of the database; relais creates it', { usual: 'site' }, (each) =>
    problemOf({ ...group, sites, database: { engine, name: each } }),
  );
  return { sites, database: { engine, name: database } };
};

const askProgram = async (name: string): Promise<Served> => {
  const urlOf = (port: string): string => `http://127.0.0.1:${port}`;
  const port = await ask('Port on which the program listens', { usual: '3000' }, (each) =>
    /^\d+$/.test(each) && Number(each) > 0 && Number(each) < 65_536
      ? problemOf({ sites: [{ name, proxy: urlOf(each) }] })
      : 'Enter a port number, such as 3000.',
  );
  const served: Served = { server: 'nginx', sites: [{ name, proxy: urlOf(port) }] };
  const folder = await ask(
    'Folder of the program; relais copies it to every machine',
    { placeholder: 'leave empty if it is already on the machines' },
    (each) => (each === '' ? undefined : problemOf({ ...served, program: { folder: each, command: 'node' } })),
  );
  if (folder !== '') {
    const command = await ask('Command that starts it in that folder', { usual: 'node server.js' }, (each) =>
      each === '' ? 'Enter the command as you would type it there, such as node server.js.' : undefined,
    );
    return { ...served, program: { folder, command } };
  }
  const unit = await ask(
    'systemd unit of the program; the cluster starts and monitors it on every machine',
    { placeholder: 'leave empty if something else starts it' },
    (each) => (each === '' ? undefined : problemOf({ ...served, unit: each })),
  );
  return unit === '' ? served : { ...served, unit };
};

/** Asks again when the chosen machine serves no site. */
const askTakeOver = async (machines: Machines, takeOver: TakeOver): Promise<Served> => {
  const { nodes } = machines;
  const name = given(
    await select({
      message: 'Which machine serves them?',
      options: nodes.map((node) => ({ value: node.name, label: node.name })),
      output,
    }),
  );
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) throw new Cancelled();
  const waiting = spinner({ output });
  waiting.start(`Reading what ${name} serves`);
  const served = await takeOver(node);
  if ('code' in served) {
    waiting.stop(`${served.message} ${served.remedy}`);
    return await askServed(machines, takeOver);
  }
  waiting.stop(`Found ${served.sites.map((site) => site.name).join(', ')}.`);
  return served;
};
