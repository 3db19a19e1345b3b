import { execFileSync } from 'node:child_process';
import { expect, it, test } from 'vitest';
import { commandKey, recordedHost } from '../../test/support/recorded-host.ts';
import type { CommandResult } from '../command/command.ts';
import { readConfig } from '../config/read-config.ts';
import { schemaFiles } from '../facts/cib.ts';
import { wantedConfiguration } from '../plan/desired.ts';
import { seedCib } from '../plan/seed-cib.ts';
import { expand } from '../subjects/expand.ts';
import { complaintsOf, isSound, refusedByPacemaker, traceComplaints, verifyInShell } from './complaints.ts';

const yaml = `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web:
    address: 192.0.2.9/24
properties:
  no-quorum-policy: banana
resources:
  n1:
    agent: ocf:pacemaker:Dummy
    operations:
      monitor:
        - { interval: 10s }
        - { interval: 10s, id: n1-again }
constraints:
  colocation:
    cx: { rsc: n1, with-rsc: web-ip, score: 5 }
`;

const { config } = readConfig(yaml, 'relais.yaml');

if (config === undefined) throw new Error('no config');

const cib = seedCib(wantedConfiguration(config, expand(config)));

const lineOf = (words: string): number => cib.slice(0, cib.indexOf(words)).split('\n').length;

const told = (said: string) => complaintsOf(said, cib, config).map(({ text, place }) => [place?.line, text]);

test('a complaint stands at the line of the object that it names', () => {
  // As Debian 12 and Debian 13 word them.
  expect(
    told(`(is_op_dup) 	error: Operation n1-again is duplicate of n1-monitor-10s (do not use the same twice)
(unpack_operation) 	error: Resetting 'on-fail' for operation 'web-ip_monitor_10000' to 'stop' because fencing is disabled
error: Using default value for cluster option 'no-quorum-policy' because 'banana' is invalid
(main) 	error: CIB did not pass schema validation
crm_verify: Errors found during check: config not valid`),
  ).toEqual([
    [15, 'Operation n1-again is duplicate of n1-monitor-10s (do not use the same twice)'],
    [5, "Resetting 'on-fail' for operation 'web-ip_monitor_10000' to 'stop' because fencing is disabled"],
    [8, "Using default value for cluster option 'no-quorum-policy' because 'banana' is invalid"],
  ]);
});

test('a complaint about a line of the CIB stands at the line of the file behind it', () => {
  const at = lineOf('<rsc_colocation');
  const said = `/run/relais.abc/cib.xml:${at}: element rsc_colocation: validity error : IDREF attribute rsc references an unknown ID "n1"`;
  const inner = `cib.xml:${lineOf('n1-again')}: element op: Relax-NG validity error : Invalid attribute x for element op`;
  expect(told(`${said}\n${said}\n${inner}`)).toEqual([
    [
      18,
      `line ${at} of the CIB: element rsc_colocation: validity error : IDREF attribute rsc references an unknown ID "n1"`,
    ],
    [15, expect.stringContaining('Invalid attribute x')],
  ]);
});

test('a reference to nothing stands at the line of the object that makes it, whether or not the tool says where', () => {
  const broken = cib.replace('with-rsc="web-ip"', 'with-rsc="nobody"');
  const said = 'IDREF attribute with-rsc references an unknown ID "nobody"\n\n';
  expect(complaintsOf(said, broken, config).map(({ place }) => place?.line)).toEqual([18]);
});

test('what nobody asked for in the file has no line, and is told all the same', () => {
  const complaints = complaintsOf('error: Ignoring constraint theirs', cib, config);
  expect(complaints).toEqual([{ text: 'Ignoring constraint theirs' }]);
  expect(
    refusedByPacemaker('one', complaints, {
      code: 'plan/refused-by-pacemaker',
      changed: 'Nothing.',
      origin: config.place,
    }),
  ).toMatchObject({
    place: { line: 1 },
    detail: 'Ignoring constraint theirs',
    remedy: 'To find the object, type on that node: crm_verify --live-check -V. Nothing.',
  });
});

