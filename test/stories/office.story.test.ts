/** An office's server, set up by hand, becomes a pair by the manual's four commands. Its staff notice no failover but by a pause. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect } from 'vitest';
import { addProject, workDuring } from '../support/office-staff.ts';
import type { Office } from '../support/staff.ts';
import { apply } from './events/planned.ts';
import { quickenStore } from './events/quick-store.ts';
import { lookUntil } from './look-until.ts';
import { folderOf, limitMs, type Scene, writeFiles } from './scene.ts';
import type { Site } from './site.ts';
import { type StoryEvent, tell } from './story.ts';

const site: Site = {
  ...{ name: 'story-office', debian: '13', engines: [], services: [], work: [] },
  files: ({ web1, web2, arbiter, addresses }) => ({
    'lab.yaml': `cluster: story-office
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services: { web: { address: ${addresses[0]}/24, sync: [/srv/files] } } # so that the hosts get DRBD
`,
  }),
};

const folder = path.join(folderOf(site), 'staff');

const readScript = (name: string): string => readFileSync(path.join(import.meta.dirname, 'sites', name), 'utf8');

const atAddress = ({ network }: Scene): Office => ({ ip: network.addresses[0], folder });

const unnoticed = async (office: Office, work: () => Promise<unknown>): Promise<void> => {
  const { failures, findMissing } = await workDuring(office, work);
  expect([failures, await findMissing(office)]).toEqual([[], []]);
};

const oneServer: StoryEvent = {
  name: 'one server',
  happen: async (scene) => {
    for (const each of [scene.folder, folder]) mkdirSync(each);
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', `${folder}/key`]);
    await scene.admin.on('web1', readScript('site-office.sh'), readFileSync(`${folder}/key.pub`, 'utf8'));
    await addProject({ ip: scene.network.web1, folder });
    scene.nodes = ['web1'];
  },
};

const twin: StoryEvent = {
  name: 'twin',
  happen: async (scene) => {
    const [{ relais, readAll, on }, { web1, web2, arbiter, addresses }] = [scene.admin, scene.network];
    const readVersion = (): Promise<string> => on('web1', 'dpkg-query --show mariadb-server');
    const version = await readVersion();
    let output = '';
    const { failures, findMissing } = await workDuring({ ip: web1, folder }, async () => {
      await relais('twin', web1, web2, '--address', addresses[0], '--arbiter', arbiter, '--yes');
      output = await readAll(...apply);
    });
    // The admin's logins are never held, so neither is a push to the node's own address while its folder moves.
    expect(failures.filter((each) => !/ push: .*(unpacker error|Read-only)/s.test(each))).toEqual([]);
    expect(await findMissing(atAddress(scene))).toEqual([]);
    expect(/apt upgrades .*mariadb-server/s.test(output), output).toBe(version !== (await readVersion()));
    scene.nodes = ['web1', 'web2'];
  },
};

const drill: StoryEvent = {
  name: 'compare and drill',
  happen: async (scene) => {
    const [{ run }, { web1, web2 }] = [scene.admin, scene.network];
    await quickenStore(scene, '/var/lib/relais-store/clusters/git');
    // The spare's program has its database open, so it shows no newer bookings until it takes over.
    const { stdout: compared } = await run('twin', '--compare', web1, web2);
    expect(compared).toMatch(/^[1-9]\d+ of \d+ pages are the same/m);
    expect(compared.match(/^ +https?:\S+/gm)?.filter((each) => !each.endsWith('/rooms/:')) ?? []).toEqual([]);
    // Its verdict depends on seconds, which stories do not measure.
    expect((await run('drill', 'stop-cluster', '--yes')).stdout).toMatch(/then web2 served.*\n.*then web1 served/);
  },
};

/** The admin has changed the DNS, and lets the address stay where it is. */
const move: StoryEvent = {
  name: 'move',
  happen: async (scene) => {
    const text = readFileSync(path.join(scene.folder, 'relais.yaml'), 'utf8');
    writeFiles(scene.folder, { 'relais.yaml': text.replace(/^ +prefer: .*\n/m, '') });
    await unnoticed(atAddress(scene), async () => {
      await scene.admin.relais(...apply);
      for (const node of ['web2', 'web1']) await scene.admin.relais('move', 'web', node, '--yes');
    });
  },
};

