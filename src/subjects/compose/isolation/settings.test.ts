import { expect, it } from 'vitest';
import { app, stackOf, withoutMirror } from '../../../../test/compose/stack-of.ts';
import { settingsOf } from './settings.ts';

const servers = `  cache: { image: redis }
  db: { image: postgres, environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret } }
volumes: { files: }`;
const neighbour = '\n  other: { address: 192.0.2.11/24, nginx: { sites: { blog.test: { conf: ./blog.conf } } } }';

const settings = ({ value = '', fields = '', conf = '', more = neighbour, user = 33 }) => {
  const own = app(`user: "${user}", volumes: [files:/files], environment: { A: "${value}" }`);
  const { config, text } = stackOf(own + servers, `volumes: { files: sync }, ${fields}`, {}, more);
  if (config === undefined) throw new Error(text);
  return settingsOf(config, { textOf: () => conf });
};

it('closes all, and hides from PHP only what belongs to its own account', () => {
  expect(settings({})).toMatchObject({ volumes: ['shop'], connections: { postgresql: ['shop'] }, exceptions: [] });
  const copied = [33, 1000].map((user) => settings({ user, more: neighbour + withoutMirror }).hidden[0]);
  expect([...copied, settings({}).hidden[0]]).toEqual(['/srv/volumes/shop', undefined, undefined]);
});

it('closes nothing with isolated: no', () => {
  const { isolated, volumes, hidden, valkeys, connections } = settings({ fields: 'isolated: no' });
  expect([isolated, volumes, hidden, valkeys, connections]).toEqual([[], [], [], {}, {}]);
});

it('does not limit the only user of a database server', () => expect(settings({ more: '' }).connections).toEqual({}));

it.each([
  ['http://10.89.1.10:7700', ['shop']],
  ['10.89.0.110/search', ['shop']],
  ['10.89.0.0/16', []],
  ['10.89.0.1', []],
  ['110.89.0.10', []],
])('lets a stack reach others only if it names a container: %s', (value, wanted) =>
  expect(settings({ value }).reaching).toEqual(wanted),
);

it.each([
  ['alias /srv/volumes/shop/files/;', { volumes: [], hidden: [], exceptions: [expect.stringContaining('blog.test')] }],
  ['# alias /srv/volumes/shop/files/;\nalias /srv/volumes/shop-2;', { volumes: ['shop'] }],
  ['fastcgi_pass 10.89.0.11:9000;', { isReachedByNode: true, volumes: ['shop'] }],
])('keeps open what a virtual host uses: %s', (conf, wanted) => expect(settings({ conf })).toMatchObject(wanted));

it('keeps a Valkey open for a job, unless that runs as root', () => {
  const { valkeys } = settings({});
  const forJob = (user: string) =>
    settings({ more: `jobs: { a: { at: "03:00", user: ${user}, run: valkey-cli -h ${valkeys.shop} } }` }).valkeys;
  expect([forJob('www-data'), forJob('root')]).toEqual([{}, { shop: expect.stringMatching(/^127\.3\./) }]);
});
