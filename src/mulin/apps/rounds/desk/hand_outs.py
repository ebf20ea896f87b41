"""Handing the chosen rows of a table out (分派), and the line above the table for each running hand-out."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import partial
from hashlib import sha256
from typing import Any

from django.db.models import Exists, OuterRef, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions import hand_outs
from mulin.apps.rounds.desk.starting import list_handlers
from mulin.apps.rounds.desk.table_query import TableQuery
from mulin.apps.rounds.forms.hand_outs import HandOutForm
from mulin.apps.rounds.models import HandOut, Row, Table
from mulin.apps.rounds.queries.hand_outs import Progress, count_progress, list_askable_columns
from mulin.apps.rounds.queries.rows import PENDING, STILL_HERE
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.tasks import load_handlers
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.web.charts import render_meter
from mulin.core.workbench import Action
from mulin.core.workbench.action_pages import Text

USUAL_DURATION = timedelta(days=3)
_DIGEST_LENGTH = 12
FIELDS_TEMPLATE = "rounds/hand_out_fields.html"


def _build_form(table_query: TableQuery, initial: dict[str, Any], *form_data: Any) -> HandOutForm:
    table = table_query.table
    handlers = list_handlers(table_query.viewer, [table.place_path], table_query.now)
    if initial["handler"]:  # somebody of the office is no candidate, and must not be dropped unasked
        handlers = get_public_actor_names([initial["handler"]]) | handlers

    columns = {column.key: column for column in list_askable_columns(table.columns)}
    asked_keys = [key for key in initial["asked"] if key in columns]
    asked_first = [columns[key] for key in dict.fromkeys([*asked_keys, *columns])]
    initial = initial | {"asked": asked_keys}
    return HandOutForm(*form_data, table=table, columns=asked_first, handlers=handlers, initial=initial)


def _read_terms(hand_out: HandOut) -> dict[str, Any]:
    initial = {name: getattr(hand_out, name) for name in ("way", "handler", "due_on", "checks_safety", "repeat_months")}
    return initial | {"asked": hand_out.asked_keys.split()}


def _propose_terms(table_query: TableQuery) -> dict[str, Any]:
    """Propose the terms of the running hand-out, or else a visit that asks first what the rows were filtered by."""
    table = table_query.table
    today = to_local_date(table_query.now)
    if table.running_hand_outs:
        terms = _read_terms(table.running_hand_outs[-1])
        has_time_left = terms["due_on"] is not None and terms["due_on"] >= today
        return terms if has_time_left else terms | {"due_on": today + USUAL_DURATION}

    keys = [column.key for column in table.columns if not column.hidden]
    if table_query.is_free and len(keys) > 1:
        del keys[0]  # it says what a row is, so a repetition must not empty it
    keys.sort(key=lambda key: not table_query.is_filtered_by(table_query.facets[key]))

    has_grid_workers = any(grid.worker for grid in table_query.grids.grids)
    asked_by = table_query.circular.due_on if table_query.circular else None
    return {
        "checks_safety": table.kind == Table.Kind.WELFARE,
        "way": Table.Way.NONE if table_query.is_free else Table.Way.VISIT,
        "handler": "" if has_grid_workers else table_query.viewer.ref,
        "due_on": asked_by if asked_by and asked_by >= today else today + USUAL_DURATION,
        "asked": keys,
    }


def describe_chosen_rows(table: Table, rows: QuerySet[Row]) -> str:
    """Return how many of the chosen rows would be handed out, and why the others would not."""
    present_count = rows.filter(STILL_HERE).count()
    sentences = [_("共 %(n)s %(unit)s。") % {"n": present_count, "unit": table.get_target_display()}]
    if gone_count := rows.count() - present_count:
        sentences.append(_("另有 %(n)s 行已去世或迁出，不分派。") % {"n": gone_count})
    return " ".join(sentences)


def build_hand_out_action(table_query: TableQuery, rows: QuerySet[Row], *, is_whole: bool, way: str = "") -> Action:
    """Return the action that hands some rows out; if they are the whole table, new rows will join them."""
    table = table_query.table

    def hand_out(form: HandOutForm) -> None:
        hand_outs.hand_out_rows(
            table=table,
            row_ids=list(rows.values_list("pk", flat=True)),
            terms=form.read_terms(),
            takes_newcomers=is_whole,
            key=form.cleaned_data["key"],
            by=table_query.viewer,
            now=table_query.now,
        )

    notes = []
    if is_whole:
        notes.append(_("以后新增的行也一并分派。"))
    if table.running_hand_outs:
        notes.append(_("已分派的行改按这次的安排重新计算进展，已填的内容和联系记录保留。"))

    initial = _propose_terms(table_query) | ({"way": way} if way else {})
    if not is_whole:  # chasing some rows is done once
        initial["repeat_months"] = 0
    return Action(
        _("分派"),
        hand_out,
        partial(_build_form, table_query, initial),
        guard=partial(require_running, table),
        note=" ".join(notes),
        success=_("已分派，并列入待办。如有误，可在“调整”中撤销。"),
        fields=FIELDS_TEMPLATE,
    )


def _build_running_actions(table_query: TableQuery, hand_out: HandOut) -> dict[str, Action]:
    arguments: dict[str, Any] = {"hand_out": hand_out, "by": table_query.viewer, "now": table_query.now}
    return {
        "adjust": Action(
            _("修改分派"),
            lambda form: hand_outs.update_hand_out(terms=form.read_terms(), **arguments),
            partial(_build_form, table_query, _read_terms(hand_out)),
            button=_("保存"),
            fields=FIELDS_TEMPLATE,
            edits=True,
        ),
        "end": Action(
            _("结束分派"),
            lambda _form: hand_outs.end_hand_out(**arguments),
            note=_("结束后不再列入待办。已填的内容和联系记录保留，本表仍可填写。"),
            success=_("已结束。如有误，可在“更多操作”中恢复。"),
        ),
        "hand_back": Action(
            _("撤销这次分派"),
            lambda _form: hand_outs.withdraw_hand_out(**arguments),
            offered=hand_out == table_query.table.running_hand_outs[-1] and hand_outs.can_withdraw(hand_out),
            note=_("各行恢复到这次分派之前的安排，已登记的结果保留。"),
            success=_("已撤销。"),
        ),
    }


def _name_action(verb: str, hand_out: HandOut) -> str:
    """Return the name of an action on one hand-out, which a stale page cannot take for another's."""
    digest = sha256(f"{hand_out.table.uuid} {hand_out.pk}".encode()).hexdigest()
    return f"{verb}.{digest[:_DIGEST_LENGTH]}"


