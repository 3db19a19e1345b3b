/** Asks the web server for the ports and names of the admin's own virtual hosts: included files, variables and macros can add some. */
import type { Check, CheckedNode, CheckInput } from '../../../checks/check.ts';
import type { ServiceConfig } from '../../../config/cluster-config.ts';
import type { Diagnostic } from '../../../diagnostic/diagnostic.ts';
import { textOf } from '../../../plan/element.ts';
import { readerOf } from '../../../plan/servers/server-reload.ts';
import { testAsPlanned } from '../../../plan/staged-steps.ts';
import { configuredKinds } from '../../service-kinds.ts';
import { unlistedByServer } from '../own-ports-and-names.ts';

export const ownVirtualHosts: Check = {
  id: 'own-virtual-hosts',
  title: 'ports and names of your virtual hosts are known',
  isFor: ({ services }) => services.some(hasOwnSite),
  run: async (input) => {
    const services = input.config.services.filter(hasOwnSite);
    const found = await Promise.all(
      services.flatMap((each) => input.nodes.map((node) => askServer(each, node, input))),
    );
    return [...new Map(found.flat().map((each) => [each.message, each])).values()];
  },
};

const hasOwnSite = ({ server }: ServiceConfig): boolean =>
  server?.sites.some(({ conf }) => conf !== undefined) ?? false;

const askServer = async (
  service: ServiceConfig,
  { node, host }: CheckedNode,
  { desired, options }: CheckInput,
): Promise<readonly Diagnostic[]> => {
  const kind = configuredKinds.find(({ name }) => name === service.server?.kind);
  const dump = kind?.configuration.dump;
  if (desired === undefined || kind === undefined || dump === undefined) return [];
  const elements = [...(desired.nodes.get(node.name)?.values() ?? [])].filter((each) => readerOf(each) === kind);
  const dumping = { ...kind, configuration: { ...kind.configuration, test: dump.command } };
  const { exitCode, stderr } = await host.run(testAsPlanned(dumping, elements), options);
  // A configuration that the server rejects has its own finding.
  if (exitCode !== 0) return [];
  const texts = new Map(elements.flatMap((each) => (each.kind === 'file' ? [[each.source, textOf(each)]] : [])));
  return unlistedByServer(service, (file) => texts.get(file) ?? '', dump.virtualHostsIn(stderr));
};
