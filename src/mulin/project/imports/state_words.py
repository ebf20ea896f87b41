"""The words that mark a row as ended in each import type, and the state stored for them (see `states.py`)."""

from __future__ import annotations

import re
from dataclasses import replace

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective.models import Asset, Stake
from mulin.apps.sharing.models import Copy
from mulin.apps.voice.models import Voice
from mulin.project.imports.collective_terms import USES
from mulin.project.imports.states import BACK, ENDED, KEEP, EndedStatus, StatusVocabulary

_DEAD = "已故|亡故|病故|身故|病逝|去世|过世|离世|逝世|死亡|已死|(?:已)?殁|已亡|火化|deceased"
_MOVED = "迁出|迁走|迁离|外迁|搬走|搬离|搬出|[迁搬][至往](?!本|此|我|这)|注销|销户"
_PRESENT = (
    "在[住册籍世家院村]|健在|存活|生存|常住|[暂寄借租自居]住中?|现住|长住|入住|已入住|户籍|本地|外[来地]|流[动入]|迁入|新?迁入|"
    "新增|新生儿?|出生|人户[一分][致离]|[人户]在[人户]不?在|空挂户?|外出(?:务工|打工|就学|上学|经商)?|独居|空巢|孤寡|"
    "同住|出租|租户|业主|住院|[在离退]休|在职|在校|在读|[已未]?(?:登记|核实|审核|采集)|(?:户籍|常住|流动)人口"
)
# A relative before the word is its subject, unless the resident went with them: 随儿子迁出.
_RELATIVE = (
    "^(?!.*(?:[随跟和与被同]|本人)).*(?:老伴|配偶|夫|妻|爱人|父|母|爸|妈|儿(?!童)|[子之其长次]女|[其独长次]子|孙|媳|婿|兄|弟|"
    "姐|妹|爷|奶|公公|婆|房东|租客|原户主|监护人|家属|家人)(?!.?家)"
)
_BELONGINGS = "低保|五保|社保|医保|保险|补[贴助]|残疾证|驾[照驶]|执照|卡|电话|手机|号码|微信|车|家属|遗属|遗孀|抚恤"
_GONE = EndedStatus(ENDED, f"{_DEAD}|{_MOVED}", _("导入，记为已经离开（去世或搬走）"), BACK, BACK)
_MISSING = "失踪|失联|下落不明|查无此人|退租|[退离]院"

PEOPLE = StatusVocabulary(
    _PRESENT,
    (_GONE, replace(_GONE, words=_MISSING, default="", default_elsewhere=KEEP)),
    others_before=_RELATIVE,
    others=_BELONGINGS,
    other_heads=_BELONGINGS,
)
_STOPPED = "退出|退队|离队|除名|终止|停止|取消|解除|结案|不再(?:参加|服务|需要|帮扶|做)|暂停|停用"


def is_death_remark(words: str) -> bool:
    """Return whether a departure remark means death rather than a move; 老伴去世后迁出 is a move."""
    return bool(re.search(_DEAD, words)) and not re.search("[迁搬]", words)


def _build_care_import_status_words(label: str | Promise, harmless: str) -> StatusVocabulary:
    gone = replace(_GONE, label=label)
    stopped = replace(gone, words=f"{_STOPPED}|{_MISSING}", default="", default_elsewhere="")
    return replace(PEOPLE, harmless=f"{_PRESENT}|{harmless}", endings=(gone, stopped))


