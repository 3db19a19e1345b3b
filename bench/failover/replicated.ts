/** MariaDB's standard replication in both directions, behind the tutorials' Pacemaker or behind keepalived. */
import { setTimeout as pass } from 'node:timers/promises';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { databases } from '../../test/support/numbered-databases.ts';
import { type DatabaseSetup, usualFaults } from './databases.ts';
import { keepalivedOn, nodesOf, onAll, onHost, type Site, servePhp, tutorial } from './setups.ts';

const { packages, processes, pages, makeTable, findLost } = databases.mariadb;

const askPage = '/usr/bin/curl -fsm 1 -o /dev/null http://127.0.0.1/read.php';

const installSite = async (lab: Lab): Promise<void> => {
  await onAll(
    lab,
    ({ address }, index) => `set -e
printf '[mariadb]\\nlog-bin\\nlog-basename=shop\\nserver_id=${index + 1}\\nbind-address=${address}\\n' >/etc/mysql/mariadb.conf.d/60-replication.cnf
systemctl enable --quiet --now mariadb.service
mariadb -e "CREATE USER replica IDENTIFIED BY 'of-a-bench'; GRANT REPLICATION SLAVE ON *.* TO replica"
${makeTable}`,
  );
  await Promise.all(nodesOf(lab).map(({ name }) => onHost(lab, name, servePhp, ...Object.entries(pages).flat())));
};

/** A power cut may break the replication for good. Each trial begins with a sound one, and an empty table. */
const repair = async (lab: Lab): Promise<void> => {
  await onAll(
    lab,
    () =>
      `mariadb -e "STOP SLAVE; RESET SLAVE ALL; TRUNCATE relais_rows.numbered; RESET MASTER; SET GLOBAL gtid_slave_pos=''"`,
  );
  await onAll(lab, (_, index) => {
    const login = `MASTER_HOST='${nodesOf(lab)[1 - index]?.address}', MASTER_USER='replica', MASTER_PASSWORD='of-a-bench'`;
    return `set -e
mariadb -e "CHANGE MASTER TO ${login}, MASTER_CONNECT_RETRY=1; START SLAVE"
timeout 20 sh -c "until mariadb -e 'SHOW SLAVE STATUS\\\\G' | grep -c '_Running: Yes' | grep -qx 2; do sleep 0.2; done"
sync --file-system /`;
  });
};

const replicated = {
  ...{ packages, processes, repair, hosts: ['one', 'two'], faults: usualFaults },
  /** Only rows that visitors miss count. */
  findLost: async (lab, node, acknowledged) => {
    const ip = lab.services[0]?.address.split('/')[0] ?? '';
    const { stdout } = await runOn(lab, node, ['ip', '-o', 'address', 'show', 'to', ip]);
    return stdout === '' ? [] : await findLost(lab, node, acknowledged);
  },
} satisfies Partial<DatabaseSetup>;

const inBothDirections = "MariaDB's standard replication in both directions";

export const replicatedSetups: readonly DatabaseSetup[] = [
  {
    ...replicated,
    name: 'tutorial-mariadb',
    configured: `${tutorial.configured}; ${inBothDirections}`,
    install: async (lab, site: Site) => {
      await tutorial.install(lab, site);
      await installSite(lab);
    },
    isWhole: `${tutorial.isJoined} && ${askPage} && crm_resource --wait --timeout 30s`,
    move: ({ lab, serving, other }) =>
      onHost(
        lab,
        serving,
        'crm_resource -r failover-ip --move --node "$1" && crm_resource --wait && crm_resource -r failover-ip --clear',
        other,
      ),
  },
  {
    ...replicated,
    name: 'keepalived-mariadb',
    configured: `keepalived's default timings; curl asks for a page that reads every second, and two failures count; ${inBothDirections}`,
    install: async (lab, site) => {
      await onAll(lab, (host, index) => keepalivedOn(site, host, index, askPage));
      await installSite(lab);
    },
    // The first host takes the address back when it is healthy.
    isWhole: `${askPage} && { ! grep -q MASTER /etc/keepalived/keepalived.conf || [ "$(hostname -I | wc -w)" -gt 1 ]; }`,
    move: async ({ lab, serving }) => {
      await onHost(lab, serving, 'systemctl stop keepalived.service');
      await pass(2000);
      await onHost(lab, serving, 'systemctl start keepalived.service');
    },
  },
];
