/** A rollback of the firewall, with the real nft and iptables in a network namespace. */
import { expect, it } from 'vitest';
import { comparisonProgram } from '../../../src/work/rollback/compare-with-backup.ts';
import { entryLines } from '../../../src/work/rollback/kept-entry.ts';
import { restoreProgram } from '../../../src/work/rollback/restore-program.ts';
import type { On } from './watched-host.ts';

const id = '20261122-000000-0000';

/** The apply has opened port 26000. Since then, the stack has come to this node, and its container has another address. */
const rollBack = `set -e; cd "$(mktemp -d)"; kept=${id}/snapshot/firewall; mkdir -p $kept
publish() {
  iptables -t nat -N NETAVARK-DN-$1; iptables -t nat -A OUTPUT -j NETAVARK-DN-$1
  iptables -t nat -A NETAVARK-DN-$1 -p tcp -j DNAT --to-destination 10.89.0.$1:80
  iptables -A FORWARD -o podman$1 -m conntrack --ctstate DNAT,RELATED,ESTABLISHED -j ACCEPT
  nft "table inet netavark { chain nv_$1 { ip saddr 10.89.0.$1 accept; }; }"
  iptables -A INPUT -p tcp --dport 22 -j ACCEPT
  nft 'table inet own { chain input { tcp dport 22 accept; }; }'
}
publish 10; nft add table ip relais_stack_shop
for table in inet.netavark inet.own ip.relais_stack_shop; do nft -s list table \${table%.*} \${table#*.} >$kept/nft.$table; done
iptables-save | grep -v '^#' >$kept/iptables-nft
nft flush ruleset; publish 11
iptables -A INPUT -p tcp --dport 26000 -j ACCEPT; nft add rule inet own input tcp dport 26000 accept
printf %s "$1" | sh -c "$2"; echo =====
printf %s "$1" | sh -c "$3" sh firewall
iptables-save; nft list ruleset`;

export const rollbackCases = (on: On): void => {
  it('keeps the present rules of its containers in a rollback', async () => {
    const entries = entryLines([{ id, kind: 'firewall', wave: 'stage', state: 'kept', name: '' }]);
    const output = await on('unshare --net sh -c "$@"', rollBack, 'sh', entries, comparisonProgram, restoreProgram);
    const [plan, rules] = output.split('=====');
    expect(rules).not.toMatch(/26000|relais_stack_shop|10\.89\.0\.10|podman10/);
    for (const kept of ['--dport 22', 'OUTPUT -j NETAVARK-DN-11', '10.89.0.11:80', 'podman11', 'nv_11'])
      expect(rules).toContain(kept);
    expect(plan).toContain('26000');
    expect(plan).not.toMatch(/relais_stack|10\.89|podman/);
  });
};
