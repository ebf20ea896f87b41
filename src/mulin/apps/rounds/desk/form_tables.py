"""Tables for a superior's form: its gaps become the columns, and the answers fill the form.

The form is a spreadsheet from a higher authority, filled from the roll (the register of residents). A gap is a column
that stays empty for some people, who are `gap.people`. `gap.fact` is the field of the roll that would fill the column,
or "" if the roll has no such field.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import date, datetime
from functools import cached_property
from typing import Any

from django.db import transaction
from django.db.models import QuerySet
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.hand_outs import FILE_KEPT_AFTER_DEADLINE
from mulin.apps.rounds.actions.tables import (
    LONGEST_TITLE,
    TableTerms,
    add_target_row,
    compute_keeping_days,
    create_tables,
)
from mulin.apps.rounds.desk.circular_tables import build_sharing_url
from mulin.apps.rounds.desk.starting import build_initial_terms, list_handlers, open_created_tables
from mulin.apps.rounds.forms.first_columns import OfferedColumn
from mulin.apps.rounds.forms.tables import TableChoices, TableForm
from mulin.apps.rounds.models import TABLE_PERMISSION, Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.circulars import build_unfilled_filter
from mulin.apps.rounds.queries.form_columns import is_no_answer, list_table_columns
from mulin.apps.rounds.queries.form_rows import list_table_row_sources
from mulin.apps.rounds.queries.hand_outs import Progress, count_progress
from mulin.apps.rounds.queries.resident_filters import RowCounter
from mulin.apps.rounds.queries.rows import STILL_HERE, load_progress, select_rows
from mulin.apps.rounds.queries.targets import Target, TargetList, require_permitted_selection
from mulin.apps.rounds.roll_imports import open_column_writers
from mulin.apps.rounds.rules.columns import (
    MOST_COLUMNS,
    NOTHING,
    Column,
    explain_refused_subject,
    require_no_ethnic_group,
)
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports import form_gaps
from mulin.core.exports.form_gaps import FormGap, GapFiller, GappedForm, GapRound
from mulin.core.gate import Viewer
from mulin.core.people.facts import NO, YES, Selection, list_facts
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.practices.state import get_feature_switches
from mulin.core.questions import LONGEST_LABEL, MOST_OPTIONS, ONE, TEXT
from mulin.core.records.locking import lock_row
from mulin.core.refusals import require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

_ASKED_WITHOUT_ANSWER = ""  # the cell stays empty, but is no longer a gap


def _offer_gap(number: int, gap: FormGap, people_count: int) -> OfferedColumn:
    """Offer a column for a form's gap.

    A column for a fact takes its choices from the roll's field, so it has no options of its own. Any other offers the
    gap's options if there are at least two and at most `MOST_OPTIONS`, and is otherwise answered in free text.
    """
    distinct_options = tuple(dict.fromkeys(gap.options))
    is_choice = not gap.fact and 1 < len(distinct_options) <= MOST_OPTIONS
    options = distinct_options if is_choice else ()
    kind = ONE if is_choice else TEXT
    label = gap.label[:LONGEST_LABEL]
    column = Column(f"c{number}", kind, label, options, fact=gap.fact, form_column=gap.column)

    is_unknown_to_roll = not gap.fact and len(gap.people) == people_count
    remark = _("档案中无此项") if is_unknown_to_roll else _("缺 %(n)s 人") % {"n": len(gap.people)}
    return OfferedColumn(column, ticked=gap.proposed, remark=remark, refusal=explain_refused_subject(column))


def _list_targets(gapped_form: GappedForm, columns: Sequence[Column]) -> list[Target]:
    """Return those on the form who lack an answer to at least one of the columns."""
    people_lacking = {gap.column: gap.people for gap in gapped_form.gaps}
    targets = []
    for person_id, path in gapped_form.people.items():
        prefilled = [
            column.key
            for column in columns
            if column.form_column and person_id not in people_lacking.get(column.form_column, ())
        ]
        if len(prefilled) < len(columns):
            targets.append(Target(path, person_id, prefilled=" ".join(prefilled)))

    return targets


class FormTableStart:
    """The action 上门补齐 on a form's page; the form is read only when the action is opened."""

    def __init__(self, request: Request, read_form: Callable[[], GappedForm]) -> None:
        self.viewer = request.viewer
        self.now = timezone.now()
        self.read_form = read_form

    @cached_property
    def gapped_form(self) -> GappedForm:
        """The form with its gaps."""
        return self.read_form()

    def build_form(self, *form_data: Any) -> TableForm:
        """Build the table's form, with a column for each gap."""
        gapped_form = self.gapped_form
        community_paths = sorted(set(map(get_community_path, gapped_form.people.values())))
        choices = TableChoices(
            handlers=list_handlers(self.viewer, community_paths, self.now),
            offers=[_offer_gap(number, gap, len(gapped_form.people)) for number, gap in enumerate(gapped_form.gaps, 1)],
            facts=list_facts(self.viewer, internal=True),
        )
        initial = build_initial_terms(TEMPLATES[Table.Kind.FORM], self.viewer, community_paths, self.now)
        initial |= {
            "title": gapped_form.title[:LONGEST_TITLE],
            "file": {
                "name": gapped_form.file_name,
                "columns": gapped_form.column_count,
                "filled": gapped_form.column_count - len(gapped_form.gaps),
                "gaps": len(gapped_form.gaps),
                "people": len(gapped_form.people),
            },
        }
        form = TableForm(*form_data, choices=choices, initial=initial)
        form.fields["due_on"].required = True  # the file is kept until then
        return form

    def create(self, form: TableForm) -> str:
        """Create the tables, have the form's file kept for them, and return the address that shows them."""
        gapped_form = self.gapped_form
        terms = form.read_terms()
        require(terms.columns, _("请至少保留一列。"))
        require_permitted_selection(Selection.from_query(gapped_form.selection))
        require_no_ethnic_group(gapped_form.title)

        with transaction.atomic():
            tables = create_tables(
                kind=Table.Kind.FORM,
                terms=terms,
                targets=TargetList(Table.Target.PEOPLE, _list_targets(gapped_form, terms.columns)),
                form=(gapped_form.key, gapped_form.url),
                by=self.viewer,
                now=self.now,
                key=form.cleaned_data["key"],
            )
            gapped_form.keep(form.cleaned_data["due_on"] + FILE_KEPT_AFTER_DEADLINE)
            return open_created_tables(tables, terms, self.viewer, self.now)


