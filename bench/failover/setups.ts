/**
 * The ways to keep one page at one address that `bench/failover.ts` sets side by side. All of them get the same two Debian
 * hosts, the same site and the same packages; what they are told to do is below, word for word.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Lab, LabHost } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { servedByHeader } from '../../src/subjects/websites/sites.ts';
import { relais as program, timed } from '../beside/timed.ts';

export interface Setup {
  readonly name: 'relais' | 'tutorial' | 'keepalived';
  /** What was configured, for whoever reads the table. */
  readonly configured: string;
  /** From hosts with their packages to a page at the address. @throws Error where a step fails */
  readonly install: (lab: Lab, site: Site) => Promise<void>;
  /** The systemd units that are stopped on a node before maintenance, and started after it. */
  readonly units: readonly string[];
  /** Shell: succeeds on a node that sees the other one. */
  readonly isJoined: string;
  /** Shell: what an admin types on a node once a fault of its Apache is mended. */
  readonly afterRepair: string;
}

export interface Site {
  readonly ip: string;
  readonly serverName: string;
}

/** Runs a script as root on a host; `$1` and on are `words`. @throws Error with what it printed, where it fails */
export const onHost = async (lab: Lab, host: string, text: string, ...words: readonly string[]): Promise<void> => {
  const answer = await runOn(lab, host, ['sh', '-c', text, 'sh', ...words], { timeoutMs: 180_000 });
  if (answer.exitCode === 0) return;
  throw new Error(`On ${host}, exit code ${answer.exitCode}:\n${text}\n${answer.stdout}${answer.stderr}`);
};

const onAll = async (lab: Lab, textFor: (host: LabHost, index: number) => string): Promise<void> => {
  await Promise.all(lab.hosts.map((host, index) => onHost(lab, host.name, textFor(host, index))));
};

const page = '<!doctype html><title>failover</title><p>It is here.</p>\n';

const isClusterJoined = `[ "$(crm_mon --one-shot --output-as=xml | grep -c '<node .*online="true".*pending="false"')" = 2 ]`;

const relais: Setup = {
  name: 'relais',
  configured: 'failover: balanced, prefer: the first node, fencing: none; applied by relais apply',
  install: async (lab, { ip, serverName }) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-failover-'));
    try {
      mkdirSync(path.join(folder, 'site'));
      writeFileSync(path.join(folder, 'site', 'index.html'), page);
      const file = path.join(folder, 'relais.yaml');
      const nodes = lab.hosts.map(({ name, address }) => `  ${name}: ${address}\n`).join('');
      const web = `address: ${ip}/24, prefer: ${lab.hosts[0]?.name}, apache: { sites: { ${serverName}: { root: ./site } } }`;
      writeFileSync(
        file,
        `cluster: failover\nnodes:\n${nodes}fencing: none\nfailover: balanced\nservices:\n  web: { ${web} }\n`,
      );
      await timed([program, 'apply', file, '--yes']);
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
  units: ['pacemaker.service', 'corosync.service'],
  isJoined: isClusterJoined,
  afterRepair: 'crm_resource --cleanup',
};

/** The site's folder where relais does not bring it. */
export const siteRoot = '/var/www/site';

/**
 * Apache as Debian installs it, run by systemd on both hosts, whoever has the address. Containers with cgroup v1 don't
 * tell systemd of a service's death unless it has a PIDFile: with it Debian's `Restart=on-abort` works as on a machine.
 */
const apacheByItself = ({ ip, serverName }: Site, host: LabHost): string => `set -e
mkdir -p ${siteRoot} /etc/systemd/system/apache2.service.d
printf '[Service]\\nPIDFile=/run/apache2/apache2.pid\\n' >/etc/systemd/system/apache2.service.d/pid.conf
printf '%s' '${page}' >${siteRoot}/index.html
cat >/etc/apache2/sites-available/site.conf <<'END'
<VirtualHost ${ip}:80>
    ServerName ${serverName}
    DocumentRoot ${siteRoot}
    Header always set ${servedByHeader} ${host.name}
</VirtualHost>
END
a2enmod -q headers
a2ensite -q site
systemctl daemon-reload
systemctl enable --quiet --now apache2.service
`;

export const tutorial: Setup = {
  name: 'tutorial',
  configured:
    "Corosync's own timings (token 3 s), stonith-enabled=false, no-quorum-policy=ignore, IPaddr2 with a monitor every 10 s; Apache outside of the cluster",
  install: async (lab, site) => {
    const nodes = lab.hosts.map(
      ({ name, address }, index) =>
        `  node {\n    name: ${name}\n    nodeid: ${index + 1}\n    ring0_addr: ${address}\n  }\n`,
    );
    const hosts = lab.hosts.map(({ name, address }) => `${address} ${name}\n`).join('');
    // In place of corosync-keygen on one host and scp to the other.
    const key = randomBytes(192).toString('base64');
    await onAll(
      lab,
      (host) => `${apacheByItself(site, host)}
printf '%s' '${hosts}' >>/etc/hosts
printf '%s' '${key}' >/etc/corosync/authkey
chmod 0400 /etc/corosync/authkey
cat >/etc/corosync/corosync.conf <<'END'
totem {
  version: 2
  cluster_name: tutorial
  secauth: on
}
nodelist {
${nodes.join('')}}
quorum {
  provider: corosync_votequorum
}
logging {
  to_syslog: yes
}
END
systemctl enable --quiet --now corosync.service pacemaker.service
until ${isClusterJoined}; do sleep 0.5; done
`,
    );
    await onHost(
      lab,
      lab.hosts[0]?.name ?? '',
      `set -e
crm_attribute --name stonith-enabled --update false
crm_attribute --name no-quorum-policy --update ignore
cibadmin --create --scope resources --xml-text '<primitive id="failover-ip" class="ocf" provider="heartbeat" type="IPaddr2">
  <instance_attributes id="failover-ip-params"><nvpair id="failover-ip-ip" name="ip" value="${site.ip}"/></instance_attributes>
  <operations><op id="failover-ip-monitor" name="monitor" interval="10s"/></operations>
</primitive>'`,
    );
  },
  units: ['pacemaker.service', 'corosync.service'],
  isJoined: isClusterJoined,
  afterRepair: 'systemctl start apache2.service',
};

const keepalived: Setup = {
  name: 'keepalived',
  configured:
    'one vrrp_instance, MASTER and BACKUP, all timings by default (advert 1 s), no check script; Apache beside it',
  install: (lab, site) =>
    onAll(
      lab,
      (host, index) => `${apacheByItself(site, host)}
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq -y install --no-install-recommends keepalived
cat >/etc/keepalived/keepalived.conf <<'END'
vrrp_instance web {
    state ${index === 0 ? 'MASTER' : 'BACKUP'}
    interface eth0
    virtual_router_id 51
    priority ${101 - index}
    virtual_ipaddress {
        ${site.ip}/24
    }
}
END
systemctl enable --quiet keepalived.service
systemctl restart keepalived.service
`,
    ),
  units: ['keepalived.service'],
  isJoined: 'systemctl is-active --quiet keepalived.service',
  afterRepair: 'systemctl start apache2.service',
};

export const setups: readonly Setup[] = [relais, tutorial, keepalived];
