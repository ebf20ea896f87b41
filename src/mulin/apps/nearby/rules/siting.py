"""The question of a siting study, its wording, and the states of a study."""

from __future__ import annotations

from dataclasses import asdict, dataclass, fields, replace
from typing import Any

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.nearby.rules.ages import AGE_GROUPS, FIRST_OLD_AGE_GROUP, UNKNOWN_AGE_GROUP
from mulin.apps.nearby.rules.paces import PACES
from mulin.core.refusals import require

STEPS = "steps"
FAR = "far"
WITHIN = "within"
OBJECTIVES: dict[str, str | Promise] = {
    STEPS: _("总步行距离最短"),
    WITHIN: _("步行十分钟覆盖人数最多"),
    FAR: _("最远居民的步行距离最短"),
}
TARGET_GROUPS: dict[str, tuple[str | Promise, tuple[int, ...]]] = {  # the groups of `rules.ages` that are counted
    "all": (_("所有人"), tuple(range(UNKNOWN_AGE_GROUP + 1))),
    "old": (_("60 岁以上"), tuple(range(FIRST_OLD_AGE_GROUP, UNKNOWN_AGE_GROUP))),
    **{f"age{number}": (name, (number,)) for number, (_youngest, name) in enumerate(AGE_GROUPS)},
}
MAX_NEW_SITES = 5
# A study for fewer people is not published, and a community with fewer is left off the public page.
MIN_PEOPLE_TO_PUBLISH = 10

# The kinds of study: where to put a facility, and which rooms a centre gets (`rules.room_plans`).
SITING = "siting"
ROOMS = "rooms"
ASKED = "asked"
FOUND = "found"
SHOWN = "shown"
STATES: dict[str, str | Promise] = {ASKED: _("测算中"), FOUND: _("待公开"), SHOWN: _("已公开")}
_PREVIOUS_STATE = {ASKED: "", FOUND: ASKED, SHOWN: FOUND}


@dataclass(frozen=True)
class SitingQuestion:
    """The input of a siting study: the need, the number of sites, the target group and the constraints.

    A site is the path of a building, or a map point as `longitude,latitude` in e7. `inside`: the
    communities a site may lie in, empty for the whole place. `only`: these points and no others.
    `gone`: the UUIDs of facilities that move away.
    """

    need: str
    count: int = 1
    who: str = "all"
    pace: str = "old"
    aim: str = STEPS
    inside: tuple[str, ...] = ()
    only: tuple[str, ...] = ()
    must: tuple[str, ...] = ()
    never: tuple[str, ...] = ()
    gone: tuple[str, ...] = ()

    def to_dict(self) -> dict[str, Any]:
        """Return the siting study's input as the dictionary stored in the register."""
        return {name: list(value) if isinstance(value, tuple) else value for name, value in asdict(self).items()}


def parse_siting_study_input(stored: dict[str, Any]) -> SitingQuestion:
    """Build the input of a facility siting study from its stored dictionary.

    >>> asked = SitingQuestion("canteen", must=("BG/GH/3/",))
    >>> parse_siting_study_input(asked.to_dict()) == asked
    True
    """
    names = {field.name for field in fields(SitingQuestion)}
    values: dict[str, Any] = {
        name: tuple(value) if isinstance(value, list) else value for name, value in stored.items() if name in names
    }
    return SitingQuestion(**values)


def require_valid_siting_study_input(question: SitingQuestion) -> None:
    """Refuse a siting study's input with unknown options or contradictory constraints."""
    require(
        question.aim in OBJECTIVES and question.who in TARGET_GROUPS and question.pace in PACES,
        _("请选择服务对象、步速和优化目标。"),
    )
    require(1 <= question.count <= MAX_NEW_SITES, _("每次可测算 1 至 5 处。"))

    require(len(question.must) <= question.count, _("指定位置的数量不能多于新增设施的数量。"))
    require(not set(question.must) & set(question.never), _("同一位置不能既指定又排除。"))
    usable_points = set(question.only) - set(question.never)
    require(not question.only or len(usable_points) >= question.count, _("候选位置不足，请在地图上增加。"))


def add_constraint(question: SitingQuestion, constraint: str, site: str, instead: str = "") -> SitingQuestion:
    """Return the question with a site that `must` or may `never` be chosen, or a facility that is `gone`.

    The site leaves its former constraint, which the new one could contradict, and so does the site `instead`.

    >>> changed = add_constraint(SitingQuestion("canteen", must=("a",), never=("b",)), "never", "a")
    >>> changed.must, changed.never
    ((), ('b', 'a'))
    """
    constraints: dict[str, Any] = {
        name: tuple(other_site for other_site in getattr(question, name) if other_site not in {site, instead})
        for name in ("must", "never", "gone")
    }
    constraints[constraint] += (site,)
    return replace(question, **constraints)


def compute_next_siting_study_state(state: str, verb: str) -> str:
    """Return a study's state after an event named `<kind>_<new state>`, refusing one out of order.

    >>> compute_next_siting_study_state("", "siting_asked"), compute_next_siting_study_state("asked", "siting_found")
    ('asked', 'found')
    """
    _kind, _underscore, new_state = verb.rpartition("_")
    require(state == _PREVIOUS_STATE[new_state], _("当前状态不能执行此操作，请刷新页面。"))
    return new_state
