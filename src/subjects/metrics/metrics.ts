/** `metrics: textfile`: each node writes its metrics to the folder of Debian's node_exporter, and removes them when it stops. */
import type { Check } from '../../checks/check.ts';
import { command } from '../../command/command.ts';
import { entryPoint } from '../../command/node-package.ts';
import { showServedCertificates } from '../../command/served-certificates.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { pagesOf } from '../../config/pages.ts';
import type { MetricsSettings } from '../../contracts/metrics.ts';
import { warning } from '../../diagnostic/diagnostic.ts';
import type { Element } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { metricHelp } from './descriptions.ts';

/** The folder of its textfile collector (package prometheus-node-exporter). */
const metricsFolder = '/var/lib/prometheus/node-exporter';

const metricsFile = `${metricsFolder}/relais.prom`;

const programFile = '/usr/local/lib/relais/metrics';

const settingsFile = '/etc/relais/metrics.json';

const writeService = `[Unit]
Description=Writes what this node sees of its cluster for Prometheus
ConditionPathIsDirectory=${metricsFolder}
PartOf=relais-metrics.timer

[Service]
Type=oneshot
ExecStart=${programFile}
TimeoutStartSec=60
Nice=10
CPUWeight=30
LogLevelMax=notice
`;

/** Removes the file at the end, because Prometheus would take old values for current ones. */
const fileService = `[Unit]
Description=Takes the metrics of relais away when they are no longer written
PartOf=relais-metrics.timer
Before=relais-metrics.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=/bin/rm -f ${metricsFile}
`;

const timer = `[Unit]
Description=Writes what this node sees of its cluster for Prometheus, every half minute
Wants=relais-metrics-file.service

[Timer]
OnCalendar=*:*:0/30
AccuracySec=1s

[Install]
WantedBy=timers.target
`;

const metricsElements = (config: ClusterConfig, { name: node }: NodeConfig): readonly Element[] => {
  if (config.metrics === undefined) return [];
  const origin = config.place;
  const settings: MetricsSettings = {
    file: metricsFile,
    services: config.services.map(({ name, address }) => ({ name, address: address.ip })),
    pages: config.services.flatMap((service) =>
      pagesOf(service).map(({ ip, site, port, path, scheme = 'http' }) => ({
        ...{ service: service.name, address: ip, site, port },
        url: `${scheme}://${site}${path}`,
      })),
    ),
    descriptions: metricHelp,
    showCertificates: showServedCertificates,
  };
  const file = (path: string, content: string, mode = 0o644): Element => {
    return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  };
  const units = '/etc/systemd/system/relais-metrics';
  return [
    file(settingsFile, `${JSON.stringify(settings, undefined, 2)}\n`),
    file(programFile, entryPoint('metrics.main'), 0o755),
    file(`${units}.service`, writeService),
    file(`${units}-file.service`, fileService),
    file(`${units}.timer`, timer),
    { kind: 'unit', node, unit: 'relais-metrics.timer', enabled: true, active: true, origin },
  ];
};

/** Checks for the folder of node_exporter, which Debian's package creates. */
export const metricsReader: Check = {
  id: 'metrics-reader',
  title: 'metrics are read',
  run: async ({ config, nodes, options }) => {
    if (config.metrics === undefined) return [];
    const answers = await Promise.all(
      nodes.map(async ({ node, host }) => ({
        node,
        hasFolder: (await host.run(command('test', '-d', metricsFolder), options)).exitCode === 0,
      })),
    );
    const lacking = answers.flatMap(({ node, hasFolder }) => (hasFolder ? [] : [node]));
    const [first] = lacking;
    if (first === undefined) return [];
    const names = lacking.map(({ name }) => name).join(' and ');
    return [
      warning('check/no-metrics-reader', {
        host: first.name,
        message: `relais writes no metrics on ${names}, because no program there reads them.`,
        remedy: `Install node_exporter. Type on ${names}: apt-get install prometheus-node-exporter`,
      }),
    ];
  },
};

export const metrics: Subject = {
  name: 'metrics',
  title: '[metrics](monitoring.md)',
  elements: metricsElements,
  checks: [metricsReader],
  inventory: (config) => ({
    ...emptyInventory,
    units: config.metrics === undefined ? [] : assistants('relais-metrics*'),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'they end',
    parts: () => [],
    ends: (config) => (config.metrics === undefined ? [] : ['metrics (metrics:)']),
  },
  status: 'nothing',
};
