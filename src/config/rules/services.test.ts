import { describe, expect, it } from 'vitest';
import { readConfig } from '../read-config.ts';

const faultsOf = (front: string, web = ''): readonly string[] =>
  readConfig(
    `cluster: c\nnodes: { a: 192.0.2.1, b: 192.0.2.2 }\nfencing: none\nservices:
  front: { address: 192.0.2.8/24, haproxy: { conf: ./haproxy.cfg }${front} }
  web: { address: 192.0.2.9/24, nginx: { sites: { a.test: { root: ./a } } }${web} }`,
    'relais.yaml',
  ).diagnostics.flatMap(({ code, severity }) => (severity === 'error' ? [code] : []));

describe('HAProxy beside nginx', () => {
  it.each([', ports: [8080]', ', ports: [5432/tcp, 80/udp]'])('is accepted with%s', (ports) =>
    expect(faultsOf(ports)).toEqual([]),
  );

  it.each([
    ['', ''],
    [', ports: [8080, 80]', ''],
    [', ports: [80/tcp]', ''],
    ['', ', ports: [8080]'],
  ])('is refused on port 80, which the sites always have (%s; %s)', (front, web) =>
    expect(faultsOf(front, web)).toEqual(['config/port-twice']),
  );
});
