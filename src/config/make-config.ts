/** Makes a ClusterConfig from the content of the file. */
import { secret } from '../command/secret.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import { parseIp, printIp } from '../net/ip.ts';
import { isNodeid } from '../pacemaker/nodes.ts';
import type { PacemakerPart } from '../pacemaker/read-sections.ts';
import { fencingDelayMs, isFalse, propertyPair } from '../pacemaker/settings.ts';
import { fenceDevicesIn, switchOffMs, writtenOut } from '../subjects/fencing/devices-in-file.ts';
import { notifyKinds } from '../subjects/notify/notify-schema.ts';
import { defaultStore, makeOffsite } from '../subjects/offsite/make-offsite.ts';
import { slowestMoveMs } from '../subjects/provider/move-time.ts';
import { providerKind, providerNames } from '../subjects/provider-kinds.ts';
import { besideFile } from './beside-file.ts';
import type {
  ArbiterConfig,
  BackendConfig,
  ClusterConfig,
  FencingConfig,
  NodeConfig,
  NotifyConfig,
  PasswordConfig,
  ProviderConfig,
  SshConfig,
} from './cluster-config.ts';
import { readFailover } from './failover.ts';
import { watchdogTimings } from './lost-node-timings.ts';
import { makeServer, makeService, siteStacksOf } from './make-service.ts';
import { withBoundFolders } from './mirrored-folders.ts';
import { isYes } from './schema/fields.ts';
import type { FileContent } from './schema/file-schema.ts';
import type { PasswordSource } from './schema/password-source.ts';
import type { YamlText } from './yaml-text.ts';

/** Adds the defaults. Called only if each field is valid by itself. */
export const makeConfig = (
  content: FileContent,
  pacemaker: PacemakerPart,
  yaml: YamlText,
  file: string,
): ClusterConfig => {
  const nodes = Object.entries(content.nodes).map(([name, node]) => makeNode(name, node, yaml, file));
  const written = Object.entries(content.services ?? {});
  const backends = written.flatMap(([name, service]): readonly BackendConfig[] => {
    const server = makeServer(service, nodes, yaml, file, ['services', name]);
    return service.address !== undefined || server === undefined
      ? [...siteStacksOf(name, service, yaml, file).values()].map(({ backend }) => backend)
      : [{ name, server, place: yaml.keyPlace(['services', name]) }];
  });
  const services = written.flatMap(
    ([name, service]) => makeService(name, service, { nodes, backends }, yaml, file) ?? [],
  );
  const providers = makeProviders(content.providers, yaml, file);
  const arbiter = makeArbiter(content.arbiter, yaml, file);
  const place = yaml.keyPlace([content.backups === undefined ? 'arbiter' : 'backups']);
  const secretOf = (source: PasswordSource): PasswordConfig => makeSecret(source, place, file);
  const backups = makeOffsite(content.backups ?? defaultStore({ services, arbiter }), {
    cluster: content.cluster,
    arbiter,
    place,
    secretOf,
  });
  return withBoundFolders({
    file,
    cluster: content.cluster,
    nodes,
    arbiter,
    fencing: makeFencing(content, pacemaker, yaml, file),
    failover: readFailover(
      content.failover,
      nodes.length,
      content.arbiter === undefined ? 'of the nodes' : 'with an arbiter',
      yaml.keyPlace(['failover']),
      (failover) => {
        const moveMs = slowestMoveMs(services);
        if (content.fencing === 'watchdog')
          return moveMs + 1000 * (1 + watchdogTimings({ failover, pacemaker }).lostNodeS);
        if (typeof content.fencing !== 'object' && content.fencing !== 'provider') return moveMs;
        const [provider] = content.fencing === 'provider' ? providers : [];
        const offMs = provider === undefined ? switchOffMs : providerKind(provider.kind).switchOffMs;
        return moveMs + offMs + (nodes.length === 2 && content.arbiter === undefined ? fencingDelayMs : 0);
      },
    ),
    services,
    backends,
    notify: makeNotify(content.notify, yaml, file),
    ...(backups && { backups }),
    ...(content.backups === 'none' && { hasNoBackups: true }),
    ...(isYes(content['pause-jobs']) && { jobsPausedAt: yaml.keyPlace(['pause-jobs']) }),
    ...(providers.length > 0 && { providers }),
    metrics: content.metrics,
    updates: content.updates,
    level: content.level,
    mayDiffer: content.mayDiffer,
    accept: content.accept,
    adopt: content.adopt,
    pacemaker,
    place: yaml.keyPlace(['cluster']),
  });
};

