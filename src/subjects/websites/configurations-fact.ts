/** Tests whether the servers on a host accept their configuration on the disk. */
import { command } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { packageSub } from '../../facts/packages.ts';
import type { ConfigurationFault } from '../service-kind.ts';
import { configuredKinds } from '../service-kinds.ts';

/**
 * Parameters, three for each server: its kind, its package, and the command that tests its configuration. While dpkg installs a server,
 * or after this was interrupted, parts of the configuration are missing, so the server is not tested.
 */
const testEach = `${packageSub}
while (my ($kind, $name, $test) = splice @ARGV, 0, 3) {
  my (undef, $status) = $package->($name);
  next unless ($status // "") =~ / installed$/;
  my $output = qx{($test) 2>&1 </dev/null};
  print "== $kind ", $? >> 8, "\\n$output\\n";
}`;

/** Returns the errors by the name of the server's kind. Servers without errors, or not completely installed, are missing. */
export const configurationFaults = defineFact<ReadonlyMap<string, ConfigurationFault>>({
  name: 'configuration-faults',
  ask: command(
    ...['perl', '-e', testEach],
    ...configuredKinds.flatMap(({ name, packages, configuration }) => [name, packages[0] ?? '', configuration.test]),
  ),
  read: ({ stdout }) =>
    new Map(
      configuredKinds.flatMap(({ name, configuration }) => {
        const words = new RegExp(`^== ${name} 1\\n([\\s\\S]*?)(?=^== |$(?![\\s\\S]))`, 'm').exec(stdout)?.[1];
        // Other exit codes are not from the server: it was stopped, or did not answer in time.
        return words === undefined ? [] : [[name, configuration.readFault(words)] as const];
      }),
    ),
});
