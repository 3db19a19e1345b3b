/**
 * Answers as the Hetzner Cloud API does (docs.hetzner.cloud): the part with which an address moves and a server loses its power. hetzner.test.ts
 * checks each answer against test/support/provider-requests/.
 */
import { parseIp } from '../../../net/ip.ts';
import {
  aliasIpsOf,
  describeFloatingIp,
  describeServer,
  describeTask,
  floatingIps,
  nameOf,
  networkIdOf,
} from './hetzner-resources.ts';
import type { MovingAddress, Project, RentedServer, Resource } from './project.ts';
import type { Answer, ApiRequest, ProviderApi, Refusal } from './provider-api.ts';

/** Durations in ms. Hetzner publishes none. */
const assignTakesMs = 2000;
const routeAfterMs = 1000;
/** Measured by kube-hetzner for private addresses: 15 to 20 s (issue 2051). */
const privateRouteAfterMs = 15_000;
const powerTakesMs = 1000;

const maxPerPage = 50;

export const hetzner: ProviderApi = {
  kind: 'hetzner',
  hostName: 'api.hetzner.cloud',
  basePath: '/v1',
  vendor: 'Hetzner',
  limitOf: () => ({ name: 'all', perHour: 3600 }),
  refuse: (why) => errorOf(...refusals[why]),
  answer: async (request, project) => {
    for (const { method, path, answer } of endpoints) {
      const found = path.exec(request.path);
      if (found !== null && method === request.method) return answer(Number(found[1]), request, project);
    }
    return notFound('the requested endpoint');
  },
  limitHeaders: ({ perHour, remaining, resetMs }) => ({
    'RateLimit-Limit': String(perHour),
    'RateLimit-Remaining': String(remaining),
    'RateLimit-Reset': String(Math.ceil(resetMs / 1000)),
  }),
};

const refusals: Readonly<Record<Refusal, readonly [status: number, code: string, message: string]>> = {
  unauthorized: [401, 'unauthorized', 'unable to authenticate'],
  readonly: [403, 'token_readonly', 'token is only allowed to perform GET requests'],
  limit: [429, 'rate_limit_exceeded', 'limit of 3600 requests per hour reached'],
  conflict: [409, 'conflict', 'the resource has changed during the request, please retry'],
  locked: [423, 'locked', 'the item you are trying to access is locked'],
  unavailable: [503, 'unavailable', 'the service is currently not available'],
};

const errorOf = (status: number, code: string, message: string, details: unknown = null): Answer => ({
  status,
  body: { error: { code, message, details } },
});

const notFound = (what: string): Answer => errorOf(404, 'not_found', `${what} was not found`);

const invalid = (field: string, message: string): Answer =>
  errorOf(422, 'invalid_input', `invalid input in field '${field}': ${message}`, {
    fields: [{ name: field, messages: [message] }],
  });

interface Endpoint {
  readonly method: 'GET' | 'POST';
  readonly path: RegExp;
  /** @param id of the resource in the path */
  readonly answer: (id: number, request: ApiRequest, project: Project) => Answer | Promise<Answer>;
}

const endpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: /^\/servers$/,
    answer: async (_id, { query }, project) => {
      const name = query.get('name');
      const found = project.servers.filter((server) => name === null || server.name === name);
      return page('servers', query, found, (server) => describeServer(server, project));
    },
  },
  {
    method: 'GET',
    path: /^\/servers\/(\d+)$/,
    answer: async (id, _request, project) =>
      withServer(id, project, async (server) => ({
        status: 200,
        body: { server: await describeServer(server, project) },
      })),
  },
  {
    method: 'POST',
    path: /^\/servers\/(\d+)\/actions\/poweroff$/,
    answer: (id, _request, project) => changePower(id, project, 'stop_server', project.cutPower),
  },
  {
    method: 'POST',
    path: /^\/servers\/(\d+)\/actions\/poweron$/,
    answer: (id, _request, project) => changePower(id, project, 'start_server', project.givePower),
  },
  {
    method: 'POST',
    path: /^\/servers\/(\d+)\/actions\/reset$/,
    answer: (id, _request, project) =>
      changePower(id, project, 'reset_server', async (server) => {
        await project.cutPower(server);
        await project.givePower(server);
      }),
  },
  {
    method: 'POST',
    path: /^\/servers\/(\d+)\/actions\/change_alias_ips$/,
    answer: (id, request, project) => withServer(id, project, (server) => changeAliasIps(server, request, project)),
  },
  {
    method: 'GET',
    path: /^\/floating_ips$/,
    answer: (_id, { query }, project) => {
      const name = query.get('name');
      const found = floatingIps(project).filter((one) => name === null || nameOf(one) === name);
      return page('floating_ips', query, found, (one) => describeFloatingIp(one, project));
    },
  },
  {
    method: 'GET',
    path: /^\/floating_ips\/(\d+)$/,
    answer: (id, _request, project) =>
      withFloatingIp(id, project, (one) => ({ status: 200, body: { floating_ip: describeFloatingIp(one, project) } })),
  },
  {
    method: 'POST',
    path: /^\/floating_ips\/(\d+)\/actions\/assign$/,
    answer: (id, request, project) => withFloatingIp(id, project, (one) => assign(one, request, project)),
  },
  {
    method: 'POST',
    path: /^\/floating_ips\/(\d+)\/actions\/unassign$/,
    answer: (id, _request, project) =>
      withFloatingIp(id, project, (one) => {
        const resources = [{ id, type: 'floating_ip' as const }, ...holderResource(one, project)];
        return begin(project, 'unassign_floating_ip', resources, assignTakesMs, () =>
          project.assign(one.ip, undefined, routeAfterMs),
        );
      }),
  },
  {
    method: 'GET',
    path: /^\/actions\/(\d+)$/,
    answer: (id, _request, project) => {
      const task = project.findTask(id);
      return task === undefined
        ? notFound(`action with ID '${id}'`)
        : { status: 200, body: { action: describeTask(task, project) } };
    },
  },
];

