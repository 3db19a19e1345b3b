/** Drills with faults from outside the node: power, cable, cluster traffic, processor. They work only in a lab. */
import { fault } from '../../diagnostic/diagnostic.ts';
import { faultBudgets } from '../../plan/impact/fault-budget.ts';
import type { Drill, Switch, Switches } from './drill.ts';

interface Words extends Pick<Drill, 'title' | 'summary' | 'action' | 'loss' | 'successor' | 'cleanupHint'> {
  readonly name: 'power-off' | 'freeze-node' | 'pull-cable' | 'isolate';
}

const fromOutside = (by: keyof Switches, words: Words, instead = ''): Drill => {
  const switchOf = ({ switches }: { readonly switches?: Switches }): Switch => {
    if (switches === undefined) throw new Error(`${words.name} was begun without a switch.`);
    return switches[by];
  };
  return {
    ...words,
    budget: faultBudgets[words.name],
    check: async ({ switches, service: { place } }) => {
      if (switches !== undefined) return [];
      const message = `relais can’t ${words.action('a node')} here, because this needs control from outside the machine.`;
      return [fault('drill/no-switch', { place, message, remedy: `Try it in a lab: relais lab up${instead}` })];
    },
    inject: async (context, node) => {
      await switchOf(context).off(node);
      // The connection is dead but will never report its end, so do not wait for it.
      if (by === 'traffic') return;
      void context.hosts
        .get(node)
        ?.close()
        .catch(() => {});
    },
    restore: (context, node) => switchOf(context).on(node),
    cleanup: async () => {},
  };
};

const atTheMachine = '. On real machines, do it by hand and watch relais status --watch.';

const power = fromOutside(
  'power',
  {
    name: 'power-off',
    title: 'Power cut',
    summary: 'cut the power of the node that has the address',
    action: (node) => `cut the power of ${node}`,
    loss: 'failure',
    successor: 'another node',
    cleanupHint: 'The node that had the address may be off. Switch it on: relais lab power on NODE.',
  },
  atTheMachine,
);

/** The most realistic drill: the node loses its power without warning. */
export const powerOff: Drill = {
  ...power,
  check: async (context, holder) => [
    ...((await power.check?.(context, holder)) ?? []),
    ...(holder?.startsAtBoot === 'no'
      ? [
          fault('drill/would-not-return', {
            place: context.service.place,
            message: `${holder.name} does not start the cluster at boot, so it would not rejoin automatically.`,
            remedy: 'To enable it: `relais apply`.',
          }),
        ]
      : []),
  ],
};

/** The nodes lose contact while visitors still reach both. Without an arbiter or fencing, both then have the address. */
export const isolate = fromOutside('traffic', {
  name: 'isolate',
  title: 'Connection between the machines cut',
  summary: 'cut the cluster traffic of the node that has the address; visitors still reach it',
  action: (node) => `cut the cluster traffic of ${node}`,
  // The arbiter may decide for the node that has the address.
  loss: 'failure',
  successor: 'any node',
  cleanupHint:
    'The cluster traffic of the node that had the address may still be cut. Reconnect it: relais lab heal NODE.',
});

/** The node runs on without contact. When the cable is back, two nodes may have the address. */
export const pullCable = fromOutside(
  'cable',
  {
    name: 'pull-cable',
    title: 'Network cable pulled',
    summary: 'pull the network cable of the node that has the address',
    action: (node) => `pull the network cable of ${node}`,
    loss: 'failure',
    successor: 'another node',
    cleanupHint:
      'The cable of the node that had the address may still be unplugged. Reconnect it: relais lab cable heal NODE.',
  },
  atTheMachine,
);

/** The kernel still answers ARP and accepts connections, but no program runs. After the thaw, the node still believes that it has the address. */
export const freezeNode = fromOutside('processor', {
  name: 'freeze-node',
  title: 'A machine hangs',
  summary: 'freeze all programs of the node that has the address, as on a machine that hangs',
  action: (node) => `freeze ${node}`,
  loss: 'failure',
  successor: 'another node',
  cleanupHint: 'The node that had the address may still be frozen. End this: relais lab thaw NODE.',
});
