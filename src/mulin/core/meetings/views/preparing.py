"""Between the call and the meeting: who is entitled, who is asked to come, material, and the notice on the wall."""

from __future__ import annotations

from datetime import datetime
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.exports import Disclosure, uuids_in
from mulin.core.gate import Viewer
from mulin.core.groups import queries as groups
from mulin.core.meetings import actions, queries, rules
from mulin.core.meetings.actions.posting import NOTICE, material_role
from mulin.core.meetings.forms.calling import ItemForm, StrikeForm
from mulin.core.meetings.forms.preparing import AnswerForm, EnlistForm, InviteForm, MaterialForm, PostedForm
from mulin.core.meetings.models import Listed, Meeting
from mulin.core.meetings.personal_data import GONE
from mulin.core.meetings.queries.identity import pasted
from mulin.core.meetings.queries.preparing import last_roll
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.meetings.table import roll_table
from mulin.core.meetings.views.asked import ROWS, done, kept, near
from mulin.core.pages import Request, page
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import press, status


def _entitled(
    form: EnlistForm, meeting: Meeting, before: list[Listed], by: Viewer, now: datetime
) -> list[actions.Entitled]:
    """Everybody who was chosen, found, typed or belongs to the chosen group."""
    data = form.cleaned_data
    more = {name: data[name] for name in ("capacity", "affected", "named", "of_age")}
    people = [form.found[uuid] for uuid in data.get("people", ())]
    if data["group"]:
        people += [one.person for one in groups.members(data["group"], local_day(now), viewer=by)]
    lines = [actions.Entitled(person=person, **more) for person in people]
    lines += [actions.Entitled(person=person, name=name, **more) for name, person in pasted(data["names"], meeting, by)]
    if data.get("last"):
        lines += [
            actions.Entitled(row.capacity, row.person, row.name, row.affected, row.named, of_age=True)
            for row in before
            if row.name != GONE and not (row.person and row.person.left_on)
        ]
    return lines


@page(verb="meeting.call", post=True)
def roll(request: Request, number: str) -> HttpResponse:
    """The list of those entitled, or of the representatives; found by name or door, pasted, or a whole group."""
    row, by, now = kept(request, number), request.viewer, timezone.now()
    state, words = queries.state(row), request.GET.get("q", "")[:120]
    listed = queries.roll(row, by)
    discloses = Disclosure(uuids_in(listed, "person__uuid"), "address", gettext_noop("导出会议的应到名单"))
    if file := saved(request, "应到名单", lambda: roll_table(listed), discloses=discloses):
        return file
    before = last_roll(row) if row.procedure else []
    form = EnlistForm(
        request.POST or None,
        found=queries.who_may_come(words, row, by),
        groups=near(row).filter(memberships__isnull=False).distinct(),
        last=len(before),
        adults=bool(state.procedure and state.procedure.least_age),
        capacities=ELIGIBLE[state.procedure.eligible] if state.procedure else (),
    )
    if done(
        form, lambda _data: actions.enlist(number=number, lines=_entitled(form, row, before, by, now), by=by, now=now)
    ):
        messages.success(request, _("名单加好了。"))
        return redirect("meetings:roll", number)
    context = {
        "meeting": row,
        "state": state,
        "form": form,
        "words": words,
        "against": [
            one for one in queries.findings(state, "notice", now) if one.code in {"representatives", "affected"}
        ],
        "page": Paginator(listed, ROWS).get_page(request.GET.get("page")),
        "open": state.phase in {rules.Phase.WANTED, rules.Phase.NOTICED, rules.Phase.INQUORATE},
    }
    return render(request, "meetings/roll.html", context, status=status(request))


@page(verb="meeting.call", get=False, post=True)
def strike_off(request: Request, number: str, listed: UUID) -> HttpResponse:
    """Take somebody off the list."""
    kept(request, number)
    with press(request, messages.WARNING):
        actions.strike_off(number=number, listed=listed, by=request.viewer, now=timezone.now())
    return redirect("meetings:roll", number)


@page(verb="meeting.call", get=False, post=True)
def publish_name(request: Request, number: str, listed: UUID) -> HttpResponse:
    """Her name is read by everybody, or no more."""
    named = request.POST.get("named") == "yes"
    actions.publish_name(number=number, listed=listed, named=named, by=request.viewer, now=timezone.now())
    return redirect("meetings:roll", number)


def _invitations(request: Request, row: Meeting, now: datetime, **more: Any) -> HttpResponse:
    answered, form = more.pop("answered", None), more.pop("form", None)
    guests = [
        (
            one,
            answered[1]
            if answered and answered[0] == one.row.uuid
            else AnswerForm(auto_id=f"a{one.row.pk}-%s", initial={"answer": one.row.answer, "words": one.words}),
        )
        for one in queries.invitations(row)
    ]
    context = {
        "meeting": row,
        "guests": guests,
        "needed": queries.needed(row, near(row).filter(answers=True)),
        "form": form or _invite_form(row, now),
    }
    return render(request, "meetings/invitations.html", context, status=status(request))


