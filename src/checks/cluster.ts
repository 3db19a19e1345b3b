/** Checks what is already installed on the nodes: other cluster software, resource agents and alert scripts. */
import { endMark } from '../command/marked-lines.ts';
import { quote } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { addressesOf } from '../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../diagnostic/diagnostic.ts';
import { type Script, scriptsFact } from '../facts/files.ts';
import { isRunning } from '../facts/units.ts';
import type { Alert } from '../formats/cib/model/cib.ts';
import { printableLine } from '../hosts/printable.ts';
import { desiredState } from '../plan/desired.ts';
import type { Check, CheckedNode, CheckInput } from './check.ts';

/** No other software on the nodes moves addresses or forms a cluster. */
export const otherCluster: Check = {
  id: 'foreign-cluster',
  title: 'no other cluster software runs',
  run: ({ config, nodes }) =>
    nodes.flatMap((checked) => [...corosync(checked, config), ...others(checked, config), ...pcs(checked)]),
};

const conf = '/etc/corosync/corosync.conf';

const corosync = ({ node, facts }: CheckedNode, config: ClusterConfig): readonly Diagnostic[] => {
  const text = facts.files.get(conf)?.content ?? '';
  const values = (key: string): string[] =>
    [...text.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*:[ \\t]*(.*?)[ \\t]*$`, 'gm'))].map(([, value = '']) =>
      printableLine(value, 80),
    );
  const [cluster = ''] = values('cluster_name');
  const addresses = values('ring0_addr');
  // Debian's package starts a cluster of one node, which may be replaced.
  const packaged = cluster === 'debian' && addresses.every((address) => address.startsWith('127.'));
  if (text.trim() === '' || packaged || cluster === config.cluster) {
    return [];
  }
  const running = isRunning(facts.units, 'corosync') ? 'Corosync runs' : 'Corosync does not run now';
  const members = values('name').length > 0 ? values('name') : addresses;
  return [
    fault('check/foreign-cluster', {
      message: `${node.name} belongs to another cluster: ${conf} describes ${cluster === '' ? 'a cluster without a name' : `"${cluster}"`} with ${members.join(', ') || 'unnamed nodes'}. ${running}. The file has the cluster "${config.cluster}".`,
      remedy: `If this is the right cluster, write cluster: ${cluster || '…'} into the file. To remove it, type on ${node.name}: systemctl disable --now pacemaker corosync; mv ${conf} ${conf}.old`,
      host: node.name,
      place: node.place,
    }),
  ];
};

const rivals = [
  { unit: 'keepalived', files: ['/etc/keepalived/keepalived.conf'] },
  { unit: 'heartbeat', files: ['/etc/ha.d/ha.cf', '/etc/ha.d/haresources'] },
  { unit: 'ucarp', files: ['/etc/network/interfaces'] },
  { unit: 'vip-manager', files: [] },
] as const;

const others = ({ node, facts }: CheckedNode, config: ClusterConfig): readonly Diagnostic[] =>
  rivals.flatMap(({ unit, files }) => {
    const contested = config.services
      .flatMap(addressesOf)
      .find(({ ip }) => files.some((file) => mentions(facts.files.get(file)?.content ?? '', ip)));
    const running = isRunning(facts.units, unit);
    const starts = facts.units.get(unit)?.file === 'enabled';
    if (!running && !starts) {
      return [];
    }
    const say = running || contested !== undefined ? fault : warning;
    const claims = contested === undefined ? '' : `, and its configuration contains ${contested.ip}`;
    return [
      say('check/foreign-failover', {
        message: `${unit} ${running ? 'runs' : 'starts at boot'} on ${node.name}${claims}. Two programs must not manage the same addresses.`,
        remedy: `Use only one of them. To let the cluster do it, type on ${node.name}: systemctl disable --now ${unit}`,
        host: node.name,
        place: contested?.place ?? node.place,
      }),
    ];
  });

const pcs = ({ node, facts }: CheckedNode): readonly Diagnostic[] =>
  isRunning(facts.units, 'pcsd')
    ? [
        warning('check/pcsd', {
          message: `pcsd runs on ${node.name}. relais plan will show changes by pcs as differences.`,
          remedy: `Make changes with only one of the two. To stop pcsd, type on ${node.name}: systemctl disable --now pcsd`,
          host: node.name,
          place: node.place,
        }),
      ]
    : [];

const mentions = (text: string, ip: string): boolean =>
  text.split('\n').some((line) => !/^\s*[#!]/.test(line) && line.split(/[\s/"']+/).includes(ip));

/** relais's own lines in files of others have both marks. Otherwise relais can't tell which lines are its own. */
export const markedLines: Check = {
  id: 'marked-lines',
  title: "relais's lines in other files have both marks",
  run: ({ config, nodes }) =>
    nodes.flatMap(({ node, facts }) =>
      facts.brokenMarks
        .filter(({ label }) => label === config.cluster || label === 'firewall')
        .map(({ path, line, label }) =>
          fault('check/broken-mark', {
            message: `In ${path} on ${node.name}, the mark at the end of relais's own lines is missing. They start at line ${line}, but relais can't tell where they end.`,
            remedy: `Add this line after the last line of relais in ${path} on ${node.name}: ${endMark(label)}`,
            host: node.name,
            place: node.place,
          }),
        ),
    ),
};

/** The agents on the nodes accept their parameters from the file. */
export const agents: Check = {
  id: 'agents',
  title: 'agents accept their parameters',
  run: ({ agents: known, nodes, config }) =>
    known === undefined
      ? []
      : known.judge(
          new Map(nodes.map(({ node, agents: seen }) => [node.name, seen])),
          new Set(nodes.filter((each) => isEquipped(each, config)).map(({ node }) => node.name)),
        ),
};

const isEquipped = ({ node, facts }: CheckedNode, config: ClusterConfig): boolean => {
  const wanted = desiredState(config).nodes.get(node.name)?.get('packages');
  const isInstalled = (name: string): boolean => facts.packages.get(name)?.status === 'installed';
  return (
    wanted?.kind === 'packages' &&
    wanted.names.every((name) => name.split('|').some((names) => names.split(' ').every(isInstalled)))
  );
};

/** The scripts of alerts exist on every node. Pacemaker does not report a missing one. */
export const alertScripts: Check = {
  id: 'alert-scripts',
  title: 'alert scripts exist',
  run: async ({ config, nodes, options }) => {
    const alerts = (config.pacemaker?.configuration.alerts ?? []).filter(({ path }) => path !== undefined);
    if (alerts.length === 0) return [];
    const fact = scriptsFact([...new Set(alerts.flatMap(({ path }) => path ?? []))]);
    const seen = await Promise.all(nodes.map((checked) => scriptsOf(checked, fact, options)));
    return alerts.flatMap((alert) => missing(alert, config, seen));
  },
};

interface Seen {
  readonly checked: CheckedNode;
  readonly scripts: ReadonlyMap<string, Script>;
}

const scriptsOf = async (
  checked: CheckedNode,
  { ask, read }: ReturnType<typeof scriptsFact>,
  options: CheckInput['options'],
): Promise<Seen> => {
  const [answer] = await checked.host.ask([ask], options);
  return { checked, scripts: answer === undefined ? new Map() : read(answer) };
};

const missing = (alert: Alert, { pacemaker }: ClusterConfig, seen: readonly Seen[]): readonly Diagnostic[] => {
  const { id = '', path = '' } = alert;
  const lacking = seen.flatMap(({ checked, scripts }) => {
    const script = scripts.get(path);
    return script === undefined || script.state === 'runs' || isToCome(path, checked) ? [] : [{ checked, script }];
  });
  const [first] = lacking;
  if (first === undefined) return [];
  const names = lacking.map(({ checked }) => checked.node.name).join(' and ');
  const isThere = lacking.every(({ script }) => script.state === 'not executable');
  const [script, sample] = [quote(path), quote(`${path}.sample`)];
  return [
    fault('check/alert-script', {
      message: `The alert ${id} calls ${path}, which ${isThere ? 'is not executable' : 'does not exist'} on ${names}. Nobody would get an alert.`,
      remedy: isThere
        ? `Type on ${names}: chmod a+rx ${script}`
        : first.script.hasSample
          ? `Pacemaker installs it only as a sample. Type on ${names}: install -m 755 ${sample} ${script}`
          : `Copy the script to ${names}, and make it executable for all (mode 755).`,
      host: first.checked.node.name,
      place: pacemaker?.placeOf(alert, 'path'),
    }),
  ];
};

/** Whether the script belongs to the package pacemaker, which apply installs. */
const isToCome = (path: string, { facts }: CheckedNode): boolean =>
  path.startsWith('/usr/share/pacemaker/') && facts.packages.get('pacemaker')?.status !== 'installed';
