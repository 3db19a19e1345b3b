/** Shows each service's address, its node, the answers of its sites, and how long their certificates are valid. */
import type { ClusterStatus, PageStatus, ServiceStatus } from '../../../work/status/cluster-status.ts';
import { Title } from './knowledge.tsx';
import { type OnWish, WorkButton } from './work-dialog.tsx';

interface Parts {
  readonly status: ClusterStatus;
  readonly onWish: OnWish;
}

export const Services = ({ status, ageMs, onWish }: Parts & { readonly ageMs: number | undefined }) => (
  <section>
    <Title ageMs={ageMs}>Services</Title>
    {status.services.map((service) => (
      <Service key={service.name} service={service} status={status} onWish={onWish} />
    ))}
  </section>
);

const Service = ({ service, status, onWish }: Parts & { readonly service: ServiceStatus }) => {
  const { name, address, moreAddresses, carriers, pages } = service;
  const others = status.nodes.filter((node) => node.state === 'online' && !carriers.includes(node.name));
  const nowhere = status.nodes.every(({ ssh }) => ssh === 'reached') ? 'on no node' : 'on no node that answers';
  const where = carriers.length === 0 ? nowhere : `on ${carriers.join(' AND ')}`;
  return (
    <article class="service">
      <h3>{name}</h3>
      <p class={carriers.length === 1 ? '' : 'bad'}>
        {service.visitedAt ?? [address, ...moreAddresses.map((each) => each.address)].join(', ')} {where}
      </p>
      <p class="work">
        {carriers.length === 1 &&
          others.map((node) => (
            <WorkButton
              key={node.name}
              wish={{ kind: 'move', service: name, node: node.name }}
              on={name}
              onWish={onWish}
              isWorking={status.workUnderWay !== undefined}
            >
              Move to {node.name}
            </WorkButton>
          ))}
      </p>
      <ul>
        {pages.map((page) => (
          <Page key={`${page.address} ${page.site}`} page={page} status={status} />
        ))}
      </ul>
    </article>
  );
};

const Page = ({ page: { site, answer }, status }: { readonly page: PageStatus; readonly status: ClusterStatus }) => {
  const isGood = answer.kind === 'answered' && answer.status < 400;
  const days = status.nodes
    .flatMap(({ certificates }) => certificates)
    .flatMap((certificate) => (certificate.site === site ? [certificate.daysLeft] : []));
  const by = answer.kind === 'answered' && answer.node !== undefined ? ` from ${answer.node}` : '';
  return (
    <li>
      <b>{site}</b>{' '}
      <span class={isGood ? '' : 'bad'}>
        {answer.kind === 'failed'
          ? `no page: ${answer.reason}`
          : `HTTP ${answer.status}${by} in ${Math.round(answer.elapsedMs)} ms`}
      </span>{' '}
      {days.length > 0 && <span class="quiet">certificate valid for {Math.min(...days)} days</span>}
    </li>
  );
};
