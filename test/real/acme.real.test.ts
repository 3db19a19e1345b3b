/** `tls: auto` with an ACME authority of one's own (pebble, on the lab's client): fetched through the address by either node, renewed unnoticed. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import path from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { patiently } from './admin.ts';
import { dateBack, raisePebble } from './pebble.ts';
import { type Ended, runRelais } from './run-relais.ts';
import { huntHere, huntOn } from './secret-hunt.ts';
import { type Project, serverName, twoNodes } from './two-nodes.ts';

const impossible = await realHostsImpossible();
const nodes = ['one', 'two'] as const;

interface Visit {
  readonly status: number;
  readonly bytes: number;
  readonly serial: string;
}

describe.skipIf(impossible !== undefined)('certificates of an ACME authority', () => {
  const { lab } = labForTests({ name: 'acme', nodes, hosts: 'furnished' });
  const sinceS = Math.floor(Date.now() / 1000) - 1;
  const outputs: Ended[] = [];
  let project: Project;
  let root: string;
  let signer: string;

  const on = async (host: string, ...argv: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, argv, { timeoutMs: 300_000 });
    expect(exitCode, `${argv.join(' ')}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  const relais = async (...words: readonly string[]): Promise<Ended> => {
    const ended = await runRelais(project.folder, words);
    outputs.push(ended);
    return ended;
  };
  const status = async (): Promise<ClusterStatus> =>
    JSON.parse((await relais('status', '--output', 'json')).stdout) as ClusterStatus;
  const holder = async (): Promise<(typeof nodes)[number]> => {
    const name = (await status()).services[0]?.carriers[0];
    return name === 'two' ? 'two' : 'one';
  };

  /** Trusts nobody but pebble. @param during is waited for between the first bytes and the rest. */
  const visit = (page: string, during = async (): Promise<void> => {}): Promise<Visit> =>
    new Promise((resolve, reject) => {
      const { ip: host } = project;
      const request = get(
        {
          host,
          path: page,
          servername: serverName,
          headers: { host: serverName },
          ca: root,
          agent: false,
          timeout: 10_000,
        },
        (response) => {
          const serial = (response.socket as TLSSocket).getPeerCertificate().serialNumber;
          let bytes = 0;
          response.once('data', (chunk: Buffer) => {
            response.pause();
            bytes += chunk.length;
            during().then(() => {
              response.on('data', (more: Buffer) => (bytes += more.length));
              response.resume();
            }, reject);
          });
          response.on('end', () => resolve({ status: response.statusCode ?? 0, bytes, serial }));
          response.on('error', reject);
        },
      );
      request.on('error', reject);
    });

  /** Fifty a second, and one with a long download, from before `work` until after it. @returns those who were not served */
  const unserved = async (
    work: () => Promise<void>,
  ): Promise<{ readonly visits: number; readonly failures: readonly unknown[] }> => {
    const visits: Promise<unknown>[] = [];
    const timer = setInterval(() => {
      visits.push(visit('/').then(({ status: code }) => (code === 200 ? undefined : code), String));
    }, 20);
    try {
      expect(await visit('/long.bin', work)).toMatchObject({ status: 200, bytes: longBytes });
    } finally {
      clearInterval(timer);
    }
    return { visits: visits.length, failures: (await Promise.all(visits)).filter((each) => each !== undefined) };
  };
  /** More than the sockets' buffers take. */
  const longBytes = 24 << 20;

  /** The timer's daily look finds the certificate 80 days old, with 10 to go: the authority's own key has dated it back. */
  const renewOn = async (node: string): Promise<void> => {
    const { exitCode, stderr } = await runOn(
      lab(),
      node,
      ['sh', '-c', dateBack, 'sh', serverName, '/var/lib/relais/acme'],
      { stdin: signer },
    );
    expect(exitCode, stderr).toBe(0);
    await on(node, 'systemctl', 'start', 'relais-certificates.service');
  };
  const servedSerial = async (): Promise<string> => (await visit('/')).serial;

  beforeAll(async () => {
    project = twoNodes(lab());
    const file = path.join(project.folder, 'relais.yaml');
    const { address } = lab().client;
    const pebble = await raisePebble(lab(), project.ip);
    ({ root, signer } = pebble);
    writeFileSync(path.join(project.folder, 'ca.pem'), pebble.ca);
    const tls = `    tls: { issuer: auto, directory: "https://${address}:14000/dir", ca: ./ca.pem }\n    apache:`;
    writeFileSync(
      file,
      readFileSync(file, 'utf8')
        .replace(/ {4}prefer.*\n/, '')
        .replace('    apache:', tls),
    );
    writeFileSync(path.join(project.folder, 'site', 'long.bin'), Buffer.alloc(longBytes, 'relais'));
  });
  afterAll(() => rmSync(project.folder, { recursive: true }));

  it.each(['apache', 'nginx'])('are fetched and renewed by either node behind %s, and nobody notices', async (kind) => {
    const file = path.join(project.folder, 'relais.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^ {4}(apache|nginx):/m, `    ${kind}:`));
    const allowed = kind === 'apache' ? [] : ['--allow', 'stop:apache2'];
    const applied = await relais('apply', '--yes', ...allowed, '--output', 'plain');
    expect(applied.exitCode, applied.stderr).toBe(0);
    // Apache shows a new certificate some moments after it was told to.
    const seen = await vi.waitFor(async () => {
      const { verdict, nodes: now, findings } = await status();
      expect([verdict, findings.map(({ message }) => message)], applied.stderr).toEqual(['green', []]);
      return now;
    }, patiently(30_000));
    for (const { certificates } of seen) {
      expect(certificates).toMatchObject([{ site: serverName, issuer: expect.stringMatching(/^Pebble/) }]);
      expect(certificates[0]?.daysLeft).toBeGreaterThan(30);
    }

    for (const _ of nodes) {
      const [node, before] = [await holder(), await servedSerial()];
      const other = node === 'one' ? 'two' : 'one';
      const { visits, failures } = await unserved(async () => {
        await renewOn(node);
        await renewOn(other);
        await vi.waitFor(async () => expect(await servedSerial()).not.toBe(before), { timeout: 30_000 });
      });
      process.stderr.write(`${kind}, address on ${node}: both renewed, ${visits} visits, ${failures.length} failed\n`);
      expect(failures).toEqual([]);
      const moved = await relais('move', 'web', '--yes');
      expect(moved.exitCode, moved.stderr).toBe(0);
      expect(await holder()).toBe(other);
    }
  });

  it('come for four of five names, a site with its own configuration among them; the fifth follows once it leads here', async () => {
    const away = 'away.test';
    const dns = (what: string, more: object): Promise<string> =>
      on('client', 'curl', '-sSf', '--data', JSON.stringify({ host: away, ...more }), `http://127.0.0.1:8055/${what}`);
    await dns('add-a', { addresses: [lab().client.address] });
    const own = 'own.test';
    // As people have it: all of http is redirected before any location is looked at.
    writeFileSync(
      path.join(project.folder, 'own.conf'),
      `server {\n  listen 80;\n  server_name ${own};\n  return 301 https://${serverName}/;\n}\n`,
    );
    const file = path.join(project.folder, 'relais.yaml');
    const site = `        ${serverName}: { root: ./site, aliases: [a.test, b.test] }`;
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replace(
        / {8}inform\.test:.*/,
        `${site}\n        ${away}: { root: ./site }\n        ${own}: { conf: ./own.conf }`,
      ),
    );
    const applied = await relais('apply', '--yes', '--output', 'plain');
    expect(applied.exitCode, applied.stderr).toBe(0);
    expect(applied.stderr).toContain(`refuses ${away}`);
    const names = (): Promise<string[]> =>
      new Promise((resolve, reject) => {
        get(
          { host: project.ip, servername: serverName, headers: { host: serverName }, ca: root, agent: false },
          (response) => {
            response.resume();
            const { subjectaltname = '' } = (response.socket as TLSSocket).getPeerCertificate();
            resolve(subjectaltname.replaceAll('DNS:', '').split(', ').toSorted());
          },
        ).on('error', reject);
      });
    const four = ['a.test', 'b.test', serverName, own].toSorted();
    await vi.waitFor(async () => expect(await names()).toEqual(four), { timeout: 30_000 });
    // One for both nodes, once the other one shows the new certificate, too.
    const found = async (): Promise<readonly string[]> => (await status()).findings.map(({ code }) => code);
    await vi.waitFor(async () => expect(await found()).toEqual(['status/certificate-lacks-name']), patiently(60_000));
    // The timer leaves the name alone until it leads here.
    await dns('clear-a', {});
    for (const node of nodes) await on(node, 'systemctl', 'start', 'relais-certificates.service');
    await vi.waitFor(async () => expect(await names()).toEqual([away, ...four].toSorted()), { timeout: 30_000 });
    await vi.waitFor(async () => expect(await found()).toEqual([]), patiently(60_000));
  });

  it('leave their keys where they belong', async () => {
    const keys = (
      await Promise.all(
        nodes.map((node) =>
          on(
            node,
            'sh',
            '-c',
            'cat /etc/*/relais/*.pem /var/lib/relais/acme/private/key.pem | grep -A 2 "BEGIN.*PRIVATE KEY"',
          ),
        ),
      )
    ).flatMap((text) => [...text.matchAll(/-----BEGIN.*\n.*\n(.{40})/g)].map(([, line = '']) => line));
    expect(keys.length).toBeGreaterThanOrEqual(4);
    const said = outputs.map(({ stdout, stderr }) => stdout + stderr).join('\n');
    expect(keys.filter((key) => said.includes(key))).toEqual([]);
    expect(await huntHere([project.folder, '/var/tmp', '/var/log'], keys, sinceS)).toEqual([]);
    for (const node of nodes) {
      const found = await huntOn(lab(), node, keys, sinceS);
      // What an apply replaces is kept for a rollback, for root alone.
      const isOwn =
        /^\/((var\/lib\/relais\/history\/[^/]+\/snapshot\/root\/)?etc\/(apache2|nginx)\/relais\/web|var\/lib\/relais\/acme\/private\/(.*\/)?key)\.pem$/;
      expect(found.filter((each) => !isOwn.test(each.path) || !/^[46]00$/.test(each.mode))).toEqual([]);
    }
  });
});
