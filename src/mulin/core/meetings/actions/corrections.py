"""Corrections of mistaken agenda items and sign-ins. The wrong entry stays in the register."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import (
    LONGEST_TITLE,
    clean_register_number,
    clean_required_line,
    infer_agenda_item_category,
)
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.meetings.models import Attendance
from mulin.core.meetings.rules import AgendaItemState, app_event_types
from mulin.core.meetings.rules.preconditions import get_agenda_item
from mulin.core.records.models import Thread
from mulin.core.records.references import find_referenced_rows
from mulin.core.refusals import require

LONGEST_REASON = 200


def _get_editable_agenda_item(locked: MeetingTransaction, order: int, *, dropping: bool) -> AgendaItemState:
    """Return an agenda item, refusing once its discussion has begun, or if `dropping` it and it is mandatory."""
    item = get_agenda_item(locked.state, order)
    # Speeches, motions and votes are entries that the deliberation app writes to the meeting's thread. Apps reserve
    # ("claim") their entry types, so an entry of such a type about this item shows that it is being discussed.
    discussion_verbs = app_event_types.get_claimed_event_types()
    is_taken_up = any(entry.verb in discussion_verbs and entry.payload.get("item") == order for entry in locked.lines)
    require(not is_taken_up, _("该议题已开始审议，不能修改。请在议题结果中说明。"))

    if dropping:
        is_mandatory = _is_agenda_item_mandatory(locked, item, order)
        require(
            not is_mandatory,
            _("该事项必须上会，不能删除议题或更换关联事项编号。如本次无法审议，请在会上登记为“留待下次”。"),
        )

    return item


def _is_agenda_item_mandatory(locked: MeetingTransaction, item: AgendaItemState, order: int) -> bool:
    """Return whether an item was left over by an earlier meeting, or is about a thread that needs this meeting."""
    entries = locked.lines
    adding_entry = next(entry for entry in entries if entry.verb == "item_added" and entry.payload["order"] == order)
    if item.earlier:
        return True
    if not item.about:
        return False

    # An item added together with the meeting's first entry is the reason why the meeting was requested.
    was_added_first = adding_entry.at == entries[0].at
    return was_added_first or Thread.objects.filter(number=item.about, state="meeting").exists()


def correct_agenda_item(
    *, number: str, order: int, title: str, by: Viewer, now: datetime, about: str = "", purpose: str = "", key: str = ""
) -> None:
    """Change an agenda item's title, register number or purpose; an empty `purpose` keeps the old one."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        about = clean_register_number(about)
        title = clean_required_line(title, LONGEST_TITLE, _("请填写议题。"))
        changes_number = about != get_agenda_item(locked.state, order).about
        item = _get_editable_agenda_item(locked, order, dropping=changes_number)

        # An item's category is stored as its `subject`. It is inferred from the title and `about`, but may have been
        # set by hand. So the stored one is replaced only if the correction changes what would be inferred.
        inferred_after = infer_agenda_item_category(title, about, locked.state.kind)
        inferred_before = infer_agenda_item_category(item.title, item.about, locked.state.kind)
        category = item.subject if inferred_after == inferred_before else inferred_after

        payload = {"order": order, "was": item.title, "title": title, "about": about, "subject": category}
        locked.apply_entry("item_corrected", {**payload, "purpose": purpose or item.purpose})


def remove_agenda_item(*, number: str, order: int, reason: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Remove an item from a meeting's agenda, with a public reason."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            title = _get_editable_agenda_item(locked, order, dropping=True).title
            clean_reason = clean_required_line(reason, LONGEST_REASON, _("请填写删除原因。"))
            locked.apply_entry("item_struck", {"order": order, "title": title, "reason": clean_reason})


def require_sign_ins_unused(sign_ins: list[Attendance]) -> None:
    """Refuse to remove sign-ins that other rows refer to."""
    require(not find_referenced_rows(sign_ins), _("该签到已有发言、动议或评议记录，不能删除。请更正签到人。"))


def remove_sign_in(*, number: str, seat: UUID, by: Viewer, now: datetime) -> None:
    """Remove the sign-in of a person who never came; a vote that depended on it is questioned from now on."""
    with meeting_transaction(number, by=by, now=now) as locked:
        require_sign_ins_unused(list(Attendance.objects.filter(meeting=locked.meeting, uuid=seat)))
        locked.apply_entry("sign_in_struck", {"seat": str(seat)})
