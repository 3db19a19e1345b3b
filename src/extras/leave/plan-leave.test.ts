/** What relais leave decides before it changes anything: on machines that answer as an earlier run has left them. */

import { describe, expect, it } from 'vitest';
import { type ActionContext, reportTo } from '../../actions/action-context.ts';
import type { Command, CommandResult } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { signedAnswer } from '../../facts/answer.ts';
import { clusterXmlAnswer } from '../../facts/cib.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { unfinishedLogin } from '../../hosts/slow-login.ts';
import { leaveLines } from './leave-text.ts';
import { type LeaveOptions, type LeavePlan, planLeave } from './plan-leave.ts';

const read = (yaml: string): ClusterConfig => {
  const { config } = readConfig(yaml, 'relais.yaml');
  if (config === undefined) throw new Error('The test has a broken file.');
  return config;
};
const text = `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing: none
services:
  web:
    address: 192.0.2.20/24
    tls: auto
    database: mariadb
    sync: [/var/www/uploads]
    workers: { queue: { run: php queue.php } }
    apache: { sites: { shop.example.org: { root: ./site, php: yes } } }
`;
const config = read(text);

const exitCodes: Readonly<Record<string, number>> = { busy: 75, broken: 1, late: 124 };

/** @param looks what look.sh prints on each machine; undefined where it is off */
const contextOf = (looks: Readonly<Record<string, string | undefined>>, applied = text): ActionContext => ({
  ...reportTo(),
  ...{ cwd: '/', env: {}, signal: new AbortController().signal },
  startHost: (name) => {
    /** By the name of the query. Nothing else is there. */
    const answers = new Map([
      ['leave: look', looks[name] ?? ''],
      ['leave: address look', 'eth0\tifupdown\t/etc/network/interfaces.d/service-address\n'],
      ['file-applied', applied],
      ['cluster-xml', clusterXmlAnswer({ cib: '' })],
    ]);
    const answer = (sent: Command): CommandResult => {
      const { name: asked = '' } = sent.signs ?? sent;
      const stdout = answers.get(asked) ?? (asked.startsWith('files ') ? '0 absent\n' : '');
      return signedAnswer(sent, { exitCode: exitCodes[stdout] ?? 0, stdout, stderr: '', elapsedMs: 1 });
    };
    const host: Host = {
      ...{ name, roundTrips: 0 },
      run: async (command) => answer(command),
      ask: async (commands) => commands.map(answer),
      read: async () => undefined,
      write: async () => {},
      close: async () => {},
    };
    const isOff = looks[name] === undefined || looks[name] === unfinishedLogin;
    return {
      host,
      ready: isOff ? Promise.reject(new HostError(name, 'unreachable', looks[name] ?? 'no answer')) : Promise.resolve(),
    };
  },
});

const wishes: LeaveOptions = { missing: 'refuse', packages: 'keep' };
const planned = async (looks: Readonly<Record<string, string | undefined>>, wish: Partial<LeaveOptions> = {}) =>
  await planLeave(config, { ...wishes, ...wish }, contextOf(looks));
const codesOf = (result: Awaited<ReturnType<typeof planLeave>>): readonly string[] =>
  'diagnostics' in result ? result.diagnostics.map(({ code }) => code) : [result.kind];

