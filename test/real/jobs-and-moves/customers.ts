/** Customers who send orders over new and over open connections, by http and https. Like most programs, they never send one again. */
import http from 'node:http';
import https from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';

/** Answers with the order, after `wait` milliseconds. */
export const orderPage = `<?php usleep(1000 * (int) ($_POST['wait'] ?? 0)); echo 'ordered ', $_POST['order'] ?? '';`;

interface Customer {
  readonly scheme: 'http' | 'https';
  readonly connection: 'new' | 'open';
  /** Between an answer and the next order. */
  readonly pauseMs: number;
  /** The time that the page takes. */
  readonly waitMs: number;
}

const customers: readonly Customer[] = [
  { scheme: 'http', connection: 'new', pauseMs: 50, waitMs: 0 },
  { scheme: 'https', connection: 'new', pauseMs: 300, waitMs: 0 },
  { scheme: 'http', connection: 'new', pauseMs: 100, waitMs: 1500 },
  { scheme: 'http', connection: 'open', pauseMs: 50, waitMs: 0 },
  { scheme: 'https', connection: 'open', pauseMs: 200, waitMs: 0 },
  { scheme: 'https', connection: 'open', pauseMs: 100, waitMs: 1500 },
  { scheme: 'http', connection: 'open', pauseMs: 2000, waitMs: 0 },
  { scheme: 'https', connection: 'open', pauseMs: 3500, waitMs: 0 },
];

export interface Orders {
  /** Numbers of orders, by the connection that they really used. */
  readonly sent: Readonly<Record<Customer['connection'], number>>;
  readonly failed: readonly string[];
  /** The longest time for an answer, without what the page itself takes. */
  readonly slowestMs: number;
}

/** From before `work` until after it. */
export const orderWhile = async (ip: string, site: string, work: () => Promise<void>): Promise<Orders> => {
  const sent = { new: 0, open: 0 };
  const failed: string[] = [];
  let [slowestMs, number, isOver] = [0, 0, false];
  const keepOrdering = async (customer: Customer): Promise<void> => {
    const client = customer.scheme === 'http' ? http : https;
    const agent = new client.Agent({ keepAlive: customer.connection === 'open', maxSockets: 1 });
    const options = { agent, host: ip, servername: site, rejectUnauthorized: false, method: 'POST', timeout: 30_000 };
    const headers = { host: site, 'content-type': 'application/x-www-form-urlencoded' };
    const send = async (order: number): Promise<void> => {
      const beganMs = performance.now();
      const request = client.request({ ...options, path: '/order.php', headers });
      const answer = await answerTo(request, `wait=${customer.waitMs}&order=${order}`);
      sent[request.reusedSocket ? 'open' : 'new'] += 1;
      const tookMs = Math.round(performance.now() - beganMs);
      slowestMs = Math.max(slowestMs, tookMs - customer.waitMs);
      if (answer === `200 ordered ${order}`) return;
      failed.push(`${new Date().toISOString()} ${Object.values(customer).join(' ')}: ${answer} after ${tookMs} ms`);
    };
    while (!isOver) {
      await send(++number);
      await pause(customer.pauseMs);
    }
    agent.destroy();
  };
  const ordering = customers.map(keepOrdering);
  try {
    await work();
  } finally {
    isOver = true;
    await Promise.all(ordering);
  }
  return { sent, failed, slowestMs };
};

/** The status and the page, or the error. */
const answerTo = (request: http.ClientRequest, form: string): Promise<string> =>
  new Promise((resolve) => {
    const fail = (error: Error): void => resolve(error.message);
    request.on('error', fail).on('timeout', () => request.destroy(new Error('no answer')));
    request.on('response', (response) => {
      let page = '';
      response.on('data', (chunk: Buffer) => (page += chunk.toString()));
      response.on('error', fail).on('end', () => resolve(`${response.statusCode} ${page.slice(0, 80)}`));
    });
    request.end(form);
  });
