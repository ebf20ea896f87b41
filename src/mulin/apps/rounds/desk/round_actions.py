"""The actions under a round's 更多操作."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions import rounds as actions
from mulin.apps.rounds.actions.row_rules import compute_rule_version, set_round_rule
from mulin.apps.rounds.actions.saved_templates import save_template
from mulin.apps.rounds.desk.typed_targets import is_round_of_places, resolve_target
from mulin.apps.rounds.forms.first_columns import OfferedQuestion
from mulin.apps.rounds.forms.rounds import RoundChoices, RoundForm, TargetForm, TemplateForm
from mulin.apps.rounds.forms.row_rules import BY_HAND, BY_RULE, SOURCES, RowChoices, RuleForm
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.queries.targets import RowRule, follow_places
from mulin.apps.rounds.retention import REVIEW_NOTICE
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.dates import add_months, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.facts import list_facts
from mulin.core.workbench import Action


def _build_edit_form(round_: Round, viewer: Viewer, now: datetime, data: Any = None, files: Any = None) -> RoundForm:
    handlers = list_grid_worker_candidates([round_.place_path], to_local_date(now))[round_.place_path]
    if round_.handler:  # somebody of the office is no candidate, and must not be dropped unasked
        handlers = get_public_actor_names([round_.handler]) | handlers

    is_pairing = round_.kind == Round.Kind.PAIRING
    choices = RoundChoices(handlers=handlers, arranges_contact=not is_pairing and round_.target != Round.Target.FREE)
    # Columns have a page of their own, but the form of an earlier release posts them too.
    if data is not None and "has_questions" in data and not is_pairing:
        offers = [OfferedQuestion(question) for question in round_.questions]
        choices = replace(choices, offers=offers, facts=list_facts(viewer, round_.place_path, internal=True))

    names = ("title", "due_on", "handler", "keep_months", "way", "checks_safety")
    initial = {name: getattr(round_, name) for name in names}
    initial["purpose"] = round_.purpose or TEMPLATES[round_.kind].purpose
    return RoundForm(data, files, choices=choices, initial=initial)


def _build_visit_form(round_: Round, viewer: Viewer, now: datetime, *form_data: Any) -> RoundForm:
    form = _build_edit_form(round_, viewer, now, *form_data)
    for name in ("way", "checks_safety"):
        form.fields.pop(name, None)
    return form


def _read_edited_terms(round_: Round, form: RoundForm) -> actions.RoundTerms:
    terms = form.read_terms()
    return terms if form.columns else replace(terms, questions=round_.questions)


def _build_rule_form(round_: Round, viewer: Viewer, now: datetime, *form_data: Any) -> RuleForm:
    choices = RowChoices(
        source=BY_HAND if round_.selection is None else BY_RULE,
        sources={BY_RULE: SOURCES[BY_RULE], BY_HAND: _("固定名单，手动增减")},
        rule=RowRule(round_.target, round_.selection or "", follow_places(round_.areas.split()), round_.matches_any),
        community_paths=[round_.place_path],
        facts=list_facts(viewer, round_.place_path, internal=True),
        viewer=viewer,
        now=now,
    )
    return RuleForm(*form_data, choices=choices, version=compute_rule_version(round_))


def _build_editing_actions(round_: Round, viewer: Viewer, now: datetime, waiting: int) -> dict[str, Action]:
    action_kwargs: dict[str, Any] = {"round_": round_, "by": viewer}
    takes_targets = round_.target != Round.Target.FREE

    def change_rule(form: RuleForm) -> None:
        rule = form.rows.read_rule() if form.cleaned_data["source"] == BY_RULE else None
        set_round_rule(rule=rule, based_on=form.cleaned_data["based_on"], now=now, **action_kwargs)

    edit = Action(
        _("本表设置"),
        lambda form: actions.update_round(terms=_read_edited_terms(round_, form), now=now, **action_kwargs),
        partial(_build_edit_form, round_, viewer, now),
        button=_("保存"),
        fields="rounds/round_fields.html",
        edits=True,
    )
    return {
        "edit": edit,
        "rule": Action(
            _("修改名单条件"),
            change_rule,
            partial(_build_rule_form, round_, viewer, now),
            guard=partial(require_running, round_),
            offered=takes_targets,
            note=_("不再符合条件且尚未登记的行将移出名单，改回条件即可恢复。已有登记的行保留。"),
            button=_("保存"),
            fields="rounds/rule_form.html",
        ),
        "add": Action(
            _("添加对象"),
            lambda form: actions.add_stop(target=resolve_target(round_, form, viewer), **action_kwargs),
            partial(TargetForm, is_place=is_round_of_places(round_)),
            guard=partial(require_running, round_),
            offered=takes_targets,
            note=_("可添加遗漏的或临时前来领取的对象。"),
        ),
        "visit": replace(
            edit,
            label=_("未联系上的改为上门"),
            run=lambda form: actions.turn_calls_into_visits(
                terms=_read_edited_terms(round_, form), now=now, **action_kwargs
            ),
            form=partial(_build_visit_form, round_, viewer, now),
            guard=partial(actions.require_round_of_calls, round_),
            offered=takes_targets and waiting > 0,
            note=_("尚未联系上的将改为上门，电话记录保留。"),
        ),
        "template": Action(
            _("存为模板"),
            lambda form: save_template(**form.cleaned_data, **action_kwargs),
            partial(TemplateForm, initial={"title": round_.title}),
            offered=round_.kind != Round.Kind.PAIRING,
            note=_("模板只保存各列、名单条件和用途，不含名单和已填内容。"),
        ),
    }


def _build_ending_actions(round_: Round, viewer: Viewer, now: datetime, tried: int) -> dict[str, Action]:
    today = to_local_date(now)
    set_closed = partial(actions.set_round_closed, round_=round_, by=viewer, now=now)

    def delete_round(_form: object) -> str:
        actions.delete_round(round_=round_, by=viewer)
        return reverse("rounds:list")

    keep_until = add_months(actions.compute_end_day(round_.due_on, today), round_.keep_months)
    closing_note = _("结束后本表不能再填写，也不再列入待办；保存至 %(day)s，之后自动删除。删除前可以重新开启。")
    renewal_note = _(
        "仍需使用的，请删除不再需要的行，一年后会再次提醒。如无人确认，也不再填写，本表将在 %(day)s 之后删除。"
    )
    return {
        "renew": Action(
            _("继续使用"),
            lambda _form: set_closed(closed=False),
            offered=round_.review_due_on is not None and round_.review_due_on <= today + REVIEW_NOTICE,
            note=renewal_note % {"day": round_.keep_until},
            alternatives="rounds/close_link.html",
        ),
        "close": Action(
            _("结束本表"),
            lambda _form: set_closed(closed=True),
            offered=round_.closed_at is None,
            note=closing_note % {"day": keep_until} if round_.keep_until else "",
        ),
        "reopen": Action(_("重新开启"), lambda _form: set_closed(closed=False), offered=round_.closed_at is not None),
        "remove": Action(
            _("删除本表"),
            delete_round,
            guard=partial(actions.require_round_deletable, round_) if tried else None,
            note=_("删除后不能恢复，不影响居民档案。"),
            success=_("已删除。"),
        ),
    }


def build_round_actions(round_: Round, viewer: Viewer, now: datetime, *, waiting: int, tried: int) -> dict[str, Action]:
    """Return the actions on a round; `waiting` stops are open, and `tried` ones have a result."""
    round_actions = _build_editing_actions(round_, viewer, now, waiting)
    round_actions |= _build_ending_actions(round_, viewer, now, tried)
    return {name: replace(action, in_menu=False) for name, action in round_actions.items()}