/** It is judged while the dead node is off. */
const powerCut: StoryEvent = {
  name: 'power cut',
  happen: async (scene) => {
    const { findMissing } = await workDuring(atAddress(scene), () => scene.inLab('power', 'off', 'web1'), 100);
    expect(await findMissing(atAddress(scene))).toEqual([]);
    await scene.powerOn('web1');
  },
};

/** An apply may end the backups and the volume's watcher in the same second. */
const snapshotKilled: StoryEvent = {
  name: 'a snapshot is killed',
  happen: async (scene) => {
    const kill = `mkdir -p /run/fake; printf '#!/bin/sh\\n[ "$1" = create ] || exec %s "$@"\\n' "$(command -v dmsetup)" >/run/fake/dmsetup
      echo 'kill -9 $(cut -d " " -f 4 /proc/$PPID/stat) $PPID' >>/run/fake/dmsetup
      chmod +x /run/fake/dmsetup; systemctl kill --kill-whom=main --signal=STOP relais-volume-web
      PATH=/run/fake:$PATH /usr/local/lib/relais/volume snapshot web /run/fake/snapshot </dev/null
      dmsetup info relais-web; systemctl kill --kill-whom=main --signal=KILL relais-volume-web`;
    const { active } = await scene.roles();
    await unnoticed(atAddress(scene), async () => expect(await scene.admin.on(active, kill)).toContain('SUSPENDED'));
  },
};

/** As logrotate does each night. Redmine then starts again, here with half a minute's delay. */
const slowStart: StoryEvent = {
  name: 'slow start',
  happen: async (scene) => {
    const [{ on }, before] = [scene.admin, await scene.roles()];
    const delay = '/usr/share/redmine/config/initializers/00-delay.rb';
    await on(before.active, 'echo "sleep 30" >"$1"; systemctl reload apache2', delay);
    await pause(45_000);
    await on(before.active, 'rm "$1"', delay);
    expect(await scene.roles()).toEqual(before);
    const checks = `awk '$1 == "127.0.0.1" && $NF == "\\"relais\\""' /var/log/apache2/tickets-access.log | wc -l`;
    const logged = await on(before.spare, checks);
    await pause(12_000);
    expect(await on(before.spare, checks)).toBe(logged);
  },
};

/** Its own health check comes from 127.0.0.1, and passes. */
const spareRefuses: StoryEvent = {
  name: 'the spare refuses visitors',
  happen: async (scene) => {
    const [{ on, run, readAll, remedyFor, status }, { active, spare }] = [scene.admin, await scene.roles()];
    const file = '/etc/dokuwiki/apache.conf';
    await on(spare, "sed -i 's/Allow from all/Allow from localhost 127.0.0.1/I' $1; systemctl reload apache2", file);
    await remedyFor(`Asked from another machine, wiki.corp.test answers with HTTP 403 on ${spare}`);
    expect(await remedyFor(`${spare} has newer settings than ${active}`)).toContain(`--from ${spare} --only ${file}`);
    expect(await run('move', 'web', spare, '--yes')).toMatchObject({ exitCode: 1 });
    const [, command = ''] = /To set them aside: relais (.*)/.exec(await readAll('level', '--yes')) ?? [];
    expect(await on(spare, 'cat "$1"', file)).toContain('Allow from localhost 127.0.0.1');
    await readAll(...command.split(' '), '--yes');
    await lookUntil(async () => expect((await status()).verdict).toBe('green'), limitMs);
  },
};

const byColleague = `set -e
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends php-gmp >/dev/null
echo "\\$conf['title'] = 'Our wiki';" >>/etc/dokuwiki/local.php
useradd --create-home --groups www-data partner; echo partner:secret1 | chpasswd
runuser -u partner -- sh -c 'umask 077; mkdir ~/.ssh; cat >~/.ssh/authorized_keys' </home/git/.ssh/authorized_keys
printf '#!/bin/sh\\nexec sleep infinity\\n' >/usr/local/bin/bell; chmod +x /usr/local/bin/bell
printf '[Service]\\nExecStart=/usr/local/bin/bell\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/bell.service
systemctl --quiet enable --now bell`;

