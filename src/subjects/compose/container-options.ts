/** Translates the keys of a service in compose.yaml to options of podman-create(1). A key without a line here is refused. */
import { type Fields, fieldsOf, isFields, isYes, listOf, mapFields, pairsOf, scalar } from './fields.ts';
import type { Port } from './stack.ts';
import { BadText, splitWords } from './variables.ts';

type Translate = (value: unknown) => readonly string[];

const each =
  (option: string): Translate =>
  (value) =>
    listOf(value).map((one) => `--${option}=${scalar(one)}`);
const flag =
  (option: string): Translate =>
  (value) =>
    isYes(value) ? [`--${option}`] : [];
const ignored: Translate = () => [];

export const wordsOf = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.map(scalar) : splitWords(scalar(value));

/** The cluster kills what has not stopped after 40 s. */
export const longestStopS = 25;

export const secondsOf = (value: unknown): number => {
  const parts = [...scalar(value).matchAll(/([\d.]+)(h|ms|m|s|us)?/g)];
  return Math.ceil(
    parts.reduce((sum, [, count, unit = 's']) => sum + Number(count) * ({ h: 3600, m: 60, s: 1 }[unit] ?? 0), 0),
  );
};

/** relais runs the test itself, and only while another container waits for it. */
const healthcheck: Translate = (value) => {
  const { test, disable } = fieldsOf(value);
  const words = Array.isArray(test) ? test.map(scalar) : test == null ? [] : ['CMD-SHELL', scalar(test)];
  if (isYes(disable) || words[0] === 'NONE') return ['--no-healthcheck'];
  if (words.length === 0) return [];
  // podman splits a text that begins with CMD at its spaces, even a list, and gives a list of one word to a shell.
  const command =
    words[0] !== 'CMD' ? JSON.stringify(words) : words.length > 2 ? JSON.stringify(words.slice(1)) : words.join(' ');
  return [`--health-cmd=${command}`, '--health-interval=disable'];
};

const deploy: Translate = (value) => {
  const { resources } = fieldsOf(value);
  const { limits, reservations } = mapFields(fieldsOf(resources), fieldsOf) as Readonly<
    Record<string, Fields | undefined>
  >;
  return [
    ...each('memory')(limits?.memory),
    ...each('cpus')(limits?.cpus),
    ...each('pids-limit')(limits?.pids),
    ...each('memory-reservation')(reservations?.memory),
  ];
};

/** podman refuses an owner. Everybody may write there instead, as in /tmp. */
const tmpfs: Translate = (value) =>
  listOf(value).map((one) => {
    const [folder, options = ''] = scalar(one).split(':');
    const others = options.split(',').filter((option) => !/^(uid|gid|mode)=/.test(option));
    return `--tmpfs=${/\b[ug]id=/.test(options) ? `${folder}:${[...others, 'mode=1777'].join(',')}` : scalar(one)}`;
  });

const translations: Readonly<Record<string, Translate>> = {
  ...Object.fromEntries(
    [
      // Read elsewhere.
      ...['image', 'build', 'command', 'environment', 'env_file', 'volumes', 'secrets', 'ports', 'depends_on', 'links'],
      ...['container_name', 'networks', 'restart', 'profiles', 'configs', 'volumes_from', 'scale'],
      // The cluster decides these.
      ...[
        'expose',
        'labels',
        'logging',
        'pull_policy',
        'platform',
        'stdin_open',
        'tty',
        'develop',
        'attach',
        'annotations',
      ],
    ].map((key) => [key, ignored]),
  ),
  ...Object.fromEntries(
    [
      'user',
      'hostname',
      'cap_add',
      'cap_drop',
      'dns',
      'dns_search',
      'group_add',
      'shm_size',
      'stop_signal',
      'cpus',
      'cpu_shares',
      'oom_score_adj',
      'pids_limit',
    ].map((key) => [key, each(key.replaceAll('_', '-'))]),
  ),
  entrypoint: (value) =>
    value === null ? [] : [`--entrypoint=${wordsOf(value).length === 0 ? '' : JSON.stringify(wordsOf(value))}`],
  // Without it, the node decides by the image: see src/node/relais/compose/container.py.
  init: (value) => (value === null ? [] : [`--init=${isYes(value)}`]),
  tmpfs,
  dns_opt: each('dns-option'),
  memswap_limit: each('memory-swap'),
  working_dir: each('workdir'),
  devices: each('device'),
  mem_limit: each('memory'),
  mem_reservation: each('memory-reservation'),
  privileged: flag('privileged'),
  read_only: flag('read-only'),
  security_opt: (value) =>
    listOf(value).map(
      (one) =>
        `--security-opt=${scalar(one)
          .replace(/[:=]true$/, '')
          .replace(/^(\w+):/, '$1=')}`,
    ),
  sysctls: (value) => pairsOf(value).map(([name, set]) => `--sysctl=${name}=${set}`),
  extra_hosts: (value) => pairsOf(value, /[=:]/).map(([name, ip]) => `--add-host=${name}:${ip}`),
  ulimits: (value) =>
    Object.entries(fieldsOf(value)).map(([name, limit]) => {
      const { soft = limit, hard = limit } = fieldsOf(limit);
      return `--ulimit=${name}=${scalar(soft)}:${scalar(hard)}`;
    }),
  stop_grace_period: (value) => [`--stop-timeout=${Math.min(longestStopS, secondsOf(value))}`],
  healthcheck,
  deploy,
};

