/** Certificates that the cluster's own authority signs: the program of a node, and what a plan makes of its answer. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { putProgram } from '../../../test/support/put-program.ts';
import { answerIn } from '../../facts/answer.ts';
import type { ServerCertificateElement } from '../../plan/element.ts';
import { configuredKinds } from '../service-kinds.ts';
import { authorityFolder, certificatesProgram, makeAuthority } from './program.ts';
import { serverCertificateKind } from './server-certificate-kind.ts';

let folder = '';
const at = (name: string): string => path.join(folder, name);

const makeCa = (): void => {
  const permitted = 'permitted;DNS:example.org,permitted;IP:192.0.2.0/255.255.255.0';
  execFileSync('sh', ['-c', makeAuthority, 'relais', at('authority'), permitted, 'c'], { stdio: 'ignore' });
};

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-authority-'));
  for (const name of ['bin', 'etc/nginx/relais']) mkdirSync(at(name), { recursive: true });
  putProgram(at('bin/systemctl'), `#!/bin/sh\necho "$*" >>${at('called')}\n`);
  makeCa();
});
afterEach(() => rmSync(folder, { recursive: true }));

const local = (text: string): string =>
  text
    .replaceAll(authorityFolder, at('authority'))
    .replaceAll('/etc/', `${at('etc')}/`)
    .replace('/run/relais.', at('scratch.'));

const certificate = (names: string, name = 'web'): ServerCertificateElement => {
  const pem = at(`etc/nginx/relais/${name}.pem`);
  return {
    ...{ kind: 'server-certificate', node: 'one', path: pem, program: '', issuer: 'own', of: 'nginx' },
    line: `nginx own ${pem} nginx.service - - 0 ${names}`,
    assignments: `server=nginx issuer=own pem=${pem} unit=nginx.service permitted=0 names=${names}\n`,
    origin: { file: 'relais.yaml', line: 1, column: 1 },
  };
};

const run = (what: 'ensure' | 'renew', { path: pem, assignments }: ServerCertificateElement, days = 90) => {
  mkdirSync(at('etc/relais'), { recursive: true });
  writeFileSync(at('etc/relais/certificates.sh'), assignments);
  const words = [
    '-c',
    local(certificatesProgram(configuredKinds)).replaceAll('-days 90', `-days ${days}`),
    'relais',
    what,
  ];
  const env = { PATH: `${at('bin')}:${process.env.PATH}` };
  const { status, stderr } = spawnSync('sh', words, {
    input: what === 'ensure' ? assignments : '',
    encoding: 'utf8',
    env,
  });
  expect([status, stderr]).toEqual([0, '']);
  return readFileSync(pem, 'utf8');
};

/** Whether a plan finds that certificate as it is to be. */
const isMade = (wanted: ServerCertificateElement): boolean => {
  const query = serverCertificateKind.query(wanted);
  const seen = serverCertificateKind.read(
    answerIn(askHere({ ...query, argv: query.argv.map((word) => word.replace(authorityFolder, at('authority'))) })),
    wanted,
  );
  return serverCertificateKind.change(wanted, seen) === undefined;
};

const verified = (pem: string): boolean =>
  spawnSync('openssl', ['verify', '-CAfile', at('authority/ca.pem'), pem]).status === 0;

it('is made once for its names, and again where there is a new authority', () => {
  const web = certificate('DNS:www.example.org,IP:192.0.2.9');
  expect(isMade(web)).toBe(false);
  const first = run('ensure', web);
  expect([isMade(web), verified(web.path), statSync(web.path).mode & 0o777]).toEqual([true, true, 0o400]);
  const shown = execFileSync('openssl', ['x509', '-in', web.path, '-noout', '-ext', 'subjectAltName,extendedKeyUsage']);
  expect(String(shown)).toMatch(/DNS:www\.example\.org, IP Address:192\.0\.2\.9\n.*Server Auth/s);
  expect(run('ensure', web)).toBe(first);
  expect(isMade(certificate('DNS:other.example.org'))).toBe(false);
  makeCa();
  expect(isMade(web)).toBe(false);
  expect(run('renew', web)).not.toBe(first);
  expect([isMade(web), readFileSync(at('called'), 'utf8')]).toEqual([
    true,
    'is-active --quiet nginx.service\nreload nginx.service\n',
  ]);
});

it('is made again in its last 30 days', () => {
  const web = certificate('DNS:www.example.org');
  const last = run('ensure', web, 29);
  const next = run('renew', web, 31);
  expect(next).not.toBe(last);
  expect(run('renew', web)).toBe(next);
});

it('is trusted for the domains and networks of the sites alone', () => {
  const other = certificate('DNS:www.example.com');
  run('ensure', other);
  expect(verified(other.path)).toBe(false);
});

it('goes with its key once no service uses it', () => {
  run('ensure', certificate('DNS:old.example.org', 'old'));
  run('renew', certificate('DNS:www.example.org'));
  expect(['old.pem', 'old.pem.line', 'web.pem'].filter((name) => existsSync(at(`etc/nginx/relais/${name}`)))).toEqual([
    'web.pem',
  ]);
});
