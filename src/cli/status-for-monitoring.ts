/** Prints a status for monitoring: as a Nagios plugin, and in Prometheus's text format. */

import { isServedStatus } from '../config/pages.ts';
import { metricHelp } from '../subjects/metrics/descriptions.ts';
import type {
  ClusterStatus,
  NodeState,
  NodeStatus,
  PageAnswer,
  ResourceStatus,
} from '../work/status/cluster-status.ts';

/** https://www.monitoring-plugins.org/doc/guidelines.html: the exit code says the state. */
export interface PluginResult {
  readonly exitCode: 0 | 1 | 2 | 3;
  readonly text: string;
}

const states = { green: ['OK', 0], yellow: ['WARNING', 1], red: ['CRITICAL', 2] } as const;

/** When no node answers but every page does, the state is unknown: that is no reason to wake somebody. */
const isUnknown = ({ nodes, services }: ClusterStatus): boolean =>
  nodes.every(({ ssh }) => ssh !== 'reached') &&
  services.length > 0 &&
  services.every(({ pages }) => pages.length > 0 && pages.every(({ answer }) => isPage(answer)));

const isPage = (answer: PageAnswer): boolean => answer.kind === 'answered' && isServedStatus(answer.status);

/** One line with performance data after a bar, then a line for each finding and its remedy. */
export const nagiosResult = (status: ClusterStatus): PluginResult => {
  const [word, exitCode] = isUnknown(status) ? (['UNKNOWN', 3] as const) : states[status.verdict];
  const { nodes, quorum, services } = status;
  const online = nodes.filter(({ state }) => state === 'online').length;
  const data = [
    `nodes=${online};;;0;${nodes.length}`,
    ...(quorum === undefined ? [] : [`votes=${quorum.votes};;;0;${quorum.expected}`]),
    ...services.flatMap(({ pages }) =>
      pages.flatMap(({ site, answer }) =>
        answer.kind === 'answered' ? [`'${site} time'=${(answer.elapsedMs / 1000).toFixed(3)}s;;;0`] : [],
      ),
    ),
    ...[...daysLeftBySite(nodes)].map(([site, days]) => `'${site} certificate days'=${days}`),
  ];
  const findings = status.findings.map(({ severity, message, remedy }) => `${severity}: ${message} ${remedy}`);
  return {
    exitCode,
    text: `${[`RELAIS ${word} - ${plain(`${status.cluster}: ${status.headline}`)} | ${data.join(' ')}`, ...findings.map(plain)].join('\n')}\n`,
  };
};

/** For a file with mistakes: the state of the cluster is unknown. */
export const nagiosUnknown = (why: string): PluginResult => ({ exitCode: 3, text: `RELAIS UNKNOWN - ${plain(why)}\n` });

/** Removes bars and line breaks, which have a meaning in a plugin's output. */
const plain = (text: string): string => text.replaceAll(/\s+/g, ' ').replaceAll('|', '/');

/** Returns the days left for each site, by the certificate that expires first. */
const daysLeftBySite = (nodes: readonly NodeStatus[]): ReadonlyMap<string, number> =>
  new Map(
    [
      ...Map.groupBy(
        nodes.flatMap(({ certificates }) => certificates),
        ({ site }) => site,
      ),
    ].map(([site, same]) => [site, Math.min(...same.map(({ daysLeft }) => daysLeft))]),
  );

interface Metric {
  readonly name: keyof typeof metricHelp;
  readonly samples: readonly Sample[];
}

type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];

/** Text format 0.0.4, which node_exporter's textfile collector reads. */
export const prometheusText = (status: ClusterStatus): string =>
  metricsOf(status)
    .filter(({ samples }) => samples.length > 0)
    .flatMap(({ name, samples }) => [
      `# HELP ${name} ${metricHelp[name]}`,
      `# TYPE ${name} gauge`,
      ...samples.map(([labels, value]) => `${name}${labelText(labels)} ${value}`),
    ])
    .map((line) => `${line}\n`)
    .join('');

const labelText = (labels: Readonly<Record<string, string>>): string => {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
};

const escaped = (value: string): string =>
  value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');

