"""The actions under a table's 更多操作."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any

from django.db import transaction
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions import tables as actions
from mulin.apps.rounds.actions.hand_outs import update_hand_out
from mulin.apps.rounds.actions.row_rules import compute_rule_version, set_table_rule
from mulin.apps.rounds.desk.starting import list_handlers
from mulin.apps.rounds.desk.typed_targets import is_table_of_places, resolve_target
from mulin.apps.rounds.forms.first_columns import OfferedColumn
from mulin.apps.rounds.forms.row_rules import BY_HAND, BY_RULE, SOURCES, RowChoices, RuleForm
from mulin.apps.rounds.forms.tables import TableChoices, TableForm, TargetForm
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.hand_outs import list_askable_columns
from mulin.apps.rounds.queries.targets import RowRule, follow_places
from mulin.apps.rounds.retention import REVIEW_NOTICE
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import add_months, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.facts import list_facts
from mulin.core.workbench import Action


def _build_edit_form(table: Table, viewer: Viewer, now: datetime, data: Any = None, files: Any = None) -> TableForm:
    is_pairing = table.kind == Table.Kind.PAIRING
    choices = TableChoices()
    # Columns have a page of their own, but the form of an earlier release posts them too.
    if data is not None and "has_questions" in data and not is_pairing:
        offers = [OfferedColumn(column) for column in table.columns]
        choices = replace(choices, offers=offers, facts=list_facts(viewer, table.place_path, internal=True))

    purpose = table.purpose or TEMPLATES[table.kind].purpose
    initial = {"title": table.title, "keep_months": table.keep_months, "purpose": purpose}

    # That form also had the terms of what is now the table's first hand-out.
    if data is not None and "due_on" in data and table.running_hand_outs:
        hand_out = table.running_hand_outs[0]
        handlers = get_public_actor_names([hand_out.handler]) | list_handlers(viewer, [table.place_path], now)
        choices = replace(choices, handlers=handlers)
        initial |= {name: getattr(hand_out, name) for name in ("way", "handler", "due_on", "checks_safety")}
    return TableForm(data, files, choices=choices, initial=initial)


def _read_edited_terms(table: Table, form: TableForm) -> actions.TableTerms:
    terms = form.read_terms()
    return terms if form.columns else replace(terms, columns=table.columns)


def _build_rule_form(table: Table, viewer: Viewer, now: datetime, *form_data: Any) -> RuleForm:
    choices = RowChoices(
        source=BY_HAND if table.selection is None else BY_RULE,
        sources={BY_RULE: SOURCES[BY_RULE], BY_HAND: _("固定名单，手动增减")},
        rule=RowRule(table.target, table.selection or "", follow_places(table.areas.split()), table.matches_any),
        community_paths=[table.place_path],
        facts=list_facts(viewer, table.place_path, internal=True),
        viewer=viewer,
        now=now,
    )
    return RuleForm(*form_data, choices=choices, version=compute_rule_version(table))


def _build_editing_actions(table: Table, viewer: Viewer, now: datetime) -> dict[str, Action]:
    action_kwargs: dict[str, Any] = {"table": table, "by": viewer}
    takes_targets = table.target != Table.Target.FREE

    def change_rule(form: RuleForm) -> None:
        rule = form.rows.read_rule() if form.cleaned_data["source"] == BY_RULE else None
        set_table_rule(rule=rule, based_on=form.cleaned_data["based_on"], now=now, **action_kwargs)

    @transaction.atomic
    def change_terms(form: TableForm) -> None:
        terms = _read_edited_terms(table, form)
        if terms.hand_out:
            hand_out = table.running_hand_outs[0]
            asked_keys = [column.key for column in hand_out.pick_columns(list_askable_columns(table.columns))]
            update_hand_out(hand_out=hand_out, terms=replace(terms.hand_out, asked_keys=asked_keys), by=viewer, now=now)
        actions.update_table_terms(terms=terms, now=now, **action_kwargs)

    edit = Action(
        _("本表设置"),
        change_terms,
        partial(_build_edit_form, table, viewer, now),
        button=_("保存"),
        fields="rounds/table_fields.html",
        edits=True,
    )
    return {
        "edit": edit,
        "rule": Action(
            _("修改名单条件"),
            change_rule,
            partial(_build_rule_form, table, viewer, now),
            guard=partial(require_running, table),
            offered=takes_targets,
            note=_("不再符合条件且尚未登记的行将移出名单，改回条件即可恢复。已有登记的行保留。"),
            button=_("保存"),
            fields="rounds/rule_form.html",
        ),
        "add": Action(
            _("添加对象"),
            lambda form: actions.add_target_row(target=resolve_target(table, form, viewer), **action_kwargs),
            partial(TargetForm, is_place=is_table_of_places(table)),
            guard=partial(require_running, table),
            offered=takes_targets,
            note=_("可添加遗漏的或临时前来领取的对象。"),
        ),
    }


def _build_ending_actions(
    table: Table, viewer: Viewer, now: datetime, tried: int, *, is_over: bool
) -> dict[str, Action]:
    today = to_local_date(now)
    set_closed = partial(actions.set_table_closed, table=table, by=viewer, now=now)

    def delete_table(_form: object) -> str:
        actions.delete_table(table=table, by=viewer)
        return reverse("rounds:list")

    keep_until = add_months(actions.compute_end_day(table.last_due_on, today), table.keep_months)
    closing_note = _("结束后本表不能再填写，也不再列入待办；保存至 %(day)s，之后自动删除。删除前可以重新开启。")
    renewal_note = _(
        "仍需使用的，请删除不再需要的行，一年后会再次提醒。如无人确认，也不再填写，本表将在 %(day)s 之后删除。"
    )
    return {
        "renew": Action(
            _("继续使用"),
            lambda _form: set_closed(closed=False),
            offered=is_over or (table.review_due_on is not None and table.review_due_on <= today + REVIEW_NOTICE),
            note=renewal_note % {"day": table.keep_until},
            alternatives="rounds/close_link.html",
        ),
        "close": Action(
            _("结束本表"),
            lambda _form: set_closed(closed=True),
            offered=table.closed_at is None,
            note=closing_note % {"day": keep_until} if table.keep_until else "",
        ),
        "reopen": Action(_("重新开启"), lambda _form: set_closed(closed=False), offered=table.closed_at is not None),
        "remove": Action(
            _("删除本表"),
            delete_table,
            guard=partial(actions.require_table_deletable, table) if tried or table.series else None,
            note=_("删除后不能恢复，不影响居民档案。"),
            success=_("已删除。"),
        ),
    }


def build_table_actions(table: Table, viewer: Viewer, now: datetime, *, tried: int, is_over: bool) -> dict[str, Action]:
    """Return the actions in a table; `tried` rows have a result, and one that `is_over` has outlived its hand-outs."""
    table_actions = _build_editing_actions(table, viewer, now)
    table_actions |= _build_ending_actions(table, viewer, now, tried, is_over=is_over)
    return {name: replace(action, in_menu=False) for name, action in table_actions.items()}
