/** Each node counts what visitors get, from the web server's log, and keeps the queues in front of PHP and other programs short. */
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import type { VisitorsSettings } from '../../contracts/visitors.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { inputsOf } from '../inputs.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { ControllerContent } from '../service-kind.ts';
import type { Subject } from '../subject.ts';
import { inUtf8 } from './requests.ts';
import { pageName, pagesFolder } from './servers.ts';
import { status } from './status.ts';
import { queuesOf, visitorsUnit, type WebServer, webServersOf } from './web-servers.ts';

const program = '/usr/local/lib/relais/visitors';

const unitText = `# Made by relais: counts what visitors get, and keeps queues short. See docs/rush.md
[Unit]
Description=Counts what visitors get, and keeps queues short
StartLimitIntervalSec=0

[Service]
# An earlier relais removes the program. The unit must not count as running then.
Type=exec
ExecStart=${program}
Restart=always
RestartSec=1
# It is needed most when the processors are busy.
Nice=-10
CPUWeight=1000
# Without this folder nobody is refused, so a program that ends or hangs costs no visitor.
RuntimeDirectory=relais-visitors
WatchdogSec=30
WatchdogSignal=SIGKILL
StateDirectory=relais/visitors
CapabilityBoundingSet=CAP_DAC_OVERRIDE
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes

[Install]
WantedBy=multi-user.target
`;

const usualPage = `<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Please try again in a moment</title>
<h1>Please try again in a moment</h1>
<p>This site can't answer all its visitors right now. If you sent a form, it was not saved: reload this page to send it again.</p>
</html>
`;

const settingsOf = (servers: readonly WebServer[]): string => {
  const proxies = servers.flatMap((server) => server.proxies);
  const settings: VisitorsSettings = {
    logs: servers.map(({ log }) => log),
    errorLogs: servers.flatMap(({ errorLog }) => errorLog ?? []),
    addresses: servers.flatMap(({ addresses }) => addresses),
    frontPorts: servers.some(({ hasThreads }) => hasThreads) ? [80, 443] : [],
    proxies: proxies.length === 0 ? undefined : proxies,
    queues: queuesOf(servers).map(({ name, sites, page }) => {
      return { name, sites: sites.map(({ serverName }) => serverName), page };
    }),
  };
  return `${JSON.stringify(settings, undefined, 2)}\n`;
};

const elements = (
  config: ClusterConfig,
  { name: node }: NodeConfig,
  content: ControllerContent,
): readonly Element[] => {
  const servers = webServersOf(config);
  const origin = servers[0]?.place;
  if (origin === undefined) return [];
  const file = (path: string, text: string, mode = 0o644): FileElement => {
    return { kind: 'file', node, path, content: text, mode, owner: 'root:root', of: 'systemd', origin };
  };
  const ownPage = (site: SiteConfig): readonly Element[] =>
    site.busyPage === undefined
      ? []
      : [{ ...file(`${pagesFolder}/${pageName(site)}`, inUtf8(content.textOf(site.busyPage))), origin: site.place }];
  return [
    file(program, entryPoint('visitors.service'), 0o755),
    file('/etc/relais/visitors.json', settingsOf(servers)),
    file(`${pagesFolder}/${pageName({ serverName: '' })}`, usualPage),
    ...servers.flatMap(({ sites }) => sites.flatMap(ownPage)),
    ...servers.map(({ kind, path, conf, sites }) => ({ ...file(path, conf(sites)), of: kind.name })),
    file(`/etc/systemd/system/${visitorsUnit}`, unitText),
    { kind: 'unit', node, unit: visitorsUnit, enabled: true, active: true, origin },
  ];
};

const isUsed = (config: ClusterConfig): boolean => webServersOf(config).length > 0;

export const visitors: Subject = {
  name: 'visitors',
  title: '[what visitors get](rush.md)',
  packages: (config) => (isUsed(config) ? ['python3'] : []),
  elements,
  inventory: (config) => ({
    ...emptyInventory,
    units: isUsed(config) ? assistants(visitorsUnit) : [],
    inputs: config.services.flatMap(({ name, server }) =>
      (server?.sites ?? []).flatMap(({ serverName, busyPage }) =>
        inputsOf('your own pages for a traffic spike', name, { [`busy/${serverName}`]: busyPage }),
      ),
    ),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'nothing is counted, and queues have no limit',
    parts: () => [],
    ends: (config) => (isUsed(config) ? ['the quick answer to visitors in a traffic spike (busy:)'] : []),
  },
  status,
};
