/** The records whose samples were written without a lab open, whole. See left/README.md. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { recordsOf } from '../../src/actions/look-back/look-back.ts';
import { pointFolder, readPoint } from '../../src/actions/upgrade/restore-point.ts';
import { minutesFile, minutesIn } from '../../src/extras/web/visitors.ts';
import type { Host } from '../../src/hosts/host.ts';
import { askHere } from '../ask-here.ts';
import { startPython } from '../support/python.ts';

const at = (...names: readonly string[]): string => path.join(import.meta.dirname, 'left', ...names);
const read = (...names: readonly string[]): string => readFileSync(at(...names), 'utf8');

const python = startPython('from unittest.mock import Mock\n');

describe('of 34c3b788', () => {
  const minuteS = 1_799_546_400;

  it('the records of a minute, with each of their fields', () => {
    const folder = at('34c3b788/one/var/lib/relais');
    const stored = ['look-back', 'visitors/look-back']
      .flatMap((each) => readFileSync(`${folder}/${each}/2027-01-10`, 'utf8').trim().split('\n'))
      .map((line) => JSON.parse(line) as { minute: number; kind: string })
      .filter(({ minute }) => minute === minuteS);
    expect(stored.map(({ kind }) => kind)).toEqual(['database', 'machine', 'visitors']);
    const fact = recordsOf(minuteS, folder);
    expect(fact.read(askHere(fact.ask))).toMatchObject(stored);
  });

  it('the history of visitors, with the seconds for which the node served', () => {
    const fact = minutesIn(at('34c3b788/one', minutesFile));
    expect(fact.read(askHere(fact.ask))).toMatchObject({
      minutes: [
        { atS: minuteS, requests: 4, errors: 1, refused: 0, abandoned: 0, late: 1, p90Ms: 30_000, servedS: 59 },
      ],
    });
  });
});

describe('of e6e91a3a', () => {
  it('the restore point of an upgrade', async () => {
    const host: Partial<Host> = { read: async (file) => readFileSync(at('e6e91a3a/lan-master', file)) };
    const point = await readPoint({ hosts: new Map([['lan-master', host as Host]]) });
    expect(point).toMatchObject(JSON.parse(read('e6e91a3a/lan-master', pointFolder, 'point.json')));
  });
});

describe('of aa0908d7', () => {
  it('what a spare has agreed on with the node that serves', async () => {
    // Since then, the node that serves has changed both files. The nodes never had the same /etc/motd. A package gets its version.
    const program = `from relais.setup.follow import decide, exchange
from relais.system.files import read_json
record = read_json(given + exchange.record_file("one"))
same = {"account:ada": "ada:/home/ada:/bin/bash", "package:curl": "chosen 8.14"}
own, serving = (
    {"debian": "13", "values": {**same, "/etc/shop.conf": conf, "/etc/motd": motd}, "skipped": [], "numbers": {}}
    for conf, motd in (("9d7dbc3bcd69", "two"), ("new", "one"))
)
agreed = decide.settle(own, serving, record["agreed"])
print(json.dumps([record["id"], agreed == record["agreed"] | {"package:curl": "8.14"}, decide.decide(own, serving, agreed).wanted]))`;
    expect(await python(program, at('aa0908d7/two'))).toEqual(['54839afd008649e1', true, { '/etc/shop.conf': 'new' }]);
  });
});

describe('of 2ac22e2b', () => {
  const evaluate = (before: string, expression: string) =>
    python(
      `from relais.volume.places import HOME
volume = Mock(home=f"{given}/one{HOME}/web")
${before}
print(json.dumps(${expression}))`,
      at('2ac22e2b'),
    );

  it('what a node knows about its copy of a volume', async () => {
    const before = 'from relais.volume.record import load_own\nown = load_own(volume)';
    expect(await evaluate(before, '{**own._asdict(), "record": own.record.as_json()}')).toEqual({
      record: {
        number: 1_799_462_000,
        complete: ['one', 'two'],
        size: 2 ** 31,
        isInUse: true,
        recovered: 1_799_461_000,
      },
      ...{ generation: 7, is_doubtful: true, recovered: 1_799_460_000 },
    });
  });

  it('the folders of a volume, and which plain folder is a copy of it', async () => {
    const copies = '{path: os.path.exists(spare.stamp_of(volume, path)) for path in spare.list_copies(volume)}';
    expect(await evaluate('from relais.volume.bound import spare', copies)).toEqual({
      '/srv/invoices': false,
      '/var/www/uploads': true,
    });
  });

  it('the owner of a folder, whose accounts have other numbers here', async () => {
    const before = `from relais.volume.bound import owners
attributes = {"trusted.relais.owner": open(f"{given}/owner.txt", "rb").read()}
os.listxattr, os.getxattr = lambda _: list(attributes), lambda _, name: attributes[name]
owners.pwd = Mock(getpwnam={"www-data": Mock(pw_uid=82)}.__getitem__)
owners.grp = Mock(getgrnam={"www-data": Mock(gr_gid=83)}.__getitem__)`;
    expect(await evaluate(before, 'owners.find_renumberings("/var/www/uploads")')).toEqual([
      ['user', 33, 82],
      ['group', 33, 83],
    ]);
  });

  it('the clock by which old versions expire, 10 s later on a node whose clock has jumped', async () => {
    const before = `from relais.volume.versions import history
history.write_file, history.time = Mock(), Mock(time=lambda: 2e9, monotonic=lambda: 610.25)`;
    expect(await evaluate(before, 'history.History(f"{volume.home}/versions").advance_clock()')).toBe(1_799_462_020.5);
  });
});
