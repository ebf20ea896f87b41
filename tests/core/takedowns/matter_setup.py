"""A matter whose public texts name its reporter."""

from __future__ import annotations

from django.utils import timezone

from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.actions.intake import Speaker
from tests.world import World

NAME = "闻秀菊"
PHONE = "13800001234"


def open_named_matter(world: World, *, title: str = f"四楼的{NAME}反映麻将声", asks_unit: bool = True) -> str:
    """Open a matter from a report that may be quoted, and return its number."""
    now = timezone.now()
    receipt = intake.record_voice(
        by=world.worker,
        now=now,
        words=f"我是{NAME}，楼上那个混蛋半夜打麻将",
        channel="counter",
        place=world.door,
        speaker=Speaker(person=world.wang),
        words_public=True,
    )
    number = receipt.voice.thread.number
    matters.open_matter(
        number=number,
        title=title,
        description=f"{NAME}说夜里睡不着",
        category="shared",
        klass="ordinary",
        ask=world.property if asks_unit else None,
        by=world.worker,
        now=now,
    )
    return number
