/** Serves the APIs of providers by HTTP: each below its kind, such as /hetzner/v1/servers. */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { setTimeout as pass } from 'node:timers/promises';
import { type AnswerRequest, slowAnswerMs } from './answer-request.ts';
import type { ProviderApi, ProviderMode } from './provider-api.ts';

// Each command loads this file. Importing node:http as a module would also load undici.
const { createServer } = process.getBuiltinModule('node:http');

export interface ServedProvider {
  readonly api: ProviderApi;
  readonly answer: AnswerRequest;
  readonly mode: () => ProviderMode | Promise<ProviderMode>;
}

/** The path below which a provider's API answers. */
export const pathOf = ({ kind, basePath }: { readonly kind: string; readonly basePath: string }): string =>
  `/${kind}${basePath}`;

/**
 * @param note called with each answered request: its method, path and status, but never its token
 * @param speed of the provider's seconds, for tests
 */
export const serveProviders = (providers: readonly ServedProvider[], note: (line: string) => void, speed = 1): Server =>
  createServer((incoming, outgoing) => {
    answerOne({ providers, note, speed }, incoming, outgoing).catch((error: unknown) => {
      note(`failed: ${String(error)}`);
      outgoing.destroy();
    });
  });

interface Served {
  readonly providers: readonly ServedProvider[];
  readonly note: (line: string) => void;
  readonly speed: number;
}

const answerOne = async (
  { providers, note, speed }: Served,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> => {
  const { method = 'GET', url = '/', headers } = incoming;
  const { pathname, searchParams: query } = new URL(url, 'http://provider');
  const provider = providers.find(({ api }) => pathname.startsWith(`${pathOf(api)}/`));
  if (provider === undefined) {
    outgoing.writeHead(404).end();
    return note(`${method} ${url} 404: no provider`);
  }
  const parts: Buffer[] = [];
  for await (const part of incoming) parts.push(part as Buffer);
  const mode = await provider.mode();
  const path = pathname.slice(pathOf(provider.api).length);
  const body = Buffer.concat(parts).toString();
  if (mode === 'slow') await pass(slowAnswerMs / speed);
  const answer = await provider.answer({ method, path, query, authorization: headers.authorization, body }, mode);
  const sent = method === 'GET' ? '' : ` ${body}`;
  // The connection stays open: a provider that is down gives no answer.
  if (answer === undefined) return note(`${method} ${path}${sent}: no answer`);
  note(`${method} ${url.slice(pathOf(provider.api).length)}${sent}: ${answer.status}`);
  const text = answer.body === undefined ? '' : JSON.stringify(answer.body);
  outgoing.writeHead(answer.status, { 'content-type': 'application/json', ...answer.headers }).end(text);
};
