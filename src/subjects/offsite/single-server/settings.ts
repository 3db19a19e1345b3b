/** Reads what a server that is in no cluster sends to its store, and whether that works. */

import * as z from 'zod';
import { settingsSchema } from '../../../contracts/offsite.ts';
import type { Diagnostic } from '../../../diagnostic/diagnostic.ts';
import type { Host } from '../../../hosts/host.ts';
import type { UsedEngine } from '../../database/engine.ts';
import { judgeOffsite } from '../judge-offsite.ts';
import { offsiteFolder } from '../node-files.ts';
import { offsiteSeen } from '../offsite-fact.ts';

const sentSchema = settingsSchema.omit({ cluster: true, node: true, nodes: true, servicesWithFiles: true });

export type Settings = z.output<typeof sentSchema> & { readonly store: string };

/** Undefined where the machine sends nothing. @throws HostError */
export const readSettings = async (host: Host): Promise<Settings | undefined> => {
  const [settings, store] = await Promise.all(
    ['settings', 'store'].map((name) => host.read(`${offsiteFolder}/${name}.json`)),
  );
  if (settings === undefined || store === undefined) return undefined;
  const parse = (bytes: Uint8Array): unknown => JSON.parse(new TextDecoder().decode(bytes));
  return { ...sentSchema.parse(parse(settings)), store: z.object({ name: z.string() }).parse(parse(store)).name };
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
