"""The staff list of mediation cases."""

from __future__ import annotations

from datetime import date
from functools import partial, reduce
from operator import or_

from django.db.models import Prefetch, Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation import queries, rules
from mulin.apps.mediation.models import Case, Party
from mulin.apps.mediation.policies import WORKER_PERMISSION
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import format_name_with_departure
from mulin.core.places.list_filters import build_exact_place_filters
from mulin.core.web.pages import Request
from mulin.core.workbench import (
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    build_due_cell,
    serve_list,
)

TITLE = _("纠纷调解")
PHASE_STYLES = {
    "asking": "state state--waiting",
    "talking": "state state--doing",
    "drafted": "state state--waiting",
    "signed": "state state--waiting",
    "performing": "state state--doing",
    "kept": "state state--done",
    "broken": "state",
    "ended": "state",
}
SHOWN = {"running": _("在办"), "late": _("逾期"), "closed": _("已归档")}


def build_case_status_cell(case: Case) -> Cell:
    """Return a table cell with a mediation case's phase."""
    return Cell(rules.PHASES[case.phase], style=PHASE_STYLES[case.phase])


def _search_cases(rows: QuerySet[Case], words: str) -> QuerySet[Case]:
    cases_with_party = Party.objects.filter(name__contains=words).values("case")
    return rows.filter(Q(pk__in=cases_with_party) | Q(thread__number__icontains=words))


def _filter_cases_by_deadline(rows: QuerySet[Case], ticked: list[str], today: date) -> QuerySet[Case]:
    conditions = {"running": Q(due_on__isnull=False), "late": Q(due_on__lt=today), "closed": Q(due_on=None)}
    return rows.filter(reduce(or_, (conditions[name] for name in ticked)))


def _build_parties_cell(case: Case) -> Cell:
    number = case.thread.number
    names = " · ".join(format_name_with_departure(party.name, party.person) for party in case.parties.all())
    return Cell(names, href=reverse("mediation:case", args=[number]), note=number)


def serve_staff_case_list(request: Request) -> HttpResponse:
    """List the mediation cases that the viewer may read. The export names no party."""
    cases = queries.list_visible_cases(request.viewer)
    today = timezone.localdate()
    filter_by_deadline = partial(_filter_cases_by_deadline, today=today)
    deadline_tabs = [
        ListTab(label, f"?show={name}", filter_by_deadline(cases, [name]).count()) for name, label in SHOWN.items()
    ]

    listing = Listing(
        title=TITLE,
        rows=cases.prefetch_related(Prefetch("parties__person", annotate_deaths(Person.records.all()))),
        views=[ListTab(_("全部")), *deadline_tabs],
        filters=[
            SearchFilter(_("当事人或编号"), apply=_search_cases),
            ChoiceFilter("show", _("范围"), SHOWN.items(), apply=filter_by_deadline),
            ChoiceFilter("phase", _("状态"), list(rules.PHASES.items())),
            *build_exact_place_filters(request.viewer, WORKER_PERMISSION, "place__path"),
            DateFilter(_("登记日期"), "thread__opened_at__date"),
        ],
        columns=[
            Column(_("当事人"), _build_parties_cell, exported=False),
            Column(_("编号"), "thread__number", shown=False),
            Column(_("状态"), build_case_status_cell, sort="phase"),
            Column(_("调解员"), "mediator", sort="mediator"),
            Column(_("社区"), lambda case: case.place.title, sort="place__path"),
            Column(_("登记日期"), lambda case: to_local_date(case.thread.opened_at), sort="thread__opened_at"),
            Column(_("办理时限"), lambda case: build_due_cell(case.due_on, today), sort="due_on"),
        ],
        primary=Link(_("登记纠纷"), reverse("mediation:new"), "plus"),
        export=Export(NOBODY),
        empty=_("暂无调解卷宗"),
    )
    return serve_list(request, listing, "mediation/list.html", {"provisions": rules.PROVISIONS})
