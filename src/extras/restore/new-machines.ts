/** Logs in to the machines that get the site, and looks whether they are new. */
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { loginTo } from '../../actions/open-hosts.ts';
import { script } from '../../command/command.ts';
import type { SshConfig } from '../../config/cluster-config.ts';
import { progressSchema } from '../../contracts/restore.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { type Link, links } from '../../facts/network.ts';
import type { Host } from '../../hosts/host.ts';
import { hostDiagnostic } from '../../hosts/host-diagnostic.ts';
import { openHosts } from '../../hosts/open-hosts.ts';
import { restoreHome } from './restore-program.ts';
import { runStep, together, type Watched } from './steps.ts';

const stateSchema = progressSchema.pick({ run: true, machines: true, done: true });

export interface NewMachine {
  readonly host: Host;
  readonly ssh: SshConfig;
  /** Its host name. */
  readonly name: string;
  /** Such as `13`; for other systems with their name. */
  readonly debian: string;
  readonly architecture: string;
  readonly links: readonly Link[];
  /** It has what is needed to read a store. */
  readonly hasTools: boolean;
  readonly isNode: boolean;
  /** Present if an earlier run has changed it. */
  readonly begun?: ReturnType<typeof stateSchema.parse> | undefined;
}

export interface Opened extends AsyncDisposable {
  readonly logins: readonly Pick<NewMachine, 'host' | 'ssh'>[];
  readonly faults: readonly Diagnostic[];
}

/** @param destinations for ssh, or hosts of a lab */
export const logIn = async (destinations: readonly string[], context: ActionEnvironment): Promise<Opened> => {
  const targets = await Promise.all(
    destinations.map(async (each) => ({ name: each.replace(/^.*@/, ''), ssh: await loginTo(each, context) })),
  );
  const { hosts, unreachable, close } = await openHosts(targets, context);
  return {
    logins: targets.flatMap(({ name, ssh }) => [hosts.get(name) ?? []].flat().map((host) => ({ host, ssh }))),
    faults: unreachable.map((error) =>
      hostDiagnostic(error, { place: undefined, target: targets.find(({ name }) => name === error.host)?.ssh }),
    ),
    [Symbol.asyncDispose]: close,
  };
};

const look = `set -e
. /etc/os-release
uname -n
[ "$ID" = debian ] && echo "$VERSION_ID" || echo "$ID $VERSION_ID"
uname -m
command -v restic >/dev/null && command -v ssh >/dev/null && python3 -c 'import sqlite3' 2>/dev/null && echo tools || echo
[ -e /var/lib/relais/applied.json ] || grep -s cluster_name /etc/corosync/corosync.conf | grep -qvw debian && echo node || echo
[ ! -e "$1/state.json" ] || cat "$1/state.json"
echo
ip -json address show`;

export const lookAtMachines = ({ logins }: Opened, watched: Watched): Promise<readonly NewMachine[]> =>
  together(
    logins.map(async ({ host, ssh }): Promise<NewMachine> => {
      const printed = await runStep(host, 'look at the machine', [script(look, restoreHome)], watched);
      const [name = '', debian = '', architecture = '', tools, node, state = '', stdout = ''] = printed.split('\n');
      const begun = state === '' ? undefined : stateSchema.parse(JSON.parse(state));
      return {
        ...{ host, ssh, name: visible(name), debian: visible(debian), architecture: visible(architecture) },
        ...{ hasTools: tools === 'tools', isNode: node === 'node', begun: begun?.done.length ? begun : undefined },
        links: links.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 }),
      };
    }),
  );

/** All that shows without the store. */
export const whyNotNew = (machines: readonly NewMachine[]): readonly Diagnostic[] => {
  const names = machines.map(({ name }) => name);
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined)
    return [
      fault('restore/same-name', {
        message: `${twice} is the host name of more than one of the machines.`,
        remedy: 'Name each machine once, or give one another name: hostnamectl set-hostname NAME',
      }),
    ];
  return machines.flatMap(({ name, isNode, begun }) => {
    if (begun !== undefined && begun.machines.join() !== names.join())
      return fault('restore/other-machines', {
        host: name,
        message: `${name} has a part of a restore to ${visible(begun.machines.join(' and '))}.`,
        remedy: `Name these machines, in this order, to continue it. Or install ${name} again.`,
      });
    if (!isNode || begun !== undefined) return [];
    return fault('restore/has-cluster', {
      host: name,
      message: `${name} is a node of a cluster. relais restore is for new machines.`,
      remedy:
        'If this node has survived, it has newer data than the store: see relais status, and relais recover. To bring back a table or a moment there: relais backup restore',
    });
  });
};

export const addressesOf = ({ links: all }: Pick<NewMachine, 'links'>) =>
  all.flatMap(({ addresses }) => addresses.filter(({ scope }) => scope === 'global'));
