import {
  chownSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openScript } from './code-cache.ts';

describe('the cache of compiled code', () => {
  let top: string;
  let folder: string;
  beforeEach(() => {
    top = mkdtempSync(join(tmpdir(), 'relais-code-cache-'));
    folder = join(top, 'compiled');
  });
  afterEach(() => rmSync(top, { recursive: true }));

  /** @returns whether the run got code from the cache */
  const run = ({ name = 'program-a.js', verb = 'status', workMs = 100 } = {}): boolean => {
    writeFileSync(join(top, name), `(() => '${name} → done')()`);
    const { script, saveCode } = openScript(join(top, name), { folder, verb });
    expect(script.runInThisContext()).toBe(`${name} → done`);
    saveCode(workMs);
    return script.cachedDataRejected === false;
  };
  const savedFile = (): string => join(folder, readdirSync(folder)[0] ?? '');

  it('serves the next run of the same verb and the same build', () => {
    expect([run(), run(), run({ verb: 'plan' }), run({ name: 'program-b.js' })]).toEqual([false, true, false, false]);
  });

  it('is written again only by a run that does much more work', () => {
    run();
    const { ino } = statSync(savedFile());
    run({ workMs: 140 });
    expect(statSync(savedFile()).ino).toBe(ino);
    run({ workMs: 200 });
    expect(statSync(savedFile()).ino).not.toBe(ino);
  });

  it.each([
    ['is empty', () => Buffer.alloc(0)],
    ['has another byte', (bytes: Buffer) => bytes.with(-20, (bytes.at(-20) ?? 0) ^ 1)],
  ])('replaces a file that %s', (_, damage) => {
    run();
    writeFileSync(savedFile(), damage(readFileSync(savedFile())));
    expect([run(), run()]).toEqual([false, true]);
  });

  it.runIf(process.geteuid?.() === 0)('neither reads nor writes the cache of another user', () => {
    run();
    for (const path of [savedFile(), folder]) chownSync(path, 65_534, 65_534);
    expect([run(), run()]).toEqual([false, false]);
  });

  it('deletes old files of other builds', () => {
    run();
    utimesSync(savedFile(), 0, 0);
    run({ name: 'program-b.js', verb: '../elsewhere' });
    expect(readdirSync(folder)).toEqual([expect.stringMatching(/^program-b-.*\.none$/)]);
  });

  it('is left out where its folder can not be made', () => {
    writeFileSync(folder, '');
    expect([run(), run()]).toEqual([false, false]);
  });
});
