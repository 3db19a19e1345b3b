/** A library's server with nginx and PostgreSQL, set up by hand, becomes a pair by the manual's four commands. */
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { askSite, doDuring, form, type Office, type Task } from '../support/staff.ts';
import { quickenStore } from './events/quick-store.ts';
import { lookUntil } from './look-until.ts';
import { limitMs, type Scene } from './scene.ts';
import type { Site } from './site.ts';
import { type StoryEvent, tell } from './story.ts';

const site: Site = {
  ...{ name: 'story-library', debian: '13', engines: [], services: [], work: [] },
  files: ({ web1, web2, arbiter, addresses }) => ({
    'lab.yaml': `cluster: story-library
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services: { web: { address: ${addresses[0]}/24, sync: [/srv/files] } } # so that the hosts get DRBD
`,
  }),
};

const [wiki, news] = ['wiki.library.test', 'news.library.test'];

/** MediaWiki's token for visitors without an account. */
const token = '+\\';

const editPage: Task = async (office, title) => {
  const edit = form({ action: 'edit', format: 'json', title, text: title, token });
  const { content } = await askSite(office, wiki, '/api.php', 200, edit);
  if (!content.includes('"Success"')) throw new Error(content);
  const page = `/api.php?action=query&format=json&prop=revisions&rvprop=content&titles=${title}`;
  return async (later) => (await askSite(later, wiki, page, 200)).content.includes(`"*":"${title}"`);
};

const upload: Task = async (office, name) => {
  const [file, fields] = [`${name}\n`.repeat(500), new FormData()];
  for (const each of Object.entries({ action: 'upload', format: 'json', filename: `${name}.txt`, token }))
    fields.set(...each);
  fields.set('file', new Blob([file]), `${name}.txt`);
  const encoded = new Response(fields);
  const sent = { body: await encoded.text(), headers: Object.fromEntries(encoded.headers) };
  const { content } = await askSite(office, wiki, '/api.php', 200, sent);
  if (!content.includes('"Success"')) throw new Error(content);
  const { pathname } = new URL(JSON.parse(content).upload.imageinfo.url);
  return async (later) => (await askSite(later, wiki, pathname, 200)).content === file;
};

const addCategory: Task = async (office, title) => {
  const headers = { authorization: `Basic ${btoa('admin:newspass1')}` };
  await askSite(office, news, '/v1/categories', 201, { body: JSON.stringify({ title }), headers });
  return async (later) => (await askSite(later, news, '/v1/categories', 200, { headers })).content.includes(title);
};

const lend: Task = async (office, body) => {
  await askSite(office, news, '/loans', 200, { body });
  return async (later) => (await askSite(later, news, '/loans', 200)).content.includes(body);
};

const workDuring = doDuring.bind(undefined, { editPage, upload, addCategory, lend });

const at = (ip: string): Office => ({ ip, folder: '' });

const atAddress = ({ network }: Scene): Office => at(network.addresses[0]);

const readScript = (name: string): string => readFileSync(path.join(import.meta.dirname, 'sites', name), 'utf8');

const oneServer: StoryEvent = {
  name: 'one server',
  happen: async (scene) => {
    mkdirSync(scene.folder);
    await scene.admin.on('web1', readScript('site-library.sh'));
    scene.nodes = ['web1'];
  },
};

const twin: StoryEvent = {
  name: 'twin',
  happen: async (scene) => {
    const [{ readAll }, { web1, web2, arbiter, addresses }] = [scene.admin, scene.network];
    let output = '';
    const { failures, findMissing } = await workDuring(
      at(web1),
      async () => {
        await readAll('twin', web1, web2, '--address', addresses[0], '--arbiter', arbiter, '--yes');
        output = await readAll('apply', '--yes');
      },
      4000,
    );
    expect([failures, await findMissing(atAddress(scene))]).toEqual([[], []]);
    expect(output.trim().split('\n').length, output).toBeLessThanOrEqual(60);
    scene.nodes = ['web1', 'web2'];
  },
};

