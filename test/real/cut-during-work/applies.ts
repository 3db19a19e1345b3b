/** Power cuts during an apply, just after it, and during the renewal of a certificate. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, vi } from 'vitest';
import { acmeFolder } from '../../../src/subjects/tls/program.ts';
import { patiently } from '../admin.ts';
import { raisePebble } from '../pebble.ts';
import { arbiter, nodes } from '../site-with-data.ts';
import { startRelais } from '../start-relais.ts';
import { apply, holdWhen, limitMs, type Moment, type Scene, writeVersion } from './scene.ts';

const expectVersion = async ({ on, site }: Scene, version: string): Promise<void> => {
  for (const node of nodes) expect(await on(node, `cat /srv/relais/${site.site}/current/version.txt`)).toBe(version);
};

/** So many that their unpacking lasts long enough to be caught. */
const pageCount = 1500;

const writePages = ({ site }: Scene, text: string): void => {
  const folder = path.join(site.folder, 'site', 'many');
  mkdirSync(folder, { recursive: true });
  for (let n = 0; n < pageCount; n += 1) writeFileSync(path.join(folder, `${n}.txt`), `${text}, page ${n}\n`);
};

/** The node with the visitors has begun to unpack the new site. */
export const duringApply: Moment = async (scene) => {
  const { site, active } = scene;
  const version = writeVersion(scene);
  writePages(scene, version);
  const held = holdWhen(scene, active, {
    condition: `set -- /srv/relais/${site.site}/.new.*; [ -e "$1" ]`,
    pids: 'echo "$1" | sed "s/.*[.]//"',
  });
  const applying = startRelais(site.folder, ['apply', '--yes', '--output', 'plain']);
  const first = await Promise.race([held, applying.ended]);
  expect(first, 'the apply has ended before the cut').toBeTypeOf('string');
  await scene.powerOff(active);
  await scene.powerOn(active);
  expect((await applying.ended).exitCode).not.toBe(0);
  // The cluster is not GREEN until the apply is finished.
  await vi.waitFor(async () => {
    expect((await scene.status()).nodes.map(({ state }) => state)).toEqual(['online', 'online']);
  }, patiently(limitMs));
  await apply(scene);
  await expectVersion(scene, version);
  for (const node of nodes) {
    const whole = await scene.on(node, `grep -rlF "$1" /srv/relais/${site.site}/current/many | wc -l`, version);
    expect(Number(whole), `whole pages on ${node}`).toBe(pageCount);
  }
};

export const afterApply: Moment = async (scene) => {
  const version = writeVersion(scene);
  await apply(scene);
  await scene.powerOff(...nodes, arbiter);
  await scene.powerOn(...nodes, arbiter);
  await expectVersion(scene, version);
  for (const node of nodes)
    expect(await scene.on(node, 'cat "$(ls -d /var/lib/relais/history/* | tail -n 1)/outcome.json"')).toContain('done');
};

const askAuthority = async (scene: Scene): Promise<void> => {
  const { lab, folder, ip } = scene.site;
  const file = path.join(folder, 'relais.yaml');
  if (readFileSync(file, 'utf8').includes('tls:')) return;
  await scene.tryOn('client', 'systemctl stop pebble pebble-names');
  writeFileSync(path.join(folder, 'ca.pem'), (await raisePebble(lab, ip)).ca);
  const tls = `tls: { issuer: auto, directory: "https://${lab.client.address}:14000/dir", ca: ./ca.pem, redirect: no }`;
  writeFileSync(file, readFileSync(file, 'utf8').replace('    apache:', `    ${tls}\n    apache:`));
  await apply(scene);
};

/** The node orders a certificate for a new key, which uacme has written and not synced. */
export const duringRenewal: Moment = async (scene) => {
  const { on, site, spare } = scene;
  await askAuthority(scene);
  const served = 'openssl s_client -connect 127.0.0.1:443 </dev/null 2>/dev/null | openssl x509 -noout -serial -issuer';
  const before = await on(spare, served);
  expect(before).toContain('Pebble');
  const key = `${acmeFolder}/private/${site.site}/key.pem`;
  await holdWhen(scene, spare, {
    // Without the sync, the cut may bring both back, and then no renewal is due.
    first: `rm ${key} ${acmeFolder}/${site.site}/cert.pem; sync -f ${acmeFolder}
systemctl start --no-block relais-certificates.service`,
    condition: `[ -s ${key} ]`,
    pids: 'pidof uacme',
  });
  await scene.powerOff(spare);
  await scene.powerOn(spare);
  await scene.untilGreen();
  // As its timer does within the next hours.
  await on(spare, 'systemctl start relais-certificates.service || { journalctl -u relais-certificates -n 9; exit 1; }');
  await expect.poll(() => on(spare, served), { timeout: 30_000, interval: 2000 }).not.toBe(before);
  expect(await on(spare, served)).toContain('Pebble');
};
