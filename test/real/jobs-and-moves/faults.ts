/** The faults that jobs have to live through. Each strikes the node with the address, and returns what ends it. */
import { cutCable, heal, healCable, isolate } from '../../../src/extras/lab/cut-cable.ts';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import { freeze, powerOff, powerOn, thaw } from '../../../src/extras/lab/power.ts';

type Fault = (lab: Lab, node: string) => Promise<() => Promise<unknown>>;

const typed =
  (begin: string, end = ':'): Fault =>
  async (lab, node) => {
    const type = (script: string) => runOn(lab, node, ['sh', '-c', script], { timeoutMs: 180_000 });
    await type(begin);
    return () => type(end);
  };

const ofLab =
  (begin: (lab: Lab, node: string) => Promise<unknown>, end: typeof begin): Fault =>
  async (lab, node) => {
    await begin(lab, node);
    return () => end(lab, node);
  };

export const faults: readonly (readonly [name: string, Fault])[] = [
  ['power cut', ofLab(powerOff, powerOn)],
  ['frozen machine', ofLab(freeze, thaw)],
  ['cable pulled', ofLab(cutCable, healCable)],
  ['no connection between the nodes', ofLab(isolate, heal)],
  ['standby', typed('crm_standby --update on', 'crm_standby --delete')],
  [
    'cluster stopped',
    typed('systemctl stop pacemaker corosync', 'systemctl start corosync corosync-qdevice pacemaker'),
  ],
  ['web server killed', typed('for unit in apache2 nginx; do systemctl kill --signal=KILL $unit; done')],
  [
    'power cut of both',
    async (lab) => {
      for (const power of [powerOff, powerOn]) await Promise.all(['one', 'two'].map((node) => power(lab, node)));
      return async () => {};
    },
  ],
];
