import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { runs } from '../../test/fuzz/runs.ts';
import { recordedHost } from '../../test/support/recorded-host.ts';
import { readConfig } from '../config/read-config.ts';
import type { Host } from '../hosts/host.ts';
import { type ActionContext, reportTo } from './action-context.ts';
import { hideSecretsIn, makeReport, writeReport } from './report.ts';

/** Every canary is a secret of another kind, at a place where one is found. */
const file = `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing:
  n1: { ipmi: 192.0.2.31, username: ha, password: "canary of two words" }
  n2: { ipmi: 192.0.2.32, username: ha, password: { file: ./bmc } }
notify:
  - ntfy: https://ntfy.example.org/canary-topic
  - { slack: "https://hooks.slack.example.org/services/T0/B0/canary" }
  - mattermost: https://chat.example.org/hooks/canary
  - webhook: https://alarm.example.org/new?key=canary
services: { web: { address: 192.0.2.20/24 } }
`;

const cib = `<cib><configuration><crm_config/><nodes/><constraints/><resources>
<primitive id="f" class="stonith" type="fence_apc_snmp"><instance_attributes id="f-i">
<nvpair id="f-c" name="community" value="canary-community"/><nvpair id="f-p" name="snmp_priv_passwd" value="canary &amp; more"/>
</instance_attributes></primitive></resources>
<alerts><alert id="a" path="/usr/local/bin/tell"><recipient id="r" value="https://hooks.example.org/canary-recipient"/></alert></alerts>
</configuration><status/></cib>`;

const answers: Readonly<Record<string, string>> = {
  journalctl: `n1 fenced: fence_ipmilan --username=ha --password=canary --ip=192.0.2.31
n1 fenced: community is canary-community, and the answer to canary & more
n1 tell: bmc-canary was refused; posted to https://ntfy.example.org/canary-topic
n1 tell: curl -H "Authorization: Bearer canary.0123456789" https://alarm.example.org/canary`,
  systemctl: '  ├─812 fence_apc -a 192.0.2.33 -l ha -p canary -o monitor',
  cat: 'totem {\n  version: 2\n  key: canary\n  token: 1000\n}\n',
};

it('shows no secret, wherever it stands, and what is none', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-report-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'relais.yaml'), file);
  writeFileSync(path.join(folder, 'bmc'), 'bmc-canary\n');
  const { config, diagnostics } = readConfig(file, path.join(folder, 'relais.yaml'));
  if (config === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  const startHost = (name: string): { host: Host; ready: Promise<void> } => {
    const host = recordedHost(name, []);
    const nothing = { exitCode: 1, stdout: '', stderr: '', elapsedMs: 1 };
    host.ask = async (commands) => commands.map(() => nothing);
    host.run = async ({ argv }) => {
      const stdout = answers[argv[0] ?? ''] ?? (argv.join(' ').includes('cib') ? `cib 0\n${cib}` : '');
      return { ...nothing, exitCode: 0, stdout };
    };
    return { host, ready: Promise.resolve() };
  };
  const context: ActionContext = {
    ...reportTo(),
    cwd: folder,
    env: {},
    signal: new AbortController().signal,
    startHost,
  };
  const archive = Buffer.from(await makeReport(config, context)).toString();
  expect(archive.match(/.*canary.*/g)).toBeNull();
  // Nor how long it is.
  expect(archive).not.toContain('****');
  for (const text of ['two words', 'more"', 'T0/B0']) expect(archive).not.toContain(text);
  for (const text of ['token: 1000', 'username: ha', '-l ha', 'fence_apc_snmp', 'https://alarm.example.org/***']) {
    expect(archive).toContain(text);
  }
});

it('leaves no word of a secret that is known by its name alone, whatever its characters', async () => {
  const words = fc
    .array(fc.string({ unit: fc.constantFrom(...'abcXYZ019!$%&()*+-./:;<=>?@^_|~'), minLength: 4, maxLength: 12 }), {
      minLength: 1,
      maxLength: 3,
    })
    .map((all) => all.map((word) => `Q${word}Q`));
  const places: readonly ((secret: string) => string)[] = [
    (secret) => `fencing:\n  n1: { ipmi: 192.0.2.31, password: "${secret}" }\n`,
    (secret) => `    api_key: "${secret}"\n    ip: 192.0.2.1`,
    (secret) => `primitive f stonith:fence_x params passwd="${secret}" ip=192.0.2.1`,
    (secret) => `fence_ipmilan --password "${secret}" --ip 192.0.2.1`,
    (secret) => `{"community":"${secret}","ip":"192.0.2.1"}`,
  ];
  await fc.assert(
    fc.property(words, fc.constantFrom(...places), (parts, place) => {
      const shown = hideSecretsIn(place(parts.join(' ')), []);
      expect(parts.filter((part) => shown.includes(part))).toEqual([]);
    }),
    { numRuns: runs(200), seed: 24 },
  );
});

it('hides all fields of a login for a provider', () => {
  const text =
    'ovh: { application_key: canary1, application_secret: "canary2", consumer_key: \'canary3\', region: eu }\n{"access_key":"canary4","secret_key":"canary5"}';
  const shown = hideSecretsIn(text, []);
  expect(shown).not.toContain('canary');
  expect(shown).toContain('region: eu');
});

it('keeps the addresses of pages that are none of a secret', () => {
  const text =
    'statusurl="http://127.0.0.1/server-status" proxy: http://localhost:3000/health see https://example.org/ for more';
  expect(hideSecretsIn(text, [])).toBe(text);
});

it('is written over an earlier report, and over no other file', async () => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'relais-report-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(path.join(cwd, 'relais.yaml'), file);
  const archive = Buffer.from('relais-report/about.json');
  expect(await writeReport('relais.yaml', archive, { cwd })).toMatchObject({ code: 'report/file-there' });
  expect(readFileSync(path.join(cwd, 'relais.yaml'), 'utf8')).toBe(file);
  for (const _ of ['new', 'again']) expect(await writeReport('r.tar', archive, { cwd })).toBeUndefined();
});
