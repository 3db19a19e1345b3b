/** What earlier versions have stored on the nodes opens, and has the names that this version looks for. See left/README.md. */
import { execFileSync } from 'node:child_process';
import { createPrivateKey, createPublicKey } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readControllerContent } from '../../src/actions/controller-content.ts';
import { readConfigFile } from '../../src/actions/read-config.ts';
import { secret } from '../../src/command/secret.ts';
import { stackUser, volumesFolder } from '../../src/config/stack-names.ts';
import { minutesFile, minutesIn } from '../../src/extras/web/visitors.ts';
import { arbiterState } from '../../src/plan/arbiter-state.ts';
import { desiredState } from '../../src/plan/desired.ts';
import type { Element } from '../../src/plan/element.ts';
import { migrationKind } from '../../src/subjects/migrations/record.ts';
import { storeHome } from '../../src/subjects/offsite/arbiter-store.ts';
import { storeKey } from '../../src/subjects/offsite/store-key.ts';
import { settingsOf } from '../../src/subjects/site-users/settings.ts';
import { readConfigurationXml, versionsFolder } from '../../src/subjects/uploads/configuration-xml.ts';
import { certificateFile, configurationFile } from '../../src/subjects/uploads/copied-folder.ts';
import { deviceIdOf } from '../../src/subjects/uploads/device-id.ts';
import { askHere } from '../ask-here.ts';
import { filesIn } from '../content-here.ts';
import { startPython } from '../support/python.ts';

const scratch = mkdtempSync(path.join(tmpdir(), 'relais-left-'));
afterAll(() => rmSync(scratch, { recursive: true }));

/** Each archive is a folder of its name here. */
const at = (...names: readonly string[]): string => path.join(scratch, ...names);
const read = (...names: readonly string[]): string => readFileSync(at(...names), 'utf8');

beforeAll(() => {
  cpSync(path.join(import.meta.dirname, 'left'), scratch, { recursive: true });
  for (const name of ['201a5436/mariadb', '201a5436/postgresql', '100ab147/one', '100ab147/arbiter']) {
    mkdirSync(at(name));
    execFileSync('tar', ['--zstd', '--no-same-owner', '-xf', at(`${name}.tar.zst`), '-C', at(name)]);
  }
});

const python = startPython('from pathlib import Path\n');

/** Prints an expression of Python. `given` is the folder that stands for a machine's /. */
const evaluate = (machine: string, before: string, expression: string) =>
  python(`${before}\nprint(json.dumps(${expression}))`, at(machine));

/** What this version asks for with the admin's folder of a sample. */
const desiredFor = async (commit: string) => {
  const context = { cwd: at(commit, 'shop'), env: {}, signal: new AbortController().signal };
  const { config, diagnostics } = await readConfigFile('relais.yaml', context);
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  const { content } = await readControllerContent(config, context);
  const machines = new Map([...desiredState(config, content).nodes, ...arbiterState(config).nodes]);
  const element = (machine: string, id: string): Element | undefined => machines.get(machine)?.get(id);
  const text = (machine: string, file: string): string => {
    const found = element(machine, `file ${file}`);
    if (found?.kind !== 'file' || typeof found.content !== 'string') throw new Error(`${machine} gets no ${file}.`);
    return found.content;
  };
  return { config, element, text };
};

describe('of 201a5436', () => {
  it.each([
    ['mariadb', '2027-01-08-0946', 1_799_401_589],
    ['postgresql', '2027-01-08-0948', 1_799_401_690],
  ])('a nightly backup of %s', async (engine, name, madeAt) => {
    const { config } = await desiredFor('201a5436');
    const folder = config.services[0]?.databases?.[0]?.backups?.folder;
    const listed = await evaluate(
      `201a5436/${engine}`,
      'from relais.nightly.folder import Folder',
      `Folder(given + "${folder}").list_backups()`,
    );
    expect(listed).toMatchObject([{ engine, name, at: madeAt, isGood: true }]);
  });

  it('the notes of a member of Galera, and of the databases that an apply has made', async () => {
    const before = `from relais.mariadb import places
from relais.postgresql.named_databases import MADE
places.MEMBER_AT = given + places.MEMBER_AT`;
    const found = await evaluate('201a5436/one', before, '[places.read_member_at(), Path(given + MADE).read_text()]');
    expect(found).toEqual([1799401589, 'shop\n']);
  });

  it('the place of etcd’s data on the arbiter', async () => {
    const unit = '/etc/systemd/system/relais-etcd-shop.service';
    const [place] = read('201a5436/arbiter', unit).match(/ETCD_NAME=\S+ ETCD_DATA_DIR=\S+ /) ?? ['none'];
    expect((await desiredFor('201a5436')).text('arbiter', unit)).toContain(place);
  });
});