const metricsOf = (status: ClusterStatus): readonly Metric[] => {
  const { cluster, nodes, quorum, resources, services, visitors = [] } = status;
  const pages = services.flatMap(({ name, pages: of }) => of.map((page) => ({ service: name, ...page })));
  const inCluster = (value: number): readonly Sample[] => [[{}, value]];
  return [
    {
      name: 'ha_cluster_pacemaker_nodes',
      samples: nodes.flatMap(nodeSamples),
    },
    {
      name: 'ha_cluster_pacemaker_resources',
      samples: resources.flatMap(resourceSamples),
    },
    {
      name: 'ha_cluster_pacemaker_stonith_enabled',
      samples: inCluster(['A', 'B'].includes(status.fencing?.grade ?? '') ? 1 : 0),
    },
    {
      name: 'ha_cluster_corosync_quorate',
      samples: quorum === undefined ? [] : inCluster(quorum.quorate === 'yes' ? 1 : 0),
    },
    {
      name: 'ha_cluster_corosync_quorum_votes',
      samples:
        quorum === undefined
          ? []
          : [
              [{ type: 'expected_votes' }, quorum.expected],
              [{ type: 'total_votes' }, quorum.votes],
              [{ type: 'quorum' }, quorum.needed],
            ],
    },
    {
      name: 'ha_cluster_corosync_ring_errors',
      samples: inCluster(nodes.reduce((sum, { linksDown }) => sum + linksDown.length, 0)),
    },
    {
      name: 'relais_verdict',
      // Two clusters may have one name.
      samples: [[{ cluster, address: services[0]?.address ?? '' }, states[status.verdict][1]]],
    },
    {
      name: 'relais_service_node',
      samples: services.flatMap(({ name, address, carriers }) =>
        nodes.map((node): Sample => {
          return [{ service: name, address, node: node.name }, carriers.includes(node.name) ? 1 : 0];
        }),
      ),
    },
    {
      name: 'relais_page_up',
      samples: pages.map(({ service, site, address, answer }) => [{ service, site, address }, isPage(answer) ? 1 : 0]),
    },
    {
      name: 'relais_page_duration_seconds',
      samples: pages.flatMap(({ service, site, address, answer }): readonly Sample[] =>
        answer.kind === 'answered'
          ? [[{ service, site, address }, Math.round(answer.elapsedMs * 1000) / 1_000_000]]
          : [],
      ),
    },
    {
      name: 'relais_visitor_requests',
      samples: visitors.flatMap(({ node, requests, errors: error, refused, abandoned, late }) =>
        Object.entries({ abandoned, error, late, refused, served: requests - error - refused - abandoned - late }).map(
          ([outcome, count]): Sample => [{ node, outcome }, count],
        ),
      ),
    },
    {
      name: 'relais_visitor_p90_seconds',
      samples: visitors.flatMap(({ node, p90Ms }): readonly Sample[] => (p90Ms > 0 ? [[{ node }, p90Ms / 1000]] : [])),
    },
    {
      name: 'relais_certificate_not_after_timestamp_seconds',
      samples: nodes.flatMap(({ name, certificates }) =>
        certificates.map(({ site, until }): Sample => [{ site, node: name }, Math.round(Date.parse(until) / 1000)]),
      ),
    },
  ];
};

/** A node in standby or maintenance is still a member. */
const members: readonly NodeState[] = ['online', 'standby', 'maintenance', 'stopping'];

const nodeSamples = ({ name: node, state, dc }: NodeStatus): readonly Sample[] =>
  Object.entries({
    online: members.includes(state),
    standby: state === 'standby',
    maintenance: state === 'maintenance',
    pending: state === 'pending',
    unclean: state === 'unclean',
    shutdown: state === 'stopping',
    dc: dc === 'yes',
  }).map(([status, isSo]) => [{ node, status, type: 'member' }, isSo ? 1 : 0]);

/** The label `within` duplicates the exporter's `group` and `clone`; existing dashboards use it. */
const resourceSamples = (resource: ResourceStatus): readonly Sample[] => {
  const { id, agent, active, management, trouble, within = '', group = '', clone = '' } = resource;
  const managed = management === 'managed' ? 'true' : 'false';
  return (active.length === 0 ? [{ node: '', role: 'stopped' }] : active).flatMap(({ node, role }) =>
    Object.entries({
      active: active.length > 0,
      orphaned: trouble === 'orphaned',
      blocked: trouble === 'blocked',
      failed: trouble === 'failed',
    }).map(([status, isSo]): Sample => {
      const labels = { agent, managed, node, resource: id, role: role.toLowerCase(), status, within, group, clone };
      return [labels, isSo ? 1 : 0];
    }),
  );
};
