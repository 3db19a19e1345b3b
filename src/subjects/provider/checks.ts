/** Checks that addresses can move where the nodes are rented servers, and explains the rights of the login for a provider. */
import type { Check } from '../../checks/check.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { providerKind, providerNames } from '../provider-kinds.ts';
import { usesProvider } from './provider-elements.ts';
import { hardwareVendor } from './provider-fact.ts';
import { providerLines } from './rules.ts';

/** Other providers, by the vendor of their machines (ds-identify of cloud-init): ARP moves no address there either. */
const withoutDriver = ['Akamai', 'Alibaba Cloud', 'Google', 'Linode', 'Scaleway', 'Vultr'];

/** An address without `provider:` moves by ARP. The networks of these providers ignore it. An interface in the file may be in a network of the admin's own. */
export const addressesOfRentedServers: Check = {
  id: 'rented-servers',
  title: 'addresses can move at the provider',
  run: async ({ config, nodes, options }) => {
    const plain = config.services.flatMap((service) =>
      addressesOf(service).flatMap((address) =>
        address.provider === undefined && address.nic === undefined ? [{ service: service.name, address }] : [],
      ),
    );
    if (plain.length === 0) return [];
    const vendors = await Promise.all(
      nodes.map(async ({ host }) => hardwareVendor.read(await host.run(hardwareVendor.ask, options))),
    );
    const at = vendors.findIndex((vendor) => vendorOf(vendor) !== undefined || withoutDriver.includes(vendor));
    const [name, node] = [vendorOf(vendors[at] ?? ''), nodes[at]?.node.name ?? ''];
    return plain.flatMap(({ service, address: { ip, place } }): readonly Diagnostic[] => {
      if (at === -1) return [];
      if (name === undefined) {
        return [
          warning('check/provider-unknown', {
            ...{ host: node, place },
            message: `${node} is a server of ${vendors[at]}, where an address usually does not move from one server to another by itself. relais cannot use the interface of this provider.`,
            remedy: `Test it before you rely on it: relais drill standby. If ${ip} is in your own network, write its interface: address: { ip: …, nic: … }.`,
          }),
        ];
      }
      const lines = config.providers?.some(({ kind }) => kind === name)
        ? ''
        : `\nAnd at the end of the file: ${providerLines(name)}`;
      // A cluster that moves it already may have its own network between the servers, such as a tunnel.
      const isInUse = nodes.some(({ facts: { claimedAddresses = [ip] } }) => claimedAddresses.includes(ip));
      return [
        (isInUse ? warning : fault)('check/address-needs-provider', {
          ...{ host: node, place },
          message: `${node} is a server of ${providerKind(name).title}. Its network would not send visitors of ${service} to another node, because only the interface of the provider moves ${ip}.`,
          remedy: `Write: address: { ip: ${ip}, provider: ${name} }${lines}`,
        }),
      ];
    });
  },
};

/** Names the provider of a rented server, whose own address reaches no other one. @param vendor of the machine */
export const rentedFrom = (vendor: string): string | undefined => {
  const name = vendorOf(vendor);
  return name === undefined ? withoutDriver.find((each) => each === vendor) : providerKind(name).title;
};

const vendorOf = (vendor: string) => providerNames.find((name) => providerKind(name).vendor === vendor);

/** Only for `relais check`, not before each apply. */
export const rightsOfLogins: Check = {
  id: 'provider-rights',
  title: 'API credentials for providers',
  run: ({ config, opened }) =>
    opened !== undefined || !usesProvider(config)
      ? []
      : (config.providers ?? []).map(({ kind, place }) => {
          const { title, rights, opens } = providerKind(kind);
          return note('check/provider-rights', {
            place,
            message: `The login for ${title} needs these rights: ${rights}. It also opens ${opens}.`,
            remedy: 'Nothing to do: relais apply tests it on the nodes before it changes the cluster.',
          });
        }),
};
