"""The page that starts a table: blank, from a template, from a list of residents, or as a copy of another."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cached_property, partial
from typing import Any

from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.rounds import LONGEST_TITLE, MAX_ROUND_DURATION, create_rounds
from mulin.apps.rounds.desk.table_query import JOINED
from mulin.apps.rounds.desk.table_templates import TEMPLATE, list_tiles, serve_template_action
from mulin.apps.rounds.forms.first_columns import OfferedQuestion
from mulin.apps.rounds.forms.rounds import RoundChoices, RoundForm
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
from mulin.apps.rounds.models import ROUND_PERMISSION, Round, SavedTemplate
from mulin.apps.rounds.queries.listed_rows import find_pasted_targets
from mulin.apps.rounds.queries.stops import log_round_access
from mulin.apps.rounds.queries.targets import (
    RowRule,
    TargetList,
    find_repeated_targets,
    find_targets,
    follow_places,
    list_person_targets,
    require_permitted_selection,
)
from mulin.apps.rounds.rules.kinds import FORMER_TARGETS, TEMPLATES, RoundTemplate, build_template
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core import gate, parsing
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.facts import list_facts
from mulin.core.people.models import Person
from mulin.core.people.queries.list_query import ResidentQuery
from mulin.core.places.grids import list_grids
from mulin.core.places.queries import get_community_path, list_permitted_communities
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import Action, Link
from mulin.core.workbench.action_pages import build_action_form, get_requested_action, submit_action_form
from mulin.core.workbench.list_request import ALL_PAGES, AS_SHOWN, FILL_COLUMN

PREVIEW_COUNT = 12  # people beside the form
_GRID_WORKERS = ""  # in place of a handler: each target goes to the worker of its grid (a part of a community)
SAVED = "saved:"  # in the earlier form's `targets`, followed by the query string of a saved list


def list_handlers(viewer: Viewer, community_paths: Sequence[str], now: datetime) -> dict[str, str]:
    """Return who can be given a round in these communities: the viewer and, for a single community, its workers."""
    handlers = {viewer.ref: viewer.name}
    if len(community_paths) == 1:
        [community_path] = community_paths
        handlers |= list_grid_worker_candidates(community_paths, to_local_date(now))[community_path]
    return handlers


def build_initial_terms(
    template: RoundTemplate, viewer: Viewer, community_paths: Sequence[str], now: datetime
) -> dict[str, Any]:
    """Return the values that the form proposes for a template.

    Rounds in several communities are always proposed for the grids' workers. A round in one community is proposed
    for the viewer unless it consists of visits and one of the viewer's grids has a worker.
    """
    today = to_local_date(now)
    has_grid_workers = any(grid.worker for grid in list_grids(viewer, ROUND_PERMISSION))
    has_several_communities = len(community_paths) > 1
    is_by_grid = has_several_communities or (has_grid_workers and template.way == Round.Way.VISIT)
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


def build_created_url(rounds: Sequence[Round]) -> str:
    """Return the address of a new round, or of the joined rows if each community got one."""
    if not rounds:
        return reverse("rounds:list")
    return reverse("rounds:round", args=[rounds[0].uuid], query={JOINED: 1} if len(rounds) > 1 else None)


class ListedResidents:
    """The residents whom the address carries over from their list: the ticked ones, or all that its filters find.

    `is_given` says whether the address names any, and `url` leads back to that list.
    """

    def __init__(self, request: Request, now: datetime) -> None:
        query = request.GET.copy()
        self.ticked_uuids = [parsing.parse_uuid(text) for text in query.pop("id", [])]
        self.viewer = request.viewer
        self.list_query = ResidentQuery(request, now)
        self.is_searched = bool(query.get("q"))

        # Invalid filters leave a `refusal` and may leave no conditions. They still count as a choice of residents,
        # which is then empty.
        is_filtered = self.list_query.selection.conditions or self.list_query.refusal
        is_whole_list_selected = ALL_PAGES in query  # the rows of all pages were selected at once
        self.is_given = bool(self.ticked_uuids or self.is_searched or is_filtered or is_whole_list_selected)

        # The link back keeps the filters, but not the parameters for paging, bulk actions, exporting or cell editing.
        for name in ("do", "page", TEMPLATE, ALL_PAGES, AS_SHOWN, FILL_COLUMN):
            query.pop(name, None)
        self.url = reverse("people:list", query=query)

    @cached_property
    def people(self) -> QuerySet[Person]:
        """Those of them who live where the viewer makes rounds."""
        people = self.list_query.select_people().filter(self.viewer.build_scope_filter(ROUND_PERMISSION), left_on=None)
        if not self.ticked_uuids:
            return people
        return people.filter(uuid__in=[uuid for uuid in self.ticked_uuids if uuid])  # an unreadable one is None

    def find_targets(self) -> TargetList:
        """Return these residents as a round's targets, with the query string of their filters if there is one.

        The round follows that query string, so that newcomers join. The residents of a named day stay as they are.
        """
        filters = self.list_query.selection
        require_permitted_selection(filters)

        # An `uncounted` list shows those whom the filters cannot judge, such as people of unknown age for "over 80".
        is_chosen_by_filters_alone = not (self.ticked_uuids or self.is_searched or filters.uncounted or filters.day)
        query_string = filters.to_query().urlencode() if is_chosen_by_filters_alone else None
        return TargetList(Round.Target.PEOPLE, list_person_targets(self.people), selection=query_string)


class StartPage:
    """The form that starts a table, and what the address says that it opens with."""

    def __init__(self, request: Request, slug: str) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.kind = slug if slug in Round.Kind.values and slug != Round.Kind.FORM else Round.Kind.TABLE
        self.listed_residents = ListedResidents(request, self.now)
        self.community_paths = [place.path for place in list_permitted_communities(self.viewer, ROUND_PERMISSION)]
        self.facts = list_facts(self.viewer, internal=True)

        self.copied_round = None
        self.saved_template = None
        if uuid := parsing.parse_uuid(request.GET.get(REPEATED, "")):
            self.copied_round = gate.get_visible_or_404(Round.objects.all(), self.viewer, "read", uuid=uuid)
        elif uuid := parsing.parse_uuid(request.GET.get(TEMPLATE, "")):
            self.saved_template = gate.get_visible_or_404(SavedTemplate.objects.all(), self.viewer, "read", uuid=uuid)

        original = self.copied_round or self.saved_template
        self.template = build_template(original) if original else TEMPLATES[slug]

    def _build_row_choices(self) -> RowChoices:
        template = self.template
        sources = SOURCES
        source = PASTED if template.selection is None else BY_RULE
        areas = []
        if self.copied_round:
            areas = follow_places(self.copied_round.areas.split() or [self.copied_round.place_path])
            if template.selection is None and template.target != Round.Target.FREE:
                sources = {REPEATED: _("沿用原表名单"), **SOURCES}
                source = REPEATED

        return RowChoices(
            source=source,
            sources=sources,
            rule=RowRule(template.target, template.selection or "", areas, template.matches_any),
            community_paths=self.community_paths,
            facts=self.facts,
            viewer=self.viewer,
            now=self.now,
        )

    def _offer_question(self, question: RoundQuestion) -> OfferedQuestion:
        # A shared template may ask for a column that only its own community's roll has.
        is_available = not question.fact or any(fact.key == question.fact for fact in self.facts)
        refusal = "" if is_available else _("档案中无此项")
        return OfferedQuestion(question, ticked=question in self.template.questions, refusal=refusal)

    def _read_former_rule(self, choice: str, areas: Sequence[str]) -> RowRule:
        if choice.startswith(SAVED):
            return RowRule(Round.Target.PEOPLE, choice.removeprefix(SAVED), areas)

        require(choice in FORMER_TARGETS, _("请从列表中选择。"))
        target, selection = FORMER_TARGETS[choice]
        return RowRule(target, selection, areas)

    def _find_rule_targets(self, rule: RowRule) -> TargetList:
        return find_targets(
            rule.target, rule.selection, rule.areas, self.viewer, self.now, matches_any=rule.matches_any
        )

    def _find_targets(self, rows: RowFields) -> TargetList:
        values = rows.form.cleaned_data
        if values["targets"] not in {"", REPEATED}:
            return self._find_rule_targets(self._read_former_rule(values["targets"], values["areas"]))

        target = values["target"]
        source = BY_HAND if target == Round.Target.FREE else values["source"]
        require(source == PASTED or not values["pasted"], _("已粘贴名单，但未选择“粘贴名单”。请改选，或清空名单。"))

        ticked_paths = set(map(get_community_path, values["areas"] or self.community_paths))
        community_paths = [path for path in self.community_paths if path in ticked_paths]
        if source == BY_RULE:
            targets = self._find_rule_targets(rows.read_rule())
        elif source == PASTED:
            require(len(community_paths) == 1, _("粘贴名单时请只勾选一个社区。下发到多个社区的，可由各社区自行新增。"))
            require(values["pasted"], _("请粘贴名单，或选择“以后逐条新增”。"))
            targets = find_pasted_targets(values["pasted"], target, community_paths[0], self.viewer, self.now)
        elif source == REPEATED and self.copied_round:
            require(target == self.copied_round.target, _("沿用原表名单时，不能更改“每行对应”。"))
            targets = find_repeated_targets(self.copied_round, self.viewer, self.now)
        else:
            targets = TargetList(target, [])
        return replace(targets, communities=community_paths)

    def create(self, form: RoundForm) -> str:
        """Create the rounds and return the address that shows them."""
        terms = form.read_terms()
        require(terms.questions or not self.template.questions, _("请至少保留一列。"))

        targets = self._find_targets(form.rows) if form.rows else self.listed_residents.find_targets()
        rounds = create_rounds(
            kind=self.kind, terms=terms, targets=targets, by=self.viewer, now=self.now, key=form.cleaned_data["key"]
        )
        return build_created_url(rounds)

    def _describe_start(self) -> str:
        if self.copied_round:
            return _("复制为新表")
        return _("使用模板：%(name)s") % {"name": self.template.name} if self.template.name else _("新建空白表")

    def _propose_copy_terms(self, original: Round) -> dict[str, Any]:
        """Return a name that tells a copy from its original, and as many days as that one had."""
        name_room = LONGEST_TITLE - len(_("%(name)s（副本）") % {"name": ""})
        terms: dict[str, Any] = {
            "title": _("%(name)s（副本）") % {"name": original.title[:name_room]},
            "purpose": original.purpose or TEMPLATES[original.kind].purpose,
        }
        if original.due_on:
            duration = max(original.due_on - to_local_date(original.made_at), timedelta())
            terms["due_on"] = to_local_date(self.now) + min(duration, MAX_ROUND_DURATION)
        return terms

    def build_action(self) -> Action:
        """Return the action of the page."""
        initial = build_initial_terms(self.template, self.viewer, self.community_paths, self.now)
        if searched_title := self.request.GET.get("title"):
            initial["title"] = searched_title[:LONGEST_TITLE]

        handler_paths = self.community_paths
        if self.copied_round:
            initial |= self._propose_copy_terms(self.copied_round)
            handler_paths = follow_places([self.copied_round.place_path])

        # Candidates for pairing are asked nothing: they are done once they have a needs assessment in the care app.
        is_pairing = self.kind == Round.Kind.PAIRING
        questions = (*self.template.questions, *self.template.spare_questions)
        choices = RoundChoices(
            handlers=list_handlers(self.viewer, handler_paths, self.now),
            offers=None if is_pairing else [self._offer_question(question) for question in questions],
            facts=self.facts,
            rows=None if self.listed_residents.is_given else self._build_row_choices(),
            arranges_contact=not is_pairing,
        )
        return Action(
            self._describe_start(),
            self.create,
            partial(RoundForm, choices=choices, initial=initial),
            note=self.template.note or _("安排上门或电话的，会列入经办人的待办。居民不会收到通知。"),
            success=_("登记表已创建。"),
        )

    def _list_saved_lists(self) -> list[Link]:
        template_query = f"&{TEMPLATE}={self.saved_template.uuid}" if self.saved_template else ""
        saved_lists = [] if self.copied_round else list_saved_resident_lists(self.viewer)
        return [
            Link(_("我的名单：%(name)s") % {"name": name}, f"?{query}{template_query}") for query, name in saved_lists
        ]

    def build_context(self) -> dict[str, object]:
        """Return what stands around the form; for a list of residents, the first of them."""
        residents = self.listed_residents
        if not residents.is_given:
            is_own_template = self.saved_template and gate.has_permission(
                self.viewer, ROUND_PERMISSION, self.saved_template
            )
            return {
                "parent": Link(_("登记表"), reverse("rounds:list")),
                "saved_lists": self._list_saved_lists(),
                "own_template": self.saved_template if is_own_template else None,
            }

        people = list(residents.people.select_related("place").order_by("place_path", "pk")[:PREVIEW_COUNT])
        log_round_access(people, self.viewer, self.now)
        count = residents.people.count()
        return {
            "parent": Link(_("居民档案"), residents.url),
            "tiles": list_tiles(self.request, self.request.GET),
            "people": people,
            "count": count,
            "more": count > PREVIEW_COUNT,
            "uncounted": 0 if residents.ticked_uuids else residents.list_query.count_with_missing_data(),
        }


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def start_round(request: Request, kind: str) -> HttpResponse:
    """Start a table from the template with this slug; a superior's form starts one from its own page."""
    if kind not in TEMPLATES or (kind == Round.Kind.FORM and REPEATED not in request.GET):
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
    elif page.saved_template and (action_name := get_requested_action(request)):
        return serve_template_action(request, page.saved_template, action_name)

    action = page.build_action()
    form = build_action_form(request, action)
    if redirection := submit_action_form(request, action, form, reverse("rounds:list")):
        return redirection

    status = None if PREVIEW in request.POST else get_form_status_code(request)
    return render(request, "rounds/start.html", {**page.build_context(), "action": action, "form": form}, status=status)
