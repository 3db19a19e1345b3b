/** Shows the nodes with their services, links and buttons, and the arbiter. */
import type { WorkWish } from '../../../actions/planned-work/check-work.ts';
import { gradeText } from '../../../plan/impact/fencing-grade.ts';
import { jobRows } from '../../../subjects/jobs/job-status.ts';
import type { ArbiterStatus, ClusterStatus, NodeStatus } from '../../../work/status/cluster-status.ts';
import { Title } from './knowledge.tsx';
import { type OnWish, WorkButton } from './work-dialog.tsx';

interface Parts {
  readonly status: ClusterStatus;
  readonly onWish: OnWish;
}

/** @param fit the nodes that could serve visitors */
export const Cluster = ({
  status,
  fit,
  ageMs,
  onWish,
}: Parts & { readonly fit: readonly string[]; readonly ageMs: number | undefined }) => {
  const { nodes, arbiter } = status;
  // The arbiter is shown at the link of two nodes, or below more than two nodes.
  const isBetween = nodes.length === 2;
  return (
    <section aria-label="Nodes">
      <Title ageMs={ageMs}>Nodes</Title>
      <div class={`nodes ${isBetween ? 'two' : ''}`}>
        {nodes.map((node, index) => (
          <>
            {index > 0 && (
              <Link
                key={`to ${node.name}`}
                from={nodes[index - 1]}
                to={node}
                arbiter={isBetween ? arbiter : undefined}
              />
            )}
            <Node key={node.name} node={node} isFit={fit.includes(node.name)} status={status} onWish={onWish} />
          </>
        ))}
      </div>
      {!isBetween && <Arbiter arbiter={arbiter} />}
      <Facts status={status} onWish={onWish} />
    </section>
  );
};

const signs: Readonly<Record<NodeStatus['state'], string>> = {
  online: '●',
  standby: '◐',
  maintenance: '◐',
  pending: '◌',
  stopping: '◌',
  offline: '✕',
  unclean: '✕',
  unknown: '?',
};

const Node = ({ node, isFit, status, onWish }: Parts & { readonly node: NodeStatus; readonly isFit: boolean }) => {
  const { name, address, state } = node;
  const held = status.services.filter(({ carriers }) => carriers.includes(name));
  const isWorking = status.workUnderWay !== undefined;
  return (
    <article class={`node ${state}`}>
      <h2>{name}</h2>
      <p class="state">
        <span aria-hidden="true">{signs[state]}</span> {stateText(node, status)}
        {address !== undefined && <span class="quiet"> {address}</span>}
      </p>
      <ul class="held">
        {held.map((service) => (
          <li key={service.name}>
            {service.name} <span>{service.visitedAt ?? service.address}</span>
          </li>
        ))}
        {held.length === 0 && (
          <li class="none">{whyNone(node) ?? (isFit ? 'ready to take over' : 'cannot take over')}</li>
        )}
      </ul>
      <p class="work">
        {(state === 'standby' || state === 'maintenance') && (
          <WorkButton wish={{ kind: 'resume', node: name }} on={name} onWish={onWish} isWorking={isWorking}>
            Resume
          </WorkButton>
        )}
        {state === 'online' && (
          <WorkButton wish={{ kind: 'standby', node: name }} on={name} onWish={onWish} isWorking={isWorking}>
            Standby
          </WorkButton>
        )}
        {(state === 'online' || state === 'standby') && (
          <WorkButton wish={{ kind: 'reboot', node: name }} on={name} onWish={onWish} isWorking={isWorking}>
            Reboot
          </WorkButton>
        )}
      </p>
    </article>
  );
};

/** A node that lost contact is offline for the others, but may still run. */
const stateText = ({ state, pacemaker }: NodeStatus, { viewOf }: ClusterStatus): string =>
  state === 'offline' && pacemaker === 'active' ? `running, but no contact with ${viewOf}` : state;

const whyNone = ({ state, ssh }: NodeStatus): string | undefined => {
  // Also while it is online: the cluster needs some seconds to notice that a node is lost.
  if (ssh !== 'reached' && ssh !== 'not-asked') return 'does not answer';
  if (state === 'standby' || state === 'maintenance') return 'not used for services';
  return state === 'online' ? undefined : 'no services';
};

interface LinkParts {
  readonly from: NodeStatus | undefined;
  readonly to: NodeStatus;
  readonly arbiter: ArbiterStatus | undefined;
}

const Link = ({ from, to, arbiter }: LinkParts) => {
  const down = [...new Set([...(from?.linksDown ?? []), ...to.linksDown].map((link) => link.replace(/ to .*/, '')))];
  const states = [from?.state, to.state];
  const areThere = states.every((state) => state !== 'offline' && state !== 'unclean' && state !== 'unknown');
  const apart = states.includes('unknown') ? 'not known' : 'no contact';
  const says = down.length > 0 ? `${down.join(', ')} down` : areThere ? 'connected' : apart;
  return (
    <div class={`link ${down.length > 0 ? 'down' : areThere ? 'up' : 'none'}`}>
      <p>{says}</p>
      <Arbiter arbiter={arbiter} />
    </div>
  );
};

const Arbiter = ({ arbiter }: { readonly arbiter: ArbiterStatus | undefined }) => {
  if (arbiter === undefined) return null;
  const without = arbiter.nodes.filter(({ state }) => state !== 'votes').map(({ node }) => node);
  return (
    <div class={`arbiter ${without.length === 0 ? 'up' : 'down'}`}>
      <b>arbiter</b> <span>{arbiter.host}</span>{' '}
      <span>{without.length === 0 ? 'votes' : `no vote for ${without.join(', ')}`}</span>
    </div>
  );
};

/** Shows jobs, quorum, fencing and maintenance mode. */
const Facts = ({ status, onWish }: Parts) => {
  const { quorum, fencing, findings, workUnderWay, jobs } = status;
  const isMaintained = findings.some(({ code }) => code === 'status/maintenance');
  const other: WorkWish = { kind: 'maintenance', mode: isMaintained ? 'off' : 'on' };
  return (
    <dl class="facts">
      {jobs !== undefined && (
        <Rows title="Jobs" of={jobRows(jobs).map((cells) => [cells.slice(0, -1).filter(Boolean).join(', ')])} />
      )}
      {quorum !== undefined && (
        <div>
          <dt>Quorum</dt>
          <dd>
            {quorum.quorate}: {quorum.votes} of {quorum.expected} votes, {quorum.needed} needed
          </dd>
        </div>
      )}
      {fencing !== undefined && (
        <div>
          <dt>Fencing</dt>
          <dd>{gradeText(fencing)}</dd>
        </div>
      )}
      {status.viewOf !== undefined && (
        <div>
          <dt>Maintenance mode</dt>
          <dd>
            {isMaintained ? 'on: Pacemaker does not start, stop or move services' : 'off'}{' '}
            <WorkButton wish={other} on="maintenance mode" onWish={onWish} isWorking={workUnderWay !== undefined}>
              Switch {other.mode}
            </WorkButton>
          </dd>
        </div>
      )}
    </dl>
  );
};

interface RowsParts {
  readonly title: string;
  /** As `relais status` prints them. */
  readonly of: readonly (readonly string[])[];
}

const Rows = ({ title, of }: RowsParts) => (
  <div>
    <dt>{title}</dt>
    {of
      .map((cells) => cells.filter((cell) => cell !== '').join(' '))
      .map((line, at) => (
        <dd key={at}>{line}</dd>
      ))}
  </div>
);
