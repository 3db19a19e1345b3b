/** A server on which Docker runs two stacks burns, gets a twin, loses its power, and ends with `docker compose up` again. */
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { powerCut } from '../../stories/events/faults.ts';
import { apply, rebootAlone } from '../../stories/events/planned.ts';
import { quickenStore } from '../../stories/events/quick-store.ts';
import { lookUntil } from '../../stories/look-until.ts';
import { limitMs, type Scene } from '../../stories/scene.ts';
import { type StoryEvent, tell } from '../../stories/story.ts';
import { databaseName } from '../../support/probes/tables.ts';
import { owners } from '../../support/probes/work/owners.ts';
import { dockerSite, projects } from './docker-site.ts';

const stacks = ['app', 'shop'] as const;

const inPostgresql = `docker exec app-db-1 psql -XAtq -U ${databaseName} -c "$1"`;

/** Things that a dump has besides rows. */
const objects = {
  postgresql: `CREATE EXTENSION hstore; CREATE SCHEMA "odd name"; CREATE TABLE "odd name".pairs (pair hstore, picture oid);
    INSERT INTO "odd name".pairs VALUES ('é=>1', lo_from_bytea(0, '\\x00ff0a')); CREATE TABLE ticks (at date)`,
  mariadb: `CREATE TABLE names (id INT PRIMARY KEY, name VARBINARY(9)); CREATE VIEW shown AS SELECT * FROM names;
    CREATE TRIGGER doubles BEFORE INSERT ON names FOR EACH ROW SET NEW.id = 2 * NEW.id; INSERT INTO names VALUES (1, X'00ff0a')`,
};

const oneServer: StoryEvent = {
  name: 'one server',
  happen: async (scene) => {
    const { on } = scene.admin;
    mkdirSync(scene.folder);
    await on('web1', readFileSync(path.join(import.meta.dirname, 'docker-server.sh'), 'utf8'));
    for (const [name, text] of Object.entries(projects))
      await on('web1', 'mkdir -p "/opt/$(dirname "$1")"; printf %s "$2" >/opt/"$1"', name, text);
    await on('web1', 'apt-get -qq install valkey-tools >/dev/null; install -d -o 1000 /opt/shop/uploads');
    for (const name of stacks) await on('web1', 'cd /opt/"$1" && docker compose up --detach', name);
    [scene.nodes, scene.addresses] = [['web1'], [scene.network.web1]];
    await scene.welcomeVisitors();
    await on('web1', inPostgresql, objects.postgresql);
    await on('web1', 'docker exec shop-db-1 mariadb shop -e "$1"', objects.mariadb);
  },
};

const fire: StoryEvent = {
  name: 'backup start, fire and restore',
  happen: async (scene) => {
    const { on, run, relais } = scene.admin;
    const { web1, arbiter } = scene.network;
    const store = `sftp://keeper@${arbiter}/docker`;
    await on('arbiter', "useradd --create-home --password '*' keeper");
    const start = ['backup', 'start', web1, '--to', store, '--yes'];
    const [, key = '', there = ''] = /echo '(.*)' \| ssh .* '(.*)'/.exec((await run(...start)).stderr) ?? [];
    await on('arbiter', 'echo "$1" | runuser -l keeper -c "$2"', key, there);
    const savedMs = Date.now();
    await scene.unnoticed(() => relais(...start));
    await quickenStore(scene, '/home/keeper/docker');
    await scene.fail(['web1'], () => scene.inLab('power', 'off', 'web1'));
    for (const visitors of scene.visitors) visitors.noteLoss(savedMs);
    await scene.inLab('reinstall', 'web1');
    await relais('restore', '--from', store, web1, '--yes');
    await scene.untilStored(1);
    await expectObjects(scene, 'web1', `docker exec app-db-1 psql -U ${databaseName}`, 'docker exec shop-db-1 mariadb');
    await relais('backup', 'stop', web1, '--yes');
  },
};

const twin: StoryEvent = {
  name: 'twin',
  happen: async (scene) => {
    const { readAll, relais, status } = scene.admin;
    const { web1, web2, arbiter, addresses } = scene.network;
    await scene.unnoticed(async () => {
      const said = await readAll('twin', web1, web2, '--address', addresses[0], '--arbiter', arbiter, '--yes');
      expect(said).toMatch(/relais adopt app .*relais adopt shop /s);
      await relais(...apply);
    });
    const { verdict, findings } = await status();
    expect([verdict, findings.map(({ code }) => code)]).toEqual([
      'yellow',
      expect.arrayContaining(['status/still-in-docker']),
    ]);
    expect((await scene.admin.run('move', 'web', 'web2', '--yes')).stderr).toContain('only Docker on another node');
    scene.addresses = [addresses[0]];
  },
};

