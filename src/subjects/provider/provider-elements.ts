/** Elements of the nodes for the interfaces of providers: programs, the secrets in files that only root can read, and addresses that every node accepts. */
import { entryPoint, programsFolder } from '../../command/node-package.ts';
import { secret } from '../../command/secret.ts';
import type { ClusterConfig, NodeConfig, ProviderConfig, ServiceAddress } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import type { ProviderLogin, ProviderSettings } from '../../contracts/provider.ts';
import type { Element, FileElement } from '../../plan/element.ts';

export const providerProgram = `${programsFolder}/provider`;

/** The file on the nodes with the secrets of a provider. */
export const secretsFile = ({ kind }: Pick<ProviderConfig, 'kind'>): string => `/etc/relais/provider-${kind}`;

/** The addresses that a provider moves. */
export const routedAddresses = ({ services }: Pick<ClusterConfig, 'services'>): readonly ServiceAddress[] =>
  services.flatMap(addressesOf).filter(({ provider }) => provider !== undefined);

export const usesProvider = (config: ClusterConfig): boolean =>
  routedAddresses(config).length > 0 || hasFencing(config);

export const hasFencing = ({ fencing, providers = [] }: ClusterConfig): boolean =>
  providers.length > 0 && fencing.devices.some(({ agent }) => agent === 'fence_provider');

export const providerPackages = (config: ClusterConfig): readonly string[] =>
  usesProvider(config) ? ['ca-certificates', 'curl'] : [];

export const providerElements = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const { providers = [] } = config;
  const [first] = providers;
  if (first === undefined || !usesProvider(config)) return [];
  const about = { kind: 'file', node: node.name, owner: 'root:root', of: 'agent', origin: first.place } as const;
  return [
    { ...about, path: providerProgram, content: entryPoint('provider.main'), mode: 0o755 },
    { ...about, of: 'fencing', path: '/etc/relais/provider.json', content: whatIsWhere(config, node), mode: 0o644 },
    ...providers.map((provider) => ({ ...about, of: 'fencing', ...secretsOf(provider), origin: provider.place })),
    ...routedAddresses(config).flatMap((address) => acceptElements(address, { ...about, origin: address.place })),
  ];
};

/** Without secrets: servers are found by the addresses of their nodes. */
const whatIsWhere = (config: ClusterConfig, { name }: NodeConfig): string => {
  const [provider] = config.providers ?? [];
  const known: ProviderSettings = {
    here: name,
    nodes: Object.fromEntries(config.nodes.map((one) => [one.name, [...new Set([one.address, ...one.links])]])),
    addresses: routedAddresses(config).map(({ ip, provider = '' }) => ({ ip, provider })),
    ...(hasFencing(config) && { fencing: provider?.kind }),
  };
  return `${JSON.stringify(known, undefined, 2)}\n`;
};

/** If a secret is unknown here, the file on the node stays as it is. */
const secretsOf = (provider: ProviderConfig): Pick<FileElement, 'path' | 'content' | 'mode'> => {
  const { url, settings } = provider;
  const secrets = Object.entries(provider.secrets).flatMap(([key, value]) =>
    value.kind === 'secret' ? [[key, value.reveal()] as const] : [],
  );
  const isKnown = secrets.length === Object.keys(provider.secrets).length;
  const login: ProviderLogin = { ...settings, ...Object.fromEntries(secrets), ...(url !== undefined && { url }) };
  return {
    path: secretsFile(provider),
    content: isKnown ? secret(`${JSON.stringify(login)}\n`) : { kind: 'digest', sha256: '' },
    mode: 0o400,
  };
};

/**
 * A local route makes a node accept an address that none of its interfaces has: ip-route(8), type local. So nobody treats it as the holder. Each address has
 * a unit, because a unit stops when its file is removed.
 */
const acceptElements = (
  { ip }: ServiceAddress,
  about: Pick<FileElement, 'kind' | 'node' | 'owner' | 'origin'>,
): readonly Element[] => {
  const unit = `relais-accept-${ip}.service`;
  const route = (verb: string): string => `/bin/ip route ${verb} local ${ip} dev lo`;
  return [
    {
      ...about,
      path: `/etc/systemd/system/${unit}`,
      content: `# Made by relais: this node accepts visitors of ${ip} whenever the provider sends them here.
[Unit]
Description=Accepts visitors of ${ip}
Before=pacemaker.service
After=network.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=-${route('append')}
ExecStop=-${route('delete')}

[Install]
WantedBy=multi-user.target
`,
      mode: 0o644,
      of: 'systemd',
    },
    { kind: 'unit', node: about.node, unit, enabled: true, active: true, origin: about.origin },
  ];
};
