/** A node that may have lost something never teaches one that has not. With the real Syncthing, on loopback. */
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, it, type TestContext, vi } from 'vitest';
import { type CopyingNode, folderId, syncthingPair } from '../../../test/support/syncthing-pair.ts';
import { needPackage } from '../../extras/lab/choose-engine.ts';

type Files = Record<string, string>;

const patience = { timeout: 90_000, interval: 250 };

const write = ({ uploads }: CopyingNode, files: Files): void => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(uploads, name)), { recursive: true });
    writeFileSync(path.join(uploads, name), text);
  }
};
const remove = ({ uploads }: CopyingNode, name: string): void => rmSync(path.join(uploads, name), { recursive: true });

const allHave = (nodes: readonly CopyingNode[], files: Files): Promise<void> =>
  vi.waitFor(() => {
    for (const node of nodes) {
      expect([node.hasCaughtUp(), node.files()]).toEqual([true, files]);
      expect(node.log()).not.toMatch(/holds all files|Traceback/);
    }
  }, patience);

/** `one` has the visitors, and both have these files. */
const pairWith = async (files: Files, test: TestContext): Promise<readonly [CopyingNode, CopyingNode]> => {
  const [one, two, end] = await syncthingPair();
  test.onTestFailed(() => void process.stderr.write(`one:\n${one.log()}\ntwo:\n${two.log()}`));
  test.onTestFinished(end);
  one.setVisitors('here');
  write(one, files);
  await Promise.all([one.boot(), two.boot()]);
  await allHave([one, two], files);
  return [one, two];
};

/** Returns a moment after all writes so far, and before all later ones. */
const moment = async (): Promise<number> => {
  await sleep(30);
  const now = Date.now();
  await sleep(30);
  return now;
};

