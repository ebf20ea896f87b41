"""The tasks of 待办 (the to-do page): piles, their list, and who has each.

A pile is the tasks of one kind, folded into one row. A listed task's `hand` is its `Assignee`. `later()` is noon on
2 March 2026, or so many hours or days after it.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from typing import cast

import pytest
from django.core.cache import cache
from django.db.models import Q

from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.models import Matter
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.access.task_assignment import Assignee
from mulin.core.dates import start_of_day
from mulin.core.gate import SYSTEM
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct_recipients
from mulin.core.places.models import Place
from mulin.core.records import tasks
from tests.apps.surveys import surveys
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import NOON, build_world, later

pytestmark = pytest.mark.django_db


def test_a_pile_shows_its_earliest_task_and_leads_to_the_rest() -> None:
    world = build_world()
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    for day, what in ((6, "刷墙"), (4, "换<灯>"), (5, "修扶手")):
        unit_actions.make_commitment(
            number=number, what=what, due=date(2026, 3, day), by=world.unit, now=later(hours=2)
        )

    worker = signed_in("gh-worker", "worker", world.gh)
    pile_url = "/desk/tasks/?kind=voice.promise_due"
    desk_page = worker.get("/desk/").text

    assert desk_page.index(pile_url) < desk_page.index("3 项") < desk_page.index("换&lt;灯&gt;")
    assert "刷墙" not in desk_page

    pile_page = worker.get(pile_url).text
    assert pile_page.index("换&lt;灯&gt;") < pile_page.index("修扶手") < pile_page.index("刷墙")

    worker_elsewhere = signed_in("yx-worker", "worker", world.yx)
    assert "没有符合条件的记录" in worker_elsewhere.get(pile_url).text


def test_a_task_names_its_community_in_english() -> None:
    world = build_world()
    Place.objects.filter(pk=world.gh.pk).update(name_en="Osmanthus")
    cache.clear()
    secretary = signed_in("gh-colleague", "secretary", world.gh)

    assert f"：{world.gh.name}</a>" in secretary.get("/desk/tasks/").text

    secretary.cookies["language"] = "en"
    assert ": Osmanthus</a>" in secretary.get("/desk/tasks/").text


def test_news_to_pass_on_is_one_task_until_it_is_told() -> None:
    world = build_world()
    addressees = [direct_recipients.build_person_addressee(person) for person in (world.wang, world.li)]
    notifications.queue_notifications(
        app=direct_recipients.APP, about="GH-1", text="明天开会。", drafts=addressees, now=later()
    )

    def list_due_days() -> list[date]:
        return [task.due for task in tasks.list_open_tasks(world.worker, now=later()) if task.url == "/desk/told/"]

    assert list_due_days() == [date(2026, 3, 3)]  # a call is due on the day after the news

    numbers = [addressee.number for addressee in addressees]
    notifications.record_contact_attempt(numbers=numbers, reached=True, by=world.worker, now=later())
    assert list_due_days() == []


def test_a_survey_whose_time_is_over_asks_for_its_results() -> None:
    world = build_world()
    surveys.create_households(6)
    survey = surveys.open_street_survey(world, total=4)
    last_day = start_of_day(survey.closes_on)

    def list_task_keys(now) -> set[str]:
        return {task.key for task in tasks.list_open_tasks(world.clerk, now=now)}

    assert survey.thread.number not in list_task_keys(last_day)
    assert survey.thread.number in list_task_keys(last_day + timedelta(days=1))


def test_a_task_names_who_worked_on_it_until_a_colleague_takes_it() -> None:
    world = build_world()
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    unit_actions.make_commitment(number=number, what="刷墙", due=date(2026, 3, 6), by=world.unit, now=later(hours=2))
    worker = signed_in("gh-worker", "worker", world.gh)
    caller = signed_in("callback", "callback", world.street)
    clerk = signed_in("office-1", "office", world.street)
    task = f"voice.promise_due {number}"

    def read_assignee() -> Assignee:
        (item,) = worker.get("/desk/tasks/?kind=voice.promise_due").context["page"]
        return cast("Assignee", item.hand)

    assert read_assignee() == Assignee(world.worker.name, worked=True)

    response = clerk.post("/desk/tasks/", {"take": task, "back": "today"})
    clerk_name = response.wsgi_request.viewer.name
    assert f"</i>{clerk_name}</span>" in worker.get("/desk/?view=all").text

    # The worker cannot give up the clerk's task, and the caller cannot take it.
    worker.post("/desk/tasks/", {"leave": task})
    refused = caller.post("/desk/tasks/", {"take": task}, follow=True)
    assert "无法认领" in refused.text
    assert "无法取消认领" in caller.post("/desk/tasks/", {"leave": task}, follow=True).text
    assert read_assignee() == Assignee(clerk_name, taken=True)

    worker.post("/desk/tasks/", {"take": task})
    assert read_assignee() == Assignee(world.worker.name, taken=True, is_viewer=True)

    worker.post("/desk/tasks/", {"leave": task})
    assert not read_assignee().taken


def test_the_head_of_its_community_answers_for_a_task_nobody_touched() -> None:
    world = build_world()
    notifications.queue_notifications(
        app=direct_recipients.APP,
        about="",
        text="明天开会。",
        drafts=[direct_recipients.build_person_addressee(world.wang)],
        now=later(),
    )
    office = signed_in("office-1", "office", world.street)
    for name, place in (("yx-worker", world.yx), ("gh-colleague", world.gh)):
        grant_role(Login.objects.get(username=name), role="secretary", place=place, by=SYSTEM, now=NOON)

    head_name = world.colleague.name
    worker = signed_in("gh-worker", "worker", world.gh)
    # `supervised` says that the assignee works at a lower level than the viewer, as the head does for the office.
    for browser, supervised in ((office, True), (worker, False)):
        (item,) = browser.get("/desk/tasks/?kind=notifications.tell").context["page"]
        assert item.hand == Assignee(head_name, head=True, supervised=supervised)

    assert f"{head_name}负责" in office.get("/desk/tasks/").text


def test_task_type_with_the_deprecated_sign_is_still_listed() -> None:
    world = build_world()
    (judgement,) = (kind for kind in tasks.list_task_types() if kind.name == "voice.judgement")
    # Apps written for version 0.2.0 still pass a `Sign`. It now only warns, and ignores its arguments.
    with pytest.deprecated_call():
        kind = replace(judgement, rows=lambda _viewer, _now: Matter.objects.all(), sign=tasks.Sign(Matter, Q()))
    with tasks._KINDS.override({kind.name: kind}, clear=True):
        number = record_sample_voice(world).voice.thread.number
        open_sample_matter(world, number)
        assert [task.key for task in tasks.list_open_tasks(world.worker, now=later())] == [number]


def test_a_conflict_of_interest_withholds_a_task_even_if_its_type_rewrites_the_key() -> None:
    world = build_world()
    open_sample_matter(world, record_sample_voice(world).voice.thread.number)
    (judgement,) = (kind for kind in tasks.list_task_types() if kind.name == "voice.judgement")

    def rewrite_key(task: tasks.Task, _today: date) -> tasks.Task:
        return replace(task, key="rewritten")

    # The task type and the conflict both identify a matter by this column. Compared with the rewritten key instead,
    # the conflict would match nothing, and the worker would get a task in their own case.
    key_column = "pk"
    kind = replace(judgement, rows=lambda _viewer, _now: Matter.objects.all(), key=key_column, refine=rewrite_key)
    conflict_in_every_matter = tasks.Recusal(kind.verb, rows=lambda _viewer: Matter.objects.all(), key=key_column)

    with tasks._KINDS.override({kind.name: kind}, clear=True):
        (task,) = tasks.list_open_tasks(world.worker, now=later())
        assert tasks.find_listed_tasks([(world.worker, task)], now=later()) == [(world.worker, task)]

        with tasks._recusals.override({"party": conflict_in_every_matter}):
            assert tasks.list_open_tasks(world.worker, now=later()) == []
            assert tasks.find_listed_tasks([(world.worker, task)], now=later()) == []


def test_today_sends_as_many_queries_for_nine_tasks_as_for_one() -> None:
    world = build_world()
    worker = signed_in("gh-worker", "worker", world.gh)
    counts = []
    for added_count in (1, 8):
        for _ in range(added_count):
            number = record_sample_voice(world).voice.thread.number
            open_sample_matter(world, number)
            unit_actions.make_commitment(
                number=number, what="刷墙", due=date(2026, 3, 6), by=world.unit, now=later(hours=2)
            )

        worker.get("/desk/tasks/")
        with no_query_per_row() as queries:
            page = worker.get("/desk/tasks/").text

        counts.append((page.count("刷墙"), len(queries)))

    (mentions_of_one, queries_for_one), (mentions_of_nine, queries_for_nine) = counts
    assert mentions_of_nine == 9 * mentions_of_one
    assert queries_for_nine == queries_for_one
