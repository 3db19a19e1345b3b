/** Shows what visitors got in the last hour or day: as a sentence, as charts with moves and applies, and as a table. */
import { useEffect, useState } from 'preact/hooks';
import { addUp, countsText, durationText, failedOf, numberText } from '../counts.ts';
import type { Mark } from '../marks.ts';
import type { CountingNode, Period, Visitors as Seen } from '../visitors.ts';
import { Charts, clockOf, markSigns, spanOf } from './charts.tsx';

const periods = { hour: 'Last hour', day: 'Last 24 hours' } as const;

/** @param of changes when a node begins or ceases to answer, a service moves, or an apply begins or ends */
export const Visitors = ({ of }: { readonly of: string }) => {
  const seen = useAnswer<Seen>('/visitors', of, 60_000);
  // Reading the journals costs the nodes more.
  const marks = useAnswer<readonly Mark[]>('/marks', of, 600_000) ?? [];
  const [shown, setShown] = useState<keyof typeof periods>('hour');
  if (seen === undefined || seen.nodes.length === 0) return null;
  const isCounted = seen.nodes.some(({ kind }) => kind === 'counts');
  return (
    <section class="visitors">
      <div class="title">
        <h2>Visitors</h2>
        {isCounted &&
          (['hour', 'day'] as const).map((name) => (
            <button key={name} type="button" aria-pressed={name === shown} onClick={() => setShown(name)}>
              {periods[name]}
            </button>
          ))}
      </div>
      <div class="card">
        {seen.nodes.map((node) => (
          <Gap key={node.node} of={node} />
        ))}
        {isCounted && <Counted key={shown} title={periods[shown]} period={seen[shown]} marks={marks} />}
      </div>
    </section>
  );
};

/** Asks again at this interval, and when `of` changes. A node that is down delays answers, so they may arrive out of order. */
const useAnswer = <T,>(path: string, of: string, everyMs: number): T | undefined => {
  const [answer, setAnswer] = useState<T>();
  useEffect(() => {
    const outdated = new AbortController();
    const ask = (): void => {
      fetch(path, { signal: outdated.signal })
        .then((response) => response.json())
        .then((value) => setAnswer(value as T))
        .catch(() => {});
    };
    ask();
    const timer = setInterval(ask, everyMs);
    return () => {
      clearInterval(timer);
      outdated.abort();
    };
  }, [path, of, everyMs]);
  return answer;
};

/** Names a node whose requests are missing or misplaced, so that nobody takes an empty chart for a quiet day. */
const Gap = ({ of }: { readonly of: CountingNode }) => {
  if (of.kind === 'no-counter')
    return (
      <p class="missing">
        {of.node} does not count its visitors yet. To begin: <code>relais apply</code>
      </p>
    );
  if (of.kind !== 'counts')
    return (
      <p class="missing">
        {of.node} {of.kind === 'no-answer' ? 'does not answer' : 'could not read its numbers'}, so the requests that it
        served are missing here.
      </p>
    );
  const minutes = Math.trunc(of.clockAheadS / 60);
  if (Math.abs(minutes) < 2) return null;
  return (
    <p class="missing">
      The clock of {of.node} is {Math.abs(minutes)} minutes {minutes > 0 ? 'ahead of' : 'behind'} that of the machine
      with relais web, so its requests are misplaced or missing here.
    </p>
  );
};

interface Parts {
  readonly title: string;
  readonly period: Period;
  readonly marks: readonly Mark[];
}

const Counted = ({ title, period, marks: all }: Parts) => {
  const sum = addUp(0, period.bars);
  const marks = all.filter(({ atS }) => atS >= (period.bars[0]?.atS ?? 0));
  return (
    <>
      <p>
        <b>{title}:</b> {countsText(sum)}
      </p>
      {sum.requests > 0 && <Charts period={period} marks={marks} />}
      <Marks marks={marks} />
      {sum.requests > 0 && <Numbers period={period} />}
    </>
  );
};

const mostListed = 8;

const Marks = ({ marks }: { readonly marks: readonly Mark[] }) =>
  marks.length === 0 ? null : (
    <ul class="marks">
      {marks.length > mostListed && <li class="quiet">{marks.length - mostListed} earlier moves or applies, then:</li>}
      {marks.slice(-mostListed).map(({ kind, atS, title }) => (
        <li key={`${atS} ${title}`}>
          <span aria-hidden="true">{markSigns[kind]}</span> <time>{clockOf(atS)}</time> {title}
        </li>
      ))}
    </ul>
  );

/** The charts for a keyboard or a screen reader, newest first. */
const Numbers = ({ period: { bars, barS } }: { readonly period: Period }) => (
  <details>
    <summary>As a table</summary>
    <table>
      <thead>
        <tr>
          {['UTC', 'Requests', 'Failed', 'Time'].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {bars
          .filter(({ requests }) => requests > 0)
          .toReversed()
          .map((bar) => (
            <tr key={bar.atS}>
              <th scope="row">{spanOf(bar.atS, barS)}</th>
              <td>{numberText(bar.requests)}</td>
              <td>{numberText(failedOf(bar))}</td>
              <td>{bar.p90Ms === 0 ? '' : durationText(bar.p90Ms)}</td>
            </tr>
          ))}
      </tbody>
    </table>
  </details>
);
