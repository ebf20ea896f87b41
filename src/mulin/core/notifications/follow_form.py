"""The Follow (关注) or Attend (我要参加) button of a matter or meeting; a worker can press it for a resident."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django import forms
from django.contrib import messages
from django.http import Http404
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.notifications import following
from mulin.core.notifications.models import Follow
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.models import Person
from mulin.core.records.models import Thread
from mulin.core.refusals import require
from mulin.core.web.pages import Request
from mulin.core.web.submit import refusal_as_form_error


class FollowForm(forms.Form):
    """Form to follow or unfollow a thread; a worker also names the resident."""

    who = PersonField(label=gettext_lazy("居民"), help_text=gettext_lazy("扫描邻里卡，或输入姓名和门牌"))
    do = forms.ChoiceField(choices=[("follow", ""), ("unfollow", "")])

    def __init__(self, *args: Any, worker: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not worker:
            del self.fields["who"]


@dataclass(frozen=True)
class FollowButtonState:
    """The context of `notifications/follow.html`; `done` is true after a successful submission."""

    form: FollowForm
    meeting: bool
    going_on: bool
    own_follow: Follow | None = None  # the viewer's own subscription
    done: bool = False


def _unfollow_thread(request: Request, thread: Thread, person: Person) -> None:
    if following.unfollow_thread(thread=thread, person=person, by=request.viewer):
        messages.success(request, _("已取消关注，不再通知%(name)s。") % {"name": person.name})
    else:
        messages.warning(request, _("%(name)s没有关注此事，无需取消。") % {"name": person.name})


def _follow_thread(request: Request, thread: Thread, person: Person, *, going_on: bool) -> None:
    """Have a person follow a matter or sign up for a meeting, and say so on the page."""
    is_meeting = thread.kind == "meeting"
    if is_meeting:
        refusal = _("会议已开始或已取消。")
        success = _("已为%(name)s报名，如改期会另行通知。")
    else:
        refusal = _("这件事已结案。")
        success = _("已关注，有进展会通知%(name)s。")

    require(going_on, refusal)
    following.follow_thread(thread=thread, person=person, comes=is_meeting, by=request.viewer, now=timezone.now())
    messages.success(request, success % {"name": person.name})


def handle_follow_form(request: Request, thread: Thread, *, going_on: bool) -> FollowButtonState:
    """Process the form to follow or unfollow a thread, and return the button's state.

    `going_on` says whether the thread can still be followed: the matter is not closed, or the meeting has neither
    begun nor been cancelled.
    """
    viewer = request.viewer
    is_meeting = thread.kind == "meeting"
    is_submitted = request.method == "POST"
    is_worker = viewer.can_somewhere("people.edit")
    if is_submitted and not (is_worker or viewer.person):
        raise Http404

    form = FollowForm(request.POST if is_submitted else None, worker=is_worker)
    if form.is_valid():
        with refusal_as_form_error(form):
            person = resolve_person_field(form, "who", viewer) if is_worker else Person.objects.get(uuid=viewer.person)
            if form.cleaned_data["do"] == "unfollow":
                _unfollow_thread(request, thread, person)
            else:
                _follow_thread(request, thread, person, going_on=going_on)
            return FollowButtonState(form, is_meeting, going_on, done=True)

    # Offering to unfollow costs a query, and the page of a finished thread runs many already. There it is offered only
    # to residents who come from their list of followed threads, whose links carry `?followed`.
    offers_unfollow = going_on or "followed" in request.GET
    if is_worker or not viewer.person or not offers_unfollow:
        return FollowButtonState(form, is_meeting, going_on)

    own_follow = following.list_thread_subscriptions([thread.number]).filter(person__uuid=viewer.person).first()
    return FollowButtonState(form, is_meeting, going_on, own_follow)
