/**
 * Troubles that no visitor notices: firewall rules are gone, no new file can be made, work is late, data were set aside. Each is named by `relais status` and by
 * a message, and is over once somebody has typed the named command.
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { adminOf, patiently } from './admin.ts';
import { type Project, twoNodes } from './two-nodes.ts';

/** As an admin writes it, without a thought of the cluster. */
const firewall = `flush ruleset
table inet filter {
  chain input {
    type filter hook input priority 0; policy drop;
    ct state established,related accept
    iif lo accept
    tcp dport { 22, 80, 443 } accept
  }
}
`;

export const quietTroublesCases = (lab: () => Lab): void => {
  let project: Project;
  const { run, status, on } = adminOf(lab, () => project.folder);

  const codes = async (): Promise<readonly string[]> => (await status()).findings.map(({ code }) => code).toSorted();
  const messages = async (): Promise<string> =>
    `${await on('one', 'cat /tmp/told')}\n${await on('two', 'cat /tmp/told')}`;
  const apply = async (): Promise<void> => {
    const { exitCode, stdout, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode, stderr + stdout).toBe(0);
  };

  beforeAll(async () => {
    project = twoNodes(lab());
    const file = path.join(project.folder, 'relais.yaml');
    writeFileSync(file, `notify: [{ command: /usr/local/bin/tell }]\n${readFileSync(file, 'utf8')}`);
    for (const node of ['one', 'two']) {
      await on(
        node,
        `apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qqy install --no-install-recommends nftables
cat >/root/template <<'END'\n${firewall}END
cp /root/template /etc/nftables.conf && systemctl enable --now nftables
: >/tmp/told && chmod 666 /tmp/told
printf '#!/bin/sh\\necho "$2" >>/tmp/told\\n' >/usr/local/bin/tell && chmod 755 /usr/local/bin/tell`,
      );
    }
    await apply();
    expect(await codes()).toEqual([]);
    // Each node learns within a minute which rules the apply has made.
    await on('one', 'systemctl start relais-due.service');
  });
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }));

  it('are named at once, each with a command', async () => {
    await on('one', 'cp /root/template /etc/nftables.conf && systemctl restart nftables');
    await on(
      'one',
      `mkdir -p /var/lib/php/sessions && mount -t tmpfs -o nr_inodes=64,size=60m tmpfs /var/lib/php/sessions
cd /var/lib/php/sessions && i=0 && while touch sess_$i 2>/dev/null; do i=$((i + 1)); done`,
    );
    await on('two', 'mkdir -p /srv/orders && /usr/local/lib/relais/set-aside /srv/orders');
    await on('two', '/usr/local/lib/relais/due relais-due.timer:test 1 "The test" "systemctl status relais-due"');
    await vi.waitFor(
      async () =>
        expect(await codes()).toEqual([
          ...['status/changed-by-hand', 'status/late', 'status/no-inodes', 'status/set-aside'],
        ]),
      patiently(60_000),
    );
    expect((await status()).verdict).toBe('red');
  });

  it('are sent to people, each once', async () => {
    const expected = [
      /rules of the cluster are gone on one/,
      /no inodes left/,
      /aside in \S*orders/,
      /The test on two is late/,
    ];
    await vi.waitFor(
      async () => {
        const sent = await messages();
        for (const words of expected) expect(sent).toMatch(words);
      },
      { timeout: 240_000, interval: 5000 },
    );
    const sent = await messages();
    for (const words of expected) expect(sent.split('\n').filter((line) => words.test(line))).toHaveLength(1);
  });

  it('are over once the commands are typed', async () => {
    const { findings } = await status();
    await on('one', 'find /var/lib/php/sessions -name "sess_*" -delete');
    const [, remove = ''] =
      / (rm -r \/srv\/orders\.kept-\S+)/.exec(findings.map(({ remedy }) => remedy).join('\n')) ?? [];
    await on('two', remove);
    await on('two', '/usr/local/lib/relais/due relais-due.timer:test 9000 "The test" "-"');
    await apply();
    expect((await status()).findings).toEqual([]);
  });
};
