/** A device for one machine must not switch off another one. */
import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { fencingGrade } from '../../plan/impact/fence-devices.ts';

const nodes = ['n1', 'n2'];
const device = (id: string, params: string): string =>
  `  ${id}: { agent: "stonith:fence_ipmilan", params: { username: a, password_script: /etc/a, ${params} } }`;

const look = (...devices: readonly string[]) => {
  const head =
    'cluster: c\nnodes: { n1: 192.0.2.11, n2: 192.0.2.12 }\nproperties: { stonith-enabled: true }\nresources:\n';
  const { config, diagnostics } = readConfig(`${head}${devices.join('\n')}\n`, 'relais.yaml');
  const configuration = config?.pacemaker?.configuration;
  return {
    remedies: diagnostics.flatMap(({ code, remedy }) => (code === 'pacemaker/fences-another' ? [remedy] : [])),
    grade: configuration && fencingGrade(configuration, nodes, 'open')?.grade,
  };
};

it.each([
  ['names no node', 'ip: 192.0.2.31', 'ip: 192.0.2.32'],
  ['names an outlet alone', 'ip: 192.0.2.31, plug: n-1', 'ip: 192.0.2.31, plug: n-2'],
  ['is meant for both', 'ip: 192.0.2.31, pcmk_host_list: "n1,n2"', 'ip: 192.0.2.32, pcmk_host_list: "n1,n2"'],
])('does not count on a BMC that %s, and says what to write', (_, one, two) => {
  const { remedies, grade } = look(device('off-n1', one), device('off-n2', two));
  expect(remedies.map((text) => /pcmk_host_list: \w+/.exec(text)?.[0])).toEqual([
    'pcmk_host_list: n1',
    'pcmk_host_list: n2',
  ]);
  expect(grade).toBe('D');
});

it('counts on a BMC for each node', () => {
  const of = (name: string, ip: string) => device(`off-${name}`, `ip: ${ip}, pcmk_host_list: ${name}`);
  expect(look(of('n1', '192.0.2.31'), of('n2', '192.0.2.32'))).toEqual({ remedies: [], grade: 'A' });
});
