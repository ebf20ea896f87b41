"""The bench of the pages on a tiny town: every binding figure is measured, the town is whole, queries do not grow.

The binding figures are those that `contract.REQUIRED_FIGURES` demands. A figure is named "<page>.<measure>". The
measure `ratio_to_list` is the page's time divided by that of a plain list, and its target is the highest ratio allowed:
4 for an ordinary page, 10 for one that combines much, and 2 for a filtered list against the unfiltered one.
"""

from __future__ import annotations

import random
from typing import Any

import pytest

from mulin.apps.voice.models import Matter, Voice
from mulin.bench import contract, pages, report
from mulin.bench.pages import measuring, mornings, routes, thread_clones
from mulin.bench.pages.simulated_browsers import build_signed_in_browser
from mulin.bench.pages.town import SEED, TownSize
from mulin.core.access.models import Login
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.demo import build
from mulin.demo.clock import END
from tests.queries import MOST_REPEATS, no_query_per_row

TINY = TownSize(residents=150, matters=60)
PAGES_THAT_MUST_BE_MEASURED = {
    "home",
    "matter_list",
    "matter_detail",
    "thread_public",
    "desk",
    "intake_post",
    "register",
    "office",
    "search",
    "unit",
    "slip",
}
# The query counts of the following pages cannot be compared between two sizes of the town.
PAGES_OF_ONE_MATTER = ("matter_detail", "thread_public", "slip")  # another matter is shown the second time
DEEP_PAGES = ("matter_list_deep", "register_deep")  # so small a town ends before page 500
PAGES_THAT_NAME_ACTORS = ("register",)  # it looks up names only for the kinds of actor that its latest entries have
# Four task types about undelivered messages send the same statement, each once.
REPEATS_BY_PAGE = {"desk_secretary": 4, "desk_office": 4}


@pytest.fixture
def town(requests_inside: None, monkeypatch: pytest.MonkeyPatch, time_machine: Any) -> None:
    time_machine.move_to(END.timestamp())
    monkeypatch.setattr("mulin.bench.pages.rounds.ROUND_ROWS", 60)
    monkeypatch.setattr("mulin.bench.pages.rounds.TABLE_ROWS", 8)
    monkeypatch.setattr("mulin.bench.pages.rounds.SMALL_TABLE_ROWS", 2)
    build.seed_database(build.DemoOptions(seed=SEED, residents=TINY.residents, communities=("GH",)))


def test_every_binding_figure_is_measured_and_queries_do_not_grow(town: None) -> None:
    # `others` is the number of reports that are cloned without a matter.
    list(thread_clones.clone_matters_to_target_count(TINY.matters, others=10, seed=SEED))
    assert Matter.objects.count() == TINY.matters

    figures = list(pages.bench_pages(TINY, rounds=1, times=1))
    measured_names = (figure.name for figure in figures if figure.value is not None)
    assert contract.list_missing_benchmark_measurements("pages", measured_names) == []

    targets = {figure.name: figure.target for figure in figures if figure.name.endswith(".ratio_to_list")}
    assert {name for name, target in targets.items() if target == 10} == {
        "desk_secretary.ratio_to_list",
        "desk_office.ratio_to_list",
        "desk_first_visit.ratio_to_list",
        "search.ratio_to_list",
        "office.ratio_to_list",
        "residents.ratio_to_list",
        "grids.ratio_to_list",
        "communities_week.ratio_to_list",
    }
    assert targets["year_summary.ratio_to_list"] == 100
    assert targets["communities_year.ratio_to_list"] == 1
    assert targets["desk.ratio_to_list"] == 6
    assert targets["residents_grid.ratio_to_list"] == 2
    assert targets["residents_grid_alone.ratio_to_list"] == 2
    assert targets["matter_detail.ratio_to_list"] == 4
    assert targets["round_table.ratio_to_list"] == 4
    assert targets["round_door.ratio_to_list"] == 4
    assert targets["intake_post.ratio_to_list"] is None  # it has no limit

    query_counts_before = {figure.name: figure.value for figure in figures if figure.name.endswith(".queries")}
    measured_pages = {name.partition(".")[0] for name in query_counts_before}
    assert query_counts_before["table_open.queries"] == query_counts_before["table_50.queries"]
    assert measured_pages >= PAGES_THAT_MUST_BE_MEASURED
    assert {*measured_pages, "ballot_save", "twenty_staff"} == set(report.list_labelled_subjects("pages"))

    named_figures = pages.bench_pages(TINY, rounds=1, times=1, only=["slip", "grids"])
    assert {figure.name.partition(".")[0] for figure in named_figures} == {"town", "slip", "grids", "memory"}

    # With twice as many matters, each page sends as many queries as before.
    list(thread_clones.clone_matters_to_target_count(2 * TINY.matters, others=10, seed=SEED + 1))
    assert Matter.objects.count() == 2 * TINY.matters
    assert Voice.objects.count() > 2 * TINY.matters
    assert list(checks.run_integrity_checks()) == []

    query_counts_after = {}
    with measuring.disable_page_caches():
        for route in routes.list_benchmarked_pages(routes.format_today()):
            for _warm_up in range(2):
                route.ours()  # requests Mulin's page, as against the bare Django view that it is compared with
            with no_query_per_row(REPEATS_BY_PAGE.get(route.name, MOST_REPEATS)):
                query_counts_after[f"{route.name}.queries"] = len(measuring.capture_sql_queries(route.ours))

    for page_name in (*PAGES_OF_ONE_MATTER, *DEEP_PAGES, *PAGES_THAT_NAME_ACTORS):
        query_counts_before.pop(f"{page_name}.queries")
        query_counts_after.pop(f"{page_name}.queries")
    assert query_counts_after == query_counts_before

    # Every press of a morning is answered, and one of them records a report.
    voice_count = Voice.objects.count()
    worker = build_signed_in_browser(Login.objects.get(username=routes.WORKER), method="password")
    presses = mornings.plan_morning(Place.objects.get(path="BG/GH/"), random.Random(SEED))
    waits = mornings.play_morning(worker, presses, with_pauses=False)
    assert [wait.failure for wait in waits] == [""] * 12
    assert Voice.objects.count() == voice_count + 1
