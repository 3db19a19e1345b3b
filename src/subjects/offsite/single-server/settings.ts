/** Reads what a server that is in no cluster sends to its store, and whether that works. */

import * as z from 'zod';
import type { Diagnostic } from '../../../diagnostic/diagnostic.ts';
import type { Host } from '../../../hosts/host.ts';
import type { UsedEngine } from '../../database/engine.ts';
import { judgeOffsite } from '../judge-offsite.ts';
import { offsiteFolder } from '../node-files.ts';
import { offsiteSeen } from '../offsite-fact.ts';

const settingsSchema = z.object({
  addresses: z.array(z.string()),
  keepDays: z.number(),
  folders: z.array(z.object({ path: z.string(), kind: z.string() })),
  engine: z.string().optional(),
  secondEngine: z.string().optional(),
  backupsFolder: z.string().optional(),
});

export type Settings = z.output<typeof settingsSchema> & { readonly store: string };

/** Undefined where the machine sends nothing. @throws HostError */
export const readSettings = async (host: Host): Promise<Settings | undefined> => {
  const [settings, store] = await Promise.all(
    ['settings', 'store'].map((name) => host.read(`${offsiteFolder}/${name}.json`)),
  );
  if (settings === undefined || store === undefined) return undefined;
  const parse = (bytes: Uint8Array): unknown => JSON.parse(new TextDecoder().decode(bytes));
  return { ...settingsSchema.parse(parse(settings)), store: z.object({ name: z.string() }).parse(parse(store)).name };
};

/** Returns the findings that `relais status` has for a cluster. @throws HostError */
export const judgeSender = async (
  host: Host,
  store: string,
  engines: readonly UsedEngine[],
): Promise<readonly Diagnostic[]> => {
  const seen = { host: host.name, troubles: {}, ...offsiteSeen.read(await host.run(offsiteSeen.ask)) };
  return judgeOffsite({ store, engines, nodes: [seen], nowS: Date.now() / 1000 }, undefined);
};
