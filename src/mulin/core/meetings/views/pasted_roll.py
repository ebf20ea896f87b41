"""Pasting a WeChat sign-up chain (接龙) into a meeting's roll."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.meetings import actions, queries
from mulin.core.meetings.models import Capacity, Meeting
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import build_meeting_link
from mulin.core.people.desk.pasting import serve_signup_paste_page
from mulin.core.people.guests import GuestDetails, get_or_create_guest
from mulin.core.people.matching.pasted_lists import SignUpListMember
from mulin.core.people.models import Person
from mulin.core.places.queries import get_current_community_path
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import ActionSubject


@dataclass(frozen=True)
class RollPasteTarget:
    """A meeting's roll as the target of a pasted sign-up chain."""

    meeting: Meeting
    by: Viewer

    @property
    def place_path(self) -> str:
        """Return the path of the meeting's community or sub-district."""
        return get_current_community_path(self.meeting.place_path)

    def _build_action_kwargs(self) -> dict[str, Any]:
        return {"number": self.meeting.thread.number, "by": self.by, "now": timezone.now()}

    def list_members(self) -> list[SignUpListMember]:
        """Return every line of the meeting's roll."""
        return [
            SignUpListMember(line.person, line.name, line.line_key)
            for line in self.meeting.roll.select_related("person").order_by("pk")
        ]

    def add_party(self, party: Sequence[Person | GuestDetails], line_key: str, options: Mapping[str, Any]) -> None:
        """Add one pasted line's people to the roll: residents in the chosen capacity, guests without a vote."""
        action_kwargs = self._build_action_kwargs()
        lines = []
        for member in party:
            if isinstance(member, Person):
                lines.append(actions.NewRollLine(options["capacity"], member))
            else:
                guest = get_or_create_guest(
                    name=member.name,
                    phone=member.phone,
                    place_path=self.place_path,
                    by=self.by,
                    now=action_kwargs["now"],
                )
                lines.append(actions.NewRollLine(Capacity.GUEST, guest))

        added_lines = actions.add_to_meeting_roll(lines=lines, **action_kwargs)
        self.meeting.roll.filter(uuid__in=[line.uuid for line in added_lines]).update(line_key=line_key)

    def remove_party(self, line_key: str) -> None:
        """Remove from the roll the people who came from one pasted line."""
        for line in self.meeting.roll.filter(line_key=line_key).order_by("pk"):
            actions.remove_from_meeting_roll(listed=line.uuid, **self._build_action_kwargs())


@declare_page_access(verb="meeting.call", post=True)
def paste_meeting_signups(request: Request, number: str) -> HttpResponse:
    """Show and handle the page for pasting a WeChat sign-up chain (接龙) into a meeting's roll."""
    meeting = get_managed_meeting_or_404(request, number)
    state = queries.load_meeting_state(meeting)
    voting_capacities = ELIGIBLE[state.procedure.eligible] if state.procedure else frozenset()
    if state.procedure and state.procedure.quorum and not state.roll:
        # Otherwise the quorum would be counted from those who happened to sign up.
        messages.warning(request, _("该会议按应到名单计算法定人数。请先登记应到名单，再粘贴接龙。"))
        return redirect("meetings:roll", number)

    # Guest comes first where there are votes: signing up gives no vote unless the worker chooses so.
    if voting_capacities:
        capacities = [Capacity.GUEST, *(code for code in Capacity if code in voting_capacities)]
    else:
        capacities = [Capacity.RESIDENT, Capacity.GUEST]
    capacity_field = forms.ChoiceField(
        label=_("居民的参会身份"), choices=[(code.value, code.label) for code in capacities]
    )

    subject = ActionSubject(
        title=_("应到名单"),
        url=reverse("meetings:roll", args=[number]),
        number=number,
        parent=build_meeting_link(meeting),
    )
    note = _("来宾和同行人员均登记为列席，姓名不公开。")
    return serve_signup_paste_page(
        request, subject, RollPasteTarget(meeting, request.viewer), note=note, options={"capacity": capacity_field}
    )
