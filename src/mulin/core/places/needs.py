"""The default everyday needs of a new installation, stored as dated rows with their source."""

from __future__ import annotations

from datetime import date
from typing import Any, NamedTuple

from mulin.core.places.models import Need

SINCE = date(2000, 1, 1)
STANDARD = "《城市居住区规划设计标准》GB 50180-2018 附录B（未核对原文）；十类设施由本地选定"
LOCAL = "本地新增"


class DefaultNeed(NamedTuple):
    """An everyday need that a new installation starts with."""

    code: str
    name: str
    name_en: str
    counts: bool = True
    source: str = STANDARD


DEFAULT_NEEDS = (
    DefaultNeed("market", "买菜", "Food shopping"),
    DefaultNeed("pharmacy", "药店", "Pharmacy"),
    DefaultNeed("clinic", "看病", "Clinic"),
    DefaultNeed("canteen", "老年食堂", "Canteen for older people"),
    DefaultNeed("service", "办事窗口", "Service counter"),
    DefaultNeed("kindergarten", "幼儿园", "Kindergarten"),
    DefaultNeed("school", "小学", "Primary school"),
    DefaultNeed("activity", "活动室", "Activity room"),
    DefaultNeed("park", "活动场地", "Park or open ground"),
    DefaultNeed("bus", "公交站", "Bus stop"),
    DefaultNeed("library", "图书室", "Library", counts=False, source=LOCAL),
    DefaultNeed("toilet", "公共厕所", "Public toilet", counts=False),
    DefaultNeed("parcel", "快递点", "Parcel point", counts=False),
    DefaultNeed("repair", "修修补补", "Repairs", counts=False, source=LOCAL),
)


def seed_default_needs(*, using: str, **_more: Any) -> None:
    """Create the default everyday needs after a migration, if there are none."""
    if Need.objects.using(using).exists():
        return
    Need.objects.using(using).bulk_create(
        Need(**need._asdict(), starts_on=SINCE, order=order) for order, need in enumerate(DEFAULT_NEEDS)
    )
