"""The text format of Prometheus."""

from collections.abc import Iterable, Mapping
from typing import NamedTuple


class Sample(NamedTuple):
    metric: str
    value: float
    labels: Mapping[str, str]


def format_samples(samples: Iterable[Sample], descriptions: Mapping[str, str]) -> str:
    """The samples of a metric stand together, in the order of its first one."""
    texts: dict[str, str] = {}
    for metric, value, labels in samples:
        pairs = ",".join(f'{name}="{escape(text)}"' for name, text in labels.items())
        texts.setdefault(metric, f"# HELP {metric} {descriptions[metric]}\n# TYPE {metric} gauge\n")
        texts[metric] += f"{metric}{{{pairs}}} {value:.15g}\n" if pairs else f"{metric} {value:.15g}\n"
    return "".join(texts.values())


def escape(text: str) -> str:
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
