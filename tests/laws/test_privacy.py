"""The privacy notice, the rules for children, and the sheets that are kept.

A `Rule` begins with its name, the figure as shown, its source and a function that tries a case. `check` asserts that
the function returns false for the `refused` case and then true for the `accepted` one. `check_shown` asserts that a
page has the figure and the source.

NOON is on 2 March 2026. `world.worker` ("gh-worker") works in the residents' community, `world.stranger` in another
one, and `world.clerk` ("office-1") in the sub-district office.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import Any

import pytest
from django.test import Client

from mulin.apps.privacy import actions
from mulin.apps.privacy.models import Sheet
from mulin.apps.privacy.purposes import PURPOSES
from mulin.apps.privacy.rules import QUESTIONS
from mulin.core.access.actions import log_access
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.actions import data_requests, record_consent
from mulin.core.people.models import Person
from mulin.core.records import retention
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.laws.rule import Rule
from tests.laws.test_retention import may_set
from tests.open_tasks import list_tasks_starting_with
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
DECEMBER = start_of_day(date(2026, 12, 1))


@pytest.fixture
def world() -> World:
    """The test street, in which `li` is a child."""
    new_world = build_world()
    Person.objects.filter(pk=new_world.li.pk).update(birth_year=2018)
    return new_world


def create_sheet(kind: str, by: Viewer, year: int = 2026, **more: Any) -> Sheet:
    answers = dict.fromkeys(QUESTIONS[kind], "查过了")
    return actions.create_compliance_sheet(
        kind=kind, subject="结对帮扶", year=year, answers=answers, by=by, now=NOON, **more
    )


def approve_sheet(sheet: Sheet, world: World, ref: str = "login:head") -> None:
    actions.approve_or_return_compliance_sheet(
        uuid=sheet.uuid, approved=True, note="", by=replace(world.clerk, ref=ref), now=NOON
    )


def list_task_kinds(viewer: Viewer) -> list[str]:
    return [task.kind.name for task in list_tasks_starting_with(("privacy", "people"), viewer, now=DECEMBER)]


def may_consent_alone(born: int, world: World) -> bool:
    world.li.birth_year = born
    world.li.save()
    try:
        record_consent(person=world.li, purpose="care", wording="同意", by=world.worker, now=NOON)
    except Refusal:
        return False
    return True


def settles_audit_task(year: int, world: World) -> bool:
    create_sheet("audit", world.clerk, year)
    return "privacy.audit" not in list_task_kinds(world.clerk)


def passes_the_audit(approval_year: int, world: World) -> bool:
    """Approve the worker's access for one year, let her read a child's data in 2026, and audit 2026.

    An audit's `facts` name everybody who read a child's data without an approval for the audited year, so the worker
    passes if her name is absent.
    """
    approve_sheet(create_sheet("access", world.clerk, year=approval_year, staff=[world.worker.ref]), world)
    with log_access(subjects=[world.li.uuid], field="care", purpose="走访", by=world.worker, now=later(days=1)):
        pass
    audit = create_sheet("audit", world.clerk, year=2026)
    return "gh-worker" not in audit.facts


RULES = [
    Rule(
        "a guardian agrees",
        "未满 14 周岁",
        "《个人信息保护法》第 31 条",
        may_consent_alone,
        # Only the year of birth is known, and somebody born in 2012 may still be 13 on any day of 2026.
        accepted=2011,
        refused=2012,
    ),
    Rule(
        "assessments are kept",
        "至少保存 3 年",
        "《个人信息保护法》第 55、56 条",
        lambda days, _world: may_set("privacy.sheets", days),
        accepted=1096,  # days: three years, one of which may have a leap day
        refused=1095,
    ),
    Rule(
        "access is approved",
        "须经审批",
        "《未成年人网络保护条例》第 36 条",
        passes_the_audit,
        accepted=2026,
        refused=2025,
    ),
    Rule(
        "audited yearly",
        "每年审计一次",
        "《未成年人网络保护条例》第 37 条",
        settles_audit_task,
        accepted=2026,
        refused=2025,
    ),
]


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_holds_and_is_shown(rule: Rule, world: World) -> None:
    rule.check(world)
    office = signed_in("office-1", "office", world.street)
    rule.check_shown(office.get("/privacy/").text + office.get("/desk/privacy/").text)


def test_everything_that_is_held_has_a_purpose() -> None:
    store_names = {store.name for store in personal_data.list_personal_data_stores()}
    assert store_names == PURPOSES.keys(), "add it to apps/privacy/purposes.py"


def test_the_notice_shows_the_handler_every_store_and_a_local_retention_period(world: World) -> None:
    was_set = may_set("voice.mistakes", days=77)
    assert was_set

    fields = {"name": "百果街道办事处", "address": "桂花弄 8 号", "contact": "党政办"}
    signed_in("office-1", "office", world.street).post("/desk/privacy/", fields)
    page = Client().get("/privacy/").text
    stores = personal_data.list_personal_data_stores()
    titles = [source.title for source in (*stores, *retention.list_data_categories())]

    for text in ("77 天", *fields.values(), *titles):
        assert str(text) in page


@pytest.mark.both_databases
def test_neither_its_author_nor_somebody_on_it_approves_a_sheet(world: World) -> None:
    sheet = create_sheet("access", world.clerk, staff=["login:named"])
    for ref in (world.clerk.ref, "login:named"):
        with pytest.raises(Refusal, match="不能审批"):
            approve_sheet(sheet, world, ref)


def test_a_written_audit_is_a_task_to_approve_and_then_a_task_to_file(world: World) -> None:
    """The task "privacy.sheet" stands for whichever step a sheet is waiting for."""
    sheet = create_sheet("audit", world.clerk)
    head = replace(world.clerk, ref="login:head")

    # The audit waits for approval, which its author, the clerk, may not give.
    assert list_task_kinds(world.clerk) == []
    assert list_task_kinds(head) == ["privacy.sheet"]

    # Once approved, it waits to be filed with the authority, which the clerk may do.
    approve_sheet(sheet, world)
    assert list_task_kinds(world.clerk) == ["privacy.sheet"]

    actions.record_audit_filing(uuid=sheet.uuid, authority="区网信办", on=to_local_date(NOON), by=world.clerk, now=NOON)
    assert list_task_kinds(world.clerk) == []


def test_a_request_waits_for_those_who_can_answer_it(world: World) -> None:
    copy_request, _erasure_request = [
        data_requests.create_data_request(person=world.wang, kind=kind, proof="known", by=world.worker, now=NOON)
        for kind in ("copy", "erasure")
    ]

    # A request for a copy is a task for the community's worker and for the office. Only the office may erase.
    assert list_task_kinds(world.stranger).count("people.request") == 0
    assert list_task_kinds(world.worker).count("people.request") == 1
    assert list_task_kinds(world.clerk).count("people.request") == 2

    data_requests.refuse_data_request(request=copy_request, reason="本人不要了", by=world.clerk, now=NOON)
    assert list_task_kinds(world.worker) == []
