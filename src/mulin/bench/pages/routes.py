"""The pages that the page benchmark measures, each with its visitor and its baseline view."""

from __future__ import annotations

import uuid
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import partial
from itertools import cycle
from urllib.parse import quote

from django.urls import reverse
from django.utils import timezone

from mulin.apps.election.actions.counting import compute_counting_seat_access_code, unbind_counting_seat_from_device
from mulin.apps.election.models import Seat
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.matter import LIVE
from mulin.bench.pages import activities, baseline_views, elections, rounds
from mulin.bench.pages.simulated_browsers import Browser, build_browser_with_receipt_access, build_signed_in_browser
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import Grid, Place
from mulin.core.records import kept_sql

WORKER = "gh-worker"
SECRETARY = "gh-secretary"
UNIT = "gh-property"
OFFICE = "office-1"
ORDINARY_PAGE_RATIO = 4
COMBINED_PAGE_RATIO = 10  # Today, search and the overview combine what many apps hold
WORKERS_TASKS_RATIO = 6
YEAR_SUMMARY_RATIO = 100  # it reads the history of every matter of the year
FILTER_RATIO = 2  # of a filtered list to the plain one
TABLE_RATIO = 2  # of a table to the residents' list
SAMPLED_MATTER_COUNT = 12  # different matters that are opened in turn


@dataclass(frozen=True)
class BenchmarkedPage:
    """A page (`ours`) and the bare Django view that it is compared with (`bare`), each as a call that requests it.

    Uncached, the page may cost `most_ratio` times the page named by `yardstick`; None sets no limit.
    """

    name: str
    ours: Callable[[], bytes]
    bare: Callable[[], bytes]
    most_ratio: int | None = ORDINARY_PAGE_RATIO
    yardstick: str = "matter_list"


def _build_simulated_resident_browser() -> Browser:
    login = Login.objects.filter(kind=Login.Kind.RESIDENT).order_by("pk").first()
    return build_signed_in_browser(login, method="card") if login else Browser()


