/**
 * Runs the events of a story on one lab, and checks everything after each. It stops at the first failure, and keeps the logs.
 * scripts/story.ts sets the variables.
 */
import { rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { readLab } from '../../src/extras/lab/lab-folder.ts';
import { keepLogs } from '../real/keep-logs.ts';
import { runRelais } from '../real/run-relais.ts';
import { packagesOf } from '../support/host-kinds.ts';
import { networksForTests } from '../support/lab-for-tests.ts';
import { folderOf, Scene, writeFiles } from './scene.ts';
import { networkApart, networkOf, type Site } from './site.ts';

export interface StoryEvent {
  readonly name: string;
  /** No request may fail from its start to the end of its checks. */
  readonly isPlanned?: true;
  readonly happen: (scene: Scene) => Promise<void>;
}

const { RELAIS_STORY_FROM: from, RELAIS_STORY_UNTIL: until, RELAIS_STORY_KEEP: keep } = process.env;

const impossible = await realHostsImpossible();

export const tell = (site: Site, all: readonly StoryEvent[]): void => {
  const placeOf = (name: string): number => {
    const at = all.findIndex((event) => event.name === name);
    if (at < 0) throw new Error(`${site.name} has no event "${name}", but: ${all.map((one) => one.name).join(', ')}.`);
    return at;
  };
  const events = all.slice(from ? placeOf(from) : 0, until ? placeOf(until) + 1 : all.length);

  describe.skipIf(impossible !== undefined)(site.name, () => {
    let scene: Scene | undefined;
    let stoppedAt: string | undefined;
    const say = (text: string): boolean => process.stdout.write(`${site.name}: ${text}\n`);

    beforeAll(async () => {
      if (!from) await takeDown(site);
      scene = from ? await joinScene(site) : await raiseScene(site);
      await scene.listen();
      if (from) await scene.welcomeVisitors();
    });
    afterAll(async () => {
      await scene?.close();
      if (keep) say(`the lab stays, with ${scene?.folder}. To remove it: relais lab down --name ${site.name}`);
      else await takeDown(site);
    });

    it.for(events)('$name', { timeout: 3_000_000 }, async (event, { skip }) => {
      if (scene === undefined || stoppedAt !== undefined) return skip(`the story has stopped at "${stoppedAt}"`);
      const fromMs = Date.now();
      stoppedAt = event.name;
      try {
        await event.happen(scene);
        const happened = secondsSince(fromMs);
        await scene.welcomeVisitors();
        await scene.expectAllWell();
        if (event.isPlanned) await scene.expectAllServed(fromMs);
        say(
          `${event.name}: ${happened} s, all is well after ${secondsSince(fromMs)} s, load ${loadavg()[0]?.toFixed(0)}`,
        );
      } catch (error) {
        const status = await runRelais(folderOf(site), ['status', path.join(scene.folder, 'relais.yaml')]);
        const logs = await keepLogs(scene.lab, fromMs - 30_000, {
          'status.txt': status.stdout + status.stderr,
          'reports.json': JSON.stringify(scene.reports),
        });
        say(`${event.name}: FAILED. The logs are in ${logs}. relais status:\n${status.stdout}${status.stderr}`);
        throw error;
      }
      stoppedAt = undefined;
    });
  });
};

const secondsSince = (ms: number): number => Math.round((Date.now() - ms) / 1000);

export const takeDown = async (site: Site): Promise<void> => {
  await runRelais('/', ['lab', 'down', '--name', site.name]);
  rmSync(folderOf(site), { recursive: true, force: true });
};

export const raiseScene = async (site: Site): Promise<Scene> => {
  const numbers = await networksForTests(site.isApart ? 4 : 1);
  const folder = path.join(folderOf(site), 'lab');
  const files = site.files(site.isApart ? networkApart(numbers, '192.0.2.1') : networkOf(numbers[0] ?? ''), '1');
  writeFiles(folder, files);
  const file = 'lab.yaml' in files ? 'lab.yaml' : 'relais.yaml';
  const packages = packagesOf(site.hosts ?? 'bare');
  const options = [...(packages.length === 0 ? [] : ['--packages', packages.join()]), ...(site.labOptions ?? [])];
  const { exitCode, stderr } = await runRelais(folder, ['lab', 'up', file, '--debian', site.debian, ...options]);
  expect(exitCode, stderr).toBe(0);
  return await joinScene(site);
};

const joinScene = async (site: Site): Promise<Scene> => {
  const lab = await readLab(site.name);
  if (lab === undefined) throw new Error(`There is no lab ${site.name}. An earlier run has to keep it: --keep`);
  const numbersOf = (address = ''): string => address.replace(/\.\d+(\/\d+)?$/, '');
  if (!site.isApart) return new Scene(site, networkOf(numbersOf(lab.client.address)), lab);
  const addresses = [...lab.hosts.map(({ address }) => address), lab.hosts[1]?.links[0]?.addresses[0]];
  return new Scene(site, networkApart(addresses.map(numbersOf), lab.client.address), lab);
};
