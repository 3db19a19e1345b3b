/** The program that has certificates fetched, against an ACME authority that refuses names; uacme and curl are scripts here. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test as anyTest, expect, onTestFinished } from 'vitest';
import { configuredKinds } from '../service-kinds.ts';
import { acmeHookText, certificatesProgram, makeAcmeAccount } from './program.ts';

/** Each starts some hundred programs: minutes where others have the processors. */
const test = (name: string, run: () => void): void => anyTest(name, { timeout: 180_000 }, run);

/**
 * An authority: `refused` has the names that it can't validate, one a line; `no-token` how many challenges without a token it offers first;
 * `paused` has names with a rate limit; with `keeps`, uacme finds its certificate good;
 * `unknown` is there while it knows no account; `asked` gets a line for each order.
 */
const uacme = `cd "$WORLD" || exit 2
while [ "$1" != issue ] && [ "$1" != new ]; do case $1 in -c) acme=$2 ;; -h) hook=$2 ;; esac; shift; done
if [ "$1" = new ]; then rm -f unknown; echo new >>asked; exit 0; fi
shift
[ ! -e limit ] || { echo "$*" >>asked; printf 'uacme: the server reported the following error:\\n%s\\n' "$(cat limit)" >&2; exit 2; }
[ ! -e unknown ] || { echo "uacme: no account associated with key.pem found" >&2; exit 2; }
[ ! -e keeps ] || [ ! -e "$acme/$1/cert.pem" ] || exit 1
echo "$*" >>asked
for name; do
  ! grep -sqx "$name" paused || { printf 'uacme: the server reported the following error:\\nrateLimited: Your account is temporarily prevented from requesting certificates for %s and possibly others.\\n' "$name" >&2; exit 2; }
done
left=$(cat no-token 2>/dev/null || echo 0)
[ "$left" = 0 ] || { echo $((left - 1)) >no-token; echo "uacme: failed to parse challenge" >&2; exit 2; }
for name; do
  case $name in *.invalid)
    printf 'uacme: the server reported the following error:\\n{\\n    "detail": "Cannot issue for \\\\"%s\\\\"",\\n}\\n' "$name" >&2; exit 2 ;;
  esac
  "$hook" begin dns-01 "$name" && exit 3
  "$hook" begin http-01 "$name" || exit 3
  grep -qx "$name" refused || continue
  printf 'uacme: the server reported the following error:\\n{\\n    "detail": "no answer from %s",\\n}\\n' "$name" >&2
  "$hook" failed http-01 "$name"
  exit 2
done
mkdir -p "$acme/$1" "$acme/private/$1"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$acme/private/$1/key.pem" -out "$acme/$1/cert.pem" -days 90 \\
  -subj "/CN=$1" -addext "subjectAltName=$(printf 'DNS:%s,' "$@" | sed 's/,$//')" -CA ca.pem -CAkey ca.key 2>/dev/null`;

/** Asks a name's own page; `leads-here` has those that the cluster answers. */
const curl = `for url; do :; done
name=\${url#http://}; name=\${name%%/*}
! grep -qx "$name" "$WORLD/leads-here" || printf 'relais.%s' "$(sed -n 's/.*\\$1\\.\\([A-Za-z0-9_-]*\\)".*/\\1/p' "$WORLD/nginx/relais/acme.conf")"`;