def _invite_form(row: Meeting, now: datetime, data: Any = None) -> InviteForm:
    return InviteForm(data, offices=queries.offices(row, now), units=near(row).filter(answers=True))


@page(verb="meeting.call", post=True)
def invitations(request: Request, number: str) -> HttpResponse:
    """Those with power who are asked to come, and what they answered; everybody reads it."""
    row, by, now = kept(request, number), request.viewer, timezone.now()
    form = _invite_form(row, now, request.POST or None)
    if done(form, lambda data: actions.invite(number=number, by=by, now=now, **data)):
        messages.success(request, _("记下了。请的人和来没来，大家都看得到。"))
        return redirect("meetings:invitations", number)
    return _invitations(request, row, now, form=form)


@page(verb="meeting.call", get=False, post=True)
def answer(request: Request, number: str, invited: UUID) -> HttpResponse:
    """Write down what was answered."""
    row, by, now = kept(request, number), request.viewer, timezone.now()
    one = row.invitations.filter(uuid=invited).first()
    if one is None:
        raise Http404
    form = AnswerForm(request.POST, auto_id=f"a{one.pk}-%s")
    if done(form, lambda data: actions.answer_invitation(number=number, invited=invited, by=by, now=now, **data)):
        messages.success(request, _("答复记下了。"))
        return redirect("meetings:invitations", number)
    return _invitations(request, row, now, answered=(invited, form))


@page(verb="meeting.call", post=True)
def posted(request: Request, number: str) -> HttpResponse:
    """The notice hangs: since when, where, and the photo that shows it."""
    row, by, now = kept(request, number), request.viewer, timezone.now()
    form = PostedForm(request.POST or None, request.FILES or None, initial={"posted_at": now})

    def act(data: dict[str, Any]) -> None:
        photo = data.pop("photo")
        actions.post_notice(number=number, photo=photo.read() if photo else None, by=by, now=now, **data)

    if done(form, act):
        messages.success(request, _("记下了：通知贴出来了。"))
        return redirect("meetings:keep", number)
    plan = queries.plan(row, now=now)
    photos = {one.sha256: one for one in row.thread.attachments.filter(role=NOTICE)}
    context = {
        "meeting": row,
        "plan": plan,
        "against": [] if plan.state.notices else queries.findings(plan.state, "notice", now),
        "notices": [(one, photos.get(one.photo)) for one in plan.state.notices],
        "form": form,
    }
    return render(request, "meetings/posted.html", context, status=status(request))


@page(verb="meeting.call", post=True)
def material(request: Request, number: str, order: int) -> HttpResponse:
    """What there is to read on an item before the meeting."""
    row, by, now = kept(request, number), request.viewer, timezone.now()
    state = queries.state(row)
    if order not in state.items:
        raise Http404
    form = MaterialForm(request.POST or None, request.FILES or None)

    def act(data: dict[str, Any]) -> None:
        file = data.pop("file")
        files = [file.read()] if file else []
        actions.send_material(number=number, order=order, files=files, by=by, now=now, **data)

    if done(form, act):
        messages.success(request, _("材料发出去了，大家都看得到。"), extra_tags=f"draft-material-{number}-{order}")
        return redirect("meetings:keep", number)
    context = {
        "meeting": row,
        "order": order,
        "item": state.items[order],
        "state": state,
        "late": state.material_by is not None and local_day(now) > state.material_by,
        "files": list(row.thread.attachments.filter(role=material_role(order)).order_by("pk")),
        "form": form,
    }
    return render(request, "meetings/material.html", context, status=status(request))


@page(verb="meeting.call", post=True)
def correct_item(request: Request, number: str, order: int) -> HttpResponse:
    """Change an agenda item, or take it off the agenda."""
    row, by, now = kept(request, number), request.viewer, timezone.now()
    state, striking = queries.state(row), "reason" in request.POST
    item = state.items.get(order)
    if item is None:
        if striking:  # pressed twice
            return redirect("meetings:keep", number)
        raise Http404
    form = ItemForm(None if striking else request.POST or None, procedure=bool(row.procedure), initial=vars(item))
    strike = StrikeForm(request.POST if striking else None, auto_id="strike-%s")
    act = actions.strike_item if striking else actions.correct_item
    if done(strike if striking else form, lambda data: act(number=number, order=order, by=by, now=now, **data)):
        messages.success(request, _("去掉了。") if striking else _("改好了。"))
        if state.notices:
            messages.warning(request, _("墙上的通知还是原来的，请重新印了贴出去。"))
        return redirect("meetings:keep", number)
    context = {"meeting": row, "item": item, "state": state, "form": form, "strike": strike}
    return render(request, "meetings/correct_item.html", context, status=status(request))