export const serviceKeys: readonly string[] = Object.keys(translations);

/** @throws BadText */
export const optionsOf = (service: Fields): readonly string[] =>
  Object.entries(service).flatMap(([key, value]) =>
    Object.hasOwn(translations, key) ? (translations[key]?.(value) ?? []) : [],
  );

const mostPorts = 200;

/** Behind a site, a range is not published, so it may have any length. */
export const allPorts = 65_535;

/** @param mostInRange podman makes rules and a socket for each port. @throws BadText */
export const portsOf = (service: Fields, mostInRange = mostPorts): readonly Port[] => {
  let count = 0;
  const all = listOf(service.ports).flatMap((entry) => {
    const ports = readPorts(entry);
    count += ports.length;
    if (ports.length > mostInRange || count > 2 * allPorts)
      throw new BadText(
        `publishes a range of ${ports.length} ports, and relais at most ${mostPorts}`,
        'Choose a shorter range, here and in the settings of the program.',
      );
    return ports;
  });
  // The same port for IPv4 and for IPv6 is one.
  return [...new Map(all.map((port) => [`${port.ip} ${port.published} ${port.protocol}`, port])).values()];
};

export const portText = ({ published, protocol }: Port): string => `${published}${protocol === 'udp' ? '/udp' : ''}`;

/** `22, 5000-5100/udp` */
export const rangesText = (ports: readonly Port[]): string => {
  const follows = (port?: Port, next?: Port): boolean =>
    port !== undefined && port.protocol === next?.protocol && port.published + 1 === next.published;
  const parts = ports.map((port, at) => {
    if (!follows(port, ports[at + 1])) return `${portText(port)}, `;
    return follows(ports[at - 1], port) ? '' : `${port.published}-`;
  });
  return parts.join('').slice(0, -2);
};

/** Returns the TCP ports of the container for which Docker chooses a port of the machine: `ports: ["80"]`. */
export const unnumberedPorts = (service: Fields): readonly number[] =>
  listOf(service.ports).flatMap((entry) => {
    const [, port] = /^(?:(?:[\d.]*:)?0?:)?(\d+)(?:\/tcp)?$/.exec(shortFormOf(entry)) ?? [];
    return Number(port) > 0 && Number(port) <= allPorts ? [Number(port)] : [];
  });

const addresses: Readonly<Record<string, string>> = { '0.0.0.0': '', '::': '', '::1': '127.0.0.1' };

const shortFormOf = (entry: unknown): string => {
  const { host_ip = '', published = '', target, protocol = 'tcp' } = fieldsOf(entry);
  return isFields(entry)
    ? `${scalar(host_ip)}:${scalar(published)}:${scalar(target)}/${scalar(protocol)}`
    : scalar(entry);
};

const readPorts = (entry: unknown): readonly Port[] => {
  const text = shortFormOf(entry);
  const [whole, written = '', first, last = first, inner, innerLast = inner, kind] =
    /^(?:(?:\[?([\da-f:.]*)\]?:)?(?:(\d+)(?:-(\d+))?)?:)?(\d+)(?:-(\d+))?(?:\/(tcp|udp))?$/i.exec(text) ?? [];
  // Docker chooses a port by chance, so no visitor knows it.
  if (whole !== undefined && Number(first ?? 0) === 0) return [];
  // Docker takes the first free port of a range that points to one port of the container.
  const count = Number(innerLast) - Number(inner) + 1;
  const isSound = count === 1 || count === Number(last) - Number(first) + 1;
  if (!(isSound && count > 0 && Number(last) < 65_536 && Number(innerLast) < 65_536))
    throw new BadText(`has the port “${text}”`, `Write the node's port and the container's, such as 8080:80`);
  const ip = addresses[written] ?? written;
  if (!/^(|127\.[\d.]+)$/.test(ip))
    throw new BadText(`publishes a port on ${ip}, which only one machine has`, `Leave the address out`);
  return Array.from({ length: count }, (_, at): Port => {
    return { ip, published: Number(first) + at, target: Number(inner) + at, protocol: kind === 'udp' ? 'udp' : 'tcp' };
  });
};
