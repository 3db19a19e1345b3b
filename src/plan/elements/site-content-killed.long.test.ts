import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, readlinkSync, rmSync, statSync, utimesSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { contentHere, filesIn, writeFiles } from '../../../test/content-here.ts';

const { folder, site, link, place, clear, remove } = contentHere();
beforeEach(clear);
afterAll(remove);

const first = { 'index.php': 'one', 'wp.php': 'wp 1', 'inc/old.php': 'old' };
const second = { 'index.php': 'two', 'wp.php': 'wp 1', 'new/page.php': 'new' };
const theirs = { 'uploads/1.jpg': 'picture 1', 'uploads/2.jpg': 'picture 2', 'wp.php': 'wp updated itself' };

/** What others wrote is younger than the mark of a version; a copy of a site is younger altogether. */
const age = (): void => {
  const mark = path.join(site, 'versions/aa.complete');
  if (!existsSync(mark)) return;
  const last = Math.max(...Object.keys(first).map((name) => statSync(`${link}/${name}`).ctimeMs));
  utimesSync(mark, last / 1000 + 0.001, last / 1000 + 0.001);
  for (const name of Object.keys(theirs)) {
    while (statSync(`${link}/${name}`).ctimeMs <= statSync(mark).mtimeMs) chmodSync(`${link}/${name}`, 0o666);
  }
};

it.each([
  ['the first version of a program', { program: 'program' }, undefined],
  ['a folder that others began to write to', {}, ''],
  ['the same where the kernel can not exchange names', { env: { NO_EXCHANGE: '1' } }, ''],
  ['a later version', { program: 'program' }, 'program'],
] as const)(
  'loses nothing where it is killed anywhere, and ends as if it never was: %s',
  (_, how, before) => {
    if (before !== undefined) {
      place('aa', first, { program: before });
      writeFiles(link, theirs, Date.now() / 1000 + 5);
    }
    const copy = path.join(folder, 'copy');
    rmSync(copy, { recursive: true, force: true });
    spawnSync('cp', ['-a', site, copy]);
    const start = (): void => {
      rmSync(site, { recursive: true });
      spawnSync('cp', ['-a', copy, site]);
      age();
    };
    start();
    expect(place('bb', second, how)).toMatchObject({ status: 0, stderr: '' });
    const wanted = { ...second, ...(before === undefined ? {} : theirs) };
    expect(filesIn(link)).toEqual(wanted);
    let cut = 1;
    for (; ; cut += 1) {
      start();
      if (place('bb', second, { ...how, cut }).signal === null) break;
      // Two renames in place of one leave a moment without a page, never without a file.
      const left =
        'env' in how && !existsSync(`${link}/`)
          ? filesIn(path.join(site, 'live'))
          : existsSync(link)
            ? filesIn(link)
            : {};
      if (before !== undefined) expect(left, `killed before change ${cut}`).toMatchObject(theirs);
      // Another version may come next, as well as the same.
      const [digest, next] = cut % 2 === 0 ? ['bb', second] : ['cc', { ...second, 'index.php': 'three' }];
      expect(place(digest, next, how), `killed before change ${cut}`).toMatchObject({ status: 0 });
      expect(filesIn(link), `killed before change ${cut}`).toEqual({ ...wanted, 'index.php': next['index.php'] });
    }
    expect(cut).toBeGreaterThan(8);
  },
  300_000,
);

// Once the link leads to the version, the plan is empty: no later run would delete the copy.
it.each(['', 'program'])(
  'has no spare copy left when an earlier version is served again: %j',
  (program) => {
    place('aa', first, { program });
    for (let cut = 1; ; cut += 1) {
      place('bb', second, { program });
      const { signal } = place('aa', first, { program, cut });
      if (readlinkSync(link) === 'versions/aa') break;
      expect(signal).toBe('SIGKILL');
    }
    expect(readdirSync(site).filter((name) => name.startsWith('.'))).toEqual([]);
  },
  300_000,
);
