/** Asks for what no machine can know of a second copy: the addresses, and the third machine. */

import { isDoorWord } from '../../config/door.ts';
import { faultsOfParts } from '../../config/new-file.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { whyKeepsAddress } from '../../extras/twin/exchange-address.ts';
import { sortStacks } from '../../extras/twin/moved-stacks.ts';
import type { Machines } from '../../extras/twin/open-machines.ts';
import { databasesOf } from '../../extras/twin/twin-file.ts';
import type { CliContext } from '../cli-context.ts';
import { printDiagnostics } from '../print-diagnostics.ts';
import { text as askText, isCancel, select } from '../prompts.ts';

export interface WishFlags {
  readonly address?: string;
  readonly ownAddress?: string;
  readonly arbiter?: string;
  readonly notify?: string;
}

export interface Options {
  /** With its prefix. For machines in two places, the name to delegate, or `nodes`. */
  readonly address: string;
  /** The new address of the running server, without a prefix. Absent if it keeps its present one. */
  readonly own?: string;
  readonly arbiter: string | undefined;
  readonly notify?: string;
}

/** @returns undefined after a message */
export const askOptions = async (
  machines: Machines,
  flags: WishFlags,
  cliContext: CliContext,
): Promise<Options | undefined> => {
  if (machines.isApart || isDoorWord(flags.address ?? '')) return await askForName(machines, flags, cliContext);
  const { first, second } = machines;
  const { arbiter } = flags;
  const present = first.address;
  const withPrefix = (given: string): string => (given.includes('/') ? given : `${given}/${first.prefix}`);
  const nodesWith = (own: string) =>
    [own, second.address].map((address, at) => ({
      name: (at === 0 ? first : second).server.machine.name,
      address,
    }));
  const addressFaults = (given: string): readonly Diagnostic[] =>
    faultsOfParts({ nodes: nodesWith(present), address: withPrefix(given) });
  const ownFaults = (given: string): readonly Diagnostic[] =>
    given === present
      ? [sameAddress(present)]
      : given === second.address
        ? [addressOfSecond(given, second.server.machine.name)]
        : faultsOfParts({ nodes: nodesWith(given), address: withPrefix(present) });
  const arbiterFaults = (given: string): readonly Diagnostic[] =>
    faultsOfParts({ nodes: nodesWith(present), arbiter: given });

  const address = flags.address?.replace(/\/.*$/, '') === present ? present : flags.address;
  const givesAway = flags.ownAddress !== undefined || address === present;
  const faults = [
    ...(flags.ownAddress === undefined ? [] : ownFaults(flags.ownAddress)),
    ...(givesAway && address !== undefined && address !== present ? [otherAddress(present)] : []),
    ...(givesAway && present.includes(':') ? [onlyIpv4(present)] : []),
    ...(address === undefined || givesAway ? [] : addressFaults(address)),
    ...(arbiter === undefined ? [] : arbiterFaults(arbiter)),
  ];
  const isAsked = givesAway ? flags.ownAddress === undefined : address === undefined;
  if (faults.length > 0 || (isAsked && !cliContext.interactive)) {
    printDiagnostics(faults.length > 0 ? faults : [givesAway ? noOwnAddress : noAddress(present)], cliContext);
    cliContext.exit(1);
    return undefined;
  }
  const cancelled = (): undefined => {
    cliContext.err('Nothing was written.\n');
    cliContext.exit(130);
  };

  // Whether that is possible is known before people have answered anything.
  const kept =
    present.includes(':') || (address !== undefined && !givesAway)
      ? []
      : await whyKeepsAddress(first, cliContext.signal);
  if (kept.length > 0 && givesAway) {
    printDiagnostics(kept, cliContext);
    cliContext.exit(1);
    return undefined;
  }
  for (const { message } of kept) cliContext.err(`${message} So visitors get a new address.\n`);
  const way = givesAway ? 'present' : address !== undefined || kept.length > 0 ? 'new' : await askWay(first);
  if (way === undefined) return cancelled();
  const network = `A free address in the network of ${present}/${first.prefix}`;
  const [question, problems] =
    way === 'present'
      ? [`${network}. ${first.server.machine.name} gets it as its own`, ownFaults]
      : [`${network}. Visitors will use it, and it moves to the machine that works`, addressFaults];
  const chosen =
    (way === 'present' ? flags.ownAddress : address) ??
    (await ask(question, (given) =>
      given === '' ? 'Enter an address that no machine has.' : problemOf(problems(given)),
    ));
  if (chosen === undefined) return cancelled();
  const addresses = way === 'present' ? { address: withPrefix(present), own: chosen } : { address: withPrefix(chosen) };
  if (arbiter !== undefined || !cliContext.interactive) return { ...addresses, arbiter };
  const why =
    databasesOf(first.server).length + sortStacks(first.server).moved.length === 0
      ? 'It decides which machine continues when the two lose their connection. Leave empty if there is none'
      : 'A database needs its vote. Any small one will do, and it keeps no data';
  const third = await ask(`Address of a third Debian machine. ${why}`, (given) =>
    given === '' ? undefined : problemOf(arbiterFaults(given)),
  );
  if (third === undefined) return cancelled();
  return { ...addresses, arbiter: third === '' ? undefined : third };
};

