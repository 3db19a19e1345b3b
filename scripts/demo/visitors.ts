/** Visitors who order in a shop all the time, with the probe of `relais drill`. The same for both clusters. */
import { setTimeout as pass } from 'node:timers/promises';
import { type AskEntryPage, type EntryWriter, numbersIn, writeEntries } from '../../src/extras/drills/entries.ts';
import { sendForm } from '../../src/hosts/send-form.ts';

export const shopName = 'shop.test';

export interface Visitors extends Pick<EntryWriter, 'acknowledged' | 'stop'> {
  /** Waits for the confirmation of an order that is sent from now on. @returns false after the limit */
  readonly awaitOrder: (limitMs: number) => Promise<boolean>;
}

/** A visitor without an answer after this time has no confirmation, whether or not the shop stored the order. */
const patienceMs = 2000;

/** With a number, it is the visitor's name in the form. */
const mark = 'visitor-';

const pageAt = (ip: string) => ({ ip, port: 80, site: shopName, path: '/orders.php' });

export const startVisitors = (ip: string, signal: AbortSignal): Visitors => {
  const order: AskEntryPage = async (form = '') => {
    const answer = await sendForm({ ...pageAt(ip), form, timeoutMs: patienceMs });
    return answer?.text.includes('Your order is confirmed') ? answer : undefined;
  };
  const { acknowledged, stop } = writeEntries(order, 'item=tea&name=', mark, 'steady');
  return {
    acknowledged,
    stop,
    awaitOrder: async (limitMs) => {
      const beganMs = performance.now();
      while (!acknowledged.some(({ sentMs }) => sentMs >= beganMs)) {
        if (performance.now() - beganMs > limitMs) return false;
        await pass(50, undefined, { signal });
      }
      return true;
    },
  };
};

/** Reads the shop's list of orders. @returns the visitors' numbers; undefined if the shop does not show the list */
export const readOrders = async (ip: string): Promise<ReadonlySet<number> | undefined> => {
  const answer = await sendForm({ ...pageAt(ip), timeoutMs: 10_000 });
  return answer?.status === 200 && answer.text.includes('</table>') ? visitorsIn(answer.text) : undefined;
};

export const visitorsIn = (text: string): ReadonlySet<number> => numbersIn(text, mark);
