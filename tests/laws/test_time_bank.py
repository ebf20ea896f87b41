"""The rules of the time bank: figure, source, and a case on each side.

Every test starts at NOON on Monday 2 March 2026. Li visits Wang on 3 March, and earns the hours of that visit.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from functools import partial
from typing import Any

import pytest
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
from mulin.apps.timebank.models import Help, Holder
from mulin.core.dates import start_of_day
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.apps.care.town import build_card_viewer, list_tasks_of_kind
from tests.apps.timebank.test_earning import create_confirmed_help, create_planned_help, list_findings
from tests.browsers import signed_in
from tests.laws.rule import NOT_CHECKED, Rule
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
MARCH_4 = later(days=2)
MARCH_5 = later(days=3)


def is_accepted(step: Callable[[], object], *, expected_refusal: str) -> bool:
    """Take a step and return whether it was accepted. A refusal without the expected words fails the test."""
    try:
        step()
    except Refusal as refusal:
        if expected_refusal not in str(refusal):
            raise
        return False
    return True


def adopt_rules_of(city: str, world: World) -> None:
    rule_sets.adopt_time_bank_rule_pack(pack=city, starts_on=date(2026, 3, 3), by=world.clerk, now=NOON)


def credit_visit_on_march_4(world: World) -> None:
    visit = create_confirmed_help(world, hours=2)
    claims.approve_help(row=visit, by=world.colleague, now=MARCH_4)


def record_as_planned(visit: Help, **arguments: Any) -> None:
    helping.record_help_given(row=visit, began=visit.planned_from, ended=visit.planned_until, **arguments)


def can_record_visit_on(day: date, world: World) -> bool:
    visit = create_planned_help(world)

    record = partial(record_as_planned, visit, by=world.worker, now=start_of_day(day))
    return is_accepted(record, expected_refusal="工作日")


def does_certificate_name(service: str, world: World) -> bool:
    credit_visit_on_march_4(world)
    certificate = certificates.issue_hours_certificate(person=world.li, year=2026, by=world.worker, now=MARCH_5)

    page = Client().get("/hours/proof/", {"number": certificate.number}).content.decode()
    return service in page


def can_plan_risky_help_with(insurance: str, world: World) -> bool:
    plan = HelpPlan("repairs", world.li, world.wang, later(hours=1), later(hours=2), risky=True, insurance=insurance)

    schedule = partial(helping.schedule_help_session, plan=plan, place_path=world.gh.path, by=world.worker, now=NOON)
    return is_accepted(schedule, expected_refusal="意外险")


def is_reporting_done_with_hours_before(day: date, world: World) -> bool:
    """A worker has a task until all credited hours are reported to the national volunteer system."""
    credit_visit_on_march_4(world)
    volunteer_system.mark_hours_reported(before=day, by=world.worker, now=MARCH_5)

    reporting_tasks = list_tasks_of_kind(world.worker, "hours.report", MARCH_5)
    return not reporting_tasks


def can_spend_hours_at(age: int, world: World, *, city: str) -> bool:
    Person.objects.update(birth_year=2026 - age)
    adopt_rules_of(city, world)
    credit_visit_on_march_4(world)
    account_holder = Holder.objects.get()

    spend = partial(redemptions.redeem_hours, holder=account_holder, minutes=60, by=world.worker, now=MARCH_5)
    return is_accepted(spend, expected_refusal="60")


def can_give_hours_to_grandparent_in(city: str, world: World) -> bool:
    adopt_rules_of(city, world)
    credit_visit_on_march_4(world)

    def apply_and_approve() -> None:
        application = applications.create_card_application(
            person=world.li,
            kind="gift",
            minutes=60,
            to=world.wang,
            relation="grandparent",
            by=world.worker,
            now=MARCH_5,
        )
        applications.approve_card_application(row=application, by=world.colleague, now=MARCH_5)

    return is_accepted(apply_and_approve, expected_refusal="规则")


def can_earn_in_one_day_in_changning(hours: int, world: World) -> bool:
    adopt_rules_of("changning", world)

    def visit_and_credit() -> None:
        visit = create_confirmed_help(world, hours=hours)
        claims.approve_help(row=visit, by=world.colleague, now=MARCH_5)

    return is_accepted(visit_and_credit, expected_refusal="2 小时")


RULES = [
    Rule(
        name="recorded in time",
        figure="10 个工作日",
        source="志愿服务记录与证明出具办法第十一条",
        allows=can_record_visit_on,
        accepted=date(2026, 3, 17),
        refused=date(2026, 3, 18),
    ),
    Rule(
        name="kind of service",
        figure="服务内容",
        source="志愿服务记录与证明出具办法第十五条",
        allows=does_certificate_name,
        accepted="上门看望",
        refused="理发",
    ),
    Rule(
        name="insurance",
        figure="意外伤害保险",
        source="志愿服务条例第十七条",
        allows=can_plan_risky_help_with,
        accepted="保单 0001",
        refused=" ",
    ),
    Rule(
        name="national system",
        figure="志愿服务信息系统",
        source="志愿服务条例第十九条",
        allows=is_reporting_done_with_hours_before,
        accepted=date(2026, 3, 5),
        refused=date(2026, 3, 4),
    ),
    Rule(
        name="age in Beijing",
        figure="满 60 岁",
        source="北京市养老服务时间银行",
        allows=partial(can_spend_hours_at, city="beijing"),
        accepted=60,
        refused=59,
    ),
    Rule(
        name="age in Nanjing",
        figure="满 60 岁",
        source="南京市养老服务时间银行",
        allows=partial(can_spend_hours_at, city="nanjing"),
        accepted=60,
        refused=59,
    ),
    Rule(
        name="grandparents",
        figure="祖父母",
        source="北京市养老服务时间银行",
        allows=can_give_hours_to_grandparent_in,
        accepted="beijing",
        refused="nanjing",
    ),
    Rule(
        name="a day in Changning",
        figure="2 小时",
        source=NOT_CHECKED,
        allows=can_earn_in_one_day_in_changning,
        accepted=2,
        refused=3,
    ),
]


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_accepts_the_nearest_lawful_case(rule: Rule) -> None:
    assert rule.allows(rule.accepted, build_world())


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_refuses_the_nearest_unlawful_case(rule: Rule) -> None:
    assert not rule.allows(rule.refused, build_world())


def test_the_rules_page_shows_each_figure_and_source() -> None:
    page = signed_in("office-1", "office", build_world().street).get(reverse("timebank:rules")).content.decode()
    for rule in RULES:
        rule.check_shown(page)

    assert "未核对" in page


def test_a_worker_records_late_help_with_a_reason() -> None:
    world = build_world()
    visit = create_planned_help(world, hours=2)
    weeks_later = later(days=40)
    record_late = partial(record_as_planned, visit, late_reason="条子刚找到", now=weeks_later)

    with pytest.raises(Refusal, match="由社工"):
        record_late(by=build_card_viewer(world.li))

    record_late(by=world.worker, signed=True)
    credited_visit = claims.approve_help(row=visit, by=world.colleague, now=weeks_later)

    assert credited_visit.minutes == 120
    ledger_faults = list_findings()
    assert not ledger_faults
