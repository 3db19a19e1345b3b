import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { withoutContent } from '../../subjects/service-kind.ts';
import { desiredState } from '../desired.ts';
import type { ClockElement, UnitElement } from '../element.ts';
import { clockKind, unitKind } from './unit.ts';

const desired: ClockElement = {
  kind: 'clock',
  node: 'one',
  origin: { file: 'r.yaml', line: 1, column: 1, length: 1 },
  service: '',
};
const read = (stdout: string) => clockKind.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 1 }, desired);

it.each([
  ["the host's\n", "the host's"],
  ['inactive\ninactive\ninactive\ninactive\nactive\ninactive\n', 'systemd-timesyncd'],
  ['active\ninactive\ninactive\ninactive\nactive\ninactive\n', 'chrony'],
])('reads %j as kept by %s', (stdout, service) => {
  expect(read(stdout)?.service).toBe(service);
  expect(clockKind.change(desired, read(stdout))).toBeUndefined();
});

it.each(['inactive\nfailed\nactivating\ninactive\ninactive\ninactive\n', ''])('finds nobody in %j', (stdout) => {
  expect(clockKind.change(desired, read(stdout))?.difference.title).toBe('a time service: systemd-timesyncd');
});

it('a unit that only some releases have is started where it is, and not missed elsewhere', () => {
  const { node, origin } = desired;
  const php: UnitElement = {
    ...{ kind: 'unit', node, origin },
    ...{ unit: 'php8.4-fpm.service', enabled: true, active: true, only: 'where installed' },
  };
  expect(unitKind.change(php, undefined)).toBeUndefined();
  expect(unitKind.change(php, php)).toBeUndefined();
  expect(unitKind.change(php, { ...php, enabled: false, active: false })?.steps[0]?.title).toBe(
    'start php8.4-fpm.service',
  );
});

it('PHP of Debian 12 that an upgrade to 13 left behind stays as the admin has it', () => {
  const { config } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.11 }
fencing: none
services: { web: { address: 192.0.2.9/24, apache: { sites: { a.test: { root: ./site, php: yes } } } } }
`,
    'relais.yaml',
  );
  if (config === undefined) throw new Error('The test has a broken file.');
  const elements = [...(desiredState(config, withoutContent).nodes.get('one')?.values() ?? [])];
  const php = elements.flatMap((each) => (each.kind === 'unit' && each.unit.startsWith('php') ? [each] : []));
  const stepsWith = (...installed: readonly string[]): readonly string[] => {
    const stdout = installed
      .map((unit) => `Id=${unit}.service\nUnitFileState=disabled\nActiveState=inactive\n`)
      .join('\n');
    return php.flatMap((unit) => {
      const change = unitKind.change(unit, unitKind.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 1 }, unit));
      return change?.steps.map(({ title }) => title) ?? [];
    });
  };
  expect(stepsWith('php8.2-fpm')).toEqual(['start php8.2-fpm.service']);
  expect(stepsWith('php8.2-fpm', 'php8.4-fpm')).toEqual(['start php8.4-fpm.service']);
});
