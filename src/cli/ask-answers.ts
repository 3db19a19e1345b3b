/** Asks on a terminal for the answers that the options of `relais init` do not give. */
import { existsSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { cancel, intro, isCancel, log, outro, select, spinner, text } from '@clack/prompts';
import { isDoorWord, seemApart } from '../config/door.ts';
import { faultsOfParts, type NewFile } from '../config/new-file.ts';
import { profiles } from '../config/schema/fields.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { holds, parseSubnet } from '../net/ip.ts';

export type Answers = Partial<NewFile>;

type Served = Pick<NewFile, 'sites' | 'server' | 'tls' | 'unit' | 'program' | 'database' | 'sync' | 'packages'>;

/** Reads which sites a machine already serves. */
export type TakeOver = (node: NewFile['nodes'][number]) => Promise<Served | Diagnostic>;

/** The admin pressed Ctrl-C or Esc. Only `given` throws it. */
class Cancelled extends Error {}

const output = process.stderr;

/** @returns undefined when the admin cancelled the questions. */
export const askAnswers = async (known: Answers, takeOver: TakeOver): Promise<NewFile | undefined> => {
  intro('A first relais.yaml', { output });
  try {
    const cluster = known.cluster ?? (await askCluster());
    const nodes = known.nodes ?? (await askNodes());
    const arbiter = known.arbiter ?? (await askArbiter(nodes, known.address));
    const fencing = known.fencing ?? (await askFencing(nodes, arbiter));
    const address = known.address ?? (await askPlaces(nodes, arbiter)) ?? (await askAddress(nodes));
    const served: Served =
      known.sites === undefined ? await askServed({ nodes, arbiter }, takeOver) : { ...known, sites: known.sites };
    const prefer = known.prefer ?? (await askPrefer(nodes));
    const failover = known.failover ?? (await askFailover());
    outro('No more questions.', { output });
    return {
      ...{ cluster, nodes, fencing, address, failover, sites: served.sites },
      ...{ server: served.server, tls: served.tls, unit: served.unit, program: served.program },
      ...(served.database !== undefined && { database: served.database }),
      ...(served.sync !== undefined && { sync: served.sync }),
      ...(served.packages !== undefined && { packages: served.packages }),
      ...(arbiter !== '' && { arbiter }),
      ...(prefer !== '' && { prefer }),
    };
  } catch (error) {
    if (!(error instanceof Cancelled)) throw error;
    cancel('Nothing was written.', { output });
    return undefined;
  }
};

const askCluster = (): Promise<string> =>
  ask('Name of the cluster', { usual: 'cluster-ha' }, (cluster) => problemOf({ cluster }));

const askNodes = async (): Promise<NewFile['nodes']> => {
  const nodes: { name: string; address: string }[] = [];
  for (;;) {
    const optional = nodes.length >= 2;
    const name = await ask(
      optional
        ? 'Host name of another machine that serves visitors (uname -n)'
        : `Host name of the ${nodes.length === 0 ? 'first' : 'second'} machine (uname -n)`,
      optional ? { placeholder: 'leave empty if there is none; an arbiter comes in the next question' } : {},
      (given) => {
        if (given === '') return optional ? undefined : 'Enter at least two machines.';
        if (nodes.some((node) => node.name === given)) return 'This name is already in the list.';
        return problemOf({ nodes: [...nodes, { name: given, address: '192.0.2.252' }] });
      },
    );
    if (name === '') return nodes;
    const address = await ask(`Address of ${name}`, {}, (given) =>
      problemOf({ nodes: [...nodes, { name, address: given }] }),
    );
    nodes.push({ name, address });
  }
};

/** An odd number of machines always has a majority, so it needs no arbiter. */
const askArbiter = async (nodes: NewFile['nodes'], address = ''): Promise<string> => {
  const isNeeded = isDoorWord(address);
  if (nodes.length % 2 === 1 && !isNeeded) return '';
  log.info(
    'If the network between the machines fails, each may assume that the other one is dead, and both serve. A third machine decides which one continues. Any Debian machine that is always on can do this, such as a NAS or a monitoring host. It needs less than 50 MB of memory there.',
    { output },
  );
  return ask(
    'Address of this third machine, the arbiter',
    { placeholder: isNeeded || seemApart(nodes) ? 'machines in two places need one' : 'leave empty if there is none' },
    (arbiter) => {
      if (arbiter !== '') return problemOf({ nodes, arbiter });
      return isNeeded ? 'Machines in two places need an arbiter.' : undefined;
    },
  );
};

/** Without a third vote, a watchdog would reset both machines. */
const askFencing = async (nodes: NewFile['nodes'], arbiter: string): Promise<NewFile['fencing']> => {
  if (nodes.length % 2 === 0 && arbiter === '') return 'none';
  const answer = given(
    await select({
      message: 'A machine that hangs can’t release the service address. What should force it to?',
      initialValue: 'none',
      options: [
        { value: 'none', label: 'nothing yet', hint: 'you can add a BMC, hypervisor or power strip to the file later' },
        {
          value: 'watchdog',
          label: 'its own watchdog, which resets it',
          hint: 'needs no password; the other machine takes over after about 20 s instead of 4 s',
        },
      ],
      output,
    }),
  );
  return answer === 'watchdog' ? 'watchdog' : 'none';
};

/** @returns undefined if an address can move between the nodes */
const askPlaces = async (nodes: NewFile['nodes'], arbiter: string): Promise<string | undefined> => {
  if (!seemApart(nodes)) return undefined;
  if (arbiter === '')
    return void log.warn('The machines seem to be in different networks. That needs an arbiter.', { output });
  const way = given(
    await select({
      message: 'The machines seem to be in different networks. How will visitors find the one that works?',
      options: [
        { value: 'name', label: 'by a name that I delegate to them', hint: 'a few DNS records, once' },
        { value: 'nodes', label: 'through my load balancer or proxy' },
        { value: 'address', label: 'by an address that moves', hint: 'they do have a network in common' },
      ],
      output,
    }),
  );
  if (way !== 'name') return way === 'nodes' ? way : undefined;
  return await ask('A new name below your domain', { placeholder: 'at.example.org' }, (address) =>
    isDoorWord(address) ? problemOf({ nodes, arbiter, address }) : 'Enter a name, such as at.example.org.',
  );
};

const askAddress = async (nodes: NewFile['nodes']): Promise<string> => {
  log.info('The service address is a free address in the same network. It moves between the machines.', { output });
  const prefix = prefixNear(nodes[0]?.address ?? '');
  const whole = (given: string): string => (given === '' || given.includes('/') ? given : `${given}/${prefix}`);
  const message = `Service address (with prefix /${prefix}, unless you add another one, such as 192.0.2.10/16)`;
  return whole(await ask(message, {}, (given) => problemOf({ nodes, address: whole(given) })));
};

/** Returns the prefix of the network that this machine shares with the address; otherwise the most common prefix. */
const prefixNear = (address: string): string => {
  const own = Object.values(networkInterfaces()).flatMap((each) => (each ?? []).flatMap(({ cidr }) => cidr ?? []));
  const shared = own.find((cidr) => {
    const subnet = parseSubnet(cidr);
    return subnet !== undefined && holds(subnet, address);
  });
  return shared?.split('/')[1] ?? (address.includes(':') ? '64' : '24');
};

interface Machines {
  readonly nodes: NewFile['nodes'];
  /** '' if there is none. */
  readonly arbiter: string;
}

const askServed = async (machines: Machines, takeOver: TakeOver): Promise<Served> => {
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

/** The default is to stay: every move is a risk when something is wrong with a machine. */
const askPrefer = async (nodes: NewFile['nodes']): Promise<string> =>
  given(
    await select({
      message:
        'When a machine fails, the address moves to another one. Should it move back automatically when that machine is healthy again?',
      initialValue: '',
      options: [
        { value: '', label: 'no', hint: 'it stays where it is' },
        ...nodes.map(({ name }) => ({ value: name, label: `yes, to ${name}` })),
      ],
      output,
    }),
  );

const hints = {
  fast: 'suspected after 0.3 s without contact; only for machines that are never overloaded',
  balanced: 'after 1 s',
  patient: 'after 3 s; for busy machines and networks',
} as const;

const askFailover = async (): Promise<string> =>
  given(
    await select({
      message: 'How fast should a lost machine be detected?',
      initialValue: 'balanced',
      options: profiles.map((value) => ({ value, label: value, hint: hints[value] })),
      output,
    }),
  );

const ask = async (
  message: string,
  /** `usual` is the answer to an empty line. */
  { usual = '', placeholder = usual }: { readonly usual?: string; readonly placeholder?: string },
  problem: (given: string) => string | undefined,
): Promise<string> => {
  const meant = (value: string | undefined): string => (value ?? '').trim() || usual;
  const answer = await text({ message, placeholder, output, validate: (value) => problem(meant(value)) });
  return meant(given(answer));
};

const given = (answer: string | symbol | undefined): string => {
  if (isCancel(answer)) throw new Cancelled();
  return typeof answer === 'string' ? answer : '';
};

/** Returns the first mistake in an answer, as one line. */
const problemOf = (answers: Answers): string | undefined => {
  const [first] = faultsOfParts(answers);
  return first === undefined ? undefined : `${first.message.replace(/^\S+: /, '')} ${first.remedy}`;
};
