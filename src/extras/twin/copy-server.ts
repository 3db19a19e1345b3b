/** Copies a running server to its second machine while it serves. On the server itself, its cron jobs and timers get a condition. */

import { command } from '../../command/command.ts';
import { quote } from '../../command/quote.ts';
import { saveToDisk } from '../../command/save-to-disk.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { guardedService, guardFile, guardJobs, guardProgram } from '../../facts/setup/job-conditions.ts';
import { readOrigin } from '../../facts/setup/origin.ts';
import type { Host } from '../../hosts/host.ts';
import { printableLine } from '../../hosts/printable.ts';
import { readOutput } from '../../hosts/read-output.ts';
import { type Progress, type Report, stream } from '../../progress/progress.ts';
import { StepFailed, untilFailure } from '../../progress/run-step.ts';
import { copyAnswers } from './copy/answers.ts';
import {
  continueCertificate,
  disableOthers,
  emptyNewFolders,
  findPackages,
  installPackages,
  makeAccounts,
  packList,
  packProgram,
  rememberSecond,
  settleSecond,
  unpack,
} from './copy/copy-commands.ts';
import { type CopyPlan, copyPlan } from './copy/copy-plan.ts';
import { describeFolders, makeFolders } from './copy/empty-folders.ts';
import { copyFirewall, exchanged } from './copy/firewall.ts';
import { setPasswords } from './copy/passwords.ts';
import { needsOfTwin, whyNoRoom } from './copy/room.ts';
import { sizeText } from './describe-server.ts';
import { whyOtherOwners } from './homes.ts';
import { movedFolders, unreplicatedSessions } from './moved-folders.ts';
import { guardOf } from './only-once.ts';
import type { Machine } from './open-machines.ts';
import { findOrigin, lackedOf, leftWithMachine, withoutOwn } from './own-files.ts';
import { type Steps, stepFailed, stepsOn } from './steps.ts';
import { webService } from './twin-file.ts';

interface Copy {
  readonly first: Machine;
  readonly second: Machine;
  /** The service address, without its prefix. */
  readonly address: string;
  readonly signal: AbortSignal;
}

interface WholeCopy extends Copy {
  /** Opens a new connection to the second machine. @throws HostError */
  readonly logInAgain: () => Promise<Host>;
}

/** @returns what could not be copied; a fault ended the copy */
export const copyServer = (copy: WholeCopy): AsyncGenerator<Progress, readonly Diagnostic[], void> =>
  stream(async (report) => await untilFailure(() => runCopy(copy, report)));

