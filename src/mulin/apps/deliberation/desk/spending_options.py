"""The meeting room's form for spending options, merged with what another recorder has listed since.

The form carries a hidden snapshot of the values with which it was opened. `bind_edit_form` compares that snapshot
with `initial`, the values stored now, to find the fields that a colleague has changed. It merges those into a copy of
the POST data, and reports a conflict as the field's error.
"""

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
    """Bind the form to a POST, merged with the agenda item's stored options.

    A device may send a submission again that is already recorded. Its own earlier change would then look like a
    colleague's, so it is bound without merging.
    """
    entries = load_thread_entries(meeting.thread)
    action_id = request.POST.get("act", "")  # the uuid that the device gave this submission
    recorded_action_ids = {entry.payload.get("act") for entry in entries}
    if action_id in recorded_action_ids:
        return SpendingOptionsForm(request.POST)

    _state, room = compute_meeting_and_room_states(entries)
    ballot_summary = find_option_ballots(room, item, title="")  # the title only heads the result, not used here
    initial = _build_initial_values(ballot_summary)
    return bind_edit_form(partial(SpendingOptionsForm, initial=initial), request)


def read_merged_values(form: forms.Form) -> dict[str, str]:
    """Return the values with which a refused form is filled in again.

    After `bind_edit_form`, `form.data` holds the merged values and a fresh snapshot instead of the raw POST. Sending
    those again does not report the same conflict a second time.
    """
    return {name: form.data.get(name, "") for name in ("money", "text", "most", SNAPSHOT)}
