"""The columns of a table's page: the target, the editable cells, the state and the buttons.

Each row is one person or place. A column's `fact` is the field of the roll (the register of residents) that it asks
for. It is empty if the answers stay with the table.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import cached_property, partial
from itertools import chain
from typing import cast
from urllib.parse import quote

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.locks import lock_people_at
from mulin.apps.rounds.desk.cell_store import TableCellStore
from mulin.apps.rounds.desk.counts import choose_tone
from mulin.apps.rounds.desk.shown_rows import ShownRow, load_shown_rows
from mulin.apps.rounds.desk.table_query import (
    BY_COMMUNITY,
    CONTACT,
    DOOR,
    HANDLER,
    MENU,
    NAME,
    TableQuery,
)
from mulin.apps.rounds.desk.totals import describe_left_out, format_total
from mulin.apps.rounds.models import Attempt, HandOut, Row, Table
from mulin.apps.rounds.queries.doors import DIALLED_FROM
from mulin.apps.rounds.queries.numbers import Total
from mulin.apps.rounds.queries.row_cells import is_contact
from mulin.apps.rounds.queries.suggestions import load_suggestions
from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER
from mulin.apps.rounds.rules.column_types import (
    DATE,
    HAS_PHOTO,
    MONEY,
    NUMBER_TYPES,
    PERSON,
    PHOTO,
    YES_NO,
    compute_number,
)
from mulin.apps.rounds.rules.columns import DECLINED, UNSURE, Column, translate_wording
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.formula_results import FAILED
from mulin.apps.rounds.rules.formulas import is_running
from mulin.apps.rounds.secret_cells import read_whole_value
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.changes.fact_editing import is_editable_fact, is_phone_fact, list_fact_choices
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.questions import ONE
from mulin.core.workbench import Cell, CellEditor, HeadMenu, Link
from mulin.core.workbench import Column as ListColumn
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.columns import format_amount_cell

Outcome = Attempt.Outcome
ROW_NUMBER = "row_number"
OUTCOME = "row_outcome"
_UNDO = ""  # posted in place of an outcome, it makes the table's view withdraw the row's last attempt
MET = "met"  # posted in place of an outcome, it states that the resident was reached in person
_STYLES = {Row.Outcome.REACHED: "tag tag--brand", Row.Outcome.SKIPPED: "tag"}


def name_outcomes(table: Table, hand_out: HandOut) -> dict[str, Text]:
    """Return the results that can be noted without answers, in the words of a hand-out."""
    if table.kind == Table.Kind.PAIRING:
        return {Outcome.SKIPPED.value: _("不需要")}
    if hand_out.way == Table.Way.NONE:
        return {}

    # Where columns are asked, REACHED without answers says that nothing has changed, which only a check can say.
    outcomes: dict[str, Text] = {}
    columns = hand_out.pick_columns(table.columns)
    if all(column.is_check for column in columns):
        outcomes[Outcome.REACHED.value] = _("无变化") if columns else _("联系上本人")

    is_call = hand_out.way == Table.Way.CALL
    outcomes[Outcome.MISSED.value] = _("未联系上") if is_call else table.missed_label
    outcomes[Outcome.SKIPPED.value] = _("无需致电") if is_call else _("无需上门")
    return outcomes


def _to_exported_value(column: Column, value: str) -> object:
    """Return what an export has in place of a cell's text, or None for the text itself."""
    if value == DECLINED:  # otherwise the file could be filtered for those who declined
        return ""
    number = compute_number(column, value)
    if number is None:
        return None
    return date.fromordinal(number) if column.kind == DATE else Decimal(value)


def _choose_style(column: Column, value: str) -> str:
    tone = choose_tone(column, value) if column.options else ""
    return f"tag tag--{tone}" if tone else ""


def _awaits_value(column: Column, row: Row) -> bool:
    """Return whether saving a cell, even unchanged, completes its handed-out row."""
    is_waiting = row.hand_out_id is not None and row.turn_outcome != Row.Outcome.REACHED
    return is_waiting and not row.checks_safety and row.deciding_column == column


