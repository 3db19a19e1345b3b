/** Visitors who arrive at a fixed rate whatever the server does, each on a connection of its own. */
import http from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';

export interface CrowdPlan {
  readonly ip: string;
  readonly site: string;
  readonly path: string;
  readonly perS: number;
  /** A visitor gives up after that. Default: 10 s. */
  readonly patienceMs?: number;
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

export const visit = ({ ip, site, path, method, patienceMs = 10_000 }: Omit<CrowdPlan, 'perS'>): Promise<Visit> =>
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

export const isServed = ({ status }: Visit): boolean => status === 200;

/** Returns the visits of each crowd, from the event until all are served again. */
export const visitDuring = async (
  plans: readonly CrowdPlan[],
  event: () => Promise<unknown>,
): Promise<readonly (readonly Visit[])[]> => {
  const crowds = plans.map(startCrowd);
  try {
    await untilServed(crowds);
    const beganMs = Date.now();
    await event();
    await untilServed(crowds);
    const visits = await Promise.all(crowds.map((crowd) => crowd.end()));
    return visits.map((own) =>
      own.slice(own.findLastIndex((each) => isServed(each) && each.sentMs + each.tookMs <= beganMs)),
    );
  } finally {
    await Promise.all(crowds.map((crowd) => crowd.end()));
  }
};

const untilServed = async (crowds: readonly Crowd[]): Promise<void> => {
  const sinceMs = Date.now();
  while (!crowds.every(({ visits }) => visits.some((each) => isServed(each) && each.sentMs > sinceMs))) {
    if (Date.now() > sinceMs + 120_000)
      throw new Error(`Visitors are not served: HTTP ${crowds.map(({ visits }) => visits.at(-1)?.status).join(', ')}.`);
    await pause(200);
  }
};
