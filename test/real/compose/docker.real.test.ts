/**
 * A server on which Docker runs two stacks burns, gets a twin, loses its power, and ends with `docker compose up` again.
 * `app` gets a mirrored volume, and Syncthing copies the files of `shop`.
 */
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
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
import { dockerSite, projects, withServer } from './docker-site.ts';

const stacks = ['app', 'shop'] as const;

const inPostgresql = `docker exec app-db-1 psql -XAtq -U ${databaseName} -c "$1"`;

/** Things that a dump has besides rows. */
const objects = {
  postgresql: `CREATE EXTENSION hstore; CREATE SCHEMA "odd name"; CREATE TABLE "odd name".pairs (pair hstore, picture oid);
    INSERT INTO "odd name".pairs VALUES ('é=>1', lo_from_bytea(0, '\\x00ff0a')); CREATE TABLE ticks (at date)`,
  mariadb: `CREATE TABLE names (id INT PRIMARY KEY, name VARBINARY(9)); CREATE VIEW shown AS SELECT * FROM names;
    CREATE TRIGGER doubles BEFORE INSERT ON names FOR EACH ROW SET NEW.id = 2 * NEW.id; INSERT INTO names VALUES (1, X'00ff0a')`,
};

const writeProjects = async ({ admin: { on } }: Scene, files: Readonly<Record<string, string>>): Promise<void> => {
  for (const [name, text] of Object.entries(files))
    await on('web1', 'mkdir -p "/opt/$(dirname "$1")"; printf %s "$2" >/opt/"$1"', name, text);
};

const oneServer: StoryEvent = {
  name: 'one server',
  happen: async (scene) => {
    const { on } = scene.admin;
    mkdirSync(scene.folder);
    await on('web1', readFileSync(path.join(import.meta.dirname, 'docker-server.sh'), 'utf8'));
    await writeProjects(scene, projects);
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

const [inDocker, onVolume] = ['/var/lib/docker/volumes/app_store/_data/mapped', '/srv/volumes/app/store/mapped'];

const ownServer: StoryEvent = {
  name: 'a server of its own',
  happen: async (scene) => {
    const { on } = scene.admin;
    await writeProjects(scene, withServer);
    await on('web1', 'docker tag localhost/php:1 localhost/mongo:8; cd /opt/app && docker compose up --detach');
    await on('web1', 'apt-get -qq update; apt-get -qq install acl attr >/dev/null');
    await on('web1', 'setfacl -m user:4711:rw "$1" && setfattr -n user.note -v kept "$1"', inDocker);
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
      appendFileSync(path.join(scene.folder, 'relais.yaml'), 'accept: [asynchronous-files:shop]\n');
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

const refusedAdoption: StoryEvent = {
  name: 'a volume that has data',
  happen: async ({ admin: { on, run } }) => {
    const leaveData = '$1 take app && mkdir -p "$2" && touch "$2/old" && $1 release app';
    await on('web1', leaveData, '/usr/local/lib/relais/volume', '/srv/volumes/app/uploads');
    const { stderr } = await run('adopt', 'app', '--yes');
    const [remedy] = /mv -T \S+\s+\S+/.exec(stderr) ?? [];
    expect(remedy, stderr).toBeDefined();
    await on('web1', `${remedy} && test -e /srv/volumes/app/uploads.old/old`);
  },
};

const failedAdoption: StoryEvent = {
  name: 'an adoption that fails',
  happen: async (scene) => {
    const { on, run } = scene.admin;
    const ticks = `while sleep 0.1; do echo 'INSERT INTO ticks VALUES (now());'; done | docker exec -i app-db-1 psql -q -U ${databaseName}`;
    await on('web1', 'touch --date=@$(date +%s) "$1"', inDocker);
    await on('web1', 'systemd-run --unit=ticks sh -c "$1"', ticks);
    await scene.unnoticed(async () => {
      const { exitCode, stderr } = await run('adopt', 'app', '--yes');
      expect([exitCode, stderr]).toEqual([
        1,
        expect.stringMatching(/torn files.*adoption of app has failed.*Something still writes/s),
      ]);
    });
    await on('web1', 'systemctl stop ticks');
  },
};

/** The pause of so small a stack would be over before the power is. The other one is still Docker's, whose files nobody writes to the disk. */
const holdInPause = `while docker inspect -f '{{.State.Running}}' app-app-1 app-store-1 | grep -q true; do sleep 0.02; done
systemctl kill --signal=STOP relais-adopt-app
systemctl kill --signal=STOP "docker-$(docker inspect -f '{{.Id}}' shop-app-1).scope" || exit; sync
test -e /var/lib/relais-stacks/app.docker`;

const cutAdoption: StoryEvent = {
  name: 'a power cut in the pause',
  happen: async (scene) => {
    const { on, run, relais } = scene.admin;
    await scene.fail(['web1'], async () => {
      const adoption = run('adopt', 'app', '--yes');
      await on('web1', holdInPause);
      await scene.inLab('power', 'off', 'web1');
      expect((await adoption).exitCode).not.toBe(0);
    });
    await scene.powerOn('web1');
    // It has no restart policy.
    await on('web1', 'docker start shop-db-1');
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
    expect(await owners.watch(scene)()).toEqual([]);
    const describe = 'sha1sum <"$1"; getfacl -cnp "$1"; getfattr --only-values -n user.note "$1"';
    expect(await on('web1', describe, onVolume)).toBe(await on('web1', describe, inDocker));
    expect(await on('web1', describe, onVolume)).toMatch(/user:4711:rw.*kept/s);
    scene.nodes = ['web1', 'web2'];
    await expectObjects(scene, 'web2', `runuser -u postgres -- psql ${databaseName}`, 'mariadb');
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

tell(dockerSite, [
  ...[oneServer, fire, ownServer, twin, refusedAdoption, failedAdoption, cutAdoption, adopt],
  ...[powerCut, leave, composeUp, rebootAlone],
]);
