"""How well typed words fit the names of a page."""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Sequence
from enum import IntEnum
from operator import ne
from typing import NamedTuple

from mulin.engines.text.tokens import normal

LONGEST_SENTENCE = 3  # times the length of the name in it; a longer one is about something else
MOST_PAGES_OF_A_PIECE = 8  # a piece that more pages have, such as 登记, tells nothing
SHORTEST_VARIED_NAME = 4  # characters; with one of fewer replaced, it is another word
LEAST_NAMES_OF_A_VERB = 3
STEM_LENGTH = 5  # letters
DESCRIPTION_WEIGHT = 0.5
_HAN = "[\u4e00-\u9fff]"


class Fit(IntEnum):
    """The ways in which words can fit a name, the best first."""

    SAME = 0
    PART_OF_NAME = 1
    HOLDS_NAME = 2


class NameMatch(NamedTuple):
    """The name that fits some words; the smallest match is the best."""

    fit: Fit
    spare_length: int  # of the words beyond the name
    is_other_name: bool
    name: str


def _contains(text: str, part: str) -> bool:
    """Return whether a text has a part; Latin letters must begin a word, and digits be a whole number."""
    if part not in text:
        return False
    if not part.isascii():
        return True

    ending = "(?![0-9])" if part.isdecimal() else ""
    return re.search(f"(?<![a-z0-9]){re.escape(part)}{ending}", text) is not None


def _holds_variant(text: str, name: str) -> bool:
    """Return whether a text has a Chinese name with one character replaced, as 发起活动 has 发布活动."""
    if len(name) < SHORTEST_VARIED_NAME or name.isascii():
        return False
    return any(sum(map(ne, text[start:], name, strict=False)) == 1 for start in range(len(text) - len(name) + 1))


def match_names(words: str, names: Sequence[str]) -> NameMatch | None:
    """Return the best match among a page's names, of which the first is its title, or None.

    >>> [match_names(words, ["登记去世", "死亡"]).fit.name for words in ("死亡", "去世", "老人死亡")]
    ['SAME', 'PART_OF_NAME', 'HOLDS_NAME']
    >>> match_names("2345", ["12345"]), match_names("rent", ["Current"])
    (None, None)
    """
    text = normal(words)
    matches = []
    for position, name in enumerate(names):
        key = name.lower()
        is_other_name = position > 0
        if key == text:
            matches.append(NameMatch(Fit.SAME, 0, is_other_name, name))
        elif all(_contains(key, word) for word in text.split()):
            matches.append(NameMatch(Fit.PART_OF_NAME, 0, is_other_name, name))
        elif len(text) > LONGEST_SENTENCE * len(key) or key.isdecimal():
            continue
        elif _contains(text, key):
            matches.append(NameMatch(Fit.HOLDS_NAME, len(text) - len(key), is_other_name, name))
        elif _holds_variant(text, key):
            matches.append(NameMatch(Fit.HOLDS_NAME, len(text) - len(key) + 1, is_other_name, name))
    return min(matches, key=lambda match: (match[:-1], len(match.name)), default=None)


def remove_name(words: str, names: Sequence[str]) -> str:
    """Return what the words say besides one of a page's names, or "" if they have none of them.

    >>> remove_name("葛秀兰 证明", ["开具居住证明"]), remove_name("葛秀兰去世", ["去世"])
    ('葛秀兰', '葛秀兰')
    """
    text = normal(words)
    keys = [name.lower() for name in names]
    if held_keys := [key for key in keys if _contains(text, key)]:
        return text.replace(max(held_keys, key=len), " ").strip()

    other_words = [word for word in text.split() if len(word) == 1 or not any(_contains(key, word) for key in keys)]
    return " ".join(other_words) if other_words != text.split() else ""


def remove_label(words: str, label: str) -> str:
    """Return the words without a column's label, which may be cut short; "" if too little is left or they lack it.

    >>> [remove_label(words, "车牌号") for words in ("车牌号：3K528", "葛秀兰的车牌", "车牌 3", "车位 27")]
    ['3k528', '葛秀兰', '', '']
    """
    text = normal(words)
    for length in range(len(label), 1, -1):
        before, typed_label, after = text.partition(normal(label[:length]))
        if typed_label:
            other_words = f"{before.removesuffix('的')} {after.lstrip(':')}".strip()
            return other_words if len(other_words) > 1 else ""
    return ""


def _cut_into_pieces(text: str) -> set[str]:
    """Return every two neighbouring Chinese characters, and the beginnings of the longer Latin words."""
    stems = [word[:STEM_LENGTH] for word in re.findall("[a-z]{4,}", text)]
    return {*re.findall(f"(?=({_HAN}{_HAN}))", text), *stems}


def _weigh_pieces(text: str, names: Sequence[str], description: str) -> dict[str, float]:
    """Return the pieces of a text that a page has, each with a weight of at most 1."""
    joined_names = " ".join(names).lower()
    weights: dict[str, float] = {}
    for piece in _cut_into_pieces(text):
        if _contains(joined_names, piece):
            weights[piece] = 1
        elif _contains(description.lower(), piece):
            weights[piece] = DESCRIPTION_WEIGHT

    # Speech pulls a word apart or turns it round: 请两天假, 水停了.
    characters = set(re.findall(_HAN, text))
    for name in names:
        piece = "".join(dict.fromkeys(character for character in name if character in characters))
        if len(piece) > 1 and 2 * len(piece) > len(name):
            weights[piece] = max(weights.get(piece, 0), len(piece) / len(name))

    # What begins several of a page's names (借书, 借工具, 借东西) is a verb that takes any object.
    verb = text[:1]
    if verb in characters and len({name[:2] for name in names if name.startswith(verb)}) >= LEAST_NAMES_OF_A_VERB:
        weights[verb] = DESCRIPTION_WEIGHT
    return weights


def rank_nearest_pages(words: str, pages: Sequence[tuple[Sequence[str], str]]) -> list[int]:
    """Return the positions of the pages, given as names and description, that share rare pieces with the words.

    >>> pages = [(["请假"], ""), (["借还"], "出借图书和工具"), (["月报"], "")]
    >>> [rank_nearest_pages(words, pages) for words in ("请两天假", "工具坏了", "报名")]
    [[0], [1], []]
    """
    text = normal(words)
    weights_by_page = [_weigh_pieces(text, names, description) for names, description in pages]
    page_counts = Counter(piece for weights in weights_by_page for piece in weights)

    scores = {}
    for position, weights in enumerate(weights_by_page):
        if any(page_counts[piece] <= MOST_PAGES_OF_A_PIECE for piece in weights):
            scores[position] = math.fsum(
                weight * math.log(len(pages) / page_counts[piece]) for piece, weight in weights.items()
            )
    return sorted(scores, key=lambda position: -scores[position])
