/** What only the folders of a service go through on their volume. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { openBrowser } from '../../real/packaged/browser.ts';
import { runEarlierRelais } from '../../real/run-relais.ts';
import { syncedFolder } from '../../support/probes/probe.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { lookUntil } from '../look-until.ts';
import { limitMs, type Scene, writeFiles } from '../scene.ts';
import { writableFolder } from '../sites/site-with-folders.ts';
import type { StoryEvent } from '../story.ts';
import { apply, writeVersion } from './planned.ts';
import { quickenStore } from './quick-store.ts';

const folders = [syncedFolder, writableFolder, '/var/lib/notes', '/var/lib/ledger'];
const home = '/var/lib/relais-volumes/web';

const editFile = (scene: Scene, change: (text: string) => string): void => {
  writeVersion(scene, scene.version);
  writeFiles(scene.folder, { 'relais.yaml': change(readFileSync(path.join(scene.folder, 'relais.yaml'), 'utf8')) });
};

const withSyncthing = (text: string): string => `${text}accept: [asynchronous-files:web]\n`;

const listMirrored = 'for each; do if findmnt -no OPTIONS "$each" | grep -q data=journal; then echo "$each"; fi; done';

const expectMirrored = async (scene: Scene, wanted: readonly string[]): Promise<void> => {
  const { active, spare } = await scene.roles();
  expect(await scene.admin.on(active, listMirrored, ...folders)).toBe(wanted.join('\n'));
  expect(await scene.admin.tryOn(spare, 'for each; do findmnt -n "$each"; done', ...folders)).toBe('');
};

/** As packages make them: on web2, each has the number that the other one has on web1. */
const addAccounts = `for each in notes:$1 ledger:$2; do name=\${each%:*}
  groupadd -g "\${each#*:}" "$name" && useradd --system -u "\${each#*:}" -g "$name" "$name" &&
    install -d -m 750 -o "$name" -g "$name" "/var/lib/$name" || exit
done`;

/** With RELAIS_EARLIER, that bin/relais sets it up. It knows no volumes, so its file needs no `accept:`. */
export const fromSyncthing: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    const [{ on, tryOn, readAll }, earlier] = [scene.admin, process.env.RELAIS_EARLIER];
    await Promise.all([on('web1', addAccounts, '801', '802'), on('web2', addAccounts, '802', '801')]);
    editFile(scene, earlier ? (text) => text.replace(', default: yes', '') : withSyncthing);
    if (earlier) expect(await runEarlierRelais(earlier, scene.folder, apply)).toMatchObject({ exitCode: 0 });
    else await readAll(...apply);
    await scene.welcomeVisitors();
    writeVersion(scene, '1');
    // These hosts have database servers that are stopped, so relais can't know whether the site logs in as www-data.
    if (earlier) editFile(scene, (text) => text.replace('default: yes', '$&, user: site_shop_test'));
    expect((await readAll('plan')).replaceAll(/\s+/g, ' ')).toContain('The files of web move onto a mirrored volume');
    await scene.unnoticed(() => readAll(...apply));
    await quickenStore(scene, `/var/lib/relais-store/clusters/${scene.site.name}`);
    await expectMirrored(scene, folders);
    for (const node of scene.nodes) expect(await tryOn(node, 'pgrep syncthing')).toBe('');
  },
};

/** Its plain folder has recent files, and what somebody writes there is saved. A deleted file comes back. */
export const filesOfTheSpare: StoryEvent = {
  name: 'files of the spare',
  isPlanned: true,
  happen: async (scene) => {
    const [{ on, tryOn, relais }, { active, spare }] = [scene.admin, await scene.roles()];
    const file = `${syncedFolder}/price list.txt`;
    const read = (node: string): Promise<string> => tryOn(node, 'cat "$1"', file);
    await on(
      active,
      'echo 12 >"$1"; chown --reference="$2" "$1"; install -d "$2/cache"; : >"$2/cache/page"',
      file,
      syncedFolder,
    );
    await lookUntil(async () => expect(await read(spare)).toBe('12'), limitMs);
    expect(await on(spare, 'stat -c %U /var/lib/notes/uploads; ls "$1"', syncedFolder)).toMatch(/^notes\n(?!.*cache)/s);
    await on(spare, 'sleep 2; echo 13 >"$1"', file);
    await lookUntil(async () => expect(await read(spare)).toBe('12'), limitMs);
    expect(await on(spare, 'cat "$1"', `${home}/changed-on-spare${file}`)).toBe('13');
    await on(active, 'rm "$1"', file);
    await relais('files', 'restore', file, '--since', '10m', '--yes');
    expect(await read(active)).toBe('12');
  },
};

/** The spare misses some writes, and then it is the only node. */
export const olderFoldersAlone: StoryEvent = {
  name: 'older copy alone',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await scene.fail([spare], () => scene.inLab('power', 'off', spare));
    await scene.fail([active], () => scene.inLab('power', 'off', active));
    await scene.powerOn(spare);
    await scene.admin.remedyFor(`${spare} may lack the newest data of`);
    const statusOf = async (site: string) => (await openBrowser(scene.addresses[0] ?? '', site)('/')).status;
    await lookUntil(async () => expect(await statusOf('static.test')).toBe(200), limitMs);
    // The record of sessions refuses them, too. So the volume's own mark has to be there.
    expect(await scene.admin.on(spare, 'ls /run/relais-behind')).toContain('volume-web');
    expect(await Promise.all([siteName, 'notes.test', 'ledger.test'].map(statusOf))).toEqual([503, 503, 503]);
    await scene.powerOn(active);
  },
};

/** One folder leaves the file and returns. Then all go to Syncthing, and back. */
export const offTheVolume: StoryEvent = {
  name: 'off the volume',
  isPlanned: true,
  happen: async (scene) => {
    const applyWith = async (change: (text: string) => string): Promise<void> => {
      editFile(scene, change);
      await scene.unnoticed(() => scene.admin.relais(...apply));
    };
    await applyWith((text) => text.replace(/.*folder: \/var\/lib\/notes.*\n/, ''));
    await expectMirrored(
      scene,
      folders.filter((each) => each !== '/var/lib/notes'),
    );
    await applyWith(withSyncthing);
    await expectMirrored(scene, []);
    await applyWith((text) => text);
    await expectMirrored(scene, folders);
  },
};

export const leftAsFolders: StoryEvent = {
  name: 'leave',
  isPlanned: true,
  happen: async (scene) => {
    const { active } = await scene.roles();
    await scene.unnoticed(() => scene.admin.relais('leave', '--keep', active, '--yes'));
    scene.nodes = [active];
    const left = `for each; do findmnt -n "$each"; done; grep relais-volumes /proc/mounts
iptables-save -t mangle | grep relais; dmsetup ls | grep relais; ip -o link | grep relais`;
    expect(await scene.admin.tryOn(active, left, ...folders)).toBe('');
  },
};
