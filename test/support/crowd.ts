/** Visitors who arrive at a fixed rate whatever the server does, each on a connection of its own, and who give up after 10 seconds. */
import http from 'node:http';

export interface CrowdPlan {
  readonly ip: string;
  readonly site: string;
  readonly path: string;
  readonly perS: number;
  readonly method?: 'POST';
  /** If this process had no processor for a while, only so many of the visitors of that time come. Default: all, at once. */
  readonly mostAtOnce?: number;
}

export interface Visit {
  readonly sentMs: number;
  readonly tookMs: number;
  /** 0: no answer in time. */
  readonly status: number;
  readonly retryAfter?: string | undefined;
  readonly body: string;
}

export interface Crowd {
  /** Those that have ended. */
  readonly visits: readonly Visit[];
  /** No more visitors arrive. Resolves when the last one has left. */
  readonly end: () => Promise<readonly Visit[]>;
}

const patienceMs = 10_000;

export const startCrowd = (plan: CrowdPlan): Crowd => {
  const visits: Visit[] = [];
  const all: Promise<unknown>[] = [];
  const fromMs = performance.now();
  let sent = 0;
  const timer = setInterval(() => {
    const due = Math.ceil(((performance.now() - fromMs) * plan.perS) / 1000);
    for (sent = Math.max(sent, due - (plan.mostAtOnce ?? due)); sent < due; sent += 1)
      all.push(visit(plan).then((each) => visits.push(each)));
  }, 10);
  return {
    visits,
    end: async () => {
      clearInterval(timer);
      await Promise.all(all);
      return visits;
    },
  };
};

export const visit = ({ ip, site, path, method }: Omit<CrowdPlan, 'perS'>): Promise<Visit> =>
  new Promise((resolve) => {
    const sentMs = Date.now();
    const end = (status: number, body = '', retryAfter?: string): void => {
      clearTimeout(timer);
      resolve({ sentMs, tookMs: Date.now() - sentMs, status, retryAfter, body });
    };
    const request = http.request({ host: ip, path, method, headers: { host: site }, agent: false }, (answer) => {
      let body = '';
      answer.setEncoding('utf8').on('data', (text: string) => (body += text));
      answer.on('close', () =>
        end(answer.complete ? (answer.statusCode ?? 0) : 0, body, answer.headers['retry-after']),
      );
    });
    const timer = setTimeout(() => request.destroy(), patienceMs);
    request.on('error', () => end(0)).end();
  });
