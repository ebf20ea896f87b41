"""The page that starts a table: blank, from a template, from a list of residents, or as a copy of another."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cached_property, partial
from typing import Any

from django.contrib import messages
from django.db import transaction
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.hand_outs import MAX_DURATION
from mulin.apps.rounds.actions.tables import LONGEST_TITLE, TableTerms, create_tables
from mulin.apps.rounds.desk.circular_tables import send_started_tables
from mulin.apps.rounds.desk.table_templates import list_tiles
from mulin.apps.rounds.forms.first_columns import OfferedColumn
from mulin.apps.rounds.forms.row_rules import (
    BY_HAND,
    BY_RULE,
    PASTED,
    PREVIEW,
    REPEATED,
    SOURCES,
    RowChoices,
    RowFields,
)
from mulin.apps.rounds.forms.tables import TableChoices, TableForm
from mulin.apps.rounds.models import TABLE_PERMISSION, Table
from mulin.apps.rounds.queries.listed_rows import find_pasted_targets
from mulin.apps.rounds.queries.rows import log_table_access
from mulin.apps.rounds.queries.targets import (
    RowRule,
    TargetList,
    find_repeated_targets,
    find_targets,
    follow_places,
    list_person_targets,
    require_permitted_selection,
)
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.kinds import FORMER_TARGETS, TEMPLATES, TableTemplate, build_template
from mulin.core import gate, parsing
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.circulars.desk.sending import build_sending_url
from mulin.core.circulars.models import Circular
from mulin.core.circulars.policies import SEND_PERMISSION
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.facts import list_facts
from mulin.core.people.facts.selection import PER_HOUSEHOLD
from mulin.core.people.models import Person
from mulin.core.people.queries.list_query import ResidentQuery
from mulin.core.places.grids import list_grids
from mulin.core.places.queries import get_community_path, list_permitted_communities
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import Action, Link
from mulin.core.workbench.action_pages import build_action_form, submit_action_form
from mulin.core.workbench.list_request import ALL_PAGES, AS_SHOWN, FILL_COLUMN

PREVIEW_COUNT = 12  # people beside the form
_GRID_WORKERS = ""  # in place of a handler: each target goes to the worker of its grid (a part of a community)
FORMER_TEMPLATE = "template"  # earlier versions named a saved template, which has become a table of the same uuid
FORMER_VISIT_LOG = "visit-log"  # its rows counted as no visits, which a note does
SAVED = "saved:"  # in the earlier form's `targets`, followed by the query string of a saved list


def list_handlers(viewer: Viewer, community_paths: Sequence[str], now: datetime) -> dict[str, str]:
    """Return who can be given a table in these communities: the viewer and, for a single community, its workers."""
    handlers = {viewer.ref: viewer.name}
    if len(community_paths) == 1:
        [community_path] = community_paths
        handlers |= list_grid_worker_candidates(community_paths, to_local_date(now))[community_path]
    return handlers


def build_initial_terms(
    template: TableTemplate, viewer: Viewer, community_paths: Sequence[str], now: datetime
) -> dict[str, Any]:
    """Return the values that the form proposes for a template.

    Tables in several communities are always proposed for the grids' workers. A table in one community is proposed
    for the viewer unless it consists of visits and one of the viewer's grids has a worker.
    """
    today = to_local_date(now)
    has_grid_workers = any(grid.worker for grid in list_grids(viewer, TABLE_PERMISSION))
    has_several_communities = len(community_paths) > 1
    is_by_grid = has_several_communities or (has_grid_workers and template.way == Table.Way.VISIT)
    initial: dict[str, Any] = {
        "title": str(template.name),
        "handler": _GRID_WORKERS if is_by_grid else viewer.ref,
        "purpose": template.purpose,
        "keep_months": template.keep_months,
        "way": template.way,
        "checks_safety": template.checks_safety,
    }
    if template.days is not None:
        initial["title"] = _("%(day)s%(kind)s") % {"day": format_short_date(today), "kind": template.name}
        initial["due_on"] = today + timedelta(days=template.days)
    return initial


def open_created_tables(tables: Sequence[Table], terms: TableTerms, viewer: Viewer, now: datetime) -> str:
    """Return the address of a new table. Those that the office has made for several communities become a circular."""
    if len(tables) == 1:
        return reverse("rounds:round", args=[tables[0].uuid])
    if not tables or not viewer.can_somewhere(SEND_PERMISSION):
        return reverse("rounds:list")

    due_on = terms.hand_out.due_on if terms.hand_out else None
    require(due_on, _("名单涉及多个社区，将作为一项街道下发。请选择分派的方式，并填写截止日期。"))
    return send_started_tables(tables, due_on, viewer, now).url


class ListedResidents:
    """The residents whom the address carries over from their list: the ticked ones, or all that its filters find.

    `is_given` says whether the address names any, and `url` leads back to that list.
    """

    def __init__(self, request: Request, now: datetime) -> None:
        query = request.GET.copy()
        self.ticked_uuids = [parsing.parse_uuid(text) for text in query.pop("id", [])]
        self.viewer = request.viewer
        self.list_query = ResidentQuery(request, now)
        self.is_searched = bool(query.get("q") or query.get(PER_HOUSEHOLD))  # a table can follow neither

        # Invalid filters leave a `refusal` and may leave no conditions. They still count as a choice of residents,
        # which is then empty.
        is_filtered = self.list_query.selection.conditions or self.list_query.refusal
        is_whole_list_selected = ALL_PAGES in query  # the rows of all pages were selected at once
        self.is_given = bool(self.ticked_uuids or self.is_searched or is_filtered or is_whole_list_selected)

        # The link back keeps the filters, but not the parameters for paging, bulk actions, exporting or cell editing.
        for name in ("do", "page", FORMER_TEMPLATE, ALL_PAGES, AS_SHOWN, FILL_COLUMN):
            query.pop(name, None)
        self.url = reverse("people:list", query=query)

    @cached_property
    def people(self) -> QuerySet[Person]:
        """Those of them who live where the viewer makes tables."""
        people = self.list_query.select_people().filter(self.viewer.build_scope_filter(TABLE_PERMISSION), left_on=None)
        if not self.ticked_uuids:
            return people
        return people.filter(uuid__in=[uuid for uuid in self.ticked_uuids if uuid])  # an unreadable one is None

    def find_targets(self) -> TargetList:
        """Return these residents as a table's targets, with the query string of their filters if there is one.

        The table follows that query string, so that newcomers join. The residents of a named day stay as they are.
        """
        filters = self.list_query.selection
        require_permitted_selection(filters)

        # An `uncounted` list shows those whom the filters cannot judge, such as people of unknown age for "over 80".
        is_chosen_by_filters_alone = not (self.ticked_uuids or self.is_searched or filters.uncounted or filters.day)
        query_string = filters.to_query().urlencode() if is_chosen_by_filters_alone else None
        return TargetList(Table.Target.PEOPLE, list_person_targets(self.people), selection=query_string)


class StartPage:
    """The form that starts a table, and what the address says that it opens with."""

    def __init__(self, request: Request, slug: str) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.kind = slug if slug in Table.Kind.values and slug != Table.Kind.FORM else Table.Kind.TABLE
        self.listed_residents = ListedResidents(request, self.now)
        self.community_paths = [place.path for place in list_permitted_communities(self.viewer, TABLE_PERMISSION)]
        self.facts = list_facts(self.viewer, internal=True)

        self.copied_table = None
        if uuid := parsing.parse_uuid(request.GET.get(REPEATED, "")):
            self.copied_table = gate.get_visible_or_404(Table.objects.all(), self.viewer, "read", uuid=uuid)
        elif uuid := parsing.parse_uuid(request.GET.get(FORMER_TEMPLATE, "")):
            self.copied_table = gate.filter_visible(Table.objects.filter(uuid=uuid), self.viewer, "read").first()

        self.slug = slug
        self.template = build_template(self.copied_table) if self.copied_table else TEMPLATES[slug]
        self.copied_areas = []
        if self.copied_table:  # a copy belongs to the community in which its places lie now
            self.copied_areas = follow_places(self.copied_table.areas.split() or [self.copied_table.place_path])
            own_paths = set(map(get_community_path, self.copied_areas))
            own_communities = [path for path in self.community_paths if path in own_paths]
            self.community_paths = own_communities or self.community_paths

        # The copy of a table that was started for a hand-out is handed out likewise.
        self.copied_hand_out = None
        if self.copied_table:
            self.copied_hand_out = self.copied_table.hand_outs.filter(made_at=self.copied_table.made_at).first()
        if hand_out := self.copied_hand_out:
            self.template = replace(self.template, way=hand_out.way, checks_safety=hand_out.checks_safety)

    def _build_row_choices(self) -> RowChoices:
        template = self.template
        sources = SOURCES
        source = PASTED if template.selection is None else BY_RULE
        if self.copied_table and template.selection is None and template.target != Table.Target.FREE:
            sources = {REPEATED: _("沿用原表名单"), **SOURCES}
            source = REPEATED

        return RowChoices(
            source=source,
            sources=sources,
            rule=RowRule(template.target, template.selection or "", self.copied_areas, template.matches_any),
            community_paths=self.community_paths,
            facts=self.facts,
            viewer=self.viewer,
            now=self.now,
        )

    def _offer_column(self, column: Column) -> OfferedColumn:
        # A copied table may ask for a column that only its own community's roll has.
        is_available = not column.fact or any(fact.key == column.fact for fact in self.facts)
        refusal = "" if is_available else _("档案中无此项")
        return OfferedColumn(column, ticked=column in self.template.columns, refusal=refusal)

    def _read_former_rule(self, choice: str, areas: Sequence[str]) -> RowRule:
        if choice.startswith(SAVED):
            return RowRule(Table.Target.PEOPLE, choice.removeprefix(SAVED), areas)

        require(choice in FORMER_TARGETS, _("请从列表中选择。"))
        target, selection = FORMER_TARGETS[choice]
        return RowRule(target, selection, areas)

    def _find_rule_targets(self, rule: RowRule) -> TargetList:
        return find_targets(
            rule.target, rule.selection, rule.areas, self.viewer, self.now, matches_any=rule.matches_any
        )

    def _find_targets(self, rows: RowFields) -> TargetList:
        values = rows.form.cleaned_data
        ticked_paths = set(map(get_community_path, values["areas"] or self.community_paths))
        community_paths = [path for path in self.community_paths if path in ticked_paths]
        require(len(community_paths) == 1, _("请选择一个社区。要各社区都填的，请用“街道下发”。"))
        if values["targets"] not in {"", REPEATED}:
            return self._find_rule_targets(self._read_former_rule(values["targets"], values["areas"]))

        target = values["target"]
        source = BY_HAND if target == Table.Target.FREE else values["source"]
        require(source == PASTED or not values["pasted"], _("已粘贴名单，但未选择“粘贴名单”。请改选，或清空名单。"))

        if source == BY_RULE:
            targets = self._find_rule_targets(rows.read_rule())
        elif source == PASTED:
            require(values["pasted"], _("请粘贴名单，或选择“以后逐条新增”。"))
            targets = find_pasted_targets(values["pasted"], target, community_paths[0], self.viewer, self.now)
        elif source == REPEATED and self.copied_table:
            require(target == self.copied_table.target, _("沿用原表名单时，不能更改“每行对应”。"))
            targets = find_repeated_targets(self.copied_table, self.viewer, self.now)
        else:
            targets = TargetList(target, [])
        return replace(targets, communities=community_paths)

    def create(self, form: TableForm) -> str:
        """Create the tables and return the address that shows them."""
        terms = form.read_terms()
        require(terms.columns or not self.template.columns, _("请至少保留一列。"))

        targets = self._find_targets(form.rows) if form.rows else self.listed_residents.find_targets()
        with transaction.atomic():
            tables = create_tables(
                kind=self.kind, terms=terms, targets=targets, by=self.viewer, now=self.now, key=form.cleaned_data["key"]
            )
            return open_created_tables(tables, terms, self.viewer, self.now)

    def _describe_start(self) -> str:
        if self.copied_table:
            return _("复制为新表")
        return _("使用模板：%(name)s") % {"name": self.template.name} if self.template.name else _("新建空白表")

    def _propose_copy_terms(self, original: Table) -> dict[str, Any]:
        """Return a name that tells a copy from its original, and as many days as that one had."""
        name_room = LONGEST_TITLE - len(_("%(name)s（副本）") % {"name": ""})
        terms: dict[str, Any] = {
            "title": _("%(name)s（副本）") % {"name": original.title[:name_room]},
            "purpose": original.purpose or TEMPLATES[original.kind].purpose,
        }
        if self.copied_hand_out and self.copied_hand_out.due_on and self.template.way != Table.Way.NONE:
            duration = max(self.copied_hand_out.due_on - to_local_date(original.made_at), timedelta())
            terms["due_on"] = to_local_date(self.now) + min(duration, MAX_DURATION)
        return terms

    def build_action(self) -> Action:
        """Return the action of the page."""
        initial = build_initial_terms(self.template, self.viewer, self.community_paths, self.now)
        if searched_title := self.request.GET.get("title"):
            initial["title"] = searched_title[:LONGEST_TITLE]

        if self.copied_table:
            initial |= self._propose_copy_terms(self.copied_table)

        # Candidates for pairing are asked nothing: they are done once they have a needs assessment in the care app.
        is_pairing = self.kind == Table.Kind.PAIRING
        columns = (*self.template.columns, *self.template.spare_columns)
        choices = TableChoices(
            handlers=list_handlers(self.viewer, self.community_paths, self.now),
            offers=None if is_pairing else [self._offer_column(column) for column in columns],
            facts=self.facts,
            rows=None if self.listed_residents.is_given else self._build_row_choices(),
        )
        return Action(
            self._describe_start(),
            self.create,
            partial(TableForm, choices=choices, initial=initial),
            note=self.template.note or _("分派后才会列入待办。居民不会收到通知。"),
            success=_("登记表已创建。"),
        )

    def _list_saved_lists(self) -> list[Link]:
        saved_lists = [] if self.copied_table else list_saved_resident_lists(self.viewer)
        return [Link(_("我的名单：%(name)s") % {"name": name}, f"?{query}") for query, name in saved_lists]

    def _build_sending_url(self) -> str:
        if not self.viewer.can_somewhere(SEND_PERMISSION):
            return ""
        return build_sending_url(Circular.Kind.TABLE, self.slug) if self.template.columns else reverse("circulars:new")

    def build_context(self) -> dict[str, object]:
        """Return what stands around the form; for a list of residents, the first of them."""
        residents = self.listed_residents
        if not residents.is_given:
            return {
                "parent": Link(_("登记表"), reverse("rounds:list")),
                "saved_lists": self._list_saved_lists(),
                "sending_url": self._build_sending_url(),
            }

        people = list(residents.people.select_related("place").order_by("place_path", "pk")[:PREVIEW_COUNT])
        log_table_access(people, self.viewer, self.now)
        count = residents.people.count()
        return {
            "parent": Link(_("居民档案"), residents.url),
            "tiles": list_tiles(self.request, self.request.GET),
            "people": people,
            "count": count,
            "more": count > PREVIEW_COUNT,
            "uncounted": 0 if residents.ticked_uuids else residents.list_query.count_with_missing_data(),
        }


@declare_page_access(verb=TABLE_PERMISSION, post=True)
def start_table(request: Request, kind: str) -> HttpResponse:
    """Start a table from the template with this slug; a superior's form starts one from its own page."""
    if kind == FORMER_VISIT_LOG:
        return redirect("diary:write")
    if kind not in TEMPLATES or (kind == Table.Kind.FORM and REPEATED not in request.GET):
        raise Http404

    page = StartPage(request, kind)
    listed_residents = page.listed_residents
    if listed_residents.is_given:
        with catch_refusal() as caught:
            require_permitted_selection(listed_residents.list_query.selection)
            require(listed_residents.people.exists(), _("名单中没有在住居民。"))
        if caught.refusal:
            messages.warning(request, caught.why)
            return redirect(listed_residents.url)
    if FORMER_TEMPLATE in request.GET and page.copied_table is None:
        messages.warning(request, _("该模板已改为原社区的一张空表。如需使用，可请对方导出后再导入。"))
        return redirect("rounds:list")

    action = page.build_action()
    form = build_action_form(request, action)
    if redirection := submit_action_form(request, action, form, reverse("rounds:list")):
        return redirection

    status = None if PREVIEW in request.POST else get_form_status_code(request)
    spans_communities = listed_residents.is_given and len(page.community_paths) > 1
    context = {
        **page.build_context(),
        "action": action,
        "form": form,
        "is_pairing": page.kind == Table.Kind.PAIRING,
        # A list of residents may span communities, and their tables then need a deadline.
        "offers_hand_out": page.template.way != Table.Way.NONE or spans_communities,
    }
    return render(request, "rounds/start.html", context, status=status)
