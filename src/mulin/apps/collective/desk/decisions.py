"""Page context for a draft's progress through a meeting, and for changes to a contract or payout."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.collective import entry_text, motions
from mulin.apps.collective.desk import components
from mulin.core.gate import Viewer
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import parse_entry_rows
from mulin.core.workbench import Link

COMING = {Meeting.State.WANTED, Meeting.State.NOTICED, Meeting.State.OPEN, Meeting.State.INQUORATE}
CHANGES = (
    *("contract_ended", "end_corrected", "contract_called_off", "arrears_set", "left_undecided", "payout_returned"),
    *("amendment_drafted", "amendment_dropped", "amendment_applied", "amendment_revoked", "due_day_corrected"),
)


def _find_pending_resolution(draft: motions.Draft) -> Thread | None:
    """Return the passed resolution with a draft's exact motion that is not yet in force, or None."""
    pending_entries = Entry.objects.filter(thread__kind="resolution", thread__state__in=("passed", "posted"))
    entries_about_draft = pending_entries.filter(verb="resolution_passed", payload__contains=draft.thread.number)
    for entry in entries_about_draft.select_related("thread").order_by("-seq"):
        if motions.matches_draft_motion(draft, json.loads(entry.shown_payload)["text"]):
            return entry.thread
    return None


def build_meeting_decision_context(thread: Thread, pending_draft: motions.Draft | None) -> dict[str, Any]:
    """Return the template context for a contract's or payout's agenda items, changes and pending motion."""
    lines = list(parse_entry_rows(thread.entries.filter(verb__in=CHANGES).order_by("seq")))
    items = list(AgendaItem.objects.filter(about=thread.number).select_related("meeting__thread").order_by("pk"))
    changes = [
        (line.at, entry_text.ENTRY_TITLES[line.verb], entry_text.describe_collective_entry(line)) for line in lines
    ]

    motion = ""
    undecided_text = ""
    if pending_draft:
        motion = motions.format_draft_motion(pending_draft)
        if lines and lines[-1].verb == "left_undecided":
            undecided_text = entry_text.describe_collective_entry(lines[-1])

    return {"items": items, "changes": changes, "motion": motion, "undecided": undecided_text}


def get_next_approval_step(draft: motions.Draft, items: Sequence[AgendaItem], by: Viewer) -> tuple[str, str | Link]:
    """Return the hint for a draft's next step, with a link, the name of a page action, or "" for neither."""
    may_call_meetings = by.can("meeting.call", draft.books.place_path)
    if resolution := _find_pending_resolution(draft):
        url_name = "deliberation:resolution_desk" if may_call_meetings else "deliberation:resolution"
        link = Link(_("查看决议"), reverse(url_name, args=[resolution.number]), "scale")
        if resolution.state == "passed":
            return _("表决已通过，请张贴公示决议。"), link
        return _("决议公示中，期满并确认生效后方可执行。"), link

    coming_items = [
        agenda_item
        for agenda_item in items
        if agenda_item.meeting.state in COMING and agenda_item.purpose != "hear" and not agenda_item.disposition
    ]
    if coming_items:
        meeting = coming_items[-1].meeting
        if may_call_meetings:
            href = components.get_staff_url(meeting)
        else:
            href = reverse("deliberation:meeting", args=[meeting.thread.number])
        return _("已列入会议议题，等待表决。"), Link(_("查看会议"), href, "vote")

    if not may_call_meetings:
        return _("须经会议表决，请由书记提交会议。"), ""

    return _("须经会议表决，决议生效后才能执行。"), "propose"
