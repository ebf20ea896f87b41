"""Benchmark of counter work on voices (recording, paging lists, suggestions) and of the nightly topic grouping."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator

from django.urls import reverse
from django.utils import timezone

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.queries.similar import MAX_TYPED_CHARACTERS, find_similar_items
from mulin.apps.voice.queries.similarity_index import build_full_similarity_index, keeper
from mulin.bench import Figure
from mulin.bench.pages.simulated_browsers import Browser, build_signed_in_browser
from mulin.bench.voice.report_texts import generate_report_texts
from mulin.bench.voice.search_queries import ROUNDS, compute_p95, time_fastest_run
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities
from mulin.engines.text import Message, topics

WORKER = "gh-worker"
COUNTER = Viewer(ref="login:bench", name="窗口", grants=(Grant("voice.record"), Grant("voice.read")))


def bench_voice_intake(at: str, count: int) -> Figure:
    """Time recording voices with receipts one after another, each committed before the next."""
    words = generate_report_texts(2)
    doors = list(Place.objects.filter(kind="door").order_by("pk")[:count])
    spent = []
    cpu = time.process_time()
    for turn in range(count):
        text = next(words)
        door = doors[turn % len(doors)]
        began = time.perf_counter()
        intake.record_voice(by=COUNTER, now=timezone.now(), words=text, channel=Channel.COUNTER, place=door)
        spent.append((time.perf_counter() - began) * 1e3)
    cpu = (time.process_time() - cpu) / count * 1e3
    note = f"{count} in a row; median {statistics.median(spent):.2f} ms, CPU {cpu:.2f} ms"
    return Figure(f"intake.p95_ms@{at}", round(compute_p95(spent), 2), "ms", count, note=note)


def bench_list_pages(at: str, pages: int) -> Figure:
    """Time whole requests for the public matter list and the worker's list, at several pages and filters."""
    passer = Browser()
    worker = build_signed_in_browser(Login.objects.get(username=WORKER), how="password")
    public = reverse("voice:matters")
    desk = reverse("voice:desk")
    asked = [(passer, f"{public}?page={page}") for page in range(1, pages + 1)]
    asked += [(passer, f"{public}?state={state}") for state in ("running", "late", "solved")]
    asked += [(passer, f"{public}?place={place.path}") for place in list_communities()[:pages]]
    asked += [(worker, f"{desk}?page={page}") for page in range(1, pages + 1)]
    spent = [time_fastest_run(lambda one=one: one[0].send_request(one[1])) for one in asked]  # type: ignore[misc]
    middle = statistics.median(spent)
    note = f"{len(spent)} pages of 20, the whole request, each the best of {ROUNDS}; median {middle:.1f} ms"
    return Figure(f"list.p95_ms@{at}", round(compute_p95(spent), 2), "ms", note=note)


def bench_similar_voice_search(at: str, count: int) -> Iterator[Figure]:
    """Time the daily rebuild of the similarity index, and the search for similar open items while typing."""
    said = Voice.objects.filter(state=Voice.State.WAITING).order_by("-pk").select_related("words")[:count]
    texts = [(row.words.text[:MAX_TYPED_CHARACTERS], row.place_path) for row in said]
    now = timezone.now()
    began = time.process_time()
    keeper.replace_snapshot(build_full_similarity_index(to_local_date(now)))
    yield Figure(f"alike_index.cpu_s@{at}", round(time.process_time() - began, 2), "s", note="nobody waits for it")
    spent = [
        time_fastest_run(lambda text=text, path=path: find_similar_items(text, viewer=COUNTER, path=path, now=now))  # type: ignore[misc]
        for text, path in texts
    ]
    note = f"{len(spent)} questions, each the best of {ROUNDS}; median {statistics.median(spent):.1f} ms"
    yield Figure(f"alike.p95_ms@{at}", round(compute_p95(spent), 2), "ms", note=note)


def count_voice_topics() -> int:
    """Group all voices into topics and return the number of topics."""
    rows = Voice.objects.order_by("pk").values_list("words__text", "speaker", "pk", "heard_at")
    said = [Message(text, str(speaker or f"voice {pk}"), heard) for text, speaker, pk, heard in rows if text]
    return len(topics(said))
