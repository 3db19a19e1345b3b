/** The hosts of a soak, and the cluster on them: two nodes, usually with a BMC each, an arbiter, a site, and a program behind it. */
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ClusterConfig } from '../../src/config/cluster-config.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { findLab } from '../../src/extras/lab/find-lab.ts';
import { clusterPackages, type Lab } from '../../src/extras/lab/lab.ts';
import { runOn, sshOfLab, withLabLogin } from '../../src/extras/lab/log-in.ts';
import { raiseLab } from '../../src/extras/lab/raise-lab.ts';
import type { Host } from '../../src/hosts/host.ts';
import { openSshHost } from '../../src/hosts/ssh.ts';
import { type Probe, syncedFolder } from '../../test/support/probes/probe.ts';
import { databaseName } from '../../test/support/probes/tables.ts';
import type { SoakDatabase } from './databases.ts';

export const nodes = ['na', 'nb'] as const;
export type Node = (typeof nodes)[number];
export const arbiter = 'arbiter';

export const siteName = 'inform.test';
export const programName = 'app.test';
/** It has the pages of the probes. */
export const probesName = 'probes.test';

export interface Place {
  readonly lab: Lab;
  /** Where its relais.yaml is. */
  readonly folder: string;
  /** Absent where the site has none. */
  readonly database?: SoakDatabase | undefined;
  readonly fencing: 'bmc' | 'none';
  /** For data in the copied folder. Empty where the site has none. */
  readonly fileProbes: readonly Probe[];
  readonly config: ClusterConfig;
  /** The service's address. */
  readonly ip: string;
  /** From which the visitors come. */
  readonly client: Host;
  readonly signal: AbortSignal;
}

export interface Ended {
  readonly exitCode: number;
  /** Both streams. */
  readonly said: string;
  readonly stdout: string;
  readonly elapsedMs: number;
}

type Stored = Pick<Place, 'database' | 'fileProbes' | 'fencing'>;

export const probesOf = ({ database, fileProbes }: Stored): readonly Probe[] => [
  ...(database === undefined ? [] : [database.rows]),
  ...fileProbes,
];

/** What stands already is left standing. @param say hears what is under way */
export const setUpPlace = async (
  name: string,
  folder: string,
  stored: Stored,
  say: (text: string) => void,
  signal: AbortSignal,
): Promise<Place> => {
  say('raising the hosts');
  const hosts = [...nodes, arbiter].map((host) => ({ name: host }));
  const packages = stored.database?.packages ?? clusterPackages;
  const plan = { name, debian: '13', hosts, services: [{ name: 'web' }], packages } as const;
  await raiseLab(plan, undefined, signal);
  mkdirSync(folder, { recursive: true });
  // A BMC gives its host the power by the program that started it: that has to be relais itself.
  const boards = await runRelais({ folder }, ['lab', 'bmc', '--name', name], 120_000);
  if (boards.exitCode !== 0) throw new Error(`The hosts have no BMCs:\n${boards.said}`);
  const lab = await findLab(name);
  const ip = lab.services[0]?.address.split('/')[0] ?? '';
  writeProject(folder, lab, stored);
  const text = readFileSync(path.join(folder, 'relais.yaml'), 'utf8');
  const { config } = readConfig(text, path.join(folder, 'relais.yaml'));
  if (config === undefined) throw new Error('The file of the soak has faults: relais check says which.');
  const client = await openSshHost(lab.client.name, sshOfLab(lab, lab.client.name), { signal });
  const place = { lab, folder, ...stored, config: withLabLogin(config, [lab]), ip, client, signal };
  say('applying the file');
  const applied = await runRelais(place, ['apply', '--yes', '--output', 'plain'], 1_800_000);
  if (applied.exitCode !== 0) throw new Error(`The first apply failed:\n${applied.said.slice(-2000)}`);
  return place;
};

