/** Asks on a terminal for the answers that the options of `relais init` do not give. */
import { networkInterfaces } from 'node:os';
import { isDoorWord, seemApart } from '../config/door.ts';
import type { NewFile } from '../config/new-file.ts';
import { profiles } from '../config/schema/fields.ts';
import { holds, parseSubnet } from '../net/ip.ts';
import { askAlerts } from './ask-alerts.ts';
import { ask, Cancelled, given, output, problemOf } from './ask-one.ts';
import { askServed, type Served, type TakeOver } from './ask-served.ts';
import { cancel, intro, log, outro, select } from './prompts.ts';

export type Answers = Partial<NewFile>;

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
    const notify = known.notify ?? (await askAlerts());
    outro('No more questions.', { output });
    return {
      ...{ cluster, nodes, fencing, address, failover, notify, sites: served.sites },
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