const { config: tracedConfig } = readConfig(
  `cluster: c
nodes: { one: 192.0.2.1 }
fencing: none
resources:
  good: { agent: ocf:pacemaker:Dummy }
  other:
    agent: systemd:x
`,
  'relais.yaml',
);

if (tracedConfig === undefined) throw new Error('no config');

const tracedCib = seedCib(wantedConfiguration(tracedConfig, expand(tracedConfig)));

/** Of resources, primitives of OCF agents alone. */
const schema = `<element name="cib" xmlns="http://relaxng.org/ns/structure/1.0">
  <zeroOrMore><attribute><anyName/></attribute></zeroOrMore>
  <element name="configuration"><grammar><start><group>
    <ref name="any"/><ref name="any"/>
    <element name="resources"><zeroOrMore><element name="primitive">
      <attribute name="id"/><attribute name="class"><value>ocf</value></attribute><attribute name="provider"/><attribute name="type"/>
    </element></zeroOrMore></element>
    <zeroOrMore><ref name="any"/></zeroOrMore>
  </group></start><define name="any"><element><anyName/>
    <zeroOrMore><choice><attribute><anyName/></attribute><ref name="any"/></choice></zeroOrMore>
  </element></define></grammar></element>
</element>`;

const answer = (stdout: string, exitCode = 0): CommandResult => ({ exitCode, stdout, stderr: '', elapsedMs: 1 });

const host = (stdout: string) =>
  recordedHost('one', [{ asked: commandKey(schemaFiles.ask), exitCode: 0, stdout, stderr: '' }]);

/** As Pacemaker 3.0.0 says it. */
const vague = answer('Element primitive failed to validate content\n\nerror: CIB did not pass schema validation', 78);

test('a complaint without a line is traced with the node’s own schemas', async () => {
  const traced = await traceComplaints(
    vague,
    tracedCib,
    tracedConfig,
    host(`=== relais: pacemaker-3.9.rng\n${schema}\n`),
  );
  expect(traced.map(({ place }) => place?.line)).toContain(6);
  expect(traced.every(({ place }) => place !== undefined)).toBe(true);
});

test('where the node has no schemas, or what is none, the complaint is told as it came', async () => {
  for (const files of ['', '=== relais: pacemaker-3.9.rng\n<oops', '=== relais: pacemaker-3.8.rng\n<start/>'])
    expect(await traceComplaints(vague, tracedCib, tracedConfig, host(files))).toEqual([
      { text: 'Element primitive failed to validate content' },
    ]);
});

test('a complaint that names what the file has needs no schema', async () => {
  const named = answer('error: Ignoring other because of its class', 78);
  expect((await traceComplaints(named, tracedCib, tracedConfig, recordedHost('one', [])))[0]?.place?.line).toBe(6);
});

/** What crm_verify --verbose ends with, on Debian 12 and 13. */
const ends = [
  ['', 0, true],
  ['crm_verify: Warnings found during check: config may not be valid', 78, true],
  ['warning: Node one is unclean but cannot be fenced\nConfiguration invalid (with warnings)', 78, true],
  ['crm_verify: Errors found during check: config not valid', 78, false],
  ['error: CIB did not pass schema validation\nConfiguration invalid (with errors)', 78, false],
  ['sh: crm_verify: not found', 127, false],
] as const;

it.each(ends)('what Pacemaker only warns of is sound: %j, %i', (stderr, exitCode, sound) => {
  expect(isSound({ exitCode, stdout: '', stderr, elapsedMs: 0 })).toBe(sound);
  const script = `work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
    said=$1; crm_verify() { printf '%s\\n' "$said" >&2; return ${exitCode}; }
    ${verifyInShell} && echo sound || echo refused`;
  expect(execFileSync('sh', ['-c', script, 'sh', stderr], { encoding: 'utf8' }).trim()).toBe(
    sound ? 'sound' : 'refused',
  );
});