def _take_evenly_spaced_sample(numbers: list[str]) -> list[str]:
    step = max(1, len(numbers) // SAMPLED_MATTER_COUNT)
    return numbers[::step][:SAMPLED_MATTER_COUNT]


def list_benchmarked_pages(now_day: str) -> list[BenchmarkedPage]:
    """Return every page to measure."""
    community = Place.objects.get(code="GH", kind__in=["community", "village"])
    worker = build_signed_in_browser(Login.objects.get(username=WORKER), method="password")
    unit = build_signed_in_browser(Login.objects.get(username=UNIT), method="password")
    office = build_signed_in_browser(Login.objects.get(username=OFFICE), method="password")
    resident = _build_simulated_resident_browser()

    community_matters = Matter.objects.filter(place_path__startswith=community.path).order_by("pk")
    matter_numbers = _take_evenly_spaced_sample(list(community_matters.values_list("thread__number", flat=True)))
    unit_uuid = str(Login.objects.select_related("group").get(username=UNIT).group.uuid)  # type: ignore[union-attr]
    meeting = Meeting.objects.filter(thread__public=True).select_related("thread").order_by("-pk").first()
    live_voices = Voice.objects.filter(links__matter__phase__in=[*LIVE])
    live_voice_numbers = list(live_voices.values_list("thread__number", flat=True))
    voice_number = live_voice_numbers[0]
    page_count = Matter.objects.count() // 20
    deep_page = min(500, max(2, page_count))  # page 500, or about the last one in a smaller town

    pages = [
        _build_page_benchmark("home", resident, reverse("home"), baseline_views.list_five_matters_due_soonest),
        _build_page_benchmark(
            "matter_list", resident, reverse("voice:matters"), baseline_views.show_baseline_matter_list
        ),
        _build_matter_pages_benchmark("matter_detail", worker, "voice:matter_desk", matter_numbers),
        _build_matter_pages_benchmark("thread_public", resident, "voice:thread", matter_numbers),
        *_list_task_pages_to_benchmark(community, worker, office),
        _build_voice_intake_benchmark(worker, community, now_day),
        _build_page_benchmark(
            "register", resident, reverse("register"), baseline_views.show_baseline_register_entry_list
        ),
        _build_page_benchmark(
            "office",
            office,
            reverse("reports:office"),
            baseline_views.list_matters_returned_to_office,
            COMBINED_PAGE_RATIO,
        ),
        _build_page_benchmark(
            "search",
            worker,
            f"{reverse('search')}?q={quote('楼道')}",
            baseline_views.build_baseline_search_view(community.path, "楼道"),
            COMBINED_PAGE_RATIO,
        ),
        _build_page_benchmark("unit", unit, reverse("voice:unit"), baseline_views.build_baseline_unit_view(unit_uuid)),
        _build_page_benchmark(
            "slip",
            build_browser_with_receipt_access(voice_number),
            reverse("voice:slip", args=[voice_number]),
            baseline_views.build_baseline_matter_view(_get_matter_number_of_voice(voice_number)),
        ),
        _build_page_benchmark(
            "matter_list_deep",
            resident,
            f"{reverse('voice:matters')}?state=ended&page={deep_page}",
            baseline_views.show_baseline_matter_list,
        ),
        _build_page_benchmark(
            "matter_list_filter",
            resident,
            f"{reverse('voice:matters')}?state=running&place={community.path}",
            baseline_views.show_baseline_matter_list,
        ),
        _build_page_benchmark(
            "community",
            Browser(),
            reverse("community", args=[community.code]),
            baseline_views.list_five_matters_due_soonest,
        ),
        _build_page_benchmark("calendar", Browser(), reverse("calendar"), baseline_views.list_five_matters_due_soonest),
        _build_page_benchmark(
            "distances", Browser(), reverse("distances"), baseline_views.show_baseline_indicator_page
        ),
        _build_page_benchmark(
            "register_deep",
            resident,
            f"{reverse('register')}?page=500",
            baseline_views.show_baseline_register_entry_list,
        ),
    ]
    if meeting is not None:
        number = meeting.thread.number
        path = reverse("deliberation:meeting", args=[number])
        pages.append(
            _build_page_benchmark("meeting_detail", resident, path, baseline_views.build_baseline_meeting_view(number))
        )

    pages += _list_period_pages_to_benchmark(office)
    pages += _list_roll_pages_to_benchmark(community, worker, office)
    pages += _list_round_pages_to_benchmark(office)
    return pages + _list_election_pages_to_benchmark(office, resident) + _list_activity_pages_to_benchmark(resident)


def _list_period_pages_to_benchmark(office: Browser) -> list[BenchmarkedPage]:
    """Return the sub-district's summary of the last 365 days, and the table of communities for them and last week."""
    year = {"from": (timezone.localdate() - timedelta(days=364)).isoformat()}
    view = baseline_views.list_matters_returned_to_office

    def build_benchmark(name: str, url: str, most_ratio: int, yardstick: str) -> BenchmarkedPage:
        return replace(_build_page_benchmark(name, office, url, view, most_ratio), yardstick=yardstick)

    return [
        build_benchmark("year_summary", reverse("reports:summary", query=year), YEAR_SUMMARY_RATIO, "matter_list"),
        build_benchmark("communities_year", reverse("reports:communities", query=year), 1, "year_summary"),
        build_benchmark("communities_week", reverse("reports:communities"), COMBINED_PAGE_RATIO, "matter_list"),
    ]


def _list_task_pages_to_benchmark(community: Place, worker: Browser, office: Browser) -> list[BenchmarkedPage]:
    """Return 待办 for a worker, the secretary and the office, and the worker's first visit of a day."""
    secretary = build_signed_in_browser(Login.objects.get(username=SECRETARY), method="password")
    url = reverse("desk")
    view = baseline_views.build_baseline_desk_view(community.path)
    workers_page = _build_page_benchmark("desk", worker, url, view, WORKERS_TASKS_RATIO)

    def make_first_visit() -> bytes:
        kept_sql.forget_statements()
        return workers_page.ours()

    return [
        workers_page,
        _build_page_benchmark("desk_secretary", secretary, url, view, COMBINED_PAGE_RATIO),
        _build_page_benchmark("desk_office", office, url, view, COMBINED_PAGE_RATIO),
        replace(workers_page, name="desk_first_visit", ours=make_first_visit, most_ratio=COMBINED_PAGE_RATIO),
    ]


def _list_roll_pages_to_benchmark(community: Place, worker: Browser, office: Browser) -> list[BenchmarkedPage]:
    """Return the residents' list, plain and filtered by grid, and the office's page of grids."""
    residents_url = reverse("people:list")
    grid = Grid.objects.filter(community=community).earliest("pk")
    view = baseline_views.build_baseline_resident_list_view(community.path)
    plain_list = _build_page_benchmark("residents", worker, residents_url, view, COMBINED_PAGE_RATIO)

    def build_filtered_list_benchmark(name: str, query: str) -> BenchmarkedPage:
        benchmark = _build_page_benchmark(name, worker, f"{residents_url}?{query}", view, FILTER_RATIO)
        return replace(benchmark, yardstick=plain_list.name)

    return [
        plain_list,
        build_filtered_list_benchmark("residents_grid", f"grid={grid.uuid}"),
        build_filtered_list_benchmark("residents_grid_alone", f"grid={grid.uuid}&mark=alone"),
        _build_page_benchmark("grids", office, reverse("grids"), view, COMBINED_PAGE_RATIO),
    ]


def _list_round_pages_to_benchmark(office: Browser) -> list[BenchmarkedPage]:
    """Return the table of a round of 3,000, one of its open doors, and the full table of its community."""
    table = rounds.create_large_round()
    row = table.rows.filter(outcome="").earliest("pk")
    view = partial(rounds.list_baseline_rows, table)
    return [
        _build_page_benchmark("round_table", office, reverse("rounds:round", args=[table.uuid]), view),
        _build_page_benchmark("round_door", office, reverse("rounds:door", args=[row.uuid]), view),
        *_list_table_pages_to_benchmark(table.place_path, office),
    ]


def _list_table_pages_to_benchmark(community_path: str, office: Browser) -> list[BenchmarkedPage]:
    """Return full tables, one with formulas, opened, filtered and counted, and one of 50 rows to compare queries."""
    table = rounds.create_full_table(community_path, rounds.TABLE_ROWS)
    small_table = rounds.create_full_table(community_path, rounds.SMALL_TABLE_ROWS)
    computed_table = rounds.create_full_table(community_path, rounds.TABLE_ROWS, with_formulas=True)
    computed_url = partial(reverse, "rounds:round", args=[computed_table.uuid])
    unpaid = {"is.c1": rounds.OPTIONS[2]}
    urls = {
        "table_50": reverse("rounds:round", args=[small_table.uuid]),
        "table_open": reverse("rounds:round", args=[table.uuid]),
        "table_filter": reverse("rounds:round", args=[table.uuid], query={**unpaid, "sort": "-by_c2"}),
        "table_count": reverse("rounds:round", args=[table.uuid], query={**unpaid, "by": "c7"}),
        "formulas_open": computed_url(),
        "formulas_filter": computed_url(query={"from.paid": 500, "sort": "-by_paid"}),
        "formulas_count": computed_url(query={**unpaid, "by": "c7"}),
    }

    view = partial(rounds.list_baseline_rows, table)
    pages = [_build_page_benchmark(name, office, url, view, TABLE_RATIO) for name, url in urls.items()]
    return [replace(page, yardstick="residents") for page in pages]


def _list_activity_pages_to_benchmark(resident: Browser) -> list[BenchmarkedPage]:
    """Return the pages of a thirty-item festival and of a month in a year of 3,000 sessions."""
    festival = activities.create_year_of_sample_activities()
    festival_path = reverse("culture:activity", args=[festival.number])
    festival_view = partial(activities.show_baseline_activity_page, festival)
    calendar_path = f"{reverse('calendar')}?month={activities.format_next_month()}"
    return [
        _build_page_benchmark("activity", resident, festival_path, festival_view),
        _build_page_benchmark("calendar_3000", resident, calendar_path, activities.show_baseline_calendar_page),
    ]


def _list_election_pages_to_benchmark(office: Browser, resident: Browser) -> list[BenchmarkedPage]:
    """Return the pages of an election with nine tenths of its ballots counted at one table."""
    election = elections.create_election_at_counting_stage("YX", elections.VOTERS)
    elections.add_random_transcribed_ballots(election, elections.VOTERS * 9 // 10)
    seat = Seat.objects.get(table__election=election, role="first")
    number = election.thread.number

    # Free the seat, so that a new browser can take it with the seat's access code.
    typist = Browser()
    unbind_counting_seat_from_device(seat=seat)
    typist.send_request(reverse("election:door"), {"code": compute_counting_seat_access_code(seat)})

    counting_view = partial(elections.show_baseline_vote_counting_page, election)
    voters_view = partial(elections.show_baseline_voter_list, election)
    return [
        _build_page_benchmark("election", resident, reverse("election:election", args=[number]), counting_view),
        _build_page_benchmark("election_register", office, reverse("election:register", args=[number]), voters_view),
        _build_page_benchmark("election_table", typist, reverse("election:seat", args=[seat.uuid]), counting_view),
    ]


def _get_matter_number_of_voice(voice_number: str) -> str:
    matters = Matter.objects.filter(links__voice__thread__number=voice_number)
    return matters.values_list("thread__number", flat=True)[0]


def _build_page_benchmark(
    name: str, browser: Browser, path: str, view: baseline_views.View, most_ratio: int = ORDINARY_PAGE_RATIO
) -> BenchmarkedPage:
    return BenchmarkedPage(
        name, lambda: browser.send_request(path), lambda: baseline_views.call_baseline_view(view, path), most_ratio
    )


def _build_matter_pages_benchmark(name: str, browser: Browser, url_name: str, numbers: list[str]) -> BenchmarkedPage:
    """Return a benchmark that opens another of these matters on each request."""
    paths = cycle([reverse(url_name, args=[number]) for number in numbers])
    views = cycle([baseline_views.build_baseline_matter_view(number) for number in numbers])
    return BenchmarkedPage(
        name, lambda: browser.send_request(next(paths)), lambda: baseline_views.call_baseline_view(next(views), "/")
    )


def build_intake_form_data(community: Place, door: Place, day: str) -> dict[str, str]:
    """Return the counter's form, filled in with a new report from a door."""
    *_higher_codes, building, code = door.path.strip("/").split("/")
    return {
        "community": community.path,
        "heard_on": day,
        "channel": "counter",
        "door": f"{building}-{code}",
        "name": "",
        "words": f"{building} 幢的楼道灯又不亮了，晚上老人上下楼看不见，请来看看。",
        "key": uuid.uuid4().hex,
    }


def _build_voice_intake_benchmark(browser: Browser, community: Place, day: str) -> BenchmarkedPage:
    doors = cycle(list(Place.objects.filter(path__startswith=community.path, kind="door").order_by("pk")[:50]))

    path = reverse("voice:intake")
    return BenchmarkedPage(
        "intake_post",
        lambda: browser.send_request(path, build_intake_form_data(community, next(doors), day)),
        lambda: baseline_views.call_baseline_view(
            baseline_views.build_baseline_voice_intake_view(community),
            path,
            build_intake_form_data(community, next(doors), day),
        ),
        most_ratio=None,
    )


def format_today() -> str:
    """Return today's local date in ISO format, for filling in forms."""
    from django.utils import timezone

    return to_local_date(timezone.now()).isoformat()
