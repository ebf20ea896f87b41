"""After a meeting, on one page: the minutes, the opinions, what becomes a resolution, the next meeting."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django import forms as django_forms
from django.core.paginator import Paginator
from django.db.models import F
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext_lazy

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk.doing import Act, Data, Sent, do, offered
from mulin.apps.deliberation.forms.after import (
    AnnotateForm,
    AnswerForm,
    CarryForm,
    ConfirmForm,
    MinutesForm,
    ObjectionForm,
    ResolveForm,
)
from mulin.apps.deliberation.models import Opinion
from mulin.apps.deliberation.queries.after import After, after
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.queries import procedures
from mulin.core.meetings.views.asked import kept
from mulin.core.pages import Request, page
from mulin.core.submit import status, submit

ROWS = 20
FOLLOWING = {"talk": "council", "hearing": "council", "council": "appraisal"}


def _number(held: After) -> str:
    return held.meeting.thread.number


def _minutes(held: After, sent: Sent) -> MinutesForm:
    return (
        MinutesForm(**sent)
        if sent
        else MinutesForm(initial={"text": held.text(), "based_on": held.minutes.version if held.minutes else 0})
    )


def _carry(held: After, sent: Sent) -> CarryForm:
    found = [(one.code, one.name) for one in procedures(held.today) if not one.steps]
    initial = {"procedure": FOLLOWING.get(held.meeting.kind, "talk"), "title": held.meeting.title}
    return CarryForm(**sent, procedures=found, initial=initial)


def _confirm(held: After, sent: Sent) -> ConfirmForm:
    came = held.state.attendees
    seats = [seat for seat in held.seats if str(seat.uuid) in came]
    return ConfirmForm(**sent, seats=seats, initial={"version": held.minutes.version if held.minutes else 0})


def _resolve(held: After, sent: Sent) -> ResolveForm:
    return ResolveForm(**sent, motions=[(str(row.uuid), row.text[:120]) for row in held.open_motions])


def _posted(held: After, data: Data, by: Viewer, now: datetime) -> object:
    return meetings.post_minutes(number=_number(held), by=by, now=now, **data)


def _confirmed(held: After, data: Data, by: Viewer, now: datetime) -> object:
    seats = {name: [UUID(one) for one in data.pop(name)] for name in ("signed", "refused")}
    return meetings.confirm_minutes(number=_number(held), by=by, now=now, **seats, **data)  # type: ignore[arg-type]


ACTS: tuple[Act[After], ...] = (
    Act(
        "minutes",
        gettext_lazy("公布纪要"),
        gettext_lazy("纪要公布了，大家都能看到。"),
        lambda held: held.over and held.minutes is None,
        _minutes,
        _posted,
        main=True,
        draft="minutes",
    ),
    Act(
        "resolve",
        gettext_lazy("把通过的动议立成决议"),
        gettext_lazy("立好了。再写由谁办、哪天办完。"),
        lambda held: bool(held.open_motions),
        _resolve,
        lambda held, data, by, now: actions.resolve(
            number=_number(held), by=by, now=now, **(data | {"motion": UUID(data["motion"])})
        ),
        main=True,
        leads="deliberation:resolution_desk",
    ),
    Act(
        "confirm",
        gettext_lazy("到会的人确认纪要"),
        gettext_lazy("确认了。纪要从此不再改，要补充可以加说明。"),
        lambda held: held.minutes is not None and not held.confirmed,
        _confirm,
        _confirmed,
        main=True,
    ),
    Act(
        "objection",
        gettext_lazy("记下对纪要的异议"),
        gettext_lazy("异议记下了，和纪要放在一起。"),
        lambda held: held.minutes is not None and not held.confirmed,
        lambda held, sent: ObjectionForm(**sent, seats=held.seats),
        lambda held, data, by, now: meetings.object_to_minutes(
            number=_number(held), by=by, now=now, **(data | {"seat": UUID(data["seat"])})
        ),
    ),
    Act(
        "correct",
        gettext_lazy("改纪要"),
        gettext_lazy("新的一稿公布了，前面的稿子台账里还有。"),
        lambda held: held.minutes is not None and not held.confirmed,
        _minutes,
        _posted,
        draft="minutes",
    ),
    Act(
        "annotate",
        gettext_lazy("加一条说明"),
        gettext_lazy("说明加好了。"),
        lambda held: held.confirmed,
        lambda _held, sent: AnnotateForm(**sent),
        lambda held, data, by, now: meetings.annotate(number=_number(held), by=by, now=now, **data),
    ),
    Act(
        "carry",
        gettext_lazy("接着开下一个会"),
        gettext_lazy("下一个会有了，没办完的事都在议题里。"),
        lambda held: held.over,
        _carry,
        lambda held, data, by, now: actions.carry_on(number=_number(held), by=by, now=now, **data),
        leads="meetings:keep",
    ),
)


@page(verb="meeting.call", post=True)
def keep_minutes(request: Request, number: str, what: str = "") -> HttpResponse:
    """What is left to do after a meeting."""
    held = after(kept(request, number), now=timezone.now())
    if not held.over:
        raise Http404

    def show(opened: str = "", form: django_forms.Form | None = None, status: int = 200) -> HttpResponse:
        context = {"held": held, "meeting": held.meeting, "acts": offered(ACTS, held, opened, form), "opened": opened}
        return render(request, "deliberation/after.html", context, status=status)

    if request.method != "POST":
        return show()
    return do(request, ACTS, held, what, number=number, back="deliberation:keep_minutes", show=show)


@page(verb="meeting.call", post=True)
def opinions(request: Request, number: str) -> HttpResponse:
    """The opinions of a hearing, those without an answer first; each is answered with a reason."""
    row, viewer = kept(request, number), request.viewer
    form, opened = None, None
    if request.method == "POST":
        wanted = request.POST.get("opinion", "")
        opened = next((one for one in row.opinions.values_list("uuid", flat=True) if str(one) == wanted), None)
        if opened is None:
            raise Http404
        form = AnswerForm(request.POST, auto_id=f"{opened}_%s")
        if form.is_valid():
            data = {name: form.cleaned_data[name] for name in ("answer", "reason")}
            with submit(form):
                actions.answer(number=number, opinion=opened, by=viewer, now=timezone.now(), **data)
                return redirect("deliberation:opinions", number)
    rows = gate.visible(Opinion.objects.filter(meeting=row), viewer, "read").select_related("text", "seat")
    shown = Paginator(rows.order_by(F("answered_at").asc(nulls_first=True), "at", "pk"), ROWS).get_page(
        request.GET.get("page")
    )
    titles = dict(row.agenda.values_list("order", "title"))
    listed = [
        (one, titles[one.order], form if one.uuid == opened and form else AnswerForm(auto_id=f"{one.uuid}_%s"))
        for one in shown
    ]
    context = {"meeting": row, "page": shown, "opinions": listed, "opened": opened}
    return render(request, "deliberation/opinions_desk.html", context, status=status(request))
