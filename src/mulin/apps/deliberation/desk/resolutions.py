"""Resolutions at the desk: who owes what by when for how much, hanging on the wall, in force, done."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, datetime
from uuid import UUID

from django import forms as django_forms
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk.doing import Act, Data, Sent, do, offered
from mulin.apps.deliberation.forms.after import DoneForm, DutyForm, PlainForm, PostForm, RevokeForm, StrikeForm
from mulin.apps.deliberation.forms.objections import ObjectionAnswerForm
from mulin.apps.deliberation.models import Resolution
from mulin.apps.deliberation.queries import resolutions as queries
from mulin.apps.deliberation.queries.resolutions import Shown
from mulin.apps.deliberation.table import resolution_table
from mulin.apps.deliberation.views.resolutions import ROWS, resolution_of
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.gate import Viewer
from mulin.core.groups.queries import units_for
from mulin.core.language import short_day
from mulin.core.pages import Request, page
from mulin.core.saving import saved

State = Resolution.State


def _number(held: Shown) -> str:
    return held.resolution.thread.number


def _state(*states: State) -> Callable[[Shown], bool]:
    return lambda held: held.resolution.state in states


def _duty(held: Shown, sent: Sent) -> DutyForm:
    matters = [(row.number, f"{row.number} {row.title}"[:80]) for row in held.matters]
    return DutyForm(**sent, units=units_for(held.resolution.place_path), matters=matters)


def _alone(held: Shown) -> list[tuple[str, str]]:
    """Duties that belong to no matter and are not done: what belongs to one is reported there."""
    return [(str(one.duty.uuid), one.duty.what) for one in held.duties if not one.duty.number and not one.duty.done_at]


def _written(held: Shown) -> list[tuple[str, str]]:
    duties = [one.duty for one in held.duties]
    return [(str(duty.uuid), f"{duty.what} · {duty.owner.title} · {short_day(duty.due_on)}") for duty in duties]


def _may_begin(held: Shown) -> bool:
    until: date | None = held.resolution.posted_until
    return held.resolution.state == State.POSTED and until is not None and until <= timezone.localdate()


def _posted(held: Shown, data: Data, by: Viewer, now: datetime) -> Resolution:
    photo = data.pop("photo")
    return actions.post(number=_number(held), photo=photo.read() if photo else None, by=by, now=now, **data)


def _waiting(held: Shown) -> list[tuple[str, str]]:
    """Objections without an answer: their words, and who raised them."""
    return [
        (str(one.order), f"{one.order}. {one.text.text} — {one.person.name if one.person else one.name or _('不留名')}")
        for one in held.objectors
        if not one.answer
    ]


ACTS: tuple[Act[Shown], ...] = (
    Act(
        "answer",
        _("答复异议"),
        _("答复公开了，也会告诉提异议的人。"),
        lambda held: bool(_waiting(held)),
        lambda held, sent: ObjectionAnswerForm(**sent, waiting=_waiting(held)),
        lambda held, data, by, now: actions.answer_objections(number=_number(held), by=by, now=now, **data),
        main=True,
    ),
    Act(
        "duty",
        _("写明谁来办、哪天办完"),
        _("写好了。"),
        _state(State.PASSED),
        _duty,
        lambda held, data, by, now: actions.set_duty(number=_number(held), by=by, now=now, **data),
        main=True,
    ),
    Act(
        "post",
        _("贴出来公示"),
        _("记下了，公示从贴出来那天算。"),
        lambda held: held.resolution.state == State.PASSED and bool(held.duties),
        lambda _held, sent: PostForm(**sent),
        _posted,
    ),
    Act(
        "strike",
        _("去掉写错的一项"),
        _("去掉了。要改的话，请重新写一项。"),
        lambda held: held.resolution.state == State.PASSED and bool(held.duties),
        lambda held, sent: StrikeForm(**sent, duties=_written(held)),
        lambda held, data, by, now: actions.strike_duty(number=_number(held), by=by, now=now, **data),
    ),
    Act(
        "force",
        _("公示满了，开始办"),
        _("生效了。各家该办的，已经列在他们的页面上。"),
        lambda held: _may_begin(held) and not _waiting(held),
        lambda _held, sent: PlainForm(**sent),
        lambda held, data, by, now: actions.put_in_force(number=_number(held), by=by, now=now, **data),
        main=True,
    ),
    Act(
        "done",
        _("记下一项办完了"),
        _("记下了。"),
        lambda held: held.resolution.state == State.IN_FORCE and bool(_alone(held)),
        lambda held, sent: DoneForm(**sent, duties=_alone(held)),
        lambda held, data, by, now: actions.finish_duty(
            number=_number(held), by=by, now=now, **(data | {"duty": UUID(data["duty"])})
        ),
        main=True,
    ),
    Act(
        "revoke",
        _("撤销这个决议"),
        _("撤销了，原因已经公开。"),
        _state(State.PASSED, State.POSTED, State.IN_FORCE),
        lambda _held, sent: RevokeForm(**sent),
        lambda held, data, by, now: actions.revoke(number=_number(held), by=by, now=now, **data),
    ),
)


@page(verb="meeting.call")
def resolutions(request: Request) -> HttpResponse:
    """The resolutions of her places; those with something late can be asked for."""
    viewer, now = request.viewer, timezone.now()
    state = request.GET.get("state", "")
    rows = queries.resolutions(viewer, now=now, state=state if state in {*State.values, queries.LATE} else "")
    rows = rows.filter(viewer.scope("meeting.call"))
    if file := saved(request, "决议", lambda: resolution_table(rows), discloses=NOBODY):
        return file
    context = {
        "page": Paginator(rows, ROWS).get_page(request.GET.get("page")),
        "states": State.choices,
        "state": state,
        "now": now,
    }
    return render(request, "deliberation/resolutions_desk.html", context)


@page(verb="meeting.call", post=True)
def resolution(request: Request, number: str, what: str = "") -> HttpResponse:
    """The working page of a resolution."""
    viewer, row = request.viewer, resolution_of(request, number)
    gate.need(viewer, "keep", row)
    held = queries.shown(row, viewer, now=timezone.now())

    def show(opened: str = "", form: django_forms.Form | None = None, status: int = 200) -> HttpResponse:
        context = {"page": held, "acts": offered(ACTS, held, opened, form), "opened": opened}
        return render(request, "deliberation/resolution_desk.html", context, status=status)

    if request.method != "POST":
        return show()
    return do(request, ACTS, held, what, number=number, back="deliberation:resolution_desk", show=show)