const makeFencing = (content: FileContent, pacemaker: PacemakerPart, yaml: YamlText, file: string): FencingConfig => {
  const place = yaml.keyPlace(['fencing']);
  const { fencing } = content;
  if (fencing === 'none' || fencing === 'watchdog') return { kind: fencing, devices: [], place };
  if (fencing !== undefined) {
    const devices = fenceDevicesIn(writtenOut(content)).map(({ id, agent, targets, password, path: at }) => ({
      ...{ id, agent, nodes: [...targets.keys()], place: yaml.keyPlace(at) },
      password: makePassword(password, yaml.keyPlace([...at, 'password']), file),
    }));
    return { kind: 'devices', devices, place };
  }
  const given = propertyPair(pacemaker.configuration.crmConfig, 'fencing-enabled');
  return {
    kind: isFalse(given?.value) ? 'none' : 'pacemaker',
    devices: [],
    place: (given === undefined ? undefined : pacemaker.placeOf(given)) ?? place,
  };
};

const makeNotify = (content: FileContent['notify'], yaml: YamlText, file: string): readonly NotifyConfig[] =>
  (content ?? []).flatMap((one, at) =>
    notifyKinds.flatMap((kind) => {
      const place = yaml.valuePlace(['notify', at]);
      const target = makePassword(one[kind], place, file);
      return target === undefined ? [] : [{ kind, target, place }];
    }),
  );

const makeProviders = (content: FileContent['providers'], yaml: YamlText, file: string): readonly ProviderConfig[] =>
  providerNames.flatMap((kind) => {
    const written = content?.[kind];
    if (written === undefined) return [];
    const { secrets, settings = {} } = providerKind(kind);
    const place = yaml.keyPlace(['providers', kind]);
    const secretsOf = Object.keys(secrets).flatMap((key) => {
      const found = makePassword(written[key], yaml.keyPlace(['providers', kind, key]), file);
      return found === undefined ? [] : [[key, found] as const];
    });
    return [
      {
        ...{ kind, url: written.url, place },
        secrets: Object.fromEntries(secretsOf),
        settings: Object.fromEntries(Object.keys(settings).map((key) => [key, String(written[key])])),
      },
    ];
  });

const makePassword = (source: PasswordSource | undefined, place: Place, file: string): PasswordConfig | undefined =>
  source === undefined ? undefined : makeSecret(source, place, file);

const makeSecret = (source: PasswordSource, place: Place, file: string): PasswordConfig => {
  if (typeof source === 'string') return secret(source);
  return 'env' in source
    ? { kind: 'env', name: source.env, place }
    : { kind: 'file', path: besideFile(file, source.file), place };
};

const makeNode = (name: string, node: FileContent['nodes'][string], yaml: YamlText, file: string): NodeConfig => {
  const long = typeof node === 'string' ? { address: node } : node;
  return {
    name,
    address: long.address,
    links: long.links ?? [long.address],
    ...('public' in long && long.public !== undefined && { public: [long.public].flat().map(standardIp) }),
    ...('private' in long && long.private !== undefined && { private: long.private }),
    ssh: makeSsh(long, file),
    ...('nodeid' in long && isNodeid(long.nodeid) && { nodeid: Number(long.nodeid) }),
    place: yaml.keyPlace(['nodes', name]),
  };
};

/** As ip(8) prints it. */
const standardIp = (text: string): string => {
  const ip = parseIp(text);
  return ip === undefined ? text : printIp(ip);
};

const makeArbiter = (arbiter: FileContent['arbiter'], yaml: YamlText, file: string): ArbiterConfig | undefined => {
  if (arbiter === undefined) return undefined;
  const { address, ssh } = typeof arbiter === 'string' ? { address: arbiter, ssh: undefined } : arbiter;
  return {
    address,
    ...(ssh !== 'none' && { ssh: makeSsh({ address, ssh }, file) }),
    place: yaml.keyPlace(['arbiter']),
  };
};

type WithLogin = Pick<Exclude<FileContent['nodes'][string], string>, 'address' | 'ssh'>;

const makeSsh = ({ address, ssh }: WithLogin, file: string): SshConfig => {
  return {
    host: ssh?.host ?? address,
    ...(ssh?.user !== undefined && { user: ssh.user }),
    ...(ssh?.port !== undefined && { port: ssh.port }),
    ...(ssh?.identityFile !== undefined && { identityFile: besideFile(file, ssh.identityFile) }),
    ...(ssh?.knownHostsFile !== undefined && { knownHostsFile: besideFile(file, ssh.knownHostsFile) }),
  };
};
