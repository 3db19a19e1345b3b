"""What programs must not find in a replicated folder."""

import tempfile
import time
import unittest
from pathlib import Path
from unittest.mock import patch

from relais.uploads import leftovers
from relais.uploads.settings import Folder, Settings

CONFLICT = ".sync-conflict-20270101-120000-"


class Leftovers(unittest.TestCase):
    def test_each_kind_goes_at_its_age_and_what_only_looks_like_one_stays(self):
        state = Path(self.enterContext(tempfile.TemporaryDirectory()))
        folder, now = Folder("/data", state / "data", "127.0.0.1", None), time.time()
        branch, lock = f"a.git/refs/heads/main{CONFLICT}AAAAAAA", "a.git/refs/heads/x/y.lock"
        going = [branch, lock, f"a{CONFLICT}AAAAAAA.png", ".syncthing.film.tmp"]
        staying = [f"b{CONFLICT}CCCCCCC.png", "composer.lock", "refs/a.lock", "a.git/HEAD", "a.git/objects/ab"]
        for name in (*going, *staying, ".stfolder/id"):
            (folder.path / name).parent.mkdir(parents=True, exist_ok=True)
            (folder.path / name).write_text("x")
        watch = leftovers.Leftovers(Settings(state, state, state / "none", (folder,), ("AAAAAAA-B",)), folder)
        for count, (later_s, needed) in enumerate(((0, 1), (130, 1), (200, 1), (220, 0)), 1):
            with (
                patch.multiple(time, time=lambda at=now + later_s: at, monotonic=lambda at=later_s: at),
                patch.object(leftovers.Syncthing, "ask", lambda *_, count=needed, **__: {"needTotalItems": count}),
            ):
                watch.step()
            left = [name for name in (*going, *staying) if (folder.path / name).exists()]
            self.assertEqual(left, [*going[count:], *staying])
        kept = sorted(path.name.partition(".")[0] for path in state.glob("kept/*"))
        self.assertEqual(kept, ["branches", "conflicts", "files"])
