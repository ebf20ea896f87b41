"""The ready-made tables. Each is only what the form that starts a table opens with, so a blank one can do the same."""

from __future__ import annotations

from dataclasses import dataclass, replace

from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop, pgettext_lazy

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.column_types import DATE, MONEY, PERSON, YES_NO
from mulin.apps.rounds.rules.columns import Column, load_columns
from mulin.core.questions import NUMBER, ONE, TEXT
from mulin.core.workbench.action_pages import Text

PERIODS = {3: _("结束后 3 个月"), 12: _("结束后 1 年"), 24: _("结束后 2 年"), 60: _("结束后 5 年")}
ROW_LABELS: dict[str, Text] = {
    Table.Target.PEOPLE: _("居民"),
    Table.Target.HOUSEHOLDS: pgettext_lazy("what a row is", "住户"),
    Table.Target.DOORS: pgettext_lazy("what a row is", "房屋"),
    Table.Target.SHOPS: pgettext_lazy("what a row is", "商铺"),
    Table.Target.BUILDINGS: pgettext_lazy("what a row is", "楼栋"),
    Table.Target.FREE: _("不对应档案"),
}
RECEIVED = gettext_noop("已领取")
NEEDS_HELP = gettext_noop("需要帮助")
IN_ORDER = gettext_noop("正常")
FAULTY = gettext_noop("有隐患")

# The values of the earlier form's field `targets`: what a row stands for, and the selection or the doors' use.
FORMER_TARGETS = {
    "alone": (Table.Target.PEOPLE, "mark=alone"),
    "over80": (Table.Target.PEOPLE, "age=80"),
    "over60": (Table.Target.PEOPLE, "age=60&age=70&age=80"),
    "dibao": (Table.Target.PEOPLE, "mark=dibao"),
    "disabled": (Table.Target.PEOPLE, "mark=disabled"),
    "people": (Table.Target.PEOPLE, ""),
    "dibao_homes": (Table.Target.HOUSEHOLDS, "mark=dibao"),
    "homes": (Table.Target.HOUSEHOLDS, ""),
    "doors": (Table.Target.DOORS, ""),
    "let": (Table.Target.DOORS, "let"),
    "shops": (Table.Target.SHOPS, "shop"),
    "buildings": (Table.Target.BUILDINGS, ""),
}


@dataclass(frozen=True, kw_only=True)
class TableTemplate:
    """What a table starts with; `spare_columns` are offered unticked, and one with a `way` is handed out at once.

    `days` lead to the deadline of that hand-out. Without a `selection` its rows are pasted or added by hand. One
    without an `icon` is not among those to choose from.
    """

    name: Text
    purpose: str
    days: int | None = None
    keep_months: int = 12
    target: str = Table.Target.PEOPLE
    selection: str | None = None
    matches_any: bool = False
    way: str = Table.Way.VISIT
    checks_safety: bool = False
    columns: tuple[Column, ...] = ()
    spare_columns: tuple[Column, ...] = ()
    icon: str = ""
    note: Text = ""


def build_template(original: Table) -> TableTemplate:
    """Return what a table starts with that copies another."""
    columns = load_columns(original.stored_columns)
    return TableTemplate(
        name=original.title,
        purpose=original.purpose,
        keep_months=original.keep_months,
        target=original.target,
        selection=original.selection,
        matches_any=original.matches_any,
        way=Table.Way.NONE,
        columns=tuple(replace(column, form_column="", former_options=()) for column in columns),
    )


def _ask_fact(fact: str, label: str) -> Column:
    return Column(key=fact.removeprefix("mark."), kind=TEXT, label=label, fact=fact)


def _ask_need(key: str, label: str, fine_option: str, urgent_option: str = NEEDS_HELP) -> Column:
    return Column(key, ONE, label, (fine_option, urgent_option), urgent=(urgent_option,))


def _ask_fault(key: str, label: str) -> Column:
    return Column(key, ONE, label, (IN_ORDER, FAULTY), reported=(FAULTY,))


def _ask_choice(key: str, label: str, *options: str) -> Column:
    return Column(key, ONE, label, options)


_DAY = Column("day", DATE, gettext_noop("日期"))
_CLERK = Column("clerk", PERSON, gettext_noop("经办人"))
_REMARK = Column("remarks", TEXT, gettext_noop("备注"))

