"""The page that starts a round: a kind brings its targets, questions, purpose and period."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cached_property, partial
from typing import Any

from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.rounds import create_rounds
from mulin.apps.rounds.forms.rounds import OfferedQuestion, RoundChoices, RoundForm
from mulin.apps.rounds.models import ROUND_PERMISSION, Round
from mulin.apps.rounds.queries.stops import log_round_access
from mulin.apps.rounds.queries.targets import (
    RowRule,
    TargetList,
    count_targets,
    find_repeated_targets,
    find_targets,
    follow_places,
    list_person_targets,
    require_permitted_selection,
)
from mulin.apps.rounds.rules.kinds import TARGETS, TEMPLATES
from mulin.core import gate, parsing
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.language import format_short_date
from mulin.core.people.facts import list_facts
from mulin.core.people.models import Person
from mulin.core.people.queries.list_query import ResidentQuery
from mulin.core.places.grids import list_grids
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.queries import list_permitted_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.list_request import ALL_PAGES, AS_SHOWN, FILL_COLUMN

PREVIEW_COUNT = 12  # people beside the form
_GRID_WORKERS = ""  # in place of a handler: each target goes to the worker of its grid (a part of a community)
LISTED = "listed"  # the residents' list from which the page was opened
REPEATED = "repeat"
SAVED = "saved:"  # begins the choice of a saved list, and is followed by that list's query string
TILES = (Round.Kind.CHECK, Round.Kind.WELFARE, Round.Kind.HANDOUT, Round.Kind.INSPECTION, Round.Kind.FORM)


def list_handlers(viewer: Viewer, community_paths: Sequence[str], now: datetime) -> dict[str, str]:
    """Return who can be given a round in these communities: the viewer and, for a single community, its workers."""
    handlers = {viewer.ref: viewer.name}
    if len(community_paths) == 1:
        [community_path] = community_paths
        handlers |= list_grid_worker_candidates(community_paths, to_local_date(now))[community_path]
    return handlers


def build_initial_terms(kind: str, viewer: Viewer, community_paths: Sequence[str], now: datetime) -> dict[str, Any]:
    """Return the values that the form proposes for a kind of round.

    Rounds in several communities are always proposed for the grids' workers. A round in one community is proposed
    for the viewer if it consists of telephone calls, or if none of the viewer's grids has a worker.
    """
    template = TEMPLATES[kind]
    today = to_local_date(now)
    has_grid_workers = any(grid.worker for grid in list_grids(viewer, ROUND_PERMISSION))
    has_several_communities = len(community_paths) > 1
    is_by_grid = has_several_communities or (has_grid_workers and kind != Round.Kind.CALL)
    return {
        "title": _("%(day)s%(kind)s") % {"day": format_short_date(today), "kind": Round.Kind(kind).label},
        "due_on": today + timedelta(days=template.days),
        "handler": _GRID_WORKERS if is_by_grid else viewer.ref,
        "purpose": template.purpose,
        "keep_months": template.keep_months,
    }


def build_created_url(rounds: Sequence[Round]) -> str:
    """Return the address of a new round, or of the list if each community got one."""
    return reverse("rounds:round", args=[rounds[0].uuid]) if len(rounds) == 1 else reverse("rounds:list")


def _label_targets(label: Text, count: int, target: str) -> str:
    return _("%(label)s（%(n)s %(unit)s）") % {"label": label, "n": count, "unit": Round.Target(target).label}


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
        for name in ("do", "page", ALL_PAGES, AS_SHOWN, FILL_COLUMN):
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

        When the round is repeated, that query string is run again, so that newcomers join. With None in its place,
        the repeated round takes the same people.
        """
        filters = self.list_query.selection
        require_permitted_selection(filters)

        # An `uncounted` list shows those whom the filters cannot judge, such as people of unknown age for "over 80".
        is_chosen_by_filters_alone = not (self.ticked_uuids or self.is_searched or filters.uncounted)
        query_string = filters.to_query().urlencode() if is_chosen_by_filters_alone else None
        return TargetList(Round.Target.PEOPLE, list_person_targets(self.people), selection=query_string)


