/** For nodes in two places: the lab's resolver leads visitors to the node that serves. */
import { Resolver } from 'node:dns/promises';
import type { Lab } from '../../../../src/extras/lab/lab.ts';
import { hostOfLab } from '../../../../src/extras/lab/log-in.ts';
import { holdersOf } from './served.ts';
import type { WorkProbe } from './work-probe.ts';

/** Asks the lab's own resolver, which has its cache. @returns undefined without an answer */
export const resolveName = async ({ client, sites }: Lab): Promise<string | undefined> => {
  const resolver = new Resolver({ timeout: 1000, tries: 1 });
  resolver.setServers([client.address]);
  return (await resolver.resolve4(sites?.delegation?.name ?? 'none.test').catch(() => []))[0];
};

export const delegatedName: WorkProbe = {
  name: 'delegated name',
  watch: (site) => async () => {
    const [found, holders] = await Promise.all([resolveName(site.lab), holdersOf(site, site.addresses[0] ?? '')]);
    const serving = holders.map((node) => hostOfLab(site.lab, node).address).join();
    return found === serving ? [] : [`the name leads to ${found ?? 'nothing'}, and ${serving} serves`];
  },
};
