/** Gives a machine the firewall of another one, and switches it off again if it locks the admin out. */

import { script } from '../../../command/command.ts';
import { causeIn } from '../../../diagnostic/cause.ts';
import { type Diagnostic, warning } from '../../../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../../../hosts/host.ts';
import { StepFailed } from '../../../progress/run-step.ts';
import { type Steps, stepFailed } from '../steps.ts';

const byUnit = (unit: string, more = ''): Pick<Kind, 'on' | 'off'> => ({
  on: `systemctl --quiet enable ${unit} && systemctl restart ${unit}`,
  off: `systemctl --quiet disable --now ${unit}${more}`,
});

interface Kind {
  readonly paths: readonly string[];
  /** Lines for the shell. */
  readonly on: string;
  readonly off: string;
}

const kinds: Readonly<Record<string, Kind>> = {
  ufw: {
    paths: ['/etc/ufw', '/etc/default/ufw'],
    on: 'systemctl --quiet enable ufw && ufw --force enable',
    off: 'ufw disable',
  },
  firewalld: { paths: ['/etc/firewalld'], ...byUnit('firewalld') },
  nftables: { paths: ['/etc/nftables.conf'], ...byUnit('nftables') },
  'netfilter-persistent': {
    paths: ['/etc/iptables'],
    ...byUnit('netfilter-persistent', '; netfilter-persistent flush'),
  },
};

export interface FirewallCopy {
  /** As in `Setup`. */
  readonly kind: string;
  /** @param root the folder there that has the /etc with the rules */
  readonly from: { readonly host: Host; readonly root: string };
  readonly to: Host;
  /** The rules name the machine itself and its peer, which change places: old address → new one. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Opens a new connection to the machine. @throws HostError */
  readonly logInAgain: () => Promise<Host>;
}

export const withAddresses = (text: string, addresses: ReadonlyMap<string, string>): string =>
  text.replaceAll(
    /(?<![\w.])\d+(?:\.\d+){3}(?!\w|\.\d)|(?<![\w:])[\da-f]*(?::[\da-f]*){2,7}(?![\w:])/g,
    (address) => addresses.get(address) ?? address,
  );

/** Each address of one machine for that of the other in the same place, and back. */
export const exchanged = (one: readonly string[], other: readonly string[]): ReadonlyMap<string, string> =>
  new Map(
    one.flatMap((address, at) => {
      const partner = other[at];
      return partner === undefined ? [] : [[address, partner] as const, [partner, address] as const];
    }),
  );

const listFiles = `cd "$1/" && shift || exit
for path; do [ ! -e ".$path" ] || find ".$path" -type f -printf '%m %p\\n' || exit; done`;

const undoUnit = 'relais-firewall-undo';

const switchOn = `systemctl stop ${undoUnit}.timer 2>/dev/null
systemd-run --quiet --collect --unit=${undoUnit} --on-active=45 --timer-property=AccuracySec=1 sh -c "$2" || exit
sh -c "$1" && exit
sh -c "$2"; systemctl stop ${undoUnit}.timer; exit 1`;

/** Fails if the timer has run already. */
const confirm = script(
  `systemctl is-active --quiet ${undoUnit}.timer && systemctl stop ${undoUnit}.timer && sync -f /etc`,
);

/** @returns why the machine stays without it. @throws StepFailed */
export const copyFirewall = async (copy: FirewallCopy, { step }: Steps): Promise<readonly Diagnostic[]> => {
  const { kind, from, to, addresses } = copy;
  const { paths, on, off } = kinds[kind] ?? {};
  if (paths === undefined || on === undefined || off === undefined) return [];
  const title = `switch the firewall on (${kind})`;
  return await step(title, async () => {
    const listed = await from.host.run(script(listFiles, from.root, ...paths));
    if (listed.exitCode !== 0) throw new StepFailed(stepFailed(from.host.name, title, listed.stderr));
    for (const [, octal = '', path = ''] of listed.stdout.matchAll(/^(\d+) \.(\/.+)$/gm)) {
      const text = new TextDecoder().decode(await from.host.read(from.root + path));
      const mode = Number.parseInt(octal, 8);
      // With ENABLED=yes, a reboot would load rules that nobody has tried.
      const content = withAddresses(text, addresses).replace(/^ENABLED=.*/m, 'ENABLED=no');
      await to.write(path, content, { mode, owner: 'root:root' });
    }
    const switched = await to.run(script(switchOn, on, off));
    if (switched.exitCode !== 0) return [staysOff(copy, 'its rules were refused', switched.stderr)];
    return (await isConfirmed(copy)) ? [] : [staysOff(copy, 'with its rules, relais could not log in there', '')];
  });
};

const isConfirmed = async ({ logInAgain, to }: FirewallCopy): Promise<boolean> => {
  try {
    const again = await logInAgain();
    try {
      return (await again.run(confirm)).exitCode === 0;
    } finally {
      await again.close();
    }
  } catch (error) {
    if (!(error instanceof HostError) || error.reason === 'cancelled') throw error;
    await to.run(script(`systemctl start ${undoUnit}.service; systemctl stop ${undoUnit}.timer`));
    return false;
  }
};

const staysOff = ({ kind, to }: FirewallCopy, why: string, detail: string): Diagnostic =>
  warning('twin/no-firewall', {
    host: to.name,
    message: `${to.name} has no firewall: ${why}.`,
    ...(detail.trim() !== '' && { detail: causeIn(detail) }),
    remedy: `The rules may name an interface of the other machine. Correct them on ${to.name}, in ${kinds[kind]?.paths[0]}, and type there: ${kinds[kind]?.on}`,
  });
