import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { isAll } from '../../../test/real/extent.ts';
import { releases } from '../../../test/real/releases.ts';
import { echoProgram, portProbeProgram } from '../../../test/support/knock.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { type SampleFirewall, sampleFirewalls } from '../../../test/support/sample-firewalls.ts';
import { type CommandResult, script, withTimeout } from '../../command/command.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import type { Lab } from '../../extras/lab/lab.ts';
import { runOn, sshOfLab } from '../../extras/lab/log-in.ts';
import { powerOff, powerOn, waitForLogin } from '../../extras/lab/power.ts';
import { answerIn } from '../../facts/answer.ts';
import type { Host } from '../../hosts/host.ts';
import { openSshHost } from '../../hosts/ssh.ts';
import type { FirewallElement } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import { firewallKind } from './firewall-kind.ts';

/** All of them take seven minutes (RELAIS_TESTS=all); what most hosts have is tried always. */
const isTried =
  (debian: '12' | '13') =>
  ({ onBoth }: SampleFirewall): boolean =>
    onBoth === true || (isAll && debian === '13');

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  process.stderr.write(`skipped: ${impossible}\n`);
}

const addresses6 = { one: 'fd00:5405::1', two: 'fd00:5405::2', client: 'fd00:5405::fe' } as const;
type Who = keyof typeof addresses6;

for (const debian of releases) {
  describe.skipIf(impossible !== undefined)(`Debian ${debian}`, () => {
    const { lab } = labForTests({ name: `firewall-${debian}`, debian, nodes: ['one', 'two'] });
    beforeAll(async () => {
      for (const who of ['two', 'client'] as const) await giveIpv6(lab(), who);
      const updated = await runOn(lab(), 'one', ['apt-get', 'update', '-q'], { timeoutMs: 120_000 });
      expect(updated.exitCode, updated.stderr).toBe(0);
    });
    for (const sample of sampleFirewalls.filter(isTried(debian))) {
      describe(sample.name, () => tries(lab, sample));
    }
  });
}

const eventually = (check: () => Promise<void>): Promise<void> => vi.waitFor(check, { timeout: 20_000, interval: 300 });

const giveIpv6 = (lab: Lab, who: Who) =>
  runOn(lab, who, ['ip', '-6', 'addr', 'replace', `${addresses6[who]}/64`, 'dev', 'eth0', 'nodad']);

