"""How the page benchmark counts waits, failures and repeats, on a clock that the test moves."""

from __future__ import annotations

from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

import pytest

from mulin.bench.pages import measuring, mornings, twenty_staff
from mulin.bench.pages.mornings import Press, Wait
from mulin.bench.pages.routes import BenchmarkedPage
from mulin.bench.pages.simulated_browsers import Browser


class Clock:
    def __init__(self) -> None:
        self.seconds = 0.0

    def read(self) -> float:
        return self.seconds

    def sleep(self, seconds: float) -> None:
        self.seconds += seconds


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    fake_time = SimpleNamespace(perf_counter=clock.read, process_time=clock.read, sleep=clock.sleep)
    monkeypatch.setattr(mornings, "time", fake_time)
    monkeypatch.setattr(measuring, "time", fake_time)
    monkeypatch.setattr(measuring, "get_database_cpu_seconds", lambda: 0.0)  # PostgreSQL's own clock would run on
    return clock


def test_a_wait_includes_the_page_after_a_form_but_no_pause_and_a_failure_ends_no_morning(clock: Clock) -> None:
    def answer(environ: dict[str, Any], start_response: Callable[..., Any]) -> list[bytes]:
        clock.sleep(0.25)
        if environ["PATH_INFO"] == "/silent/":
            raise TimeoutError

        statuses = {"/busy/": "503 Busy", "/form/": "302 Found", "/saved/": "200 OK"}
        start_response(statuses[environ["PATH_INFO"]], [("Location", "/saved/#top")])
        return []

    presses = [Press(2, "/busy/"), Press(3, "/silent/"), Press(4, "/form/", lambda: {"words": "灯不亮"})]

    waits = mornings.play_morning(Browser(answer), presses, with_pauses=True)

    assert waits == [Wait(250, "/busy/: 503 Busy"), Wait(250, "/silent/: TimeoutError"), Wait(500)]
    assert clock.seconds == 10


def test_the_95th_percentiles_are_compared_and_every_failure_is_counted() -> None:
    alone = [Wait(10)] * 18 + [Wait(100), Wait(900)]
    together = [Wait(20)] * 18 + [Wait(350), Wait(60_000, "/desk/: TimeoutError")]

    figures = twenty_staff.summarize_waits(warm_up=[Wait(5000, "/desk/: 503")], alone=alone, together=together)

    assert [(figure.name, figure.value, figure.target) for figure in figures] == [
        ("twenty_staff.alone_p95_ms", 100, None),
        ("twenty_staff.together_p95_ms", 350, None),
        ("twenty_staff.ratio_to_alone", 3.5, 3),
        ("twenty_staff.failed", 2, 0),
    ]


@pytest.mark.django_db
def test_a_slow_page_is_repeated_less_but_in_every_round(clock: Clock) -> None:
    requests = []

    def build_request(letter: str, seconds: float) -> Callable[[], bytes]:
        def send_request() -> bytes:
            requests.append(letter)
            clock.sleep(seconds)
            return b""

        return send_request

    bare_view = build_request("b", 0.125)
    slow_page = BenchmarkedPage("slow", build_request("S", 6), bare_view)
    yardstick = BenchmarkedPage("list", build_request("y", 0.125), bare_view)

    figures = {
        figure.name: figure.value for figure in measuring.bench_page(slow_page, yardstick=yardstick, rounds=2, times=3)
    }

    assert "".join(requests).endswith("SyyySyyySbbbSbbb")
    assert (figures["slow.anew_ms"], figures["slow.ratio_to_list"]) == (6000, 48)