const writeProject = (folder: string, lab: Lab, stored: Stored): void => {
  const { database, fileProbes, fencing } = stored;
  const probes = probesOf(stored);
  const put = (file: string, text: string): void => {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  };
  const address = (name: string): string => lab.hosts.find((host) => host.name === name)?.address ?? '';
  const device = (name: string): string => {
    const bmc = lab.bmcs?.find(({ host }) => host === name);
    put(`${name}-password`, `${bmc?.password}\n`);
    return `{ ipmi: ${bmc?.ip}, ipport: ${bmc?.port ?? 623}, username: ${bmc?.username}, password: { file: ./${name}-password }, cipher: 3 }`;
  };
  const packages = probes.flatMap((probe) => probe.packages);
  const lines = {
    database: database ? `    database: { engine: ${database.engine}, names: [${databaseName}] }\n` : '',
    sync: fileProbes.length > 0 ? `    sync: [${syncedFolder}]\n` : '',
    packages: packages.length > 0 ? `      packages: [${packages.join(', ')}]\n` : '',
    sites: probes.length > 0 ? `        ${probesName}: { root: ./probes, php: yes, user: www-data }\n` : '',
  };
  put(
    'relais.yaml',
    `cluster: soak
nodes:
${nodes.map((name) => `  ${name}: ${address(name)}`).join('\n')}
arbiter: ${address(arbiter)}
fencing:${fencing === 'none' ? ' none' : nodes.map((name) => `\n  ${name}: ${device(name)}`).join('')}
failover: balanced
notify: [{ command: /bin/true }]
accept: [asynchronous-files:web]
services:
  web:
    address: ${lab.services[0]?.address}
${lines.database}${lines.sync}    apache:
${lines.packages}      sites:
        ${siteName}: { root: ./site }
        ${programName}: { proxy: "http://127.0.0.1:3000" }
${lines.sites}  app:
    unit: { name: app, file: ./app.service, folder: ./app, packages: [python3] }
    expect: http://127.0.0.1:3000/health
`,
  );
  put('site/index.html', '<!doctype html><title>soak</title><p>It is here.</p>\n');
  put('site/version.txt', 'v1\n');
  put('probes/index.html', 'probes\n');
  for (const [file, text] of probes.flatMap(({ pages }) => Object.entries(pages))) put(`probes/${file}`, text);
  put('app.service', service);
  put('app/server.py', program);
};

const service = `[Unit]
Description=A small program

[Service]
ExecStart=/usr/bin/python3 -u /srv/relais/app/current/server.py
DynamicUser=yes
`;

const program = `import http.server, socket
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = (socket.gethostname() + '\\n').encode()
        self.send_response(200); self.send_header('content-length', str(len(body))); self.end_headers(); self.wfile.write(body)
    def log_message(self, *words): pass
http.server.ThreadingHTTPServer(('127.0.0.1', 3000), Handler).serve_forever()
`;

/** As an admin would, in a process of its own that is ended after the limit. @param signal absent for what an interrupted run still has to do */
export const runRelais = (
  { folder, signal }: Pick<Place, 'folder'> & Partial<Pick<Place, 'signal'>>,
  words: readonly string[],
  limitMs: number,
): Promise<Ended> =>
  new Promise((resolve, reject) => {
    const began = performance.now();
    const child = spawn(path.join(import.meta.dirname, '../../bin/relais'), words, {
      cwd: folder,
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: limitMs,
      ...(signal === undefined ? {} : { signal }),
      env: { ...process.env, NO_COLOR: '1' },
    });
    let [stdout, said] = ['', ''];
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString();
      said += chunk.toString();
    });
    child.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()));
    child.on('error', reject);
    child.on('close', (code) => resolve({ exitCode: code ?? 124, said, stdout, elapsedMs: performance.now() - began }));
  });

/** As root, past the network. @throws Error where it fails */
export const inside = async ({ lab }: Pick<Place, 'lab'>, node: string, text: string): Promise<string> => {
  const { exitCode, stdout, stderr } = await runOn(lab, node, ['sh', '-c', text], { timeoutMs: 60_000 });
  if (exitCode !== 0) throw new Error(`On ${node}: ${stderr.trim() || `exit code ${exitCode}`}`);
  return stdout;
};
