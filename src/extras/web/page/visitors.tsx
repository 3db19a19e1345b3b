/** Shows what visitors got in the last hour, day or week: as a sentence, as charts with moves and applies, and as a table. */
import { useState } from 'preact/hooks';
import { addUp, countsText, durationText, failedOf, numberText } from '../counts.ts';
import type { Mark } from '../marks.ts';
import type { CountingNode, Period, Visitors as Seen } from '../visitors.ts';
import { Charts, markSigns, spanOf, timeOf } from './charts.tsx';
import { Title } from './knowledge.tsx';
import { LookBack } from './look-back.tsx';

const periods = { hour: 'Last hour', day: 'Last 24 hours', week: 'Last 7 days' } as const;

interface VisitorsParts {
  readonly seen: Seen | undefined;
  readonly marks: readonly Mark[];
  readonly ageMs: number | undefined;
}

export const Visitors = ({ seen, marks, ageMs }: VisitorsParts) => {
  const [shown, setShown] = useState<keyof typeof periods>('hour');
  if (seen?.nodes.length === 0) return null;
  const isCounted = seen?.nodes.some(({ kind }) => kind === 'counts');
  return (
    <section class="visitors">
      <div class="title">
        <Title ageMs={ageMs}>Visitors</Title>
        {isCounted &&
          (['hour', 'day', 'week'] as const).map((name) => (
            <button key={name} type="button" aria-pressed={name === shown} onClick={() => setShown(name)}>
              {periods[name]}
            </button>
          ))}
      </div>
      {seen !== undefined && (
        <div class="card">
          {seen.nodes.map((node) => (
            <Gap key={node.node} of={node} />
          ))}
          {isCounted && seen.firstS > (seen[shown].bars[1]?.atS ?? 0) && (
            <p class="missing">The figures begin on {timeOf(seen.firstS, 86_400)} UTC.</p>
          )}
          {isCounted && <Counted key={shown} title={periods[shown]} period={seen[shown]} marks={marks} />}
        </div>
      )}
    </section>
  );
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
  const [minuteS, setMinuteS] = useState<number>();
  const sum = addUp(0, period.bars);
  const marks = all.filter(({ atS }) => atS >= (period.bars[0]?.atS ?? 0));
  return (
    <>
      <p>
        <b>{title}:</b> {countsText(sum)}
      </p>
      {sum.uncountedS > 0 && (
        <p class="missing">
          In the shaded times, no node that answers had the address and counted. Visitors who got no connection are in
          no log.
        </p>
      )}
      <Charts period={period} marks={marks} onMinute={setMinuteS} />
      {minuteS !== undefined && <LookBack key={minuteS} atS={minuteS} onClose={() => setMinuteS(undefined)} />}
      <Marks marks={marks} barS={period.barS} />
      {sum.requests + sum.uncountedS > 0 && <Numbers period={period} onMinute={setMinuteS} />}
    </>
  );
};

const mostListed = 8;

const Marks = ({ marks, barS }: { readonly marks: readonly Mark[]; readonly barS: number }) =>
  marks.length === 0 ? null : (
    <ul class="marks">
      {marks.length > mostListed && <li class="quiet">{marks.length - mostListed} earlier moves or applies, then:</li>}
      {marks.slice(-mostListed).map(({ kind, atS, title }) => (
        <li key={`${atS} ${title}`}>
          <span aria-hidden="true">{markSigns[kind]}</span> <time>{timeOf(atS, barS)}</time> {title}
        </li>
      ))}
    </ul>
  );

/** The charts for a keyboard or a screen reader, newest first. */
const Numbers = ({
  period: { bars, barS },
  onMinute,
}: {
  readonly period: Period;
  readonly onMinute: (atS: number) => void;
}) => (
  <details>
    <summary>As a table</summary>
    <table>
      <thead>
        <tr>
          {['UTC', 'Requests', 'Failed', 'Time', 'Not counted'].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {bars
          .filter(({ requests, uncountedS }) => requests + uncountedS > 0)
          .toReversed()
          .map((bar) => (
            <tr key={bar.atS}>
              <th scope="row">
                <button type="button" onClick={() => onMinute(bar.worstS)}>
                  {spanOf(bar.atS, barS)}
                </button>
              </th>
              <td>{numberText(bar.requests)}</td>
              <td>{numberText(failedOf(bar))}</td>
              <td>{bar.p90Ms === 0 ? '' : durationText(bar.p90Ms)}</td>
              <td>{bar.uncountedS === 0 ? '' : `${bar.uncountedS} s`}</td>
            </tr>
          ))}
      </tbody>
    </table>
  </details>
);
