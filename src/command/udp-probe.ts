/**
 * Tests a UDP port between hosts. Each host listens on its addresses, sends to all others from another port (so that no
 * firewall takes the packet for an answer), and prints which hosts it received. The hosts wait for each other at each stage: see hosts/run-in-step.ts. If the port is in use
 * (usually by Corosync), a raw socket gets a copy of all packets that the host's firewall accepts (raw(7)).
 */
import { type Command, type CommandResult, command, withTimeout } from './command.ts';
import { programText } from './program-text.ts';

interface UdpProbe {
  /** Port of link 0. Each further link uses the next port: see mcastport in corosync.conf(5). */
  readonly port: number;
  /** Letters and digits, the same for all hosts of one test, so that other packets are ignored. */
  readonly token: string;
  /** Name of the host that runs the command. */
  readonly name: string;
  /** For each link, the host's own address and those of the others. */
  readonly links: readonly { readonly own: string; readonly others: readonly UdpPeer[] }[];
}

interface UdpPeer {
  readonly name: string;
  readonly address: string;
}

/** No host sends before all listen, and none stops listening before all have sent. */
export const udpStages: readonly string[] = ['listening', 'sent'];

/** A quick host waits for the slowest one. */
const timeoutMs = 120_000;
/** The first packets may get lost while ARP finds the other host. */
const mostRounds = 30;
/** Rounds after all others were received, so that they receive this host too. */
const lastRounds = 5;
const intervalMs = 100;

/** Prints `LINK NAME` for each host that was received on a link, counted from 0. Takes 0.6 s if all answer, otherwise 3 s. */
export const udpProbe = ({ port, token, name, links }: UdpProbe): Command => {
  const words = links.flatMap(({ own, others }, link) =>
    others.map((other) => `${link} ${own} ${other.name} ${other.address}`),
  );
  return withTimeout(
    command('perl', '-e', program, ...[port, token, name, mostRounds, lastRounds, intervalMs].map(String), ...words),
    timeoutMs,
  );
};

/** Returns `LINK NAME` of all received hosts, or undefined if no test was possible: an address is missing, or the port is in use and the user is not root. */
export const readHeard = ({ exitCode, stdout }: CommandResult): ReadonlySet<string> | undefined =>
  exitCode === 0 ? new Set(stdout.split('\n').filter((line) => /^\d+ /.test(line))) : undefined;

const program = programText(import.meta.url, './udp-probe.pl');
