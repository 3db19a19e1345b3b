"""Runs one step for many parts side by side, and stays in touch with the other node meanwhile."""

from collections.abc import Callable, Sequence
from typing import Any

from relais.contracts.move import Step
from relais.hand_over.node import Ended, Failed, Message, Node, Part

# Seconds for all parts together, if Pacemaker allows 300. Those of a stop add up to less, or the node would be fenced.
USUAL_TIMEOUT_S = 300
LIMITS_S: dict[Step, float] = {
    "check": 10,
    "expect": 25,
    "prepare": 55,
    "admit": 10,
    "hush": 5,
    "release": 115,
    "take": 250,
    "start": 90,
    "finish": 45,
}
# A part gets so long even if those before it have used up the time.
LEAST_S = 3
REPEAT_S = 0.5
# A process that is there, but silent for so long, hangs.
SILENCE_S = 30


class Steps:
    def __init__(self, node: Node) -> None:
        self.node, self.began_at = node, node.now()
        self.told, self.heard = Message(), Message()
        self.told_at, self.heard_at = self.began_at, self.began_at
        self.has_joined, self.has_heard, self.is_peer_gone = False, False, False

    async def run(
        self,
        step: Step,
        parts: Sequence[Part],
        may_begin: Callable[[Part, set[str]], bool] = lambda *_: True,
        on_end: Callable[[Part, bool], None] = lambda *_: None,
    ) -> set[str]:
        """Returns the names of the parts that failed. `may_begin` gets the names of those that have ended."""
        until = self.node.now() + LIMITS_S[step] * min(1, self.node.timeout_s / USUAL_TIMEOUT_S)
        waiting = list(parts)
        done: set[str] = set()
        failed: set[str] = set()
        while len(done) < len(parts):
            part = next((each for each in waiting if may_begin(each, done)), None)
            if part:
                waiting.remove(part)
            if part and step in part.commands:
                self.node.begin(part, step, max(LEAST_S, until - self.node.now()))
            elif ended := Ended(part, is_success=True) if part else await self.wait():
                on_end(*ended)
                done.add(ended.part.name)
                if not ended.is_success:
                    failed.add(ended.part.name)
        return failed

    async def until(self, is_over: Callable[[], bool]) -> None:
        while not is_over():
            await self.wait()

    async def wait(self) -> Ended | None:
        if self.has_joined:
            self.check_peer()
            if self.node.now() >= self.told_at + REPEAT_S:
                self.tell()
        event = await self.node.wait(REPEAT_S)
        if isinstance(event, Message):
            # The peer has missed what was sent before it joined.
            if not self.has_heard:
                self.tell()
            self.heard, self.heard_at, self.has_heard = event, self.node.now(), True
        elif event == "peer gone":
            self.is_peer_gone = True
        return event if isinstance(event, Ended) else None

    # ---- The other node ----
    def join(self) -> bool:
        self.has_joined = True
        return self.node.join()

    def tell(self, **news: Any) -> None:
        self.told, self.told_at = self.told._replace(**news), self.node.now()
        if self.has_joined:
            self.node.send(self.told)

    def check_peer(self) -> None:
        """Raises Failed. No time limit ever counts as a release."""
        if self.heard.is_done:
            return
        if self.is_peer_gone:
            raise Failed("the other node is lost, or has given up")
        # Pacemaker may begin on the new node only after other actions.
        if self.node.now() > self.heard_at + (SILENCE_S if self.has_heard else 0.9 * self.node.timeout_s):
            raise Failed("the other node gives no answer")