const makeNode = () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-tls-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const at = (file: string): string => path.join(folder, file);
  for (const each of ['bin', 'lib', 'nginx/relais']) mkdirSync(at(each), { recursive: true });
  const write = (file: string, ...lines: readonly string[]): void =>
    writeFileSync(at(file), lines.map((line) => `${line}\n`).join(''));
  const tool = (file: string, text: string): void => {
    write(file, '#!/bin/sh', text);
    chmodSync(at(file), 0o755);
  };
  const local = (text: string): string =>
    text
      .replaceAll('/var/lib/relais', at('lib'))
      .replaceAll('/usr/local/lib/relais', at('bin'))
      .replaceAll('/etc/relais', folder)
      .replaceAll('/etc/nginx', at('nginx'))
      .replaceAll('/etc/*', at('none'))
      .replace('/run/relais.', at('scratch.'));
  tool('bin/uacme', uacme);
  tool('bin/curl', curl);
  tool('bin/sleep', ':');
  tool('bin/systemctl', `[ "$1" != reload ] || echo >>${at('reloads')}`);
  tool('bin/acme-http', acmeHookText);
  write('refused');
  write('leads-here');
  const env = { PATH: `${at('bin')}:${process.env.PATH}`, WORLD: folder };
  execFileSync('sh', ['-c', makeAcmeAccount, 'sh', at('lib/acme'), 'letsencrypt'], { env });
  const newCa =
    '-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.pem -subj /CN=authority';
  execFileSync('openssl', ['req', ...newCa.split(' ')], { cwd: folder, stdio: 'ignore' });
  const pem = at('nginx/relais/web.pem');
  /** @param by the timer, or an admin who wants an answer */
  const renew = (names: readonly string[], by: 'timer' | 'admin' = 'timer', directory = '') => {
    for (const each of ['asked', 'reloads']) rmSync(at(each), { force: true });
    const wanted = names.map((name) => `DNS:${name}`).join(',');
    write(
      'certificates.sh',
      `server=nginx issuer=auto pem=${pem} unit=nginx.service directory=${directory} names=${wanted}`,
    );
    const program = local(certificatesProgram(configuredKinds));
    const { stderr, status } = spawnSync('sh', ['-c', program, 'relais', 'renew'], {
      encoding: 'utf8',
      env: { ...env, ...(by === 'timer' && { TRIGGER_UNIT: 'relais-certificates.timer' }) },
    });
    const shown = execFileSync('openssl', ['x509', '-in', pem, '-noout', '-issuer', '-ext', 'subjectAltName'], {
      encoding: 'utf8',
    });
    return {
      status,
      stderr,
      certificate: shown.includes('CN = authority')
        ? [...shown.matchAll(/DNS:([\w.]+)/g)].map(([, name]) => name)
        : 'own',
      reloads: existsSync(at('reloads')) ? readFileSync(at('reloads'), 'utf8').length : 0,
      orders: existsSync(at('asked')) ? readFileSync(at('asked'), 'utf8').trimEnd().split('\n') : [],
    };
  };
  /** Moves the clock of the program, which the authority does not share. */
  const passDays = (days: number): void =>
    tool('bin/date', `[ "$*" != +%s ] || set -- -d '${days} days' +%s\nexec /bin/date "$@"`);
  return { renew, write, passDays };
};

const five = ['a.org', 'b.org', 'c.org', 'd.org', 'e.org'];
const withoutC = ['a.org', 'b.org', 'd.org', 'e.org'];

test('one name that does not lead here leaves the others their certificate, and gets its own within the hour that it does', () => {
  const { renew, write } = makeNode();
  write('refused', 'c.org');
  const first = renew(five);
  expect(first.certificate).toEqual(withoutC);
  expect(first.stderr).toBe('relais: the ACME authority refuses c.org: no answer from c.org\n');
  expect(first.status).toBe(1);
  // The authority would pause a name that fails every hour.
  expect(renew(five)).toMatchObject({ certificate: withoutC, orders: [withoutC.join(' ')], status: 0 });
  expect(renew(five, 'admin').orders).toEqual([five.join(' '), withoutC.join(' ')]);
  write('refused');
  write('leads-here', 'c.org');
  expect(renew(five)).toMatchObject({ certificate: five, orders: [five.join(' ')], status: 0, stderr: '' });
});

