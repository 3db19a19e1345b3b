/** Requests one page from this machine as a visitor would: over a connection to a given address, with a given Host header. */

import type { Agent } from 'node:http';
import { isIP } from 'node:net';
import { startOwnTime } from './own-time.ts';

// Importing node:http as a module would also load undici, which costs 20 ms.
const askHttp = process.getBuiltinModule('node:http').request;

interface AskedPage {
  readonly ip: string;
  readonly port: number;
  /** The Host header. */
  readonly site: string;
  readonly path: string;
  /** Default: http. Any certificate is accepted, because a temporary one must not look like an outage. */
  readonly scheme?: 'https' | undefined;
  /** Limit for the connection and the answer together. */
  readonly timeoutMs: number;
  /** A longer limit, for a server that has accepted the connection in time. */
  readonly answerMs?: number | undefined;
  /** `kept`: over the connection of the last such request, if the server has not closed it. Default: a new one. */
  readonly connection?: 'kept' | undefined;
  /** The response header that names the node. */
  readonly nodeHeader: string;
  /** The response header that names the site; ignored when absent. */
  readonly siteHeader?: string;
}

type PageOutcome =
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly node?: string;
      readonly servedSite?: string;
      /** Target of a redirect. */
      readonly location?: string;
      readonly bytes: number;
      readonly elapsedMs: number;
      readonly askedFrom: 'this machine';
    }
  | {
      readonly kind: 'failed';
      readonly reason: string;
      /** Something answered, but not with a page: it refused, closed the connection, or did not speak HTTP. */
      readonly heard?: 'something';
      readonly askedFrom: 'this machine';
    };

const mostBytes = 16 * 1024 * 1024;

/** One for each scheme, which keeps one connection to a server. */
const keepers = new Map<string, InstanceType<typeof Agent>>();

const keeperOf = (scheme: 'http' | 'https'): InstanceType<typeof Agent> => {
  const known = keepers.get(scheme);
  if (known !== undefined) return known;
  const module = process.getBuiltinModule(`node:${scheme}` as 'node:http');
  const keeper = new module.Agent({ keepAlive: true, maxSockets: 1 });
  keepers.set(scheme, keeper);
  return keeper;
};

/** Never rejects. */
export const askPage = ({
  ip,
  port,
  site,
  path,
  scheme,
  timeoutMs,
  answerMs = timeoutMs,
  connection,
  nodeHeader,
  siteHeader,
}: AskedPage): Promise<PageOutcome> =>
  new Promise((resolve) => {
    const time = startOwnTime();
    const request = scheme === undefined ? askHttp : process.getBuiltinModule('node:https').request;
    // Without `ca`, Node loads its list of authorities, which costs 50 ms.
    const secured = scheme && { servername: isIP(site) ? '' : site, rejectUnauthorized: false, ca: [] };
    const agent = connection === 'kept' ? keeperOf(scheme ?? 'http') : false;
    const headers = { host: site, 'user-agent': 'relais' };
    const asking = request({ host: ip, port, path, agent, headers, ...secured });
    const giveUpAfter = (ms: number): void =>
      time.limit(ms, () => asking.destroy(new Error(`no answer within ${ms / 1000} s`)));
    giveUpAfter(timeoutMs);
    const finish = (outcome: PageOutcome): void => {
      time.end();
      resolve(outcome);
      if (agent === false || outcome.kind === 'failed') asking.destroy();
    };
    const fail = (error: NodeJS.ErrnoException): void =>
      finish({
        ...{ kind: 'failed', reason: reasonOf(error), askedFrom: 'this machine' },
        ...(isConnected || error.code === 'ECONNREFUSED' ? { heard: 'something' } : {}),
      });
    let isConnected = false;
    const connected = (): void => {
      isConnected = true;
      giveUpAfter(answerMs);
    };
    asking.on('socket', (socket) => (socket.connecting ? socket.once('connect', connected) : connected()));
    asking.on('error', fail);
    asking.on('response', (response) => {
      let bytes = 0;
      const named = (header: string, mostLength: number): string | undefined => {
        const value = response.headers[header.toLowerCase()];
        return typeof value === 'string' && value.length <= mostLength && /^[\w.-]+$/.test(value) ? value : undefined;
      };
      const node = named(nodeHeader, 64);
      const servedSite = siteHeader === undefined ? undefined : named(siteHeader, 255);
      response.on('error', fail);
      response.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > mostBytes) fail(new Error(`a page of more than ${mostBytes / 1024 / 1024} MiB`));
      });
      response.on('end', () =>
        finish({
          kind: 'answered',
          status: response.statusCode ?? 0,
          node,
          servedSite,
          ...(response.headers.location !== undefined && { location: response.headers.location }),
          bytes,
          elapsedMs: time.elapsedMs(),
          askedFrom: 'this machine',
        }),
      );
    });
    asking.end();
  });

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'no host at this address',
  ENETUNREACH: 'no route to this network',
  ETIMEDOUT: 'no answer',
  HPE_INVALID_CONSTANT: 'not HTTP',
};

const reasonOf = (error: NodeJS.ErrnoException): string => reasons[error.code ?? ''] ?? error.message;
