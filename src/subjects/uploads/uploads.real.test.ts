/** Copied folders on real hosts: nothing is deleted for a disk that is missing, empty or old, and status says within a minute what keeps a file from the others. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { isAll } from '../../../test/real/extent.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { powerOff, powerOffAll, powerOn, waitForLogin } from '../../extras/lab/power.ts';

const impossible = await realHostsImpossible();
const folder = mkdtempSync(path.join(tmpdir(), 'relais-copied-'));
const uploads = '/var/www/uploads';

/** What the manual promises for a finding; copies are there after a second, on a busy machine later. */
const patience = patiently(60_000);

const makeMembers = `import sqlite3
members = sqlite3.connect('${uploads}/members.db')
members.execute('create table members (id integer primary key)')
members.executemany('insert into members values (?)', [(n,) for n in range(1000)])
members.commit()`;

describe.skipIf(impossible !== undefined)('folders that programs write into', () => {
  const { lab } = labForTests({ name: 'copied', nodes: ['one', 'two'], hosts: 'uploads' });
  const { run, relais, status, on, tryOn } = adminOf(lab, () => folder);

  const filesOn = async (node: string): Promise<readonly string[]> =>
    (await tryOn(node, `ls ${uploads}`)).trim().split('\n');
  const write = (node: string, name: string): Promise<string> =>
    tryOn(node, `runuser -u www-data -- sh -c 'echo ${name} >${uploads}/${name}'`);
  const haveAll = (names: readonly string[]): Promise<void> =>
    vi.waitFor(async () => {
      for (const node of ['one', 'two']) expect(await filesOn(node)).toEqual(expect.arrayContaining([...names]));
    }, patience);
  /** A lost connection is YELLOW for its first minute, counted from the next look of the node's timer. */
  const isNamed = (words: RegExp): Promise<void> =>
    vi.waitFor(async () => {
      const { verdict, findings } = await status();
      expect(findings.map(({ message }) => message).join('\n')).toMatch(words);
      expect(verdict).toBe('red');
    }, patiently(150_000));

  beforeAll(async () => {
    const [one, two] = lab().hosts;
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site', 'index.html'), 'Open');
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: copied
nodes: { one: ${one?.address}, two: ${two?.address} }
fencing: none
accept: [split-brain, asynchronous-files:web]
backups: none
services:
  web:
    address: ${one?.address.replace(/\d+$/, '100')}/24
    apache: { sites: { up.test: { root: ./site } } }
    sync: [${uploads}]
`,
    );
    // As clusters that an earlier version made have it: both sides with files, and a timer that copies with --delete.
    await Promise.all(
      ['one', 'two'].map((node) =>
        tryOn(
          node,
          `mkdir -p ${uploads} && echo ${node} >${uploads}/only-on-${node} && echo same >${uploads}/on-both && chown -R www-data: ${uploads}
printf '[Service]\\nType=oneshot\\nExecStart=/bin/rm -rf ${uploads}/.stfolder\\n' >/etc/systemd/system/relais-sync.service
printf '[Timer]\\nOnActiveSec=1\\nOnUnitInactiveSec=1\\nAccuracySec=1\\n[Install]\\nWantedBy=timers.target\\n' >/etc/systemd/system/relais-sync.timer
systemctl daemon-reload; systemctl --quiet enable --now relais-sync.timer`,
        ),
      ),
    );
    // The address begins on either node.
    await tryOn('two', `python3 -c "${makeMembers}" && chown www-data: ${uploads}/members.db`);
    const { stdout, stderr } = await run('apply', '--yes', '--output', 'plain');
    const refusal = `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
    for (const node of ['one', 'two']) {
      const remedy = new RegExp(`Type on ${node}: (systemctl disable .*?/var/lib/relais/sync)`);
      expect(refusal).toMatch(remedy);
      await on(node, remedy.exec(refusal)?.[1] ?? '');
    }
    await relais('apply', '--yes', '--output', 'plain');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('have the files of both sides once the copy by rsync has ended', async () => {
    await haveAll(['only-on-one', 'only-on-two', 'on-both']);
    expect(await tryOn('one', 'systemctl is-active relais-sync.timer; :')).toBe('inactive');
    expect(await relais('plan')).toContain('Nothing to do');
  });

  it('have on both nodes an SQLite database that only one had', async () => {
    const count = `python3 -c "import sqlite3; print(sqlite3.connect('${uploads}/members.db').execute('select count(*) from members').fetchone()[0])"`;
    await vi.waitFor(
      async () => expect([await tryOn('one', count), await tryOn('two', count)]).toEqual(['1000', '1000']),
      patience,
    );
  });

  it('are copied without ssh between the nodes', async () => {
    await tryOn('one', 'systemctl stop ssh.socket ssh 2>/dev/null; :');
    await write('one', 'without-ssh');
    await vi.waitFor(async () => expect(await filesOn('two')).toContain('without-ssh'), patience);
    await tryOn('one', 'systemctl start ssh');
  });

  const disks: readonly (readonly [string, string])[] = [
    ['empty', `mkdir ${uploads}`],
    ['half-filled', `mkdir ${uploads} && cp -a ${uploads}.away/on-both ${uploads}`],
    ['from an older backup', `cp -a ${uploads}.away ${uploads} && rm ${uploads}/only-on-one`],
  ];
  const tried = isAll ? disks : disks.slice(-1);

  it.each(tried)('lose nothing where a disk is %s: status names it, and an apply fills it', async (_, replace) => {
    const before = await filesOn('one');
    await tryOn(
      'two',
      `systemctl stop relais-files@www-data; rm -rf ${uploads}.away; mv ${uploads} ${uploads}.away; ${replace}; chown www-data: ${uploads}; systemctl start relais-files@www-data`,
    );
    await isNamed(/uploads on two is empty or not mounted/);
    expect(await filesOn('one')).toEqual(before);
    await relais('apply', '--yes', '--output', 'plain');
    await haveAll(before);
    expect(await relais('plan')).toContain('Nothing to do');
  });

  const contentOn = (node: string): Promise<string> =>
    tryOn(node, `cd ${uploads} && find . -type f ! -path './.st*' ! -name 'members.db*' | sort | xargs md5sum`);
  const isGreenWith = (content: string): Promise<void> =>
    vi.waitFor(async () => {
      expect([await contentOn('one'), await contentOn('two')]).toEqual([content, content]);
      const { verdict, findings } = await status();
      expect(verdict, JSON.stringify(findings)).toBe('green');
    }, patiently(180_000));
  const switchOn = (node: string): Promise<void> => powerOn(lab(), node).then(() => waitForLogin(lab(), node, 120_000));

  it('stay as they are on the other node when a node is restored from an archive, and applied', async () => {
    const state = '/var/lib/relais-files';
    await Promise.all(['changed', 'deleted'].map((name) => write('two', name)));
    await haveAll(['changed', 'deleted']);
    await on('two', `tar -cPf /root/saved.tar ${uploads} ${state} || [ $? = 1 ]`);
    await on('two', `echo newer >${uploads}/changed; rm ${uploads}/deleted`);
    const content = await contentOn('two');
    await vi.waitFor(async () => expect(await contentOn('one')).toBe(content), patience);
    const units = 'relais-files@www-data relais-files-flush@www-data relais-hand-over';
    const restore = `mv ${uploads} /root/uploads; mv ${state} /root/state; tar -xPf /root/saved.tar`;
    await on('two', `systemctl stop ${units}; ${restore}; systemctl start ${units}`);
    await isNamed(/uploads on two is empty or not mounted/);
    await relais('apply', '--yes', '--output', 'plain');
    await isGreenWith(content);
    const kept = (await status()).findings.find(({ code }) => code === 'status/files-kept');
    const [, list = 'false'] = /type on two: (.*)/.exec(kept?.remedy ?? '') ?? [];
    expect((await on('two', list)).match(/\w+$/gm)?.toSorted()).toEqual(['changed', 'deleted']);
  });

  it('are on the disk after 2 s, also when the other node is off', async () => {
    await powerOff(lab(), 'two');
    const upload = `mkdir -p ${uploads}/a/b; head -c 5M /dev/urandom >${uploads}/a/b/new; echo last >${uploads}/changed`;
    await on('one', `runuser -u www-data -- sh -c '${upload}'; sleep 2`);
    const content = await contentOn('one');
    await powerOffAll(lab(), ['one'], 'data');
    await Promise.all(['one', 'two'].map(switchOn));
    await isGreenWith(content);
  });

  it('are copied again when their disk is mounted late, and nothing counts as deleted meanwhile', async () => {
    const content = await contentOn('one');
    await on('two', `systemctl stop relais-files@www-data; mv ${uploads} /root/disk; mkdir ${uploads}; sync -f /`);
    await powerOff(lab(), 'two');
    await switchOn('two');
    await isNamed(/uploads on two is empty or not mounted/);
    expect(await tryOn('two', '/usr/local/lib/relais/files caught-up || echo refused')).toMatch(/refused$/);
    await on('two', `rm /root/disk/changed; mv -T /root/disk ${uploads}`);
    await isGreenWith(content);
    await vi.waitFor(() => on('two', '/usr/local/lib/relais/files caught-up'), patience);
  });

  it('are red where a node was reinstalled, and copied again after an apply', async () => {
    const before = await filesOn('one');
    await tryOn(
      'two',
      `systemctl disable --now relais-files@www-data; rm -rf /var/lib/relais-files /etc/relais/files ${uploads}`,
    );
    await isNamed(/uploads is not replicated/);
    await relais('apply', '--yes', '--output', 'plain');
    await haveAll(before);
  });
});
