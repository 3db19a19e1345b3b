import { expect, it } from 'vitest';
import { checkInput } from '../../../../test/support/check-input.ts';
import { desiredState } from '../../../plan/desired.ts';
import { withoutContent } from '../../service-kind.ts';
import { requiredUnits, requirementsOf } from './required-units.ts';

const unitFile =
  '[Unit]\nRequires=gunicorn.socket\nAfter=network.target\n\n[Service]\nExecStart=/usr/bin/gunicorn wsgi\n';

it('reads what a unit file requires', () => {
  expect(requirementsOf(unitFile)).toEqual([{ unit: 'gunicorn.socket', line: 2 }]);
  expect(requirementsOf('BindsTo = a.service b.mount\nWants=c.service\nRequires=%i.socket\n')).toEqual([
    { unit: 'a.service', line: 1 },
    { unit: 'b.mount', line: 1 },
  ]);
});

it('names the line of a unit file whose requirement no node has', async () => {
  const file = `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services: { app: { address: 192.0.2.20/24, unit: { name: gunicorn, file: ./gunicorn.service } } }
`;
  const look = async (state: string) => {
    const input = checkInput(file, () => ({ stdout: `Id=gunicorn.socket\nLoadState=${state}\n` }));
    const desired = desiredState(input.config, { ...withoutContent, textOf: () => unitFile });
    return await requiredUnits.run({ ...input, desired });
  };
  expect(await look('loaded')).toEqual([]);
  expect(await look('not-found')).toMatchObject([
    { place: { line: 2 }, message: expect.stringContaining('gunicorn.socket, which does not exist on n1 and n2') },
  ]);
});
