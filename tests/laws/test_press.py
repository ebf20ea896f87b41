"""Permits, names and the lines on the front of a printed paper.

NOON is on 2 March 2026, and `later` counts from it. A `Rule` begins with its name, the figure as shown, its source and
the check, which must pass the `accepted` case and fail the `refused` one.
"""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

import pytest
from django.test import Client

from mulin.apps.press.actions import issue_publishing, permits
from mulin.apps.press.models import Permit
from mulin.core.records import tasks
from mulin.core.refusals import Refusal
from tests.apps.press.test_issues import ARTICLE_TEXT, create_issue, lay_out_issue, publish_piece
from tests.apps.press.test_redaction import publish_issue, read_printed_texts
from tests.browsers import signed_in
from tests.laws.rule import NOT_CHECKED, Rule
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
LAW = "《内部资料性出版物管理办法》"
INTERNAL = {
    "kind": "internal",
    "name": "桂花通讯",
    "number": "内资准字第7号",
    "starts_on": date(2026, 3, 1),
    "ends_on": date(2027, 2, 28),
    "printer": "百果印刷厂",
    "readers": "社区工作人员",
    "copies": 80,
}
REGISTERED = {"kind": "registered", "name": "桂花报", "number": "CN 00-0000", "record": "主管单位：街道办事处"}


def try_create_permit(changes: dict[str, Any], world: World) -> bool:
    """Return whether the `INTERNAL` permit, with the changes, could be created."""
    try:
        permits.create_printing_permit(permit=Permit(place=world.gh, **INTERNAL | changes), by=world.clerk, now=NOON)
    except Refusal:
        return False
    return True


def list_due_dates(world: World, task_kind: str) -> list[date]:
    # 320 days on, in January 2027, both the sample and the renewal are open tasks.
    return [task.due for task in tasks.list_open_tasks(world.clerk, now=later(days=320), only=task_kind)]


def is_renewal_in_time(day: date, world: World) -> bool:
    """The permit ends on 28 February 2027."""
    try_create_permit({}, world)
    return day <= list_due_dates(world, "press.permit")[0]


def is_sample_in_time(day: date, world: World) -> bool:
    """The issue is published on 4 March 2026, once for both of the rule's cases."""
    if not Permit.objects.exists():
        try_create_permit({}, world)
        publish_piece(world, "楼道灯亮了")
        publish_issue(world)
    return day <= list_due_dates(world, "press.sample")[0]


RULES = [
    Rule(
        "a permit's term",
        "1 年",
        f"{LAW}第 3、11、21 条",
        try_create_permit,
        accepted={"ends_on": date(2027, 3, 1)},
        refused={"ends_on": date(2027, 3, 2)},
    ),
    Rule(
        "renewal",
        "30 天",
        f"{LAW}第 3、11、21 条",
        is_renewal_in_time,
        accepted=date(2027, 1, 29),
        refused=date(2027, 1, 30),
    ),
    Rule(
        "the name", "××报", f"{LAW}第 14 条", try_create_permit, accepted={"name": "报春花"}, refused={"name": "春花报"}
    ),
    Rule(
        "the sample",
        "10 天",
        f"{LAW}第 18 条",
        is_sample_in_time,
        accepted=date(2026, 3, 14),
        refused=date(2026, 3, 15),
    ),
    Rule(
        "a registered newspaper",
        "国内统一连续出版物号",
        NOT_CHECKED,
        try_create_permit,
        accepted=REGISTERED,
        refused=REGISTERED | {"number": "7"},
    ),
]


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_holds_and_is_shown(rule: Rule) -> None:
    world = build_world()
    rule.check_shown(signed_in("office-1", "office", world.street).get("/desk/newspaper/permits/").text)
    rule.check(world)


@pytest.mark.parametrize(
    ("permit", "lines", "public_status"),
    [
        # Without a permit the paper is a leaflet (宣传资料). It prints its community's name, 桂花新村社区, and 情况.
        (None, ["桂花新村社区情况", "宣传资料"], 200),
        (INTERNAL, ["桂花通讯", "内资准字第7号", "内部资料，免费交流", "社区工作人员", "百果印刷厂", "80份"], 404),
        (REGISTERED, ["桂花报", "CN00-0000", "主管单位"], 200),
    ],
    ids=["leaflet", "internal", "registered"],
)
def test_permit_decides_the_printed_lines_and_who_may_read(
    permit: dict[str, Any] | None, lines: list[str], public_status: int
) -> None:
    world = build_world()
    has_permit = permit is not None
    is_registered = permit == REGISTERED
    if has_permit:
        was_created = try_create_permit(permit, world)
        assert was_created

    publish_piece(world, "楼道灯亮了")
    issue = publish_issue(world)

    # The paper and its large print carry the same lines. Their text is read without blanks, and `lines` has none.
    for text in read_printed_texts(issue):
        missing_lines = [line for line in lines if line not in text]
        assert missing_lines == []
        assert ("第1期" in text) == has_permit
        assert ("桂花报" in text) == is_registered

    # Staff may read every kind; the public may not read an internal paper.
    worker = signed_in("gh-worker", "worker", world.gh)
    for address in ("/newspaper/GH/1/", "/newspaper/GH/1/1.jpg", f"/photo/{issue.outputs.first().file.uuid}/"):
        assert worker.get(address).status_code == 200
        assert Client().get(address).status_code == public_status

    is_listed = "/newspaper/GH/1/" in Client().get("/newspaper/").text
    assert is_listed == (public_status == 200)

    is_in_feed = "楼道灯亮了" in Client().get("/newspaper/feed.atom").text
    assert is_in_feed == (public_status == 200)


def test_publishing_is_refused_with_a_false_newspaper_claim_or_a_lapsed_permit() -> None:
    world = build_world()
    try_create_permit({"ends_on": date(2026, 3, 4)}, world)
    publish_piece(world, "楼道灯亮了", f"本报讯：{ARTICLE_TEXT}")
    issue = lay_out_issue(create_issue(world))

    def publish(now: datetime) -> None:
        issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=now)

    # On 4 March the permit still holds, but an internal paper may not call itself 本报.
    with pytest.raises(Refusal, match="不得自称"):
        publish(now=later(days=2))

    # On 5 March the permit has lapsed.
    with pytest.raises(Refusal, match="出版许可有变动"):
        publish(now=later(days=3))


def test_the_rule_whose_text_was_not_read_has_no_source() -> None:
    page = signed_in("office-1", "office", build_world().street).get("/desk/newspaper/permits/").text
    assert "每期刊载版本记录。<small>尚未与原文核对" in page
