import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';

const codesOf = (services: string) =>
  readConfig(
    `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services:
${services}`,
    'relais.yaml',
  ).diagnostics.flatMap(({ code, severity }) => (code === 'config/no-fencing' ? [] : [`${severity} ${code}`]));

it.each(['ssh', 'sshd.service', 'pacemaker', 'dbus', 'systemd-networkd', 'corosync-qdevice'])(
  'refuses the unit %s',
  (unit) => {
    expect(codesOf(`  a: { address: 192.0.2.20/24, unit: ${unit}, once: yes }\n`)).toEqual([
      'error config/unit-of-system',
    ]);
    expect(codesOf(`  a: { address: 192.0.2.20/24, unit: { name: ${unit} } }\n`)).toEqual([
      'error config/unit-of-system',
    ]);
  },
);

it('warns where nobody knows which program a site leads to', () => {
  const site = '  web: { address: 192.0.2.20/24, nginx: { sites: { a.test: { proxy: "http://127.0.0.1:3000" } } } }\n';
  expect(codesOf(`${site}  app: { unit: app }\n`)).toEqual(['warning config/program-unknown']);
  expect(codesOf(`${site}  app: { unit: app, expect: "http://127.0.0.1:3000/health" }\n`)).toEqual([]);
  expect(codesOf(`${site}  app: { unit: app, ports: [3000] }\n`)).toEqual([]);
  expect(codesOf(site)).toEqual([]);
});