/** No address can move between machines in two places, so visitors find them by a name. */
const askForName = async (
  { first, second }: Machines,
  flags: WishFlags,
  cliContext: CliContext,
): Promise<Options | undefined> => {
  const nodes = [first, second].map(({ server, address }) => ({ name: server.machine.name, address }));
  const refuse = (faults: readonly Diagnostic[]): undefined => {
    printDiagnostics(faults, cliContext);
    cliContext.exit(1);
  };
  const isMissing = flags.address === undefined || flags.arbiter === undefined;
  if (!isDoorWord(flags.address ?? 'nodes') || flags.ownAddress !== undefined || (isMissing && !cliContext.interactive))
    return refuse([needsName(nodes.map(({ name }) => name))]);
  const arbiter =
    flags.arbiter ??
    (await ask('The machines are in different networks. Address of a small Debian machine in a third place', (given) =>
      problemOf(faultsOfParts({ nodes, arbiter: given })),
    ));
  const faultsOf = (address: string) => faultsOfParts({ nodes, arbiter, address });
  const address =
    flags.address ??
    (arbiter &&
      (await ask('A new name below your domain, which will point to the machine that works', (given) =>
        isDoorWord(given) ? problemOf(faultsOf(given)) : 'Enter a name, such as at.example.org.',
      )));
  if (arbiter === undefined || address === undefined) {
    cliContext.err('Nothing was written.\n');
    return void cliContext.exit(130);
  }
  const faults = faultsOf(address);
  return faults.length > 0 ? refuse(faults) : { address, arbiter };
};

const needsName = (names: readonly string[]): Diagnostic =>
  fault('twin/other-network', {
    message: `Without an address that can move between ${names.join(' and ')}, visitors need a name, and the machines an arbiter.`,
    remedy: 'Add a new name below your domain, and a third machine: --address at.example.org --arbiter 192.0.2.30',
  });

const askWay = async ({ address, server }: Machines['first']): Promise<'present' | 'new' | undefined> => {
  // relais exchanges only addresses of IPv4.
  if (address.includes(':')) return 'new';
  const { name } = server.machine;
  const way = await select<'present' | 'new'>({
    message: 'Which address should always reach a working machine?',
    output: process.stderr,
    options: [
      {
        value: 'present',
        label: `${address}, as now`,
        hint: `nothing changes for visitors; ${name} gets a new address`,
      },
      { value: 'new', label: 'a new one', hint: `${name} keeps ${address}; you change the DNS afterwards` },
    ],
  });
  return isCancel(way) ? undefined : way;
};

const ask = async (message: string, problem: (given: string) => string | undefined): Promise<string | undefined> => {
  const answer = await askText({ message, output: process.stderr, validate: (value) => problem((value ?? '').trim()) });
  return isCancel(answer) ? undefined : (answer ?? '').trim();
};

const problemOf = ([first]: readonly Diagnostic[]): string | undefined => first && `${first.message} ${first.remedy}`;

const noAddress = (present: string): Diagnostic =>
  fault('twin/no-address', {
    message: 'The service address is missing, and there is no terminal to ask for it.',
    remedy: `Name a free address in the network of both machines. To let ${present} move, as visitors know it: --own-address 192.0.2.11. To give visitors a new one by the DNS: --address 192.0.2.10.`,
  });

const noOwnAddress = fault('twin/no-own-address', {
  message: 'The running server needs a new address, and there is no terminal to ask for it.',
  remedy: 'Name a free address in the network of both machines: --own-address 192.0.2.11.',
});

const sameAddress = (present: string): Diagnostic =>
  fault('twin/same-address', {
    message: `${present} is the present address of the server. It can’t be its new one, too.`,
    remedy: 'Name a free address: --own-address 192.0.2.11.',
  });

const addressOfSecond = (given: string, name: string): Diagnostic =>
  fault('twin/address-in-use', {
    message: `${given} is the address of ${name}.`,
    remedy: 'Choose an address that no machine has.',
  });

const otherAddress = (present: string): Diagnostic =>
  fault('twin/other-service-address', {
    message: `With --own-address, visitors keep using ${present}, so --address can’t name another one.`,
    remedy: 'Leave out one of the two options.',
  });

const onlyIpv4 = (present: string): Diagnostic =>
  fault('twin/only-ipv4', {
    message: `relais can’t give ${present} to visitors, because it is an address of IPv6.`,
    remedy: 'Choose a new address for them: --address.',
  });
