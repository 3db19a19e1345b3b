/** Visitors who order and upload in a shop all the time, with the probe of `relais drill`. The same for both clusters. */
import { setTimeout as pass } from 'node:timers/promises';
import { type AskEntryPage, type EntryWriter, numbersIn, writeEntries } from '../../src/extras/drills/entries.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { sendForm } from '../../src/hosts/send-form.ts';
import { DemoFailure } from './narrate.ts';
import { namesOf, type Pair } from './pair.ts';
import type { Side } from './table.ts';

export const shopName = 'shop.test';

interface Visitors extends Pick<EntryWriter, 'acknowledged' | 'stop'> {
  /** Waits for the confirmation of one that is sent from now on. @returns false after the limit */
  readonly awaitNext: (limitMs: number) => Promise<boolean>;
}

/** A visitor without an answer after this time has no confirmation, whether or not the shop stored the order. */
const patienceMs = 2000;

export const kinds = ['orders', 'uploads'] as const;
export type Kind = (typeof kinds)[number];

const pageAt = (ip: string, kind: Kind) => ({ ip, port: 80, site: shopName, path: `/${kind}.php` });

const picture = 'x'.repeat(20_000);

/** @param name of the visitor, or of the file */
const formOf = async (kind: Kind, name: string): Promise<{ form: string; contentType?: string }> => {
  if (kind === 'orders') return { form: `item=tea&name=${name}` };
  const fields = new FormData();
  fields.set('picture', new Blob([picture]), `${name}.png`);
  const body = new Response(fields);
  return { contentType: body.headers.get('content-type') ?? '', form: await body.text() };
};

export const startVisitors = ({ ip, signal }: Pair, kind: Kind, mark: string): Visitors => {
  const send: AskEntryPage = async (name = '') => {
    const answer = await sendForm({ ...pageAt(ip, kind), ...(await formOf(kind, name)), timeoutMs: patienceMs });
    return answer?.text.includes(' is confirmed') ? answer : undefined;
  };
  const { acknowledged, stop } = writeEntries(send, '', mark, 'steady');
  return {
    acknowledged,
    stop,
    awaitNext: async (limitMs) => {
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

/** A picture counts only with its whole size. */
const listIn = (page: string, mark: string): ReadonlySet<number> | undefined =>
  page.includes('</table>')
    ? numbersIn(page.replaceAll(new RegExp(`^.*<td>(?!${picture.length} )\\d+ bytes$`, 'gm'), ''), mark)
    : undefined;

/** Returns those of the confirmed ones that the shop's list still lacks after this time. */
export const findMissing = async (
  { ip, signal }: Pair,
  { kind, mark, confirmed }: { readonly kind: Kind; readonly mark: string; readonly confirmed: readonly number[] },
  patienceS: number,
): Promise<readonly number[]> => {
  for (const beganMs = performance.now(); ; await pass(1000, undefined, { signal })) {
    const shown = listIn((await sendForm({ ...pageAt(ip, kind), timeoutMs: 10_000 }))?.text ?? '', mark);
    const missing = confirmed.filter((number) => !shown?.has(number));
    const waitedS = (performance.now() - beganMs) / 1000;
    if (shown !== undefined && (missing.length === 0 || waitedS >= patienceS)) return missing;
    if (shown === undefined && waitedS > 60) throw new DemoFailure(`the shop at ${ip} does not show its ${kind}`);
  }
};
