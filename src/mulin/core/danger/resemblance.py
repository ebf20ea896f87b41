"""Whether a short text reads more like a message of danger than like an everyday one.

No list of words foresees 老伴今早半个身子不听使唤. So a naive Bayes model counts the characters, and pairs of them, in
the messages of `examples/` when it is first needed. To teach it a wording, add a line there.
"""

from __future__ import annotations

import math
import re
from collections import Counter
from functools import cache
from pathlib import Path

EXAMPLES = Path(__file__).with_name("examples")
MIN_SCORE = 3.5  # the natural logarithm of the odds; lower, and many more everyday reports are asked about
_NUMBER_OR_ADDRESS = re.compile("[0-9一二两三四五六七八九十]+(?:号?楼|幢|栋|层|单元)?")
_CHINESE_RUN = re.compile("[一-鿿]+")


def read_examples(path: Path) -> tuple[list[str], list[str]]:
    """Return a file's dangers, and its harmless texts, which stand under `[none]`."""
    dangers: list[str] = []
    harmless_texts: list[str] = []
    section = dangers
    for line in path.read_text("utf-8").splitlines():
        if line.startswith("["):
            section = harmless_texts if line == "[none]" else dangers
        elif not line.startswith("#"):
            section.append(line)

    return dangers, harmless_texts


def _collect_features(text: str) -> set[str]:
    """Return a text's Chinese characters and its pairs of adjacent ones, without numbers, which say nothing of danger.

    >>> sorted(_collect_features("3楼,快来"))
    ['快', '快来', '来']
    """
    features: set[str] = set()
    for run in _CHINESE_RUN.findall(_NUMBER_OR_ADDRESS.sub(" ", text)):
        features.update(run)
        features.update(run[start : start + 2] for start in range(len(run) - 1))
    return features


@cache
def _compute_weights() -> dict[str, float]:
    """Return for each feature the logarithm of how much more often it occurs in dangers, with add-one smoothing."""
    danger_counts = Counter[str]()
    harmless_counts = Counter[str]()
    for path in EXAMPLES.glob("*.txt"):
        dangers, harmless_texts = read_examples(path)
        danger_counts.update(feature for text in dangers for feature in _collect_features(text))
        harmless_counts.update(feature for text in harmless_texts for feature in _collect_features(text))

    features = danger_counts.keys() | harmless_counts.keys()
    danger_total = danger_counts.total() + len(features)
    harmless_total = harmless_counts.total() + len(features)

    weights = {}
    for feature in features:
        danger_share = (danger_counts[feature] + 1) / danger_total
        harmless_share = (harmless_counts[feature] + 1) / harmless_total
        weights[feature] = math.log(danger_share / harmless_share)
    return weights


def resembles_danger(text: str) -> bool:
    """Return whether a text is clearly nearer to the examples of danger than to the harmless ones."""
    weights = _compute_weights()
    return math.fsum(weights.get(feature, 0) for feature in _collect_features(text)) > MIN_SCORE