const withServer = (
  id: number,
  { servers }: Project,
  answer: (server: RentedServer) => Answer | Promise<Answer>,
): Answer | Promise<Answer> => {
  const server = servers.find((one) => one.id === id);
  return server === undefined ? notFound(`server with ID '${id}'`) : answer(server);
};

const withFloatingIp = (id: number, project: Project, answer: (one: MovingAddress) => Answer): Answer => {
  const one = floatingIps(project).find((each) => each.id === id);
  return one === undefined ? notFound(`floating IP with ID '${id}'`) : answer(one);
};

const holderResource = ({ ip }: MovingAddress, project: Project): readonly Resource[] => {
  const holder = project.holderOf(ip);
  return holder === undefined ? [] : [{ id: holder.id, type: 'server' }];
};

/** A resource with a running action accepts no other one. */
const begin = (
  project: Project,
  command: string,
  resources: readonly Resource[],
  takesMs: number,
  work: () => Promise<void> | void,
): Answer => {
  if (resources.some(project.isLocked)) return hetzner.refuse('locked');
  const task = project.begin({ command, resources, takesMs, work });
  return { status: 201, body: { action: describeTask(task, project) } };
};

const changePower = (
  id: number,
  project: Project,
  command: string,
  work: (server: RentedServer) => Promise<void>,
): Answer | Promise<Answer> =>
  withServer(id, project, (server) =>
    begin(project, command, [{ id, type: 'server' }], powerTakesMs, () => work(server)),
  );

/** Reads a JSON object. @returns the error, if it is not one */
const readBody = ({ body }: ApiRequest): { readonly json: Readonly<Record<string, unknown>> } | Answer => {
  try {
    const json: unknown = JSON.parse(body);
    if (typeof json === 'object' && json !== null && !Array.isArray(json)) return { json: { ...json } };
  } catch {
    // Reported below, like every body that is not an object.
  }
  return errorOf(400, 'json_error', 'invalid JSON input in the request');
};

const assign = (one: MovingAddress, request: ApiRequest, project: Project): Answer => {
  const read = readBody(request);
  if (!('json' in read)) return read;
  const wanted = read.json.server;
  if (!Number.isInteger(wanted)) return invalid('server', 'must be an integer');
  const server = project.servers.find(({ id }) => id === wanted);
  if (server === undefined) return notFound(`server with ID '${String(wanted)}'`);
  if (project.holderOf(one.ip) === server) {
    return errorOf(422, 'floating_ip_assigned', 'the floating IP is already assigned');
  }
  const resources = [
    { id: one.id, type: 'floating_ip' as const },
    { id: server.id, type: 'server' as const },
  ];
  return begin(project, 'assign_floating_ip', resources, assignTakesMs, () =>
    project.assign(one.ip, server, routeAfterMs),
  );
};

/** Replaces the server's list, as published. An address of another server is not available. */
const changeAliasIps = (server: RentedServer, request: ApiRequest, project: Project): Answer => {
  const read = readBody(request);
  if (!('json' in read)) return read;
  const { network, alias_ips: wanted } = read.json;
  if (network !== networkIdOf(server) || server.network !== 'private')
    return invalid('network', 'server is not attached to it');
  if (!Array.isArray(wanted) || !wanted.every((ip) => typeof ip === 'string' && parseIp(ip) !== undefined)) {
    return invalid('alias_ips', 'must be a list of IP addresses');
  }
  const listed = aliasIpsOf(server, project);
  const isTaken = (ip: string): boolean =>
    project.servers
      .filter((one) => networkIdOf(one) === network)
      .some((one) => one.ip === ip || (one !== server && aliasIpsOf(one, project).includes(ip)));
  if (wanted.some(isTaken)) return errorOf(422, 'ip_not_available', 'the provided network IP is not available');
  return begin(project, 'change_alias_ips', [{ id: server.id, type: 'server' }], assignTakesMs, () => {
    for (const ip of listed) if (!wanted.includes(ip)) project.assign(ip, undefined, privateRouteAfterMs);
    for (const ip of wanted) if (!listed.includes(ip)) project.assign(ip, server, privateRouteAfterMs);
  });
};

const page = async <T>(
  key: string,
  query: URLSearchParams,
  all: readonly T[],
  describe: (one: T) => unknown,
): Promise<Answer> => {
  const number = Number(query.get('page') ?? 1);
  const perPage = Number(query.get('per_page') ?? 25);
  if (!Number.isInteger(number) || number < 1) return invalid('page', 'must be a positive integer');
  if (!Number.isInteger(perPage) || perPage < 1) return invalid('per_page', 'must be a positive integer');
  const size = Math.min(perPage, maxPerPage);
  const last = Math.max(1, Math.ceil(all.length / size));
  const pagination = {
    page: number,
    per_page: size,
    previous_page: number > 1 ? number - 1 : null,
    next_page: number < last ? number + 1 : null,
    last_page: last,
    total_entries: all.length,
  };
  const listed = await Promise.all(all.slice((number - 1) * size, number * size).map(describe));
  return { status: 200, body: { [key]: listed, meta: { pagination } } };
};
