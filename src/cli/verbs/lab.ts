/** `relais lab`: creates Debian hosts on this machine, to try a cluster and its faults. */
import { Option } from 'commander';
import { answerPrograms } from '../answer-programs.ts';
import { meantLab } from '../meant-lab.ts';
import type { LabUpOptions } from '../run-lab-up.ts';
import type { Verb } from '../verb.ts';
import { labDistance } from './lab-distance.ts';
import { labBmc, labCable, labFreeze, labIsolate, labPower, labReplaceDisk, labSnapshot } from './lab-faults.ts';
import { labProvider, labProviderHost } from './lab-provider.ts';

/** `relais lab up`: creates the hosts that a file names. */
const labUp: Verb = (group, cliContext) => {
  group
    .command('up')
    .summary('create the hosts of the file, without any cluster software, at their addresses')
    .description(
      'Creates the hosts that the file names, at their addresses: plain Debian with sshd and a user with sudo. Nodes and ' +
        'services without an address get one. Existing hosts stay. Without a file, creates plain nodes.',
    )
    .argument('[file]', 'the file; default: relais.yaml in this folder, if it exists')
    .option('--name <name>', "name of the lab; default: the cluster's name")
    .option('--debian <release>', 'Debian 13 (the default) or 12')
    .option('--nodes <count>', 'create this many nodes instead of those in a file')
    .option(
      '--vm <host[=kind]>',
      "make this host a virtual machine with Debian's kernel: installer (the default) or cloud; repeat it for more hosts",
      (word: string, earlier: readonly string[] = []) => [...earlier, word],
    )
    .option('--vm-memory <MB>', 'memory of each virtual machine; default: 2048')
    .option('--packages <names>', 'Debian packages that all hosts come with, separated by commas')
    .addOption(
      new Option('--engine <engine>', 'container engine; default: the one that is installed').choices([
        'podman',
        'docker',
      ]),
    )
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async (file: string | undefined, options: LabUpOptions) => {
      const { runLabUp } = await import('../run-lab-up.ts');
      await answerPrograms({ format: 'relais.lab-status/1', output: options.output }, cliContext, (heard) =>
        runLabUp(file, options, heard),
      );
    });
};

/** `relais lab down`: removes one lab. */
const labDown: Verb = (group, cliContext) => {
  group
    .command('down')
    .summary('remove the lab with its disks')
    .option('--name <name>', 'name of the lab, if there are several')
    .action(async ({ name }: { readonly name?: string }) => {
      const { downLab } = await import('../../extras/lab/down-lab.ts');
      const { elapsed } = await import('../phrases.ts');
      const beganAt = performance.now();
      // An incomplete lab may have no lab.json yet, so its name has to be enough.
      const meant = name ?? (await meantLab(undefined, cliContext)).name;
      const found = await downLab(meant);
      cliContext.err(
        found ? `Removed the lab ${meant} (${elapsed(performance.now() - beganAt)}).\n` : `There is no lab ${meant}.\n`,
      );
    });
};

/** `relais lab status`: shows the labs of this machine. */
const labStatus: Verb = (group, cliContext) => {
  group
    .command('status')
    .summary('show the labs, their hosts, and active faults')
    .option('--name <name>', 'show only this lab')
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async ({ name, output }: Options) => {
      const { listLabs } = await import('../../extras/lab/lab-folder.ts');
      const { findLab } = await import('../../extras/lab/find-lab.ts');
      const { labStatus: statusOf } = await import('../../extras/lab/lab-status.ts');
      const { labStatusJson, labStatusText } = await import('../lab-status-text.ts');
      await answerPrograms({ format: 'relais.lab-status/1', output }, cliContext, async (heard) => {
        const labs = name === undefined ? await listLabs() : [await findLab(name)];
        const stand = await Promise.all(labs.map((one) => statusOf(one)));
        if (output === 'json') heard.out(labStatusJson(stand));
        else if (stand.length === 0) heard.err('There is no lab on this machine. Create one: relais lab up.\n');
        else heard.out(stand.map((one) => labStatusText(one)).join('\n'));
      });
    });
};

