"""Rules for resident marks: forbidden subjects, and review dates."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal

_FORBIDDEN = (
    (
        gettext_lazy("宗教信仰"),
        "宗教|信仰|信教|教徒|教友|信众|佛教|信佛|道教|基督|天主|伊斯兰|穆斯林|邪教|religio|faith",
    ),
    (
        gettext_lazy("疾病诊断"),
        (
            "诊断|确诊|病(?!故|逝|虫)|患者|患有|症|癌|肿瘤|精神(?:障碍|分裂|异常)|重精|精障|抑郁|高血压|三高|艾滋|肝炎|乙肝|结核|"
            "痴呆|失智|阿尔茨海默|中风|脑梗|透析|diagnos|disease|illness|hiv"
        ),
    ),
    (
        gettext_lazy("违法犯罪记录"),
        "犯罪|罪犯|前科|案底|刑满|刑释|服刑|[判缓]刑|释放|矫正|社矫|[吸涉戒]毒|违法(?!建)|拘留|劳教|两劳|帮教|涉案|crim[ei]|offen[cds]",
    ),
    (gettext_lazy("信访情况"), "[上信缠闹涉]访|访民|稳控|维稳|重点人[员口]|petition"),
)
_STORED_ELSEWHERE = (
    (
        gettext_lazy("年龄根据出生日期计算，可在居民名单中按年龄筛选。"),
        r"^(?:高龄|老年|未成年|\d+周?岁以[上下])(?:老?人员?)?$",
    ),
    (gettext_lazy("党员请登记为党支部成员。"), "^(?:中共)?党员$|政治面貌"),
    (gettext_lazy("流动人口请在“户籍类别”中登记。"), "^(?:流动|外来)人[口员]$"),
    (gettext_lazy("证件号码和银行账号必须加密保存。"), "身份证|证件号|银行|卡号|账号"),
)


def find_forbidden_topic_in_text(text: str) -> str:
    """Return the topic that must not be recorded, such as religion, which a text's keywords suggest; else ""."""
    key = build_name_key(text)
    for topic, pattern in _FORBIDDEN:
        if re.search(pattern, key):
            return str(topic)
    return ""


def require_no_forbidden_topic(text: str) -> None:
    """Refuse a text about religion, a diagnosis, an offence or petitioning."""
    if topic := find_forbidden_topic_in_text(text):
        raise Refusal(_("居民档案不得登记%(subject)s。") % {"subject": topic})


def require_mark_not_duplicating_field(name: str) -> None:
    """Refuse a resident tag's name for data that is stored in another way, such as age or an identity number."""
    key = build_name_key(name).removeprefix("是否")
    for advice, pattern in _STORED_ELSEWHERE:
        if re.search(pattern, key):
            raise Refusal(_("“%(name)s”不能设为标签：%(why)s") % {"name": name, "why": advice})
