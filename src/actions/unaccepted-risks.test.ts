import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { assert, expect, onTestFinished, test } from 'vitest';
import { readConfig } from '../config/read-config.ts';
import { type ActionContext, reportTo } from './action-context.ts';
import { checkCluster } from './check.ts';
import { planChanges } from './plan.ts';
import { readConfigFile } from './read-config.ts';
import { riskFaults } from './unaccepted-risks.ts';

const two = 'nodes: { a: 192.0.2.1, b: 192.0.2.2 }';
const fileWith = (service: string, top = `${two}\nfencing: none`): string =>
  `cluster: c\n${top}\nservices:\n  web:\n    address: 192.0.2.9/24\n    ${service}\nbackups: none\n`;
const faultsOf = (text: string) => {
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  assert(config, JSON.stringify(diagnostics));
  // src/subjects/volume/ tests this one.
  return riskFaults(config).filter(({ code }) => code !== 'risk/asynchronous-files');
};
const sync = 'sync: [/srv/uploads]';

test.each([
  [sync, 'files'],
  ['valkey: yes', 'Valkey'],
  ['jobs: { clean: { run: /bin/true, every: 5 minutes, user: www-data } }', 'what jobs write'],
  ['apache: { sites: { a.test: { root: ./site, php: yes } } }', 'PHP’s sessions'],
  ['apache: { sites: { a.test: { root: ./site, php: yes, writable: yes } } }', 'files, PHP’s sessions'],
])('two nodes alone are refused with %s', (service, data) => {
  expect(faultsOf(fileWith(service))).toMatchObject([
    { code: 'risk/split-brain', severity: 'error', message: expect.stringContaining(`data: ${data}.`) },
  ]);
});

const device = (ip: string): string => `{ ipmi: ${ip}, username: ha, password: { env: BMC } }`;

test.each([
  ['an arbiter', `${two}\nfencing: none\narbiter: 192.0.2.3`],
  ['three nodes', 'nodes: { a: 192.0.2.1, b: 192.0.2.2, c: 192.0.2.3 }\nfencing: none'],
  ['one node', 'nodes: { a: 192.0.2.1 }\nfencing: none'],
  ['fence devices', `${two}\nfencing: { a: ${device('192.0.2.5')}, b: ${device('192.0.2.6')} }`],
])('data are safe with %s', (_, top) => expect(faultsOf(fileWith(sync, top))).toEqual([]));

test('a static site needs no third vote', () =>
  expect(faultsOf(fileWith('apache: { sites: { a.test: { root: ./site } } }'))).toEqual([]));

test('an arbiter does not help if quorum is ignored', () => {
  const top = `${two}\nfencing: none\narbiter: 192.0.2.3\nproperties: { no-quorum-policy: ignore }`;
  expect(faultsOf(fileWith(sync, top))[0]?.remedy).toContain('Remove no-quorum-policy');
});

const context: ActionContext = {
  ...{ ...reportTo(), cwd: '/', env: {}, signal: new AbortController().signal },
  startHost: () => assert.fail('no host is needed'),
};

test('check and plan refuse the file with its line until it has that of the remedy, and other commands can read it', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-risk-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'relais.yaml');
  const errors = async () =>
    (await checkCluster(file, { hosts: 'leave alone' }, context)).diagnostics.filter(
      ({ severity }) => severity === 'error',
    );
  const valkey = fileWith('valkey: yes');
  writeFileSync(file, valkey);
  const found = await errors();
  expect(found).toMatchObject([{ code: 'risk/split-brain', place: { line: 7 } }]);
  const { config } = await readConfigFile(file, context);
  assert(config);
  expect((await planChanges(config, {}, context)).diagnostics).toEqual(found);
  writeFileSync(file, `${valkey}${/accept: .*$/.exec(found[0]?.remedy ?? '')}\n`);
  expect(await errors()).toEqual([]);
});

test.each([
  ['without an arbiter', `${two}\nfencing: none\naccept: [split-brain]`, sync],
  ['with an arbiter of somebody else', `${two}\nfencing: none\narbiter: { address: 192.0.2.3, ssh: none }`, sync],
  [
    'without nightly backups',
    `${two}\nfencing: none\narbiter: 192.0.2.3`,
    'database: { engine: mariadb, backups: no }',
  ],
])('data %s need a store, or backups: none', (_, top, service) => {
  const text = fileWith(service, top);
  expect(faultsOf(text.replace('backups: none', ''))).toMatchObject([{ code: 'risk/no-backups' }]);
  expect(faultsOf(text)).toEqual([]);
});

test.each([
  [sync, 'arbiter://192.0.2.3/c'],
  ['valkey: yes', 'arbiter://192.0.2.3/c'],
  ['apache: { sites: { a.test: { root: ./site } } }', undefined],
])('the default store of a file with %s is %s', (service, store) => {
  const text = fileWith(service, `${two}\nfencing: none\narbiter: 192.0.2.3`);
  expect(readConfig(text.replace('backups: none', ''), 'relais.yaml').config?.backups?.store.name).toBe(store);
  expect(readConfig(text, 'relais.yaml').config?.backups).toBeUndefined();
});

test.each([
  ['redfish: 192.0.2.7', ['risk/unchecked-certificate']],
  ['proxmox: 192.0.2.7, plug: 100', ['risk/unchecked-certificate']],
  ['redfish: 192.0.2.7, ssl_insecure: 0', []],
  ['ipmi: 192.0.2.7, method: cycle', ['risk/password-in-process-list']],
  ['ipmi: 192.0.2.7', []],
])('a fence device with %s has the risks %j', (device, codes) => {
  const login = 'username: ha, password: { env: BMC }';
  const text = fileWith('', `${two}\nfencing: { a: { ${device}, ${login} }, b: { ipmi: 192.0.2.8, ${login} } }`);
  const faults = faultsOf(text);
  expect(faults.map(({ code }) => code)).toEqual(codes);
  expect(faultsOf(`${text}${/accept: .*$/.exec(faults[0]?.remedy ?? '') ?? ''}`)).toEqual([]);
});

const examples = path.join(import.meta.dirname, '../../examples');

test.each(readdirSync(examples))('the example %s has no risk that it does not name', async (name) => {
  const { config } = await readConfigFile(path.join(examples, name, 'relais.yaml'), context);
  assert(config);
  expect(riskFaults(config)).toEqual([]);
});
