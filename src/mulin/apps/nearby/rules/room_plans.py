"""The kinds of room a community centre may have, their expected use, and the question of a room plan."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Any

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.core.refusals import require

SLOTS: tuple[str | Promise, ...] = (_("工作日上午"), _("工作日下午"), _("工作日晚上"), _("周末"))
USABLE_AREA_PERCENT = 70  # the share of the floor that is rooms; the rest is corridors, stairs and toilets
LEAST_M2 = 100
MOST_M2 = 30_000
MOST_PEOPLE = 1_000_000
LEFT_OUT = 0
MAY = 1
WANTED = 2
FIRST = 3
PRIORITY_LABELS: dict[int, str | Promise] = {
    FIRST: _("优先设置"),
    WANTED: _("希望设置"),
    MAY: _("可以设置"),
    LEFT_OUT: _("不设置"),
}


@dataclass(frozen=True)
class RoomType:
    """A kind of room, with its size limits and expected attendance.

    Kinds with the same `share` take turns in one space. `ages`: how many of 1,000 people in each group of
    `rules.ages` (the last: age unknown) would come at the best time. `when`: the percentage of them that
    comes in each time slot.
    """

    name: str | Promise
    share: str
    least_m2: int
    most_m2: int
    dm2_per_person: int
    ages: tuple[int, int, int, int, int, int]
    when: tuple[int, int, int, int]


SHARES: dict[str, str | Promise] = {
    "hall": _("大厅"),
    "class": _("教室"),
    "quiet": _("安静活动室"),
    "health": _("医疗康复"),
    "counter": _("办事窗口"),
    "care": _("老年照护"),
    "little": _("儿童照护"),
}
# Local defaults, to be replaced by what a survey of the residents says.
# Columns: name, shared space, least and most m², dm² per person, visitors by age group, percentages by time slot.
ROOMS: dict[str, RoomType] = {
    "reading": RoomType(_("阅览室"), "quiet", 60, 600, 25, (15, 90, 18, 60, 24, 24), (60, 80, 50, 100)),
    "painting": RoomType(_("书画室"), "quiet", 40, 200, 30, (0, 24, 6, 36, 12, 9), (80, 100, 30, 60)),
    "course": RoomType(_("课堂"), "class", 50, 400, 18, (0, 0, 18, 75, 24, 24), (80, 100, 70, 40)),
    "pupils": RoomType(_("课后托管"), "class", 50, 400, 25, (0, 270, 0, 0, 0, 0), (0, 100, 40, 50)),
    "dancing": RoomType(_("唱歌跳舞"), "hall", 80, 600, 30, (0, 12, 15, 105, 12, 18), (100, 40, 100, 60)),
    "canteen": RoomType(_("老年食堂"), "hall", 80, 500, 15, (0, 0, 0, 90, 210, 24), (100, 0, 50, 80)),
    "clinic": RoomType(_("卫生站"), "health", 80, 400, 60, (24, 9, 9, 24, 45, 12), (100, 70, 0, 40)),
    "recovery": RoomType(_("康复锻炼"), "health", 60, 300, 50, (0, 0, 3, 18, 36, 6), (100, 100, 0, 30)),
    "insurance": RoomType(_("社保和证件窗口"), "counter", 40, 300, 50, (0, 0, 9, 12, 6, 6), (100, 80, 0, 30)),
    "household": RoomType(_("家政和修理"), "counter", 20, 120, 50, (0, 0, 6, 6, 6, 3), (100, 80, 30, 60)),
    "day_care": RoomType(_("老年人日间照料"), "care", 100, 600, 60, (0, 0, 0, 6, 90, 3), (100, 100, 0, 30)),
    "nursery": RoomType(_("婴幼儿托育"), "little", 60, 300, 50, (180, 0, 0, 0, 0, 0), (100, 100, 0, 20)),
}


@dataclass(frozen=True)
class RoomPlanQuestion:
    """The input of a room plan: floor area, position (degrees in e7), walking pace and each room's priority.

    `people`: how many really live there, where the register does not hold everybody; 0 takes the register's count.
    """

    area_m2: int
    at: tuple[int, int]
    wishes: tuple[tuple[str, int], ...]
    pace: str = "old"
    people: int = 0
    source: str = ""  # the survey or meeting that the wishes come from

    def to_dict(self) -> dict[str, Any]:
        """Return the room plan's input as the dictionary stored in the register."""
        return {**asdict(self), "at": list(self.at), "wishes": dict(self.wishes)}


def parse_room_plan_input(stored: dict[str, Any]) -> RoomPlanQuestion:
    """Build the input of a community centre's room plan from its stored dictionary.

    >>> asked = RoomPlanQuestion(5000, (1200000000, 300000000), (("reading", FIRST),))
    >>> parse_room_plan_input(asked.to_dict()) == asked
    True
    """
    lon, lat = stored["at"]
    wishes = tuple(stored["wishes"].items())
    return RoomPlanQuestion(**{**stored, "at": (lon, lat), "wishes": wishes})


def require_valid_room_plan_input(question: RoomPlanQuestion) -> None:
    """Refuse a room plan's input with an impossible area or population, or without any room."""
    require(LEAST_M2 <= question.area_m2 <= MOST_M2, _("面积应在 100 至 30000 平方米之间。"))
    require(0 <= question.people <= MOST_PEOPLE, _("实有人口不能超过 100 万。"))
    require(any(priority for code, priority in question.wishes if code in ROOMS), _("请至少选择一种功能室。"))
