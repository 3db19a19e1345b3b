import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';

const head = 'cluster: c\nnodes: { one: 192.0.2.11 }\nfencing: none\nservices:\n';
const site = 'apache: { sites: { a.test: { root: ./a }, b.test: { root: ./b } } }';

const read = (worker: string, server = site, more = '') => {
  const web = `  web: { address: 192.0.2.9/24, workers: { queue: ${worker} }, ${server} }\n`;
  const { config, diagnostics } = readConfig(`${head}${web}${more}`, 'relais.yaml');
  const faults = diagnostics.filter(({ severity }) => severity === 'error').map(({ code }) => code);
  return { worker: config?.services[0]?.workers?.[0], faults };
};

it('restarts a command with its own site alone, and a unit with any', () => {
  expect(read('{ run: ./work, site: b.test }').worker).toMatchObject({
    unit: 'worker-web:queue.service',
    reads: ['/srv/relais/b.test/current'],
  });
  expect(read('{ unit: sidekiq }').worker).toMatchObject({
    unit: 'sidekiq.service',
    reads: ['/srv/relais/a.test/current', '/srv/relais/b.test/current'],
  });
});

it('gives a command the folder and the environment of the program to which the site leads', () => {
  const { worker } = read(
    '{ run: ./work, user: anna }',
    'nginx: { sites: { a.test: { proxy: "http://127.0.0.1:3000" } } }',
    '  app: { unit: { name: app, folder: ./app, environment: ./app.env }, expect: "http://127.0.0.1:3000/" }\n',
  );
  expect(worker).toMatchObject({
    command: { folder: '/srv/relais/app/current', environment: '/etc/relais/app.env' },
    reads: ['/srv/relais/app/current', '/etc/relais/app.env'],
  });
});

it.each([
  ['{ everywhere: yes }', site, 'config/worker-program'],
  ['{ run: ./work, unit: sidekiq, site: a.test }', site, 'config/worker-program'],
  ['{ unit: sidekiq, user: anna }', site, 'config/worker-program'],
  ['{ run: ./work }', site, 'config/job-site'],
  ['{ run: ./work }', 'unit: app', 'config/job-user'],
  ['{ unit: ssh }', site, 'config/unit-of-system'],
  ['{ unit: apache2 }', site, 'config/worker-unit-twice'],
  ['{ unit: app.service }', 'unit: app', 'config/worker-unit-twice'],
  ['{ unit: a }, other: { unit: a }', site, 'config/worker-unit-twice'],
])('refuses %s beside %s', (worker, server, code) => {
  expect(read(worker, server).faults).toEqual([code]);
});
