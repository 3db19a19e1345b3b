/** Shows the last moves of services and their causes, like `relais why`. */
import type { Past } from '../marks.ts';
import { Title } from './knowledge.tsx';

export const Moves = ({ past, ageMs }: { readonly past: Past | undefined; readonly ageMs: number | undefined }) => {
  const { moves = [], silent = [] } = past ?? {};
  return (
    <section aria-label="Last moves">
      <Title ageMs={ageMs}>Last moves</Title>
      {silent.length > 0 && (
        <p class="missing">No answer from {silent.join(', ')}, so moves may be missing here and in the charts.</p>
      )}
      {past !== undefined && moves.length + silent.length === 0 && <p>The journals of the nodes have none.</p>}
      {moves.map((move) => (
        <details key={`${move.service} ${move.atMs}`}>
          <summary>
            {move.title} <span class="quiet">{timeOf(move.atMs).slice(0, 16)} UTC</span>{' '}
            {move.cause !== undefined && <span class="cause">{move.cause}.</span>}
          </summary>
          <ol class="story">
            {move.lines.map(({ atMs, by, says }) => (
              <li key={`${atMs} ${says}`}>
                <time>{timeOf(atMs).slice(11, 22)}</time> {says} <span class="quiet">{by}</span>
              </li>
            ))}
          </ol>
        </details>
      ))}
    </section>
  );
};

const timeOf = (ms: number): string => new Date(ms).toISOString().replace('T', ' ');