describe('relais leave', () => {
  const through = { one: 'has 192.0.2.20\n', two: '', arbiter: '' };

  it('has nothing to do where nothing of relais’s is left', async () => {
    expect(await planned(through)).toEqual({ kind: 'unchanged' });
    const packages = await planned(through, { packages: 'remove' });
    expect(packages).toMatchObject({ plan: { phases: [[{ on: 'one' }, { on: 'two' }, { on: 'arbiter' }]] } });
  });

  it('goes on with the node that an earlier run has begun to keep, and with no other one', async () => {
    const looks = { one: 'traces\nleaving two\n', two: 'traces\nleaving two\nhas 192.0.2.20\n', arbiter: 'traces\n' };
    expect(await planned(looks)).toMatchObject({ kind: 'fit', plan: { keep: 'two', others: ['one', 'arbiter'] } });
    // Cut off before the address had moved.
    const early = { ...looks, one: 'traces\nleaving two\nhas 192.0.2.20\n', two: 'traces\nleaving two\n' };
    expect(codesOf(await planned(early))).toEqual(['leave/address-elsewhere']);
    expect(codesOf(await planned(looks, { keep: 'one' }))).toEqual(['leave/other-node']);
    expect(codesOf(await planned(looks, { keep: 'three' }))).toEqual(['leave/no-such-node']);
  });

  it('needs every machine, unless one is said to be off; that one is cleaned up by a later run', async () => {
    const looks = { ...through, one: 'traces\nhas 192.0.2.20\n', two: undefined };
    expect(codesOf(await planned(looks))).toEqual(['host/unreachable', 'leave/machines-missing']);
    expect(codesOf(await planned({ ...looks, two: unfinishedLogin }, { missing: 'allow' }))).toContain(
      'leave/machines-missing',
    );
    const later = await planned(looks, { missing: 'allow' });
    expect(later).toMatchObject({ kind: 'fit', plan: { keep: 'one', others: ['arbiter'], missing: ['two'] } });
    expect(await planned({ ...through, two: 'traces\nleaving one\n' })).toMatchObject({ plan: { keep: 'one' } });
  });

  const idsOf = (result: Awaited<ReturnType<typeof planLeave>>): readonly (readonly string[])[] =>
    result.kind === 'fit' ? result.plan.phases.map((phase) => phase.map(({ id }) => id)) : [];

  it('changes no machine before the kept one serves alone, and takes that one’s note away last', async () => {
    expect(idsOf(await planned({ one: 'traces\nhas 192.0.2.20\n', two: 'traces\n', arbiter: 'traces\n' }))).toEqual([
      ['one/begin', 'two/begin'],
      ['one/address'],
      ['one/cluster'],
      ['one/database'],
      ['one/volumes'],
      ['one/configuration'],
      ['two/remove', 'arbiter/remove'],
      ['one/remove'],
    ]);
  });

  it('does not touch the kept node’s services again after they go on alone', async () => {
    const alone = { one: 'traces\nleaving one\nalone\nhas 192.0.2.20\n', two: '', arbiter: '' };
    expect(idsOf(await planned(alone))).toEqual([['one/begin'], ['arbiter/remove'], ['one/remove']]);
    const back = { ...through, two: 'traces\nleaving one\n' };
    expect(idsOf(await planned(back, { packages: 'remove' }))).toEqual([
      ['two/begin'],
      ['two/remove', 'arbiter/remove'],
      ['one/packages', 'two/packages', 'arbiter/packages'],
    ]);
  });

  it('refuses a file with changes that were never applied, unless a leave does not depend on them', async () => {
    const looks = { one: 'traces\nhas 192.0.2.20\n', two: 'traces\n', arbiter: 'traces\n' };
    const planWith = (applied: string) => planLeave(config, wishes, contextOf(looks, applied));
    expect(await planWith(text.replace('apache:', 'nginx:').replace('    database: mariadb\n', ''))).toMatchObject({
      kind: 'refused',
      diagnostics: [
        {
          code: 'leave/not-applied',
          message: expect.stringMatching(/in the file: apache2.service, MariaDB.* in the cluster: nginx.service\.$/),
        },
      ],
    });
    expect(codesOf(await planWith(text.replace('.20/24', '.21/24')))).toEqual(['leave/not-applied']);
    expect(codesOf(await planWith(`${text}failover: patient # slow disks\n`))).toEqual(['fit']);
  });

  it('waits for the commands of a run that was cut off', async () => {
    expect(codesOf(await planned({ one: 'busy', two: 'traces\n', arbiter: 'traces\n' }))).toEqual(['leave/busy']);
  });
});

it('says what stays, what ends, and what visitors notice', () => {
  const address = '192.0.2.20/24';
  const plan: LeavePlan = {
    ...{
      keep: 'one',
      standby: ['two'],
      others: ['two', 'arbiter'],
      missing: [],
      unmanaged: ['dummy'],
      copies: ['/etc/apache2/conf-enabled/site.conf.before-leave'],
      packages: 'keep',
    },
    addresses: [{ address, nic: 'eth0', program: 'ifupdown', file: '/etc/network/interfaces' }],
    phases: [[{ id: 'one/database', on: 'one', title: '', commands: [] }]],
  };
  expect(leaveLines(plan, config).join('\n')).toMatchInlineSnapshot(`
    "The cluster shop ends. one continues as a plain server, without relais.

    Stays on one:
      192.0.2.20/24 on eth0, set at boot by ifupdown (/etc/network/interfaces)
      Apache, started by systemd at boot, with shop.example.org
      the user site_shop_example_org of shop.example.org
      MariaDB with all its data, as a single server
      PHP’s workers, in /etc/php/*/fpm/pool.d/zz-relais.conf
      MariaDB’s sizes, in /etc/mysql/conf.d/relais-sizes.cnf
      nightly backups in /var/backups/relais, as plain SQL
      the certificate of web, renewed by site-certificates.timer
      /var/www/uploads, as a plain folder. Its image stays in /var/lib/relais-volumes/web.left-DATE
      the worker queue, started by systemd at boot as worker-web:queue.service

    Ends:
      the services on two. Copies of the data stay there
      the vote of the arbiter
      off-site backups (backups:). For new ones: relais backup start root@SERVER --to STORE
      the quick answer to visitors in a traffic spike (busy:)
      a file on the node that differs from relais.yaml, as after a change by hand. A copy stays as /etc/apache2/conf-enabled/site.conf.before-leave
      the start of dummy at boot: Pacemaker runs it, and relais did not make it

    Visitors notice:
      nothing, or some hundredths of a second if the address has to move first

    Packages stay. To remove those that only a cluster needs, add --packages."
  `);
});