const drill: StoryEvent = {
  name: 'compare and drill',
  happen: async (scene) => {
    const [{ run }, { web1, web2 }] = [scene.admin, scene.network];
    await quickenStore(scene, '/var/lib/relais-store/clusters/news');
    const { stdout } = await run('twin', '--compare', web1, web2);
    expect(stdout).toMatch(/^[1-9]\d+ of \d+ pages are the same/m);
    // Miniflux writes a session for its login page, which a standby refuses.
    expect(
      stdout.match(/^ +https?:\S+/gm)?.filter((each) => !/news.library.test\/(loans)?:$/.test(each)) ?? [],
    ).toEqual([]);
    // Its verdict depends on seconds, which stories do not measure.
    expect((await run('drill', 'stop-cluster', '--yes')).stdout).toMatch(/then web2 served/);
  },
};

const describeServer = `dpkg-query --show --showformat '\${db:Status-Abbrev}\${Package} \${Version}\n' catalog miniflux tree | grep ^ii
crontab -u www-data -l; systemctl is-active overdue.timer miniflux; sshd -T -C user=publisher | grep forcecommand; true`;

const listRuns = 'find /var/tmp -maxdepth 1 -name "*-ran" | sort';

const bothRan = '/var/tmp/cron-ran\n/var/tmp/timer-ran';

/** Nobody types relais. */
const colleague: StoryEvent = {
  name: 'a colleague changes the server',
  happen: async (scene) => {
    scene.addresses = [scene.network.addresses[0]];
    const [{ on, remedyFor }, { active, spare }] = [scene.admin, await scene.roles()];
    const change = (step: string): Promise<string> => on(active, readScript('library-changes.sh'), step);
    const follow = async (step: string): Promise<string> => {
      await change(step);
      await lookUntil(
        async () => expect(await on(spare, describeServer)).toBe(await on(active, describeServer)),
        limitMs,
      );
      return await on(spare, describeServer);
    };
    expect(await follow('add')).toMatch(
      /catalog 1\n.*\n.*tree.*\n.*only-beside.*cron-ran\nactive\nactive\n.*internal-sftp/,
    );
    expect(await on(spare, 'cat /etc/ssh/sshd_config')).not.toContain('Banner /etc/issue');
    const updated = await follow('update');
    expect(updated).toMatch(/catalog 2\n.*library1\n\* /);
    expect((await on(active, "cd /; runuser -u postgres -- psql -Atc 'TABLE runs' wiki")).trim()).toBe('2');

    await change('mistake');
    expect(await remedyFor(`${spare} went back to what it had`)).toContain('relais upgrade');
    expect(await on(spare, describeServer)).toBe(updated);
    await change('repair');
    expect([(await on(active, listRuns)).trim(), await on(spare, listRuns)]).toEqual([bothRan, '']);
  },
};

/** It is judged while the dead node is off. */
const powerCut: StoryEvent = {
  name: 'power cut',
  happen: async (scene) => {
    scene.addresses = [scene.network.addresses[0]];
    const { active, spare } = await scene.roles();
    const { findMissing } = await workDuring(atAddress(scene), () => scene.inLab('power', 'off', active), 100);
    expect(await findMissing(atAddress(scene))).toEqual([]);
    await lookUntil(async () => expect((await scene.admin.on(spare, listRuns)).trim()).toBe(bothRan), limitMs);
    await scene.powerOn(active);
  },
};

const badUpgrade: StoryEvent = {
  name: 'an upgrade breaks the wiki',
  happen: async (scene) => {
    scene.addresses = [scene.network.addresses[0]];
    const [{ on, run, readAll }, office] = [scene.admin, atAddress(scene)];
    const earlier = await workDuring(office, async () => {}, 100);
    for (const node of scene.nodes) await on(node, readScript('library-changes.sh'), 'offer');
    const { exitCode, stdout, stderr } = await run('upgrade', '--yes');
    expect([exitCode, stdout + stderr]).toEqual([1, expect.stringMatching(/gives HTTP 500.*relais upgrade --undo/s)]);
    await askSite(office, wiki, '/api.php', 503);
    await readAll('upgrade', '--undo', '--yes');
    expect(await earlier.findMissing(office)).toEqual([]);
    for (const node of scene.nodes) expect(await on(node, describeServer)).toContain('catalog 2\n');
  },
};

tell(site, [oneServer, twin, drill, colleague, powerCut, badUpgrade]);
