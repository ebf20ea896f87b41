"""The question of a siting study, its wording, and the states of a study."""

from __future__ import annotations

from dataclasses import asdict, dataclass, fields
from typing import Any

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.nearby.rules.ages import AGES, OLD, UNKNOWN
from mulin.apps.nearby.rules.paces import PACES
from mulin.core.refusals import require

STEPS, FAR, WITHIN = "steps", "far", "within"
AIMS: dict[str, str | Promise] = {
    STEPS: _("大家加起来走的路最少"),
    WITHIN: _("十分钟走得到的人最多"),
    FAR: _("住得最远的人也不太远"),
}
WHO: dict[str, tuple[str | Promise, tuple[int, ...]]] = {  # the groups of `rules.ages` that are counted
    "all": (_("所有人"), tuple(range(UNKNOWN + 1))),
    "old": (_("60 岁以上"), tuple(range(OLD, UNKNOWN))),
    **{f"age{number}": (name, (number,)) for number, (_youngest, name) in enumerate(AGES)},
}
MOST_NEW = 5
FEWEST = 10  # people: a study for fewer is shown to nobody, a community with fewer is not listed for everybody

SITING, ROOMS = "siting", "rooms"  # kinds of study: where it stands, and what goes into it (`rules.rooms`)
ASKED, FOUND, SHOWN = "asked", "found", "shown"
STATES: dict[str, str | Promise] = {ASKED: _("测算中"), FOUND: _("待公开"), SHOWN: _("已公开")}
_BEFORE = {ASKED: "", FOUND: ASKED, SHOWN: FOUND}


@dataclass(frozen=True)
class Question:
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

    def plain(self) -> dict[str, Any]:
        """Return the question as the dictionary stored in the register."""
        return {name: list(value) if isinstance(value, tuple) else value for name, value in asdict(self).items()}


def read(plain: dict[str, Any]) -> Question:
    """Build a siting question from its stored dictionary.

    >>> asked = Question("canteen", must=("BG/GH/3/",))
    >>> read(asked.plain()) == asked
    True
    """
    names = {field.name for field in fields(Question)}
    found: dict[str, Any] = {
        name: tuple(value) if isinstance(value, list) else value for name, value in plain.items() if name in names
    }
    return Question(**found)


def check(asked: Question) -> None:
    """Refuse a siting question with unknown options or contradictory constraints."""
    require(asked.aim in AIMS and asked.who in WHO and asked.pace in PACES, _("请选为了谁、按谁的脚步、要怎样算好。"))
    require(1 <= asked.count <= MOST_NEW, _("一次可以放一处到五处。"))
    require(len(asked.must) <= asked.count, _("一定要放的地方比要放的还多。"))
    require(not set(asked.must) & set(asked.never), _("同一个地方不能又一定要放，又不能放。"))
    require(not asked.only or len(set(asked.only) - set(asked.never)) >= asked.count, _("能放的地方不够，请再点几处。"))


def step(state: str, verb: str) -> str:
    """Return a study's state after an event named `<kind>_<new state>`, refusing one out of order.

    >>> step("", "siting_asked"), step("asked", "siting_found")
    ('asked', 'found')
    """
    after = verb.rpartition("_")[2]
    require(state == _BEFORE[after], _("这件事现在不能这样做，请刷新看看。"))
    return after
