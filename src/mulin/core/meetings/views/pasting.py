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
from mulin.core.meetings.views.asked import kept
from mulin.core.meetings.views.record import link_to
from mulin.core.pages import Request, page
from mulin.core.people.guests import Guest, find_or_make_guest
from mulin.core.people.models import Person
from mulin.core.people.pasted_lists import Member
from mulin.core.people.pasting_desk import serve_paste
from mulin.core.workbench import Subject


@dataclass(frozen=True)
class RollTarget:
    """A meeting's roll as the target of a pasted sign-up chain."""

    meeting: Meeting
    by: Viewer

    @property
    def place_path(self) -> str:
        """Return the path of the meeting's community or sub-district."""
        return self.meeting.place_path

    def _build_action_kwargs(self) -> dict[str, Any]:
        return {"number": self.meeting.thread.number, "by": self.by, "now": timezone.now()}

    def list_members(self) -> list[Member]:
        """Return every line of the meeting's roll."""
        return [
            Member(row.person, row.name, row.line_key)
            for row in self.meeting.roll.select_related("person").order_by("pk")
        ]

    def add_party(self, party: Sequence[Person | Guest], line_key: str, options: Mapping[str, Any]) -> None:
        """Add residents to the roll in the chosen capacity, and guests without a vote: a nickname earns none."""
        how = self._build_action_kwargs()
        lines = [
            actions.Entitled(options["capacity"], who)
            if isinstance(who, Person)
            else actions.Entitled(
                Capacity.GUEST,
                find_or_make_guest(name=who.name, phone=who.phone, place_path=self.place_path, now=how["now"]),
            )
            for who in party
        ]
        added = actions.enlist(lines=lines, **how)
        self.meeting.roll.filter(uuid__in=[row.uuid for row in added]).update(line_key=line_key)

    def remove_party(self, line_key: str) -> None:
        """Remove from the roll the people who came from one pasted line."""
        for row in self.meeting.roll.filter(line_key=line_key).order_by("pk"):
            actions.strike_off(listed=row.uuid, **self._build_action_kwargs())


@page(verb="meeting.call", post=True)
def paste_roll(request: Request, number: str) -> HttpResponse:
    """Show and handle the page for pasting a WeChat sign-up chain (接龙) into a meeting's roll."""
    row = kept(request, number)
    state = queries.state(row)
    voting = ELIGIBLE[state.procedure.eligible] if state.procedure else frozenset()
    if (
        state.procedure and state.procedure.quorum and not state.roll
    ):  # the quorum would be counted from those who happened to sign up
        messages.warning(request, _("这个会按应到名单算法定人数。请先登记应到名单，再粘贴接龙。"))
        return redirect("meetings:roll", number)
    # Where there are votes, writing one's name in a group gives none unless the worker says so.
    codes = (
        [Capacity.GUEST, *(code for code in Capacity if code in voting)]
        if voting
        else [Capacity.RESIDENT, Capacity.GUEST]
    )
    capacity = forms.ChoiceField(label=_("居民的参会身份"), choices=[(code.value, code.label) for code in codes])
    subject = Subject(
        title=_("应到名单"), url=reverse("meetings:roll", args=[number]), number=number, parent=link_to(row)
    )
    note = _("来宾和同行的人都记作列席。姓名不公开。")
    return serve_paste(request, subject, RollTarget(row, request.viewer), note=note, options={"capacity": capacity})
