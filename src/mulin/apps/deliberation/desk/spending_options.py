"""The meeting room's form for spending options, merged with what another recorder has listed since."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.http import HttpRequest

from mulin.apps.deliberation.forms.room import SpendingOptionsForm
from mulin.apps.deliberation.queries.option_ballots import OptionBallotSummary, find_option_ballots
from mulin.apps.deliberation.rules.room import compute_meeting_and_room_states
from mulin.core.forms.concurrent_edits import SNAPSHOT, bind_edit_form, get_form_snapshot
from mulin.core.meetings.models import Meeting
from mulin.core.records.writing import load_thread_entries


def _build_initial_values(ballot_summary: OptionBallotSummary | None) -> dict[str, Any]:
    if not ballot_summary:
        return {}
    return {"money": ballot_summary.money, "text": ballot_summary.text, "most": ballot_summary.state.max_ticks or None}


def build_options_snapshot(ballot_summary: OptionBallotSummary | None) -> str:
    """Return the snapshot of the form that shows these options."""
    return get_form_snapshot(SpendingOptionsForm(initial=_build_initial_values(ballot_summary)))


def bind_options_form(request: HttpRequest, meeting: Meeting, item: int) -> forms.Form:
    """Bind the form to a POST; one that a device sends again is not merged, because it would conflict with itself."""
    entries = load_thread_entries(meeting.thread)
    action_id = request.POST.get("act", "")  # the uuid that the device gave this submission
    recorded_action_ids = {entry.payload.get("act") for entry in entries}
    if action_id in recorded_action_ids:
        return SpendingOptionsForm(request.POST)

    _state, room = compute_meeting_and_room_states(entries)
    initial = _build_initial_values(find_option_ballots(room, item, title=""))
    return bind_edit_form(partial(SpendingOptionsForm, initial=initial), request)


def read_merged_values(form: forms.Form) -> dict[str, str]:
    """Return the values with which a refused form is filled in again, so that sending it again succeeds."""
    return {name: form.data.get(name, "") for name in ("money", "text", "most", SNAPSHOT)}
