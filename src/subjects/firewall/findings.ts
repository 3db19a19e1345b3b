/** A conntrack table that is almost full. */
import { warning } from '../../diagnostic/diagnostic.ts';
import type { Find } from '../../work/status/judged.ts';

/** A full table also keeps ssh out, so the warning has to come earlier. */
const almostFullShare = 0.8;

export const fullTables: Find = ({ config, answers }) =>
  config.nodes.flatMap(({ name, place }) => {
    const answer = answers.get(name);
    const table = answer?.kind === 'reached' ? answer.conntrack : undefined;
    if (table === undefined || table.count < almostFullShare * table.max) return [];
    const file = '/etc/sysctl.d/zz-conntrack.conf';
    // Without the module, the setting does not exist yet when a boot reads that file.
    const commands = [
      'echo nf_conntrack >/etc/modules-load.d/conntrack.conf',
      `printf 'net.netfilter.nf_conntrack_%s=${Math.max(2 * table.max, 65_536)}\\n' buckets max >${file}`,
      `sysctl -p ${file}`,
    ];
    return warning('status/conntrack-full', {
      message: `The conntrack table of ${name} has ${table.count} of ${table.max} entries. While it is full, new connections get no answer: those of visitors, of ssh and of the cluster.`,
      remedy: `Raise the limit. Type on every node, or on the host of a node that is a container: ${commands.join('; ')}`,
      host: name,
      place,
    });
  });