const tries = (lab: () => Lab, sample: SampleFirewall): void => {
  let host: Host;
  let unmanaged: string;
  let files: string;

  const root = async (text: string): Promise<string> => {
    const answer = await host.run(
      withTimeout(script(`set -e\nexport DEBIAN_FRONTEND=noninteractive\n${text}`), 180_000),
    );
    if (answer.exitCode !== 0) throw new Error(`${text}\n${answer.stdout}\n${answer.stderr}`);
    return answer.stdout;
  };
  const desired = (): FirewallElement => ({
    kind: 'firewall',
    node: 'one',
    origin: { file: 'relais.yaml', line: 1, column: 1 },
    openings: [
      { protocol: 'udp', ports: '5404-5405', from: [sshOfLab(lab(), 'two').host, addresses6.two] },
      { protocol: 'tcp', ports: '80', from: [] },
      { protocol: 'tcp', ports: '443', from: [] },
    ],
  });
  const nothing = (): FirewallElement => ({ ...desired(), openings: [] });
  const look = async (wanted: FirewallElement): Promise<FirewallElement | undefined> =>
    firewallKind.read(answerIn(await host.run(firewallKind.query(wanted))), wanted);
  const changeFor = async (wanted: FirewallElement): Promise<Change | undefined> =>
    firewallKind.change(wanted, await look(wanted));
  /** As an apply does: the first command that fails is the last. */
  const run = async (wanted: FirewallElement): Promise<readonly CommandResult[]> => {
    const actions = ((await changeFor(wanted))?.steps ?? []).map(({ action }) => action);
    const answers: CommandResult[] = [];
    for (const one of actions.flatMap((action) => (action.kind === 'run' ? action.commands : []))) {
      const answer = await host.run(one);
      answers.push(answer);
      if (answer.exitCode !== 0) break;
    }
    return answers;
  };
  const apply = async (wanted: FirewallElement): Promise<void> => {
    for (const answer of await run(wanted)) {
      expect(answer, answer.stderr).toMatchObject({ exitCode: 0, stderr: '' });
    }
  };
  const listen = async (): Promise<void> => {
    await giveIpv6(lab(), 'one');
    await root(`systemctl stop try-echo 2>/dev/null || :
systemctl reset-failed try-echo 2>/dev/null || :
systemd-run --quiet --unit=try-echo perl -e '${echoProgram}'`);
  };
  /** Real packets: which of them get an answer. */
  const portProbe = async (who: Who): Promise<readonly string[]> => {
    const one = sshOfLab(lab(), 'one').host ?? '';
    const doors = [one, addresses6.one].flatMap((to) => [
      `udp ${to} 5404`,
      `udp ${to} 5405`,
      `tcp ${to} 80`,
      `tcp ${to} 443`,
    ]);
    const answer = await runOn(lab(), who, ['perl', '-e', portProbeProgram, ...doors]);
    return answer.stdout.split('\n').filter((line) => line !== '');
  };
  const ofProtocol = (lines: readonly string[], protocol: string) => lines.filter((line) => line.startsWith(protocol));
  const expectOpen = async (): Promise<void> => {
    await eventually(async () => expect(await portProbe('two')).toHaveLength(8));
    await eventually(async () => expect(ofProtocol(await portProbe('client'), 'tcp')).toHaveLength(4));
    expect(ofProtocol(await portProbe('client'), 'udp')).toEqual([]);
  };
  const expectAllInPlace = async (): Promise<void> => {
    const seen = await look(desired());
    expect(seen?.openings).toEqual(desired().openings);
    expect(firewallKind.change(desired(), seen)).toBeUndefined();
  };
  const unmanagedLines = async (): Promise<string> =>
    (await root(sample.show))
      .split('\n')
      .filter((line) => !sample.ours.test(line))
      .join('\n');

  beforeAll(async () => {
    host = await openSshHost('one', sshOfLab(lab(), 'one'));
    await listen();
    // Without a firewall all of it gets through: what follows is not for want of a listener.
    await eventually(async () => expect(await portProbe('client')).toHaveLength(8));
    await root(`apt-get install -q -y --no-install-recommends ${sample.packages.join(' ')}`);
    await root(sample.setUp);
    // The admin did this long ago: the power cut below must not take it, nor the lists of apt.
    await root('sync -f /etc /var/lib/apt');
    unmanaged = await unmanagedLines();
    files = await root(sample.files);
  });

  afterAll(async () => {
    await root(sample.clearUp);
    expect(await changeFor(desired())).toBeUndefined();
    await host.close();
  });

  it('shuts the cluster out, and looking changes nothing', async () => {
    expect(await portProbe('two')).toEqual([]);
    expect((await look(desired()))?.openings).toEqual([]);
    expect(await root(sample.show)).toBe(unmanaged);
    expect(await root(sample.files)).toBe(files);
  });

  const { spoil } = sample;
  if (spoil !== undefined) {
    it('fails with the reason, and changes nothing, where its own tools refuse it', async () => {
      await root(spoil.by);
      const before = (await root(sample.show)) + (await root(sample.files));
      const answers = await run(desired());
      expect(answers.at(-1)?.exitCode).not.toBe(0);
      expect(answers.at(-1)?.stderr).toMatch(spoil.says);
      expect((await root(sample.show)) + (await root(sample.files))).toBe(before);
      await root(spoil.mend);
      expect((await root(sample.show)) + (await root(sample.files))).toBe(unmanaged + files);
    });
  }

  it('lets in the peer and the clients, no stranger, and leaves all other rules as they are', async () => {
    const change = await changeFor(desired());
    expect(change?.difference.detail?.filter((line) => line.startsWith('+UDP 5404-5405')).length).toBeGreaterThan(1);
    await apply(desired());
    await expectOpen();
    await expectAllInPlace();
    expect(await unmanagedLines()).toBe(unmanaged);
    await waitForLogin(lab(), 'one', 20_000);
  });

  for (const reload of sample.reloads) {
    it(`still does after ${reload}`, async () => {
      await root(reload);
      await expectOpen();
      await expectAllInPlace();
      expect(await unmanagedLines()).toBe(unmanaged);
    });
  }

  it('still does after a loss of power', async () => {
    await host.close();
    await powerOff(lab(), 'one');
    await powerOn(lab(), 'one');
    await waitForLogin(lab(), 'one', 60_000);
    host = await openSshHost('one', sshOfLab(lab(), 'one'));
    await root('systemctl is-system-running --wait >/dev/null || :');
    await listen();
    await expectOpen();
    await expectAllInPlace();
  });

  it('closes one opening and keeps the others', async () => {
    await apply({ ...desired(), openings: desired().openings.filter(({ ports }) => ports !== '80') });
    const doors = await portProbe('two');
    expect(doors.filter((line) => line.endsWith(' 80'))).toEqual([]);
    expect(doors).toHaveLength(6);
  });

  it('takes away only what is its own', async () => {
    await apply(nothing());
    expect(await changeFor(nothing())).toBeUndefined();
    expect(await root(sample.show)).toBe(unmanaged);
    expect(await root(sample.files)).toBe(files);
    expect(
      await root('ls /etc/relais /usr/local/lib/relais /run/relais-firewall.* /etc/*.relais.* 2>/dev/null || :'),
    ).toBe('');
    expect(await portProbe('two')).toEqual([]);
    await waitForLogin(lab(), 'one', 20_000);
  });
};
