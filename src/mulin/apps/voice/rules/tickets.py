"""Rules for hotline tickets: masking callers, and capping a matter's deadline at the hotline's (热线时限).

Every transition works on the matter's own clock, so commitments, extensions and pauses are recorded as
agreed. The hotline's deadline then caps the result, and the own clock applies again once it is lifted.
"""

from __future__ import annotations

import re
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.state import MatterState, parse_entry_datetime
from mulin.core.parsing import normalize_input
from mulin.core.parsing.personal_details import DetailKind, find_written_details, is_generic_name
from mulin.core.records.writing import EntryData
from mulin.core.refusals import require

TICKET_DUE_SET = "ticket_due_set"  # an entry of the matter
TICKET_REPLY_SAVED = "ticket_reply_saved"  # an entry of the voice
_NUMBER_KINDS = frozenset({DetailKind.PHONE, DetailKind.IDENTITY_NUMBER})
_MOBILE_DIGITS = 11
_FEWEST_PHONE_DIGITS = 7


def normalise_ticket_number(number: str) -> str:
    """Return a ticket number as stored: characters of one width, without spaces."""
    return "".join(normalize_input(number).split())


def redact_caller_details(text: str, name: str, phone: str) -> str:
    """Return a text without the caller's own name and phone number; other numbers stay.

    >>> redact_caller_details("甄女士139 0000 1234说车主电话是13800000001", "甄女士", "13900001234")
    '******说车主电话是13800000001'
    """
    digits = re.sub(r"\D", "", phone)[-_MOBILE_DIGITS:]  # without a country code
    if len(digits) >= _FEWEST_PHONE_DIGITS:
        text = re.sub("[ -]?".join(digits), "***", text)  # a space or hyphen may stand between any two digits
    if not is_generic_name(name):
        text = text.replace(name, "***")
    return text


def hide_confidential_caller(text: str, *, confidential: bool, name: str, phone: str) -> str:
    """Return a text as staff may see and search it: without the caller's details if the caller is confidential."""
    return redact_caller_details(text, name, phone) if confidential else text


def mask_caller_identity(text: str, name: str, phone: str) -> str:
    """Return a text without a caller's name and without any telephone or identity number.

    >>> mask_caller_identity("甄女士（66668888）说车主电话是13800000001", "甄女士", "66668888")
    '***（***）说车主电话是***'
    """
    for detail in reversed(find_written_details(text)):
        if detail.kind in _NUMBER_KINDS:
            text = f"{text[: detail.start]}***{text[detail.end :]}"
    return redact_caller_details(text, name, phone)


def set_hotline_deadline(state: MatterState, voice: str, due: str) -> MatterState:
    """Return the state with one voice's hotline deadline set; an empty value removes it."""
    if not due and voice not in state.hotline_deadlines:
        return state

    limits = {number: end for number, end in state.hotline_deadlines.items() if number != voice}
    if due:
        limits[voice] = parse_entry_datetime(due)
    return replace(state, hotline_deadlines=limits)


def apply_hotline_deadline_changed(state: MatterState, entry: EntryData) -> MatterState:
    """Set, change or remove the hotline deadline of one of a matter's voices."""
    require(entry.payload["voice"] in state.voices, _("该诉求不属于本事项。"))
    return set_hotline_deadline(state, entry.payload["voice"], entry.payload["due"])


def restore_matter_own_deadline(state: MatterState | None) -> MatterState | None:
    """Return the state with the matter's own deadline in place of the hotline's."""
    if state and state.uncapped_due:
        return replace(state, due=state.uncapped_due, uncapped_due=None)
    return state


def cap_with_hotline_deadline(before: MatterState | None, after: MatterState) -> MatterState:
    """Cap a new state's deadline at the hotline's. While it is capped, `uncapped_due` holds the matter's own.

    `before` is the state before the entry, with any cap in place. `after` is the result of the entry's transition,
    which worked on the matter's own deadline.
    """
    own_due = after.due
    hotline_due = after.hotline_due
    if own_due is not None and hotline_due is not None and hotline_due < own_due:
        after = replace(after, due=hotline_due, uncapped_due=own_due)

    if before is None:
        return after
    is_or_was_capped = before.uncapped_due or after.uncapped_due
    if not is_or_was_capped:
        return after

    # `escalation_steps` counts the levels of superiors who have been told that the deadline was missed. The transition
    # has kept or reset it according to the own deadline, but it must follow the deadline in force. For example, an
    # extension does not move a hotline's deadline, so nobody is to be told a second time.
    is_not_postponed = after.due is not None and before.due is not None and after.due <= before.due
    steps_taken = before.escalation_steps if is_not_postponed else 0
    return replace(after, escalation_steps=steps_taken)
