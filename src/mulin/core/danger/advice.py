"""What to do first in each kind of danger, and the national numbers to ring."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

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

ADVICE = {
    Danger.GAS: DangerAdvice(
        _("闻到燃气味，先到室外，再打电话"),
        _("不要点火，不要开关电器，不按门铃，不坐电梯。来得及就关阀门、开窗。"),
        (FIRE_BRIGADE,),
    ),
    Danger.FIRE: DangerAdvice(
        _("着火冒烟，先离开，马上打电话"), _("不坐电梯，不要回去拿东西。"), (FIRE_BRIGADE, AMBULANCE)
    ),
    Danger.ELECTRIC: DangerAdvice(
        _("可能带电，请远离并马上打电话"),
        _("不要碰电线和积水。有人触电，先断电，不要用手拉。"),
        (FIRE_BRIGADE, POWER_COMPANY, AMBULANCE),
    ),
    Danger.ATTACK: DangerAdvice(
        _("请先到安全的地方，马上报警"), _("不要上前阻拦。如不方便说话，请他人代为报警。"), (POLICE, AMBULANCE)
    ),
    Danger.SELF_HARM: DangerAdvice(
        _("有生命危险，请马上打电话"),
        _("请找人陪在身边。心里难受时，可拨打心理援助热线 12356。"),
        (POLICE, AMBULANCE),
    ),
    Danger.WATER: DangerAdvice(
        _("有人落水或水在上涨，马上打电话"), _("不要自己下水，往高处走。"), (FIRE_BRIGADE, POLICE, AMBULANCE)
    ),
    Danger.TRAPPED: DangerAdvice(
        _("有人被困，马上打电话"), _("困在电梯里，请按警铃，不要扒门。"), (FIRE_BRIGADE, AMBULANCE)
    ),
    Danger.COLLAPSED: DangerAdvice(
        _("有人倒下或急病，马上打电话"), _("不要随意搬动，请听从接线员指导。"), (AMBULANCE, POLICE)
    ),
    Danger.MISSING: DangerAdvice(
        _("有人走失，马上报警"), _("无需等待 24 小时。请说清体貌、衣着和最后出现的地点。"), (POLICE,)
    ),
    Danger.FALLING: DangerAdvice(
        _("可能坍塌或坠落，请远离并马上打电话"), _("请提醒他人绕行，不要自行处理。"), (FIRE_BRIGADE, POLICE)
    ),
    Danger.STATED: DangerAdvice(_("有危险，请马上打电话"), _("请先确保自身安全。"), (POLICE, FIRE_BRIGADE, AMBULANCE)),
}
