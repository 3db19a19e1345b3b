import { expect, it } from 'vitest';
import { readCase } from '../../../test/plans/read-case.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { withoutContent } from '../../subjects/service-kind.ts';
import { desiredState } from '../desired.ts';
import { makePlan } from '../make-plan.ts';

const configWith = (server: string): ClusterConfig =>
  readConfig(
    `cluster: c
nodes: { n1: 192.0.2.11 }
fencing: none
services: { db: { address: 192.0.2.20/24${server} } }
`,
    'relais.yaml',
  ).config!;

/** What is left to the cluster where that unit comes to a service that was an address alone. */
const leftToCluster = (unit: string): readonly string[] => {
  const config = configWith(`, unit: ${unit}`);
  const observed = readCase('/nowhere', configWith(''), config);
  const { plan } = makePlan(config, desiredState(config, withoutContent), observed);
  return (plan?.steps ?? []).flatMap(({ title }) => (/because the cluster starts it$/.test(title) ? [title] : []));
};

it('has the cluster alone start a unit that a package of the file brings', () => {
  expect(leftToCluster('{ name: mariadb, packages: [mariadb-server] }')).toEqual([
    'disable the start of mariadb.service at boot, because the cluster starts it',
  ]);
  expect(leftToCluster('{ name: app, file: ./app.service, packages: [nodejs] }')).toEqual([]);
});
