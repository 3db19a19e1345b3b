import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { primitivesOf } from '../../plan/impact/parts.ts';

const read = (...fencing: readonly string[]) => {
  const lines = ['cluster: c', 'nodes: { one: 192.0.2.11, two: 192.0.2.12 }', ...fencing];
  const { config, diagnostics } = readConfig(lines.join('\n'), 'relais.yaml');
  if (config?.pacemaker === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  return { ...config.pacemaker, fencing: config.fencing };
};

const paramsOf = ({ configuration }: ReturnType<typeof read>, id: string) =>
  Object.fromEntries(
    (primitivesOf(configuration.resources).get(id)?.instanceAttributes ?? []).flatMap(({ pairs }) =>
      pairs.map(({ name, value }) => [name, value]),
    ),
  );

it('a BMC for each node: the other one switches it off, by a password that is not in the CIB', () => {
  const made = read(
    'fencing:',
    '  one: { ipmi: 192.0.2.21, username: ha, password: { env: BMC }, cipher: 3 }',
    '  two: { ipmi: 192.0.2.22, username: ha, password: s3cret, power_wait: 4, auth: md5 }',
  );
  expect(paramsOf(made, 'fence-one')).toEqual({
    ...{ ip: '192.0.2.21', username: 'ha', cipher: '3', pcmk_host_list: 'one' },
    password_script: 'cat /etc/relais/fence-one.password',
    pcmk_reboot_action: 'off',
  });
  // Only Debian's agent has that parameter, and it has to be told to use IPMI 2.0.
  expect(paramsOf(made, 'fence-two')).toMatchObject({ power_wait: '4', lanplus: '1' });
  expect(
    made.configuration.constraints.map((each) => ('node' in each ? [each.rsc, each.node, each.score] : [])),
  ).toEqual([
    ['fence-one', 'one', '-INFINITY'],
    ['fence-two', 'two', '-INFINITY'],
  ]);
  expect(JSON.stringify(made)).not.toContain('s3cret');
});

it('what is wrong with a device is told at its line under fencing', () => {
  const { configuration, placeOf } = read(
    'fencing:',
    '  one:',
    '    agent: fence_x',
    '    ip: 192.0.2.21',
    '    odd: 1',
  );
  const [set] = primitivesOf(configuration.resources).get('fence-one')?.instanceAttributes ?? [];
  expect(set?.pairs.map((pair) => [pair.name, placeOf(pair)?.line])).toEqual([
    ['ip', 6],
    ['odd', 7],
    ['pcmk_host_list', 4],
  ]);
});

it('one device for several nodes knows their plugs', () => {
  const made = read('fencing:', '  strip: { apc: 192.0.2.30, username: apc, nodes: { one: 1, two: 2 } }');
  expect(paramsOf(made, 'fence-strip')).toMatchObject({
    ...{ ip: '192.0.2.30', ssh: '1', pcmk_host_map: 'one:1;two:2' },
    // The agent's own are "-1 -c blowfish": ssh(1) then ends at once.
    ssh_options: expect.stringMatching(/^-o KexAlgorithms=\+/),
  });
  expect(made.configuration.constraints).toEqual([]);
  expect(made.fencing.devices.map(({ nodes }) => nodes)).toEqual([['one', 'two']]);
});

it('several devices for one node are tried in their turn', () => {
  const made = read(
    'fencing:',
    '  one: [{ ipmi: 192.0.2.21 }, { apc: 192.0.2.30, plug: 1 }]',
    '  two: { ipmi: 192.0.2.22 }',
  );
  expect(made.configuration.fencingTopology.map(({ target, index, devices }) => [target, index, devices])).toEqual([
    ['one', '1', 'fence-one'],
    ['one', '2', 'fence-one-2'],
  ]);
});

it('a switched socket needs its address alone', () => {
  const made = read('fencing: { one: { shelly: 192.0.2.31 }, two: { shelly: 192.0.2.32, plug: 1 } }');
  expect(paramsOf(made, 'fence-one')).toEqual({ ip: '192.0.2.31', pcmk_host_list: 'one', pcmk_reboot_action: 'off' });
  expect(paramsOf(made, 'fence-two')).toMatchObject({ pcmk_host_map: 'two:1' });
});
