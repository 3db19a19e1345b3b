/** Serves the cluster's page, only on this machine. The nodes are asked over ssh, as by all other commands. */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { serve } from '@hono/node-server';
import type { ActionContext } from '../../actions/action-context.ts';
import { lookBack } from '../../actions/look-back/look-back.ts';
import { lookBackText } from '../../actions/look-back/look-back-text.ts';
import type { WorkWish } from '../../actions/planned-work/check-work.ts';
import { carryOutWork, predictWork, type WorkPrediction } from '../../actions/planned-work/planned-work.ts';
import type { WorkResult } from '../../actions/planned-work/run-work.ts';
import { workLines, workQuestion, workResultText } from '../../actions/planned-work/work-text.ts';
import { nameFile } from '../../command/name-file.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { missingConsent } from '../../plan/impact/impact.ts';
import { makeWebApp, type WebWork, type WorkAnswer } from './app.ts';
import { followLive, makeFeed } from './dashboard.ts';
import { Sessions } from './sessions.ts';

interface WebOptions {
  /** The default is any free port. */
  readonly port?: number | undefined;
  /** `offered`: the page has buttons for planned work. */
  readonly work: 'offered' | 'none';
  /** Folder of the built page. */
  readonly pageFolder: string;
  /** Receives the address to open, and a new one when a browser has lost its session. */
  readonly onAddress: (url: string) => void;
}

/** Runs until the context's signal is aborted. @returns an error if the page could not be served */
export const serveWeb = async (
  config: ClusterConfig,
  { port = 0, work, pageFolder, onAddress }: WebOptions,
  context: ActionContext,
): Promise<Diagnostic | undefined> => {
  const feed = makeFeed(config, context);
  const sessions = new Sessions();
  const hosts: string[] = [];
  let offered = '';
  const offerAddress = (): void => {
    if (offered !== sessions.token) onAddress(`http://${hosts[0]}/?token=${sessions.token}`);
    offered = sessions.token;
  };
  const app = makeWebApp({
    ...{ hosts, sessions, feed, offerAddress },
    lookBack: async (atMs) => {
      const found = await lookBack(config, atMs, context);
      return [...found.diagnostics.map(({ message }) => message), lookBackText(found)].join('\n');
    },
    work: work === 'offered' ? workOn(config, context) : undefined,
    files: new Map([
      [
        'page.js',
        { type: 'text/javascript; charset=utf-8', text: await readFile(path.join(pageFolder, 'page.js'), 'utf8') },
      ],
      [
        'page.css',
        { type: 'text/css; charset=utf-8', text: await readFile(path.join(pageFolder, 'page.css'), 'utf8') },
      ],
    ]),
  });
  const server = serve({ fetch: app.fetch, hostname: '127.0.0.1', port }) as Server;
  const error = await once(server, 'listening').then(
    () => undefined,
    (error: NodeJS.ErrnoException) => error,
  );
  if (error !== undefined) return noPort(port, error);
  const { port: taken } = server.address() as AddressInfo;
  hosts.push(`127.0.0.1:${taken}`, `localhost:${taken}`);
  offerAddress();
  try {
    await feed.supply((signal) => followLive(config, { ...context, signal }), context.signal);
  } finally {
    server.close();
    // An open page never leaves its connection idle.
    server.closeAllConnections();
  }
  return undefined;
};

const noPort = (port: number, { code, message }: NodeJS.ErrnoException): Diagnostic =>
  fault('web/no-port', {
    message:
      code === 'EADDRINUSE'
        ? `Port ${port} of this machine is in use by another program.`
        : `Port ${port} of this machine cannot be used (${code ?? message}).`,
    remedy: 'Choose another port with --port, or leave --port out to use any free port.',
  });

/** Executes only the work that the user has confirmed. If the prediction changes, it must be confirmed again. */
const workOn = (config: ClusterConfig, context: ActionContext): WebWork => ({
  predict: async (wish) => answerOf(await predictWork(wish, config, context), config),
  carryOut: async (wish: WorkWish, digest: string): Promise<WorkAnswer> => {
    const now = answerOf(await predictWork(wish, config, context), config);
    if (now.kind !== 'fit' || now.digest !== digest) return now;
    const end = await carryOutWork(wish, config, {}, context);
    if (end.kind === 'carried out') return { kind: 'done', says: linesOf(end.result, config) };
    return end.kind === 'locked' ? { kind: 'refused', says: [end.by.message, end.by.remedy] } : answerOf(end, config);
  },
});

const linesOf = (result: WorkResult, { file }: ClusterConfig): readonly string[] => [
  ...result.diagnostics.flatMap(({ message, remedy }) => [message, nameFile(remedy, file)]),
  workResultText(result, `${Math.round(result.elapsedMs / 1000)} s`),
];

const answerOf = (prediction: WorkPrediction, config: ClusterConfig): WorkAnswer => {
  const { file } = config;
  switch (prediction.kind) {
    case 'fit': {
      const { interruptions } = missingConsent(prediction.impact, { interruptions: 'ask', allowed: [] });
      const [, ...lines] = workLines(prediction, config);
      const says = [...lines.map((line) => nameFile(line.trim(), file)), workQuestion(interruptions) ?? 'Continue?'];
      return { kind: 'fit', says, digest: createHash('sha256').update(JSON.stringify(says)).digest('hex') };
    }
    case 'unchanged':
      return { kind: 'unchanged', says: [prediction.message] };
    case 'interrupted':
      return { kind: 'refused', says: ['relais web was stopped.'] };
    default:
      return {
        kind: 'refused',
        says: prediction.diagnostics.flatMap(({ message, remedy }) => [message, nameFile(remedy, file)]),
      };
  }
};
