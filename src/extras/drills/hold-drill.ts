/** Holds a drill: causes a fault while a client measures, under the lock that applies take, and saves the result. */
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import path from 'node:path';
import type { ActionContext } from '../../actions/action-context.ts';
import type { KeptResult } from '../../actions/drill-records.ts';
import { lockReached } from '../../actions/lock-nodes.ts';
import { hostsOnDemand, openHost } from '../../actions/open-hosts.ts';
import { pageAsker } from '../../actions/page-asker.ts';
import { askBehindPassword } from '../../actions/planned-work/watch-visitors.ts';
import { type Secret, secret } from '../../command/secret.ts';
import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { visitedAt } from '../../config/door.ts';
import { pagesOf as queriesOf } from '../../config/pages.ts';
import { servedByHeader } from '../../config/site-names.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { listFolder } from '../../hosts/controller-files.ts';
import type { Host } from '../../hosts/host.ts';
import { openLocalHost } from '../../hosts/local.ts';
import { sendForm } from '../../hosts/send-form.ts';
import type { DrillResult } from '../../work/drill-result.ts';
import { journalQuery, readJournal } from '../../work/read-journal.ts';
import { type TakeoverPart, takeoverParts } from '../../work/takeover-parts.ts';
import { cutCable, heal, healCable, isolate } from '../lab/cut-cable.ts';
import { findLabFor } from '../lab/find-lab.ts';
import type { Lab } from '../lab/lab.ts';
import { sshOfLab } from '../lab/log-in.ts';
import { freeze, powerOff, powerOn, thaw } from '../lab/power.ts';
import { watchHolders } from '../lab/watch-holders.ts';
import type { Drill, DrillContext, Switch } from './drill.ts';
import { type AskEntryPage, entryPageOf } from './entries.ts';
import { keepRecord } from './keep-record.ts';
import { runDrill } from './run-drill.ts';

interface DrillOptions {
  /** `ask`: outside a lab, do nothing yet and return what has to be confirmed. */
  readonly interruptions: 'yes' | 'ask';
  /** The service to watch; default: the first one with a site. */
  readonly service?: string | undefined;
  /** The host that requests the page, `[user@]host` for ssh; default: the lab's client, or this machine. */
  readonly client?: string | undefined;
  /** How long to measure before and after the fault; default: 2000. */
  readonly steadyMs?: number;
  /** How long to wait until another admin's command has finished. */
  readonly waitMs?: number;
}

export type DrillEnd =
  | { readonly kind: 'held'; readonly result: KeptResult; readonly diagnostics: readonly Diagnostic[] }
  /** Nothing was done yet: the admin has to accept this action first, such as `stop the cluster on …`. */
  | { readonly kind: 'to be confirmed'; readonly action: string; readonly service: string }
  /** Nothing was done: the cluster is not ready for the drill, or another command holds the lock. */
  | { readonly kind: 'refused'; readonly diagnostics: readonly Diagnostic[] }
  /** Nothing was done: there is no such service. */
  | { readonly kind: 'invalid'; readonly diagnostics: readonly Diagnostic[] }
  /** Nothing was done: the action was aborted while it waited for the lock. */
  | { readonly kind: 'interrupted' };

/**
 * Its events are the steps `look`, `steady`, `action`, `takeover`, `after`, `restore` and `back`. When aborted, it repairs the fault first.
 * @throws HostError where the client can't be reached
 */
export const holdDrill = async (
  drill: Drill,
  config: ClusterConfig,
  { interruptions, service: named, client: from, steadyMs, waitMs = 0 }: DrillOptions,
  context: ActionContext,
): Promise<DrillEnd> => {
  const service = chooseService(config, named);
  if (service === undefined) return { kind: 'invalid', diagnostics: [noSuchService(config, named)] };
  const login = loginFor(service, context.env);
  if (login !== undefined && 'code' in login) return { kind: 'invalid', diagnostics: [login] };
  const lab = await findLabFor(config.nodes);
  if (lab === undefined && interruptions !== 'yes') {
    const action = drill.action(`the node that holds ${visitedAt(service.address)}`);
    return { kind: 'to be confirmed', action, service: service.name };
  }

  const { cwd, env, signal } = context;
  await using open = hostsOnDemand(config, context);
  const lock = await lockReached(open.hosts, config, { doing: 'drill', waitMs }, context);
  if (!('release' in lock)) return signal.aborted ? { kind: 'interrupted' } : { kind: 'refused', diagnostics: [lock] };
  await using toClose = new AsyncDisposableStack();
  toClose.defer(lock.release);
  const client = await openClient(from, lab, context);
  toClose.defer(() => client.close());
  const record = await keepRecord(config, drill.name, env);
  toClose.defer(record.close);
  toClose.defer(async () => context.leaves?.(undefined));
  context.leaves?.(`The fault was not repaired. ${drill.cleanupHint} Then: relais status`);
  const outcome = await context.follow(
    runDrill({
      drill,
      context: { config, service, hosts: open.hosts, ...(lab && switchesOf(lab, config)) },
      client,
      nodeHeader: servedByHeader,
      askEntryPage: askerOf(service, login),
      askStatus: async () => {
        const [page] = queriesOf(service);
        const answer = page && (await askBehindPassword({ config, hosts: open.hosts, askPage: pageAsker() })(page));
        return answer?.kind === 'answered' ? answer.status : undefined;
      },
      pages: await pagesOf(service, path.resolve(cwd, config.file)),
      steadyMs,
      onLine: record.line,
      signal,
    }),
  );
  if (outcome.kind !== 'held') return outcome;
  const took = await askWhatTook(outcome.result, addressId(service), open.hosts, signal);
  return { ...outcome, result: await record.finish({ ...outcome.result, took }) };
};

