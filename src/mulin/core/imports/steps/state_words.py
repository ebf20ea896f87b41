"""The words for people and places that have ended, from which import types build their `StatusVocabulary`."""

from __future__ import annotations

import re

from django.utils.translation import gettext_lazy as _

from mulin.core.imports.steps.states import BACK, ENDED, EndedStatus

DEAD = (
    "已故|亡故|病故|身故|病逝|去世|过世|离世|逝世|死亡|已死(?!亡)|(?:已)?殁|已亡|火化|deceased|"
    "[死亡逝]|卒(?!中)|^故$|丧[葬事]|[安下]葬|不在人?世|往生|作古|仙去|寿终|遇难"
)
MOVED = "迁出|迁走|迁离|外迁|搬走|搬离|搬出|[迁搬][至往到去](?!本|此|我|这)|注销|销户|已[迁搬]了?$|搬家|转出"
PRESENT = (
    "在[住册籍世家院村]|健在|存活|生存|常住|[暂寄借租自居]住中?|现住|长住|入住|已入住|户籍|本地|外[来地]|流[动入]|迁入|新?迁入|"
    "新增|新生儿?|出生|人户[一分][致离]|[人户]在[人户]不?在|空挂户?|外出(?:务工|打工|就学|上学|经商)?|独居|空巢|孤寡|"
    "同住|出租|租户|业主|住院|[在离退]休|在职|在校|在读|[已未]?(?:登记|核实|审核|采集)|(?:户籍|常住|流动)人口"
)
# The import asks what to do with a row that has these words. The command-line import assumes the answer `default` if
# they stand in a status column, and `default_elsewhere` if they stand in any other. `BACK` rejects the row.
GONE = EndedStatus(
    code=ENDED, words=f"{DEAD}|{MOVED}", label=_("导入，并登记为已迁出或去世"), default=BACK, default_elsewhere=BACK
)
# These words suggest less surely that a resident is gone. Import types ask about them too, but with other defaults.
# The person is missing, or has left a tenancy or a care home:
MISSING = "失踪|失联|下落不明|查无此人|退租|[退离]院"
# The person has settled elsewhere or entered a care home, or the house was sold or demolished:
ELSEWHERE = "定居|[住入去送在].{0,6}(?:养老|敬老|福利|护理)院|房[屋子]?已经?(?:[卖售拆]|出售)|卖房"
# Everyday words that may mean a death, a move or only an absence, such as 走了 (gone) and 回老家 (went back home):
PERHAPS_GONE = "[走没]了|已[走没]$|(?:人已?)?不在了?$|不[在住][此这本]|不住了|离开|回老家|出国|移[居民]|[外远]嫁"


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
# A remark such as 周一闭馆 (closed on Mondays) has a `CLOSED` word, but only gives opening hours. This matches remarks
# that name a day, time, season or rain, unless they also say 已 (already) or 永久 (for good), as 上周已关闭 does.
HOURS = r"^(?!.*(?:已|永久)).*(?:周|星期|节|假|午|晚|夜|每|\d[点时:：]|雨|冬|夏)"