const runCopy = async (
  { first, second, address, logInAgain, signal }: WholeCopy,
  report: Report,
): Promise<readonly Diagnostic[]> => {
  const own = readOrigin(await findOrigin(first, [address], signal));
  const server = withoutOwn(first.server, own);
  const plan = copyPlan(server, second.server, webService);
  const notes: Diagnostic[] = plan.odd.length === 0 ? [] : [oddPaths(first, plan.odd)];
  const on = (machine: Machine) => stepsOn(machine.host, report, signal);
  const { step, run } = on(second);

  const full = whyNoRoom(
    second.host.name,
    needsOfTwin(server, second.server),
    'move what the sites do not need into /root on the running server',
  );
  const obstacle = full ?? whyOtherOwners(server, second.server);
  if (obstacle !== undefined) throw new StepFailed(obstacle);
  // relais.yaml has the files of the sites.
  const bound = own.bound.filter(
    (file) => !/^\/etc\/\w+\/sites-/.test(file) && !plan.sites?.sites.some(({ files }) => files.includes(file)),
  );
  notes.push(
    ...leftWithMachine(first.server.machine.name, second.server.machine.name, {
      machine: lackedOf(own, second.server),
      bound,
    }),
  );

  await run('remember what this machine is like', rememberSecond);
  const renumbered = linesOf(await run('create users and groups', makeAccounts(plan.accounts)));
  if (renumbered.length > 0) notes.push(otherNumbers(second, renumbered));
  const shadow = new TextDecoder().decode(await first.host.read('/etc/shadow'));
  await run('copy the passwords of the users', setPasswords(shadow, plan.accounts));

  // Sources of packages come before the packages, and packages before their configuration.
  const sources = [...first.server.packages.foreignSources.map(({ file }) => file), ...keyFolders];
  const copy = { first, second, address, signal };
  await step('copy the sources of packages', () => copyFiles(copy, { paths: sources, without: [] }));
  if (plan.packages.length > 0) {
    const found = new Set(linesOf(await run('read the lists of packages', findPackages(plan.packages))));
    const missing = plan.packages.filter((name) => !found.has(name));
    if (missing.length > 0) notes.push(noSuchPackages(second, missing));
    const answers = await copyAnswers(first.host, [...found], [server.machine.name, first.address]);
    await run('copy the answers to the questions of packages', answers);
    if (found.size > 0) await run(`install ${found.size} packages`, installPackages([...found].toSorted()));
    // Some groups came with them.
    await run('complete users and groups', makeAccounts(plan.accounts));
  }

  const synced = movedFolders(server).synced.map(({ path }) => path);
  if (synced.length > 0) await run('make room for the replicated folders', emptyNewFolders(synced));
  await step('copy configuration, programs and pages', async (line) => {
    const { bytes, stayed, replaced } = await copyFiles(copy, { ...plan, left: own.machine }, line);
    line(`${sizeText(bytes)} copied`);
    if (replaced.length > 0) notes.push(hadBefore(second, replaced));
    if (stayed.length > 0) notes.push(writtenThere(second, stayed));
  });
  if (plan.empty.length > 0) {
    const described = await on(first).run('list the folders for logs and sessions', describeFolders(plan.empty));
    await run('make the folders for logs and sessions', makeFolders(described));
  }
  notes.push(...unreplicatedSessions(server).map(ownSessions));
  await run(`disable sites and modules as on ${first.host.name}`, disableOthers(plan.switches));
  notes.push(...(await copyJobs({ first, second, address, plan }, on)));
  const certificate = plan.sites && continueCertificate(plan.sites, webService, certbotAfter(first));
  if (certificate !== undefined) {
    await run('take over the certificate', certificate);
    await on(first).run('let relais continue with the certificate', certificate);
  }
  await run('prepare the start of programs', settleSecond(second.server.machine.name, 'off', plan.units));
  const { kind } = first.server.firewall;
  // Rules of the other kinds may come from any file or unit: relais status compares those.
  if ((kind === 'ufw' || kind === 'firewalld') && second.server.firewall.kind === 'none') {
    const addresses = exchanged(first.address === address ? [] : [first.address], [second.address]);
    const from = { host: first.host, root: '' };
    notes.push(...(await copyFirewall({ kind, from, to: second.host, addresses, logInAgain }, on(second))));
  } else if ((kind === 'nftables' || kind === 'iptables') && second.server.firewall.kind === 'none')
    notes.push(
      warning('twin/no-firewall', {
        host: second.host.name,
        message: `The rules of ${kind} were not switched on there: they may come from any file or program.`,
        remedy: `If nftables.service or netfilter-persistent loads them, type after the apply: relais level --from ${first.server.machine.name} --only firewall`,
      }),
    );
  for (const machine of [first, second]) await on(machine).run('wait for the disk', saveToDisk);
  return notes;
};

/** It may have other certificates to renew. Mail servers with the same one get what relais renews. */
const certbotAfter = ({ server: { certificates } }: Machine): 'rests' | 'goes on' =>
  certificates.filter(({ renewal }) => renewal?.tool === 'certbot').length === 1 ? 'rests' : 'goes on';

/** Keys that packages of other sources are signed with. */
export const keyFolders = ['/etc/apt/keyrings', '/etc/apt/trusted.gpg.d', '/usr/share/keyrings'];

interface Copied {
  readonly bytes: number;
  /** Files that the second machine has written itself. */
  readonly stayed: readonly string[];
  /** Folders with what it had in the places of copied files. */
  readonly replaced: readonly string[];
}

