"""The ready-made tables. Each is only what the form that starts a table opens with, so a blank one can do the same."""

from __future__ import annotations

from dataclasses import dataclass, replace

from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop, pgettext_lazy

from mulin.apps.rounds.models import Round, SavedTemplate
from mulin.apps.rounds.rules.column_types import DATE, MONEY, PERSON, PHOTO, YES_NO
from mulin.apps.rounds.rules.questions import RoundQuestion, load_questions
from mulin.core.questions import NUMBER, ONE, TEXT
from mulin.core.workbench.action_pages import Text

PERIODS = {3: _("结束后 3 个月"), 12: _("结束后 1 年"), 24: _("结束后 2 年"), 60: _("结束后 5 年")}
ROW_LABELS: dict[str, Text] = {
    Round.Target.PEOPLE: _("居民"),
    Round.Target.HOUSEHOLDS: pgettext_lazy("what a row is", "住户"),
    Round.Target.DOORS: pgettext_lazy("what a row is", "房屋"),
    Round.Target.SHOPS: pgettext_lazy("what a row is", "商铺"),
    Round.Target.BUILDINGS: pgettext_lazy("what a row is", "楼栋"),
    Round.Target.FREE: _("不对应档案"),
}
RECEIVED = gettext_noop("已领取")
NEEDS_HELP = gettext_noop("需要帮助")
IN_ORDER = gettext_noop("正常")
FAULTY = gettext_noop("有隐患")

# The values of the earlier form's field `targets`: what a stop stands for, and the selection or the doors' use.
FORMER_TARGETS = {
    "alone": (Round.Target.PEOPLE, "mark=alone"),
    "over80": (Round.Target.PEOPLE, "age=80"),
    "over60": (Round.Target.PEOPLE, "age=60&age=70&age=80"),
    "dibao": (Round.Target.PEOPLE, "mark=dibao"),
    "disabled": (Round.Target.PEOPLE, "mark=disabled"),
    "people": (Round.Target.PEOPLE, ""),
    "dibao_homes": (Round.Target.HOUSEHOLDS, "mark=dibao"),
    "homes": (Round.Target.HOUSEHOLDS, ""),
    "doors": (Round.Target.DOORS, ""),
    "let": (Round.Target.DOORS, "let"),
    "shops": (Round.Target.SHOPS, "shop"),
    "buildings": (Round.Target.BUILDINGS, ""),
}


@dataclass(frozen=True, kw_only=True)
class RoundTemplate:
    """What a table starts with; `spare_questions` are offered unticked, and `days` lead to its deadline.

    Without a `selection` its rows are pasted or added by hand. One without an `icon` is not among those to choose from.
    """

    name: Text
    purpose: str
    days: int | None = None
    keep_months: int = 12
    target: str = Round.Target.PEOPLE
    selection: str | None = None
    matches_any: bool = False
    way: str = Round.Way.VISIT
    checks_safety: bool = False
    questions: tuple[RoundQuestion, ...] = ()
    spare_questions: tuple[RoundQuestion, ...] = ()
    icon: str = ""
    note: Text = ""


def build_template(original: Round | SavedTemplate) -> RoundTemplate:
    """Return what a table starts with that copies another, or a saved template."""
    questions = load_questions(original.stored_questions)
    return RoundTemplate(
        name=original.title,
        purpose=original.purpose,
        keep_months=original.keep_months,
        target=original.target,
        selection=original.selection,
        matches_any=original.matches_any,
        way=original.way,
        checks_safety=original.checks_safety,
        questions=tuple(replace(question, column="", former_options=()) for question in questions),
    )


def _ask_fact(fact: str, label: str) -> RoundQuestion:
    return RoundQuestion(key=fact.removeprefix("mark."), kind=TEXT, label=label, fact=fact, optional=True)


def _ask_need(key: str, label: str, fine_option: str, urgent_option: str = NEEDS_HELP) -> RoundQuestion:
    return RoundQuestion(key, ONE, label, (fine_option, urgent_option), urgent=(urgent_option,))