def _may_start_tables(viewer: Viewer) -> bool:
    return viewer.can_somewhere(TABLE_PERMISSION) and get_feature_switches().is_enabled_for("rounds:new", viewer)


def _build_action(request: Request, read_form: Callable[[], GappedForm]) -> Action | None:
    if not _may_start_tables(request.viewer):
        return None

    start = FormTableStart(request, read_form)
    return Action(
        _("上门补齐"),
        start.create,
        start.build_form,
        note=TEMPLATES[Table.Kind.FORM].note,
        button=_("创建登记表"),
        success=_("登记表已创建。"),
        icon="door-open",
        frequent=True,
        fields="rounds/table_fields.html",
    )


def _select_form_tables(form_key: str, place_path: str, viewer: Viewer) -> QuerySet[Table]:
    tables = Table.objects.filter(form_key=form_key, place_path__startswith=place_path)
    return gate.filter_visible(tables, viewer, "list").order_by("pk")


def _list_tables(form_key: str, place_path: str, viewer: Viewer) -> list[GapRound]:
    tables = list(_select_form_tables(form_key, place_path, viewer))
    if not tables:
        return []

    progress_by_table = count_progress(select_rows(viewer, RESULTS).filter(table__in=tables), "table")

    gap_tables = []
    for table in tables:
        progress = progress_by_table.get(table.pk, Progress())
        url = reverse("rounds:round", args=[table.uuid])
        is_running = progress.left > 0 and table.closed_at is None
        if progress.total:  # a plain table has no progress
            gap_tables.append(
                GapRound(table.title, url, done=progress.done, total=progress.total, is_running=is_running)
            )
    return gap_tables


def _convert_for_form(column: Column, value: str) -> str | bool | None:
    """Return what an answer writes into the form's cell if the roll leaves that cell empty, or None for nothing."""
    if is_no_answer(column, value):
        return _ASKED_WITHOUT_ANSWER
    if not column.fact:
        return value

    # An answer about a fact is stored in the roll, from which the form is filled, so it usually writes nothing here.
    # The answers yes, no and "there is none" are passed on, since the last two may leave the roll's field empty.
    # For example, the roll records who lives alone, but has no entry for somebody who does not.
    cell_by_answer: dict[str, str | bool] = {YES: True, NO: False, NOTHING: "无"}
    return cell_by_answer.get(value)


