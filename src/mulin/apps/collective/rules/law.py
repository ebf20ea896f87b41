"""Legal provisions and time limits for collective assets and membership."""

from __future__ import annotations

import re

from django.utils.translation import gettext_lazy as _

from mulin.core import laws
from mulin.core.laws import Provision
from mulin.core.refusals import require

EXPIRY_WARNING_DAYS = 90  # a contract is proposed for the agenda this long before it ends
MISTAKE_DAYS = 7  # a contract dropped later than this stays on the board
DROPPED_DAYS = 100  # how long a dropped contract stays on the board
POSTING_DAYS = 15  # the time to post an account after its period ends

LAWFUL_END_REASONS = {
    "died": _("去世"),
    "nationality": _("丧失中国国籍"),
    "elsewhere": _("已取得其他集体经济组织成员身份"),
    "civil_servant": _("成为公务员（聘任制除外）"),
    "left": _("本人书面申请退出"),
    "charter": _("章程规定的其他情形"),
}
UNLAWFUL_END_REASONS = {
    "marriage": _("结婚"),
    "divorce": _("离婚、丧偶"),
    "study": _("上学、服役"),
    "work": _("在外务工、经商"),
    "prison": _("服刑"),
}
CHANGED = "changed"  # an end reason: the stake continues in another row
_UNLAWFUL_REASON_PATTERN = re.compile(
    "结婚|嫁|入赘|离婚|离异|丧偶|[上就升]学|读书|大学|服役|参军|当兵|务工|打工|经商|服刑|判刑|坐牢"
)
_UNLAWFUL_END_MESSAGE = _(
    "成员不因就学、服役、务工、经商、离婚、丧偶、服刑而丧失身份；"
    "结婚后未取得其他集体成员身份的，不得取消其成员身份（《农村集体经济组织法》第 8、"
    "18 条）。"
)


def require_lawful_end_reason(reason: str, ground: str) -> None:
    """Refuse an unlawful reason for ending a membership, even one attributed to the charter."""
    is_unlawful_charter_rule = reason == "charter" and _UNLAWFUL_REASON_PATTERN.search(ground)
    require(reason in LAWFUL_END_REASONS and not is_unlawful_charter_rule, _UNLAWFUL_END_MESSAGE)
    require(ground.strip(), _("请填写依据，如证明材料、组织名称或章程条款。"))


COMMON_PROVISIONS = (
    Provision(_("租赁期限不得超过二十年。"), laws.CIVIL_CODE, articles=(705,)),
    Provision(_("新合同须在决议生效后履行；合同到期前 90 天列入下次会议议题。")),
    Provision(_("租金逾期满一个月的，向居民公布。")),
    Provision(_("租期在十年以上，视为长期合同。单价不超过附近同类合同中位价的三分之二，视为租金偏低。")),
)
VILLAGE_PROVISIONS = (
    Provision(
        _("成员身份仅因法律和章程规定的原因终止；妇女与男子享有平等权利，不因结婚、离婚而丧失。"),
        laws.COLLECTIVES,
        articles=(8, 17, 18),
    ),
    Provision(
        _("成员大会或成员代表大会作出决定，须经全体的三分之二以上同意。"), laws.COLLECTIVES, articles=(26, 27, 28)
    ),
    Provision(_("工作报告、财务报告和收益分配方案，应在会议召开十天前供成员查阅。"), laws.COLLECTIVES, articles=(46,)),
)
ESTATE_PROVISIONS = (
    Provision(_("利用共有部分产生的收入，扣除合理成本后属于全体业主。"), laws.CIVIL_CODE, articles=(282,)),
    Provision(_("物业应定期公开共有部分的经营和收益情况。"), laws.CIVIL_CODE, articles=(943,)),
    Provision(_("利用共有部分经营，由业主共同决定。"), laws.CIVIL_CODE, articles=(278,)),
)
