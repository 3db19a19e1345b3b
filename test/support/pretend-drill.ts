/** A drill that does nothing to any node, and a client that sees who serves meanwhile. */
import type { Command } from '../../src/command/command.ts';
import type { Drill } from '../../src/extras/drills/drill.ts';
import { type Host, HostError, type RunOptions } from '../../src/hosts/host.ts';
import { recordedHost } from './recorded-host.ts';

export interface Stage {
  server: string | undefined;
  readonly done: string[];
}

export const aDrill = (stage: Stage, change: Partial<Drill> = {}): Drill => ({
  name: 'pretend',
  title: 'Pretended failure',
  summary: 'pretend to do something',
  action: (node) => `do something to ${node}`,
  budget: () => ({ gapMs: 60_000, failedRequests: 'in the gap' }),
  loss: 'services',
  successor: 'another node',
  inject: async (_, node) => {
    stage.done.push(`inject ${node}`);
    stage.server = undefined;
    setTimeout(() => {
      stage.server = 'lan-slave';
    }, 100);
  },
  restore: async (_, node) => {
    stage.done.push(`restore ${node}`);
    stage.server = 'lan-master';
  },
  cleanupHint: '',
  cleanup: async () => {},
  ...change,
});

export const aStage = (): Stage => ({ server: 'lan-master', done: [] });

/** A client whose prober sees what `server` says: who answers now, or nobody. */
export const aClient = (server: () => string | undefined): Host => ({
  ...recordedHost('client', []),
  close: async () => {},
  run: (_: Command, { signal, onLine }: RunOptions = {}) =>
    new Promise((_resolve, reject) => {
      onLine?.('S 1 1000 1795360876771342');
      const startMs = performance.now();
      const timer = setInterval(() => {
        const sent = Math.round((performance.now() - startMs) * 1000);
        const slot = Math.floor(sent / 10_000);
        const node = server();
        onLine?.(
          node === undefined
            ? `F ${slot} ${sent} - - ${sent + 500} refused`
            : `R ${slot} ${sent} ${sent + 100} ${sent + 200} ${sent + 300} 200 ${node} -`,
        );
      }, 10);
      const end = (): void => {
        clearInterval(timer);
        reject(new HostError('client', 'cancelled', 'ended'));
      };
      signal?.addEventListener('abort', end);
    }),
});