def _load_answers(form_key: str, place_path: str, viewer: Viewer) -> dict[int, dict[str, str | bool]]:
    tables = list(_select_form_tables(form_key, place_path, viewer))
    if not tables:
        return {}

    # Also the rows of those who have left since, whom the form may still list.
    answered_rows = Row.objects.filter(table__in=tables, person__merged_into=None).exclude(outcome="")
    rows = gate.filter_visible(answered_rows, viewer, "list").prefetch_related("table")

    answers: dict[int, dict[str, str | bool]] = {}
    for progress in load_progress(list(rows.order_by("table", "pk"))).values():
        for column in progress.row.table.columns:
            answer = progress.latest_answers.get(column.key)
            if not answer or not column.form_column:
                continue
            value = _convert_for_form(column, answer.value)
            if value is not None and progress.row.person_id:
                answers.setdefault(progress.row.person_id, {})[column.form_column] = value
    return answers


def _find_answer_table(gapped_form: GappedForm, viewer: Viewer) -> Table | None:
    """Return the table in which a form that the office has sent is being completed."""
    tables = Table.objects.filter(form_url=gapped_form.url, closed_at=None)
    return gate.filter_visible(tables, viewer, "read").order_by("pk").last()


def _list_typed_columns(gapped_form: GappedForm) -> list[Column]:
    """Return a column for each gap that a table may ask; those that residents can answer come first."""
    offers = [_offer_gap(number, gap, len(gapped_form.people)) for number, gap in enumerate(gapped_form.gaps, 1)]
    offers.sort(key=lambda offer: not offer.ticked)
    return [offer.column for offer in offers if not offer.refusal][:MOST_COLUMNS]


def _list_new_targets(gapped_form: GappedForm, table: Table) -> list[Target]:
    listed_ids = set(table.rows.values_list("person", flat=True))
    return [target for target in _list_targets(gapped_form, table.columns) if target.person_id not in listed_ids]


def _count_unfilled(gapped_form: GappedForm, viewer: Viewer) -> int | None:
    if not _may_start_tables(viewer):
        return None

    if table := _find_answer_table(gapped_form, viewer):
        unfilled_rows = select_rows(viewer).filter(STILL_HERE, build_unfilled_filter(table.columns), table=table)
        return unfilled_rows.count() + len(_list_new_targets(gapped_form, table))

    columns = _list_typed_columns(gapped_form)
    return len(_list_targets(gapped_form, columns)) if columns else None


def _create_answer_table(gapped_form: GappedForm, due_on: date, viewer: Viewer, now: datetime) -> Table:
    template = TEMPLATES[Table.Kind.FORM]
    columns = _list_typed_columns(gapped_form)
    require(columns, _("这张表没有可以在线补填的列。"))
    require_permitted_selection(Selection.from_query(gapped_form.selection))

    title = gapped_form.title[:LONGEST_TITLE]
    terms = TableTerms(title=title, purpose=template.purpose, keep_months=template.keep_months, columns=columns)
    targets = TargetList(Table.Target.PEOPLE, _list_targets(gapped_form, columns))
    form = (gapped_form.key, gapped_form.url)
    table, *_others = create_tables(kind=Table.Kind.FORM, terms=terms, targets=targets, form=form, by=viewer, now=now)

    # It is needed for this form only, so nobody is asked about it each year.
    Table.objects.filter(pk=table.pk).update(**compute_keeping_days(due_on, table.keep_months, to_local_date(now)))
    return table


def _open_answer_table(gapped_form: GappedForm, due_on: date, viewer: Viewer, now: datetime) -> tuple[str, str]:
    require(gapped_form.people, _("所选范围内没有对象，请重新选择。"))
    with transaction.atomic():
        # Two colleagues who press at once must get one table.
        lock_row(Place, path=get_community_path(next(iter(gapped_form.people.values()))))
        table = _find_answer_table(gapped_form, viewer) or _create_answer_table(gapped_form, due_on, viewer, now)
        for target in _list_new_targets(gapped_form, table):
            add_target_row(table=table, target=target, by=viewer)
    return reverse("rounds:round", args=[table.uuid]), build_sharing_url(table)


def register_gap_filler() -> None:
    form_gaps.register(
        GapFiller(
            _build_action,
            _list_tables,
            _load_answers,
            list_table_columns,
            open_column_writers,
            _count_unfilled,
            _open_answer_table,
            RowCounter,
            list_table_row_sources,
        )
    )
