/** Draws requests, errors, waits and times above one time axis. Each has its own row and scale, so that a few failures show among many requests. */
import { useState } from 'preact/hooks';
import { type Counts, countsText, durationText, numberText } from '../counts.ts';
import type { Mark } from '../marks.ts';
import type { Period } from '../visitors.ts';

export const markSigns = { move: '▼', apply: '◇' } as const;

const clockOf = (atS: number): string => new Date(atS * 1000).toISOString().slice(11, 16);

const weekdayOf = (atS: number): string => new Date(atS * 1000).toUTCString().slice(0, 3);

/** The bars of a week are longer than an hour. */
export const timeOf = (atS: number, barS: number): string =>
  barS > 3600 ? `${weekdayOf(atS)} ${clockOf(atS)}` : clockOf(atS);

export const spanOf = (atS: number, barS: number): string =>
  barS === 60 ? clockOf(atS) : `${timeOf(atS, barS)}–${clockOf(atS + barS)}`;

interface Parts {
  readonly period: Period;
  readonly marks: readonly Mark[];
}

interface Pointer {
  readonly clientX: number;
  readonly currentTarget: Element;
}

export const Charts = ({ period, marks, onMinute }: Parts & { readonly onMinute: (atS: number) => void }) => {
  const { bars, barS } = period;
  const [pointedAtS, setPointedAtS] = useState<number>();
  const pointed = bars.find(({ atS }) => atS === pointedAtS);
  const barAt = ({ clientX, currentTarget }: Pointer) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    return bars[Math.floor((bars.length * (clientX - left)) / width)];
  };
  const point = (event: Pointer): void => setPointedAtS(barAt(event)?.atS);
  const choose = (event: Pointer): void => {
    const bar = barAt(event);
    if (bar !== undefined) onMinute(bar.worstS);
  };
  const each = barS === 60 ? 'per minute' : barS > 3600 ? `per ${barS / 3600} hours` : `per ${barS / 60} minutes`;
  const common = { period, marks, pointed };
  return (
    <>
      <div class="charts" onPointerMove={point} onPointerDown={point} onPointerUp={choose}>
        <Chart {...common} kind="requests" title={`Requests ${each}`} of={({ requests }) => requests} />
        <Chart
          {...common}
          kind="errors"
          title={`Errors (HTTP 5xx) and refusals ${each}`}
          of={(bar) => bar.errors + bar.refused}
        />
        <Chart {...common} kind="waits" title={`Abandoned or late ${each}`} of={(bar) => bar.abandoned + bar.late} />
        <Chart {...common} kind="time" title="Time for 9 in 10 answers of programs" of={({ p90Ms }) => p90Ms} />
        <Axis period={period} marks={marks} />
      </div>
      <p class="pointed quiet">
        {pointed === undefined
          ? 'Times are in UTC. Point at a bar to see its numbers, and click to see what happened then.'
          : barText(pointed, barS, marks)}
      </p>
    </>
  );
};

const barText = (bar: Counts, barS: number, marks: readonly Mark[]): string =>
  [
    `${spanOf(bar.atS, barS)} UTC: ${countsText(bar)}`,
    ...(bar.p90Ms === 0 ? [] : [`Time: ${durationText(bar.p90Ms)}.`]),
    ...marks
      .filter(({ atS }) => atS >= bar.atS && atS < bar.atS + barS)
      .map(({ kind, title }) => `${markSigns[kind]} ${title}.`),
  ].join(' ');

/** Returns the place of a time, in percent of the width. A mark of this very minute is at the end. */
const placeOf = ({ bars, barS }: Period, atS: number): number =>
  Math.min(100, (100 * (atS - (bars[0]?.atS ?? 0))) / (bars.length * barS));

interface ChartParts extends Parts {
  readonly kind: 'requests' | 'errors' | 'waits' | 'time';
  readonly title: string;
  readonly of: (bar: Counts) => number;
  readonly pointed: Counts | undefined;
}

/** In percent of the height: a bar that is not zero can always be seen. */
const lowestBar = 4;

const Chart = ({ period, marks, kind, title, of, pointed }: ChartParts) => {
  const { bars } = period;
  const highest = Math.max(...bars.map(of));
  const gaps = bars.filter(({ uncountedS }) => uncountedS > 0);
  const scale =
    highest === 0
      ? gaps.length === 0
        ? 'none'
        : 'none counted'
      : `up to ${(kind === 'time' ? durationText : numberText)(highest)}`;
  const width = 100 / bars.length;
  return (
    <figure class={highest === 0 ? 'empty' : kind}>
      <figcaption>
        {title} <b>{scale}</b>
      </figcaption>
      <svg role="img" aria-label={`${title}: ${scale}`}>
        {gaps.map(({ atS }) => (
          <rect key={atS} class="uncounted" x={`${placeOf(period, atS)}%`} width={`${width}%`} height="100%" />
        ))}
        {pointed && <rect class="band" x={`${placeOf(period, pointed.atS)}%`} width={`${width}%`} height="100%" />}
        {marks.map(({ kind, atS, title }) => {
          const x = `${placeOf(period, atS)}%`;
          return <line key={`${atS} ${title}`} class={kind} x1={x} x2={x} y2="100%" />;
        })}
        {bars.map((bar, index) => {
          if (of(bar) === 0) return null;
          const height = Math.max(lowestBar, (100 * of(bar)) / highest);
          const place = { x: `${(index + 0.1) * width}%`, y: `${100 - height}%` };
          return <rect key={bar.atS} class="bar" {...place} width={`${0.8 * width}%`} height={`${height}%`} />;
        })}
      </svg>
    </figure>
  );
};

/** Four times fit on a phone, or seven days. */
const Axis = ({ period, marks }: Parts) => {
  const { bars, barS } = period;
  const everyS = Math.min(86_400, (bars.length * barS) / 4);
  return (
    <svg class="axis" aria-hidden="true">
      {marks.map(({ kind, atS, title }) => (
        <text key={`${atS} ${title}`} class="sign" x={`${placeOf(period, atS)}%`} y="12">
          {markSigns[kind]}
        </text>
      ))}
      {bars
        .filter(({ atS }) => atS % everyS === 0)
        .map(({ atS }) => (
          <svg key={atS} x={`${placeOf(period, atS)}%`} aria-hidden="true">
            <line y2="16" />
            <text y="30">{(everyS === 86_400 ? weekdayOf : clockOf)(atS)}</text>
          </svg>
        ))}
    </svg>
  );
};
