/** Compose files as their makers publish them, in which a name or a shell hides what matters. */
import { expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import { disk } from '../../actions/read-stacks.ts';
import { riskFaults } from '../../actions/unaccepted-risks.ts';
import { stacksOf } from './compose.ts';
import { firstLines } from './first-lines.ts';

it.each(['/cache', '/var/log/app-logs', '/tmp'])('init replicates a volume at %s', (to) => {
  const { folder } = stackOf(`${app(`volumes: [work:${to}]`)}volumes: { work: }`);
  const lines = firstLines(`${folder}/compose.yaml`, './compose.yaml', disk);
  expect('own' in lines && lines.own.join('\n')).toContain('work: sync');
});

it.each(['elasticsearch:8', 'redis:7', 'mongo:7'])('refuses to keep %s until the loss is accepted', (image) => {
  const services = `${app()}  store: { image: "${image}" }\n  e: { image: percona/mongodb_exporter }`;
  const risksOf = (more = '') => {
    const { config, found } = stackOf(services, 'keep: [store]', {}, `\n${more}`);
    expect(found).toEqual([]);
    return riskFaults(config ?? expect.fail());
  };
  const [risk, ...others] = risksOf();
  expect([risk?.severity, risk?.code, others]).toEqual(['error', 'compose/data-not-kept', []]);
  expect(risksOf(risk?.remedy.split('of the file: ')[1])).toEqual([]);
  expect(risksOf('accept: ["data-not-kept:other"]')).toHaveLength(1);
});

const inShell = (word: string): string => JSON.stringify(['sh', '-c', `exec redis-server --requirepass ${word}`]);

it.each([
  [inShell('"$${WORD:?missing}"'), 'open'],
  [inShell('$${OTHER:-spare}'), 'spare'],
  [inShell('pre-$$WORD'), 'pre-open'],
  [inShell('"$$(cat $$WORD_FILE)"'), 'sesame'],
  [inShell('$$(cat /run/secrets/word)'), 'sesame'],
  [inShell('"$$(cat "$${WORD_FILE}")" --maxmemory 1mb'), 'sesame'],
  ['[redis-server, --requirepass, $$WORD]', 'open'],
])('reads the password of Redis from %s', (command, password) => {
  const redis = `  r: { image: redis, command: ${command}, secrets: [word], environment: [WORD=open, WORD_FILE=/run/secrets/word] }`;
  const { config, found } = stackOf(`${app()}${redis}\nsecrets: { word: { file: ./word } }`, '', { word: 'sesame\n' });
  expect(found).toEqual([]);
  const settings = stacksOf(config ?? expect.fail())[0]?.stack?.valkey?.settings.reveal();
  expect(settings?.split('\n')[0]).toBe(`requirepass ${password}`);
});

it.each(['"$$(openssl rand -hex 8)"', '"$$(cat /etc/word)"', '`hostname`'])('refuses the password %s', (word) => {
  expect(stackOf(`${app()}  r: { image: redis, command: ${inShell(word)} }`).text).toContain('from a command');
});

it('does not propose the port of a store for visitors', () => {
  const services = `  search: { image: getmeili/meilisearch, ports: ["7700:7700"] }\n${app()}`;
  expect(stackOf(services, 'keep: [search]').text).toContain('such as: port: app:3000');
});

it.each(['$host', 'shop.test', `\${DOMAIN}`])('finds the endless redirect to %s', (name) => {
  const front =
    '  front: { image: nginx, ports: ["80:80", "443:443"], volumes: ["./a.conf:/etc/nginx/conf.d/a.conf:ro"] }';
  const files = { 'a.conf': `server { listen 80; return 301 https://${name}$request_uri; }` };
  expect(stackOf(front, '', files).found).toContain('error redirects-to-https');
});

it('says that the additions of a pulled image of PostgreSQL are missing', () => {
  const database = (image: string): string =>
    `${app()}  db: { image: ${image}, environment: [POSTGRES_USER=a, POSTGRES_PASSWORD=b], volumes: [db:/var/lib/postgresql/data] }\nvolumes: { db: }`;
  expect(stackOf(database('zulip/zulip-postgresql')).found).toEqual(['warning first-start']);
  expect(stackOf(database('postgres')).found).toEqual([]);
});

it.each([
  ['\u00a0\u00a0app:\n\u00a0\u00a0\u00a0\u00a0image: shop', 2, 'non-breaking blank'],
  ['  app:\n    image:\u00a0shop\n    ports: ["80:80"]', 3, 'non-breaking blank'],
  [`${app()}\`\`\``, 3, 'Markdown'],
])('names the cause in text from a web page: %j', (services, line, cause) => {
  const { diagnostics, text } = stackOf(services);
  expect([diagnostics.map(({ place }) => place?.line), text]).toEqual([[line], expect.stringContaining(cause)]);
});

it('keeps a non-breaking blank in a value', () => {
  expect(stackOf(`${app('environment: { TITLE: a\u00a0b }')}`).found).toEqual([]);
  expect(stackOf(`${app()}x-text: |\n  Note:\u00a0fermé\n`).found).toEqual([]);
});
