"""The topics by which Mulin selects nobody: religion, diagnoses, offences and petitioning.

What selects people, such as a tag or a column, may not name one. Neither may a value be only such a word. A sentence
is always stored as it was written, because it may be a call for help.
"""

from __future__ import annotations

import re

from django.utils.translation import gettext_lazy as _

from mulin.core.places.normalization import build_name_key

_PATTERNS_BY_TOPIC = (
    (
        _("宗教信仰"),
        re.compile(
            "宗教|信仰|信教|教徒|信众|佛教|信佛|信道教|^道教$|基督|耶稣|做礼拜|天主教|伊斯兰|穆斯林|邪教|religio"
        ),
    ),
    (
        _("疾病诊断"),
        re.compile(
            "诊断|确诊|患有|病史|病种|(?:慢性|糖尿|心脏|冠心|精神|白血)病|尿毒症|癌|肿瘤|精神(?:障碍|分裂|异常)|精障|抑郁|高血压|"
            "艾滋|肝炎|乙肝|肺结核|痴呆|阿尔茨海默|脑梗|diagnos|disease"
        ),
    ),
    (
        _("违法犯罪记录"),
        re.compile(
            "犯罪|罪犯|[有无]前科|案底|刑满|刑释|服刑|[判缓]刑|坐牢|坐过牢|社区矫正|社矫|[吸涉戒]毒|拘留|劳教|两劳|crim[ei]"
        ),
    ),
    (
        _("信访情况"),
        re.compile("上访|信访(?:户|人|对象)|[缠闹涉]访|稳控|维稳|涉稳|管控(?:对象|人员)|重点人[员口]|petition"),
    ),
)
# A service that is open to all, and everyday words that share a character with one of the above.
_HARMLESS = re.compile('两癌[”"]?(?:免费)?(?:筛查|检查)|病故|病逝|病假|[微短电]信教|[早晚线网]上访|上访[问谈客视]')

# A name of this kind is such a word with what completes it, as in 乳腺癌, 基督教徒 or 刑满释放人员.
_WORD = "|".join(pattern.pattern for _topic, pattern in _PATTERNS_BY_TOPIC)
_BEGINNING = "[肺胃肝肠]|[直结]肠|乳腺|宫颈|食[道管]|老年|严重|重点|老"
_ENDING = "[教徒友病症史户人员]|对象|群众|患者|释放"
_NAME = re.compile(f"(?:{_BEGINNING})?(?:{_WORD})(?:{_ENDING}){{0,3}}")
_STATEMENT = re.compile("(?:患有|确诊).")
_PUNCTUATION = re.compile(r"[\W_]+")


def find_forbidden_topic(text: str) -> str:
    """Return the forbidden topic that a plain word anywhere in a text names, or ""."""
    words = _HARMLESS.sub(" ", build_name_key(text, longest=len(text)))
    return next((str(topic) for topic, pattern in _PATTERNS_BY_TOPIC if pattern.search(words)), "")


def find_bare_forbidden_topic(value: str) -> str:
    """Return the forbidden topic of a value that only names it, such as 基督教 or 高血压、糖尿病; "" for a sentence."""
    topic = find_forbidden_topic(value)
    if not topic:
        return ""

    words = _PUNCTUATION.sub("", build_name_key(value, longest=len(value)))
    has_other_words = _NAME.sub("", words) or _STATEMENT.match(words)
    return "" if has_other_words else topic
