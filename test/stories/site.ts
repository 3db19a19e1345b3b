/** What a story needs to know of its site. */
import type { DebianRelease } from '../../src/extras/lab/lab.ts';
import type { HostKind } from '../support/host-kinds.ts';
import type { Probe } from '../support/probes/probe.ts';
import type { Engine } from '../support/probes/tables.ts';
import type { WorkProbe } from '../support/probes/work/work-probe.ts';

export interface Site {
  /** Of its cluster and its lab. */
  readonly name: string;
  readonly debian: DebianRelease;
  /** The packages that its machines come with, also after a fire. Default: `bare`. */
  readonly hosts?: HostKind;
  /** For `relais lab up`. */
  readonly labOptions?: readonly string[];
  /** Its machines are in different networks, 20 ms apart. */
  readonly isApart?: true;
  /** In the order of its file. Each has the table of a probe. */
  readonly engines: readonly Engine[];
  /** The probes of each address for visitors. The first service is called `web`. */
  readonly services: readonly (readonly Probe[])[];
  /** Between two writes of each probe. Default: 1000. */
  readonly writeEveryMs?: number;
  /** Its visitors pause during the checks after an event, because these need files that hold still. */
  readonly isCheckedAtRest?: true;
  /** The warnings that `status` may have, once a node has failed. */
  readonly mayReport?: (finding: { readonly code: string; readonly message: string }) => boolean;
  readonly work: readonly WorkProbe[];
  /** The admin's folder, by file name. The version `broken` gives no page, and `half` adds a worker that fails. */
  readonly files: (network: Network, version: Version) => Readonly<Record<string, string>>;
}

export type Version = '1' | '2' | 'broken' | 'half';

export const nodes = ['web1', 'web2'] as const;

/** @param first the first three numbers, such as 10.231.84 */
export const networkOf = (first: string) => ({
  gateway: `${first}.1`,
  web1: `${first}.11`,
  web2: `${first}.12`,
  arbiter: `${first}.13`,
  bmcs: [`${first}.21`, `${first}.22`] as const,
  /** For visitors. */
  addresses: [`${first}.100`, `${first}.101`] as readonly [string, string],
  /** The real address of web2, if the site puts it behind NAT. */
  behindNat: '',
  /** The lab's host outside of the cluster. */
  client: `${first}.254`,
});

/** Each machine in a network of its own. @param numbers the first three of each network: of web1, web2 and the arbiter, and one behind NAT */
export const networkApart = ([one = '', two, third, hidden]: readonly string[], client = ''): Network => ({
  ...networkOf(one),
  ...{ web2: `${two}.12`, arbiter: `${third}.13`, behindNat: `${hidden}.12`, client },
  // Until the name leads somewhere.
  addresses: [`${one}.11`, ''],
});

export type Network = ReturnType<typeof networkOf>;

/** The pages of probes as files of a folder. */
export const pagesIn = (folder: string, probes: readonly Probe[]): Readonly<Record<string, string>> =>
  Object.fromEntries(
    probes.flatMap(({ pages }) => Object.entries(pages)).map(([name, text]) => [`${folder}/${name}`, text]),
  );
