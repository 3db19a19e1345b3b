import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';
import { readConfig } from '../../config/read-config.ts';
import { gateName } from '../../config/site-names.ts';
import { inventoryOf } from '../subject-list.ts';
import { planGates } from './gates.ts';

const planOf = (server: string, database: string, more = '') => {
  const { config, diagnostics } = readConfig(
    `cluster: shop
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.10/24
    database: ${database}
    sync: [/srv/uploads]
    ${server}:
      sites:
        static.test: { root: ./static }
        old.test: { redirect: "http://shop.test" }
        shop.test: { root: ./shop, php: yes }
        app.test: { compose: ./compose.yaml }
        ${more}
`,
    'relais.yaml',
  );
  if (config?.services[0] === undefined) throw new Error(JSON.stringify(diagnostics));
  return planGates(config.services[0], inventoryOf(config).parts);
};

const needsIn = (plan: ReturnType<typeof planOf>) =>
  Object.fromEntries(plan?.sites.map(({ name, needs }) => [name, needs.toSorted().join()]) ?? []);

it('PHP waits for the data of its service, a stack for itself, and other sites for nothing', () => {
  expect(needsIn(planOf('nginx', '{ engine: postgresql, names: [shop] }'))).toEqual({
    'shop.test': 'PostgreSQL,volume',
    'app.test': 'stack app',
  });
});

it('PHP waits for a PostgreSQL without names only if it has the driver, and an application always', () => {
  const plan = planOf('nginx', 'postgresql', 'api.test: { proxy: "http://127.0.0.1:3000" }');
  expect(needsIn(plan)).toMatchObject({ 'shop.test': 'volume', 'api.test': 'PostgreSQL,volume' });
  expect(plan?.sites.find(({ name }) => name === 'shop.test')?.needsWith).toHaveProperty('PostgreSQL');
});

it('Apache holds the PHP of a static site, too', () => {
  expect(needsIn(planOf('apache', 'mariadb'))).toMatchObject({ 'static.test': 'volume' });
});

it('no site has a gate if one has its own configuration', () => {
  expect(planOf('nginx', 'mariadb', 'wiki.test: { conf: ./wiki.conf }')).toBeUndefined();
});

it('the longest name of a site fits into the path of a socket', () => {
  expect(`/run/relais-gates/${gateName({ serverName: 'a.'.repeat(126) })}.room`.length).toBeLessThan(108);
});

describe.skipIf(!hasPython)('requests at two gates of Apache', () => {
  const python = startPython(
    `import json, sys
from unittest import mock
sys.dont_write_bytecode = True
from relais.hand_over import pauses
`,
  );
  const trial = `counts, more = given
pauses.succeeds = mock.Mock()
paused = pauses.Pauses({"server": "apache", "sites": counts, "hasOpenSite": True, "mayRefuse": True, **more}, "::1", print)
rooms = [mock.Mock(count=lambda count=count: count) for count in counts]
paused.paused, found = [pauses.Pause({}, {"files"}, room) for room in rooms], []
for now in 100, 106:
    paused.limit(now)
    found.append("hold" if paused.is_holding else " ".join(room.method_calls[-1][0] for room in rooms))
print(json.dumps(found))`;

  it.each([
    ['wait', [30, 29], {}, ['admit admit', 'admit admit']],
    ['count together, and are refused only after a while', [30, 30], {}, ['hold', 'refuse refuse']],
    ['give their threads back after a burst', [5, 140], {}, ['hold', 'refuse empty']],
    ['are not refused if no other site is served', [5, 140], { hasOpenSite: false }, ['hold', 'hold']],
    ['are not refused with busy: wait', [5, 140], { mayRefuse: false }, ['hold', 'hold']],
  ])('%s', async (_, counts, more, expected) => {
    expect(await python(trial, [counts, more])).toEqual(expected);
  });
});
