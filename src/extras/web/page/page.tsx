/** The cluster's page: state, problems, nodes, services, visitors, last moves and drills. All data comes from relais web on the same machine. */
import { render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ClusterStatus } from '../../../work/status/cluster-status.ts';
import { Cluster } from './cluster.tsx';
import { Drills } from './drills.tsx';
import { OtherFindings, Remedy } from './findings.tsx';
import { Machines } from './machines.tsx';
import { Moves } from './moves.tsx';
import { askServer, canWork } from './server.ts';
import { Services } from './services.tsx';
import { Visitors } from './visitors.tsx';
import { type Wish, WorkDialog } from './work-dialog.tsx';

const Page = () => {
  const { status, seenAt, isLost } = useStatus();
  const [wish, setWish] = useState<Wish>();
  useEffect(() => {
    if (status === undefined) return;
    document.title =
      `${signs[status.verdict]} ${status.cluster} ${status.services[0]?.visitedAt ?? status.services[0]?.address ?? ''}`.trim();
    document.querySelector('link[rel=icon]')?.setAttribute('href', `/page/${status.verdict}.svg`);
  }, [status]);
  if (status === undefined) return <p class="wait">{isLost ? over : 'Checking the cluster …'}</p>;
  const { workUnderWay: work, findings } = status;
  const [worst] = findings;
  const answering = status.nodes.map(({ name, ssh }) => `${name} ${ssh}`).join();
  const serving = status.services.map(({ name, carriers }) => `${name} ${carriers}`).join();
  return (
    <>
      {isLost && (
        <p class="lost" role="alert">
          {over}
        </p>
      )}
      <header class={status.verdict}>
        <h1>{status.cluster}</h1>
        <p role="status">
          <strong>
            <span aria-hidden="true">{signs[status.verdict]}</span> {status.verdict.toUpperCase()}
          </strong>{' '}
          {status.headline.replace(/ \(and \d+ more\)$/, '')}
        </p>
        {work !== undefined && (
          <p class="under-way">
            relais {work.doing} is running. {work.who} started it on {work.from} {sinceText(work.sinceSeconds)} ago.
            Wait until it has finished: it may be the cause of problems on this page.
          </p>
        )}
        {worst !== undefined && work === undefined && <Remedy of={worst} status={status} />}
      </header>
      <OtherFindings status={status} />
      <Cluster status={status} onWish={setWish} />
      <Services status={status} onWish={setWish} />
      <Visitors of={`${answering} ${serving} ${work?.doing}`} />
      <Machines of={answering} />
      <Moves of={serving} />
      <Drills />
      <footer>
        <span>
          Reported by {status.viewOf ?? 'this machine'} at {seenAt}
        </span>
        <button type="button" onClick={() => void askServer('/end', {}).finally(() => location.reload())}>
          Log out
        </button>
      </footer>
      {canWork && <WorkDialog wish={wish} onClose={() => setWish(undefined)} />}
    </>
  );
};

/** Returns the latest status from the server. */
const useStatus = () => {
  const [seen, setSeen] = useState<{ readonly status: ClusterStatus; readonly seenAt: string }>();
  const [isLost, setLost] = useState(false);
  useEffect(() => {
    const events = new EventSource('/status');
    events.onmessage = ({ data }: MessageEvent<string>) => {
      setSeen({ status: JSON.parse(data) as ClusterStatus, seenAt: new Date().toTimeString().slice(0, 8) });
      setLost(false);
    };
    events.onerror = () => setLost(true);
    return () => events.close();
  }, []);
  return { ...seen, isLost };
};

const signs = { green: '●', yellow: '▲', red: '■' } as const;

const over =
  'relais web does not answer, so this page may be outdated. Start relais web again and open the address that it prints.';

const sinceText = (seconds: number): string => (seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`);

const main = document.querySelector('#page');
if (main !== null) {
  main.replaceChildren();
  render(<Page />, main);
}
