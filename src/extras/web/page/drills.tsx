/** Shows the last drills: the longest gap, the limit of the file, and the gaps of earlier drills. */
import type { DrillResult } from '../../../work/drill-result.ts';

export const Drills = ({ drills }: { readonly drills: readonly DrillResult[] }) => {
  return (
    <section>
      <h2>Drills</h2>
      {drills.length === 0 && (
        <p>
          No drill has run from this machine. Try one when a short interruption does not matter:{' '}
          <code>relais drill stop-cluster</code>
        </p>
      )}
      {[...Map.groupBy(drills, ({ drill }) => drill)].map(([name, [latest, ...earlier]]) =>
        latest === undefined ? null : <Drill key={name} latest={latest} earlier={earlier} />,
      )}
    </section>
  );
};

interface Parts {
  readonly latest: DrillResult;
  readonly earlier: readonly DrillResult[];
}

const Drill = ({ latest, earlier }: Parts) => {
  const { drill, startedAt, verdict, budgetMs, takeover, back, reasons, entries } = latest;
  const gapMs = takeover?.longestGapMs;
  const gap = gapMs === undefined ? 'page did not come back' : `${seconds(gapMs)} without a page`;
  const backMs = back?.longestGapMs;
  return (
    <article class={`drill ${verdict}`}>
      <h3>{drill}</h3>
      <p>
        <b>{gap}</b>, {seconds(budgetMs)} allowed
        {entries !== undefined && `; ${entries.lost.length} of ${entries.acknowledged} entries lost`}
      </p>
      <Gap latest={latest} earlier={earlier} label={`${gap}; ${seconds(budgetMs)} are allowed`} />
      <p class="quiet">
        <span class="names">
          {takeover?.servedBefore ?? latest.node}, then {takeover?.servedAfter ?? 'nobody'};{' '}
        </span>
        {startedAt.slice(0, 16).replace('T', ' ')} UTC
        {backMs !== undefined && `; ${seconds(backMs)} without a page after the repair`}; dotted line: the limit
        {earlier.length > 0 && `; small marks: ${earlier.length} earlier ${earlier.length === 1 ? 'drill' : 'drills'}`}
      </p>
      {verdict === 'failed' && <p class="bad">{reasons[0]}</p>}
    </article>
  );
};

/** Share of the picture, in percent, for the node before the gap, and at least as much for the node after it. */
const sideShare = 18;

/** Draws the node that answered before, the gap, and the node that answered after it. A line marks the longest allowed gap. */
const Gap = ({ latest, earlier, label }: Parts & { readonly label: string }) => {
  const { node, budgetMs, takeover } = latest;
  const gapMs = takeover?.longestGapMs;
  const before = earlier.flatMap((each) => each.takeover?.longestGapMs ?? []);
  const longestMs = Math.max(budgetMs, gapMs ?? 0, ...before);
  const at = (ms: number): number => sideShare + ((100 - 2 * sideShare) * ms) / longestMs;
  const back = takeover?.gapEnded === 'never' || gapMs === undefined ? 100 : at(gapMs);
  return (
    <svg role="img">
      <title>{label}</title>
      <rect class="gap" x={`${sideShare}%`} width={`${back - sideShare}%`} height="26" />
      {gapMs !== undefined && gapMs > budgetMs && (
        <rect class="too-long" x={`${at(budgetMs)}%`} width={`${back - at(budgetMs)}%`} height="26" />
      )}
      <Served by={takeover?.servedBefore ?? node} from={0} until={sideShare} />
      {back < 100 && <Served by={takeover?.servedAfter ?? ''} from={back} until={100} />}
      {[...new Set(before)].map((ms) => (
        <line key={ms} class="earlier" x1={`${at(ms)}%`} x2={`${at(ms)}%`} y1="26" y2="32" />
      ))}
      <line class="allowed" x1={`${at(budgetMs)}%`} x2={`${at(budgetMs)}%`} y1="0" y2="32" />
    </svg>
  );
};

const Served = ({ by, from, until }: { readonly by: string; readonly from: number; readonly until: number }) => (
  <svg x={`${from}%`} width={`${until - from}%`} height="26" aria-hidden="true">
    <rect class="served" width="100%" height="26" />
    <text x="8" y="18">
      {by}
    </text>
  </svg>
);

const seconds = (ms: number): string => `${(ms / 1000).toFixed(ms < 1000 ? 2 : 1)} s`;