const describeServer = `php -m | grep gmp; id partner; getent shadow partner | cut -d : -f 2; systemctl is-active bell
systemctl is-enabled bell; sha256sum /etc/dokuwiki/*.php /home/partner/.ssh/*; ls -ld /home/partner/.ssh | cut -c -10; true`;

/** Nobody types relais. */
const colleague: StoryEvent = {
  name: 'a colleague changes the server',
  happen: async (scene) => {
    const [{ on, remedyFor, status }, { active, spare }] = [scene.admin, await scene.roles()];
    await on(active, byColleague);
    const wanted = await on(active, describeServer);
    expect(wanted).toMatch(/^gmp\n.*www-data.*\n\$.*\nactive\nenabled\n/);
    await lookUntil(async () => expect(await on(spare, describeServer)).toBe(wanted), limitMs);

    // The server that has the mistake has not read it yet.
    const file = '/etc/dokuwiki/apache.conf';
    const good = await on(
      active,
      `cp -a $1 /root/good; cat $1; sed -i 's/Allow from all/Allow from localhost/I' $1`,
      file,
    );
    expect(await remedyFor(`${spare} went back to what it had, because http`)).toContain('relais level');
    expect(await on(spare, 'cat "$1"', file)).toBe(good);
    await on(active, 'cp -a /root/good "$1"', file);

    await on(spare, 'usermod --shell /bin/sh git');
    await on(active, 'usermod --shell /bin/dash git; userdel partner');
    await remedyFor('have both changed this, in different ways: the account git.');
    expect(await on(spare, 'getent passwd git partner; true')).toMatch(/^git:.*:\/bin\/sh\s*$/);
    for (const node of scene.nodes) await on(node, 'usermod --shell /usr/bin/git-shell git');
    await lookUntil(async () => expect((await status()).verdict).toBe('green'), limitMs);
  },
};

/** Either script fails if it runs twice on the same data. The former Redmine gives 500 with the new table. */
const upgrade: StoryEvent = {
  name: 'upgrade',
  happen: async (scene) => {
    const [{ on, readAll }, office] = [scene.admin, atAddress(scene)];
    for (const node of scene.nodes) await on(node, readScript('office-updates.sh'));
    const readState = async (): Promise<readonly string[]> => {
      const tables = `mariadb -NBe 'DESCRIBE redmine_default.news' | grep -oE '^(summary|abstract)'
        sqlite3 /var/lib/rooms/rooms.db .tables`;
      const versions = scene.nodes.map((node) => on(node, 'dpkg-query --show redmine rooms-tables'));
      return [await on((await scene.roles()).active, tables), ...(await Promise.all(versions))];
    };
    const isError = (failure: string): boolean => !/HTTP 503$| push: /.test(failure);
    const [before, earlier] = [await readState(), await workDuring(office, async () => {})];
    let output = '';
    const during = await workDuring(office, async () => (output = await readAll('upgrade', '--yes')));
    expect(output).toMatch(/show a maintenance page, to change the database redmine_default, .*rooms\.db/);
    expect([during.failures.filter(isError), await during.findMissing(office)]).toEqual([[], []]);
    const upgraded = expect.stringMatching(/corp1\nrooms-tables\t2/);
    expect(await readState()).toEqual([expect.stringMatching(/^abstract\nbookings +floors/), upgraded, upgraded]);
    const undone = await workDuring(office, () => readAll('upgrade', '--undo', '--yes'));
    expect([undone.failures.filter(isError), await earlier.findMissing(office)]).toEqual([[], []]);
    expect(await readState()).toEqual(before);
  },
};

/** The DNS names the new address by then, also for a story that begins with this event. */
const afterDns = (event: StoryEvent): StoryEvent => ({
  ...event,
  happen: (scene) => {
    scene.addresses = [scene.network.addresses[0]];
    return event.happen(scene);
  },
});

const later = [move, powerCut, snapshotKilled, slowStart, spareRefuses, colleague, upgrade];
tell(site, [oneServer, twin, drill, ...later.map(afterDns)]);
