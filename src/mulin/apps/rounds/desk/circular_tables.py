"""A table as a circular (街道下发): each community gets its own plain copy, and the office reads the submitted ones.

The office reads the rows as they are now, so a cell that is filled after 报送 reaches it too. A source is the slug of a
ready-made template or the uuid of a table.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime

from django.db.models import Count, Max, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.rounds.actions.tables import LONGEST_TITLE, TableTerms, create_tables, has_results, set_table_closed
from mulin.apps.rounds.desk.shown_rows import ShownRow, load_shown_rows
from mulin.apps.rounds.desk.table_query import JOINED, SUBMITTED, UNFILLED, TableQuery
from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.circulars import build_unfilled_filter, list_expected_columns, select_sent_tables
from mulin.apps.rounds.queries.hand_outs import list_askable_columns
from mulin.apps.rounds.queries.periods import select_latest_periods
from mulin.apps.rounds.queries.rows import RELATED, STILL_HERE, select_counted_rows
from mulin.apps.rounds.queries.targets import RESIDENT_TARGETS, RowRule, TargetList, find_targets, list_rule_targets
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.kinds import ROW_LABELS, TEMPLATES, TableTemplate, build_template
from mulin.core import gate
from mulin.core.circulars import kinds
from mulin.core.circulars import models as circulars
from mulin.core.circulars.actions.sending import CircularTerms, send_circular
from mulin.core.circulars.kinds import PREVIEW_ROWS, CircularKind, Delivery, Figures, PreviewColumn, Work, Workload
from mulin.core.circulars.models import Circular
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.facts import Selection, list_facts
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path, get_community_title, list_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Cell, Link
from mulin.core.workbench.action_pages import Text

_MOST_LISTED_TABLES = 60
_LOCAL_CONDITIONS = {"community", "grid", "compound", "building"}


def _select_sendable_tables(viewer: Viewer) -> QuerySet[Table]:
    return gate.filter_visible(Table.objects.exclude(kind=Table.Kind.PAIRING), viewer, "list")


def _load_source(source: str, viewer: Viewer) -> tuple[TableTemplate, Table | None]:
    """Return what the copies start with, and the table that they copy if the source is one."""
    uuid = parse_uuid(source)
    original = _select_sendable_tables(viewer).filter(uuid=uuid).first() if uuid else None
    if original:
        return build_template(original), original
    if source not in TEMPLATES:
        raise Refusal(_("请从列表中选择。"))
    return TEMPLATES[source], None


def _require_same_everywhere(template: TableTemplate, viewer: Viewer) -> None:
    """Refuse a table whose rule or columns make sense in one community only."""
    require(list_askable_columns(template.columns), _("这张登记表还没有要填的列，请先新增列。"))
    if template.selection and template.target in RESIDENT_TARGETS:
        keys = {condition.key for condition in Selection.from_query(template.selection).conditions}
        require(keys.isdisjoint(_LOCAL_CONDITIONS), _("这张登记表按社区、网格或楼栋筛选，请先修改名单条件。"))

    fact_columns = [column for column in template.columns if column.fact]
    for community in list_communities() if fact_columns else ():
        fact_keys = {fact.key for fact in list_facts(viewer, community.path, internal=True)}
        for column in fact_columns:
            require(column.fact in fact_keys, _("“%(column)s”不是每个社区的档案都有。") % {"column": column.title})


def _create_copies(
    circular: Circular, source: str, communities: Sequence[Place], viewer: Viewer, now: datetime
) -> list[Table]:
    template, original = _load_source(source, viewer)
    paths = [community.path for community in communities]
    targets = TargetList(template.target, [])
    if template.selection is not None:
        targets = find_targets(
            template.target, template.selection, paths, viewer, now, matches_any=template.matches_any
        )

    kind = original.kind if original else source
    if kind not in Table.Kind.values or kind == Table.Kind.FORM:
        kind = Table.Kind.TABLE
    terms = TableTerms(
        title=circular.title[:LONGEST_TITLE],
        purpose=template.purpose or TEMPLATES[Table.Kind.FORM].purpose,
        keep_months=template.keep_months,
        columns=template.columns,
    )
    return create_tables(kind=kind, terms=terms, targets=replace(targets, communities=paths), by=viewer, now=now)


def _join_series(tables: Sequence[Table], circular: Circular) -> None:
    Table.objects.filter(pk__in=[table.pk for table in tables]).update(series=circular.uuid)


def _is_made_for_sending(table: Table, viewer: Viewer) -> bool:
    """Return whether the sender has set a table up and nobody has used it, so that its community needs no copy."""
    is_own_and_whole = table.made_by == viewer.ref and table.areas in {"", table.place_path}
    is_single = table.series is None and table.period_key is None and table.closed_at is None
    return is_own_and_whole and is_single and not table.hand_outs.exists() and not has_results(table)


def send_started_tables(tables: Sequence[Table], due_on: date | None, viewer: Viewer, now: datetime) -> Circular:
    """Make one circular of the tables that the office has started for a list of residents of several communities."""
    communities = list(list_communities().filter(path__in=[table.place_path for table in tables]))
    return send_circular(
        kind=Circular.Kind.TABLE,
        terms=CircularTerms(title=tables[0].title, communities=communities, due_on=due_on),
        deliver=lambda circular, _communities: _join_series(tables, circular),
        by=viewer,
        now=now,
    )


def _measure_tables(tables: Sequence[Table], viewer: Viewer) -> dict[int, Figures]:
    """Return the figures of some tables by primary key, in two queries. The row of somebody who has gone has no gap."""
    rows = select_counted_rows(viewer, RESULTS).filter(table__in=tables).order_by()
    row_counts = rows.values_list("table").annotate(
        count=Count("pk"), present=Count("pk", filter=STILL_HERE), noted_at=Max("noted_at")
    )
    cells = Answer.objects.filter(shown_in__in=rows.filter(STILL_HERE).values("pk")).order_by()
    cell_counts = {
        (table_id, key): count
        for table_id, key, count in cells.values_list("shown_in__table", "column").annotate(count=Count("pk"))
    }

    figures = {table.pk: Figures() for table in tables}
    expected_columns = {table.pk: list_expected_columns(table.columns) for table in tables}
    for table_id, row_count, present_count, noted_at in row_counts:
        gaps = (present_count - cell_counts.get((table_id, column.key), 0) for column in expected_columns[table_id])
        figures[table_id] = Figures(row_count, sum(gaps), changed_at=noted_at)
    return figures


def _build_preview_cell(shown_row: ShownRow, column: Column, *, is_expected: bool) -> Cell:
    is_gap = is_expected and column.key not in shown_row.progress.latest_answers and not shown_row.departure
    text = shown_row.roll.describe(column, shown_row.get_value(column))
    return Cell(text, tags=((_("没填"), "gold"),) if is_gap else ())


def _build_preview_columns(table_query: TableQuery) -> list[PreviewColumn]:
    table = table_query.table
    rows = list(table_query.rows.select_related(*RELATED).order_by(*Row.ORDER)[:PREVIEW_ROWS])
    shown_rows = load_shown_rows(table_query, rows, is_export=False)

    columns = []
    if table.visits_residents:
        label = _("姓名") if table.target == Table.Target.PEOPLE else _("住户")
        columns.append(PreviewColumn(label, [Cell(f"{each.names} {each.departure}".strip()) for each in shown_rows]))
    if not table_query.is_free:
        columns.append(PreviewColumn(_("门牌"), [Cell(shown_row.row.door_title) for shown_row in shown_rows]))

    expected_columns = list_expected_columns(table.columns)
    for column in table.columns:
        is_expected = column in expected_columns
        cells = [_build_preview_cell(shown_row, column, is_expected=is_expected) for shown_row in shown_rows]
        if not column.hidden:
            columns.append(PreviewColumn(column.title, cells, is_asked=is_expected or not column.fact))
    return columns


def build_sharing_url(table: Table) -> str:
    """Return the address of 分派 for the rows of a table that nobody has filled."""
    return reverse("rounds:round", args=[table.uuid], query={"state": UNFILLED, "do": "again"})


class TableKind(CircularKind):
    """What circulars need of tables."""

    def is_offered(self, viewer: Viewer) -> bool:
        """Return whether tables are switched on."""
        return get_feature_switches().is_enabled_for("rounds:new", viewer)

    def list_sources(self, viewer: Viewer) -> Mapping[Text, Mapping[str, Text]]:
        """Return the ready-made templates, and the latest tables with one for each series."""
        labels: dict[str, Text] = {}
        listed_series = set()
        tables = select_latest_periods(_select_sendable_tables(viewer)).only("uuid", "title", "series", "place_path")
        for table in tables.order_by("-pk").iterator():
            if table.series is None or table.series not in listed_series:
                origin = pgettext("table", "街道下发") if table.series else get_community_title(table.place_path)
                labels[str(table.uuid)] = _("%(name)s（%(title)s）") % {"name": table.title, "title": origin}
                listed_series.add(table.series)
            if len(labels) == _MOST_LISTED_TABLES:
                break

        templates = {str(slug): each.name for slug, each in TEMPLATES.items() if each.icon and each.columns}
        return {_("常用模板"): templates, **({_("已有的登记表"): labels} if labels else {})}

    def find_source(self, circular: Circular) -> str:
        """Return one of the circular's tables."""
        table = select_sent_tables(circular).first()
        return str(table.uuid) if table else ""

    def measure_workload(self, source: str, viewer: Viewer, now: datetime) -> Workload:
        """Count the rows that the table's rule gives in each community; this names nobody."""
        template, _original = _load_source(source, viewer)
        _require_same_everywhere(template, viewer)

        row_counts = Counter[str]()
        if template.selection is not None:
            rule = RowRule(template.target, template.selection, matches_any=template.matches_any)
            targets = list_rule_targets(rule, viewer, now, logged=False)
            row_counts.update(get_community_path(target.path) for target in targets)

        expected_columns = list_expected_columns(template.columns)
        askable_columns = list_askable_columns(template.columns)
        added_columns = [column for column in askable_columns if column in expected_columns or not column.fact]
        shape = {"rows": ROW_LABELS[template.target], "n": len(template.columns)}
        return Workload(
            title=str(template.name),
            name=str(template.name),
            description=_("每行对应：%(rows)s · 共 %(n)s 列") % shape,
            row_counts=row_counts,
            added_columns=[column.title for column in added_columns],
            filled_column_count=sum(bool(column.fact) for column in template.columns if column not in added_columns),
        )

    def prepare_delivery(self, source: str, viewer: Viewer, now: datetime) -> Delivery:
        """Return the function that gives each community a copy without cells."""
        _template, original = _load_source(source, viewer)

        def deliver(circular: Circular, communities: Sequence[Place]) -> None:
            tables = []
            others = [community for community in communities if not original or community.path != original.place_path]
            if original and len(others) < len(communities) and _is_made_for_sending(original, viewer):
                Table.objects.filter(pk=original.pk).update(title=circular.title[:LONGEST_TITLE])
                tables.append(original)
                communities = others
            if communities:
                tables += _create_copies(circular, source, communities, viewer, now)
            _join_series(tables, circular)

        return deliver

    def add_communities(self, circular: Circular, communities: Sequence[Place], viewer: Viewer, now: datetime) -> None:
        """Give further communities a copy of one of the circular's tables."""
        source = self.find_source(circular)
        require(source, _("下发的登记表已删除，不能再加社区。"))
        _join_series(_create_copies(circular, source, communities, viewer, now), circular)

    def excuse_answers(self, answers: Sequence[circulars.Answer], viewer: Viewer, now: datetime) -> None:
        """End the tables that were not begun. Where only some are excused, theirs become the communities' own."""
        for answer in answers:
            tables = select_sent_tables(answer.circular).filter(place_path=answer.place_path)
            for table in tables:
                if not has_results(table):
                    set_table_closed(table=table, closed=True, by=viewer, now=now)
            if not answer.circular.is_withdrawn:
                tables.update(series=None)

    def load_work(self, request: Request, answer: circulars.Answer, now: datetime) -> Work:
        """Return the first rows of the community's table; after a merger it has the other community's too."""
        viewer = request.viewer
        own_tables = select_sent_tables(answer.circular).filter(place_path=answer.community.path)
        tables = list(gate.filter_visible(own_tables, viewer, "read"))
        if not tables:
            return Work(refusal=_("本社区的这张登记表已删除。"))

        table, *merged_tables = tables
        table_query = TableQuery(request, table, now)
        figures = _measure_tables(tables, viewer).values()
        unfilled_count = table_query.rows.filter(STILL_HERE, build_unfilled_filter(table.columns)).count()
        share = Cell(_("分派没填的 %(n)s 行") % {"n": unfilled_count}, href=build_sharing_url(table))
        return Work(
            columns=_build_preview_columns(table_query),
            row_count=sum(each.row_count for each in figures),
            gap_count=sum(each.gap_count for each in figures),
            fill=Cell(_("打开填写"), href=reverse("rounds:round", args=[table.uuid])),
            share=share if unfilled_count and table.closed_at is None else None,
            links=[
                Link(_("社区合并前的另一张表"), reverse("rounds:round", args=[merged.uuid]), "layers")
                for merged in merged_tables
            ],
        )

    def measure_answers(self, answers: Sequence[circulars.Answer], viewer: Viewer) -> Mapping[int, Figures]:
        """Count the rows and gaps that the communities' tables have now."""
        paths = [answer.place_path for answer in answers]
        tables = list(select_sent_tables(answers[0].circular).filter(place_path__in=paths))
        figures_by_table = _measure_tables(tables, viewer)
        figures_by_path = defaultdict[str, list[Figures]](list)
        for table in tables:
            figures_by_path[table.place_path].append(figures_by_table[table.pk])

        return {
            answer.pk: Figures(
                row_count=sum(each.row_count for each in own_figures),
                gap_count=sum(each.gap_count for each in own_figures),
                changed_at=max((each.changed_at for each in own_figures if each.changed_at), default=None),
            )
            for answer in answers
            if (own_figures := figures_by_path[answer.place_path])
        }

    def find_joined_url(self, circular: Circular, viewer: Viewer) -> str:
        """Return the page of the submitted rows."""
        table = gate.filter_visible(select_sent_tables(circular), viewer, "read").first()
        return reverse("rounds:round", args=[table.uuid], query={JOINED: SUBMITTED}) if table else ""

    def build_join_action(self, request: Request, circular: Circular, now: datetime) -> Action | None:
        """Return the action that leads to the workbook of the submitted rows, if there are any."""
        has_rows = circular.answers.filter(state=circulars.Answer.State.SUBMITTED, is_nil=False).exists()
        url = self.find_joined_url(circular, request.viewer) if has_rows else ""
        return Action("", lambda _form: f"{url}&save=sheet") if url else None


def register_circular_kind() -> None:
    kinds.register(Circular.Kind.TABLE, TableKind())
