/** Reads the configuration as mod_info prints it: includes, variables and macros are resolved. `apache2ctl -S` leaves out the aliases of a port's only virtual host. */
import type { ConfigurationDump } from '../../service-kind.ts';
import { linesOf } from '../binding.ts';

export const dump: ConfigurationDump = {
  // The module is loaded for this command only.
  command: `apache2ctl -t -D DUMP_CONFIG -C 'LoadModule info_module /usr/lib/apache2/modules/mod_info.so'`,
  virtualHostsIn: (output) =>
    output
      .replaceAll('"', '')
      .split(/^(?= *<\/?VirtualHost\b)/im)
      .filter((text) => /^ *<VirtualHost/i.test(text))
      .map((text) => linesOf(text).map(({ words }) => words)),
};
