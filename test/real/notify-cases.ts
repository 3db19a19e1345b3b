/** Whom the cluster tells: of a power cut, a lost arbiter and a certificate near its end one message each, by mail and to a webhook, from whichever node is left. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { adminOf } from './admin.ts';
import { isAll } from './extent.ts';
import { type Project, serverName, twoNodes } from './two-nodes.ts';

const nodes = ['one', 'two'] as const;

/** Perl, on the client: a web server on port 8025 and a mail server on 2525; each message is a line of /root/told: when, by what, its words. */
const receivers = String.raw`use strict; use IO::Socket::INET; use Time::HiRes 'time'; $| = 1;
sub told { my ($by, $words) = @_; $words =~ s/\s+/ /g; open my $to, '>>', '/root/told'; printf $to "%.1f %s %s\n", time, $by, $words }
my $serve = sub { my ($port, $answer) = @_;
  my $at = IO::Socket::INET->new(LocalPort => $port, Listen => 9, ReuseAddr => 1) or die "$port: $!";
  while (1) { my $from = $at->accept or next; $answer->($from); close $from } };
if (!fork) { $serve->(2525, sub { my $from = shift; my $mail;
  print $from "220 client\r\n";
  while (<$from>) {
    if (defined $mail) { if (/^\.\r?$/) { told('mail', $mail); undef $mail; print $from "250 ok\r\n" } else { $mail .= $_ } next }
    if (/^DATA/i) { $mail = ''; print $from "354 go on\r\n" } elsif (/^QUIT/i) { print $from "221 bye\r\n"; last } else { print $from "250 ok\r\n" }
  } }) }
$serve->(8025, sub { my $from = shift; my ($length, $body) = (0, '');
  while (<$from>) { $length = $1 if /^content-length: (\d+)/i; last if /^\r?$/ }
  read $from, $body, $length; told('webhook', $body);
  print $from "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n" });`;

