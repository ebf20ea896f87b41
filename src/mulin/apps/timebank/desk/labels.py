"""The time bank's labels for staff pages; the labels of models and shared forms are written for residents."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.timebank.models import Application, Help
from mulin.apps.timebank.queries.helps import DISPUTED
from mulin.core.workbench import Cell, Link
from mulin.core.workbench.action_pages import Text

HELP_STATES: dict[str, tuple[Text, str]] = {
    DISPUTED: (gettext_lazy("有异议"), "tag tag--warm"),
    Help.State.CONFIRMED: (gettext_lazy("待审核"), "state state--waiting"),
    Help.State.HELD: (gettext_lazy("待复核"), "state state--waiting"),
    Help.State.GIVEN: (gettext_lazy("待确认"), "state state--waiting"),
    Help.State.ASKED: (gettext_lazy("待安排"), "state state--waiting"),
    Help.State.OFFERED: (gettext_lazy("志愿报名"), "state state--waiting"),
    Help.State.PLANNED: (gettext_lazy("已安排"), "state state--doing"),
    Help.State.CREDITED: (gettext_lazy("已入账"), "state state--done"),
    Help.State.REFUSED: (gettext_lazy("未通过"), "state"),
    Help.State.DROPPED: (gettext_lazy("已取消"), "state"),
}
APPLICATION_STATES: dict[str, tuple[Text, str]] = {
    Application.State.ASKED: (gettext_lazy("待审核"), "state state--waiting"),
    Application.State.DONE: (gettext_lazy("已通过"), "state state--done"),
    Application.State.REFUSED: (gettext_lazy("未通过"), "state"),
}
CARD_STATES: dict[str, tuple[Text, str]] = {
    "open": (gettext_lazy("在用"), "state state--done"),
    "frozen": (gettext_lazy("已冻结"), "state state--waiting"),
    "closed": (gettext_lazy("已注销"), "state"),
}
CARD_USE_LABELS: dict[str, Text] = {
    "redeem": gettext_lazy("兑换服务"),
    "donate": gettext_lazy("捐赠时长"),
    "gift": gettext_lazy("转赠亲属"),
    "grant": gettext_lazy("申请公益时长"),
    "writeoff": gettext_lazy("核销所欠时长"),
    "lapse": gettext_lazy("清理过期时长"),
    "close": gettext_lazy("注销储蓄卡"),
    "carry": gettext_lazy("原有余额转入"),
}
LABELS: dict[str, Text] = {
    "day": gettext_lazy("服务日期"),
    "starts": gettext_lazy("开始时间"),
    "ends": gettext_lazy("结束时间"),
    "helper": gettext_lazy("志愿者"),
    "served": pgettext_lazy("help", "服务对象"),
    "service": gettext_lazy("服务内容"),
    "late_why": gettext_lazy("补录原因"),
    "objection": gettext_lazy("异议内容"),
    "words": gettext_lazy("情况说明"),
    "counts": gettext_lazy("处理结论"),
    "answer": gettext_lazy("核查情况"),
    "why": gettext_lazy("原因"),
    "to": gettext_lazy("接收人"),
    "relation": gettext_lazy("与持卡人关系"),
    "insurance": gettext_lazy("意外保险"),
}


def build_state_label_cell(states: dict[str, tuple[Text, str]], code: str) -> Cell:
    """Build a table cell with a state's label and style."""
    label, style = states.get(code, (code, ""))
    return Cell(label, style=style)


def build_help_state_cell(help_session: Help) -> Cell:
    """Build a table cell for the state of a session of help; an open objection takes precedence."""
    code = DISPUTED if help_session.objected_at else help_session.state
    return build_state_label_cell(HELP_STATES, code)


def with_staff_labels(build: Callable[..., forms.Form]) -> Callable[..., forms.Form]:
    """Wrap a form factory so that the form's fields get the labels of staff pages."""

    def build_form(*form_args: Any) -> forms.Form:
        form = build(*form_args)
        for name in form.fields.keys() & LABELS.keys():
            form.fields[name].label = str(LABELS[name])
        return form

    return build_form


def build_timebank_link() -> Link:
    """Build the link to the time bank's first staff page."""
    return Link(_("爱心储蓄卡"), reverse("timebank:desk"))
