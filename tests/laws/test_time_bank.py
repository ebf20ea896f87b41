"""The rules of the time bank: figure, source, and a case on each side.

NOON is on Monday 2 March 2026, and `later` counts from it. The help is a visit of two hours that `world.li` pays to
`world.wang` on 3 March. A `pack` names a city's set of rules.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from functools import partial

import pytest
from django.db import transaction
from django.test import Client
from django.urls import reverse

from mulin.apps.timebank.actions import (
    applications,
    certificates,
    claims,
    helping,
    redemptions,
    rule_sets,
    volunteer_system,
)
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Holder
from mulin.core.dates import start_of_day
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.apps.care.town import build_card_viewer, list_tasks_of_kind
from tests.apps.timebank.test_earning import create_confirmed_help, create_planned_help, list_findings
from tests.browsers import signed_in
from tests.laws.rule import NOT_CHECKED, Rule
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
NOW = later(days=3)


def build_step_check(step: Callable[..., object], refusal: str) -> Callable[[object, World], bool]:
    """Build a check of whether the step is accepted. A refusal whose text lacks `refusal` fails the test."""

    def allows(case: object, world: World) -> bool:
        try:
            with transaction.atomic():
                step(case, world)
        except Refusal as error:
            if refusal not in str(error):
                raise
            return False
        return True

    return allows


def earn_hours(world: World, pack: str = "") -> Holder:
    """Credit the visit on 4 March, under the rules of `pack` if one is named, and return the helper's account."""
    if pack:
        rule_sets.adopt_time_bank_rule_pack(pack=pack, starts_on=date(2026, 3, 3), by=world.clerk, now=NOON)
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    return Holder.objects.get()


def record_help_on(day: date, world: World) -> None:
    """The help was on Tuesday 3 March."""
    help_session = create_planned_help(world)
    helping.record_help_given(
        row=help_session,
        began=help_session.planned_from,
        ended=help_session.planned_until,
        by=world.worker,
        now=start_of_day(day),
    )


def plan_risky_help(insurance: str, world: World) -> None:
    plan = HelpPlan("repairs", world.li, world.wang, later(hours=1), later(hours=2), risky=True, insurance=insurance)
    helping.schedule_help_session(plan=plan, place_path=world.gh.path, by=world.worker, now=NOON)


def redeem_at_age(age: int, world: World, *, pack: str) -> None:
    Person.objects.update(birth_year=NOW.year - age)
    holder = earn_hours(world, pack)
    redemptions.redeem_hours(holder=holder, minutes=60, by=world.worker, now=NOW)


def give_to_grandparent(pack: str, world: World) -> None:
    earn_hours(world, pack)
    application = applications.create_card_application(
        person=world.li, kind="gift", minutes=60, to=world.wang, relation="grandparent", by=world.worker, now=NOW
    )
    applications.approve_card_application(row=application, by=world.colleague, now=NOW)


def help_in_changning(hours: int, world: World) -> None:
    rule_sets.adopt_time_bank_rule_pack(pack="changning", starts_on=date(2026, 3, 3), by=world.clerk, now=NOON)
    claims.approve_help(row=create_confirmed_help(world, hours), by=world.colleague, now=NOW)


def certificate_shows(kind: str, world: World) -> bool:
    if not Holder.objects.exists():  # the rule's two cases share the hours
        earn_hours(world)
    proof = certificates.issue_hours_certificate(person=world.li, year=NOW.year, by=world.worker, now=NOW)
    return kind in Client().get("/hours/proof/", {"number": proof.number}).content.decode()


def is_reported(cutoff_day: date, world: World) -> bool:
    """Mark the hours approved before `cutoff_day` as reported, and return whether nothing is left to report.

    Approved hours must also be entered in the national volunteer system, and the worker has a task until they are. The
    visit's hours were approved on 4 March, so only a later day covers them. `Rule.check` tries the refused case first,
    which leaves them unreported for the accepted one.
    """
    if not Holder.objects.exists():  # the rule's two cases share the hours
        earn_hours(world)
    volunteer_system.mark_hours_reported(before=cutoff_day, by=world.worker, now=NOW)
    return not list_tasks_of_kind(world.worker, "hours.report", NOW)


MEASURES = "志愿服务记录与证明出具办法"
BEIJING = "北京市养老服务时间银行"
NANJING = "南京市养老服务时间银行"
# Each rule begins with its name, the figure as shown, its source and the check.
RULES = [
    Rule(
        "recorded in time",
        "10 个工作日",
        f"{MEASURES}第十一条",
        build_step_check(record_help_on, refusal="工作日"),
        accepted=date(2026, 3, 17),
        refused=date(2026, 3, 18),
    ),
    Rule("kind of service", "服务内容", f"{MEASURES}第十五条", certificate_shows, accepted="上门看望", refused="理发"),
    Rule(
        "insurance",
        "意外伤害保险",
        "志愿服务条例第十七条",
        build_step_check(plan_risky_help, refusal="意外险"),
        accepted="保单 0001",
        refused=" ",
    ),
    Rule(
        "national system",
        "志愿服务信息系统",
        "志愿服务条例第十九条",
        is_reported,
        accepted=date(2026, 3, 5),
        refused=date(2026, 3, 4),
    ),
    Rule(
        "age in Beijing",
        "满 60 岁",
        BEIJING,
        build_step_check(partial(redeem_at_age, pack="beijing"), refusal="60"),
        accepted=60,
        refused=59,
    ),
    Rule(
        "age in Nanjing",
        "满 60 岁",
        NANJING,
        build_step_check(partial(redeem_at_age, pack="nanjing"), refusal="60"),
        accepted=60,
        refused=59,
    ),
    Rule(
        "grandparents",
        "祖父母",
        BEIJING,
        build_step_check(give_to_grandparent, refusal="规则"),
        accepted="beijing",
        refused="nanjing",
    ),
    Rule(
        "a day in Changning",
        "2 小时",
        NOT_CHECKED,
        build_step_check(help_in_changning, refusal="2 小时"),
        accepted=2,
        refused=3,
    ),
]


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_accepts_and_refuses_the_nearest_cases(rule: Rule) -> None:
    rule.check(build_world())


def test_the_rules_page_shows_each_figure_and_source() -> None:
    page = signed_in("office-1", "office", build_world().street).get(reverse("timebank:rules")).content.decode()
    for rule in RULES:
        rule.check_shown(page)

    assert "未核对" in page


def test_a_worker_records_late_help_with_a_reason() -> None:
    world = build_world()
    now = later(days=40)
    help_session = create_planned_help(world)
    late_arguments = {
        "row": help_session,
        "began": help_session.planned_from,
        "ended": help_session.planned_until,
        "late_reason": "条子刚找到",
        "now": now,
    }
    with pytest.raises(Refusal, match="由社工"):
        helping.record_help_given(by=build_card_viewer(world.li), **late_arguments)

    helping.record_help_given(by=world.worker, signed=True, **late_arguments)

    approved_help = claims.approve_help(row=help_session, by=world.colleague, now=now)

    assert approved_help.minutes == 120  # the two hours that were planned
    assert not list_findings()