describe('of 100ab147', () => {
  it('the key of an off-site store, which follows from its password', async () => {
    const { backups } = (await desiredFor('100ab147')).config;
    const { publicKey } = storeKey(secret(read('100ab147/password')), backups!.store);
    expect(read('100ab147/arbiter', storeHome, '.ssh/authorized_keys')).toContain(`shop 14" ${publicKey}\n`);
  });

  it.each([
    ['www-data', '/var/www/uploads'],
    [stackUser('notes'), volumesFolder('notes')],
  ])('the replicated folder of %s, and the key of its node', (user, folder) => {
    const { folders, deviceIds } = readConfigurationXml(read('100ab147/one', configurationFile(user)));
    expect([folders, [...deviceIds.keys()]]).toEqual([[folder], ['one', 'two']]);
    expect(deviceIdOf(read('100ab147/one', certificateFile(user)))).toBe(deviceIds.get('one'));
  });

  it('a deleted file', () => {
    const kept = filesIn(at('100ab147/one', versionsFolder('www-data', '/var/www/uploads')));
    expect(kept).toEqual({ 'b~20270108-094111.jpg': 'deleted picture\n' });
  });
});

describe.each([
  {
    commit: '100ab147',
    jobs: [
      1,
      33,
      {
        mail: [1_799_401_380, 'two', 'ok', 1_799_401_382, 'ok'],
        report: [1_799_401_381, 'two', '3', 1_799_401_382, '3'],
      },
    ],
    valkey: [[['567b47e7', 'copy', 0, 0]], null, 1_799_401_391_645],
    session: 'sess_b1a6eaedb5e18e518c7b5c79476f9524',
  },
  {
    commit: '23b1ea40',
    jobs: [
      1_799_402_096,
      9,
      {
        mail: [1_799_402_100, 'one', 'ok', 1_799_402_101, 'ok'],
        report: [1_799_402_100, 'one', '3', 1_799_402_101, '3'],
      },
    ],
    valkey: [[['e16c21b2', 'new', 0, 1_799_402_093_144]], 0, 1_799_402_156_149],
    session: 'site-shop.test/sess_6205db82cf1aad5b47fc1cfe1cabc677',
  },
])('of $commit', ({ commit, jobs, valkey, session }) => {
  it('the record of jobs', async () => {
    const before = 'from relais.jobs.record import RECORDS, parse_record';
    expect(await evaluate(`${commit}/one`, before, 'parse_record(Path(given + RECORDS, "web").read_text())')).toEqual(
      jobs,
    );
  });

  it('the history in Valkey’s keys', async () => {
    const before = `from dataclasses import astuple
from relais.valkey.history import parse_history`;
    const history = 'astuple(parse_history(*Path(given, "valkey.txt").read_text().splitlines()))[:3]';
    expect(await evaluate(commit, before, history)).toEqual(valkey);
  });

  it('a session', async () => {
    const { folder } = JSON.parse((await desiredFor(commit)).text('one', '/etc/relais/sessions.json')) as {
      folder: string;
    };
    const before = `from relais.sessions.folder import Folder
from relais.sessions.removals import Removals
folder = Folder(given + "${folder}", Removals(given + "/none", 0))`;
    const found = await evaluate(
      `${commit}/one`,
      before,
      '{name: Path(folder.at(name)).read_text() for name in folder.seen}',
    );
    expect(found).toEqual({ [session]: 'user|s:3:"ada";' });
  });
});

describe('of adfa4f22', () => {
  it('the history of visitors', () => {
    const fact = minutesIn(at('adfa4f22/one', minutesFile));
    expect(fact.read(askHere(fact.ask))).toMatchObject({
      minutes: [{ atS: 1_799_401_860, requests: 7, errors: 0, refused: 0, abandoned: 0, late: 0, p90Ms: 0 }],
    });
  });

  it('the zone of two places, whose names the admin’s DNS host has', async () => {
    const zone = '/etc/relais/name/own.zone';
    expect((await desiredFor('adfa4f22')).text('one', zone)).toBe(read('adfa4f22/one', zone));
  });

  it('the key of the tunnel, and the mark of a node that no longer serves alone', async () => {
    const before = `from unittest.mock import patch
from relais.ingress import table, tunnel
from relais.system import wireguard
with patch.object(wireguard, "run", return_value=""):
    text = wireguard.configuration(Path(given + wireguard.NODE_KEY).read_text(), tunnel.PURPOSE, 1, "", 0)`;
    const [text, isUsed] = (await evaluate('adfa4f22/one', before, '[text, os.path.exists(given + table.USED)]')) as [
      string,
      boolean,
    ];
    // PKCS #8 of X25519: RFC 8410.
    const key = Buffer.from('302e020100300506032b656e04220420', 'hex');
    const own = Buffer.from(/^PrivateKey = (.+)$/m.exec(text)?.[1] ?? '', 'base64');
    const pair = createPrivateKey({ key: Buffer.concat([key, own]), format: 'der', type: 'pkcs8' });
    const open = createPublicKey(pair).export({ format: 'der', type: 'spki' }).subarray(-32).toString('base64');
    expect([`relais0\t${open}\n`, isUsed]).toEqual([read('adfa4f22/public-key-of-one.txt'), true]);
  });
});