HELPERS = _build_care_import_status_words(
    _("记为不再做帮扶人；没登记过的不登记"), "在[岗队]|活跃|服务中|已注册|[已未待]结对|空闲|可服务"
)
HOMES = _build_care_import_status_words(
    _("记为不再需要帮扶；没登记过的不登记"), "[帮扶服务进行]{2}中|在[保管]|[已未待](?:结对|帮扶|评估)"
)
# A membership ends only for a reason that the law names, and moving away is none. So no list ends one.
STAKES = StatusVocabulary(
    f"{_PRESENT}|持[有股]|在股|(?:已)?确[认权]|成员|股东|享受",
    (
        EndedStatus(Stake.Kind.KEPT.value, _DEAD, _("导入，记为已故，份额留在户内")),
        EndedStatus(ENDED, "退[出股社]|丧失|取消|终止|已转[让出]|收回"),
        EndedStatus(ENDED, _MOVED, default=KEEP, default_elsewhere=KEEP),
    ),
    others_before=_RELATIVE,
    others=f"{_BELONGINGS}|继承|受让",
)
LOGINS = StatusVocabulary(
    "在[职岗编册任用]|现任|启用|(?:已)?开通|未开通|试用期?|[借抽]调|挂职|[休产病]假|返聘|新入职",
    (
        EndedStatus(
            ENDED,
            f"离职|辞职|离任|离岗|退休|调[离走出]|免职|辞退|解聘|开除|停用|禁用|注销|{_DEAD}",
            _("停用已有的登录；没有的不开通"),
        ),
    ),
    others="返聘|接替|顶替|前任|干部|人员|工作",
    exists="在[职岗册任用]|启用|有效",
)
_OPEN = (
    "(?:正常|正在)?(?:营业|经营|运营|运行|开放|使用)中?|在[营用业册]|存续|开业|"
    "已?(?:建成|启用|投用|开放|开业)|良好|完好|好|一般"
)
_CLOSED = (
    "关闭|关门|关停|停业|歇业|停办|倒闭|闭[店馆园]|结业|停止(?:营业|经营|运营)|注销|吊销|撤销|撤[点并]|搬走|搬离|迁出"
)
_HOURS = r"^(?!.*(?:已|永久)).*(?:周|星期|节|假|午|晚|夜|每|\d[点时:：]|雨|冬|夏)"  # 周一闭馆
FACILITIES = StatusVocabulary(
    _OPEN,
    (
        EndedStatus(
            ENDED,
            f"{_CLOSED}|拆除|已拆|废弃|停用|取消|不存在|已搬迁|暂停(?:营业|开放|使用)",
            _("导入，记为已经关了"),
        ),
    ),
    others=_HOURS,
)
UNITS = StatusVocabulary(
    f"{_OPEN}|在管|服务中|合作中|迁入",
    (EndedStatus(ENDED, f"{_CLOSED}|解散|破产|撤场|退场|退出|已合并|并入", _("导入，记为已经撤销")),),
    others=_HOURS,
)
PLACES = StatusVocabulary(
    f"{_OPEN}|已?(?:入住|交付)|[在自]住|居住|出租|空[置关]|现有|在建|待拆迁?",
    (EndedStatus(ENDED, "拆除|已拆(?:迁)?|撤销|撤并|已合并|并入|注销|废弃|灭失|不存在"),),
    others="违建|违章|安置",
)
BOOKS = StatusVocabulary(
    "在[馆架库藏]|[入馆]藏|已?上架|可外?借阅?|在馆可借|已?(?:借出|外借|归?还|预约)|借阅中|在借|流通中?|阅览|仅供阅览|"
    "新书?|全新|完好|良好|好|一般|较?旧|.成新|已?编目|典藏",
    (
        EndedStatus(Copy.State.LOST.value, "丢失|遗失|已丢|丢了|失窃|被盗|找不到|盘亏|挂失|lost", _("导入，记为丢了")),
        EndedStatus(
            Copy.State.WITHDRAWN.value,
            "剔除|剔旧|注销|报废|报损|下架|销毁|调出|已捐出|withdrawn",
            _("导入，记为已经剔除"),
        ),
        EndedStatus(
            Copy.State.BROKEN.value, "破损|损坏|损毁|污损|待修|修补中", _("导入，记为坏了、等着修"), KEEP, KEEP
        ),
    ),
    others="光盘|附件|书签|封套|腰封|标签|条码|借书证",
    name_field="title",
)
VOICES = StatusVocabulary(
    "(?:待|未|正在)?(?:受理|办理|处理|处置|签收|接收|派[单发遣]|分派|交办|转办|审核|核实)中?|"
    "已(?:受理|签收|接收|接单|派[单发遣]|分派|交办|转办|登记|提交|延期|超期|逾期)|[待在]办|未办|进行中|待[答回]复|新建|"
    "[超逾延]期|重办|督办中?|open|new|pending",
    (
        EndedStatus(
            Voice.State.ANSWERED.value,
            "办结|办毕|结案|归档|已[答回]复|已(?:处理|处置|办理|解决|完成|关闭|回访|评价)|已办$|(?:处理|办理)完[毕成]|closed",
            _("导入，记为已经答复，不再等社区处理"),
            default_elsewhere=KEEP,
        ),
        EndedStatus(
            Voice.State.WITHDRAWN.value,
            "撤单|撤回|撤销|撤诉|已取消|作废",
            _("导入，记为本人收回"),
            default_elsewhere=KEEP,
        ),
    ),
    others_before="请|要求|须|需|限",
    name_field="",
)
ASSETS = StatusVocabulary(
    "|".join((*USES.values(), *USES, "inownuse|在账|完好|良好|好|一般")),
    (
        EndedStatus(
            Asset.State.GONE.value,
            "处置|报废|拆除|出售|核销|征收|gone|[Dd]isposed of",
            _("导入，记为已处置"),
            default=Asset.State.GONE.value,
        ),
        EndedStatus(
            Asset.State.GONE.value, "已拆|变卖|已卖|(?:已)?转让|盘亏|丢失|灭失|倒塌|毁损", _("导入，记为已处置")
        ),
    ),
    others_before="待|部分",
    others="补偿|安置|返还|留用",
    state_field="state",
)
CONTRACTS = StatusVocabulary(
    "(?:正常|正在)?(?:履行|履约|执行|进行)中?|已?生效|在租|已?(?:出租|租赁|承包|发包)中?|存续|已签订?|已?续[签租约]|新签|"
    "未到期|即将到期|欠[租费]|已备案",
    (
        EndedStatus(
            ENDED,
            "解除|终止|中止|解约|退租|退包|作废|撤销|已收回|失效|无效|不(?:再)?租了",
            _("导入，记为已经结束，不再收租"),
        ),
        EndedStatus(
            ENDED,
            "^(?:到期|期满|过期)$|已(?:到期|期满|过期|结束)|履行完毕",
            _("导入，记为已经结束，不再收租"),
            default=KEEP,
            default_elsewhere=KEEP,
        ),
    ),
    others_before="原合同|前合同|上(?:一)?[份轮期]|原承[租包]|到期|期满|违约则|时$|即$|自动",
    name_field="tenant",
)
VOCABULARY_BY_TYPE = {
    "places": PLACES,
    "people": PEOPLE,
    "units": UNITS,
    "logins": LOGINS,
    "helpers": HELPERS,
    "homes": HOMES,
    "facilities": FACILITIES,
    "books": BOOKS,
    "voices": VOICES,
    "assets": ASSETS,
    "contracts": CONTRACTS,
    "stakes": STAKES,
}
