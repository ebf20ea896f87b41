"""Benchmark of voice search: speed and accuracy for queries of one, two or more characters and of several words."""

from __future__ import annotations

import random
import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from mulin.apps.voice import search
from mulin.apps.voice.models import Voice
from mulin.bench import Figure
from mulin.core import gate
from mulin.core.gate import Grant, Viewer
from mulin.core.records import search as search_index
from mulin.engines.text.tokens import normal, query

LENGTHS = {"one": (1, 1), "two": (2, 2), "longer": (3, 6)}
ROUNDS = 5
SHOWN = 20
FREQUENT = ("的", "单", "元", "幢", "不", "了", "人", "一")
READER = Viewer(ref="login:bench", grants=(Grant("voice.read"),))


@dataclass(frozen=True)
class SearchQuery:
    """A search query and the class it belongs to, such as one character or several words."""

    sort: str
    words: str


def generate_search_queries(texts: Sequence[str], each: int, seed: int = 1) -> list[SearchQuery]:
    """Generate `each` queries per class from random pieces of the texts, including some unlikely to match."""
    dice = random.Random(f"questions {seed}")  # noqa: S311 - a made-up question
    found = [SearchQuery("one", sign) for sign in FREQUENT]

    def pick_random_substring(least: int, most: int) -> str:
        while True:
            text = normal(dice.choice(texts))
            length = dice.randint(least, most)
            start = dice.randrange(max(1, len(text) - length))
            part = text[start : start + length]
            if part and not set(part) & {" "}:
                return part

    for sort, (least, most) in LENGTHS.items():
        found += [SearchQuery(sort, pick_random_substring(least, most)) for _ in range(each)]
    found += [
        SearchQuery("several", f"{pick_random_substring(1, 3)} {pick_random_substring(1, 3)}") for _ in range(each)
    ]
    found += [SearchQuery("absent", pick_random_substring(2, 3) + pick_random_substring(1, 2)) for _ in range(each)]
    return found


def fetch_first_result_page(words: str) -> list[int]:
    """Run the search page's query and return the newest visible voice ids, plus one to show that more exist."""
    rows = gate.filter_visible(
        search_index.filter_by_search(Voice.objects.all(), search.VOICE, words, exact=True), READER, "search"
    )
    return list(rows.values_list("pk", flat=True)[: SHOWN + 1])


def time_fastest_run(act: Callable[[], object]) -> float:
    """Return the milliseconds of the fastest of several runs, which leaves out other load on the machine."""
    walls = []
    for _ in range(ROUNDS):
        began = time.perf_counter()
        act()
        walls.append(time.perf_counter() - began)
    return min(walls) * 1e3


def compute_p95(values: Sequence[float]) -> float:
    """Return the 95th percentile of the values."""
    return sorted(values)[max(0, -(-len(values) * 95 // 100) - 1)]


def bench_search_speed(asked: Sequence[SearchQuery], at: str, target: float) -> Iterator[Figure]:
    """Time the first page of search results, overall and for each class of query."""
    spent: dict[str, list[float]] = {}
    for one in asked:
        spent.setdefault(one.sort, []).append(time_fastest_run(lambda one=one: fetch_first_result_page(one.words)))  # type: ignore[misc]
    every = [value for values in spent.values() for value in values]
    note = f"{len(every)} questions, each the best of {ROUNDS}; median {statistics.median(every):.2f} ms"
    yield Figure(f"search.p95_ms@{at}", round(compute_p95(every), 3), "ms", ROUNDS, target=target, note=note)
    for sort, values in spent.items():
        yield Figure(f"search.{sort}.p95_ms@{at}", round(compute_p95(values), 3), "ms", ROUNDS, target=target)


def bench_search_accuracy(asked: Sequence[SearchQuery], texts: dict[int, str], at: str) -> Iterator[Figure]:
    """Measure search recall and precision against a plain substring scan of every text."""
    plain = {pk: normal(text) for pk, text in texts.items()}
    found = wanted = both = 0
    for one in asked:
        words = query(one.words).words
        truth = {pk for pk, text in plain.items() if all(word in text for word in words)}
        rows = search_index.filter_by_search(Voice.objects.all(), search.VOICE, one.words, exact=True)
        got = set(rows.values_list("pk", flat=True))
        found = found + len(got)
        wanted = wanted + len(truth)
        both = both + len(got & truth)
    note = f"{len(asked)} questions, {wanted} answers by substring"
    yield Figure(f"search.recall@{at}", both / wanted if wanted else None, target=1, at_most=False, note=note)
    yield Figure(f"search.precision@{at}", both / found if found else None, target=1, at_most=False)
