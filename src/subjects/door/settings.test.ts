import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { settingsOf } from './settings.ts';

const settingsFor = (fields: string, conf = '') => {
  const { config } = readConfig(
    `{ cluster: c, nodes: { one: 192.0.2.1, two: 198.51.100.2 }, arbiter: 203.0.113.3, fencing: none, services: { web: { address: nodes, ${fields} } } }`,
    'relais.yaml',
  );
  const [node, service] = [config?.nodes[0], config?.services[0]];
  if (config === undefined || node === undefined || service === undefined)
    throw new Error('The test has a broken file.');
  const { ports, unit } = settingsOf(config, node, service, { textOf: () => conf });
  return [unit, ...ports.map((port) => port.join(' '))];
};

const site = 'nginx: { sites: { a.test: { conf: ./a.conf } } }';

it('keeps port 80 of sites next to ports:', () => {
  expect(settingsFor(`ports: [8448], ${site}`)).toEqual(['nginx.service', 'tcp 80', 'tcp 8448']);
  expect(settingsFor('ports: [8448], haproxy: { conf: ./a.cfg }')).toEqual(['haproxy.service', 'tcp 8448']);
  expect(settingsFor('ports: [8448], unit: app')).toEqual([null, 'tcp 8448']);
});

it('passes on the https of an own configuration from the start, but no port that the server may never get', () => {
  const conf = 'server { listen 443 ssl; listen 443 quic; listen 22; listen 4430; }';
  expect(settingsFor(site, conf)).toEqual(['nginx.service', 'tcp 80', 'tcp 443', 'udp 443']);
});

it('lets the health check through to the other node, or a node with errors would ask itself and keep its visitors', () => {
  const read = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8');
  const ports = /^HEALTH_PORTS = "(.*)"$/m.exec(read('../../node/relais/ingress/machine.py'))?.[1];
  expect(read('../../node/relais/websites/health/other_nodes.py').match(/(?<=^HEALTH_PORTS = ")[\d-]+/gm)).toEqual([
    ports,
  ]);
});