export const notifyCases = (lab: () => Lab): void => {
  let project: Project;
  const { relais } = adminOf(lab, () => project.folder);

  const on = async (host: string, ...argv: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, argv, { timeoutMs: 180_000 });
    expect(exitCode, `${host}: ${argv.join(' ')}: ${stderr}`).toBe(0);
    return stdout;
  };
  const told = async (): Promise<readonly string[]> =>
    (await on('client', 'cat', '/root/told')).split('\n').filter((line) => line !== '');
  const quiet = async (seconds: number): Promise<void> => {
    // Nothing is to come: there is no event to wait for.
    let [count, lastMs] = [-1, 0];
    while (count === -1 || performance.now() - lastMs < seconds * 1000) {
      const now = (await told()).length;
      if (now !== count) [count, lastMs] = [now, performance.now()];
      await new Promise((resolve) => setTimeout(resolve, 2000));
    }
  };
  /** What people hear of it: its words from each of the two, and after how many seconds. */
  const heardOf = async (what: string, happens: () => Promise<unknown>): Promise<readonly string[]> => {
    await on('client', 'sh', '-c', ': >/root/told');
    const began = Date.now() / 1000;
    await happens();
    await vi.waitFor(async () => expect((await told()).length).toBeGreaterThanOrEqual(2), {
      timeout: 90_000,
      interval: 1000,
    });
    await quiet(isAll ? 20 : 10);
    const lines = (await told()).map((line) => line.split(' '));
    for (const [at, by, ...words] of lines)
      process.stderr.write(`${what}: ${by} after ${(Number(at) - began).toFixed(1)} s: ${words.join(' ')}\n`);
    return lines.map(([, by = '', ...words]) => `${by} ${words.join(' ')}`);
  };
  const oneEach = (words: string): readonly unknown[] =>
    ['mail', 'webhook'].map((by) => expect.stringMatching(new RegExp(`^${by} .*${words}`)));

  beforeAll(async () => {
    const { hosts, client } = lab();
    project = twoNodes({ ...lab(), hosts: hosts.filter(({ name }) => name !== 'arbiter') });
    const arbiter = hosts.find(({ name }) => name === 'arbiter')?.address ?? '';
    const day = (days: number): string =>
      `${new Date(Date.now() + days * 86_400_000).toISOString().replaceAll(/[-:T]|\..*/g, '')}Z`;
    await on('client', 'sh', '-c', 'cat >/root/receivers <<"END"\n'.concat(receivers, '\nEND'));
    await on('client', 'systemd-run', '--unit', 'receivers', 'perl', '/root/receivers');
    await on('client', 'sh', '-c', ': >/root/told');
    for (const node of nodes) {
      await on(
        node,
        'sh',
        '-c',
        'apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qqy install msmtp-mta openssl',
      );
      const server = `account default\nhost ${client.address}\nport 2525\nfrom ${node}@example.org\n`;
      await on(node, 'sh', '-c', 'printf %s "$1" >/etc/msmtprc', 'sh', server);
    }
    const certificate = ['-nodes', '-subj', `/CN=${serverName}`, '-addext', `subjectAltName=DNS:${serverName}`];
    const lifetime = ['-not_before', day(-80), '-not_after', day(10)];
    await on(
      'one',
      ...['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-keyout', '/root/key', '-out', '/root/cert'],
      ...certificate,
      ...lifetime,
    );
    for (const file of ['key', 'cert'])
      writeFileSync(path.join(project.folder, file), await on('one', 'cat', `/root/${file}`), { mode: 0o600 });
    const notify = `notify: [{ mail: admin@example.org }, { webhook: "http://${client.address}:8025/" }]`;
    const yaml = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8');
    const secured = yaml.replace('    apache:', '    tls: { cert: ./cert, key: ./key }\n    apache:');
    writeFileSync(path.join(project.folder, 'relais.yaml'), `arbiter: ${arbiter}\n${notify}\n${secured}`);
    await relais('apply', '--yes', '--output', 'plain');
  });
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }));

  it('by every node when it is tried', async () => {
    const lines = (await relais('notify', '--test')).trim().split('\n');
    expect(lines.toSorted()).toEqual(nodes.flatMap((node) => [`${node}: mail: sent`, `${node}: webhook: sent`]));
    await quiet(8);
  });

  it('of a certificate near its end by one node', async () => {
    const look = (): Promise<unknown> =>
      Promise.all(nodes.map((node) => on(node, 'systemctl', 'start', 'relais-notify-certificates.service')));
    const heard = await heardOf('certificate', look);
    expect(heard.toSorted()).toEqual(oneEach(`certificate of ${serverName} ends in 9 days`));
    await look();
    expect(await told()).toHaveLength(2);
  });

  it('of a power cut with who serves now, once', async () => {
    const heard = await heardOf('power cut', () => powerOff(lab(), 'one'));
    expect(heard.toSorted()).toEqual(oneEach('one is lost. two serves web now.'));
  });

  it('of the node that is back', async () => {
    const heard = await heardOf('power back', () => powerOn(lab(), 'one'));
    expect(heard).toHaveLength(4);
    expect(heard).toEqual(expect.arrayContaining([...oneEach('one is back'), ...oneEach('web is served by one now')]));
  });

  it('of nothing while the node that serves is rebooted on purpose', async () => {
    await on('client', 'sh', '-c', ': >/root/told');
    await relais('reboot', 'one', '--yes');
    await quiet(8);
    expect(await told()).toEqual([]);
  });

  it('of the arbiter, lost and back, once', async () => {
    const lost = await heardOf('arbiter off', () => powerOff(lab(), 'arbiter'));
    expect(lost.toSorted()).toEqual(oneEach('arbiter .* is lost'));
    const back = await heardOf('arbiter on', () => powerOn(lab(), 'arbiter'));
    expect(back.toSorted()).toEqual(oneEach('arbiter .* is back'));
  });
};
