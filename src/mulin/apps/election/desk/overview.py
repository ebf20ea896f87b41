"""All elections of the desk, a new one, and one election with its next step."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.db.models import Min, Q
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions import opening, results
from mulin.apps.election.desk.acts import Act, Acts, when
from mulin.apps.election.forms import opening as forms
from mulin.apps.election.forms.step import ReasonForm
from mulin.apps.election.policies import VERB, run_by
from mulin.apps.election.queries import count, plan
from mulin.apps.election.queries.file import elections, read
from mulin.core.groups.models import Group, Kind
from mulin.core.meetings.views.asked import ROWS
from mulin.core.pages import Request, page
from mulin.core.records import calendar
from mulin.core.submit import status, submit

ACTS = {
    "announce": Act(_("公布票数"), forms.AnnounceForm, results.announce),
    "offices": Act(_("结果贴好了，新班子上任"), forms.OfficesForm, results.begin_offices),
    "handed": Act(_("记下工作移交"), forms.HandOverForm, results.hand_over),
    "notice": Act(_("记下贴出的公告"), forms.NoticeForm, opening.hang),
    "move": Act(_("改时间地点"), forms.MoveForm, opening.move),
    "cancel": Act(_("取消这次选举"), ReasonForm, opening.cancel),
}


@page(verb=VERB)
def desk(request: Request) -> HttpResponse:
    """Every committee with its latest election and the end of its term, and all elections."""
    by, today = request.viewer, timezone.localdate()
    rows = list(elections(by).filter(by.scope(VERB, "place__path")))
    held = Q(offices__starts_on__lte=today, offices__ends_on__gte=today)
    groups = Group.objects.filter(by.scope(VERB), kind=Kind.COMMITTEE, ended_on=None).order_by("place_path")
    latest = {row.group_id: row for row in reversed(rows)}
    context = {
        "bodies": [(one, latest.get(one.pk)) for one in groups.annotate(until=Min("offices__ends_on", filter=held))],
        "page": Paginator(rows, ROWS).get_page(request.GET.get("page")),
        "hers": set(run_by(by).values_list("pk", flat=True)),
    }
    return render(request, "election/desk.html", context)


@page(verb=VERB, post=True)
def new(request: Request) -> HttpResponse:
    """Begin an election."""
    by = request.viewer
    groups = Group.objects.filter(by.scope(VERB), kind__in=(Kind.COMMITTEE, Kind.BRANCH), ended_on=None)
    form = forms.ElectionForm(request.POST or None, groups=groups.order_by("place_path", "pk"))
    if form.is_valid():
        with submit(form):
            made = opening.open_election(by=by, now=timezone.now(), **form.cleaned_data)
            return redirect("election:keep", made.thread.number)
    return render(request, "election/new.html", {"form": form}, status=status(request))


@page(verb=VERB, post=True)
def keep(request: Request, number: str) -> HttpResponse:
    """One election: its steps, what comes next, its calendar and its results."""
    file = read(number, request.viewer, "run")
    acts = Acts(request, file, ACTS)
    if acts.done():
        return acts.again()
    state, ahead = file.state, plan.plan(file)
    live, seated = not state.over, any(state.seated.values())
    first = when(announce=ahead.step == "result", offices=ahead.step == "offices", handed=state.over and state.due_on)
    others = when(
        notice=live,
        offices=state.phase == "open" and seated and len(state.decided) > 1,
        move=live and not (state.running and state.running.boxes),
        cancel=live and not seated and not state.running,
    )
    context = {
        "plan": ahead,
        "dates": plan.dates(state),
        "unhung": plan.unhung(state, timezone.localdate()),
        "reports": count.reports(file)[-1:],
        "elected": plan.elected(file),
    }
    return acts.page("keep", "".join(first), others, **context)


@page(verb=calendar.VERB)
def change_rules(_request: Request, code: str) -> HttpResponse:
    """The former address of the form for the rules."""
    return redirect("meetings:change_procedure", code, permanent=True)
