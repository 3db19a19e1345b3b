/** Probe for PHP's sessions: visitors log in, change their basket, and log out. */
import { copiedWithinMs, linesOn, makeText, type Probe, pageOf, textValue } from './probe.ts';

/** An empty file is no login: PHP itself makes one for each unknown visitor. A site that has got its own account no longer reads the shared folder. */
const list = `import glob
for path in glob.glob("/var/lib/php/sessions/*/sess_probe*") or glob.glob("/var/lib/php/sessions/sess_probe*"):
    try:
        with open(path, "rb") as file:
            print(path.partition("sess_probe")[2], repr(file.read())[2:-1])
    except FileNotFoundError:
        pass`;

export const logins: Probe = {
  ...{ name: 'logins', mayLoseMs: copiedWithinMs, packages: [], make: makeText },
  // PHP deletes a session after 24 minutes without a visit.
  keptMs: 20 * 60_000,
  pages: {
    'logins.php': pageOf(`session_id("probe$key");
session_start();
$isKnown = isset($_SESSION['basket']);
if ($do == 'store' || ($do == 'replace' && $isKnown)) {
  $_SESSION['basket'] = $value;
  session_write_close();
} else {
  session_destroy();
  if ($do != 'prepare' && !$isKnown) absent();
}`),
  },
  read: async (lab, node) =>
    (await linesOn(lab, node, 'python3 -c "$1"', list)).flatMap((line) => {
      const [, key = '', text = ''] = /^(\S+) (.*)$/.exec(line) ?? [];
      return text === '' ? [] : [{ key, ...textValue(/^basket\|s:16:"(\w+)";$/.exec(text)?.[1] ?? text) }];
    }),
};
