/** Visitors who order in a shop all the time, and remember which orders it confirmed. The same for both clusters. */
import { setTimeout as pass } from 'node:timers/promises';
import { sendForm } from '../../src/hosts/send-form.ts';

export const shopName = 'shop.test';

export interface Order {
  /** The visitor's name in the form: different for each order. */
  readonly name: string;
  /** As performance.now(). */
  readonly sentMs: number;
  readonly confirmedMs: number;
}

export interface Visitors {
  /** The confirmed orders, in the order of their confirmation. */
  readonly orders: readonly Order[];
  /** Waits for the confirmation of an order that is sent from now on. @returns false after the limit */
  readonly awaitOrder: (limitMs: number) => Promise<boolean>;
  /** Resolves after the last answer. */
  readonly stop: () => Promise<void>;
}

export const ordersPerSecond = 5;
/** A visitor without an answer after this time has no confirmation, whether or not the shop stored the order. */
const patienceMs = 2000;

const pageAt = (ip: string) => ({ ip, port: 80, site: shopName, path: '/orders.php' });

export const startVisitors = (ip: string, signal: AbortSignal): Visitors => {
  const orders: Order[] = [];
  const open = new Set<Promise<void>>();
  let count = 0;
  const order = async (name: string): Promise<void> => {
    const sentMs = performance.now();
    const answer = await sendForm({ ...pageAt(ip), form: `item=tea&name=${name}`, timeoutMs: patienceMs });
    if (answer?.status === 200 && answer.text.includes('Your order is confirmed'))
      orders.push({ name, sentMs, confirmedMs: performance.now() });
  };
  const timer = setInterval(() => {
    count += 1;
    const sent = order(`visitor-${count}`).finally(() => open.delete(sent));
    open.add(sent);
  }, 1000 / ordersPerSecond);
  return {
    orders,
    awaitOrder: async (limitMs) => {
      const beganMs = performance.now();
      while (!orders.some(({ sentMs }) => sentMs >= beganMs)) {
        if (performance.now() - beganMs > limitMs) return false;
        await pass(50, undefined, { signal });
      }
      return true;
    },
    stop: async () => {
      clearInterval(timer);
      await Promise.all(open);
    },
  };
};

/** Reads the shop's list of orders. @returns the visitors' names; undefined if the shop does not show the list */
export const readOrders = async (ip: string): Promise<ReadonlySet<string> | undefined> => {
  const answer = await sendForm({ ...pageAt(ip), timeoutMs: 10_000 });
  return answer?.status === 200 && answer.text.includes('</table>') ? namesIn(answer.text) : undefined;
};

export const namesIn = (text: string): ReadonlySet<string> => new Set(text.match(/visitor-\d+/g));
