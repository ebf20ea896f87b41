"""What to do first in each kind of danger, and the national numbers to ring.

The kind is only a guess from a few words. So all three emergency numbers are always offered, and the advice holds no
first aid, which could harm in another danger: somebody who lies in charcoal fumes must be moved.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.danger.reading import tells_of_casualty
from mulin.core.danger.words import Danger

Text = str | Promise


class Call(NamedTuple):
    """A number to ring, and the words on its button."""

    label: Text
    number: str


@dataclass(frozen=True)
class DangerAdvice:
    """What a person in danger reads: what to do first, what to avoid, and the calls, the most important first."""

    headline: Text
    advice: Text
    calls: tuple[Call, ...]

    @property
    def sentence(self) -> str:
        """Return the whole advice as plain text, for a message or to be read out."""
        calls = gettext("，").join(f"{call.label} {call.number}" for call in self.calls)
        return gettext("%(headline)s：%(calls)s。%(advice)s") % {
            "headline": self.headline,
            "calls": calls,
            "advice": self.advice,
        }


FIRE_BRIGADE = Call(_("火警电话"), "119")
POLICE = Call(_("报警电话"), "110")
AMBULANCE = Call(_("急救电话"), "120")
POWER_COMPANY = Call(_("供电抢修"), "95598")

_FOLLOW_OPERATOR = _("请说清地址，听从接线员指导。")
# The headline, the warning and the likeliest calls of each kind.
_ADVICE: dict[Danger, tuple[Text, Text, tuple[Call, ...]]] = {
    Danger.GAS: (
        _("闻到燃气味，先到室外，再打电话"),
        _("不要点火，不要开关电器，不按门铃，不坐电梯。来得及就关阀门、开窗。"),
        (FIRE_BRIGADE,),
    ),
    Danger.FIRE: (_("着火冒烟，先离开，马上打电话"), _("不坐电梯，不要回去拿东西。"), (FIRE_BRIGADE,)),
    Danger.ELECTRIC: (
        _("可能带电，请远离并马上打电话"),
        _("不要碰电线和积水。有人触电，先断电，不要用手拉。"),
        (FIRE_BRIGADE, POWER_COMPANY),
    ),
    Danger.ATTACK: (_("请先到安全的地方，马上报警"), _("如不方便说话，请他人代为报警。"), (POLICE,)),
    Danger.SELF_HARM: (
        _("有生命危险，请马上打电话"),
        _("请找人陪在身边。心里难受时，可拨打心理援助热线 12356。"),
        (POLICE,),
    ),
    Danger.WATER: (_("有人落水或水在上涨，马上打电话"), _FOLLOW_OPERATOR, (FIRE_BRIGADE, POLICE)),
    Danger.TRAPPED: (_("有人被困，马上打电话"), _FOLLOW_OPERATOR, (FIRE_BRIGADE,)),
    Danger.COLLAPSED: (_("有人倒下或急病，马上打电话"), _FOLLOW_OPERATOR, (AMBULANCE,)),
    Danger.MISSING: (_("有人走失，马上报警"), _("无需等待 24 小时。请说清体貌、衣着和最后出现的地点。"), (POLICE,)),
    Danger.FALLING: (_("可能坍塌或坠落，请远离并马上打电话"), _FOLLOW_OPERATOR, (FIRE_BRIGADE, POLICE)),
    Danger.STATED: (_("有危险，请马上打电话"), _("请先确保自身安全。"), (POLICE,)),
}
# In these nobody can be treated before the fire brigade or the police have reached them.
_RESCUE_COMES_FIRST = frozenset({Danger.FIRE, Danger.ATTACK, Danger.TRAPPED})


def choose_danger_advice(kind: Danger, words: str, *, local_line: Call | None = None) -> DangerAdvice:
    """Return the advice for a danger that these words report; `local_line` is a service for just this danger.

    >>> [call.number for call in choose_danger_advice(Danger.GAS, "楼道里有煤气味").calls]
    ['119', '120', '110']
    >>> [call.number for call in choose_danger_advice(Danger.GAS, "我妈煤气中毒了").calls]
    ['120', '119', '110']
    """
    headline, warning, likeliest_calls = _ADVICE[kind]
    calls = [*likeliest_calls, AMBULANCE, FIRE_BRIGADE, POLICE]

    if kind not in _RESCUE_COMES_FIRST and tells_of_casualty(words):
        calls.insert(0, AMBULANCE)
        if local_line:
            calls.append(local_line)
    elif local_line:
        calls.insert(0, local_line)

    calls_by_number = {call.number: call for call in calls}
    return DangerAdvice(headline, warning, tuple(calls_by_number.values()))
