"""Rules for resident marks: forbidden subjects, and review dates."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people.rules.forbidden_topics import find_bare_forbidden_topic, find_forbidden_topic
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require

_STORED_ELSEWHERE = (
    (
        gettext_lazy("年龄根据出生日期计算，可在居民名单中按年龄筛选。"),
        r"^(?:高龄|老年|未成年|\d+周?岁以[上下])(?:老?人员?)?$",
    ),
    (gettext_lazy("党员请登记为党支部成员。"), "^(?:中共)?党员$|政治面貌"),
    (gettext_lazy("流动人口请在“户籍类别”中登记。"), "^(?:流动|外来)人[口员]$"),
    (gettext_lazy("证件号码和银行账号必须加密保存。"), "身份证|证件号|银行|卡号|账号"),
)


def _refuse_topic(topic: str) -> None:
    require(not topic, _("居民档案不得登记%(subject)s。") % {"subject": topic})


def require_no_forbidden_topic(text: str) -> None:
    """Refuse the name or purpose of a tag if it names a forbidden topic."""
    _refuse_topic(find_forbidden_topic(text))


def require_no_bare_forbidden_topic(value: str) -> None:
    """Refuse a value on a resident's record that only names a forbidden topic; a sentence passes."""
    _refuse_topic(find_bare_forbidden_topic(value))


def require_mark_not_duplicating_field(name: str) -> None:
    """Refuse a resident tag's name for data that is stored in another way, such as age or an identity number."""
    key = build_name_key(name).removeprefix("是否")
    for advice, pattern in _STORED_ELSEWHERE:
        if re.search(pattern, key):
            raise Refusal(_("“%(name)s”不能设为标签：%(why)s") % {"name": name, "why": advice})