# By the slug in the address. A table's `kind` is that slug if it is one of `Table.Kind`.
TEMPLATES: dict[str, TableTemplate] = {
    "insurance": TableTemplate(
        name=_("医保催缴"),
        icon="phone",
        purpose=gettext_noop("提醒居民按时缴纳医保"),
        days=30,
        way=Table.Way.CALL,
        columns=(
            _ask_choice(
                "paid",
                gettext_noop("缴费情况"),
                gettext_noop("已缴费"),
                gettext_noop("已在别处参保"),
                gettext_noop("不再参保"),
                gettext_noop("承诺缴费"),
                gettext_noop("未缴费"),
            ),
            Column("amount", MONEY, gettext_noop("缴费金额"), has_total=True),
            _REMARK,
        ),
    ),
    "pension": TableTemplate(
        name=_("养老认证"),
        icon="shield-check",
        purpose=gettext_noop("协助老人完成养老待遇资格认证"),
        selection="age=60..",
        way=Table.Way.NONE,
        columns=(
            Column("certified", YES_NO, gettext_noop("是否已认证")),
            Column("day", DATE, gettext_noop("认证日期")),
            _REMARK,
        ),
    ),
    "lift": TableTemplate(
        name=_("加装电梯意见"),
        icon="building-2",
        purpose=gettext_noop("征求业主对加装电梯的意见"),
        days=21,
        keep_months=60,
        target=Table.Target.DOORS,
        selection="",
        columns=(
            _ask_choice(
                "opinion",
                gettext_noop("业主意见"),
                gettext_noop("同意"),
                gettext_noop("不同意"),
                gettext_noop("弃权"),
                gettext_noop("还在考虑"),
            ),
            Column("area", NUMBER, gettext_noop("建筑面积（平方米）"), has_total=True),
            _REMARK,
        ),
        note=_("请在“限定范围”中勾选楼栋。每套房屋一行，空置和出租的也在内。"),
    ),
    "errands": TableTemplate(
        name=_("代办登记"),
        icon="handshake",
        purpose=gettext_noop("记录为居民代办的事项"),
        target=Table.Target.FREE,
        way=Table.Way.NONE,
        columns=(
            _DAY,
            Column("resident", PERSON, gettext_noop("居民")),
            Column("errand", TEXT, gettext_noop("代办事项")),
            _ask_choice(
                "progress",
                gettext_noop("办理情况"),
                gettext_noop("已办好"),
                gettext_noop("无法办理"),
                gettext_noop("办理中"),
            ),
            _CLERK,
        ),
    ),
    "duty": TableTemplate(
        name=_("值班表"),
        icon="calendar-days",
        purpose=gettext_noop("安排和记录值班"),
        target=Table.Target.FREE,
        way=Table.Way.NONE,
        columns=(
            _DAY,
            Column("shift", ONE, gettext_noop("班次"), (gettext_noop("白班"), gettext_noop("夜班"))),
            Column("clerk", PERSON, gettext_noop("值班人")),
            _REMARK,
        ),
    ),
    "seal": TableTemplate(
        name=_("用印登记"),
        icon="file-text",
        purpose=gettext_noop("记录公章使用情况"),
        keep_months=60,
        target=Table.Target.FREE,
        way=Table.Way.NONE,
        columns=(
            _DAY,
            Column("reason", TEXT, gettext_noop("用印事由")),
            Column("applicant", PERSON, gettext_noop("申请人")),
            Column("copies", NUMBER, gettext_noop("份数"), has_total=True),
            Column("approver", PERSON, gettext_noop("批准人")),
            _CLERK,
        ),
    ),
    "stock": TableTemplate(
        name=_("物资出入库"),
        icon="layers",
        purpose=gettext_noop("记录物资入库和领用"),
        keep_months=60,
        target=Table.Target.FREE,
        way=Table.Way.NONE,
        columns=(
            _DAY,
            Column("goods", TEXT, gettext_noop("物品")),
            Column("count", NUMBER, gettext_noop("数量（出库填负数）"), has_total=True),
            _CLERK,
            _REMARK,
        ),
        note=_("按物品筛选后，数量的合计就是库存。"),
    ),
    Table.Kind.WELFARE: TableTemplate(
        name=Table.Kind.WELFARE.label,
        icon="megaphone",
        purpose=gettext_noop("寒潮关爱"),
        days=0,
        keep_months=3,
        selection="age=80&mark=alone",
        matches_any=True,
        checks_safety=True,
        columns=(
            _ask_need("well", gettext_noop("身体还好吗？"), gettext_noop("还好"), gettext_noop("不舒服")),
            _ask_need("heating", gettext_noop("取暖、用水正常吗？"), IN_ORDER),
        ),
        spare_columns=(_ask_need("food", gettext_noop("食物和常用药够吗？"), gettext_noop("够")),),
    ),
    Table.Kind.INSPECTION: TableTemplate(
        name=Table.Kind.INSPECTION.label,
        icon="wrench",
        purpose=gettext_noop("排查安全隐患"),
        days=14,
        target=Table.Target.HOUSEHOLDS,
        selection="",
        columns=(
            _ask_fault("gas", gettext_noop("燃气软管和阀门")),
            _ask_fault("wiring", gettext_noop("电线和插座")),
            _ask_fault("exits", gettext_noop("消防通道")),
        ),
        spare_columns=(_ask_fault("charging", gettext_noop("电动车充电")),),
        note=_("发现的隐患会自动登记为诉求，可附照片。"),
    ),
    Table.Kind.CHECK: TableTemplate(
        name=Table.Kind.CHECK.label,
        icon="list-checks",
        purpose=gettext_noop("核对居民档案，有事能及时联系"),
        days=14,
        selection="age=80",
        columns=(
            _ask_fact("phone", gettext_noop("电话")),
            _ask_fact("mark.alone", gettext_noop("独居")),
            _ask_fact("mark.contact", gettext_noop("紧急联系人")),
            _ask_fact("mark.contact_phone", gettext_noop("紧急联系电话")),
        ),
        spare_columns=(
            _ask_fact("door_use", gettext_noop("房屋使用")),
            _ask_fact("birth_date", gettext_noop("出生日期")),
            _ask_fact("hukou", gettext_noop("户籍类别")),
        ),
        note=_("回答将直接写入居民档案。如果档案在询问后被修改过，会同时保留两项内容，供您核实。"),
    ),
    Table.Kind.HANDOUT: TableTemplate(
        name=Table.Kind.HANDOUT.label,
        icon="ticket",
        purpose=gettext_noop("发放慰问物资"),
        days=7,
        selection="mark=dibao",
        columns=(
            Column("received", ONE, gettext_noop("领到了吗？"), (RECEIVED, gettext_noop("不需要"))),
            Column("count", NUMBER, gettext_noop("数量"), has_total=True),
            Column("signer", TEXT, gettext_noop("签收人")),
        ),
        note=_("如两位同事登记了同一个人，会在表中标出。"),
    ),
    "newcomers": TableTemplate(
        name=_("流动人口登记"),
        icon="users-round",
        purpose=gettext_noop("为新居民办理居住登记、提供服务"),
        selection="newcomer=yes",
        way=Table.Way.NONE,
        columns=(
            _ask_fact("arrived", gettext_noop("迁入日期")),
            Column("registered", YES_NO, gettext_noop("是否已办居住登记")),
            _REMARK,
        ),
    ),
    "vehicles": TableTemplate(
        name=_("车辆登记"),
        icon="route",
        purpose=gettext_noop("需要挪车时联系车主"),
        keep_months=3,
        target=Table.Target.FREE,
        way=Table.Way.NONE,
        columns=(
            Column("plate", TEXT, gettext_noop("车牌号")),
            Column("owner", PERSON, gettext_noop("车主")),
            Column("space", TEXT, gettext_noop("车位")),
            _REMARK,
        ),
    ),
    "shops": TableTemplate(
        name=_("商铺登记"),
        icon="map-pin",
        purpose=gettext_noop("联系和服务辖区商户"),
        target=Table.Target.SHOPS,
        selection="shop",
        way=Table.Way.NONE,
        columns=(
            Column("shop", TEXT, gettext_noop("店名")),
            Column("keeper", PERSON, gettext_noop("经营者")),
            Column("telephone", TEXT, gettext_noop("店铺电话")),
            Column("trade", TEXT, gettext_noop("经营范围")),
        ),
        spare_columns=(_ask_fault("exits", gettext_noop("消防通道")),),
        note=_("“房屋使用”为商铺的门牌会自动列入，其他商铺可在“新增一行”中添加。"),
    ),
    Table.Kind.FORM: TableTemplate(
        name=Table.Kind.FORM.label,
        purpose=gettext_noop("按上级要求登记、报送居民情况"),
        days=7,
        note=_("只需走访有缺项的住户。回答将填入本表，并同步更新档案中的对应项目。"),
    ),
    Table.Kind.TABLE: TableTemplate(name="", purpose="", selection="", way=Table.Way.NONE),
    Table.Kind.VISIT: TableTemplate(
        name=Table.Kind.VISIT.label, purpose=gettext_noop("上门看望"), days=7, keep_months=24, selection="mark=alone"
    ),
    Table.Kind.CALL: TableTemplate(
        name=Table.Kind.CALL.label,
        purpose=gettext_noop("电话问候"),
        days=2,
        keep_months=24,
        selection="mark=alone",
        way=Table.Way.CALL,
    ),
    Table.Kind.PAIRING: TableTemplate(
        name=Table.Kind.PAIRING.label,
        purpose=gettext_noop("了解是否需要结对帮扶"),
        days=30,
        keep_months=24,
        selection="mark=alone",
    ),
}