test('a refused name stays in a certificate that is valid for weeks, and is requested again before it would go', () => {
  const { renew, write, passDays } = makeNode();
  const two = ['a.org', 'c.org'];
  renew(two);
  passDays(84);
  write('refused', 'c.org');
  for (let turn = 0; turn < 8; turn += 1) expect(renew(two, 'admin').certificate).toEqual(two);
  expect(renew(two)).toMatchObject({ certificate: two, orders: [] });
  // Its pause of four days has not ended.
  passDays(86);
  write('refused');
  expect(renew(two)).toMatchObject({ certificate: two, orders: [two.join(' ')], status: 0 });
});

test('in the last days of a certificate, a name stays in it until it was refused five times in a row', () => {
  const { renew, write, passDays } = makeNode();
  const two = ['a.org', 'c.org'];
  passDays(86);
  expect(renew(two).certificate).toEqual(two);
  write('refused', 'c.org');
  expect(renew(two, 'admin').certificate).toEqual(two);
  write('refused');
  expect(renew(two, 'admin').status).toBe(0);
  write('refused', 'c.org');
  for (const _ of [1, 2, 3, 4]) expect(renew(two, 'admin').certificate).toEqual(two);
  expect(renew(two, 'admin').certificate).toEqual(['a.org']);
});

test('a name for which the authority signs never is left out of the order', () => {
  expect(makeNode().renew(['a.org', 'b.invalid'])).toMatchObject({
    certificate: ['a.org'],
    stderr: expect.stringContaining('refuses b.invalid: Cannot issue for'),
  });
});

test('challenges without a token, which uacme stumbles over, are asked past', () => {
  const { renew, write } = makeNode();
  write('no-token', '9');
  expect(renew(five)).toMatchObject({ certificate: five, status: 0 });
});

test('the server reads a new answer before the authority asks', () => {
  const { renew, write } = makeNode();
  // Once for the answer, once for the certificate: this authority gives a new one each time.
  expect(renew(['a.org']).reloads).toBe(2);
  expect(renew(['a.org']).reloads).toBe(1);
  // As an earlier version of relais has left it.
  write('nginx/relais/acme.conf', 'location = /old { }');
  expect(renew(['a.org'])).toMatchObject({ reloads: 2, status: 0 });
});

test('an authority that was set up again gets the account again', () => {
  const { renew, write } = makeNode();
  expect(renew(['a.org']).certificate).toEqual(['a.org']);
  write('unknown');
  expect(renew(five)).toMatchObject({ certificate: five, orders: ['new', five.join(' ')], status: 0 });
});

test('a limit of the authority is about no name: the certificate stays, and it is asked again at the time that it says', () => {
  const { renew, write } = makeNode();
  renew(['shop.example.org', 'example.org']);
  const until = new Date(Date.now() + 3_600_000).toISOString().replace('T', ' ').slice(0, 19);
  write(
    'limit',
    '{',
    '    "type": "urn:ietf:params:acme:error:rateLimited",',
    `    "detail": "too many certificates (50) already issued for \\"example.org\\" in the last 168h0m0s, retry after ${until} UTC: see the documentation",`,
    '}',
  );
  const names = ['new.example.org', 'shop.example.org', 'example.org'];
  for (let turn = 0; turn < 6; turn += 1) {
    const { certificate, stderr } = renew(names, turn === 0 ? 'timer' : 'admin');
    expect([certificate, stderr]).toEqual([
      ['shop.example.org', 'example.org'],
      expect.not.stringContaining('refuses'),
    ]);
  }
  expect(renew(names).orders).toEqual([]);
  write('limit');
});

test('a name that the authority has paused does not keep the others from their certificate', () => {
  const { renew, write } = makeNode();
  write('paused', 'c.org');
  expect(renew(five).certificate).toEqual(withoutC);
});

test('another authority is asked at once, though the certificate is still good', () => {
  const { renew, write } = makeNode();
  write('keeps');
  const ordersAt = (directory: string) => renew(['a.org'], 'timer', directory).orders.filter((one) => one !== 'new');
  const staging = 'https://staging.test/directory';
  expect([staging, staging, '', ''].map(ordersAt)).toEqual([['a.org'], [], ['a.org'], []]);
});