/** `relais lab run HOST COMMAND`: runs a command as root, without the network, so that it works with every cable cut. */
const labRun: Verb = (group, cliContext) => {
  group
    .command('run')
    .summary('run a command on a host as root; works without a network')
    .argument('<host>', "a node's name, or client")
    .argument('<command...>', 'the command with its options')
    .option('--name <name>', 'name of the lab, if there are several')
    .passThroughOptions()
    .action(async (host: string, words: readonly string[], options: { readonly name?: string }) => {
      const { name, command } = afterHost(words, options.name);
      const { wordsOn } = await import('../../extras/lab/log-in.ts');
      const { attach } = await import('../../hosts/ssh-attached.ts');
      const streams = cliContext.interactive && process.stdout.isTTY ? 'terminal' : 'pipes';
      cliContext.exit(
        await attach(await wordsOn(await meantLab(name, cliContext), host, asShellLine(command), streams)),
      );
    });
};

/** Like ssh(1): options come before the host or directly after it; everything else is the command. */
const afterHost = (
  [first, second, ...rest]: readonly string[],
  name?: string,
): { readonly name: string | undefined; readonly command: readonly string[] } => {
  if (first === '--name') return afterHost(rest, second);
  const command = [first, second].filter((word) => word !== undefined);
  return { name, command: [...(first === '--' ? command.slice(1) : command), ...rest] };
};

/** Like ssh(1): a single word with spaces is a line for the shell. */
const asShellLine = (words: readonly string[]): readonly string[] =>
  words.length === 1 && /\s/.test(words[0] ?? '') ? ['sh', '-c', ...words] : words;

/** `relais lab ssh HOST`: logs in as an ordinary user, as on a production machine. */
const labSsh: Verb = (group, cliContext) => {
  group
    .command('ssh')
    .summary('log in to a host, or run a command there as an ordinary user')
    .argument('<host>', "a node's name, or client")
    .argument('[command...]', 'a command with its options, instead of a login')
    .option('--name <name>', 'name of the lab, if there are several')
    .passThroughOptions()
    .action(async (host: string, words: readonly string[], options: { readonly name?: string }) => {
      const { name, command } = afterHost(words, options.name);
      const { hostOfLab, sshWords } = await import('../../extras/lab/log-in.ts');
      const { attach } = await import('../../hosts/ssh-attached.ts');
      const lab = await meantLab(name, cliContext);
      cliContext.exit(await attach(['ssh', ...sshWords(lab, hostOfLab(lab, host)), ...command]));
    });
};

/** `relais lab clean`: removes all labs, and nothing else. */
const labClean: Verb = (group, cliContext) => {
  group
    .command('clean')
    .summary('remove everything that labs created on this machine')
    .option('--images', 'also remove the images and downloaded packages, which the next lab would need again')
    .action(async ({ images }: { readonly images?: true }) => {
      const { cleanLabs } = await import('../../extras/lab/down-lab.ts');
      const gone = await cleanLabs(images ? 'images-too' : 'keep-images');
      const count = (list: readonly string[], what: string): string =>
        list.length === 0 ? `no ${what}` : `${what} ${list.join(', ')}`;
      cliContext.err(`Removed: ${count(gone.labs, 'lab')}; ${count(gone.images, 'image')}.\n`);
    });
};

const verbs: readonly Verb[] = [
  labUp,
  labStatus,
  labSsh,
  labRun,
  labPower,
  labSnapshot,
  labReplaceDisk,
  labBmc,
  labProvider,
  labProviderHost,
  labCable,
  labDistance,
  labIsolate,
  labFreeze,
  labDown,
  labClean,
];

export const lab: Verb = (program, cliContext) => {
  const group = program
    .command('lab')
    .summary('create Debian hosts on this machine to try a cluster and its faults')
    .description(
      'Creates Debian hosts in containers or virtual machines on this machine. Use them to try a cluster and to see the effect of a fault.',
    );
  for (const verb of verbs) verb(group, cliContext);
};

interface Options {
  readonly name?: string;
  readonly output: 'text' | 'json';
}
