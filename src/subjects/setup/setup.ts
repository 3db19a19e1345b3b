/**
 * The setup of the nodes beyond relais.yaml: packages, settings, cron jobs, programs and pages. `relais status` compares it, and
 * src/extras/level/ copies it.
 */
import { entryPoint, packageFolder } from '../../command/node-package.ts';
import { exemptOf } from '../../config/exempt.ts';
import { originProgram, originText } from '../../facts/setup/origin.ts';
import { setupProgram, setupSettings } from '../../facts/setup/setup.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { followElements, followOpenings } from './follow.ts';
import { status } from './status.ts';

/** For a new version of Python. */
const compile = `/usr/bin/python3 -BIS ${packageFolder()}/current/relais/install.py compile`;

const service = `[Unit]
Description=Reads large folders with programs and pages, so that relais status can compare the nodes

[Service]
Type=oneshot
ExecStart=-${compile}
ExecStart=${setupProgram} refresh
TimeoutStartSec=3600
Nice=19
CPUWeight=1
IOSchedulingClass=idle
LogLevelMax=notice
`;

const timer = `[Unit]
Description=Reads large folders with programs and pages four times an hour

[Timer]
OnActiveSec=30
OnUnitInactiveSec=900

[Install]
WantedBy=timers.target
`;

export const setup: Subject = {
  name: 'setup',
  title: '[packages, settings and pages from outside relais.yaml](daily-work.md#a-spare-that-has-everything)',
  elements: (config, own, _content, _inventory, packages): readonly Element[] => {
    const [origin, node] = [config.place, own.name];
    const file = (path: string, content: string, mode = 0o644): FileElement => {
      return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
    };
    return [
      file(originProgram, originText, 0o755),
      file('/etc/relais/setup.json', setupSettings(exemptOf(config))),
      file(setupProgram, entryPoint('setup.commands'), 0o755),
      file('/etc/systemd/system/relais-setup.service', service),
      file('/etc/systemd/system/relais-setup.timer', timer),
      { kind: 'unit', node, unit: 'relais-setup.timer', enabled: true, active: true, origin },
      ...followElements(config, own, packages),
    ];
  },
  openings: followOpenings,
  inventory: () => ({ ...emptyInventory, units: assistants('relais-setup*') }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: { summary: 'they stay', parts: () => [] },
  kept: [
    {
      patterns: ['/var/lib/relais-level.kept-*'],
      code: 'status/replaced-by-level',
      what: 'files that were replaced by those of another node',
      remedy: (path) => `find ${path} ! -type d`,
      isNote: true,
    },
  ],
  status,
};
