"""Which state of a database includes another one. No clock decides.

A version has, for each node, the number of its last snapshot. A machine that went back to an older state of its disk
would use numbers again. So after each boot its numbers jump ahead, and the version lists what it left out.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

MOST_GAPS = 50
# A node that has served for so many snapshots on its own is not set back: the other one's rows are kept instead.
LONG_ALONE = 1000


class Gap(NamedTuple):
    before: int
    after: int
    # 1 if the node had not learned from another one yet.
    was_blind: int


class Version(NamedTuple):
    numbers: Mapping[str, int] = {}
    gaps: Mapping[str, Sequence[Gap]] = {}
    # Only for a live file: the last number that this node has given.
    own_count: int = 0

    def text(self) -> str:
        return ",".join(f"{node}={number}" for node, number in sorted(self.numbers.items()))

    def of(self, node: str) -> int:
        return self.numbers.get(node, 0)

    def skips(self, node: str, number: int) -> bool:
        return any(gap.before < number < gap.after for gap in self.gaps.get(node, ()))

    def covers(self, other: "Version") -> bool:
        return all(self.of(node) >= number and not self.skips(node, number) for node, number in other.numbers.items())

    def count_own(self, other: "Version") -> int:
        """The snapshots that only this one includes."""
        count = 0
        for node, last in self.numbers.items():
            common, gaps = min(last, other.of(node)), self.gaps.get(node, ())
            for gap in (*gaps, *other.gaps.get(node, ())):
                common = gap.before if gap.before < common < gap.after else common
            count += last - common - sum(gap.after - gap.before - 1 for gap in gaps if gap.before >= common)
        return count

    def lead(self, other: "Version") -> int:
        return self.count_own(other) - other.count_own(self)

    def went_back(self, other: "Version", writer: str) -> bool:
        """Whether the other one has snapshots of the writer that the writer itself has forgotten."""
        return other.of(writer) > max(self.own_count, self.of(writer)) or self.skips(writer, other.of(writer))

    def must_yield(self, other: "Version", writer: str) -> bool:
        """If each has changes that the other lacks, that of the serving node counts, unless it has lost something."""
        if self.covers(other):
            return False
        if self.went_back(other, writer):
            return self.lead(other) <= LONG_ALONE
        began_blind = any(gap.before == other.of(writer) and gap.was_blind for gap in self.gaps.get(writer, ()))
        return began_blind and self.lead(other) <= 0

    def last_of(self, node: str) -> int:
        return max(self.own_count, self.of(node))

    def after(self, node: str, gap: Gap | None) -> "Version":
        """That of the node's next snapshot."""
        number = self.last_of(node) + 1 if gap is None else gap.after
        gaps = dict(self.gaps)
        if gap is not None:
            gaps[node] = [*gaps.get(node, ()), gap][-MOST_GAPS:]
        return Version({**self.numbers, node: number}, gaps, number)


def read_gaps(stored: Mapping[str, Sequence[Sequence[int]]] | None) -> dict[str, list[Gap]]:
    return {node: [Gap(*map(int, gap)) for gap in gaps] for node, gaps in (stored or {}).items()}
