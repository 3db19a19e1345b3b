/** Power cuts while backups go to the store, and a sender that goes back to a snapshot of its disk. */
import { randomBytes } from 'node:crypto';
import { expect, vi } from 'vitest';
import { revertHost, snapshotHost } from '../../../src/extras/lab/snapshot.ts';
import { offsiteProgram } from '../../../src/subjects/offsite/node-files.ts';
import { syncedFolder } from '../../support/probes/probe.ts';
import { patiently } from '../admin.ts';
import { arbiter } from '../site-with-data.ts';
import {
  apply,
  holdWhen,
  limitMs,
  type Moment,
  offsiteOn,
  type Scene,
  sql,
  untilSentBy,
  writeVersion,
} from './scene.ts';

const restic = `${offsiteProgram} restic`;

/** The store has a part of a large file, which is not on its disk yet. */
const duringSend =
  (whose: 'sender' | 'store'): Moment =>
  async (scene) => {
    const { on, active, spare, site } = scene;
    await untilSentBy(scene, spare);
    const film = `${syncedFolder}/film`;
    const packs = `/var/lib/relais-store/clusters/${site.lab.name}/all/data`;
    const held = holdWhen(scene, arbiter, {
      first: 'touch /run/before-film',
      condition: `[ -n "$(find ${packs} -type f -size +4M -newer /run/before-film 2>/dev/null)" ]`,
      pids: 'pidof rclone',
    });
    await on(
      active,
      `runuser -u $(stat -c %U ${syncedFolder}) -- sh -c 'head -c 40M /dev/urandom >/tmp/film && mv /tmp/film ${film}'`,
    );
    await held;
    const host = whose === 'store' ? arbiter : spare;
    await scene.powerOff(host);
    if (whose === 'sender') {
      await scene.tryOn(arbiter, 'kill -CONT $(pidof rclone)');
      await untilSentBy(scene, active);
    }
    await scene.powerOn(host);
    await untilSentBy(scene, spare);
    expect(await on(active, `${restic} all dump latest ${film} --tag kind=files | sha256sum`)).toBe(
      await on(active, `sha256sum <${film}`),
    );
    await on(active, `rm ${film}`);
  };

export const senderDuringSend = duringSend('sender');
export const storeDuringSend = duringSend('store');

interface Snapshot {
  readonly id: string;
  readonly tags: readonly string[];
}

const snapshotsIn = async ({ on, active }: Scene, repository: string): Promise<readonly Snapshot[]> =>
  JSON.parse(await on(active, `${restic} ${repository} snapshots --json`)) as readonly Snapshot[];

const tagOf = ({ tags }: Snapshot, name: string): string =>
  tags.find((tag) => tag.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';

/** After the snapshot, a row, a file and a key of Valkey get a word. Whatever reaches the store from then on must have it. */
const afterSnapshot =
  (meanwhile: 'visitors write' | 'the site changes, too'): Moment =>
  async (scene) => {
    const { on, tryOn, active, spare, site } = scene;
    await untilSentBy(scene, spare);
    await snapshotHost(site.lab, spare);
    await scene.untilGreen();
    const word = randomBytes(8).toString('hex');
    await sql(scene, active, `INSERT INTO ballast (filler) VALUES ('${word}')`);
    const writtenS = Date.now() / 1000;
    await on(
      active,
      `runuser -u $(stat -c %U ${syncedFolder}) -- sh -c 'echo ${word} >${syncedFolder}/word'; valkey-cli set word ${word}`,
    );
    const wanted = [
      [`${syncedFolder}/word`, word],
      ['/var/lib/valkey', word],
    ];
    if (meanwhile === 'the site changes, too') {
      wanted.push(['/srv/relais', writeVersion(scene)]);
      await apply(scene);
    }
    await untilSentBy(scene, spare);
    await scene.powerOff(spare);
    await untilSentBy(scene, active);
    const all = async () => [...(await snapshotsIn(scene, 'all')), ...(await snapshotsIn(scene, 'log'))];
    const before = new Set((await all()).map(({ id }) => id));
    await revertHost(site.lab, spare);
    await scene.powerOn(spare);
    if (meanwhile === 'the site changes, too') {
      await vi.waitFor(async () => {
        expect((await offsiteOn(scene, spare)).troubles.behind?.why).toContain('lacks the apply');
      }, patiently(limitMs));
      await untilSentBy(scene, active);
      await apply(scene);
    }
    await untilSentBy(scene, spare);
    const sent = (await all()).filter((each) => !before.has(each.id) && tagOf(each, 'node') === spare);
    expect(sent.map((each) => tagOf(each, 'kind'))).toEqual(expect.arrayContaining(['files', 'log']));
    const lacks = async (repository: string, { id }: Snapshot, path = '', text = '') =>
      (await tryOn(active, `${restic} ${repository} dump ${id} ${path} | grep -acF "$1"`, text)) === '0';
    const old: string[] = [];
    for (const snapshot of sent) {
      const kind = tagOf(snapshot, 'kind');
      for (const [path, text] of kind === 'files' ? wanted : [])
        if (await lacks('all', snapshot, path, text)) old.push(`${path} in ${snapshot.tags}`);
      // A base that was made later has the row itself.
      if (kind === 'log' && Number(tagOf(snapshot, 'since')) < writtenS && (await lacks('log', snapshot, '/', word)))
        old.push(`the log in ${snapshot.tags}`);
    }
    expect(old).toEqual([]);
  };

export const backToSnapshot = afterSnapshot('visitors write');
export const backToSnapshotBeforeApply = afterSnapshot('the site changes, too');