/** Lets the archive flow from one machine to the other through this one. */
const copyFiles = async (
  { first, second, address, signal }: Copy,
  { paths, without, left = [] }: Pick<CopyPlan, 'paths' | 'without'> & { readonly left?: readonly string[] },
  line: (text: string) => void = () => {},
): Promise<Copied> => {
  let bytes = 0;
  const programs = left.filter((name) => /^\/(opt|usr)\//.test(name));
  const program = { text: packProgram, parameters: [], stdin: packList(paths, [...without, ...programs]) };
  async function* counted(): AsyncGenerator<Uint8Array> {
    let shown = 0;
    for await (const piece of readOutput(first.host.name, first.ssh, program, signal)) {
      bytes += piece.length;
      if (bytes - shown > 100e6) {
        shown = bytes;
        line(sizeText(bytes));
      }
      yield piece;
    }
  }
  // Folders that an apply fills later are a part of the copy, too.
  const put = unpack(address, [...paths, ...without]);
  const { exitCode, stdout, stderr } = await second.host.run(put, { signal, input: counted() });
  if (exitCode === 3) throw new StepFailed(servesNow(second, address));
  if (exitCode !== 0) throw new StepFailed(stepFailed(second.host.name, 'copy files', stderr));
  const lines = linesOf(stdout);
  const mark = 'replaced ';
  return {
    bytes,
    stayed: lines.filter((each) => each.startsWith('/')),
    replaced: lines.flatMap((each) => (each.startsWith(mark) ? [each.slice(mark.length)] : [])),
  };
};

const servesNow = ({ host }: Machine, address: string): Diagnostic =>
  fault('twin/second-serves', {
    host: host.name,
    message: `${host.name} serves the visitors of ${address} at this moment. A copy would replace files that they use.`,
    remedy: 'Let the other machine serve first: relais move. Then run the same command again.',
  });

const writtenThere = ({ host }: Machine, files: readonly string[]): Diagnostic =>
  warning('twin/written-there', {
    host: host.name,
    message: `${host.name} has changed these files itself since the last copy, so they stay as they are: ${printableLine(files.slice(0, 10).join(', '))}${files.length > 10 ? ` and ${files.length - 10} more` : ''}.`,
    remedy: `To get one from the running server, delete it on ${host.name}, and run the same command again.`,
  });

const hadBefore = ({ host }: Machine, folders: readonly string[]): Diagnostic =>
  warning('twin/replaced', {
    host: host.name,
    message: `${host.name} had its own files in the places of copied ones. They were set aside: ${printableLine(folders.join(', '))}.`,
    remedy: `To look into it, type on ${host.name}: find ${folders.map((folder) => quote(folder)).join(' ')}\nrelais twin --undo brings them back. If nobody needs them, delete them there.`,
  });

interface JobCopy {
  readonly first: Machine;
  readonly second: Machine;
  readonly address: string;
  readonly plan: Pick<CopyPlan, 'jobFiles' | 'timedServices'>;
}

/** Jobs come last, with their condition: the second machine must not run them too early. @returns those that can't have one */
const copyJobs = async (
  { first, second, address, plan: { jobFiles, timedServices } }: JobCopy,
  on: (machine: Machine) => Steps,
): Promise<readonly Diagnostic[]> => {
  if (jobFiles.length + timedServices.length === 0) return [];
  const texts = new Map<string, string>();
  for (const file of jobFiles) {
    const content = await first.host.read(file);
    if (content !== undefined) texts.set(file, guardJobs(file, new TextDecoder().decode(content), address));
  }
  const conditions = timedServices.map((service) => [guardOf(service), guardedService(address)] as const);
  for (const machine of [second, first]) {
    await on(machine).step(`run cron jobs and timers only on the machine with ${address}`, async () => {
      await machine.host.write(guardFile, guardProgram, { mode: 0o755, owner: 'root:root' });
      for (const [file, text] of conditions) await machine.host.write(file, text, { mode: 0o644, owner: 'root:root' });
      if (conditions.length > 0) await machine.host.run(command('systemctl', 'daemon-reload'));
      for (const [file, text] of texts) {
        const [, user] = /^\/var\/spool\/cron\/crontabs\/(.+)$/.exec(file) ?? [];
        const mode = user === undefined ? (/\/cron\.\w+ly\//.test(file) ? 0o755 : 0o644) : 0o600;
        await machine.host.write(file, text, { mode, owner: user === undefined ? 'root:root' : `${user}:crontab` });
      }
    });
  }
  return [...texts].flatMap(([file, text]) =>
    !/\/cron\.\w+ly\//.test(file) || text.includes(guardFile) ? [] : [withoutCondition(first, file)],
  );
};

const linesOf = (stdout: string): readonly string[] => stdout.split('\n').filter((line) => line !== '');

const withoutCondition = ({ host }: Machine, file: string): Diagnostic =>
  warning('twin/runs-twice', {
    host: host.name,
    message: `${printableLine(file)} runs on both machines: relais can’t add a condition to it.`,
    remedy: `If that does harm, begin it with a test: it may go on only if “${guardFile} ADDRESS” succeeds.`,
  });

const otherNumbers = ({ host }: Machine, names: readonly string[]): Diagnostic =>
  warning('twin/other-numbers', {
    host: host.name,
    message: `These users and groups have other numbers on ${host.name}, because theirs were taken: ${printableLine(names.join(', '))}.`,
    remedy: 'Files are copied by name, so this matters only for shared disks (NFS).',
  });

const oddPaths = ({ host }: Machine, paths: readonly string[]): Diagnostic =>
  warning('twin/odd-path', {
    host: host.name,
    message: `These names have characters with which they can’t be copied: ${printableLine(paths.map((path) => JSON.stringify(path)).join(', '))}.`,
    remedy: 'Rename them, and run the same command again. Or copy them yourself.',
  });

const noSuchPackages = ({ host }: Machine, names: readonly string[]): Diagnostic =>
  warning('twin/no-such-package', {
    host: host.name,
    message: `${host.name} finds no package ${printableLine(names.slice(0, 10).join(', '))}${names.length > 10 ? ` and ${names.length - 10} more` : ''}.`,
    remedy: 'If the sites need it, install it there in the way in which you did on the running server.',
  });

const ownSessions = (folder: string): Diagnostic =>
  warning('twin/own-sessions', {
    message: `PHP’s sessions in ${visible(folder)} are not replicated, so a failover logs their visitors out.`,
    remedy: 'Delete session.save_path from that pool on both machines, and reload php-fpm.',
  });
