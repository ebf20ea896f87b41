"""The words for people and places that have ended, from which import types build their `StatusVocabulary`."""

from __future__ import annotations

import re

from django.utils.translation import gettext_lazy as _

from mulin.core.imports.steps.states import BACK, ENDED, EndedStatus

DEAD = "已故|亡故|病故|身故|病逝|去世|过世|离世|逝世|死亡|已死|(?:已)?殁|已亡|火化|deceased"
MOVED = "迁出|迁走|迁离|外迁|搬走|搬离|搬出|[迁搬][至往](?!本|此|我|这)|注销|销户"
PRESENT = (
    "在[住册籍世家院村]|健在|存活|生存|常住|[暂寄借租自居]住中?|现住|长住|入住|已入住|户籍|本地|外[来地]|流[动入]|迁入|新?迁入|"
    "新增|新生儿?|出生|人户[一分][致离]|[人户]在[人户]不?在|空挂户?|外出(?:务工|打工|就学|上学|经商)?|独居|空巢|孤寡|"
    "同住|出租|租户|业主|住院|[在离退]休|在职|在校|在读|[已未]?(?:登记|核实|审核|采集)|(?:户籍|常住|流动)人口"
)
# A relative before the word is its subject, unless the resident went with them: 随儿子迁出.
RELATIVE = (
    "^(?!.*(?:[随跟和与被同]|本人)).*(?:老伴|配偶|夫|妻|爱人|父|母|爸|妈|儿(?!童)|[子之其长次]女|[其独长次]子|孙|媳|婿|兄|弟|"
    "姐|妹|爷|奶|公公|婆|房东|租客|原户主|监护人|家属|家人)(?!.?家)"
)
BELONGINGS = "低保|五保|社保|医保|保险|补[贴助]|残疾证|驾[照驶]|执照|卡|电话|手机|号码|微信|车|家属|遗属|遗孀|抚恤"
GONE = EndedStatus(ENDED, f"{DEAD}|{MOVED}", _("导入，记为已经离开（去世或搬走）"), BACK, BACK)
MISSING = "失踪|失联|下落不明|查无此人|退租|[退离]院"


def is_death_remark(words: str) -> bool:
    """Return whether a departure remark means death rather than a move; 老伴去世后迁出 is a move."""
    return bool(re.search(DEAD, words)) and not re.search("[迁搬]", words)


OPEN = (
    "(?:正常|正在)?(?:营业|经营|运营|运行|开放|使用)中?|在[营用业册]|存续|开业|"
    "已?(?:建成|启用|投用|开放|开业)|良好|完好|好|一般"
)
CLOSED = (
    "关闭|关门|关停|停业|歇业|停办|倒闭|闭[店馆园]|结业|停止(?:营业|经营|运营)|注销|吊销|撤销|撤[点并]|搬走|搬离|迁出"
)
HOURS = r"^(?!.*(?:已|永久)).*(?:周|星期|节|假|午|晚|夜|每|\d[点时:：]|雨|冬|夏)"  # 周一闭馆
