"""Meetings at the desk: beginning one, calling it, its agenda, calling it off. The room keeps what happens in it."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from django import forms as django_forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.exports import NOBODY
from mulin.core.gate import Viewer
from mulin.core.groups.models import Kind as GroupKind
from mulin.core.meetings import actions, beforehand, queries, rules
from mulin.core.meetings.actions.calling import SAID_YES, meeting_version
from mulin.core.meetings.actions.convening import followed
from mulin.core.meetings.forms.calling import CallForm, CancelForm, ItemForm, NewMeetingForm, way_of
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries.electorate import electorate
from mulin.core.meetings.rules.limits import notice_binds
from mulin.core.meetings.rules.validity import late_notice, notice_words
from mulin.core.meetings.rules.wording import figures, in_short
from mulin.core.meetings.table import meeting_table
from mulin.core.meetings.views.asked import ROWS, done, kept, near, own_community
from mulin.core.pages import Request, page
from mulin.core.places import bookings
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.records.days import local_day
from mulin.core.refusals import Changed, need
from mulin.core.saving import saved
from mulin.core.submit import WRONG, rebase, status, submit


@page(verb="meeting.call")
def meetings(request: Request) -> HttpResponse:
    """The meetings of her places: wanted, called, held."""
    viewer = request.viewer
    rows = queries.meetings(viewer).filter(viewer.scope("meeting.call"))
    if file := saved(request, "会议", lambda: meeting_table(rows), discloses=NOBODY):
        return file
    context = {"page": Paginator(rows, ROWS).get_page(request.GET.get("page"))}
    return render(request, "meetings/desk_list.html", context)


@page(verb="meeting.call", post=True)
def new(request: Request) -> HttpResponse:
    """Begin a meeting that no matter asked for."""
    viewer, now = request.viewer, timezone.now()
    places = Place.objects.filter(viewer.scope("meeting.call", "path"), kind__in=(Kind.STREET, *COMMUNITIES))
    own, way = own_community(viewer), request.GET.get("way", "")
    offered = queries.procedures(local_day(now), own.path if own else "")
    chosen = next((one for one in offered if one.code == way), None)
    form = NewMeetingForm(
        request.POST or None,
        places=places.order_by("path"),
        procedures=offered,
        initial={"place": places.first(), "way": way},
    )
    made: list[Meeting] = []
    if done(form, lambda data: made.append(actions.open_meeting(by=viewer, now=now, **data))):
        return redirect("meetings:call", made[0].thread.number)
    context = {"form": form, "rules": chosen, "figures": list(figures(chosen)) if chosen else []}
    return render(request, "meetings/new.html", context, status=status(request))


def _need_time_for_notice(data: dict[str, Any], state: rules.Meeting, now: datetime) -> None:
    """A call is published at once, so a new day that the law rules out is refused. Past meetings come from paper."""
    starts_at = data["starts_at"]
    procedure = followed(state, data["procedure"], starts_at) or rules.PLAIN
    unchanged = (starts_at, procedure, "") == (state.starts_at, state.procedure, state.urgent)
    if starts_at > now and notice_binds(procedure) and not (unchanged or data["particulars"].urgent):
        late = notice_words(procedure, starts_at, now)
        need(not late, late)


@page(verb="meeting.call", post=True)
def call(request: Request, number: str) -> HttpResponse:
    """Set time, room and notice; when somebody was faster both versions are shown and what was typed stays."""
    row, now = kept(request, number), timezone.now()
    state = queries.state(row)
    initial = {
        "way": way_of(row),
        "title": row.title,
        "starts_at": row.starts_at,
        "room": row.room,
        "hours": row.hours,
        "convenor": row.convenor or near(row).filter(kind=GroupKind.COMMITTEE, place_path=row.place_path).first(),
        "entitled": state.entitled or None,
        "notice": row.notice,
        **{name: getattr(state, name) or None for name in ("urgent", "part", "women", "area")},
        "based_on": meeting_version(row),
    }
    parts = Place.objects.filter(path__startswith=row.place_path).exclude(kind=Kind.DOOR).order_by("path")
    form = CallForm(
        request.POST or None,
        groups=near(row),
        parts=parts,
        procedures=queries.procedures(local_day(now)),
        initial=initial,
    )
    if form.chosen.eligible in ("residents", "households") and (state.part or not form.chosen.of_part):
        hint = _("登记的成年人有 %(adults)s 位，共 %(households)s 户；有名单就按名单算")
        form.fields["entitled"].help_text = hint % electorate(state.part or row.place_path, local_day(now))
    theirs = None
    if form.is_valid():
        data = form.cleaned_data
        coming = row.invitations.filter(answer__in=SAID_YES)
        before = coming.count()
        with submit(form) as tried:
            if not data.pop("posted", False):
                _need_time_for_notice(data, state, now)
            actions.call(number=number, by=request.viewer, now=now, **data)
            said = _("定好了。通知可以打印出来贴在墙上。")
            state = queries.state(row)
            if (
                not state.notices
                and (late := late_notice(state.procedure or rules.PLAIN, state, now))
                and form.chosen.notice_days
            ):
                said = _("记下了。通知要是还没有贴，就得改日子。")
                messages.warning(request, late)
            messages.success(request, said, extra_tags=f"draft-meeting-{number}")
            if coming.count() < before:
                messages.warning(request, _("换了时间，答应过要来的人要再问一遍，在“请谁到会”里。"))
            return redirect("meetings:keep", number)
        if isinstance(tried.refusal, Changed):
            theirs = row
            rebase(form, meeting_version(row))
    context = {
        "form": form,
        "meeting": row,
        "rooms": bookings.rooms(local_day(now)).filter(place_path__startswith=row.place_path),
        "theirs": theirs,
        "needs_consent": form.chosen.consent and not state.consented,
        "earliest": queries.earliest(state.procedure, now=now),
    }
    return render(request, "meetings/call.html", context, status=status(request))


def _show(request: Request, row: Meeting, status: int = 200, **more: Any) -> HttpResponse:
    """What comes next, and what speaks against it."""
    viewer, now = request.viewer, timezone.now()
    plan = queries.plan(row, now=now)
    faces = queries.threads([item.about for item in plan.state.items.values()], viewer)
    context = {
        "meeting": row,
        "plan": plan,
        "items": [(order, item, faces.get(item.about)) for order, item in sorted(plan.state.items.items())],
        "guests": queries.invitations(row),
        "coming": beforehand.coming(row, viewer) if row.state == Meeting.State.NOTICED else None,
        "sent": beforehand.sent(row, viewer) if row.starts_at else [],
        "rules": plan.state.procedure,
        "rules_said": in_short(plan.state.procedure) if plan.state.procedure else "",
        "open": plan.state.phase not in {*rules.OVER, rules.Phase.CANCELLED},
        "item_form": ItemForm(auto_id="item-%s", procedure=bool(row.procedure)),
        "cancel_form": CancelForm(auto_id="cancel-%s"),
        **more,
    }
    return render(request, "meetings/keep.html", context, status=status)


@page(verb="meeting.call")
def keep(request: Request, number: str) -> HttpResponse:
    """The working page of a meeting, with a procedure or without: what comes next, agenda, who comes, the notice."""
    return _show(request, kept(request, number))


Act = Callable[[dict[str, Any], Viewer, datetime], object]


def _act(
    request: Request,
    number: str,
    name: str,
    form: django_forms.Form,
    *,
    act: Act,
    said: str,
) -> HttpResponse:
    """Do one act of the working page; what is wrong is said there, what was typed stays."""
    row = kept(request, number)
    if form.is_valid():
        with submit(form):
            act(form.cleaned_data, request.viewer, timezone.now())
            messages.success(request, said)
            return redirect("meetings:keep", number)
    return _show(request, row, WRONG, **{name: form})


@page(verb="meeting.call", get=False, post=True)
def item(request: Request, number: str) -> HttpResponse:
    """Put something on the agenda."""
    form = ItemForm(request.POST, auto_id="item-%s", procedure=bool(kept(request, number).procedure))
    return _act(
        request,
        number,
        "item_form",
        form,
        act=lambda data, by, now: actions.add_item(number=number, by=by, now=now, **data),
        said=_("议题加好了。"),
    )


@page(verb="meeting.call", get=False, post=True)
def cancel(request: Request, number: str) -> HttpResponse:
    """Call the meeting off."""
    form = CancelForm(request.POST, auto_id="cancel-%s")
    return _act(
        request,
        number,
        "cancel_form",
        form,
        act=lambda data, by, now: actions.cancel(number=number, by=by, now=now, **data),
        said=_("取消了。它该议的事会另外再开会。"),
    )
