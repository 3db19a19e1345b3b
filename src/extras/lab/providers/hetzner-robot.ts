/**
 * Answers as the webservice of Hetzner Robot does, for dedicated servers (robot.hetzner.com/doc/webservice): failover IPs and resets. It has
 * no actions to wait for: an answer comes when the change is done.
 */
import type { MovingAddress, Project, RentedServer } from './project.ts';
import type { Answer, ApiRequest, ProviderApi, Refusal } from './provider-api.ts';

/** Hetzner says 40 to 60 s (docs.hetzner.com, Failover). */
const switchTakesMs = 45_000;
const resetTakesMs = 2000;

const perHourOf = ({ method, path }: ApiRequest): number => {
  const [, kind] = path.split('/');
  if (kind === 'failover') return method === 'GET' ? 100 : 50;
  return kind === 'reset' && method === 'POST' ? 50 : 500;
};

export const hetznerRobot: ProviderApi = {
  kind: 'hetzner-robot',
  hostName: 'robot-ws.your-server.de',
  basePath: '',
  limitOf: (request) => ({ name: `${request.method} ${request.path.split('/')[1]}`, perHour: perHourOf(request) }),
  maxWrongLogins: 3,
  refuse: (why) => errorOf(...refusals[why]),
  answer: async (request, project) => {
    for (const { method, path, answer } of endpoints) {
      const found = path.exec(request.path);
      if (found !== null && method === request.method) return answer(found[1] ?? '', request, project);
    }
    return errorOf(404, 'NOT_FOUND', 'not found');
  },
  limitHeaders: () => ({}),
};

const locked = [409, 'FAILOVER_LOCKED', 'Switching the failover IP is blocked due to another active request'] as const;

const refusals: Readonly<Record<Refusal, readonly [status: number, code: string, message: string, more?: object]>> = {
  unauthorized: [401, 'UNAUTHORIZED', 'Unauthorized'],
  readonly: [403, 'FORBIDDEN', 'Forbidden'],
  limit: [403, 'RATE_LIMIT_EXCEEDED', 'rate limit exceeded', { max_request: 50, interval: 3600 }],
  conflict: locked,
  locked,
  unavailable: [503, 'MAINTENANCE', 'The webservice is not available due to maintenance'],
};

const errorOf = (status: number, code: string, message: string, more: object = {}): Answer => ({
  status,
  body: { error: { status, code, message, ...more } },
});

const invalidInput = (name: string): Answer =>
  errorOf(400, 'INVALID_INPUT', 'invalid input', { missing: null, invalid: [name] });

interface Endpoint {
  readonly method: 'GET' | 'POST' | 'DELETE';
  readonly path: RegExp;
  /** @param key the address or number in the path */
  readonly answer: (key: string, request: ApiRequest, project: Project) => Answer | Promise<Answer>;
}

const withFailover = (
  key: string,
  project: Project,
  answer: (one: MovingAddress) => Answer | Promise<Answer>,
): Answer | Promise<Answer> => {
  const one = project.addresses.find(({ ip }) => ip === key);
  return one === undefined ? errorOf(404, 'NOT_FOUND', 'Failover IP address not found') : answer(one);
};

const withServer = (
  key: string,
  project: Project,
  answer: (server: RentedServer) => Answer | Promise<Answer>,
): Answer | Promise<Answer> => {
  const server = project.servers.find(({ id }) => String(id) === key);
  return server === undefined ? errorOf(404, 'SERVER_NOT_FOUND', `Server with id ${key} not found`) : answer(server);
};

const endpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: /^\/server$/,
    answer: (_key, _request, { servers }) => ({
      status: 200,
      body: servers.map((server) => ({ server: describeServer(server) })),
    }),
  },
  {
    method: 'GET',
    path: /^\/failover$/,
    answer: (_key, _request, project) => {
      const body = project.addresses.map((one) => ({ failover: describeFailover(one, project) }));
      return body.length === 0 ? errorOf(404, 'NOT_FOUND', 'No failover IP addresses found') : { status: 200, body };
    },
  },
  {
    method: 'GET',
    path: /^\/failover\/([\d.a-f:]+)$/,
    answer: (key, _request, project) => withFailover(key, project, (one) => answerFailover(one, project)),
  },
  {
    method: 'POST',
    path: /^\/failover\/([\d.a-f:]+)$/,
    answer: (key, { body }, project) =>
      withFailover(key, project, (one) => {
        const wanted = new URLSearchParams(body).get('active_server_ip');
        if (wanted === null) return invalidInput('active_server_ip');
        const server = project.servers.find((each) => nameFor(one, each) === wanted);
        if (server === undefined) return errorOf(404, 'FAILOVER_NEW_SERVER_NOT_FOUND', 'Destination server not found');
        return switchTo(server, one, project);
      }),
  },
  {
    method: 'DELETE',
    path: /^\/failover\/([\d.a-f:]+)$/,
    answer: (key, _request, project) => withFailover(key, project, (one) => switchTo(undefined, one, project)),
  },
  {
    method: 'GET',
    path: /^\/reset\/([\d.]+)$/,
    answer: (key, _request, project) =>
      withServer(key, project, async (server) => {
        const status = (await project.hasPower(server)) ? 'running' : 'shut off';
        return { status: 200, body: { reset: { ...mainOf(server), type: resetTypes, operating_status: status } } };
      }),
  },
  {
    method: 'POST',
    path: /^\/reset\/([\d.]+)$/,
    answer: (key, { body }, project) => withServer(key, project, (server) => reset(server, body, project)),
  },
];

const switchTo = async (server: RentedServer | undefined, one: MovingAddress, project: Project): Promise<Answer> => {
  if (project.holderOf(one.ip) === server) {
    return errorOf(409, 'FAILOVER_ALREADY_ROUTED', 'The failover IP is already routed to the selected server');
  }
  const resource = { id: one.id, type: 'floating_ip' } as const;
  if (project.isLocked(resource)) return errorOf(...locked);
  const work = (): void => project.assign(one.ip, server, 0);
  await project.begin({ command: 'switch', resources: [resource], takesMs: switchTakesMs, work }).over;
  return answerFailover(one, project);
};

const resetTypes = ['power', 'power_long', 'hw', 'man'];

/** `power` presses the power button, `power_long` holds it, `hw` is the reset button. */
const reset = async (server: RentedServer, body: string, project: Project): Promise<Answer> => {
  const type = new URLSearchParams(body).get('type') ?? '';
  const works: Readonly<Record<string, () => Promise<void>>> = {
    power_long: () => project.cutPower(server),
    power: async () => ((await project.hasPower(server)) ? project.cutPower(server) : project.givePower(server)),
    hw: async () => {
      await project.cutPower(server);
      await project.givePower(server);
    },
  };
  const work = works[type];
  if (work === undefined) return invalidInput('type');
  const resources = [{ id: server.id, type: 'server' }] as const;
  const task = project.begin({ command: 'reset', resources, takesMs: resetTakesMs, work });
  await task.over;
  if (task.error !== undefined) return errorOf(500, 'RESET_FAILED', task.error);
  return { status: 200, body: { reset: { ...mainOf(server), type } } };
};

/** For an IPv6 failover network, a server is named by its own network. */
const nameFor = ({ ip }: MovingAddress, server: RentedServer): string =>
  mainOf(server)[ip.includes(':') ? 'server_ipv6_net' : 'server_ip'];

const mainOf = ({ id, ip }: RentedServer) => ({
  server_ip: ip,
  server_ipv6_net: `2001:db8:0:${id}::`,
  server_number: id,
});

const answerFailover = (one: MovingAddress, project: Project): Answer => ({
  status: 200,
  body: { failover: describeFailover(one, project) },
});

/** A failover IP belongs to a server, here the first one, wherever it is routed. */
const describeFailover = (one: MovingAddress, project: Project): unknown => {
  const [[owner], holder] = [project.servers, project.holderOf(one.ip)];
  return {
    ip: one.ip,
    netmask: one.ip.includes(':') ? 'ffff:ffff:ffff:ffff::' : '255.255.255.255',
    ...(owner !== undefined && mainOf(owner)),
    active_server_ip: holder === undefined ? null : nameFor(one, holder),
  };
};

const describeServer = (server: RentedServer): unknown => ({
  ...mainOf(server),
  server_name: server.name,
  product: 'AX41-NVMe',
  dc: 'FSN1-DC14',
  traffic: 'unlimited',
  status: 'ready',
  cancelled: false,
  paid_until: '2027-01-31',
  ip: [server.ip],
  subnet: null,
});
