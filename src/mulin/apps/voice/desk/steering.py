"""The actions with which a worker gives a matter to a unit, takes it from one, or chases it (派单, 改派, 催办)."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from django.utils.functional import lazy
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import matters, reminders
from mulin.apps.voice.forms.matter_handling import AssignUnitForm, InsistForm
from mulin.apps.voice.forms.reminders import UrgeForm
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.dispatches import get_unit_reach, is_own_committee
from mulin.apps.voice.queries.reassignment import UnitChoice, find_returning_unit, list_unit_choices
from mulin.apps.voice.rules.state import UNASSIGNED, Phase
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.i18n.language import is_english_active
from mulin.core.refusals import Refusal
from mulin.core.workbench import Action


def _describe_way(unit: Group, matter: Matter) -> str:
    return _("列入社区的待办") if is_own_committee(unit, matter) else get_unit_reach(unit).description


def _describe_choice(choice: UnitChoice, matter: Matter) -> str:
    facts = [_("社区自己办") if is_own_committee(choice.unit, matter) else choice.reach.description]
    if choice.has_refused:
        facts.insert(0, _("已退过此单"))
    if choice.solved_count:
        facts.append(_("解决过同类 %(n)s 件") % {"n": choice.solved_count})
    return " · ".join(facts)


def _build_assignment_form(matter: Matter, now: datetime, *form_args: Any) -> AssignUnitForm:
    choices, suggestion = list_unit_choices(matter, to_local_date(now))
    notes = {choice.unit: _describe_choice(choice, matter) for choice in choices}
    form = AssignUnitForm(*form_args, notes_by_unit=notes, suggested=suggestion)
    if matter.phase != Phase.OPEN:
        form.fields["unit"].label = _("改由谁办")
        form.fields["message"].label = _("改派原因（公开）")
        form.fields["message"].help_text = _("新单位会连同此前的经过一起看到。")
    return form


def _describe_assignment(matter: Matter) -> str:
    """Say who is told what when a matter is given to a unit."""
    sentences = []
    if matter.phase not in UNASSIGNED and not is_own_committee(matter.holder, matter):
        sentences.append(_("%(unit)s如已收到派单，会得知不用再办。") % {"unit": matter.holder.title})
    if matter.phase in {Phase.PROMISED, Phase.PLANNED}:
        sentences.append(_("已承诺的日期和约定的上门时间随之取消，反映人会收到通知。"))
    else:
        sentences.append(_("单位签收后，反映人会收到通知。"))
    sentences.append(_("派单未送达的，列入待办。办理时限不重新计算。"))
    return (" " if is_english_active() else "").join(sentences)


def _get_returning_unit(matter: Matter) -> Group:
    unit = find_returning_unit(matter) if matter.phase == Phase.RETURNED else None
    if unit is None:
        raise Refusal(_("该事项没有待处理的退单。"))
    return unit


def _require_unit_to_insist_on(matter: Matter) -> None:
    matters.require_matter_assignable(matter)
    _get_returning_unit(matter)  # refuses if there is none


def _describe_insisting(matter: Matter) -> str:
    unit = find_returning_unit(matter)
    if unit is None:
        return ""
    text = _("再次派给%(unit)s：%(way)s。办理时限不重新计算。")
    return text % {"unit": unit.title, "way": _describe_way(unit, matter)}


def _describe_reminder(matter: Matter) -> str:
    text = _("催办%(unit)s：%(way)s。反映人会看到这次催办。到期仍无答复的，列入书记或街道的待办。")
    return text % {"unit": matter.holder.title, "way": _describe_way(matter.holder, matter)}


def build_steering_actions(matter: Matter, by: Viewer, now: datetime) -> dict[str, Action]:
    """Return the actions; the notes are worded only when their page is shown, as they need queries."""
    kwargs: dict[str, Any] = {"number": matter.thread.number, "by": by, "now": now}
    follow_up = partial(Action, group=_("跟进"))

    def insist(form: InsistForm) -> None:
        matters.assign_matter_to_unit(**kwargs, unit=_get_returning_unit(matter), **form.cleaned_data)

    return {
        "urge": follow_up(
            _("催办"),
            lambda form: reminders.remind_responsible_unit(**kwargs, **form.cleaned_data),
            UrgeForm,
            guard=partial(reminders.require_unit_to_remind, matter, by),
            note=lazy(_describe_reminder, str)(matter),
            button=_("发出催办"),
            icon="megaphone",
        ),
        "ask": follow_up(
            _("派单") if matter.phase == Phase.OPEN else _("改派"),
            lambda form: matters.assign_matter_to_unit(**kwargs, **form.cleaned_data),
            partial(_build_assignment_form, matter, now),
            guard=partial(matters.require_matter_assignable, matter),
            note=_describe_assignment(matter),
            fields="voice/assignment_fields.html",
            icon="send",
        ),
        "arrange": follow_up(
            _("已约好上门"),
            lambda form: matters.record_visit_arranged(**kwargs, **form.cleaned_data),
            TokenForm,
            offered=matter.in_home,
            guard=partial(matters.require_visit_to_arrange, matter),
            note=_(
                "请先问住户何时在家，再和单位约好时间和碰头的地方。住户同意单位看门牌和电话的，可在其诉求页面登记。"
            ),
            icon="door-open",
        ),
        "insist": follow_up(
            _("仍由原单位办"),
            insist,
            InsistForm,
            offered=matter.phase == Phase.RETURNED,
            guard=lambda: _require_unit_to_insist_on(matter),
            note=lazy(_describe_insisting, str)(matter),
            icon="rotate-ccw",
        ),
    }
