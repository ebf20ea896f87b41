"""The applied answers that have no act in the roll's journal to undo, and so keep the text that they replaced.

The journal never holds an identity number, and answers may be older than the journal.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer
from mulin.apps.rounds.sealing import open_value
from mulin.core.gate import Viewer
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.changes.fact_editing import ID_NUMBER, get_mark_code
from mulin.core.people.changes.former_values import BIRTH, get_mark_field
from mulin.core.people.facts import Fact
from mulin.core.people.models import Person
from mulin.core.people.queries.mark_kinds import CONTACT_PHONE
from mulin.core.refusals import Changed, require


class Replacement(NamedTuple):
    """What `Answer.sealed` holds of such an answer: the given text, and the roll's before and after."""

    given: str
    before: str
    after: str
    # Only some earlier versions stored these: the rows of the tags and columns that went with the text, by fact.
    rows_before: dict[str, Any] | None = None
    rows_after: dict[str, Any] | None = None


def read_replacement(answer: Answer) -> Replacement:
    """Return what an answer replaced, or raise `Refusal`."""
    stored = open_value(answer.sealed)
    require(len(stored) > 1, _("原值未保留，无法撤销，请直接修改。"))  # it had an act, which has expired
    return Replacement(*stored)


def _read_contact_number(rows: dict[str, Any] | None) -> str:
    marks = (rows or {}).get(get_mark_field(CONTACT_PHONE))
    return str(marks[-1]["value"]) if marks else ""


def restore_contact_number(person: Person, replacement: Replacement, viewer: Viewer, now: datetime) -> None:
    """Put back the number that was replaced together with an emergency contact's name, or raise `Changed`."""
    old_number = _read_contact_number(replacement.rows_before)
    new_number = _read_contact_number(replacement.rows_after)
    if old_number == new_number:
        return

    stored_number = person.marks.filter(kind=CONTACT_PHONE).order_by("pk").values_list("value", flat=True).last() or ""
    if stored_number not in {old_number, new_number}:
        raise Changed(_("相关内容此后又被修改，无法恢复原值。"))
    set_resident_column(person=person, kind=CONTACT_PHONE, value=old_number, by=viewer, now=now)


def may_have_changed_more(fact: Fact) -> bool:
    """Return whether writing a fact can change more than its text, such as a tag's days or a year of birth."""
    return bool(get_mark_code(fact)) or fact.key in {ID_NUMBER, BIRTH}
