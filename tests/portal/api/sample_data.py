"""A few matters, a voice that waits, and a meeting that is called."""

from __future__ import annotations

from datetime import timedelta

from django.utils import timezone

from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.dates import to_local_date
from tests.world import World

WORDS = "只有社区能看的原话甲乙丙"
NAME = "王桂芳"
PHONE = "00000001001"


def create_matter(world: World, title: str, *, category: str = "shared") -> str:
    """A matter from a resident's words, promised by a unit."""
    now = timezone.now()
    speaker = Speaker(person=world.wang)
    slip = intake.record_voice(
        by=world.worker, now=now, words=f"{WORDS} {title}", channel="counter", place=world.door, speaker=speaker
    )
    number = slip.voice.thread.number
    matters.open_matter(
        number=number,
        title=title,
        description="看得见",
        category=category,
        klass="ordinary",
        ask=world.property,
        by=world.worker,
        now=now,
    )
    unit_actions.make_commitment(
        number=number, what="修好", due=to_local_date(now) + timedelta(days=2), by=world.unit, now=now
    )
    return number


def create_sample_matters(world: World) -> list[str]:
    """Create three matters and a waiting voice, and return the numbers of the matters."""
    numbers = [
        create_matter(world, "=1+1 楼道灯"),
        create_matter(world, '路灯，"一排"不亮'),
        create_matter(world, "河边的树", category="green"),
    ]
    intake.record_voice(by=world.worker, now=timezone.now(), words=WORDS, channel="counter", place=world.door)
    return numbers
