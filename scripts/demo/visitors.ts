/** Visitors who order in a shop all the time, with the probe of `relais drill`. The same for both clusters. */
import { setTimeout as pass } from 'node:timers/promises';
import { type AskEntryPage, type EntryWriter, numbersIn, writeEntries } from '../../src/extras/drills/entries.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { sendForm } from '../../src/hosts/send-form.ts';
import { DemoFailure } from './narrate.ts';
import { namesOf, type Pair } from './pair.ts';
import type { Side } from './table.ts';

export const shopName = 'shop.test';

interface Visitors extends Pick<EntryWriter, 'acknowledged' | 'stop'> {
  /** Waits for the confirmation of an order that is sent from now on. @returns false after the limit */
  readonly awaitOrder: (limitMs: number) => Promise<boolean>;
}

/** A visitor without an answer after this time has no confirmation, whether or not the shop stored the order. */
const patienceMs = 2000;

const pageAt = (ip: string) => ({ ip, port: 80, site: shopName, path: '/orders.php' });

export const startVisitors = ({ ip, signal }: Pair, mark: string): Visitors => {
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

const orderByCurl = `ask() { curl --silent --max-time 2 --noproxy '*' --header 'Host: ${shopName}' "$url" "$@"; }
url=http://$1/orders.php number=$3 until=$(($(date +%s) + $4))
while [ "$(date +%s)" -lt $until ]; do
  number=$((number + 1))
  ! ask --data "item=tea&name=$2$number" | grep -q 'Your order is confirmed' || echo "confirmed-$number"
  sleep 0.5
done
ask || true`;

/** These visitors run on that machine, so they share its side of a cut. */
export const orderAt = async (pair: Pair, host: string, mark: string, seconds: number): Promise<Side> => {
  const words = [pair.ip, mark, 1e6 * (namesOf(pair).indexOf(host) + 1), seconds].map(String);
  const { exitCode, stdout, stderr } = await runOn(pair.lab, host, ['sh', '-c', orderByCurl, 'sh', ...words]);
  if (exitCode !== 0) throw new DemoFailure(`no visitor could be started on ${host}: ${stderr}`);
  return { host, confirmed: [...numbersIn(stdout, 'confirmed-')], shown: listIn(stdout, mark) };
};

const listIn = (page: string, mark: string): ReadonlySet<number> | undefined =>
  page.includes('</table>') ? numbersIn(page, mark) : undefined;

/** Returns the orders that the shop's list still lacks after replication has had a minute. */
export const findLost = async (
  { ip, signal }: Pair,
  mark: string,
  orders: readonly number[],
): Promise<readonly number[]> => {
  for (const endMs = performance.now() + 60_000; ; await pass(1000, undefined, { signal })) {
    const shown = listIn((await sendForm({ ...pageAt(ip), timeoutMs: 10_000 }))?.text ?? '', mark);
    const lost = orders.filter((number) => !shown?.has(number));
    if (lost.length > 0 && performance.now() < endMs) continue;
    if (shown === undefined) throw new DemoFailure(`the shop at ${ip} does not show its orders`);
    return lost;
  }
};
