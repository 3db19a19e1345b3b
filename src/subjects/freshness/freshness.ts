/**
 * Work that nobody would miss at once has an age: workers on the nodes note each success with `due` (relais/freshness/main.py),
 * `relais status` names what is late, and a timer sends a message.
 */
import { entryPoint } from '../../command/node-package.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { status } from './status.ts';

const program = '/usr/local/lib/relais/due';

const watchService = `[Unit]
Description=Looks whether work is late that nobody would miss at once, and sends a message
# Its timer starts it after each daemon-reload, and an apply has several in a row.
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=${program} watch
TimeoutStartSec=120
LogLevelMax=notice
`;

const watchTimer = `[Unit]
Description=Looks whether work is late that nobody would miss at once, every minute

[Timer]
OnActiveSec=0
OnCalendar=minutely
AccuracySec=5s

[Install]
WantedBy=timers.target
`;

export const freshness: Subject = {
  name: 'freshness',
  title: 'late work',
  elements: ({ place: origin }, { name: node }): readonly Element[] => {
    const file = (path: string, content: string, mode = 0o644): FileElement => {
      return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
    };
    return [
      file(program, entryPoint('freshness.main'), 0o755),
      file('/etc/systemd/system/relais-due.service', watchService),
      file('/etc/systemd/system/relais-due.timer', watchTimer),
      { kind: 'unit', node, unit: 'relais-due.timer', enabled: true, active: true, origin },
    ];
  },
  inventory: () => ({ ...emptyInventory, units: assistants('relais-due.*') }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};
