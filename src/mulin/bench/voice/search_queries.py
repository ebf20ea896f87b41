"""Benchmark of voice search: speed and accuracy for queries of one, two or more characters and of several words."""

from __future__ import annotations

import random
import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial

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
    rng = random.Random(f"questions {seed}")
    queries = [SearchQuery("one", character) for character in FREQUENT]

    def pick_random_substring(min_length: int, max_length: int) -> str:
        while True:
            text = normal(rng.choice(texts))
            length = rng.randint(min_length, max_length)
            start = rng.randrange(max(1, len(text) - length))
            part = text[start : start + length]
            if part and " " not in part:
                return part

    for sort, (min_length, max_length) in LENGTHS.items():
        queries += [SearchQuery(sort, pick_random_substring(min_length, max_length)) for _ in range(each)]
    queries += [
        SearchQuery("several", f"{pick_random_substring(1, 3)} {pick_random_substring(1, 3)}") for _ in range(each)
    ]
    queries += [SearchQuery("absent", pick_random_substring(2, 3) + pick_random_substring(1, 2)) for _ in range(each)]
    return queries


def fetch_first_result_page(words: str) -> list[int]:
    """Run the search page's query and return the newest visible voice ids, plus one to show that more exist."""
    matching_voices = search_index.filter_by_search(Voice.objects.all(), search.VOICE, words, exact=True)
    visible_voices = gate.filter_visible(matching_voices, READER, "search")
    return list(visible_voices.values_list("pk", flat=True)[: SHOWN + 1])


def time_fastest_run(action: Callable[[], object]) -> float:
    """Return the milliseconds of the fastest of several runs, which leaves out other load on the machine."""
    wall_times = []
    for _ in range(ROUNDS):
        started = time.perf_counter()
        action()
        wall_times.append(time.perf_counter() - started)
    return min(wall_times) * 1e3


def compute_p95(values: Sequence[float]) -> float:
    """Return the 95th percentile of the values."""
    rank = (len(values) * 95 + 99) // 100  # rounded up
    return sorted(values)[max(0, rank - 1)]


def bench_search_speed(queries: Sequence[SearchQuery], size_label: str, target: float) -> Iterator[Figure]:
    """Time the first page of search results, overall and for each class of query."""
    times_by_sort: dict[str, list[float]] = {}
    for search_query in queries:
        time_ms = time_fastest_run(partial(fetch_first_result_page, search_query.words))
        times_by_sort.setdefault(search_query.sort, []).append(time_ms)

    all_times = [value for values in times_by_sort.values() for value in values]
    note = f"{len(all_times)} questions, each the best of {ROUNDS}; median {statistics.median(all_times):.2f} ms"
    yield Figure(
        f"search.p95_ms@{size_label}", round(compute_p95(all_times), 3), "ms", ROUNDS, target=target, note=note
    )
    for sort, values in times_by_sort.items():
        yield Figure(f"search.{sort}.p95_ms@{size_label}", round(compute_p95(values), 3), "ms", ROUNDS, target=target)


def bench_search_accuracy(queries: Sequence[SearchQuery], texts: dict[int, str], size_label: str) -> Iterator[Figure]:
    """Measure search recall and precision against a plain substring scan of every text."""
    normal_texts = {pk: normal(text) for pk, text in texts.items()}
    found_count = 0
    expected_count = 0
    correct_count = 0
    for search_query in queries:
        words = query(search_query.words).words
        expected_ids = {pk for pk, text in normal_texts.items() if all(word in text for word in words)}
        matching_voices = search_index.filter_by_search(
            Voice.objects.all(), search.VOICE, search_query.words, exact=True
        )
        found_ids = set(matching_voices.values_list("pk", flat=True))
        found_count += len(found_ids)
        expected_count += len(expected_ids)
        correct_count += len(found_ids & expected_ids)

    note = f"{len(queries)} questions, {expected_count} answers by substring"
    recall = correct_count / expected_count if expected_count else None
    precision = correct_count / found_count if found_count else None
    yield Figure(f"search.recall@{size_label}", recall, target=1, at_most=False, note=note)
    yield Figure(f"search.precision@{size_label}", precision, target=1, at_most=False)
