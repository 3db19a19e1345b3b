/** One way to set data aside, for all programs on the nodes: see set-aside.pl. `relais status` names everything that was set aside: src/work/status/findings/kept.ts. */
import { programText } from '../../command/program-text.ts';
import type { Subject } from '../subject.ts';

const setAsideProgram = '/usr/local/lib/relais/set-aside';

export const setAside: Subject = {
  name: 'set-aside',
  title: 'data that were set aside',
  elements: ({ place }, node) => [
    {
      ...{ kind: 'file', node: node.name, path: setAsideProgram, mode: 0o755, owner: 'root:root' },
      ...{ content: programText(import.meta.url, './set-aside.pl'), of: 'agent', origin: place },
    },
  ],
  inventory: 'nothing',
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status: 'nothing',
};
