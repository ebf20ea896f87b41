"""The columns of a list of reports, and the words that say that one was answered or withdrawn."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.voice import hotline_headings
from mulin.apps.voice.models import Voice
from mulin.core.imports.steps.states import KEEP, EndedStatus, StatusVocabulary
from mulin.core.spreadsheet.column_owners import HANDLERS
from mulin.core.spreadsheet.import_field import ImportField

_CONTACTS = ("联系人", "联系人姓名", "留言用户", "用户", "姓名", "昵称", "user")
_PLACES = ("具体位置", "具体地址", "详细地址", "地址", "地点", "位置", "where", "address")
VOICES: tuple[ImportField, ...] = (
    ImportField(
        "words",
        pgettext_lazy("import heading", "诉求内容"),
        (*hotline_headings.WORDS, "内容", "详情", "正文", "words", "detail"),
        required=True,
        alone=True,
        free_text=True,
        others=HANDLERS,
        former_labels=("说了什么", "What was said"),
    ),
    ImportField("title", _("标题"), ("诉求标题", "工单标题", "留言主题", "标题", "主题", "title")),
    ImportField(
        "day",
        pgettext_lazy("import heading", "反映日期"),
        (*hotline_headings.DAYS, "日期", "day"),
        others=HANDLERS,
        last_resort=tuple(f"{word}日期" for word in hotline_headings.PASSED_ON),
        instead="time",
        former_labels=("哪一天", "Date"),
    ),
    ImportField(
        "time",
        _("反映时间"),
        (*hotline_headings.TIMES, "创建时间", "时间", "time", "heard_at"),
        others=HANDLERS,
        last_resort=tuple(f"{word}时间" for word in hotline_headings.PASSED_ON),
        instead="day",
        former_labels=("什么时候说的", "When it was reported"),
    ),
    ImportField(
        "user",
        pgettext_lazy("import heading", "反映人"),
        (*hotline_headings.CALLERS, *_CONTACTS),
        others=HANDLERS,
        former_labels=("怎么称呼", "Reported by"),
    ),
    ImportField("phone", _("电话"), hotline_headings.NUMBERS, others=HANDLERS),
    ImportField(
        "community",
        _("社区或村"),
        ("所属社区", "社区", "村", "社区(村)", "社区名称", "所在社区", "社区或村", "社区代号", "community"),
        may_lack=False,
    ),
    ImportField(
        "where", _("事发地点"), (*hotline_headings.SPOTS, *_PLACES), numbered=True, former_labels=("在哪里", "Location")
    ),
    ImportField(
        "door",
        _("反映人地址（未填事发地点时使用）"),
        ("门牌", "门牌号", "住址", "家庭住址", "来电人地址", "反映人地址", "联系地址", "door"),
        numbered=True,
        former_labels=("本人住哪里（没写在哪里时用）", "Caller's home (used if no location is given)"),
    ),
    ImportField(
        "id",
        _("工单号"),
        (*hotline_headings.TICKETS, "编号", "message_id", "id"),
        numbered=True,
        either=True,
        last_resort=("序号",),
    ),
    ImportField(
        "category",
        _("类别"),
        hotline_headings.CATEGORIES,
        either=True,
    ),
    ImportField("due", _("热线时限"), hotline_headings.DEADLINES, offered=False, either=True),
    ImportField("number", _("台账号"), ("台账号",), offered=False),  # a list that was saved here
)

VOICE_STATUSES = StatusVocabulary(
    "(?:待|未|正在)?(?:受理|办理|处理|处置|签收|接收|派[单发遣]|分派|交办|转办|审核|核实)中?|"
    "已(?:受理|签收|接收|接单|派[单发遣]|分派|交办|转办|登记|提交|延期|超期|逾期)|[待在]办|未办|进行中|待[答回]复|新建|"
    "[超逾延]期|重办|督办中?|open|new|pending",
    (
        EndedStatus(
            Voice.State.ANSWERED.value,
            "办结|办毕|结案|归档|已[答回]复|已(?:处理|处置|办理|解决|完成|关闭|回访|评价)|已办$|(?:处理|办理)完[毕成]|closed",
            _("导入并记为已答复，不列入待受理"),
            default_elsewhere=KEEP,
        ),
        EndedStatus(
            Voice.State.WITHDRAWN.value,
            "撤单|撤回|撤销|撤诉|已取消|作废",
            _("导入并记为本人撤回"),
            default_elsewhere=KEEP,
        ),
    ),
    others_before="请|要求|须|需|限",
    name_field="",
)
