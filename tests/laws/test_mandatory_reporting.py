"""What must be reported at once: to whom, where it is said, and the trace it leaves.

A `Rule` begins with its name, the words as shown, its source and the check. Its cases are (kind of report, authority).
"""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from mulin.apps.reporting import actions
from mulin.apps.reporting.models import Report
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.records import tasks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.laws.rule import Rule
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
HELPER = Viewer(ref="login:helper")
SEEN = "胳膊上有伤"


@pytest.fixture
def world() -> World:
    return build_world()


def create_report(world: World, kind: str = "violence", by: Viewer = HELPER, key: str = "") -> Report:
    return actions.create_mandatory_report(
        kind=kind, place=world.gh, name="王桂芳", text=SEEN, by=by, now=NOON, key=key
    )


def is_authority_accepted(case: tuple[str, str], world: World) -> bool:
    kind, authority = case
    try:
        report = create_report(world, kind)
        actions.record_report_to_authority(
            uuid=report.uuid, authority=authority, at=NOON, text="值班的", by=HELPER, now=NOON
        )
    except Refusal:
        return False
    return True


RULES = [
    Rule(
        "a child",
        "公安、民政、教育",
        "《未成年人保护法》第 11 条",
        is_authority_accepted,
        accepted=("child", "education"),
        refused=("child", "street"),
    ),
    Rule(
        "violence",
        "向公安机关报案",
        "《反家庭暴力法》第 14 条",
        is_authority_accepted,
        accepted=("violence", "police"),
        refused=("violence", "civil"),
    ),
    Rule(
        "hardship",
        "向街道办事处报告",
        "《社会救助法》第 39 条",
        is_authority_accepted,
        accepted=("hardship", "street"),
        refused=("hardship", "police"),
    ),
]


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_holds_and_is_shown(rule: Rule, world: World) -> None:
    rule.check(world)
    rule.check_shown(signed_in("gh-worker", "worker", world.gh).get("/must-report/").text)


def test_emergency_warning_stands_above_the_fields(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    pages = {"voice:say": 'href="tel:110"', "diary:diary": "请立即拨打 110", "diary:note_shell": "请立即拨打 110"}
    for name, warning in pages.items():
        page = worker.get(reverse(name)).text
        first_field = re.search('<textarea|name="words"', page)
        assert page.index(warning) < first_field.start(), name


def test_report_is_urgent_until_made_and_cannot_be_dismissed_afterwards(world: World) -> None:
    report = create_report(world, key="twice")
    repeated_report = create_report(world, key="twice")  # the same form, sent again

    assert repeated_report == report

    [task] = tasks.list_open_tasks(world.worker, now=NOON)
    assert (task.kind.urgent, task.due) == (True, to_local_date(NOON))

    with pytest.raises(Refusal, match="不能晚于当前时间"):
        actions.record_report_to_authority(
            uuid=report.uuid, authority="police", at=later(hours=1), text="张警官", by=world.worker, now=NOON
        )

    actions.record_report_to_authority(
        uuid=report.uuid, authority="police", at=NOON, text="张警官", by=world.worker, now=NOON
    )
    assert not tasks.list_open_tasks(world.worker, now=NOON)

    with pytest.raises(Refusal, match="已登记结果"):
        actions.dismiss_mandatory_report(uuid=report.uuid, text="记错了", by=world.colleague, now=NOON)
    assert "张警官" in signed_in("gh-colleague", "worker", world.gh).get(task.url, follow=True).text


@pytest.mark.both_databases
def test_only_a_colleague_can_dismiss_a_report(world: World) -> None:
    report = create_report(world, by=world.worker)
    with pytest.raises(Refusal, match="其他同事"):
        actions.dismiss_mandatory_report(uuid=report.uuid, text="记重了", by=world.worker, now=NOON)
    actions.dismiss_mandatory_report(uuid=report.uuid, text="记重了", by=world.colleague, now=NOON)

    assert not tasks.list_open_tasks(world.worker, now=NOON)


def test_neither_the_household_nor_the_public_learns_what_was_noted(world: World) -> None:
    report = create_report(world)
    Person.objects.filter(pk=world.li.pk).update(household=world.wang.household)

    housemate_on_staff = replace(world.worker, person=str(world.li.uuid))
    for viewer in (ANONYMOUS, world.stranger, world.unit, housemate_on_staff):
        assert not gate.has_permission(viewer, "read", report)

    [line] = personal_data.find_personal_data_store("statutory").lines(world.wang)
    assert SEEN not in line.text
    assert not Entry.objects.exists()
