/** A mail server with Dovecot, set up by hand, gets a twin. No unit or setting of the admin names its data. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { askSite, doDuring, type Office, type Task } from '../support/staff.ts';
import { lookUntil } from './look-until.ts';
import { limitMs } from './scene.ts';
import type { Site } from './site.ts';
import { type StoryEvent, tell } from './story.ts';

const site: Site = {
  ...{ name: 'story-mail', debian: '13', engines: [], services: [], work: [] },
  files: ({ web1, web2, arbiter, addresses }) => ({
    'lab.yaml': `cluster: story-mail
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services: { web: { address: ${addresses[0]}/24, sync: [/srv/files] } } # so that the hosts get DRBD
`,
  }),
};

const imap = async ({ ip }: Office, user: string, mailbox: string, ...words: readonly string[]): Promise<string> => {
  const login = ['-sSk', '--noproxy', '*', '-m', '20', '-u', `${user}:${user}-pass1`, `imaps://${ip}/${mailbox}`];
  return (await promisify(execFile)('curl', [...login, ...words])).stdout;
};

const append =
  (user: string, mailbox: string): Task =>
  async (office, name) => {
    const file = path.join(office.folder, `${name}.eml`);
    writeFileSync(file, `Subject: ${name}\r\n\r\n`);
    await imap(office, user, mailbox, '-T', file);
    return async (later) => /SEARCH \d/.test(await imap(later, user, mailbox, '-X', `SEARCH SUBJECT ${name}`));
  };

const signIn: Task = async (office, body) => {
  await askSite(office, 'desk.office.test', '/', 200, { body });
  return async (later) => (await askSite(later, 'desk.office.test', '/', 200)).content.includes(body);
};

const tasks = { file: append('anna', 'Filed'), receive: append('anna', 'INBOX'), signIn };

const oneServer: StoryEvent = {
  name: 'one server',
  happen: async (scene) => {
    mkdirSync(scene.folder);
    await scene.admin.on('web1', readFileSync(path.join(import.meta.dirname, 'sites/site-mail.sh'), 'utf8'));
    scene.nodes = ['web1'];
  },
};

const twin: StoryEvent = {
  name: 'twin',
  happen: async (scene) => {
    const [{ readAll }, { web1, web2, arbiter, addresses }] = [scene.admin, scene.network];
    const folder = path.dirname(scene.folder);
    const { findMissing } = await doDuring(
      tasks,
      { ip: web1, folder },
      async () => {
        await readAll('twin', web1, web2, '--address', addresses[0], '--arbiter', arbiter, '--yes');
        const hashes = (node: string) => scene.admin.on(node, 'getent shadow anna ben | cut -d : -f 1,2');
        expect(await hashes('web2')).toBe(await hashes('web1'));
        expect(readFileSync(path.join(scene.folder, 'relais.yaml'), 'utf8')).toContain('desk.office.test:');
        expect(await readAll('apply', '--yes')).not.toContain('port-not-listed');
      },
      20_000,
    );
    expect(await findMissing({ ip: addresses[0], folder })).toEqual([]);
    scene.nodes = ['web1', 'web2'];
  },
};

/** It is judged while the dead node is off. Ben has had no mailbox until now. */
const powerCut: StoryEvent = {
  name: 'power cut',
  happen: async (scene) => {
    scene.addresses = [scene.network.addresses[0]];
    const office = { ip: scene.network.addresses[0], folder: path.dirname(scene.folder) };
    const { active } = await scene.roles();
    await imap(office, 'ben', '', '-X', 'CREATE Filed');
    const all = { ...tasks, begin: append('ben', 'Filed') };
    const { findMissing } = await doDuring(all, office, () => scene.inLab('power', 'off', active), 300);
    expect(await findMissing(office)).toEqual([]);
    expect(await imap(office, 'anna', 'Filed', '-X', 'SEARCH SUBJECT welcome')).toMatch(/SEARCH 1/);
    await scene.powerOn(active);
  },
};

/** Nobody types relais for them. Dave becomes an admin, and Erik goes. */
const newAccounts: StoryEvent = {
  name: 'new accounts',
  happen: async (scene) => {
    const office = { ip: scene.network.addresses[0], folder: path.dirname(scene.folder) };
    const [{ on, relais }, { active, spare }] = [scene.admin, await scene.roles()];
    const awaitOutput = (node: string, script: string, output: string): Promise<void> =>
      lookUntil(async () => expect((await on(node, script)).trim()).toBe(output), limitMs);
    const listMounted = 'cd /home; for each in *; do ! mountpoint -q $each || echo $each; done | xargs';
    await on(active, 'for each in carla dave erik; do useradd -m $each; echo $each:$each-pass1 | chpasswd; done');
    await awaitOutput(active, listMounted, 'anna ben carla dave erik');
    await on(active, 'echo kept >/home/dave/notes; usermod -aG sudo dave; userdel erik');
    await awaitOutput(active, `${listMounted}; cat /home/dave/notes`, 'anna ben carla\nkept');

    await imap(office, 'carla', '', '-X', 'CREATE Filed');
    const isThere = await append('carla', 'Filed')(office, 'first');
    await awaitOutput(spare, 'getent shadow carla | grep -c "[$]" || true', '1');
    await relais('backup', 'now');
    const about = 'cat /var/lib/relais-offsite/about/about.json 2>/dev/null || true';
    const sent = (await Promise.all([on(active, about), on(spare, about)])).filter(Boolean);
    expect(sent.flatMap((text) => Object.keys(JSON.parse(text).volumes))).toContain('/home/carla');
    await scene.inLab('power', 'off', active);
    await lookUntil(async () => expect(await isThere(office)).toBe(true), limitMs);
    await scene.powerOn(active);
  },
};

/** Its old mailboxes must neither be shown nor get mail. */
const behind: StoryEvent = {
  name: 'a node that is behind',
  happen: async (scene) => {
    const office = { ip: scene.network.addresses[0], folder: path.dirname(scene.folder) };
    const { active, spare } = await scene.roles();
    await scene.inLab('power', 'off', spare);
    const isThere = await append('carla', 'INBOX')(office, 'alone');
    await scene.inLab('power', 'off', active);
    await scene.powerOn(spare);
    await lookUntil(async () => void (await askSite(office, 'desk.office.test', '/', 503)), limitMs);
    await expect(imap(office, 'anna', 'INBOX', '-X', 'NOOP')).rejects.toThrow('connect');
    await scene.powerOn(active);
    await lookUntil(async () => expect(await isThere(office)).toBe(true), limitMs);
  },
};

tell(site, [oneServer, twin, powerCut, newAccounts, behind]);