describe('of 23b1ea40', () => {
  it('the accounts of sites, with their folders and logins', async () => {
    const before = `from dataclasses import asdict
from relais.site_users import state
state.STATE = Path(given + str(state.STATE))`;
    const { sites } = settingsOf((await desiredFor('23b1ea40')).config, 16);
    expect(await evaluate('23b1ea40/one', before, 'asdict(state.read_state())')).toMatchObject({
      sites: Object.fromEntries(
        sites.map(({ name, user, pool, written, closed }) => [name, { user, pool, written, closed }]),
      ),
      runs_as: { 'shop.test': 'shop', 'blog.test': 'blog' },
      owners: { '/var/www/uploads': ['shop'] },
      grantees: { 'mariadb shop': ['shop'] },
      former_acls: { '/var/www/uploads': '0200000001000700ffffffff04000500ffffffff20000500ffffffff' },
    });
    expect(sites).toHaveLength(2);
  });

  it('a logout', async () => {
    const before = `from relais.sessions.removals import Removals
from relais.sessions.service import REMOVALS`;
    const time =
      'str(Removals(given + REMOVALS, 0).logout_time("site-shop.test/sess_1750f58fdf85ff81d8da6b97dcaeabe4"))';
    expect(await evaluate('23b1ea40/one', before, time)).toBe('1799402110254157335');
  });

  it('the record of a replicated folder', async () => {
    const before = `from dataclasses import asdict
from relais.uploads.record import read_records`;
    const record = 'asdict(read_records(Path(given, "var/lib/relais-files/shop"))["/var/www/uploads"])';
    expect(await evaluate('23b1ea40/one', before, record)).toMatchObject({
      is_behind: false,
      holds_all: false,
      held: [],
    });
  });

  /** Another digest for the same code would run each site's migration again. */
  it.each([
    { site: 'shop.test', state: 'done', count: 2, backup: '2027-01-08-0955-16' },
    { site: 'blog.test', state: 'failed', count: 1, backup: '2027-01-08-0955-46' },
  ])(
    'the record of migrations of $site, whose last version is that of its code',
    async ({ site, state, count, backup }) => {
      const wanted = (await desiredFor('23b1ea40')).element('one', `migration ${site}`);
      if (wanted?.kind !== 'migration') throw new Error(`${site} has no migration.`);
      const query = migrationKind.query(wanted);
      const argv = [...query.argv.slice(0, -1), at('23b1ea40/one', query.argv.at(-1) ?? '')];
      const { record } = migrationKind.read({ ...askHere({ ...query, argv }), exitCode: 0 }, wanted) ?? {};
      expect(record).toMatchObject({
        serial: 4,
        last: { state, version: wanted.version, backups: { mariadb: backup } },
      });
      expect([record?.done.length, record?.done.includes(wanted.version)]).toEqual([count, state === 'done']);
    },
  );

  it('the backup of SQLite before a migration', async () => {
    const before = `import sqlite3, subprocess
from unittest.mock import Mock
from relais.migrations import sqlite_backups as backups
backups.BACKUPS = Path(given + str(backups.BACKUPS))
backups.print, backups.os = Mock(), Mock(**{"path.exists.return_value": False, "path.realpath": str})
backups.Database.account = lambda _: (0, 0)
backups.Database.run = lambda _, *words: subprocess.run([each.replace("/var/www/uploads", given) for each in words], check=True)
backups.restore("shop.test", "2027-01-08-095520", "/var/www/uploads/guests.db")`;
    const rows = 'sqlite3.connect(given + "/guests.db").execute("SELECT name FROM guests").fetchall()';
    expect(await evaluate('23b1ea40/one', before, rows)).toEqual([['Ada']]);
  });
});
