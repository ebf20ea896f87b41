"""The staff list of matters: each filter keeps exactly its rows, and an export follows the filters."""

from __future__ import annotations

import html
import re
from datetime import date, datetime, timedelta
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.groups.models import Group
from mulin.core.records.models import Entry
from mulin.core.workbench.columns import Cell
from mulin.core.workbench.list_request import TableRow
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.world import NOON, World, build_jpeg, later

pytestmark = pytest.mark.django_db
LIST = "/desk/matters/"


def open_matter(world: World, title: str, at: datetime, unit: Group | None = None, **more: Any) -> str:
    voice_fields: dict[str, Any] = {"channel": "counter", "place": world.door, "by": world.worker} | more
    number = intake.record_voice(now=at, words=title, **voice_fields).voice.thread.number
    wording = {"title": title, "description": title, "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, by=voice_fields["by"], now=at, ask=unit, **wording)  # type: ignore[arg-type]
    return number


def deliver_promise(world: World, number: str, what: str, at: datetime) -> None:
    promise = Commitment.objects.get(what=what)
    proof = [unit_actions.Photo(build_jpeg())]
    unit_actions.deliver_commitment(
        number=number, commitment=promise.uuid, text="好了", photos=proof, by=world.unit, now=at
    )


def get_title_cell(row: TableRow) -> Cell:
    _column, cell = row.cells[0]
    return cell


def list_titles(client: Client, query: str) -> list[str]:
    page = client.get(f"{LIST}?{query}")
    assert not page.context["asked"].form.errors, query
    return sorted(get_title_cell(row).text for row in page.context["table_rows"])


def test_each_filter_keeps_exactly_its_rows(world: World) -> None:
    # "a" is not assigned, "b" is a hotline ticket, "c" was solved late, and "d" is new and of the other community.
    # The first three date from `NOON`, 2 March 2026. The page uses the real clock, by which "a" and "b" are overdue.
    # "c" was promised for 5 March, finished on the 6th and closed by its evaluation on the 7th.
    open_matter(world, "a", NOON)
    hotline_number = open_matter(world, "b", NOON, world.water, channel="phone")
    Voice.objects.filter(thread__number=hotline_number).update(ticket="12345-7")
    solved_number = open_matter(world, "c", NOON, world.property)
    for promise_text in ("换灯", "修门"):
        unit_actions.make_commitment(
            number=solved_number, what=promise_text, due=date(2026, 3, 5), by=world.unit, now=NOON
        )

    deliver_promise(world, solved_number, "换灯", later(days=1))
    deliver_promise(world, solved_number, "修门", later(days=4))
    answers = {"heard": True, "solved": True, "satisfied": 5, "how": "phone"}
    evaluations.record_evaluation(voice=solved_number, by=world.callback, now=later(days=5), **answers)  # type: ignore[arg-type]
    open_matter(world, "d", timezone.now(), place=world.yx, by=world.stranger)
    office = signed_in("office-1", "office", world.street)
    titles_by_query = {
        "": "abcd",
        "state=open": "ad",  # waiting to be assigned to a unit
        "state=asked&state=solved": "bc",  # "b" waits for its unit to accept it, and "c" is solved
        "state=running&flag=late": "ab",  # running means still being handled, as "a", "b" and "d" are
        "flag=was_late": "abc",  # overdue now or at any earlier time
        "state=unjudged": "",
        # Only "b" is assigned to the water company, and every matter is in the category "shared".
        f"unit={world.water.uuid}": "b",
        f"unit={world.office.uuid}": "",
        "category=green": "",
        # A voice with a ticket number counts as coming from the hotline.
        "source=hotline": "b",
        "source=counter": "acd",
        # "BG/YX/" is the other community, and "BG/" the whole sub-district.
        "place=BG/YX/": "d",
        "place=BG/": "abcd",
        # Ranges of days include both ends. They are for the day of opening, of finishing and of closing.
        "from=2026-03-02&to=2026-03-02": "abc",
        "to=2026-03-01": "",
        "done_from=2026-03-03&done_to=2026-03-05": "",
        "done_from=2026-03-06&done_to=2026-03-06": "c",
        "closed_from=2026-03-07&closed_to=2026-03-07": "c",
        "closed_to=2026-03-06": "",
    }

    for query, titles in titles_by_query.items():
        assert list_titles(office, query) == list(titles), query

    worker = signed_in("gh-worker", "worker", world.gh)
    assert list_titles(worker, "") == ["a", "b", "c"]
    # A matter is "mine" if the viewer opened it or assigned it, and no colleague has its task.
    assert list_titles(worker, "flag=mine") == ["a", "b", "c"]
    # Nobody holds a role in the other community, so the task of "d" has passed on to the office.
    assert "自动转交" in office.get("/desk/tasks/?view=mine").text
    assert list_titles(office, "flag=mine") == ["d"]

    tabs = {str(view.label): view.count for view in worker.get(LIST).context["listing"].views}
    assert tabs == {
        "在办": 2,
        "我经办的": 2,  # "mine" and still running, so without "c"
        "逾期": 2,
        "热线工单": 1,
        "已办结，待回访": 0,
        # Only the tabs of matters that are not closed show a count.
        "已解决": None,
        "全部": None,
    }


def test_one_firms_overdue_matters_of_last_month_are_two_links_from_the_overdue_view(world: World) -> None:
    last_day_of_last_month = to_local_date(timezone.now()).replace(day=1) - timedelta(days=1)
    first_morning_of_last_month = start_of_day(last_day_of_last_month.replace(day=1)) + timedelta(hours=9)
    older_number = open_matter(world, "更早的", first_morning_of_last_month - timedelta(days=1), world.property)
    last_months_number = open_matter(world, "上月的", first_morning_of_last_month, world.property)
    other_units_number = open_matter(world, "别家的", first_morning_of_last_month, world.water)
    office = signed_in("office-1", "office", world.street)

    figures_by_unit = dict(office.get(LIST, {"state": "late"}).context["overdue"])

    figures = figures_by_unit["桂花新村物业"]
    assert [count for _label, count, _href in figures] == [0, 1, 1, 2]  # this month, last month, earlier, in all

    _label, _count, last_month_url = figures[1]
    last_month_page = compact_markup(office.get(last_month_url).text)
    download = re.search(r'href="([^"]+)" download>导出 1 件', last_month_page)
    assert download is not None

    # The link downloads an Excel file. The same query is asked for as CSV, whose text can be searched.
    excel_query = html.unescape(download[1]).removeprefix(LIST)
    csv_text = office.get(LIST + excel_query.replace("xlsx", "csv")).text
    assert last_months_number in csv_text
    assert older_number not in csv_text
    assert other_units_number not in csv_text


def test_a_worker_urges_several_at_once(world: World) -> None:
    numbers = [open_matter(world, title, NOON, world.property) for title in "ab"]
    fields = {"n": numbers, "text": "请回话", "due": timezone.localdate().isoformat()}

    workers_response = signed_in("gh-worker", "worker", world.gh).post(f"{LIST}?do=urge", fields)

    assert workers_response.status_code == 302
    assert Entry.objects.filter(verb="urged").count() == Matter.objects.count() == 2


def test_a_unit_lists_its_own_matters_only(world: World) -> None:
    own_number = open_matter(world, "a", NOON, world.property)
    open_matter(world, "b", NOON, world.water)
    unit = signed_in("unit-gh-property", role=None, place=world.gh)
    own_link = f"/unit/matter/{own_number}/"

    for query, expected_links in (
        ("", [own_link]),
        ("?state=late", [own_link]),
        ("?state=asked", [own_link]),
        ("?state=closed", []),
    ):
        rows = unit.get(f"/unit/{query}").context["table_rows"]
        assert [get_title_cell(row).href for row in rows] == expected_links
