import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const python = startPython('import sys; sys.dont_write_bytecode = True');

/** MariaDB is out of the group until `readyAt`, and answers a grant with `error` until `grantsAt`. The clock is simulated. */
const grant = `
from relais.site_users import logins
now = [0]
logins.time.monotonic = lambda: now[0]
logins.time.sleep = lambda seconds: now.append(now.pop() + seconds)
logins.as_user = lambda _: []
def run(*_, stdin=""):
    if "wsrep_ready" in stdin:
        return "1 wsrep_ready " + ("ON" if now[0] >= given["readyAt"] else "OFF")
    if "GRANT" in stdin and now[0] < given["grantsAt"]:
        raise logins.Failed(f"mariadb: ERROR {given['error']} (HY000) at line 1")
    return ""
logins.call = run
try:
    server = logins.connect_patiently("mariadb shop")
    result = "no server" if server is None else server.grant("shop", 0, []) or "granted"
except logins.Failed:
    result = "failed"
print(json.dumps([result, now[0]]))
`;

describe.skipIf(!hasPython)('the login of a site', () => {
  it.each([
    ['waits for a node that is rejoining', { readyAt: 4, grantsAt: 0 }, ['granted', 4]],
    ['is tried again if the node drops out meanwhile', { readyAt: 0, grantsAt: 3, error: 1205 }, ['granted', 3]],
    ['gives up on a node that stays out', { readyAt: 999, grantsAt: 0 }, ['no server', 30]],
    ['gives up on a lock that stays', { readyAt: 0, grantsAt: 999, error: 1047 }, ['failed', 31]],
    ['fails at once for any other error', { readyAt: 0, grantsAt: 3, error: 1227 }, ['failed', 0]],
  ])('%s', async (_, given, expected) => {
    expect(await python(grant, given)).toEqual(expected);
  });
});
