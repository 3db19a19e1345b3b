/** Brings back what people had set up on the old machine beyond relais.yaml: packages, settings, jobs and the firewall. */
import { type Command, script } from '../../command/command.ts';
import { jobsSchema } from '../../contracts/restore.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { guardFile, guardProgram } from '../../facts/setup/job-conditions.ts';
import { ofNode, usualPackages } from '../../facts/setup/of-machine.ts';
import { expressionOf, firstOf, isNamedIn, readSetup, setupDetails } from '../../facts/setup/setup.ts';
import type { Host } from '../../hosts/host.ts';
import { settleSecond } from '../twin/copy/copy-commands.ts';
import { makePoolFolders } from '../twin/copy/empty-folders.ts';
import { copyFirewall, exchanged } from '../twin/copy/firewall.ts';
import { stepsOn } from '../twin/steps.ts';
import type { NewMachine } from './new-machines.ts';
import { bringPackages, leftWithOldMachine } from './old-packages.ts';
import type { Prepared } from './prepare-restore.ts';
import { isRehearsal } from './rehearsal.ts';
import { lastLineOf, ofRelais, order, restoreHome } from './restore-program.ts';
import { runStep, type Watched } from './steps.ts';

/** Opens a new connection. @throws HostError */
export type LogIn = (machine: NewMachine) => Promise<Host>;

const installed = script(`dpkg-query -W -f '\${Package} \${db:Status-Status}\\n' | sed -n 's/ installed$//p'`);

/** @returns a warning about those that were not found */
export const bringFurtherPackages = async (
  { host, name }: NewMachine,
  { found, config }: Prepared,
  watched: Watched,
): Promise<readonly Diagnostic[]> => {
  const names = found.about.packages.filter(
    (each) => !isNamedIn(config.mayDiffer ?? [], { kind: 'package', name: each }),
  );
  const wanted = await bringPackages(host, names, watched);
  const there = new Set((await host.run(installed, watched)).stdout.split('\n'));
  const missing = wanted.filter((each) => !there.has(each) && !usualPackages.test(each));
  const left = await leftWithOldMachine(host, [...there]);
  if (missing.length === 0) return left;
  const message = `These packages could not be installed on ${name}: ${firstOf(missing, 10)}.`;
  return [
    ...left,
    warning('restore/left', {
      host: name,
      message,
      remedy: 'If the sites need them, install them as on the old nodes.',
    }),
  ];
};

/** Paths that stay as the new machine has them, with all that is in them. */
const ownPaths = ({ config: { mayDiffer = [] } }: Prepared): string =>
  `(${[ofNode.source.slice(0, -1), ...mayDiffer.map(expressionOf)].join('|')})(/.*)?`;

export const settingsOrder = (prepared: Prepared): Command =>
  order('server', { ofMachine: ownPaths(prepared), addresses: newAddresses(prepared) });

/** For files that bind to an address of the old machine. */
export const boundAddresses = (name: string, prepared: Prepared): Readonly<Record<string, string>> =>
  Object.fromEntries(inRules(name, prepared));

/** Of the nodes and the services: old address → new one. */
const newAddresses = ({ rewritten, found, config }: Prepared): Readonly<Record<string, string>> => ({
  ...Object.fromEntries(found.about.settings.addresses.map((old, at) => [old, config.services[at]?.address.ip ?? old])),
  ...rewritten.moved,
});

interface Target {
  readonly machine: NewMachine;
  /** It gets the jobs that would otherwise run twice. */
  readonly isFirst: boolean;
  readonly logIn: LogIn;
}

/** When the data are back. @returns why the machine has no firewall. @throws StepFailed */
export const bringJobsAndFirewall = async (
  { machine, isFirst, logIn }: Target,
  prepared: Prepared,
  watched: Watched,
): Promise<readonly Diagnostic[]> => {
  const { host, name } = machine;
  const asked = order('jobs', { ofRelais, ofMachine: ownPaths(prepared), addresses: newAddresses(prepared), isFirst });
  const { hasConditions, units } = jobsSchema.parse(
    lastLineOf(await runStep(host, 'restore cron jobs', [asked], watched)),
  );
  if (hasConditions) await host.write(guardFile, guardProgram, { mode: 0o755, owner: 'root:root' });
  const certbot = isFirst && !isRehearsal(prepared.run) ? 'stays' : 'off';
  await runStep(
    host,
    'prepare the start of programs',
    [makePoolFolders(), settleSecond(name, certbot, units)],
    watched,
  );
  if (prepared.config.mayDiffer?.includes('firewall')) return [];
  const root = `${restoreHome}/old`;
  const look = { ...setupDetails({ mayDiffer: [], skipped: [] }), env: { RELAIS_ROOT: root } };
  const kind = readSetup(await runStep(host, 'look for the old firewall', [look], watched))?.firewall ?? '';
  const copy = {
    kind,
    from: { host, root },
    to: host,
    addresses: inRules(name, prepared),
    logInAgain: () => logIn(machine),
  };
  return await copyFirewall(copy, stepsOn(host, watched.report, watched.signal));
};

/** The rules are those of the node that has sent the backup, so this machine takes its place in them. */
const inRules = (name: string, prepared: Prepared): ReadonlyMap<string, string> => {
  const { rewritten, found, config } = prepared;
  const moved = newAddresses(prepared);
  const [sender = ''] = rewritten.oldNodes.find((old) => old.name === found.about.settings.node)?.addresses ?? [];
  const own = config.nodes.filter((node) => node.name === name).map(({ address }) => address);
  const exchange = exchanged([moved[sender] ?? sender], own);
  return new Map([...exchange, ...Object.entries(moved).map(([old, now]) => [old, exchange.get(now) ?? now] as const)]);
};