class StartPage:
    """The form that starts a round of one kind, perhaps from a list of residents or as the repetition of a round."""

    def __init__(self, request: Request, kind: str) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.kind = kind
        self.template = TEMPLATES[kind]
        self.listed_residents = ListedResidents(request, self.now)
        self.community_paths = [place.path for place in list_permitted_communities(self.viewer, ROUND_PERMISSION)]

        self.repeated_round = None
        if earlier_uuid := parsing.parse_uuid(request.GET.get(REPEATED, "")):
            self.repeated_round = gate.get_visible_or_404(
                Round.objects.filter(kind=kind), self.viewer, "read", uuid=earlier_uuid
            )
            self.community_paths = follow_places([self.repeated_round.place_path])

    @cached_property
    def target_choices(self) -> list[tuple[str, Text]]:
        """The targets on offer, the proposed ones first."""
        if self.repeated_round:
            return [(REPEATED, _("沿用上一轮的条件"))]
        if self.listed_residents.is_given:
            return [(LISTED, _label_targets(_("所选居民"), self.listed_residents.people.count(), Round.Target.PEOPLE))]

        choices_with_targets: list[tuple[str, Text]] = []
        empty_choices: list[tuple[str, Text]] = []
        for name in self.template.targets:
            label, target, selection = TARGETS[name]
            with catch_refusal():  # a tag is not offered to a worker who may not read tags
                count = count_targets(RowRule(target, selection), self.viewer, self.now)
                choice = (name, _label_targets(label, count, target))
                if count:
                    choices_with_targets.append(choice)
                else:
                    empty_choices.append(choice)

        saved_choices = [
            (SAVED + query, _("我的名单：%(name)s") % {"name": name})
            for query, name in list_saved_resident_lists(self.viewer)
        ]
        return [*choices_with_targets, *empty_choices, *saved_choices]

    def _list_area_choices(self) -> list[tuple[str, Text]]:
        """Return the communities, or the buildings of a single one."""
        if self.repeated_round or self.listed_residents.is_given:
            return []

        places = list(list_permitted_communities(self.viewer, ROUND_PERMISSION))
        if len(places) == 1:
            places = list(
                Place.objects.standing().filter(kind=Kind.BUILDING, path__below=places[0].path).defer("shape")
            )
        names = {place.path: place.title for place in places}
        return [(path, names[path]) for path in sorted(names, key=build_natural_sort_key)]

    def _list_offers(self) -> list[OfferedQuestion] | None:
        """Return the questions that the form proposes, or None if this kind of round cannot have any.

        With an empty list the form still has blank rows for new questions; with None it has none. A pairing round
        asks nothing, because its targets are done once they have a needs assessment in the care app.
        """
        if self.kind == Round.Kind.PAIRING:
            return None
        if self.repeated_round:
            return [OfferedQuestion(question) for question in self.repeated_round.questions]

        spare_offers = [OfferedQuestion(question, ticked=False) for question in self.template.spare_questions]
        return [*map(OfferedQuestion, self.template.questions), *spare_offers]

    def _find_targets(self, choice: str, areas: Sequence[str]) -> TargetList:
        if self.repeated_round:
            return find_repeated_targets(self.repeated_round, self.viewer, self.now)
        if choice == LISTED:
            return self.listed_residents.find_targets()
        if choice.startswith(SAVED):
            return find_targets(Round.Target.PEOPLE, choice.removeprefix(SAVED), areas, self.viewer, self.now)

        _label, target, selection = TARGETS[choice]
        return find_targets(target, selection, areas, self.viewer, self.now)

    def create(self, form: RoundForm) -> str:
        """Create the rounds and return the address that shows them."""
        terms = form.read_terms()
        require(terms.questions or not self.template.questions, _("请至少保留一个问题。"))
        if self.kind == Round.Kind.CHECK:
            # This kind of round verifies the residents' records. A question with a `fact` shows a recorded value, such
            # as a telephone number, and needs an answer only if that is wrong. Any other question must be answered.
            questions = [replace(question, optional=bool(question.fact)) for question in terms.questions]
            terms = replace(terms, questions=questions)

        values = form.cleaned_data
        targets = self._find_targets(values["targets"], values.get("areas", ()))
        rounds = create_rounds(
            kind=self.kind, terms=terms, targets=targets, by=self.viewer, now=self.now, key=values["key"]
        )
        return build_created_url(rounds)

    def build_action(self) -> Action:
        """Return the action of the page."""
        initial = build_initial_terms(self.kind, self.viewer, self.community_paths, self.now)
        default_targets, _label = self.target_choices[0]
        initial["targets"] = default_targets
        if self.repeated_round:
            initial |= {
                "purpose": self.repeated_round.purpose or self.template.purpose,
                "keep_months": self.repeated_round.keep_months,
            }

        choices = RoundChoices(
            handlers=list_handlers(self.viewer, self.community_paths, self.now),
            offers=self._list_offers(),
            facts=list_facts(self.viewer, internal=True),
            targets=self.target_choices,
            areas=self._list_area_choices(),
        )
        return Action(
            _("新建上门任务"),
            self.create,
            partial(RoundForm, choices=choices, initial=initial),
            note=self.template.note or _("任务将列入经办人的待办，每个对象登记结果后自动移除。居民不会收到通知。"),
            button=_("创建任务") if initial["handler"] else _("分派给网格员"),
            success=_("任务已创建。"),
            intro="rounds/kinds.html",
            fields="rounds/round_fields.html",
        )

    def _list_tiles(self) -> list[dict[str, Any]]:
        query = QueryDict() if self.repeated_round else self.request.GET
        tiles = []
        for kind in TILES:
            if kind == Round.Kind.FORM:  # a superior's form starts its round from its own page
                url = reverse("sheets:forms", query={"do": "upload"})
            else:
                url = reverse("rounds:new", args=[kind.value], query=query)
            if get_feature_switches().should_show_link(url, self.request):
                tiles.append(
                    {"label": kind.label, "template": TEMPLATES[kind], "url": url, "is_current": kind == self.kind}
                )

        return tiles

    def build_context(self) -> dict[str, object]:
        """Return the kinds to choose from and, for a list of residents, the first of them."""
        context: dict[str, object] = {"tiles": self._list_tiles()}
        residents = self.listed_residents
        if residents.is_given:
            people = list(residents.people.select_related("place").order_by("place_path", "pk")[:PREVIEW_COUNT])
            log_round_access(people, self.viewer, self.now)
            count = residents.people.count()
            uncounted = 0 if residents.ticked_uuids else residents.list_query.count_with_missing_data()
            context |= {"people": people, "count": count, "more": count > PREVIEW_COUNT, "uncounted": uncounted}
        return context


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def start_round(request: Request, kind: str) -> HttpResponse:
    """Start a round of a kind; a superior's form starts one from its own page."""
    if kind not in Round.Kind.values or kind in {Round.Kind.FORM, Round.Kind.TABLE}:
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

        subject = ActionSubject(
            title=_("居民档案"), url=listed_residents.url, facts="rounds/listed_people.html", context=page.build_context
        )
    else:
        subject = ActionSubject(title=_("上门任务"), url=reverse("rounds:list"), facts="", context=page.build_context)
    return serve_action(request, subject, page.build_action())
