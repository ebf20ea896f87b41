"""Proposing the sources of slots for contact details: a resident's emergency contact, or an office's below a notice."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from mulin.apps.sheets.rules.headings.people_words import is_heading_about_listed_resident
from mulin.apps.sheets.rules.headings.single_slots import FindFact, is_in_running_text
from mulin.apps.sheets.rules.setup import EMPTY, FACT, Slot

_NOTICE = re.compile("公示|公告|通知|通告")
_CONTACT = "mark.contact"
_CONTACT_PHONE = "mark.contact_phone"
_EMERGENCY_LIST = re.compile("[紧应]急联[系络]")
_CONTACT_HEADINGS = (
    (re.compile("联[系络]人(?:姓名)?"), _CONTACT),
    (re.compile("联[系络]人(?:联系)?(?:手机|电话|方式)(?:号码?)?"), _CONTACT_PHONE),
)


def propose_emergency_contact(slots: Sequence[Slot], find_fact: FindFact) -> dict[str, str]:
    """Propose the emergency contact, the only third party on the roll; a bare "phone" after that name is theirs."""
    proposed = {}
    previous_key = ""
    for slot in slots:
        heading = slot.heading
        is_phone_after_contact = previous_key == _CONTACT and slot.writable and find_fact(heading) == "phone"
        asks_for_one_value = "及" not in heading  # 及 is "and", as in 紧急联系人及电话 (emergency contact and phone)
        if is_phone_after_contact:
            key = "" if is_heading_about_listed_resident(slot) else _CONTACT_PHONE
        elif slot.writable and asks_for_one_value:
            key = find_fact("".join(slot.heads))
        else:
            key = ""

        if key in {_CONTACT, _CONTACT_PHONE}:
            proposed[slot.key] = FACT + key
        previous_key = key
    return proposed


def propose_contacts_of_emergency_list(slots: Sequence[Slot], title: str) -> dict[str, str]:
    """Propose the emergency contact for 联系人 and 联系人手机 where the title says which contact is meant."""
    if not _EMERGENCY_LIST.search(title):
        return {}

    proposed = {}
    for slot in slots:
        for pattern, key in _CONTACT_HEADINGS:
            if slot.writable and pattern.fullmatch("".join(slot.heads)):
                proposed[slot.key] = FACT + key
    return proposed


def drop_contacts_of_notice(slots: Sequence[Slot], proposed: Mapping[str, str], title: str) -> dict[str, str]:
    """Leave empty the telephone and address below a notice, which are those of the office that posts it."""
    if not _NOTICE.search(title):
        return dict(proposed)

    contact_sources = {FACT + "phone", FACT + "address"}
    blanks_outside_table = [slot for slot in slots if slot.blank and not slot.blank.in_table]
    footer_keys = {slot.key for slot in blanks_outside_table if not is_in_running_text(slot)}
    emptied = {key: EMPTY for key, source in proposed.items() if key in footer_keys and source in contact_sources}
    return {**proposed, **emptied}