/** The page of `drill:` is behind the site's password, of which relais has only the hash. */
const loginFor = (
  { server }: ServiceConfig,
  { RELAIS_DRILL_LOGIN: login }: ActionContext['env'],
): Secret | Diagnostic | undefined => {
  const site = server?.sites.find(({ drill }) => drill !== undefined);
  if (site?.basicAuth === undefined) return undefined;
  if (login?.includes(':')) return secret(login);
  return fault('drill/no-login', {
    place: site.place,
    message: `The drill needs a user and password to write entries to ${site.serverName}.`,
    remedy:
      'Type this, enter USER:PASSWORD, and start the drill again: read -rs RELAIS_DRILL_LOGIN; export RELAIS_DRILL_LOGIN',
  });
};

/** This machine sends the test entries, because the client has only Perl, without TLS. */
const askerOf = (service: ServiceConfig, login: Secret | undefined): AskEntryPage | undefined => {
  const page = entryPageOf(service)?.page;
  return (
    page &&
    ((form, ip = page.ip) => sendForm({ ...page, ip, login, ...(form !== undefined && { form }), timeoutMs: 5000 }))
  );
};

/** Reads the parts of the takeover time from the node that took over. Returns none when that node does not answer. */
const askWhatTook = async (
  { node, takeover }: DrillResult,
  address: string,
  hosts: ReadonlyMap<string, Host>,
  signal: AbortSignal,
): Promise<readonly TakeoverPart[]> => {
  const successor = takeover?.move?.to ?? node;
  const host = hosts.get(successor);
  if (host === undefined || successor === node) return [];
  const { stdout } = await host.run(journalQuery(1, []), { signal }).catch(() => ({ stdout: '' }));
  // journalctl(1): with --grep and --lines the latest comes first.
  const events = readJournal(successor, stdout).toSorted((a, b) => a.atMs - b.atMs);
  const takenMs = events.findLast(({ taken }) => taken?.resource === address && taken.node === successor)?.atMs;
  return takenMs === undefined ? [] : takeoverParts(events, node, successor, takenMs);
};

const chooseService = ({ services }: ClusterConfig, named: string | undefined): ServiceConfig | undefined =>
  named === undefined
    ? (services.find(({ server }) => server !== undefined) ?? services[0])
    : services.find(({ name }) => name === named);

const noSuchService = ({ file, services }: ClusterConfig, named = ''): Diagnostic =>
  fault('drill/no-such-service', {
    message: `${file} has no service ${named}.`,
    remedy: `Use one of these: ${services.map(({ name }) => name).join(', ')}.`,
  });

/** @throws HostError where it can't be reached */
const openClient = async (from: string | undefined, lab: Lab | undefined, context: ActionContext): Promise<Host> => {
  const { signal } = context;
  if (from !== undefined) {
    const at = from.lastIndexOf('@');
    const host = from.slice(at + 1);
    return await openHost(host, { host, user: at > 0 ? from.slice(0, at) : undefined }, context, { signal });
  }
  if (lab === undefined) return await openLocalHost(hostname());
  return await openHost(lab.client.name, sshOfLab(lab, lab.client.name), context, { signal });
};

/** Finds hosts by address, because the file and the lab may give them different names. */
const switchesOf = (lab: Lab, { nodes }: ClusterConfig): Pick<DrillContext, 'switches' | 'watchHolders'> => {
  type Act = (lab: Lab, host: string) => Promise<void>;
  const by = (off: Act, on: Act): Switch => {
    const at = (act: Act) => (name: string) => act(lab, nodes.find((node) => node.name === name)?.address ?? name);
    return { off: at(off), on: at(on) };
  };
  return {
    switches: {
      power: by(powerOff, powerOn),
      cable: by(cutCable, healCable),
      traffic: by(isolate, heal),
      processor: by(freeze, thaw),
    },
    watchHolders: (ip) => watchHolders(lab, ip),
  };
};

/** The expected page by node name; missing for nodes without an index.html. @param file the relais.yaml, absolute */
const pagesOf = async (service: ServiceConfig, file: string): Promise<ReadonlyMap<string, Uint8Array>> => {
  const site = service.server?.sites[0];
  // The client uses http, which only returns a redirect here.
  if (service.tls?.http === 'redirect' || site?.php === true) return new Map();
  const pages = await Promise.all(
    [...(site?.roots ?? [])].map(async ([node, root]) => {
      const page = (await listFolder(root, { file })).files.find(({ path }) => path === 'index.html');
      return page === undefined ? [] : [[node, new Uint8Array(await readFile(page.real))] as const];
    }),
  );
  return new Map(pages.flat());
};
