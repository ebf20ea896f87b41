"""待办 (the to-do page) for each role: its numbers, tabs, urgent rows, appointments and topics.

The page folds the tasks of one kind into one row, a pile. Posting `take` with a task's token, its kind and key, claims
that task, as does the bulk action `do=take` for the tokens in `id`. Posting `pile` with a kind claims those of its
tasks that have no handler yet.

`later()` is noon on 2 March 2026, when the sample records are made. The pages are opened at 09:00 on the next day.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from typing import Any

import lxml.html
import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.voice.actions import linking, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Voice
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login, Look
from mulin.core.gate import Viewer
from tests.apps.care.town import (
    add_neighbour,
    complete_visit,
    enlist_as_helper,
    pair_everybody,
    plan_hour_visit,
    record_need,
)
from tests.apps.voice.test_matter_workflow import open_sample_matter, promise_and_deliver, record_sample_voice
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, build_world, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def world(time_machine: Any) -> World:
    time_machine.move_to(later(days=1, hours=-3))
    return build_world()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def record_new_voice(world: World) -> str:
    """Record a voice and return its number."""
    return record_sample_voice(world).voice.thread.number


def read_rows(browser: Client, query: str = "?view=all") -> list[tuple[str, int]]:
    """Return the kind of each row of the to-do page, and how many tasks are folded into it."""
    rows = browser.get(f"/desk/{query}").context["rows"]
    return [(row.kind.name, len(row.items)) for row, _href in rows]


def test_the_menus_number_counts_the_rows_that_await_the_viewer(world: World, worker: Client) -> None:
    colleague = signed_in("gh-colleague", "worker", world.gh)
    office = signed_in("office-1", "office", world.street)
    for _ in range(2):  # sent in by a resident, since a request that staff record is in their name already
        record_sample_voice(world, by=Viewer(), channel="web", speaker=Speaker(name="王阿姨"))

    assert read_rows(worker, "") == [("voice.waiting", 2)]
    assert worker.get("/desk/menu/counts/").json() == {"desk": 1}
    assert office.get("/desk/menu/counts/").json() == {"desk": 0}  # it only supervises the community
    assert ("voice.waiting", 2) in read_rows(office)

    colleague.post("/desk/tasks/", {"pile": "voice.waiting"})
    assert colleague.get("/desk/menu/counts/").json() == {"desk": 1}
    assert worker.get("/desk/menu/counts/").json() == {"desk": 0}


def test_the_menus_number_is_that_of_the_first_tab_in_every_role(world: World, worker: Client) -> None:
    delivered, asked, _waiting = (record_new_voice(world) for _ in range(3))
    for number in (delivered, asked):
        open_sample_matter(world, number)
    promise_and_deliver(world, delivered)
    for role in ROLES:
        Login.objects.create(username=f"as-{role}", display_name=role, kind="staff", created_at=later())
    browsers = [signed_in(f"as-{role}", role, world.gh) for role in ROLES]

    for browser in (worker, signed_in("unit-gh-property", None, world.gh), *browsers):
        page = lxml.html.fromstring(browser.get("/desk/").text)
        tab_count = page.xpath("number(//main//nav[@class='tabs']/a[1]/i)")
        assert browser.get("/desk/menu/counts/").json() == {"desk": tab_count}
        assert len(page.xpath("//main//tbody/tr")) == tab_count


def test_each_number_of_the_overview_links_to_as_many_rows(world: World, time_machine: Any) -> None:
    late, promised, done, _waiting = (record_new_voice(world) for _ in range(4))
    for number in (late, promised, done):
        open_sample_matter(world, number)

    unit_actions.make_commitment(number=promised, what="刷墙", due=date(2026, 3, 20), by=world.unit, now=later(hours=2))
    promise_and_deliver(world, done)
    time_machine.move_to(later(days=12))
    worker = signed_in("gh-worker", "worker", world.gh)
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    overview = secretary.get(reverse("reports:community")).context
    by_label = {str(figure.label): figure for figure in [*overview["headline"], *overview["pending"]]}
    figures = [by_label[label] for label in ("待受理诉求", "在办", "逾期", "待回访事项", "本月已解决")]
    linked_row_counts = [secretary.get(figure.href).context["page"].paginator.count for figure in figures]

    assert [figure.n for figure in figures] == [1, 2, 1, 1, 0]
    assert linked_row_counts == [1, 2, 1, 1, 0]
    assert read_rows(worker, "?view=late") == [
        ("voice.dispatch_call", 1),  # nobody has told the late matter's unit
        ("notifications.tell", 1),  # the matters' steps queued news for the speaker, and nobody has called her
        ("voice.waiting", 1),
        ("voice.overdue", 1),
    ]


def test_a_request_is_overdue_from_its_hour_on_both_pages(world: World, worker: Client) -> None:
    record_sample_voice(world)
    late_voice = record_sample_voice(world).voice
    Voice.objects.filter(pk=late_voice.pk).update(due_at=timezone.now() - timedelta(hours=1))

    assert "逾期 1 小时" in worker.get(reverse("voice:pile")).text
    assert "逾期 1 小时" in worker.get("/desk/").text
    assert ("voice.waiting", 1) in read_rows(worker, "?view=late")
    assert ("voice.waiting", 1) not in read_rows(worker, "?view=today")


def test_the_list_and_its_export_name_the_source_alike(world: World, worker: Client) -> None:
    voice = record_sample_voice(world).voice
    Voice.objects.filter(pk=voice.pk).update(channel="open311")
    page = worker.get(reverse("voice:pile"))

    assert "系统对接" in [cell.text for _column, cell in page.context["table_rows"][0].cells]
    assert "别的程序" not in page.text  # the label that this channel had in earlier releases

    export = worker.get(reverse("voice:pile"), {"save": "csv"})
    assert "系统对接" in export.getvalue().decode()


def test_claiming_a_pile_leaves_a_colleague_what_she_has(world: World, worker: Client) -> None:
    numbers = [record_new_voice(world) for _ in range(3)]
    colleague = signed_in("gh-colleague", "worker", world.gh)
    office = signed_in("office-1", "office", world.street)

    assert read_rows(colleague, "?view=mine") == []

    office.post("/desk/tasks/", {"take": f"voice.waiting {numbers[0]}"})
    colleague.post("/desk/tasks/", {"do": "take", "id": [f"voice.waiting {number}" for number in numbers[1:]]})
    assert read_rows(colleague, "?view=mine") == [("voice.waiting", 2)]

    # The office has one of the three and the colleague two, so none is left for the worker to claim.
    response = worker.post("/desk/tasks/", {"pile": "voice.waiting"}, follow=True)
    assert "无法认领" in response.text
    assert read_rows(office, "?view=mine") == [("voice.waiting", 1)]


def test_a_pile_without_a_handler_is_claimed_with_one_press(world: World, worker: Client) -> None:
    for name in ("赵阿婆", "钱阿婆"):
        departed_worker = replace(world.worker, ref="login:gone")
        record_need(add_neighbour(world, name), departed_worker)

    colleague = signed_in("gh-colleague", "worker", world.gh)

    # `view` is the tab on which the button was pressed, and only the tasks on it are claimed. "late" shows none.
    # `"back": "today"` asks for a redirect to the to-do page.
    worker.post("/desk/tasks/", {"pile": "care.alone", "back": "today", "view": "late"})
    assert read_rows(colleague, "?view=mine") == [("care.alone", 2)]

    response = worker.post("/desk/tasks/", {"pile": "care.alone", "back": "today"})
    assert response["Location"] == "/desk/"
    assert read_rows(worker, "?view=mine") == [("care.alone", 2)]
    assert read_rows(colleague, "?view=mine") == []


def test_urgent_rows_never_fold_and_name_the_person_with_a_logged_look(world: World, worker: Client) -> None:
    # Nobody opens the door at Wang's or at Zhao's.
    zhao = add_neighbour(world, "赵阿婆")
    for resident, helper in ((world.wang, world.li), (zhao, add_neighbour(world, "钱义工"))):
        record_need(resident, world.worker)
        enlist_as_helper(helper, world.worker)

    for pair in pair_everybody(world):
        complete_visit(pair, world.worker, "nobody")

    # Two more need a helper, which is not urgent.
    for name in ("孙阿婆", "周阿婆"):
        record_need(add_neighbour(world, name), world.worker)

    text = worker.get("/desk/").text

    assert set(Look.objects.filter(purpose="办理待办").values_list("subject", "field")) == {
        (world.wang.uuid, "care"),
        (zhao.uuid, "care"),
    }
    assert read_rows(worker)[:2] == [("care.danger", 1), ("care.danger", 1)]
    assert "王桂芳" in text
    assert "赵阿婆" in text
    assert "孙阿婆" not in text
    assert "周阿婆" not in text
    assert "赵阿婆" not in signed_in("yx-worker", "worker", world.yx).get("/desk/").text


def test_an_urgent_row_leads_to_the_helper_and_to_the_result(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    complete_visit(pair, world.worker, "nobody")
    colleague = signed_in("gh-colleague", "worker", world.gh)

    todo_page = lxml.html.fromstring(colleague.get("/desk/").text)
    contacts_link, result_link = todo_page.xpath("//tr[@class='is-urgent']//a[@class='button']")

    assert contacts_link.text == "联系人"
    contacts_page = lxml.html.fromstring(colleague.get(contacts_link.get("href")).text)
    assert "李志强" in contacts_page.get_element_by_id("contacts").text_content()

    assert result_link.text == "登记结果"
    result_page = colleague.get(result_link.get("href"), follow=True).text
    assert "联系上本人" in result_page
    assert result_page.index("仅在此填写不能代替报告") < result_page.index("<textarea")


def test_a_caller_reads_no_name_and_no_door_of_a_visit_to_confirm(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    complete_visit(pair, world.worker)
    caller = signed_in("callback", "callback", world.street)

    assert read_rows(caller) == [("care.confirm", 1)]

    text = caller.get("/desk/").text
    assert "王桂芳" not in text
    assert world.door.name not in text


def test_a_unit_sees_its_own_next_steps(world: World) -> None:
    unaccepted = open_sample_matter(world, record_new_voice(world)).thread.number
    promised = open_sample_matter(world, record_new_voice(world)).thread.number
    unit_actions.make_commitment(number=promised, what="刷墙", due=date(2026, 3, 3), by=world.unit, now=later(hours=2))
    unit = signed_in("unit-gh-property", None, world.gh)

    links = [href for _row, href in unit.get("/desk/").context["rows"]]
    assert links == [f"/unit/matter/{promised}/", f"/unit/matter/{unaccepted}/"]

    response = unit.post("/desk/tasks/", {"take": f"voice.unit_accept {unaccepted}"})
    assert response.status_code == 404


def test_only_the_office_has_a_column_of_communities(world: World, worker: Client) -> None:
    record_sample_voice(world)
    column = '<th scope="col">社区</th>'
    office = signed_in("office-1", "office", world.street)

    assert column in office.get("/desk/?view=all").text
    assert column not in worker.get("/desk/").text

    for place, count in ((world.gh, 1), (world.yx, 0)):
        response = office.get(f"/desk/tasks/?kind=voice.waiting&place={place.path}")
        assert len(response.context["page"]) == count


def test_todays_visits_are_appointments_and_tomorrows_are_not(world: World, worker: Client) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    for days in (1, 2):  # counted from 2 March, so at noon today and at noon tomorrow
        plan_hour_visit(pair, world.worker, days)

    (appointment,) = worker.get("/desk/").context["appointments"]
    assert (appointment.at, appointment.note) == (later(days=1), "李志强")

    other_communitys_worker = signed_in("yx-worker", "worker", world.yx)
    assert other_communitys_worker.get("/desk/").context["appointments"] == []


def test_a_matter_raised_twice_is_a_topic_for_two_weeks(world: World, worker: Client, time_machine: Any) -> None:
    first, second, other = (record_new_voice(world) for _ in range(3))
    open_sample_matter(world, first)
    open_sample_matter(world, other)
    linking.link_voice_to_matter(voice=second, matter=first, by=world.worker, now=later(hours=2))

    (matter,) = worker.get("/desk/?view=all").context["repeated_matters"]
    assert (matter.number, matter.report_count) == (first, 2)
    overview = signed_in("office-1", "office", world.street).get("/office/").text
    assert "反映 2 次" in overview
    assert "暂无热点问题" not in overview

    time_machine.move_to(later(days=15))
    assert signed_in("gh-worker", "worker", world.gh).get("/desk/?view=all").context["repeated_matters"] == []


def test_the_page_sends_as_many_queries_for_many_tasks_as_for_few(world: World, worker: Client) -> None:
    def add_voices_and_matters(count: int) -> None:
        for _ in range(count):
            record_sample_voice(world)
            open_sample_matter(world, record_new_voice(world))

    def count_desk_queries() -> int:
        worker.get("/desk/")  # fills the caches
        with no_query_per_row() as queries:
            worker.get("/desk/")
        return len(queries)

    add_voices_and_matters(2)
    count_for_few = count_desk_queries()

    add_voices_and_matters(8)
    assert count_desk_queries() == count_for_few
