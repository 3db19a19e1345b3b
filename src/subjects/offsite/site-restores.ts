/** How far the restore of a site has come. Each node has a copy, so any controller can finish or undo it. */
import * as z from 'zod';
import type { Check } from '../../checks/check.ts';
import { look } from '../../command/command.ts';
import { fileWord, quote } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { fault, warning } from '../../diagnostic/diagnostic.ts';
import { defineFact } from '../../facts/fact.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import type { Find } from '../../work/status/judged.ts';

export const restoresFolder = '/var/lib/relais-site-restore';

/** `at` is in seconds since 1970. With `node`, the files were kept there; otherwise they are in the store. */
const state = z.object({ at: z.int(), node: z.string().optional() });

const recordSchema = z.object({
  format: z.literal(1),
  site: z.string(),
  /** The highest one of all nodes counts. */
  serial: z.int(),
  /** Only in `replacing` do the parts of the site disagree. From `opening` on, it may have new orders. */
  stage: z.enum(['closing', 'replacing', 'opening', 'done']),
  target: state,
  /** The state that an undo returns to. In `closing`, it is still that of the restore before. */
  kept: state.optional(),
  /** The node with the second database server. */
  trial: z.string().optional(),
});

export type RestoreRecord = z.output<typeof recordSchema>;

const body = `for my $path (glob "$ARGV[0]/*.json") {
  open my $file, "<", $path or return $code = 1;
  print <$file>;
}`;

const parse = (text: string): readonly RestoreRecord[] | undefined => {
  try {
    return text.split('\n').flatMap((line) => (line === '' ? [] : recordSchema.parse(JSON.parse(line))));
  } catch {
    return undefined;
  }
};

export const siteRestores = defineFact<readonly RestoreRecord[] | undefined>({
  name: 'site-restores',
  ask: look(body, restoresFolder),
  read: ({ stdout }) => (stdout === '' ? undefined : parse(stdout)),
});

const newestBySite = (all: readonly RestoreRecord[]): ReadonlyMap<string, RestoreRecord> =>
  new Map(all.toSorted((a, b) => a.serial - b.serial).map((each) => [each.site, each]));

/** @throws HostError */
export const readRestores = async (hosts: readonly Host[]): Promise<ReadonlyMap<string, RestoreRecord>> => {
  const asked = hosts.map(async (host) => {
    const { exitCode, stdout } = await host.run(siteRestores.ask);
    const records = exitCode === 0 ? parse(stdout) : undefined;
    if (records === undefined) throw new HostError(host.name, 'no-answer', `what ${restoresFolder}/*.json means`);
    return records;
  });
  return newestBySite((await Promise.all(asked)).flat());
};

/** @throws HostError */
export const writeRestore = async (record: RestoreRecord, hosts: readonly Host[]): Promise<void> => {
  const [path, text] = [`${restoresFolder}/${record.site}.json`, `${JSON.stringify(record)}\n`];
  await Promise.all(hosts.map((host) => host.write(path, text, { mode: 0o600, owner: 'root:root' })));
};

export const restoreCommand = (site: string, { file }: ClusterConfig): string =>
  `relais backup restore-site ${quote(site)}${file === 'relais.yaml' ? '' : fileWord(file)}`;

export const waysOut = (site: string, config: ClusterConfig): string =>
  `To finish it: ${restoreCommand(site, config)} --continue\nTo undo it: ${restoreCommand(site, config)} --undo`;

const unfinishedIn = (config: ClusterConfig, records: ReadonlyMap<string, RestoreRecord>) =>
  config.services
    .flatMap(({ server }) => server?.sites ?? [])
    .map((site) => ({ ...site, stage: records.get(site.serverName)?.stage ?? 'done' }))
    .filter(({ stage }) => stage !== 'done');

export const unfinishedRestores: Find = ({ config, answers }) => {
  const all = [...answers.values()].flatMap((answer) => (answer.kind === 'reached' && answer.siteRestores) || []);
  return unfinishedIn(config, newestBySite(all)).map(({ serverName, place }) =>
    warning('status/site-restore-unfinished', {
      ...{ place, remedy: waysOut(serverName, config) },
      message: `The restore of ${serverName} still runs, or was interrupted. Visitors may get its maintenance page.`,
    }),
  );
};

export const halfRestored = 'check/site-half-restored';

/** An apply would open the site, and the rest of the restore would then replace its new orders. */
export const noSiteHalfRestored: Check = {
  id: 'site-restores',
  title: 'no site is half restored',
  isFor: ({ backups }) => backups !== undefined,
  run: async ({ config, nodes }) =>
    unfinishedIn(config, await readRestores(nodes.map(({ host }) => host)))
      .filter(({ stage }) => stage !== 'opening')
      .map(({ serverName, place }) =>
        fault(halfRestored, {
          ...{ place, message: `The restore of ${serverName} is not finished, and an apply would start that site.` },
          remedy: `${waysOut(serverName, config)}\nIf a node is lost for good: ${restoreCommand(serverName, config)} --abandon`,
        }),
      ),
};
