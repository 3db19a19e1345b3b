import { expect, it } from 'vitest';
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { type Part, planParts } from './parts.ts';

it('a stack needs the data of its service and its own, but not those of another stack or service', () => {
  const service = { name: 'web', address: { ip: '192.0.2.10' }, moreAddresses: [] } as unknown as ServiceConfig;
  const part = (name: string, role: Part['role'], stack?: string): Part => {
    return { service: 'web', name, role, stack, commands: {} };
  };
  const parts = [
    part('door', 'route'),
    part('PostgreSQL', 'data'),
    part('volumes of shop', 'data', 'shop'),
    part('shop', 'program', 'shop'),
    part('wiki', 'program', 'wiki'),
    { ...part('files', 'data'), service: 'mail' },
  ];
  expect(planParts(service, parts).map(({ name, kind, needs }) => [name, kind, ...needs])).toEqual([
    ['visitors', 'gate', 'door', 'PostgreSQL', 'volumes of shop', 'shop', 'wiki'],
    ['door', 'exclusive'],
    ['PostgreSQL', 'data', 'door'],
    ['volumes of shop', 'data', 'door'],
    ['shop', 'exclusive', 'door', 'PostgreSQL', 'volumes of shop'],
    ['wiki', 'exclusive', 'door', 'PostgreSQL'],
  ]);
});
