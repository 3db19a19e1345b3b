/** Finds keys of a compose.yaml that relais neither follows nor knows to be harmless, at any depth. */
import { serviceKeys } from './container-options.ts';
import { type Fields, isFields } from './fields.ts';

/** `true`: anything may be below. `*`: any name. The entries of a list have the shape of the list. */
interface Shape {
  readonly [key: string]: Shape | true;
}

const keys = (words: string): Shape => Object.fromEntries(words.split(' ').map((word) => [word, true]));

const file = keys('source target uid gid mode');

const belowService: Shape = {
  // Those from `tags` on change only names, or how long it takes.
  build: keys(
    'context dockerfile dockerfile_inline args target tags labels cache_from cache_to no_cache pull platforms provenance sbom',
  ),
  volumes: {
    ...keys('type source target read_only consistency'),
    bind: keys('propagation create_host_path selinux'),
    volume: keys('nocopy subpath labels'),
    tmpfs: keys('size mode'),
  },
  ports: keys('target published host_ip protocol mode name app_protocol'),
  env_file: keys('path required format'),
  secrets: file,
  configs: file,
  depends_on: { '*': keys('condition restart required') },
  networks: { '*': keys('aliases priority gw_priority ipv4_address ipv6_address') },
  healthcheck: keys('test disable interval timeout retries start_period start_interval'),
  ulimits: { '*': keys('soft hard') },
  deploy: {
    // Those from `labels` on are only for Swarm.
    ...keys('replicas restart_policy mode labels placement update_config rollback_config endpoint_mode'),
    resources: { limits: keys('cpus memory pids'), reservations: keys('cpus memory') },
  },
};

const serviceShape: Shape = Object.fromEntries(serviceKeys.map((key) => [key, belowService[key] ?? true]));

const content = { '*': keys('file environment content name external labels') };

const topShape: Shape = {
  ...keys('services name version networks'),
  volumes: { '*': keys('name labels external driver driver_opts') },
  secrets: content,
  configs: content,
};

export interface UnknownKey {
  readonly keys: readonly string[];
  /** Those that are possible in its place. */
  readonly known: readonly string[];
}

const unknownIn = (value: unknown, shape: Shape | true, above: readonly string[]): readonly UnknownKey[] => {
  if (shape === true) return [];
  if (Array.isArray(value)) return value.flatMap((each) => unknownIn(each, shape, above));
  return Object.entries(isFields(value) ? value : {}).flatMap(([key, inner]) => {
    const below = Object.hasOwn(shape, key) ? shape[key] : shape['*'];
    if (below !== undefined) return unknownIn(inner, below, [...above, key]);
    return key.startsWith('x-') ? [] : [{ keys: [...above, key], known: Object.keys(shape) }];
  });
};

export const unknownInService = (service: Fields): readonly UnknownKey[] => unknownIn(service, serviceShape, []);

export const unknownAtTop = (top: Fields): readonly UnknownKey[] => unknownIn(top, topShape, []);
