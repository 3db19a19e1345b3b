/** What each moment of cut-during-work.real.test.ts works with: the cluster, its admin, and the switch of its power. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, vi } from 'vitest';
import type { OffsiteState } from '../../../src/contracts/offsite.ts';
import { offsiteState } from '../../../src/subjects/offsite/node-files.ts';
import type { Engine } from '../../support/probes/tables.ts';
import { type adminOf, patiently } from '../admin.ts';
import type { siteWithData } from '../site-with-data.ts';

export interface Scene extends ReturnType<typeof adminOf> {
  readonly engine: Engine;
  readonly site: ReturnType<typeof siteWithData>;
  /** The nodes with and without the address when the moment begins. */
  readonly active: string;
  readonly spare: string;
  readonly powerOff: (...hosts: readonly string[]) => Promise<void>;
  /** Returns when they accept logins. */
  readonly powerOn: (...hosts: readonly string[]) => Promise<void>;
  readonly untilGreen: () => Promise<void>;
}

export type Moment = (scene: Scene) => Promise<void>;

/** It only ends a wait for something that will not come. */
export const limitMs = 420_000;

/**
 * Waits on a host until a condition holds. Then it stops the processes that `pids` prints, so that their work is still under way when the power goes.
 * Both are shell text. `first` starts the work.
 */
export const holdWhen = (
  { on }: Scene,
  host: string,
  { first = ':', condition, pids }: { readonly first?: string; readonly condition: string; readonly pids: string },
): Promise<string> =>
  on(
    host,
    `${first}
end=$(($(date +%s) + ${limitMs / 1000}))
until ${condition}; do [ "$(date +%s)" -lt $end ] || exit 1; sleep 0.05; done
kill -STOP $(${pids})`,
  );

export const offsiteOn = async ({ on }: Scene, node: string): Promise<OffsiteState> =>
  JSON.parse(await on(node, `cat ${offsiteState}`)) as OffsiteState;

/** Waits until this node has sent all that there was at the call. */
export const untilSentBy = async (scene: Scene, node: string): Promise<void> => {
  const beganS = Date.now() / 1000;
  await vi.waitFor(async () => {
    const { log, files, troubles } = await offsiteOn(scene, node);
    expect(Math.min(log?.at ?? 0, files?.at ?? 0), `${node}: ${JSON.stringify(troubles)}`).toBeGreaterThan(beganS);
  }, patiently(limitMs));
};

export const sql = ({ on, engine }: Pick<Scene, 'on' | 'engine'>, node: string, text: string): Promise<string> =>
  on(
    node,
    engine === 'mariadb'
      ? 'mariadb --no-defaults -NB probes -e "$1"'
      : 'cd /; runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 probes -c "$1"',
    text,
  );

/** Changes the site in the admin's folder. @returns the text of its new page version.txt */
export const writeVersion = ({ site }: Scene): string => {
  const version = `version ${Date.now()}`;
  writeFileSync(path.join(site.folder, 'site', 'version.txt'), version);
  return version;
};

export const apply = ({ relais }: Scene): Promise<string> => relais('apply', '--yes', '--output', 'plain');