def _ask_fault(key: str, label: str) -> RoundQuestion:
    return RoundQuestion(key, ONE, label, (IN_ORDER, FAULTY), reported=(FAULTY,))


def _ask_progress(key: str, label: str, finished: tuple[str, ...], unfinished: tuple[str, ...]) -> RoundQuestion:
    return RoundQuestion(key, ONE, label, (*finished, *unfinished), unfinished=unfinished)


_DAY = RoundQuestion("day", DATE, gettext_noop("日期"))
_CLERK = RoundQuestion("clerk", PERSON, gettext_noop("经办人"))
_REMARK = RoundQuestion("remarks", TEXT, gettext_noop("备注"), optional=True)

# By the slug in the address. A table's `kind` is that slug if it is one of `Round.Kind`.
TEMPLATES: dict[str, RoundTemplate] = {
    "insurance": RoundTemplate(
        name=_("医保催缴"),
        icon="phone",
        purpose=gettext_noop("提醒居民按时缴纳医保"),
        days=30,
        way=Round.Way.CALL,
        questions=(
            _ask_progress(
                "paid",
                gettext_noop("缴费情况"),
                finished=(gettext_noop("已缴费"), gettext_noop("已在别处参保"), gettext_noop("不再参保")),
                unfinished=(gettext_noop("承诺缴费"), gettext_noop("未缴费")),
            ),
            RoundQuestion("amount", MONEY, gettext_noop("缴费金额"), optional=True),
            _REMARK,
        ),
    ),
    "pension": RoundTemplate(
        name=_("养老认证"),
        icon="shield-check",
        purpose=gettext_noop("协助老人完成养老待遇资格认证"),
        days=30,
        selection="age=60..",
        way=Round.Way.NONE,
        questions=(
            RoundQuestion("certified", YES_NO, gettext_noop("是否已认证"), unfinished=("否",)),
            RoundQuestion("day", DATE, gettext_noop("认证日期"), optional=True),
            _REMARK,
        ),
    ),
    "lift": RoundTemplate(
        name=_("加装电梯意见"),
        icon="building-2",
        purpose=gettext_noop("征求业主对加装电梯的意见"),
        days=21,
        keep_months=60,
        target=Round.Target.DOORS,
        selection="",
        questions=(
            _ask_progress(
                "opinion",
                gettext_noop("业主意见"),
                finished=(gettext_noop("同意"), gettext_noop("不同意"), gettext_noop("弃权")),
                unfinished=(gettext_noop("还在考虑"),),
            ),
            RoundQuestion("area", NUMBER, gettext_noop("建筑面积（平方米）"), optional=True),
            _REMARK,
        ),
        note=_("请在“限定范围”中勾选楼栋。每套房屋一行，空置和出租的也在内。"),
    ),
    "visit-log": RoundTemplate(
        name=_("探访记录"),
        icon="hand-heart",
        purpose=gettext_noop("记录探访关爱情况"),
        keep_months=24,
        target=Round.Target.FREE,
        way=Round.Way.NONE,
        questions=(
            _DAY,
            RoundQuestion("resident", PERSON, gettext_noop("探访对象")),
            RoundQuestion(
                "manner",
                ONE,
                gettext_noop("探访方式"),
                (gettext_noop("上门"), gettext_noop("电话"), gettext_noop("视频")),
            ),
            RoundQuestion("findings", TEXT, gettext_noop("探访情况")),
            RoundQuestion("visitor", PERSON, gettext_noop("探访人")),
        ),
        spare_questions=(RoundQuestion("picture", PHOTO, gettext_noop("照片"), optional=True),),
    ),
    "errands": RoundTemplate(
        name=_("代办登记"),
        icon="handshake",
        purpose=gettext_noop("记录为居民代办的事项"),
        target=Round.Target.FREE,
        way=Round.Way.NONE,
        questions=(
            _DAY,
            RoundQuestion("resident", PERSON, gettext_noop("居民")),
            RoundQuestion("errand", TEXT, gettext_noop("代办事项")),
            _ask_progress(
                "progress",
                gettext_noop("办理情况"),
                finished=(gettext_noop("已办好"), gettext_noop("无法办理")),
                unfinished=(gettext_noop("办理中"),),
            ),
            _CLERK,
        ),
    ),
    "duty": RoundTemplate(
        name=_("值班表"),
        icon="calendar-days",
        purpose=gettext_noop("安排和记录值班"),
        target=Round.Target.FREE,
        way=Round.Way.NONE,
        questions=(
            _DAY,
            RoundQuestion("shift", ONE, gettext_noop("班次"), (gettext_noop("白班"), gettext_noop("夜班"))),
            RoundQuestion("clerk", PERSON, gettext_noop("值班人")),
            _REMARK,
        ),
    ),
    "seal": RoundTemplate(
        name=_("用印登记"),
        icon="file-text",
        purpose=gettext_noop("记录公章使用情况"),
        keep_months=60,
        target=Round.Target.FREE,
        way=Round.Way.NONE,
        questions=(
            _DAY,
            RoundQuestion("reason", TEXT, gettext_noop("用印事由")),
            RoundQuestion("applicant", PERSON, gettext_noop("申请人"), optional=True),
            RoundQuestion("copies", NUMBER, gettext_noop("份数")),
            RoundQuestion("approver", PERSON, gettext_noop("批准人"), optional=True),
            _CLERK,
        ),
    ),
    "stock": RoundTemplate(
        name=_("物资出入库"),
        icon="layers",
        purpose=gettext_noop("记录物资入库和领用"),
        keep_months=60,
        target=Round.Target.FREE,
        way=Round.Way.NONE,
        questions=(
            _DAY,
            RoundQuestion("goods", TEXT, gettext_noop("物品")),
            RoundQuestion("count", NUMBER, gettext_noop("数量（出库填负数）")),
            _CLERK,
            _REMARK,
        ),
        note=_("按物品筛选后，数量的合计就是库存。"),
    ),
    Round.Kind.WELFARE: RoundTemplate(
        name=Round.Kind.WELFARE.label,
        icon="megaphone",
        purpose=gettext_noop("寒潮关爱"),
        days=0,
        keep_months=3,
        selection="age=80&mark=alone",
        matches_any=True,
        checks_safety=True,
        questions=(
            _ask_need("well", gettext_noop("身体还好吗？"), gettext_noop("还好"), gettext_noop("不舒服")),
            _ask_need("heating", gettext_noop("取暖、用水正常吗？"), IN_ORDER),
        ),
        spare_questions=(_ask_need("food", gettext_noop("食物和常用药够吗？"), gettext_noop("够")),),
    ),
    Round.Kind.INSPECTION: RoundTemplate(
        name=Round.Kind.INSPECTION.label,
        icon="wrench",
        purpose=gettext_noop("排查安全隐患"),
        days=14,
        target=Round.Target.HOUSEHOLDS,
        selection="",
        questions=(
            _ask_fault("gas", gettext_noop("燃气软管和阀门")),
            _ask_fault("wiring", gettext_noop("电线和插座")),
            _ask_fault("exits", gettext_noop("消防通道")),
        ),
        spare_questions=(_ask_fault("charging", gettext_noop("电动车充电")),),
        note=_("发现的隐患会自动登记为诉求，可附照片。"),
    ),
    Round.Kind.CHECK: RoundTemplate(
        name=Round.Kind.CHECK.label,
        icon="list-checks",
        purpose=gettext_noop("核对居民档案，有事能及时联系"),
        days=14,
        selection="age=80",
        questions=(
            _ask_fact("phone", gettext_noop("电话")),
            _ask_fact("mark.alone", gettext_noop("独居")),
            _ask_fact("mark.contact", gettext_noop("紧急联系人")),
            _ask_fact("mark.contact_phone", gettext_noop("紧急联系电话")),
        ),
        spare_questions=(
            _ask_fact("door_use", gettext_noop("房屋使用")),
            _ask_fact("birth_date", gettext_noop("出生日期")),
            _ask_fact("hukou", gettext_noop("户籍类别")),
        ),
        note=_("回答将直接写入居民档案。如果档案在询问后被修改过，会同时保留两项内容，供您核实。"),
    ),
    Round.Kind.HANDOUT: RoundTemplate(
        name=Round.Kind.HANDOUT.label,
        icon="ticket",
        purpose=gettext_noop("发放慰问物资"),
        days=7,
        selection="mark=dibao",
        questions=(
            RoundQuestion(
                "received", ONE, gettext_noop("领到了吗？"), (RECEIVED, gettext_noop("不需要")), receipts=(RECEIVED,)
            ),
            RoundQuestion("count", NUMBER, gettext_noop("数量"), optional=True),
            RoundQuestion("signer", TEXT, gettext_noop("签收人"), optional=True),
        ),
        note=_("如有人重复领取，会在表中标出。"),
    ),
    "newcomers": RoundTemplate(
        name=_("流动人口登记"),
        icon="users-round",
        purpose=gettext_noop("为新居民办理居住登记、提供服务"),
        selection="newcomer=yes",
        way=Round.Way.NONE,
        questions=(
            _ask_fact("arrived", gettext_noop("迁入日期")),
            RoundQuestion("registered", YES_NO, gettext_noop("是否已办居住登记"), unfinished=("否",)),
            _REMARK,
        ),
    ),
    "vehicles": RoundTemplate(
        name=_("车辆登记"),
        icon="route",
        purpose=gettext_noop("需要挪车时联系车主"),
        keep_months=3,
        target=Round.Target.FREE,
        way=Round.Way.NONE,
        questions=(
            RoundQuestion("plate", TEXT, gettext_noop("车牌号")),
            RoundQuestion("owner", PERSON, gettext_noop("车主")),
            RoundQuestion("space", TEXT, gettext_noop("车位"), optional=True),
            _REMARK,
        ),
    ),
    "shops": RoundTemplate(
        name=_("商铺登记"),
        icon="map-pin",
        purpose=gettext_noop("联系和服务辖区商户"),
        target=Round.Target.SHOPS,
        selection="shop",
        way=Round.Way.NONE,
        questions=(
            RoundQuestion("shop", TEXT, gettext_noop("店名")),
            RoundQuestion("keeper", PERSON, gettext_noop("经营者")),
            RoundQuestion("telephone", TEXT, gettext_noop("店铺电话"), optional=True),
            RoundQuestion("trade", TEXT, gettext_noop("经营范围"), optional=True),
        ),
        spare_questions=(_ask_fault("exits", gettext_noop("消防通道")),),
        note=_("“房屋使用”为商铺的门牌会自动列入，其他商铺可在“新增一行”中添加。"),
    ),
    Round.Kind.FORM: RoundTemplate(
        name=Round.Kind.FORM.label,
        purpose=gettext_noop("按上级要求登记、报送居民情况"),
        days=7,
        note=_("只需走访有缺项的住户。回答将填入本表，并同步更新档案中的对应项目。"),
    ),
    Round.Kind.TABLE: RoundTemplate(name="", purpose="", selection="", way=Round.Way.NONE),
    Round.Kind.VISIT: RoundTemplate(
        name=Round.Kind.VISIT.label, purpose=gettext_noop("上门看望"), days=7, keep_months=24, selection="mark=alone"
    ),
    Round.Kind.CALL: RoundTemplate(
        name=Round.Kind.CALL.label,
        purpose=gettext_noop("电话问候"),
        days=2,
        keep_months=24,
        selection="mark=alone",
        way=Round.Way.CALL,
    ),
    Round.Kind.PAIRING: RoundTemplate(
        name=Round.Kind.PAIRING.label,
        purpose=gettext_noop("了解是否需要结对帮扶"),
        days=30,
        keep_months=24,
        selection="mark=alone",
    ),
}
