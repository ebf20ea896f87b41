"""The one check for what Mulin does not record about anybody: religion, diagnoses, offences and petitioning."""

from __future__ import annotations

import re
from typing import NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.core.places.normalization import build_name_key


class TopicSign(NamedTuple):
    """A forbidden topic that a text names plainly, or only may be about."""

    topic: str
    is_plain: bool


class _Topic(NamedTuple):
    name: Promise
    plain: re.Pattern[str]
    # Words with an innocent use (陪同看病), or which also arise where two words meet (白天主要, 晚上访问).
    doubtful: re.Pattern[str]


_TOPICS = (
    _Topic(
        _("宗教信仰"),
        re.compile("宗教|信仰|信教|教徒|信众|佛教|信佛|信道教|基督|耶稣|做礼拜|天主教|伊斯兰|穆斯林|邪教|religio"),
        re.compile("教友|教堂|道教|天主|faith"),
    ),
    _Topic(
        _("疾病诊断"),
        re.compile(
            "诊断|确诊|患有|病史|病种|(?:慢性|糖尿|心脏|冠心|精神|白血)病|尿毒症|癌|肿瘤|精神(?:障碍|分裂|异常)|精障|抑郁|高血压|"
            "艾滋|肝炎|乙肝|肺结核|痴呆|阿尔茨海默|脑梗|diagnos|disease"
        ),
        re.compile("病|症|患者|重精|三高|结核|失智|中风|透析|illness|hiv"),
    ),
    _Topic(
        _("违法犯罪记录"),
        re.compile(
            "犯罪|罪犯|[有无]前科|案底|刑满|刑释|服刑|[判缓]刑|坐牢|坐过牢|社区矫正|社矫|[吸涉戒]毒|拘留|劳教|两劳|crim[ei]"
        ),
        re.compile("前科|监狱|[出入]狱|释放|矫正|违法|帮教|涉案|offen[cds]"),
    ),
    _Topic(
        _("信访情况"),
        re.compile("[上信]访(?:户|人|对象)|[缠闹涉]访|稳控|维稳|涉稳|管控(?:对象|人员)|重点人[员口]|petition"),
        re.compile("[上信]访|访民"),
    ),
)
# Services that are open to all, and everyday words, which say nothing about the person.
_HARMLESS = re.compile(
    '两癌[”"]?(?:免费)?(?:筛查|检查)|大病(?:医疗)?(?:保险|医保)|'
    "病故|病逝|病虫|病媒|病假|违法建|天主[要动]|[微短电]信教|[街知]道教|中风险"
)


def find_topic_sign(text: str) -> TopicSign | None:
    """Return the forbidden topic that a text's words suggest, a plain one before a doubtful one."""
    words = _HARMLESS.sub(" ", build_name_key(text, longest=len(text)))

    for topic in _TOPICS:
        if topic.plain.search(words):
            return TopicSign(str(topic.name), is_plain=True)
    for topic in _TOPICS:
        if topic.doubtful.search(words):
            return TopicSign(str(topic.name), is_plain=False)
    return None
