"""The page for selecting a brief's supporting matters from the public list of matters."""

from __future__ import annotations

from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.reports.actions import brief as brief_actions
from mulin.apps.reports.desk.brief import build_brief_link, get_editable_brief_or_404
from mulin.apps.reports.desk.row_columns import ROW_KINDS
from mulin.apps.reports.models import Brief
from mulin.apps.reports.overview_panels import STATE_NAMES
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.matters import MatterFilters, build_state_condition, list_visible_matters
from mulin.apps.voice.queries.past_places import annotate_opening_place
from mulin.core.places.list_filters import build_place_filter
from mulin.core.places.queries import list_cached_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Link,
    Listing,
    SearchFilter,
    build_any_choice_filter,
    serve_list,
)

STATES = {
    **{state: STATE_NAMES[state] for state in ("running", "late", "solved", "unsolved")},
    "planned": _("已列入计划"),
    "judging": _("已办结，待回访"),
}


@declare_page_access(verb=brief_actions.WRITE, post=True)
def select_brief_matters(request: Request, number: str) -> HttpResponse:
    """List the public matters and add the selected ones to a draft brief."""
    viewer = request.viewer
    brief = get_editable_brief_or_404(request, number)
    now = timezone.now()
    if brief.state != Brief.State.DRAFT:
        raise Http404

    chosen_ids = set(brief.matters.values_list("pk", flat=True))
    back_link = build_brief_link(brief)

    def build_add_action(ticked: list[Matter]) -> Action:
        def add_ticked_matters(_form: object) -> str | None:
            brief_actions.add_matters_to_brief(
                number=number, matters=[matter.thread.number for matter in ticked], by=viewer
            )
            return None if "more" in request.POST else back_link.href  # "more": stay here to choose further matters

        return Action(_("加入建议"), add_ticked_matters, fields="reports/brief_more.html", note=_("公布前可随时增减。"))

    def build_matter_cell(matter: Matter) -> Cell:
        """Link to the matter's public page, because a deputy may not open its staff page."""
        tags = ((_("已加入"), "gold"),) if matter.pk in chosen_ids else ()
        url = reverse("voice:thread", args=[matter.thread.number])
        return Cell(matter.title, href=url, note=matter.thread.number, tags=tags)

    def filter_by_words(rows: QuerySet[Matter], words: str) -> QuerySet[Matter]:
        return rows.filter(pk__in=list_visible_matters(viewer, MatterFilters(words=words), now=now).values("pk"))

    listing = Listing(
        title=_("选择事项"),
        subtitle=_("已加入 %(n)s 件") % {"n": len(chosen_ids)},
        parent=back_link,
        rows=annotate_opening_place(list_visible_matters(viewer, MatterFilters(), now=now)),
        filters=[
            SearchFilter(_("标题或编号"), apply=filter_by_words, storable=True),
            ChoiceFilter(
                "state",
                _("状态"),
                STATES.items(),
                apply=build_any_choice_filter(lambda state: build_state_condition(state, now)),
            ),
            ChoiceFilter(
                "category",
                _("类别"),
                [(code, category.title) for code, category in categories.get_all_categories().items()],
            ),
            build_place_filter(list_cached_communities(ended=True), "counted_in"),
            DateFilter(_("受理日期"), "opened_at__date"),
        ],
        columns=[Column(pgettext_lazy("kind", "事项"), build_matter_cell), *ROW_KINDS[Matter].columns],
        key="thread__number",
        tick_name="matter",
        bulk={"add": BulkAction(_("加入建议"), build_add_action, icon="plus")},
        default_post="add",
        links=[Link(_("返回建议"), back_link.href, "arrow-left")],
        export=None,
    )
    return serve_list(request, listing)