describe.concurrent('after a boot', { timeout: 240_000 }, () => {
  beforeAll(async () => {
    for (const name of ['syncthing', 'rsync']) await needPackage(name, name, () => {});
  }, 600_000);

  it('rsync --delete on the node with the visitors counts, and an emptied folder does not', async (test) => {
    const [one, two] = await pairWith({ changed: 'old', gone: 'gone' }, test);
    const [source, empty] = [path.join(one.state, 'new'), path.join(one.state, 'empty')];
    const replaceBy = (folder: string) => execFileSync('rsync', ['-a', '--delete', `${folder}/`, one.uploads]);
    for (const folder of [source, empty]) mkdirSync(folder);
    const files = { changed: 'the new one', added: 'added' };
    write({ ...one, uploads: source }, files);
    one.startFlush();
    await vi.waitFor(() => statSync(path.join(one.state, 'noticed/.lock')), patience);
    write(one, { seen: 'by flush' });
    await vi.waitFor(() => expect(readdirSync(path.join(one.state, 'noticed'))).toHaveLength(2), patience);
    await allHave([one, two], { changed: 'old', gone: 'gone', seen: 'by flush' });
    replaceBy(empty);
    await sleep(5000);
    expect(readdirSync(one.uploads)).toEqual([]);
    replaceBy(source);
    await vi.waitFor(() => expect(one.log()).toContain('Its files count'), patience);
    await one.scan();
    await allHave([one, two], files);
    expect(two.versions()).toContain('gone');
  });

  it('of a node that lost its power, no empty, short or missing file reaches the other one', async (test) => {
    const [one, two] = await pairWith({ old: 'old', gone: 'gone' }, test);
    const loseIndex = one.saveIndex();
    const whole = { 'deleted later': 'a', 'replaced later': 'first' };
    write(one, whole);
    const flushedUntil = await moment();
    const sent = { 'a/em*pty [1] ': 'whole', 'é/short': 'whole file', zeros: 'whole', missing: 'whole' };
    write(one, sent);
    await allHave([two], { old: 'old', gone: 'gone', ...whole, ...sent });
    await one.crash(flushedUntil);
    loseIndex();
    write(one, { 'a/em*pty [1] ': '', 'é/short': 'whole', zeros: 'wh\0\0\0', 'only here': 'par', 'never written': '' });
    for (const name of ['missing', 'gone']) remove(one, name);
    remove(two, 'deleted later');
    write(two, { 'replaced later': 'second' });
    await two.scan();
    one.setVisitors('elsewhere');
    await one.boot();
    await allHave([one, two], { old: 'old', gone: 'gone', 'replaced later': 'second', ...sent });
    await vi.waitFor(() => expect(one.aside()).toEqual({ 'only here': 'par', 'never written': '' }), patience);
    expect(one.versions().toSorted()).toEqual(['a', 'first']);
    expect(two.versions()).toEqual([]);
  });

  it('of both nodes, each gets the whole files that only the other one had', async (test) => {
    const [one, two] = await pairWith({ old: 'old' }, test);
    write(two, { 'begun on two': 'first' });
    await allHave([one, two], { old: 'old', 'begun on two': 'first' });
    const loseIndexes = [one.saveIndex(), two.saveIndex()];
    const sent = { both: 'whole', empty: 'whole', 'replaced later': 'first' };
    write(one, sent);
    await allHave([two], { old: 'old', 'begun on two': 'first', ...sent });
    const unsent = { 'new/unsent': 'whole', 'begun on two': 'second' };
    await two.crash(await moment());
    write(one, unsent);
    await one.crash(await moment());
    for (const lose of loseIndexes) lose();
    truncateSync(path.join(one.uploads, 'empty'));
    await one.boot();
    // Visitors get no empty file meanwhile.
    expect(one.files()).toEqual({ old: 'old', both: 'whole', 'replaced later': 'first', ...unsent });
    write(one, { 'replaced later': 'second' });
    await two.boot();
    await allHave([one, two], { old: 'old', ...sent, 'replaced later': 'second', ...unsent });
    await vi.waitFor(() => expect([one.aside(), two.aside()]).toEqual([{}, {}]), patience);
  });

  const before = { same: 'same', changed: 'old', 'folder/deleted': 'old' };
  const after = { same: 'same', changed: 'newer', added: 'newer' };

  /** Returns the nodes after visitors have made these changes, with `one` switched off and its folder as before. */
  const withOldFolder = async (test: TestContext) => {
    const [one, two] = await pairWith(before, test);
    const restoreIndex = one.saveIndex();
    execFileSync('cp', ['-a', one.uploads, `${one.uploads}.old`]);
    write(one, { changed: 'newer', added: 'newer' });
    remove(one, 'folder');
    await one.scan();
    await allHave([two], after);
    await one.crash();
    rmSync(one.uploads, { recursive: true });
    renameSync(`${one.uploads}.old`, one.uploads);
    one.setVisitors('elsewhere');
    return { one, two, restoreIndex };
  };

  it('from a snapshot, nothing old reaches the other node, and later changes do', async (test) => {
    const { one, two, restoreIndex } = await withOldFolder(test);
    restoreIndex();
    await one.boot();
    await allHave([one, two], after);
    write(one, { later: 'later' });
    await allHave([one, two], { ...after, later: 'later' });
  });

  it('with an old data disk beside a new index, nothing counts as changed or deleted', async (test) => {
    const { one, two } = await withOldFolder(test);
    await one.boot();
    await allHave([one, two], after);
  });

  it('with a folder from a backup and no index, its old files are set aside', async (test) => {
    const { one, two } = await withOldFolder(test);
    write(one, { changed: 'old', 'only in the backup': 'whole' });
    execFileSync('sh', ['-c', 'rm -r "$0"/index-* "$1/.stfolder"', one.state, one.uploads]);
    writeFileSync(path.join(one.state, 'restored-folders'), `${folderId}\n`);
    await one.boot();
    await allHave([one, two], { ...after, 'only in the backup': 'whole' });
    expect(one.aside()).toEqual({ changed: 'old', 'folder/deleted': 'old' });
  });

  it.for([
    ['after the end of a volume', []],
    ['with a new owner', ['.stfolder']],
  ] as const)('%s, what visitors have deleted since does not come back from the spare', async ([, markers], test) => {
    const [one, two, end] = await syncthingPair();
    test.onTestFinished(end);
    one.setVisitors('here');
    write(two, before);
    for (const marker of markers) mkdirSync(path.join(two.uploads, marker));
    execFileSync('cp', ['-a', `${two.uploads}/.`, one.uploads]);
    await moment();
    for (const node of [one, two]) node.markAsCopy();
    await moment();
    write(one, { changed: 'newer', added: 'newer' });
    remove(one, 'folder');
    write(two, { 'written later': 'whole' });
    await Promise.all([one.boot(), two.boot()]);
    await allHave([one, two], { ...after, 'written later': 'whole' });
    expect([two.aside(), two.versions()]).toEqual([{}, ['old', 'old']]);
    const names = () => [one, two].flatMap(({ uploads }) => readdirSync(uploads));
    await vi.waitFor(() => expect(names().filter((name) => /^folder|^\.relais/.test(name))).toEqual([]), patience);
  });

  it('without its disk, the folder is not copied until it was examined', async (test) => {
    const { one, two } = await withOldFolder(test);
    renameSync(one.uploads, `${one.uploads}.disk`);
    mkdirSync(one.uploads);
    await one.boot();
    rmSync(one.uploads, { recursive: true });
    renameSync(`${one.uploads}.disk`, one.uploads);
    await one.scan();
    expect(readFileSync(path.join(one.state, 'config.xml'), 'utf8')).toContain('.stfolder-examined');
    await one.crash();
    await one.boot();
    await allHave([one, two], after);
  });

  it('under an earlier relais, the empty files that a power cut left are repaired at the first start', async (test) => {
    const [one, two] = await pairWith({ upload: 'whole', lock: '' }, test);
    await two.crash();
    truncateSync(path.join(one.uploads, 'upload'));
    await one.scan();
    await one.crash();
    rmSync(path.join(one.state, 'examined.json'));
    await Promise.all([one.boot(), two.boot()]);
    await allHave([one, two], { upload: 'whole', lock: '' });
    expect(two.versions()).toEqual([]);
  });
});
