"""The ready-made kinds of round, each with its targets, questions, purpose and period."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.models import Round
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.questions import NUMBER, ONE, TEXT
from mulin.core.workbench.action_pages import Text

PERIODS = {3: _("结束后 3 个月"), 12: _("结束后 1 年"), 24: _("结束后 2 年"), 60: _("结束后 5 年")}
RECEIVED = gettext_noop("已领取")
NEEDS_HELP = gettext_noop("需要帮助")
IN_ORDER = gettext_noop("正常")
FAULTY = gettext_noop("有隐患")

# The targets that a round can start from: what a stop stands for, and the selection of residents or the doors' use.
TARGETS = {
    "alone": (_("独居"), Round.Target.PEOPLE, "mark=alone"),
    "over80": (_("80 岁及以上"), Round.Target.PEOPLE, "age=80"),
    "over60": (_("60 岁及以上"), Round.Target.PEOPLE, "age=60&age=70&age=80"),
    "dibao": (_("低保"), Round.Target.PEOPLE, "mark=dibao"),
    "disabled": (_("残疾"), Round.Target.PEOPLE, "mark=disabled"),
    "people": (_("全部居民"), Round.Target.PEOPLE, ""),
    "dibao_homes": (_("低保户"), Round.Target.HOUSEHOLDS, "mark=dibao"),
    "homes": (_("全部住户"), Round.Target.HOUSEHOLDS, ""),
    "doors": (_("全部房屋"), Round.Target.DOORS, ""),
    "let": (_("出租房"), Round.Target.DOORS, "let"),
    "shops": (_("商铺"), Round.Target.SHOPS, "shop"),
    "buildings": (_("楼栋"), Round.Target.BUILDINGS, ""),
}
_RESIDENTS = ("alone", "over80", "over60", "dibao", "disabled", "people")


@dataclass(frozen=True, kw_only=True)
class RoundTemplate:
    """What a kind of round starts with; `spare_questions` are offered unticked, and `days` lead to its deadline."""

    purpose: str
    days: int
    keep_months: int = 12
    way: str = Round.Way.VISIT
    checks_safety: bool = False
    targets: tuple[str, ...] = _RESIDENTS
    questions: tuple[RoundQuestion, ...] = ()
    spare_questions: tuple[RoundQuestion, ...] = ()
    hint: Text = ""
    icon: str = ""
    note: Text = ""


def _ask_fact(fact: str, label: str) -> RoundQuestion:
    return RoundQuestion(key=fact.removeprefix("mark."), kind=TEXT, label=label, fact=fact, optional=True)


def _ask_choice(key: str, label: str, *options: str, **ticks: Any) -> RoundQuestion:
    return RoundQuestion(key=key, kind=ONE, label=label, options=options, **ticks)


TEMPLATES: dict[str, RoundTemplate] = {
    Round.Kind.CHECK: RoundTemplate(
        hint=_("核对、补全档案"),
        icon="list-checks",
        purpose=gettext_noop("核对居民档案，有事能及时联系"),
        days=14,
        targets=("over80", "alone", "over60", "dibao", "disabled", "people", "doors"),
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
    Round.Kind.WELFARE: RoundTemplate(
        hint=_("确认老人平安"),
        icon="phone",
        purpose=gettext_noop("寒潮关爱"),
        days=0,
        keep_months=3,
        checks_safety=True,
        questions=(
            _ask_choice(
                "well", gettext_noop("身体还好吗？"), gettext_noop("还好"), gettext_noop("不舒服"), urgent=("不舒服",)
            ),
            _ask_choice("heating", gettext_noop("取暖、用水正常吗？"), IN_ORDER, NEEDS_HELP, urgent=(NEEDS_HELP,)),
        ),
        spare_questions=(
            _ask_choice(
                "food", gettext_noop("食物和常用药够吗？"), gettext_noop("够"), NEEDS_HELP, urgent=(NEEDS_HELP,)
            ),
        ),
        note=_("可先电话联系。未联系上或需要帮助的居民，会列入网格员当天的待办。"),
    ),
    Round.Kind.HANDOUT: RoundTemplate(
        hint=_("登记领取、签收"),
        icon="hand-heart",
        purpose=gettext_noop("发放慰问物资"),
        days=7,
        targets=("dibao", "dibao_homes", "over80", "alone", "disabled", "over60", "people", "homes"),
        questions=(
            _ask_choice("received", gettext_noop("领到了吗？"), RECEIVED, gettext_noop("不需要"), receipts=(RECEIVED,)),
            RoundQuestion("count", NUMBER, gettext_noop("数量"), optional=True),
            RoundQuestion("signer", TEXT, gettext_noop("签收人"), optional=True),
        ),
        note=_("如有人重复领取，会在表中标出。"),
    ),
    Round.Kind.INSPECTION: RoundTemplate(
        hint=_("燃气、用电、消防"),
        icon="wrench",
        purpose=gettext_noop("排查安全隐患"),
        days=14,
        targets=("homes", "let", "shops", "buildings", "doors", "alone", "over80"),
        questions=(
            _ask_choice("gas", gettext_noop("燃气软管和阀门"), IN_ORDER, FAULTY, reported=(FAULTY,)),
            _ask_choice("wiring", gettext_noop("电线和插座"), IN_ORDER, FAULTY, reported=(FAULTY,)),
            _ask_choice("exits", gettext_noop("消防通道"), IN_ORDER, FAULTY, reported=(FAULTY,)),
        ),
        spare_questions=(_ask_choice("charging", gettext_noop("电动车充电"), IN_ORDER, FAULTY, reported=(FAULTY,)),),
        note=_("发现的隐患会自动登记为诉求，可附照片。"),
    ),
    Round.Kind.FORM: RoundTemplate(
        hint=_("补齐表格缺项"),
        icon="upload",
        purpose=gettext_noop("按上级要求登记、报送居民情况"),
        days=7,
        note=_("只需走访有缺项的住户。回答将填入本表，并同步更新档案中的对应项目。"),
    ),
    Round.Kind.TABLE: RoundTemplate(purpose="", days=0, way=Round.Way.NONE),
    Round.Kind.VISIT: RoundTemplate(purpose=gettext_noop("上门看望"), days=7, keep_months=24),
    Round.Kind.CALL: RoundTemplate(purpose=gettext_noop("电话问候"), days=2, way=Round.Way.CALL, keep_months=24),
    Round.Kind.PAIRING: RoundTemplate(purpose=gettext_noop("了解是否需要结对帮扶"), days=30, keep_months=24),
}