def build_hand_out_actions(table_query: TableQuery) -> dict[str, Action]:
    """Return the actions on a table's running hand-outs, and the one that resumes the hand-out that ended last."""
    table = table_query.table
    actions = {}
    for hand_out in table.running_hand_outs:
        for verb, action in _build_running_actions(table_query, hand_out).items():
            actions[_name_action(verb, hand_out)] = action

    # With a join, SQLite would start from the plain rows of all tables.
    returning_rows = Row.objects.filter(former_hand_out=OuterRef("pk"), hand_out=None)
    ended_hand_outs = table.hand_outs.filter(Exists(returning_rows), ended_at__isnull=False)
    if ended := ended_hand_outs.order_by("ended_at").last():
        actions["resume"] = Action(
            _("恢复已结束的分派"),
            lambda _form: hand_outs.resume_hand_out(hand_out=ended, by=table_query.viewer, now=table_query.now),
            success=_("已恢复。"),
        )

    guard = partial(require_running, table)
    return {name: replace(action, guard=guard, in_menu=False) for name, action in actions.items()}


def is_action_of_line(name: str) -> bool:
    """Return whether an action belongs in the menu of a hand-out's line."""
    return "." in name


@dataclass(frozen=True)
class HandOutLine:
    """A running hand-out above its table, with the viewer's share of what is left and the entries of 调整."""

    hand_out: HandOut
    names: str
    progress: Progress
    is_late: bool
    own_count: int
    work_url: str
    menu: list[tuple[str, Text]]

    @property
    def meter(self) -> str:
        """The bar of the share that is done."""
        return render_meter(self.progress.percent)


def _list_menu(table_query: TableQuery, hand_out: HandOut, actions: Mapping[str, Action]) -> Iterator[tuple[str, Text]]:
    table = table_query.table
    if hand_out.way != Table.Way.NONE and table.kind != Table.Kind.PAIRING:
        yield "?print=1", _("打印上门单")
        yield table_query.build_url({"paper": "1"}), _("补录以往的上门单")
    if table.can_be_opened:
        yield reverse("rounds:link", args=[table.uuid]), _("请居民自填")

    for name, action in actions.items():
        if name.endswith(_name_action("", hand_out)) and action.is_offered:
            yield f"?do={name}", action.label


def _count_progress_by_hand_out(table_query: TableQuery) -> dict[int, Progress]:
    first_hand_out, *other_hand_outs = table_query.hand_outs
    if other_hand_outs:
        return count_progress(table_query.rows, "hand_out")

    totals = table_query.totals  # the page has counted these already
    return {first_hand_out.pk: Progress(totals["done"], totals["open"])}


def list_hand_out_lines(table_query: TableQuery, actions: Mapping[str, Action]) -> list[HandOutLine]:
    """Return the lines of a table's running hand-outs."""
    table = table_query.table
    if not table.running_hand_outs or table_query.is_joined:
        return []

    pending_rows = table_query.rows.filter(PENDING)
    handlers = load_handlers(pending_rows, table_query.viewer, table_query.now, table_query.grids.map)
    handlers_by_hand_out = defaultdict(list)
    for row_id, hand_out_id in Row.objects.filter(hand_out__in=table.running_hand_outs).values_list("pk", "hand_out"):
        if row_id in handlers:
            handlers_by_hand_out[hand_out_id].append(handlers[row_id])

    progress_by_hand_out = _count_progress_by_hand_out(table_query)
    given_names = get_public_actor_names(hand_out.handler for hand_out in table.running_hand_outs)
    today = to_local_date(table_query.now)

    lines = []
    for hand_out in table.running_hand_outs:
        progress = progress_by_hand_out.get(hand_out.pk, Progress())
        own_handlers = handlers_by_hand_out[hand_out.pk]
        own_count = sum(handler.is_mine for handler in own_handlers)
        names = _("、").join(sorted({handler.name for handler in own_handlers}))

        is_walked = hand_out.way == Table.Way.VISIT and table.kind != Table.Kind.PAIRING
        list_url = "?state=mine" if own_count else "?state=waiting"
        lines.append(
            HandOutLine(
                hand_out,
                names=names or given_names.get(hand_out.handler, _("未认领") if progress.left else ""),
                progress=progress,
                is_late=bool(table_query.is_editable and progress.left and hand_out.due_on and hand_out.due_on < today),
                own_count=own_count,
                work_url=reverse("rounds:doors", query={"round": table.uuid}) if is_walked else list_url,
                menu=list(_list_menu(table_query, hand_out, actions)) if table_query.is_editable else [],
            )
        )
    return lines
