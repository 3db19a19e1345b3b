/** The decisions of the health check, over hours of a simulated clock. test/real/compose/watched-cases.ts has real containers. */
import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const python = startPython(
  'from unittest import mock\nfrom relais.compose.health import watch\nfrom relais.compose.network import forwarding\n',
);

/** The page fails from the second `from` on, or takes `takesS`. A restart helps for `helpsS`. */
const simulation = `clock, restarts, alerts = [0], [], []
def pass_time(seconds): clock[0] += seconds
def ask(page, ip, port, timeout_s):
    if clock[0] < given.get("from", 20) or restarts and clock[0] < restarts[-1] + given.get("helpsS", 0): return 200
    takes_s = given.get("takesS", 0 if "status" in given else 1e9)
    pass_time(min(takes_s, timeout_s))
    return given.get("status", 200) if takes_s < timeout_s else 0
def restart(names):
    restarts.append(clock[0])
    app.pid += 1
app = mock.Mock(pid=1, facts={"ports": [80]}, failures={"at": given.get("ends", []), "error": ""})
app.name = "app"
stack = mock.Mock(service="shop", containers={"app": app}, restart=restart, status_of_page=lambda: 0,
    facts={"page": "http://127.0.0.1:61000/", "site": "shop.test", "account": {"engine": "mariadb"}})
stack.ending.is_set, stack.ending.wait = lambda: clock[0] > 3600, pass_time
watch.time, watch.write_file = mock.Mock(monotonic=lambda: clock[0]), lambda *_, **__: None
watch.ask_page, watch.alert, watch.is_frozen = ask, alerts.append, lambda _: given.get("isFrozen") and not restarts
watch.activity_of_database = lambda _: given.get("database", "")
watch.Activity = lambda: mock.Mock(of_processes=lambda _: given.get("processes", ""), of_connections=lambda _: given.get("connections", ""))
watch.Watch(stack).keep()
print(json.dumps({"restarts": restarts, "alerts": len(alerts)}))`;

describe.skipIf(!hasPython)('the health check of a stack', () => {
  it.each([
    ['is in maintenance', { status: 503 }, 1],
    ['has not answered since its start', { from: 0 }, 1],
    ['waits for a migration', { database: 'long statement' }, 1],
    ['fails during a migration', { status: 500, database: 'long statement' }, 1],
    ['waits for the processor', { processes: 'busy' }, 1],
    ['sends a long export', { connections: 'sends' }, 1],
    ['needs 50 s for its page', { takesS: 50 }, 0],
    ['asks for a password', { status: 401 }, 0],
    ['has a container that keeps ending', { status: 200, ends: [1, 2, 3, 4, 5, 6, 7, 8] }, 1],
  ])('never restarts one that %s', async (_, given, alerts) => {
    expect(await python(simulation, given)).toEqual({ restarts: [], alerts });
  });

  it.each([
    ['is paused', { isFrozen: true }, [41]],
    ['hangs', {}, [113]],
    ['gives errors', { status: 500 }, [90]],
  ])('restarts one that %s, and only once if that does not help', async (_, given, restarts) => {
    expect(await python(simulation, given)).toMatchObject({ restarts });
  });

  it('waits twice as long after each restart', async () => {
    expect(await python(simulation, { status: 500, helpsS: 20 })).toMatchObject({
      restarts: [90, 250, 550, 1130, 2270],
    });
  });
});

describe.skipIf(!hasPython)('the forward chain of an admin', () => {
  const rule = (right: unknown, verdict: string, comment?: string) => ({
    expr: [{ match: { right } }, { [verdict]: null }],
    comment,
  });

  it.each([
    ['drops by default', 'drop', [], 'add rule inet own forward iifname'],
    ['ends with a reject', 'accept', [{ handle: 7, expr: [{ counter: {} }, { reject: null }] }], 'position 7 iifname'],
    ['has the rules of another stack', 'drop', [rule('podman12', 'accept', 'relais stack')], 'add rule'],
    ['has them already', 'drop', [rule('podman1', 'accept', 'relais stack')], undefined],
    ['only bans addresses', 'accept', [rule('@banned', 'drop')], undefined],
    ['has its own rules for podman', 'drop', [rule({ prefix: { addr: '10.89.0.0', len: 16 } }, 'accept')], undefined],
  ])('gets rules only in place of its default: it %s', async (_, policy, rules, wanted) => {
    const chain = { family: 'inet', table: 'own', name: 'forward', policy };
    const lines = await python('print(json.dumps(forwarding.missing_rules(*given, "podman1")[:1]))', [chain, rules]);
    expect(lines).toEqual(wanted === undefined ? [] : [expect.stringContaining(wanted)]);
  });
});
