/**
 * Answers as the DigitalOcean API does (docs.digitalocean.com/reference/api): the part with which a reserved IP moves and a droplet loses its
 * power. digitalocean.test.ts checks each answer against test/support/provider-requests/.
 */
import type { MovingAddress, Project, RentedServer, Resource, Task } from './project.ts';
import type { Answer, ApiRequest, ProviderApi, Refusal } from './provider-api.ts';

/** Durations in ms. DigitalOcean only says that traffic moves instantly. */
const assignTakesMs = 1000;
const powerTakesMs = 2000;

const maxPerPage = 200;

/** Only the error for too many requests in a minute has it: the seconds to wait. */
const retryAfter = { 'retry-after': '5' };

export const digitalocean: ProviderApi = {
  kind: 'digitalocean',
  hostName: 'api.digitalocean.com',
  basePath: '/v2',
  vendor: 'DigitalOcean',
  hasAnchors: true,
  limitOf: () => ({ name: 'all', perHour: 5000 }),
  refuse: (why) => {
    const refusal = errorOf(...refusals[why]);
    return why === 'limit' ? { ...refusal, headers: retryAfter } : refusal;
  },
  answer: async (request, project) => {
    for (const { method, path, answer } of endpoints) {
      const found = path.exec(request.path);
      if (found !== null && method === request.method) return answer(found[1] ?? '', request, project);
    }
    return notFound();
  },
  limitHeaders: ({ perHour, remaining, resetMs }) => ({
    'ratelimit-limit': String(perHour),
    'ratelimit-remaining': String(remaining),
    'ratelimit-reset': String(Math.ceil(resetMs / 1000)),
  }),
};

const pending = [422, 'unprocessable_entity', 'There is already a pending event.'] as const;

const refusals: Readonly<Record<Refusal, readonly [status: number, id: string, message: string]>> = {
  unauthorized: [401, 'unauthorized', 'Unable to authenticate you'],
  readonly: [403, 'forbidden', 'You do not have access for the attempted action.'],
  limit: [429, 'too_many_requests', 'API Rate limit exceeded.'],
  conflict: pending,
  locked: pending,
  unavailable: [500, 'server_error', 'Unexpected server-side error'],
};

const errorOf = (status: number, id: string, message: string): Answer => ({ status, body: { id, message } });

const notFound = (): Answer => errorOf(404, 'not_found', 'The resource you requested could not be found.');

const unprocessable = (message: string): Answer => errorOf(422, 'unprocessable_entity', message);

interface Endpoint {
  readonly method: 'GET' | 'POST';
  readonly path: RegExp;
  /** @param key the id or address in the path */
  readonly answer: (key: string, request: ApiRequest, project: Project) => Answer | Promise<Answer>;
}

const endpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: /^\/droplets$/,
    answer: (_key, { query }, project) => {
      const found = project.servers.filter(({ name }) => !query.has('name') || query.get('name') === name);
      return page('droplets', query, found, (server) => describeDroplet(server, project));
    },
  },
  {
    method: 'GET',
    path: /^\/droplets\/(\d+)$/,
    answer: async (key, _request, project) => {
      const server = project.servers.find(({ id }) => id === Number(key));
      if (server === undefined) return notFound();
      return { status: 200, body: { droplet: await describeDroplet(server, project) } };
    },
  },
  { method: 'POST', path: /^\/droplets\/(\d+)\/actions$/, answer: changePower },
  {
    method: 'GET',
    path: /^\/reserved_ips$/,
    answer: (_key, { query }, project) =>
      page('reserved_ips', query, reservedIps(project), (one) => describeReservedIp(one, project)),
  },
  {
    method: 'GET',
    path: /^\/reserved_ips\/([\d.]+)$/,
    answer: async (key, _request, project) => {
      const one = reservedIps(project).find(({ ip }) => ip === key);
      return one === undefined
        ? notFound()
        : { status: 200, body: { reserved_ip: await describeReservedIp(one, project) } };
    },
  },
  { method: 'POST', path: /^\/reserved_ips\/([\d.]+)\/actions$/, answer: changeReservedIp },
  {
    method: 'GET',
    path: /^(?:\/droplets\/\d+|\/reserved_ips\/[\d.]+)?\/actions\/(\d+)$/,
    answer: (key, _request, project) => {
      const task = project.findTask(Number(key));
      return task === undefined ? notFound() : { status: 200, body: { action: describeTask(task) } };
    },
  },
];

const reservedIps = ({ addresses }: Project): readonly MovingAddress[] =>
  addresses.filter(({ ip }) => !ip.includes(':'));

/** Returns undefined for anything but a JSON object. */
const readBody = ({ body }: ApiRequest): Readonly<Record<string, unknown>> | undefined => {
  try {
    const json: unknown = JSON.parse(body);
    return typeof json === 'object' && json !== null ? { ...json } : undefined;
  } catch {
    return undefined;
  }
};

/** A resource with a running action accepts no other one. */
const begin = (project: Project, plan: Parameters<Project['begin']>[0]): Answer => {
  if (plan.resources.some(project.isLocked)) return errorOf(...pending);
  return { status: 201, body: { action: describeTask(project.begin(plan)) } };
};

