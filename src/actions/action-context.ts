/** The environment of an action. Actions return results; they never print, ask or set an exit code. Their caller does. */
import type { ClusterConfig, NodeConfig, SshConfig } from '../config/cluster-config.ts';
import type { GivenAddresses } from '../config/read-outline.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { StartHost } from '../hosts/open-hosts.ts';
import type { Progress, Report } from '../progress/progress.ts';
import type { PageAsker } from './page-asker.ts';

/** Where an action runs. */
export interface ActionEnvironment {
  /** Relative paths start here. */
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Aborted when the caller cancels the action. */
  readonly signal: AbortSignal;
  /** Opens a new connection to a host; default: ssh. */
  readonly startHost?: StartHost;
  /** Requests pages as a visitor does; default: from this machine. */
  readonly askPage?: PageAsker;
  /** The labs on this machine. Without them, the addresses of their hosts would lead to real machines. */
  readonly labs?: Labs | undefined;
}

/** Questions of actions about labs. src/extras/lab/labs-here.ts answers them. */
export interface Labs {
  /** Addresses that the lab of this file chose for nodes and services without one. @param file absolute */
  readonly addressesFor: (file: string) => Promise<GivenAddresses | undefined>;
  /** Adds the logins of lab hosts to a config. */
  readonly addLogins: (config: ClusterConfig) => Promise<ClusterConfig>;
  /** Notes which nodes are lab hosts, because a file for production may have the same addresses. */
  readonly noteHosts: (config: ClusterConfig) => Promise<readonly Diagnostic[]>;
  /** Finds the login of a lab host by name or address. @param file absolute; if several labs have this host, the lab of this file is chosen */
  readonly loginTo: (host: string, file: string) => Promise<SshConfig | undefined>;
  /** Makes sure that a lab host boots again, even if an earlier relais has started it. No effect on real machines. */
  readonly prepareReboot: (nodes: readonly Pick<NodeConfig, 'address'>[], address: string) => Promise<void>;
}

export interface ActionContext extends ActionEnvironment {
  /** Consumes the progress events of an operation, and returns its result. */
  readonly follow: <T>(events: AsyncGenerator<Progress, T, void>) => Promise<T>;
  /** Receives notes while the action runs, such as that the hosts belong to a lab. */
  readonly notice: (diagnostics: readonly Diagnostic[]) => void;
  /** Asks the admin for a secret, and returns undefined when the admin gives none. Absent without a terminal. */
  readonly askSecret?: (what: string) => Promise<string | undefined>;
  /** Receives what would stay half done if the process ended now; undefined when nothing would. */
  readonly leaves?: (text: string | undefined) => void;
}

/** For programs that receive each event, or only need the result. */
export const reportTo = (report: Report = () => {}): Pick<ActionContext, 'follow' | 'notice'> => ({
  follow: async (events) => {
    for (;;) {
      const next = await events.next();
      if (next.done) return next.value;
      report(next.value);
    }
  },
  notice: () => {},
});
