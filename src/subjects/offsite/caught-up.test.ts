/** When a node without visitors may send: the program's own functions, with stand-ins for Pacemaker and the programs that copy. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-caught-up-'));
afterAll(() => rmSync(root, { recursive: true }));

const write = (file: string, text: string): string => {
  const whole = path.join(root, file);
  mkdirSync(path.dirname(whole), { recursive: true });
  writeFileSync(whole, text, { mode: 0o755 });
  return whole;
};
const programs = '/usr/local/lib/relais';

/** `turns` runs the sender's loop on the node two, while the clock goes on. It returns whether two sends, and why not. */
const python = startPython(
  `import os, sys
os.environ["RELAIS_ROOT"] = sys.argv[1]
sys.path.insert(0, sys.argv[2])
sys.dont_write_bytecode = True
from relais.offsite import alerts, turns as offsite
from relais.offsite.caught_up import last_apply
offsite.SETTINGS.update(node="two", nodes=["one", "two"], addresses=["192.0.2.10"], servicesWithFiles=["web"])
offsite.SETTINGS.update(folders=[{"path": "/var/lib/valkey"}])
def turns(serves=False, quorum=True, applied=None, other="serving"):
    values = {offsite.ATTRIBUTE: {"one": other, "two": "no"}, offsite.APPLIED_ATTRIBUTE: {"one": applied or last_apply()}}
    offsite.find_present, offsite.ask_attribute = lambda ip: serves, lambda name: dict(values[name])
    offsite.succeeds_soon, offsite.SETTLE_S = lambda *words: quorum, 0
    offsite.take_turns()
    try:
        why = None
        offsite.catch_up()
    except offsite.Refused as refused:
        why = str(refused)
    offsite.take_turns()
    return [offsite.TURN.is_own, why]
`,
  root,
  path.join(import.meta.dirname, '../../node'),
);

/** Each list of turns begins with a start of the program. */
const afterTurns = (...turns: readonly object[]) =>
  python('print(json.dumps([turns(**each) for each in given][-1]))', turns);

const answer = (program: string, text: string, exitCode = 0) =>
  write(`${programs}/${program}`, `#!/bin/sh\necho '${text}'\nexit ${exitCode}\n`);
const appendFile = '/var/lib/valkey/appendonlydir/appendonly.aof.1.incr.aof';
const history = '/var/lib/relais/history/20261222-100000-aaaa';
const lastApply = async () => String(await python('print(json.dumps(last_apply()))', null));

beforeEach(() => {
  answer('files', '');
  answer('valkey', '{"role":"copy","copied":true}');
  write(appendFile, '');
  write(`${history}/outcome.json`, '{"outcome":"done"}');
  write(`${history}/relais.yaml`, 'cluster: shop');
});

describe.skipIf(!hasPython)('a node without visitors', () => {
  it('sends when it has everything', async () => {
    expect(await afterTurns({})).toEqual([true, null]);
  });

  it('does not send files that are behind, unless it gets the visitors', async () => {
    answer('files', '12 files are missing', 1);
    expect(await afterTurns({})).toEqual([false, expect.stringContaining('12 files are missing')]);
    expect(await afterTurns({}, { serves: true, other: 'no' })).toEqual([true, null]);
  });

  it('does not send before Valkey has the new data, and has them in its files', async () => {
    utimesSync(path.join(root, appendFile), 1000, 1000);
    expect(await afterTurns({})).toEqual([false, expect.stringContaining('to its disk')]);
    answer('valkey', '{"role":"copy","copied":false}');
    expect(await afterTurns({})).toEqual([false, expect.stringContaining('does not have the data')]);
    answer('valkey', '', 1);
    expect(await afterTurns({})).toEqual([false, expect.stringContaining('does not answer')]);
  });

  it('does not send a site of before the last apply, but does where that apply changed nothing of it', async () => {
    const later = (await lastApply()).replace('100000', '110000');
    expect(await afterTurns({ applied: later })).toEqual([true, null]);
    mkdirSync(path.join(root, 'srv/relais/shop.test'), { recursive: true });
    symlinkSync('versions/old', path.join(root, 'srv/relais/shop.test/current'));
    expect(await afterTurns({ applied: later })).toEqual([false, expect.stringContaining('lacks the apply')]);
    expect(await afterTurns({ applied: later.replace('110000', '090000') })).toEqual([true, null]);
  });

  it('has to catch up again after it was cut off', async () => {
    const sends = await python(
      `turns()
with open(alerts.PROGRAMS + "/files", "w") as program:
    program.write("#!/bin/sh\\nexit 1\\n")
print(json.dumps([turns()[0], turns(quorum=False)[0], turns()[0]]))`,
      null,
    );
    expect(sends).toEqual([true, false, false]);
  });
});

it.skipIf(!hasPython)('says its role again each minute, and still writes the notes for late backups', async () => {
  write(`${programs}/due`, '#!/bin/sh\n');
  const seen = await python(
    `import time
commands, asked, clock, usual = [], [], time.monotonic() + 1000, time.monotonic
offsite.find_present = lambda ip: False
offsite.ask_attribute = lambda name: {"one": "serving", "two": "no"} if name == offsite.ATTRIBUTE else {}
offsite.succeeds_soon = alerts.succeeds_soon = lambda *words: commands.append(words) or True
offsite.is_sending = alerts.is_sending = lambda: asked.append(clock) and False
seen, reported_at = [], None
try:
    time.monotonic = lambda: clock
    for passed in (0, 5, 60):
        clock += passed
        commands.clear()
        offsite.take_turns()
        asked.clear()
        reported_at = alerts.report_freshness(reported_at)
        seen.append([any(offsite.ATTRIBUTE in words for words in commands), bool(asked)])
finally:
    time.monotonic = usual
print(json.dumps(seen))`,
    [],
  );
  expect(seen).toEqual([
    [true, true],
    [false, false],
    [true, true],
  ]);
});
