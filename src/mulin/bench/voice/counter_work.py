"""Benchmark of counter work on voices (recording, paging lists, suggestions) and of the nightly topic grouping."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator
from functools import partial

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


def bench_voice_intake(size_label: str, count: int) -> Figure:
    """Time recording voices with receipts one after another, each committed before the next."""
    texts = generate_report_texts(seed=2)
    doors = list(Place.objects.filter(kind="door").order_by("pk")[:count])
    times_ms = []
    cpu_start = time.process_time()
    for index in range(count):
        text = next(texts)
        door = doors[index % len(doors)]
        started = time.perf_counter()
        intake.record_voice(by=COUNTER, now=timezone.now(), words=text, channel=Channel.COUNTER, place=door)
        times_ms.append((time.perf_counter() - started) * 1e3)

    cpu_ms = (time.process_time() - cpu_start) / count * 1e3
    note = f"{count} in a row; median {statistics.median(times_ms):.2f} ms, CPU {cpu_ms:.2f} ms"
    return Figure(f"intake.p95_ms@{size_label}", round(compute_p95(times_ms), 2), "ms", count, note=note)


def bench_list_pages(size_label: str, pages: int) -> Figure:
    """Time whole requests for the public matter list and the worker's list, at several pages and filters."""
    visitor = Browser()
    worker = build_signed_in_browser(Login.objects.get(username=WORKER), method="password")
    public_url = reverse("voice:matters")
    desk_url = reverse("voice:desk")

    requests = [(visitor, f"{public_url}?page={page}") for page in range(1, pages + 1)]
    requests += [(visitor, f"{public_url}?state={state}") for state in ("running", "late", "solved")]
    requests += [(visitor, f"{public_url}?place={place.path}") for place in list_communities()[:pages]]
    requests += [(worker, f"{desk_url}?page={page}") for page in range(1, pages + 1)]

    times_ms = [time_fastest_run(partial(browser.send_request, path)) for browser, path in requests]
    median_ms = statistics.median(times_ms)
    note = f"{len(times_ms)} pages of 20, the whole request, each the best of {ROUNDS}; median {median_ms:.1f} ms"
    return Figure(f"list.p95_ms@{size_label}", round(compute_p95(times_ms), 2), "ms", note=note)


def bench_similar_voice_search(size_label: str, count: int) -> Iterator[Figure]:
    """Time the daily rebuild of the similarity index, and the search for similar open items while typing."""
    waiting_voices = Voice.objects.filter(state=Voice.State.WAITING).order_by("-pk").select_related("words")[:count]
    texts = [(voice.shown_words[:MAX_TYPED_CHARACTERS], voice.place_path) for voice in waiting_voices]
    now = timezone.now()
    cpu_start = time.process_time()
    keeper.replace_snapshot(build_full_similarity_index(to_local_date(now)))
    yield Figure(
        f"alike_index.cpu_s@{size_label}", round(time.process_time() - cpu_start, 2), "s", note="nobody waits for it"
    )

    times_ms = [
        time_fastest_run(partial(find_similar_items, text, viewer=COUNTER, path=path, now=now)) for text, path in texts
    ]
    note = f"{len(times_ms)} questions, each the best of {ROUNDS}; median {statistics.median(times_ms):.1f} ms"
    yield Figure(f"alike.p95_ms@{size_label}", round(compute_p95(times_ms), 2), "ms", note=note)


def count_voice_topics() -> int:
    """Group all voices into topics and return the number of topics."""
    rows = Voice.objects.order_by("pk").values_list("words__text", "speaker", "pk", "heard_at")
    messages = [Message(text, str(speaker or f"voice {pk}"), heard_at) for text, speaker, pk, heard_at in rows if text]
    return len(topics(messages))
