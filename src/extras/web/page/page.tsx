/** The cluster's page: state, what is safe, problems, nodes, services, visitors, last moves and drills. All data comes from relais web on the same machine. */
import { render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Live } from '../dashboard.ts';
import { Cluster } from './cluster.tsx';
import { Drills } from './drills.tsx';
import { OtherFindings, Remedy } from './findings.tsx';
import { Age, spanText, useKnowledge } from './knowledge.tsx';
import { Machines } from './machines.tsx';
import { Moves } from './moves.tsx';
import { askServer, canWork } from './server.ts';
import { Services } from './services.tsx';
import { Visitors } from './visitors.tsx';
import { type Wish, WorkDialog } from './work-dialog.tsx';

const Page = () => {
  const { values, agesMs, doubt } = useKnowledge();
  const [wish, setWish] = useState<Wish>();
  const { live, visitors, past, machines } = values;
  const isKnown = live !== undefined && doubt === undefined;
  useTab(live, isKnown ? live.status.verdict : 'unknown');
  return (
    <>
      {isKnown ? (
        <>
          <Verdict of={live} ageMs={agesMs.live} />
          <Safeties of={live} />
          <OtherFindings status={live.status} />
          <Cluster status={live.status} fit={live.fit} ageMs={agesMs.live} onWish={setWish} />
          <Services status={live.status} ageMs={agesMs.live} onWish={setWish} />
          <Visitors seen={visitors} marks={past?.marks ?? []} ageMs={agesMs.visitors} />
          <Machines machines={machines} nodes={live.status.nodes} ageMs={agesMs.machines} />
          <Moves past={past} ageMs={agesMs.past} />
          <Drills drills={live.drills} />
          <footer>
            <span>Reported by {live.status.viewOf ?? 'this machine'}</span>
            <button type="button" onClick={() => void askServer('/end', {}).finally(() => location.reload())}>
              Log out
            </button>
          </footer>
        </>
      ) : (
        <Unknown last={live} ageMs={agesMs.live} doubt={doubt} />
      )}
      {canWork && wish !== undefined && <WorkDialog wish={wish} onClose={() => setWish(undefined)} />}
    </>
  );
};

const signs = { green: '●', yellow: '▲', red: '■', unknown: '?' } as const;

const colours = { green: '#1b7a3d', yellow: '#c98a00', red: '#c62828', unknown: '#9aa0ac' } as const;

/** The icon is drawn here, because relais web may be gone when it has to change. */
const useTab = (live: Live | undefined, verdict: keyof typeof signs): void => {
  const [service] = live?.status.services ?? [];
  const title = `${signs[verdict]} ${live?.status.cluster ?? 'relais'} ${service?.visitedAt ?? service?.address ?? ''}`;
  useEffect(() => {
    const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><rect width="7" height="16" rx="2" fill="${colours[verdict]}"/><rect x="9" width="7" height="16" rx="2" fill="${colours.unknown}"/></svg>`;
    document.title = title.trim();
    document.querySelector('link[rel=icon]')?.setAttribute('href', `data:image/svg+xml,${encodeURIComponent(icon)}`);
  }, [title, verdict]);
};

const Verdict = ({ of: { status }, ageMs }: { readonly of: Live; readonly ageMs: number | undefined }) => {
  const { workUnderWay: work, findings } = status;
  const [worst] = findings;
  return (
    <header class={status.verdict}>
      <h1>
        {status.cluster} <Age ms={ageMs} />
      </h1>
      <p role="status">
        <strong>
          <span aria-hidden="true">{signs[status.verdict]}</span> {status.verdict.toUpperCase()}
        </strong>{' '}
        {status.headline.replace(/ \(and \d+ more\)$/, '')}
      </p>
      {work !== undefined && (
        <p class="under-way">
          relais {work.doing} is running. {work.who} started it on {work.from}{' '}
          {spanText(1000 * work.sinceSeconds + (ageMs ?? 0))} ago. Wait until it has finished: it may be the cause of
          problems on this page.
        </p>
      )}
      {worst !== undefined && status.verdict !== 'green' && work === undefined && <Remedy of={worst} status={status} />}
    </header>
  );
};

const Safeties = ({ of: { safety } }: { readonly of: Live }) => (
  <section class="safeties" aria-label="What is safe">
    {safety.map(({ title, state, lines }) => (
      <article key={title} class={state.replace(' ', '-')} aria-label={title}>
        <h2>
          {title}: <strong>{state}</strong>
        </h2>
        {lines.slice(0, mostLines).map((line) => (
          <p key={line}>{line}</p>
        ))}
        {lines.length > mostLines && (
          <details>
            <summary>{lines.length - mostLines} more</summary>
            {lines.slice(mostLines).map((line) => (
              <p key={line}>{line}</p>
            ))}
          </details>
        )}
      </article>
    ))}
  </section>
);

const mostLines = 4;

interface UnknownParts {
  readonly last: Live | undefined;
  readonly ageMs: number | undefined;
  readonly doubt: string | undefined;
}

/** It takes the place of the whole page: a chart or a node that stayed would look as if it were current. */
const Unknown = ({ last, ageMs = 0, doubt }: UnknownParts) =>
  doubt === undefined ? (
    <p class="wait">Checking the cluster …</p>
  ) : (
    <header class="unknown">
      <h1>{last?.status.cluster ?? 'relais'}</h1>
      <p role="alert">
        <strong>UNKNOWN</strong> {doubt}
      </p>
      {last !== undefined && (
        <p class="remedy">
          The last report is {spanText(ageMs)} old, and may no longer be true: {last.status.headline}
        </p>
      )}
    </header>
  );

const main = document.querySelector('#page');
if (main !== null) {
  main.replaceChildren();
  render(<Page />, main);
}
