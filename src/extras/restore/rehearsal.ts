/** `relais restore --rehearse`: a copy of the site on spare machines, while the real one runs. It gets nothing by which it could act in that one's name. */
import { type Command, command, script, withTimeout } from '../../command/command.ts';
import { writeFile } from '../../command/file.ts';
import { programText } from '../../command/program-text.ts';
import { addressesOf, type ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { sameIp } from '../../net/ip.ts';
import type { NewFile } from './new-file.ts';
import type { NewMachine } from './new-machines.ts';
import { installPackages, restoreHome } from './restore-program.ts';

/** Begins the name of a run, which each machine notes: src/node/relais/offsite/restore/progress.py reads it, too. */
export const rehearsalPrefix = 'rehearsal-';

export const isRehearsal = (run: string): boolean => run.startsWith(rehearsalPrefix);

/** The cron jobs come back, so that the admin can look at them. */
export const stopCron = script(
  'systemctl --quiet mask cron.service && { systemctl stop cron.service 2>/dev/null; true; }',
);

export const firewallProgram = `${restoreHome}/rehearsal-firewall`;

const firewallText = programText(import.meta.url, './rehearsal-firewall.sh');

/** Comes before any real setting: no list of names knows all workers and tunnels. @param config absent for a single server */
export const blockOutgoing = (config?: ClusterConfig): readonly Command[] => {
  const addresses = [
    ...(config?.nodes ?? []).flatMap((node) => [node.address, ...node.links, ...(node.public ?? [])]),
    ...(config?.services ?? []).flatMap(addressesOf).map(({ ip }) => ip),
    ...(config?.arbiter === undefined ? [] : [config.arbiter.address]),
  ];
  return [
    installPackages(['nftables']),
    writeFile(firewallProgram, firewallText, { mode: 0o755, owner: 'root:root' }),
    withTimeout(command(firewallProgram, 'install', ...new Set(addresses)), 300_000),
  ];
};

/** A rehearsal must not continue as a real restore, nor the other way round. */
export const whyOtherRun = (machines: readonly NewMachine[], rehearse: boolean): readonly Diagnostic[] =>
  machines
    .filter(({ begun }) => begun !== undefined && isRehearsal(begun.run) !== rehearse)
    .map(({ name }) =>
      fault('restore/other-run', {
        host: name,
        message: `${name} has a part of ${rehearse ? 'a real restore' : 'a rehearsal'}.`,
        remedy: `To continue it, ${rehearse ? 'leave out' : 'add'} --rehearse. Or install ${name} again.`,
      }),
    );

/** @param config may have the admin's edits */
export const whyNotApart = (
  { services, arbiter }: Pick<ClusterConfig, 'services' | 'arbiter'>,
  { oldAddresses }: Pick<NewFile, 'oldAddresses'>,
): readonly Diagnostic[] => {
  const isReal = (ip: string): boolean => oldAddresses.some((old) => sameIp(old, ip));
  const refuse = (what: string, remedy: string): Diagnostic =>
    fault('restore/real-address', { message: `A rehearsal can’t use ${what}: the real site has it.`, remedy });
  return [
    ...services.flatMap((service) =>
      addressesOf(service)
        .filter(({ ip }) => isReal(ip))
        .map(({ ip }) =>
          refuse(`the address ${ip} for ${service.name}`, freeAddress(services.length > 1 ? `${service.name}=` : '')),
        ),
    ),
    ...(arbiter !== undefined && isReal(arbiter.address)
      ? [refuse(`${arbiter.address} as its arbiter`, 'Name a third spare machine: --arbiter ADDRESS')]
      : []),
  ];
};

export const needsArbiter = (what = 'The database'): Diagnostic =>
  fault('restore/no-arbiter', {
    message: `${what} needs an arbiter, and a rehearsal leaves the real one alone.`,
    remedy: 'Name a third spare machine: --arbiter ADDRESS',
  });

export const needsAddresses = (
  services: readonly string[],
  wished: ReadonlyMap<string, unknown>,
): readonly Diagnostic[] =>
  services
    .filter((name) => !wished.has(name) && !wished.has(''))
    .map((name) =>
      fault('restore/real-address', {
        message: `A rehearsal needs another address for ${visible(name)} than the real site has.`,
        remedy: freeAddress(services.length > 1 ? `${visible(name)}=` : ''),
      }),
    );

const freeAddress = (service: string): string =>
  `Name a free one in the network of the spare machines: --address ${service}ADDRESS/PREFIX`;