class TableColumns:
    """The builder of one table's rows and columns for a request."""

    def __init__(self, table_query: TableQuery) -> None:
        self.table_query = table_query
        self.request = table_query.request
        self.viewer = table_query.viewer
        self.table = table_query.table
        self.day = table_query.paper_day
        self.left_since = table_query.left_since
        self.facts = table_query.facts
        self.store = TableCellStore(table_query)
        self._outcomes_by_hand_out: dict[int | None, dict[str, Text]] = {
            hand_out.pk: name_outcomes(table_query.tables[hand_out.table_id], hand_out)
            for hand_out in table_query.hand_outs
        }
        self.outcomes = dict(chain.from_iterable(labels.items() for labels in self._outcomes_by_hand_out.values()))
        self._is_export = "save" in self.request.GET
        self.built_rows: list[ShownRow] = []  # the latest, from which the page also makes its cards
        passed_on = {name: self.request.GET[name] for name in ("grid", "day", "how") if self.request.GET.get(name)}
        self.door_query = {"grid": "all", **passed_on}

    def build_rows(self, rows: list[Row]) -> list[ShownRow]:
        """Return some rows as the page shows them."""
        self.built_rows = load_shown_rows(self.table_query, rows, is_export=self._is_export)
        return self.built_rows

    @property
    def takes_named_rows(self) -> bool:
        """Whether a name or an address that is typed below the last row adds one."""
        return self._has_contacts and not self.table_query.is_joined

    @property
    def _has_contacts(self) -> bool:
        return not self.table_query.is_free and self.table.kind != Table.Kind.PAIRING

    def _build_row_url(self, row: Row, **parameters: str) -> str:
        return reverse("rounds:row", args=[row.table.uuid], query={"row": row.uuid, **parameters})

    def build_name_url(self, shown_row: ShownRow) -> str:
        """Return the address to which a row's name leads, or "" if it has no page any more."""
        row = shown_row.row
        is_only_on_paper = row.pk in self.left_since and not shown_row.progress.attempts
        if row.has_moved_away or is_only_on_paper:
            return ""
        is_plain = row.hand_out_id is None and not row.has_conflict
        is_gone = shown_row.departure and self.table_query.is_editable and not self.day
        has_no_door = self.table_query.is_free or is_plain or is_gone
        if has_no_door and self.table.kind != Table.Kind.PAIRING:
            return self._build_row_url(row)
        if self.table.kind == Table.Kind.PAIRING and row.person:
            return reverse("people:person", args=[row.person.uuid])
        return reverse("rounds:door", args=[row.uuid], query={**self.door_query, "round": row.table.uuid})

    @cached_property
    def _menu_url_start(self) -> str:
        return self.table_query.build_url({MENU: ""})

    def _build_column(self, key: str, build_cell: Callable[[ShownRow], object]) -> ListColumn:
        """Return a column whose heading sorts and filters."""
        facet = self.table_query.facets[key]
        context = {"url": self._menu_url_start + quote(key)}
        mark = "fx" if facet.column and facet.column.formula else ""
        menu = HeadMenu("rounds/column_menu_link.html", context, self.table_query.is_filtered_by(facet), mark=mark)
        return ListColumn(
            facet.label, build_cell, sort=facet.sort, name=key, menu=menu, numeric=facet.kind in NUMBER_TYPES
        )

    @cached_property
    def _row_numbers(self) -> dict[int, int]:
        row_ids = (
            Row.objects.filter(table__in=self.table_query.tables).order_by(*Row.ORDER).values_list("pk", flat=True)
        )
        return {row_id: number for number, row_id in enumerate(row_ids, start=1)}

    def _list_target_columns(self) -> list[ListColumn]:
        def link_row(read_title: Callable[[Row], object]) -> Callable[[ShownRow], Cell]:
            def build_cell(shown_row: ShownRow) -> Cell:
                # A file has the mark under 结果, so that its names can be read again.
                tags = ((shown_row.departure, ""),) if shown_row.departure and not self._is_export else ()
                return Cell(read_title(shown_row.row), href=self.build_name_url(shown_row), tags=tags)

            return build_cell

        def read_door(row: Row) -> object:
            return row.typed_door if row.is_unmatched else row.home

        if self.table_query.is_free:
            return [ListColumn(gettext_lazy("序号"), link_row(lambda row: self._row_numbers[row.pk]), name=ROW_NUMBER)]
        if self.table.target == Table.Target.PEOPLE:
            name = self._build_column(NAME, link_row(lambda row: row.title))
            return [name, self._build_column(DOOR, lambda shown_row: read_door(shown_row.row))]
        if self.table.visits_residents:
            door = self._build_column(DOOR, link_row(lambda row: read_door(row) or row.typed_name))
            return [door, self._build_column(NAME, lambda shown_row: shown_row.names)]
        return [
            self._build_column(DOOR, link_row(lambda row: f"{row.typed_door} {row.typed_name}".strip() or row.home))
        ]

    def _list_cell_choices(self, column: Column) -> list[tuple[str, Text]]:
        """Return a cell's options followed by "unsure" and "declined" where allowed, or [] if the cell is typed."""
        if column.fact in self.facts:
            choices = list_fact_choices(self.facts[column.fact])
            other_answers = [UNSURE, DECLINED]
        else:
            options = column.options if column.kind in {ONE, YES_NO} else ()
            choices = [(option, translate_wording(option)) for option in options]
            is_nobody_asked = self.table.target in {Table.Target.FREE, Table.Target.BUILDINGS}
            other_answers = [] if is_nobody_asked else column.other_answers
        if not choices:
            return []
        return [*choices, *((word, translate_wording(word)) for word in other_answers)]

    @cached_property
    def _suggestions(self) -> dict[str, list[str]]:
        return load_suggestions(self.table_query.rows, self.table_query.columns)

    def _is_confirmable(self, column: Column) -> bool:
        """Return whether a cell is asked for, and shows all that it holds, so that its text can be saved again."""
        is_asked = any(column.key in hand_out.asked_keys.split() for hand_out in self.table_query.hand_outs)
        return is_asked and not column.fact and not column.secret and column.kind != PERSON

    def _build_editor(self, column: Column) -> CellEditor:
        def get_editable_row(row: Row) -> Row | None:
            row.table = self.table_query.tables[row.table_id]  # spares a query for each row

            # In a table that fills the gaps of a spreadsheet, `prefilled` has the keys of the columns that the sheet
            # already answers for this row. Their cells are locked, except for facts, which can still be corrected.
            is_prefilled = not column.fact and column.key in row.prefilled.split()
            # What was entered here can be put right after a move, but her record is now another community's.
            is_elsewhere = column.fact and row.has_moved_away and row.pk not in self.left_since
            return None if is_prefilled or is_elsewhere else row

        return CellEditor(
            subject=get_editable_row,
            read=lambda row: self.store.read_values([(row, column.key)])[0],
            store=self.store,
            lock_first=lock_people_at,
            writes_through=bool(column.fact),
            choices=self._list_cell_choices(column),
            max_length=LONGEST_ANSWER,
            styles={option: _choose_style(column, option) for option in column.options},
            list_suggestions=lambda: self._suggestions.get(column.key, []),
            awaits_value=partial(_awaits_value, column) if self._is_confirmable(column) else None,
            holds_amounts=column.kind == MONEY,
        )

    def _build_sum_cell(self, column: Column) -> Cell:
        total = self.table_query.sums.get(column.key, Total())
        note = _("合计")
        if total.left_out:
            note = _("%(name)s（%(title)s）") % {"name": note, "title": describe_left_out(total)}
        return Cell(format_total(column, total), note=note)

    def _build_computed_column(self, column: Column) -> ListColumn:
        # The page's script fetches all rows anew if a change also shows in those below it.
        style = "computed follows-above" if is_running(column) else "computed"

        def build_cell(shown_row: ShownRow) -> Cell:
            value = shown_row.get_value(column)
            if value == FAILED:
                return Cell(translate_wording(value), style=f"{style} late")
            text = format_amount_cell(value) if column.kind == MONEY else value
            return Cell(text, style=style, value=_to_exported_value(column, value))

        footer = partial(self._build_sum_cell, column) if column.has_total else None
        return replace(self._build_column(column.key, build_cell), shown=not column.hidden, footer=footer)

    def _build_editable_column(self, column: Column) -> ListColumn:
        if column.formula:
            return self._build_computed_column(column)

        editor = self._build_editor(column)
        fact = self.facts.get(column.fact)
        typed_column = replace(column, kind=self.table_query.facets[column.key].kind) if fact else column

        def build_cell(shown_row: ShownRow) -> Cell:
            if not column.fact and column.key in shown_row.row.prefilled.split():
                return Cell(_("表中已有"), style="soft", value="")

            value = shown_row.get_value(column)
            if column.kind == PHOTO and value == HAS_PHOTO:
                return Cell(translate_wording(value), href=self._build_row_url(shown_row.row, photo=column.key))
            exported_value = _to_exported_value(typed_column, value)
            answer = shown_row.progress.latest_answers.get(column.key)
            if column.secret and self._is_export and answer and answer.sealed:
                exported_value = read_whole_value(column, answer)
            if self._is_export and fact and is_phone_fact(fact) and "*" in value:
                exported_value = shown_row.roll.get_text(shown_row.row, column) or None
            tags = () if self._is_export else self.table_query.due_rows.list_tags(shown_row.row.pk, column.key)
            return Cell(editor.describe(value), style=_choose_style(column, value), tags=tags, value=exported_value)

        is_typed = is_editable_fact(fact) if fact else column.kind != PHOTO
        # A page that was opened before the table ended still sends its edits, and is told why they are refused.
        is_late_edit = self.request.method == "POST" and not self.table_query.is_joined
        return replace(
            self._build_column(column.key, build_cell),
            shown=not column.hidden,
            editor=editor if is_typed and (self.table_query.is_editable or is_late_edit) else None,
            footer=partial(self._build_sum_cell, column) if column.has_total else None,
        )

    def _build_note_cell(self, shown_row: ShownRow) -> Cell:
        answers = shown_row.progress.latest_answers.values()
        notes = _("；").join(answer.note for answer in answers if answer.note)
        return Cell(notes, note=" ".join(answer.report_number for answer in answers if answer.report_number))

    def _describe_state(self, shown_row: ShownRow) -> tuple[Text, str]:
        """Return the label and the style of a row's progress, which a plain row lacks."""
        row = shown_row.row
        outcome = row.turn_outcome
        if row.hand_out is None:
            return "", ""
        if not outcome and self.table.kind == Table.Kind.PAIRING:
            return (_("待评估"), "soft") if shown_row.is_open else (_("已评估"), "tag tag--brand")
        if not outcome:
            return ("", "") if shown_row.departure else (_("待办"), "soft")

        style = _STYLES.get(Row.Outcome(outcome), "tag tag--gold")
        if outcome == Row.Outcome.REACHED and row.hand_out.asked_keys:
            return row.get_turn_outcome_display(), style  # a label such as 无变化 would not fit a row with answers
        return self._outcomes_by_hand_out[row.hand_out_id].get(outcome) or row.get_turn_outcome_display(), style

    def _build_progress_cell(self, shown_row: ShownRow) -> Cell:
        label, style = self._describe_state(shown_row)
        attempt = next(filter(is_contact, reversed(shown_row.progress.turn_attempts)), None) if label else None
        note = f"{format_short_date(to_local_date(attempt.at))} {attempt.get_channel_display()}" if attempt else ""
        return Cell(label, style=style, note=note)

    def _build_result_cell(self, shown_row: ShownRow) -> Cell:
        """Return a file's cell 结果: the row's progress and its marks."""
        row = shown_row.row
        label, _style = self._describe_state(shown_row)
        note = ""
        if label and row.noted_at:
            _unit_name, _separator, worker_name = shown_row.noted_by.rpartition(" · ")  # "<unit> · <name>"
            note = f"{format_short_date(to_local_date(row.noted_at))} {worker_name}"

        if label and shown_row.departure:
            label = _("%(name)s（%(title)s）") % {"name": label, "title": shown_row.departure}
        return Cell(label or shown_row.departure, tags=shown_row.tags, note=note)

    def _build_last_contact_cell(self, shown_row: ShownRow) -> Cell:
        attempt = next(filter(is_contact, reversed(shown_row.progress.attempts)), None)
        if attempt is None:
            return Cell()
        tags = ((_("未联系上"), ""),) if attempt.outcome == Outcome.MISSED else ()
        return Cell(to_local_date(attempt.at), tags=tags, note=attempt.get_channel_display())

    def _build_button_cell(self, outcome: str, shown_row: ShownRow) -> Cell:
        """Return the button that notes an outcome; a finished row has only 撤回 (undo), in the first of these columns.

        An attempt is one recorded visit or call. The table offers to undo it only if the row has no answers. Attempts
        with answers are withdrawn on the door's page.
        """
        labels = self._outcomes_by_hand_out.get(shown_row.row.hand_out_id, {})
        if outcome not in labels:
            return Cell()
        if shown_row.is_open:
            return self._build_post_cell(shown_row, labels[outcome], outcome)

        is_first_column = outcome == next(iter(labels))
        can_undo = shown_row.progress.attempts and not shown_row.progress.answers
        if is_first_column and can_undo:
            return self._build_post_cell(shown_row, _("撤回"), outcome=_UNDO)
        return Cell()

    def _build_post_cell(self, shown_row: ShownRow, label: Text, outcome: str) -> Cell:
        can_be_contacted = not shown_row.departure or shown_row.row.pk in self.left_since
        if outcome != _UNDO and not can_be_contacted:
            return Cell()

        query = self.request.GET.copy()
        query["stop"] = str(shown_row.row.uuid)
        query["outcome"] = outcome
        return Cell(label, post=f"{self.request.path}?{query.urlencode()}")

    def _build_contact_cell(self, shown_row: ShownRow) -> Cell:
        row = shown_row.row
        if row.way == Table.Way.NONE or not row.asked_columns:
            return Cell()

        is_offered = shown_row.progress.lacks_contact or (shown_row.is_open and row.asked_since is not None)
        return self._build_post_cell(shown_row, self.table.met_label, MET) if is_offered else Cell()

    def _build_assessment_cell(self, shown_row: ShownRow) -> Cell:
        if not shown_row.is_open:
            return Cell()
        return Cell(_("登记帮扶需求"), href=f"{self.request.path}?assess={shown_row.row.uuid}", style="button")

    def _build_phone_cell(self, shown_row: ShownRow) -> Cell:
        person = shown_row.row.person
        if shown_row.departure:
            return Cell()
        if not person or not person.phone:
            return Cell() if self.table.columns else Cell(_("未留电话"))

        cell = build_call_cell(person, self.viewer)
        takes_result = self.table_query.is_editable and self.table.kind != Table.Kind.PAIRING and not self.day
        if not cell.post or not takes_result:
            return cell

        # A result that is noted on her record would leave the row waiting.
        query = {"round": shown_row.row.table.uuid, DIALLED_FROM: self.request.GET.urlencode()}
        return Cell(cell.text, post=reverse("rounds:door", args=[shown_row.row.uuid], query=query), value="")

    def _build_edit_cell(self, shown_row: ShownRow) -> Cell:
        if shown_row.row.is_unmatched:
            return Cell(
                _("匹配"),
                href=self.table_query.build_url({"do": "match", "id": str(shown_row.row.uuid)}),
                style="button",
            )
        if not self.build_name_url(shown_row):
            return Cell()
        return Cell(_("编辑"), href=self._build_row_url(shown_row.row), style="button")

    def _list_button_columns(self) -> list[ListColumn]:
        cells: list[tuple[Text, Callable[[ShownRow], Cell]]] = []
        if self.table.kind == Table.Kind.PAIRING:
            cells.append((_("评估"), self._build_assessment_cell))
        elif self.table.target == Table.Target.PEOPLE:
            cells.append((_("电话"), self._build_phone_cell))

        # Where columns are asked, SKIPPED has no button. It is noted on the door's page or by the bulk action.
        asks_columns = bool(self.table.asked_columns)
        for outcome, label in self.outcomes.items():
            if not (outcome == Outcome.SKIPPED and asks_columns):
                cells.append((label, partial(self._build_button_cell, outcome)))
        if self.outcomes and asks_columns and self.table.visits_residents:
            cells.append((self.table.met_label, self._build_contact_cell))
        return [ListColumn(label, build_cell, exported=False) for label, build_cell in cells]

    def _add_tags(self, column: ListColumn) -> ListColumn:
        """Return a column whose cells carry their rows' tags on the page; paper must not tell who is in hospital."""
        if self._is_export or self.request.GET.get("do") == "print":
            return column

        def build_cell(shown_row: ShownRow) -> Cell:
            content = cast("Callable[[ShownRow], object]", column.cell)(shown_row)
            cell = content if isinstance(content, Cell) else Cell(content)
            return replace(cell, tags=(*cell.tags, *shown_row.tags))

        return replace(column, cell=build_cell)

    def _list_work_columns(self) -> list[ListColumn]:
        """Return who has each row and how far it is, while some are handed out. A file keeps its released columns."""
        handler = self._build_column(HANDLER, lambda shown_row: shown_row.handler)
        if not self._is_export:
            progress = ListColumn(gettext_lazy("进展"), self._build_progress_cell, sort="turn_outcome", name=OUTCOME)
            return [handler, progress] if self.table_query.is_handed_out else []

        columns = []
        if not self.table_query.is_free:
            columns.append(ListColumn(gettext_lazy("结果"), self._build_result_cell, sort="turn_outcome", name=OUTCOME))
        if self._has_contacts:
            columns.append(replace(handler, label=gettext_lazy("经办人")))
            columns.append(self._build_column(CONTACT, self._build_last_contact_cell))
        return columns

    def list_columns(self) -> list[ListColumn]:
        """Return the table's columns."""
        # The door's page asks for a note only with an answer that calls for help or reports a fault.
        consequences = {consequence for column in self.table.columns for consequence in column.consequences}
        has_notes = bool(consequences & {Consequence.HELP, Consequence.FAULT})

        columns = self._list_target_columns()
        if self.takes_named_rows:
            columns = [replace(column, names_new_row=True) for column in columns]
        columns[-1] = self._add_tags(columns[-1])
        if self.table_query.is_joined:
            titles = self.table_query.community_titles
            community = ListColumn(
                gettext_lazy("社区"), lambda shown_row: titles[shown_row.row.table.place_path], name="row_community"
            )
            columns.insert(1, replace(community, sort=BY_COMMUNITY))

        columns += [self._build_editable_column(column) for column in self.table_query.columns]
        if has_notes:
            columns.append(ListColumn(gettext_lazy("说明"), self._build_note_cell))
        columns += self._list_work_columns()
        if not self.table_query.is_editable:
            return columns

        columns += self._list_button_columns()
        if self.table.kind != Table.Kind.PAIRING:
            new_column = Link(_("新增列"), reverse("rounds:column", args=[self.table.uuid]), "plus")
            columns.append(ListColumn(_("编辑"), self._build_edit_cell, exported=False, head_link=new_column))
        return columns
