import { expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const python = startPython('import sys; sys.dont_write_bytecode = True');

/** Both accounts are the one that runs the test. */
const thereAndBack = `
import pwd, tempfile
from pathlib import Path
from relais.site_users import sessions
pwd.getpwnam = lambda _: pwd.getpwuid(os.getuid())
with tempfile.TemporaryDirectory() as top:
    shared = sessions.SESSIONS = Path(top)
    sessions.STATE, own = shared / "state", sessions.folder_of("shop")
    own.mkdir()
    for name in ("idle", "used", "ended", "usedElsewhere", "endedElsewhere"):
        (shared / f"sess_{name}").write_text("old")
        os.utime(shared / f"sess_{name}", (1, 1))
    sessions.hand_over("shop", "www-data", "shop")
    for file in (own / "sess_used", own / "sess_begun", shared / "sess_usedElsewhere"):
        file.write_text("new")
    for file in (own / "sess_ended", own / "sess_usedElsewhere", shared / "sess_endedElsewhere"):
        file.unlink()
    (own / "sess_link").symlink_to("/etc/passwd")
    sessions.hand_over("shop", "shop", "www-data")
    print(json.dumps({file.name[5:]: file.read_text() for file in shared.glob("sess_*")}))
`;

it.skipIf(!hasPython)('a site that loses its user keeps logins and logouts, also those of other sites', async () => {
  expect(await python(thereAndBack, {})).toEqual({ idle: 'old', used: 'new', begun: 'new', usedElsewhere: 'new' });
});
