"""Two demo briefs: an answered one by a people's deputy, and an unanswered one by the sub-district office."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from mulin.apps.reports.actions import brief
from mulin.apps.reports.actions.brief import BriefText
from mulin.apps.voice.models import Matter
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.demo.context import DemoContext
from mulin.demo.schedule import get_demo_datetime
from mulin.demo.staff import DEPUTY

MAX_MATTERS = 8
LIGHTS = BriefText(
    "老旧小区的公共设施，请列入明年的改造",
    "区住房和建设局",
    "楼道灯、门禁、长椅、扶手，同一类事一年里说了又说，修一次坏一次。请把几个没有维修资金的老小区列入明年的改造，"
    "先办天黑以后最不安全的几处。",
)
STREETS = BriefText(
    "停车和过街，请区里统一排一排",
    "区交通运输局",
    "车没处停，老人孩子过不了街，几个社区都有人说，社区和物业自己排不下来。"
    "请定一家牵头，说明哪个路口、哪年、办到哪一步。",
)
ABOUT = {LIGHTS: "shared", STREETS: "parking"}  # the category of the matters that each brief cites
ANSWER = "来件收到。其中三个小区已经列入明年的改造计划，四月前公布方案，请街道组织居民看图纸；其余的排在后年。"


def _publish_demo_briefing(stage: DemoContext, brief_text: BriefText, by: Viewer, now: datetime) -> str:
    """Publish a briefing on a category's most reported matters; return its number, or "" if there are none."""
    most_reported = Matter.objects.filter(category=ABOUT[brief_text]).order_by("-voice_count", "thread__number")
    matters = list(most_reported.values_list("thread__number", flat=True)[:MAX_MATTERS])
    if not matters:
        return ""

    number = brief.create_brief(asking=brief_text, place=stage.places.street, by=by, now=now).thread.number
    brief.add_matters_to_brief(number=number, matters=matters, by=by)
    brief.publish_brief(number=number, by=by, now=now)
    stage.action_count += 3  # the count of actions run
    return number


def seed_briefings_on_matters(stage: DemoContext) -> Iterator[datetime]:
    """Seed a deputy's briefing on residents' matters, its answer four weeks later, and a recent office one.

    As a timeline, it yields the moment of its next step and is resumed when the demo's clock gets there.
    """
    deputy = stage.staff.viewers[DEPUTY]
    now = get_demo_datetime(day=290, hour=10)
    yield now
    number = _publish_demo_briefing(stage, LIGHTS, deputy, now)
    if number:
        now = get_demo_datetime(day=318, hour=10, minute=40)
        yield now
        brief.record_brief_answer(number=number, text=ANSWER, on=to_local_date(now), by=deputy, now=now)
        stage.action_count += 1

    now = get_demo_datetime(day=355, hour=10, minute=30)
    yield now
    _publish_demo_briefing(stage, STREETS, stage.staff.get_office_member(turn=0), now)