const failedAdoption: StoryEvent = {
  name: 'an adoption that fails',
  happen: async (scene) => {
    const { on, run } = scene.admin;
    const ticks = `while sleep 0.1; do echo 'INSERT INTO ticks VALUES (now());'; done | docker exec -i app-db-1 psql -q -U ${databaseName}`;
    await on('web1', 'systemd-run --unit=ticks sh -c "$1"', ticks);
    await scene.unnoticed(async () => {
      const { exitCode, stderr } = await run('adopt', 'app', '--yes');
      expect([exitCode, stderr]).toEqual([
        1,
        expect.stringMatching(/Docker serves as before.*Something still writes/s),
      ]);
    });
    await on('web1', 'systemctl stop ticks');
  },
};

/** The pause of so small a stack would be over before the power is. The other one is still Docker's, whose files nobody writes to the disk. */
const holdInPause = `until [ "$(docker inspect -f '{{.State.Running}}' shop-app-1)" = false ]; do sleep 0.02; done
systemctl kill --signal=STOP relais-adopt-shop
for id in $(docker inspect -f '{{.Id}}' app-app-1 app-cache-1); do systemctl kill --signal=STOP docker-$id.scope || exit; done; sync
test -e /var/lib/relais-stacks/shop.docker`;

const cutAdoption: StoryEvent = {
  name: 'a power cut in the pause',
  happen: async (scene) => {
    const { on, run, relais } = scene.admin;
    await scene.fail(['web1'], async () => {
      const adoption = run('adopt', 'shop', '--yes');
      await on('web1', holdInPause);
      await scene.inLab('power', 'off', 'web1');
      expect((await adoption).exitCode).not.toBe(0);
    });
    await scene.powerOn('web1');
    await lookUntil(() => relais('move', 'web', 'web1', '--yes'), limitMs);
  },
};

const expectObjects = async ({ admin: { on } }: Scene, node: string, psql: string, mariadb: string): Promise<void> => {
  expect(await on(node, `cd /; ${psql} -XAt -c "$1"`, 'SELECT pair, lo_get(picture) FROM "odd name".pairs')).toBe(
    '"é"=>"1"|\\x00ff0a',
  );
  const ask = `BEGIN; INSERT INTO names VALUES (2, ''); SELECT id, HEX(name) FROM shown WHERE name > '' OR id = 4; ROLLBACK`;
  expect(await on(node, `${mariadb} -NB shop -e "$1" | xargs`, ask)).toBe('2 00FF0A 4');
};

const adopt: StoryEvent = {
  name: 'adopt',
  happen: async (scene) => {
    const { on, readAll } = scene.admin;
    for (const name of stacks)
      await scene.unnoticed(async () => expect(await readAll('adopt', name, '--yes')).toMatch(/wait for about \d+ s/));
    expect(await readAll('adopt', 'app')).toContain('runs it already');
    expect(await on('web1', 'docker ps --quiet')).toBe('');
    scene.nodes = ['web1', 'web2'];
    await expectObjects(scene, 'web2', `runuser -u postgres -- psql ${databaseName}`, 'mariadb');
    expect(await owners.watch(scene)()).toEqual([]);
  },
};

const leave: StoryEvent = {
  name: 'leave',
  happen: async (scene) => {
    const { readAll } = scene.admin;
    await scene.unnoticed(async () =>
      expect(await readAll('leave', '--keep', 'web1', '--yes')).toContain('/usr/local/lib/site/to-compose app'),
    );
    scene.nodes = ['web1'];
  },
};

const composeUp: StoryEvent = {
  name: 'compose up',
  happen: async (scene) => {
    const { on } = scene.admin;
    for (const name of stacks) await scene.unnoticed(() => on('web1', '/usr/local/lib/site/to-compose "$1"', name));
    expect(await on('web1', 'podman ps --quiet')).toBe('');
    // Visitors are not held for this.
    await scene.fail(['web1'], () =>
      on('web1', 'for each in /srv/stacks/*/; do cd "$each" && docker compose down && docker compose up -d; done'),
    );
    await scene.untilStored(1);
    const psql = `docker exec site-app-db-1 psql -U ${databaseName}`;
    await expectObjects(scene, 'web1', psql, 'docker exec site-shop-db-1 mariadb');
  },
};

tell(dockerSite, [oneServer, fire, twin, failedAdoption, cutAdoption, adopt, powerCut, leave, composeUp, rebootAlone]);
