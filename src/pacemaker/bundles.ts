/** A bundle's own keys: its container, network and storage. */
import type { BundleNetwork, BundleStorage, Container } from '../formats/cib/model/resources.ts';
import { type Given, key, keysOf, list, object, one, shapeOf, text } from './file-object.ts';
import { innerId, nth, type Path, type Reading, type Writing } from './word.ts';

const container = object({ kind: 'container' });

const network = object({
  kind: 'bundle-network',
  fields: { 'port-mapping': 'portMappings' },
  keys: {
    ...keysOf('bundle-network'),
    'port-mapping': key(
      list(object({ kind: 'port-mapping' }), (owner, index) => nth(innerId(owner, 'port-map'), index)),
      'Ports that the node forwards to the container.',
      [{ port: 80 }],
    ),
  },
});

const storage = object({
  kind: 'bundle-storage',
  short: 'storage-mapping',
  fields: { 'storage-mapping': 'storageMappings' },
  keys: {
    'storage-mapping': key(
      list(object({ kind: 'storage-mapping' }), (owner, index) => nth(innerId(owner, 'storage-map'), index)),
      'Folders of the node.',
      [],
    ),
  },
});

const exampleContainer = { image: 'localhost/web:1', replicas: 2 };

const containers = {
  podman: key(one(container), 'A bundle: containers of podman.', exampleContainer),
  docker: key(one(container), 'A bundle: containers of docker.', exampleContainer),
  rkt: key(one(container), 'A bundle: containers of rkt. Pacemaker 3.0 does not support them.', exampleContainer),
};

const others = {
  network: key(one(network), 'The network of a bundle.', { 'ip-range-start': '192.0.2.30', 'host-netmask': 24 }),
  storage: key(one(storage), 'Folders of the node that are mounted in the containers of a bundle.', [
    { 'source-dir': '/srv/www', 'target-dir': '/var/www', options: 'ro' },
  ]),
};

export const bundleShape = {
  ...shapeOf({ ...containers, ...others }),
  ...shapeOf({ primitive: text('The name of the resource that runs in the containers of a bundle.', 'web') }),
};

export interface BundleValue {
  readonly podman?: Given | undefined;
  readonly docker?: Given | undefined;
  readonly rkt?: Given | undefined;
  readonly network?: Given | undefined;
  readonly storage?: Given | readonly Given[] | undefined;
  readonly primitive?: string | undefined;
}

/** Returns the container keys of a bundle. Pacemaker accepts only one. */
export const containersOf = (value: BundleValue): readonly Container['element'][] =>
  (['podman', 'docker', 'rkt'] as const).filter((name) => value[name] !== undefined);

interface BundleParts {
  readonly container?: Container;
  readonly network?: BundleNetwork;
  readonly storage?: BundleStorage;
}

/** @param path the bundle's */
export const readBundleParts = (value: BundleValue, owner: string, path: Path, reading: Reading): BundleParts => {
  const [element] = containersOf(value);
  const read = <T>(name: keyof typeof others | Container['element']): T | undefined =>
    ({ ...containers, ...others })[name].read(value[name] as never, owner, [...path, name], reading);
  const parts = {
    container: element && reading.note({ ...read<Container>(element), element } as Container, [...path, element]),
    network: read<BundleNetwork>('network'),
    storage: read<BundleStorage>('storage'),
  };
  return Object.fromEntries(Object.entries(parts).filter(([, part]) => part !== undefined));
};

export const writeBundleParts = (
  { container: own, network, storage }: BundleParts,
  owner: string,
  writing: Writing,
) => ({
  ...(own && { [own.element]: container.write(own, owner, writing) }),
  ...(network && { network: others.network.write(network as never, owner, writing) }),
  ...(storage && { storage: others.storage.write(storage as never, owner, writing) }),
});
