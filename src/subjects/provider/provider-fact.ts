/** Asks a node which servers have the addresses that a provider moves, and whose machine the node is. */
import * as z from 'zod';
import { look, script, withTimeout } from '../../command/command.ts';
import { answerSchema, type ProviderAnswer } from '../../contracts/provider.ts';
import { defineFact } from '../../facts/fact.ts';
import { providerProgram } from './provider-elements.ts';

/** Undefined on a node without such addresses. The node asks the provider once a minute at most. */
export const providerAddresses = defineFact<readonly ProviderAnswer[] | undefined>({
  name: 'provider-addresses',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" status', providerProgram), 5000),
  read: ({ stdout }) => z.array(answerSchema).safeParse(parse(stdout)).data,
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

/** When the login for each provider expires, in ms since 1970. Undefined if none does, or the providers do not report it. */
export const providerLogins = defineFact<ReadonlyMap<string, number> | undefined>({
  name: 'provider-logins',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" logins', providerProgram), 5000),
  read: ({ stdout }) => {
    const found = [...stdout.matchAll(/^([a-z-]+) (\d{1,11})$/gm)];
    return found.length === 0 ? undefined : new Map(found.map(([, name = '', end]) => [name, Number(end) * 1000]));
  },
});

/** The vendor of the machine, or ''. As hostnamectl(1) finds it: machine-info(5) comes before the DMI data. */
export const hardwareVendor = defineFact<string>({
  name: 'hardware-vendor',
  ask: look(
    `for my $file (@ARGV) {
  open my $in, "<", $file or next;
  while (<$in>) { if (/^(?:HARDWARE_VENDOR=)?"?([^"=\\n]+)"?$/) { print $1; return } }
}`,
    '/etc/machine-info',
    '/sys/class/dmi/id/sys_vendor',
  ),
  read: ({ exitCode, stdout }) => (exitCode === 0 ? stdout.trim().slice(0, 100) : ''),
});
