import { expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import { disk } from '../../actions/read-stacks.ts';
import { valuesOf } from '../../facts/fact.ts';
import { firstLines } from '../../subjects/compose/first-lines.ts';
import { copyPlan } from './copy/copy-plan.ts';
import { sortStacks } from './moved-stacks.ts';
import { type RunningServer, serverLooks } from './server.ts';
import { twinFile } from './twin-file.ts';

const site = (name: string, ...ports: readonly number[]): string =>
  `site\tnginx\t/etc/nginx/sites-enabled/${name}\tserver {%0Aserver_name ${name};%0A${ports.map((port) => `proxy_pass http://localhost:${port};%0A`).join('')}}\n`;

const project = ({ files = '/opt/my_app/compose.yaml', runs = 'true' } = {}): string =>
  `container\tdocker\tapp-1\tapp\tUp\ncompose\tapp-1\tmy_app\t/opt/my_app\t${files}\t${runs}\t8080 8080 2222 \nwrites\tapp-1\t/opt/my_app/data\n`;

const serverWith = (web: string, containers: string): RunningServer => {
  const printed: Readonly<Record<string, string>> = { web, containers };
  return valuesOf(
    serverLooks,
    Object.keys(serverLooks).map((name) => ({ exitCode: 0, stderr: '', elapsedMs: 1, stdout: printed[name] ?? '' })),
  );
};

it('makes a stack of a project behind a site, and leaves its data to the adoption', () => {
  const server = serverWith(
    site('a.test', 8080),
    project({ files: '/opt/my_app/compose.yaml,/opt/my_app/compose.override.yaml' }),
  );
  expect(sortStacks(server)).toMatchObject({
    moved: [{ name: 'my-app', project: 'my_app', site: 'a.test', port: 8080, file: 'compose.yaml' }],
    findings: [],
  });
  expect(copyPlan(server, server, 'web').without).toContain('/opt/my_app/data');
});

it.each([
  ['are behind no site', site('a.test', 9000), project()],
  ['are behind several sites', site('a.test', 8080) + site('b.test', 8080), project()],
  ['share a site', site('a.test', 8080, 9000), project()],
  ['do not run', site('a.test', 8080), project({ runs: 'false' })],
  ['were started with several files', site('a.test', 8080), project({ files: 'compose.yaml,live.yaml' })],
  ['with one outside of their folder', site('a.test', 8080), project({ files: '/etc/compose.yaml' })],
  ['are not from Docker Compose', site('a.test', 8080), 'container\tdocker\tapp-1\tapp\tUp\n'],
])('names containers that %s, and makes no stack of them', (why, web, containers) => {
  const { moved, findings } = sortStacks(serverWith(web, containers));
  expect([moved, findings.map(({ message }) => message)]).toEqual([[], [expect.stringMatching(`${why}.*: app-1.`)]]);
});

it('names the risk of each stack with files that has no arbiter for its volume, and does not accept it', () => {
  const server = serverWith(site('a.test', 8080), project());
  const acceptLines = (services: string, arbiter?: string) => {
    const lines = firstLines(`${stackOf(services).folder}/compose.yaml`, './compose.yaml', disk);
    if ('code' in lines) throw new Error(lines.message);
    const stacks = sortStacks(server).moved.map((each) => ({ ...each, lines, archive: new Uint8Array() }));
    return twinFile(server, [], { nodes: [], address: '192.0.2.10/24', arbiter, stacks }).text.match(
      /^.*accept: .*?]/gm,
    );
  };
  const withFiles = app('volumes: [media:/m]');
  expect(acceptLines(withFiles)).toEqual(['# accept: [split-brain, asynchronous-files:my-app]']);
  expect(acceptLines(app())).toEqual(['# accept: [split-brain]']);
  expect(acceptLines(withFiles, '192.0.2.3')).toBeNull();
});

it('lets a stack with a server of its own replace its project', () => {
  const services = `${app()}  db: { image: "mongo:8", volumes: [data:/data/db] }\n`;
  const { found, definition } = stackOf(services, 'volumes: { data: sync }, published: 8080, replaces: chat');
  expect([found, definition]).toEqual([[], expect.objectContaining({ volumeNumber: expect.any(Number) })]);
});
