/**
 * The ways to keep one page at one address that `bench/failover.ts` sets side by side. All of them get the same two Debian
 * hosts, the same site and the same packages; what they are told to do is below, word for word.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { servedByHeader } from '../../src/config/site-names.ts';
import { findLab } from '../../src/extras/lab/find-lab.ts';
import type { Lab, LabHost } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { relais as program, timed } from '../beside/timed.ts';

export interface Setup {
  readonly name: string;
  /** What was configured, for whoever reads the table. */
  readonly configured: string;
  /** Whether its lab has a third host, `arbiter`. */
  readonly hasArbiter?: true;
  /** From hosts with their packages to a page at the address. @throws Error where a step fails */
  readonly install: (lab: Lab, site: Site, folder: string) => Promise<void>;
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

export const nodesOf = ({ hosts }: Lab): readonly LabHost[] => hosts.filter(({ name }) => name !== 'arbiter');

/** A real cluster is older than half a minute at its first power cut, so its set-up is on the disk. */
export const saveSetUp = async (lab: Lab): Promise<void> => {
  await Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, 'sync --file-system /')));
};

export const onAll = async (lab: Lab, textFor: (host: LabHost, index: number) => string): Promise<void> => {
  await Promise.all(nodesOf(lab).map((host, index) => onHost(lab, host.name, textFor(host, index))));
};

const page = '<!doctype html><title>failover</title><p>It is here.</p>\n';

export const areJoined = (count: number): string =>
  `[ "$(crm_mon --one-shot --output-as=xml | grep -c '<node .*online="true".*pending="false"')" = ${count} ]`;

const isClusterJoined = areJoined(2);

/** Writes a relais.yaml for the hosts of the lab, and applies it. @param pages of ./site, by name. @param more its other fields */
export const applyFile = async (
  lab: Lab,
  folder: string,
  pages: Readonly<Record<string, string>>,
  more: string,
): Promise<void> => {
  mkdirSync(path.join(folder, 'site'));
  for (const [name, text] of Object.entries(pages)) writeFileSync(path.join(folder, 'site', name), text);
  const nodes = nodesOf(lab).map(({ name, address }) => `  ${name}: ${address}\n`);
  const arbiter = lab.hosts.flatMap(({ name, address }) => (name === 'arbiter' ? [`arbiter: ${address}\n`] : []));
  const file = path.join(folder, 'relais.yaml');
  writeFileSync(file, `cluster: failover\nnodes:\n${[...nodes, ...arbiter].join('')}failover: balanced\n${more}`);
  await timed([program, 'apply', file, '--yes']);
};

const applyPage = (lab: Lab, { ip, serverName }: Site, folder: string, fencing: string): Promise<void> => {
  const web = `address: ${ip}/24, prefer: ${lab.hosts[0]?.name}, apache: { sites: { ${serverName}: { root: ./site } } }`;
  return applyFile(lab, folder, { 'index.html': page }, `fencing: ${fencing}\nservices:\n  web: { ${web} }\n`);
};

const relais: Setup = {
  name: 'relais',
  configured: 'failover: balanced, prefer: the first node, fencing: none; applied by relais apply',
  install: (lab, site, folder) => applyPage(lab, site, folder, 'none'),
  units: ['pacemaker.service', 'corosync.service'],
  isJoined: isClusterJoined,
  afterRepair: 'crm_resource --cleanup',
};

/** @returns the value of `fencing:` */
export const giveBmcs = async (lab: Lab, folder: string): Promise<string> => {
  // A BMC gives its host the power by the program that started it: that has to be relais itself.
  await timed([program, 'lab', 'bmc', '--name', lab.name]);
  const { bmcs = [] } = await findLab(lab.name);
  const devices = nodesOf(lab).map(({ name }) => {
    const { ip, port = 623, username, password } = bmcs.find(({ host }) => host === name) ?? {};
    writeFileSync(path.join(folder, name), `${password}\n`, { mode: 0o600 });
    return `${name}: { ipmi: ${ip}, ipport: ${port}, username: ${username}, password: { file: ./${name} }, cipher: 3 }`;
  });
  return `{ ${devices.join(', ')} }`;
};

const relaisFenced: Setup = {
  ...relais,
  name: 'relais-fenced',
  configured: 'as relais, with an arbiter and a simulated BMC for each node',
  hasArbiter: true,
  install: async (lab, site, folder) => applyPage(lab, site, folder, await giveBmcs(lab, folder)),
  units: ['pacemaker.service', 'corosync-qdevice.service', 'corosync.service'],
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
<VirtualHost ${ip}:80 127.0.0.1:80>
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

/** Its parameters are the name and the text of each page. */
export const servePhp = `set -e
rm ${siteRoot}/index.html
while [ $# -gt 0 ]; do printf %s "$2" >"${siteRoot}/$1"; shift 2; done
fpm=$(basename /etc/apache2/conf-available/php*-fpm.conf .conf)
a2enmod -q proxy_fcgi
a2enconf -q "$fpm"
systemctl enable --quiet --now "$fpm.service"
systemctl restart apache2.service`;

export const tutorial = {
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
} satisfies Setup;

/** Shell. @param check a command that succeeds where the address may be: keepalived.conf(5), vrrp_script */
export const keepalivedOn = (
  site: Site,
  host: LabHost,
  index: number,
  check: string,
): string => `${apacheByItself(site, host)}
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq -y install --no-install-recommends keepalived curl
cat >/etc/keepalived/keepalived.conf <<'END'
global_defs {
    script_user root
}
vrrp_script check {
    script "${check}"
    interval 1
    fall 2
    rise 2
}
vrrp_instance web {
    state ${index === 0 ? 'MASTER' : 'BACKUP'}
    interface eth0
    virtual_router_id 51
    priority ${101 - index}
    virtual_ipaddress {
        ${site.ip}/24
    }
    track_script {
        check
    }
}
END
systemctl enable --quiet keepalived.service
systemctl restart keepalived.service
`;

const keepalived: Setup = {
  name: 'keepalived',
  configured:
    'one vrrp_instance, MASTER and BACKUP, advert 1 s; curl asks for the page every second, and two failures give the address up',
  install: (lab, site) =>
    onAll(lab, (host, index) => keepalivedOn(site, host, index, '/usr/bin/curl -fsm 1 -o /dev/null http://127.0.0.1/')),
  units: ['keepalived.service'],
  isJoined: 'systemctl is-active --quiet keepalived.service',
  afterRepair: 'systemctl start apache2.service',
};

export const setups: readonly Setup[] = [relais, relaisFenced, tutorial, keepalived];