async function changePower(key: string, request: ApiRequest, project: Project): Promise<Answer> {
  const server = project.servers.find(({ id }) => id === Number(key));
  if (server === undefined) return notFound();
  const resources: readonly Resource[] = [{ id: server.id, type: 'server' }];
  const command = readBody(request)?.type;
  const work = {
    power_off: () => project.cutPower(server),
    power_on: () => project.givePower(server),
    power_cycle: async () => {
      await project.cutPower(server);
      await project.givePower(server);
    },
  };
  if (command !== 'power_off' && command !== 'power_on' && command !== 'power_cycle') {
    return unprocessable('The action type is not supported.');
  }
  // Its Terraform provider has to let this refusal pass (resource_droplet.go).
  if (
    command === 'power_off' &&
    !project.isLocked({ id: server.id, type: 'server' }) &&
    !(await project.hasPower(server))
  ) {
    return unprocessable('Droplet is already powered off.');
  }
  return begin(project, { command, resources, takesMs: powerTakesMs, work: work[command] });
}

/** A droplet has at most one reserved IP. */
function changeReservedIp(key: string, request: ApiRequest, project: Project): Answer {
  const one = reservedIps(project).find(({ ip }) => ip === key);
  if (one === undefined) return notFound();
  const { type, droplet_id: wanted } = readBody(request) ?? {};
  const resources: readonly Resource[] = [{ id: one.id, type: 'floating_ip' }];
  const plan = (command: string, server: RentedServer | undefined) =>
    begin(project, { command, resources, takesMs: assignTakesMs, work: () => project.assign(one.ip, server, 0) });
  if (type === 'unassign') return plan('unassign_ip', undefined);
  if (type !== 'assign') return unprocessable('The action type is not supported.');
  const server = project.servers.find(({ id }) => id === wanted);
  if (server === undefined) return notFound();
  const other = reservedIps(project).find(({ ip }) => project.holderOf(ip) === server);
  if (other !== undefined) return unprocessable('The Droplet already has a reserved IP.');
  return plan('assign_ip', server);
}

/** Nothing is at this address, so a client that follows the links leaves neither the lab nor the test. */
const linkTo = (key: string, number: number, size: number): string =>
  `http://provider.invalid/v2/${key}?page=${number}&per_page=${size}`;

const page = async <T>(
  key: string,
  query: URLSearchParams,
  all: readonly T[],
  describe: (one: T) => Promise<unknown>,
): Promise<Answer> => {
  const number = Number(query.get('page') ?? 1);
  const size = Math.min(Number(query.get('per_page') ?? 20), maxPerPage);
  if (!Number.isInteger(number) || !Number.isInteger(size) || number < 1 || size < 1) {
    return errorOf(400, 'bad_request', 'The page is not valid.');
  }
  const last = Math.max(1, Math.ceil(all.length / size));
  const pages = {
    ...(number > 1 && { first: linkTo(key, 1, size), prev: linkTo(key, number - 1, size) }),
    ...(number < last && { last: linkTo(key, last, size), next: linkTo(key, number + 1, size) }),
  };
  const listed = await Promise.all(all.slice((number - 1) * size, number * size).map(describe));
  return { status: 200, body: { [key]: listed, links: last > 1 ? { pages } : {}, meta: { total: all.length } } };
};

const timeOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;

const region = { name: 'Frankfurt 1', slug: 'fra1', sizes: ['s-1vcpu-2gb'], features: ['ipv6'], available: true };

const describeTask = ({ id, command, error, startedMs, finishedMs, resources }: Task): unknown => ({
  id,
  status: finishedMs === undefined ? 'in-progress' : error === undefined ? 'completed' : 'errored',
  type: command,
  started_at: timeOf(startedMs),
  completed_at: finishedMs === undefined ? null : timeOf(finishedMs),
  resource_id: resources[0]?.id ?? null,
  resource_type: resources[0]?.type === 'server' ? 'droplet' : 'reserved_ip',
  region,
  region_slug: region.slug,
});

const describeReservedIp = async (one: MovingAddress, project: Project): Promise<unknown> => {
  const holder = project.holderOf(one.ip);
  return {
    ip: one.ip,
    droplet: holder === undefined ? null : await describeDroplet(holder, project),
    region,
    locked: project.isLocked({ id: one.id, type: 'floating_ip' }),
    project_id: '746c6152-2fa2-11ed-92d3-27aaa54e4988',
  };
};

const size = {
  slug: 's-1vcpu-2gb',
  memory: 2048,
  vcpus: 1,
  disk: 50,
  transfer: 2,
  price_monthly: 12,
  price_hourly: 0.01786,
  regions: ['fra1'],
  available: true,
  description: 'Basic',
};

const describeDroplet = async (server: RentedServer, project: Project): Promise<unknown> => ({
  id: server.id,
  name: server.name,
  memory: size.memory,
  vcpus: size.vcpus,
  disk: size.disk,
  locked: project.isLocked({ id: server.id, type: 'server' }),
  status: (await project.hasPower(server)) ? 'active' : 'off',
  kernel: null,
  created_at: '2026-01-30T23:55:00Z',
  features: ['ipv6'],
  backup_ids: [],
  next_backup_window: null,
  snapshot_ids: [],
  image: {
    id: 1,
    name: '13 x64',
    distribution: 'Debian',
    slug: 'debian-13-x64',
    public: true,
    regions: ['fra1'],
    type: 'base',
    min_disk_size: 7,
    size_gigabytes: 1.2,
    status: 'available',
    tags: [],
  },
  volume_ids: [],
  size,
  size_slug: size.slug,
  networks: {
    v4: [{ ip_address: server.ip, netmask: '255.255.255.0', gateway: '192.0.2.1', type: server.network }],
    v6: [],
  },
  region,
  tags: [],
});
