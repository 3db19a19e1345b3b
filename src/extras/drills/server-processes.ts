/** Drills: the server behind a service dies or hangs, by signals to all processes of its unit. */
import { type Command, command, script, withTimeout } from '../../command/command.ts';
import { serverOf } from '../../config/servers.ts';
import { faultBudgets } from '../../plan/impact/fault-budget.ts';
import { type Drill, type DrillContext, withServer } from './drill.ts';
import { onNode, undoneWithin } from './run-on-node.ts';

/** systemctl(1), kill: signals every process in the unit's control group, including new ones. */
const signalServer = (context: DrillContext, signal: 'KILL' | 'STOP' | 'CONT'): Command =>
  command('systemctl', 'kill', '--kill-whom=all', `--signal=${signal}`, unitOf(context));

const unitOf = ({ service }: DrillContext): string => serverOf(service)?.unit ?? '';

/** proc_pid_stat(5): the state follows the name in brackets; T is a stopped process. */
const awaitRepair = `n=0
while [ "$n" -lt "$2" ]; do
  pid=$(systemctl show --value --property=MainPID "$1")
  if systemctl is-active --quiet "$1" && [ "$pid" -gt 0 ] && [ -r "/proc/$pid/stat" ]; then
    case $(sed 's/.*) //' "/proc/$pid/stat") in [TZ]*) ;; *) exit 0 ;; esac
  fi
  n=$((n + 1))
  sleep 0.2
done`;

/** Waits until the server runs and is not frozen, up to the limit. */
const serverRepaired = (context: DrillContext, limitS: number): Command =>
  withTimeout(script(awaitRepair, unitOf(context), String(limitS * 5)), (limitS + 10) * 1000);

/** As by the kernel's out-of-memory killer. */
export const killServer: Drill = {
  name: 'kill-server',
  title: 'The web server crashes',
  summary: 'kill the server behind the service (SIGKILL) on the node that has the address',
  action: (node) => `kill the server behind the service on ${node}`,
  budget: faultBudgets['kill-server'],
  loss: 'services',
  successor: 'any node',
  cleanupHint: 'Pacemaker starts the server again on the node that had the address.',
  check: withServer,
  ...onNode((context) => ({
    inject: [signalServer(context, 'KILL')],
    awaitRepair: serverRepaired(context, 30),
  })),
};

/** The kernel still accepts connections, but no answer comes. */
export const freezeServer: Drill = {
  name: 'freeze-server',
  title: 'The web server hangs',
  summary: 'freeze the server behind the service (SIGSTOP) on the node that has the address',
  action: (node) => `freeze the server behind the service on ${node}`,
  budget: faultBudgets['freeze-server'],
  loss: 'services',
  successor: 'any node',
  cleanupHint: `The server may be frozen on the node that had the address. It continues ${undoneWithin}.`,
  check: withServer,
  ...onNode((context) => ({
    inject: [signalServer(context, 'STOP')],
    awaitRepair: serverRepaired(context, 30),
    // Frozen processes continue. Those that got a signal to end during that time end then.
    undo: [signalServer(context, 'CONT')],
  })),
};
