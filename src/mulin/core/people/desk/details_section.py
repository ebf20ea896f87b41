"""The section of a resident's record with personal details, identity number, marks and data handovers.

A `Mark` is a tag on a resident's record, and there are two sorts. A flag, such as 独居 (lives alone), just applies or
not. A column holds a text or a telephone number. Pages call both 标签.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import encryption, entry_text
from mulin.core.people.changes.data_handovers import describe_handover, list_data_handovers
from mulin.core.people.desk.badges import TONES
from mulin.core.people.models import IdentityNumber, Mark, MarkKind, Person
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.people.queries.personal_details import describe_detail, read_recorded_details
from mulin.core.people.queries.sensitive_reads import authorize_sensitive_read, may_see_sensitive_data
from mulin.core.people.rules.phone import mask_phone

PURPOSE = gettext_noop("查看居民档案")
HANDOVERS = 20  # the newest; the resident's data copy has all


@dataclass(frozen=True)
class MarkDisplayRow:
    """A resident's tag as shown on the record page on a given day."""

    mark: Mark
    kind: MarkKind
    today: date

    @property
    def tone(self) -> str:
        """The colour of the resident's tag in lists and on the building page."""
        return TONES.get(self.mark.kind, "")

    @property
    def masked_value(self) -> str:
        """The value of a telephone column, masked."""
        return mask_phone(self.mark.value)

    @property
    def is_over(self) -> bool:
        """Whether the last day on which the resident's tag applied has passed."""
        return self.mark.ends_on is not None and self.mark.ends_on < self.today

    @property
    def holds(self) -> bool:
        """Whether the resident's tag applies: it has begun and not yet ended."""
        has_begun = self.mark.starts_on is None or self.mark.starts_on <= self.today
        return has_begun and not self.is_over

    @property
    def is_due(self) -> bool:
        """Whether the resident's tag is due for review."""
        return not self.is_over and self.mark.check_due_on <= self.today


def _list_resident_mark_rows(person: Person, viewer: Viewer, now: datetime) -> list[MarkDisplayRow]:
    marks = list(gate.filter_visible(Mark.objects.in_use().filter(person=person), viewer, "list").order_by("pk"))
    if not marks:
        return []

    # Called to log the access; the query above has already applied the permission.
    authorize_sensitive_read([person], field="marks", purpose=PURPOSE, viewer=viewer, now=now)
    kinds = get_resident_mark_kinds_by_code()
    rows = [MarkDisplayRow(mark, kinds[mark.kind], to_local_date(now)) for mark in marks]
    return sorted(rows, key=lambda row: row.is_over)  # ended marks last


def _get_identity_number_state(person: Person) -> str:
    """Return whether an identity number's encryption key is "kept" or "lost"; "" if no number. Decrypts nothing."""
    key = IdentityNumber.objects.filter(person=person).values_list("under_key", flat=True).first()
    if key is None:
        return ""
    has_key = any(known_key.name == key for known_key in encryption.list_encryption_keys())
    return "kept" if has_key else "lost"


class DetailLine(NamedTuple):
    """A personal detail on the record.

    `is_stored_text` is True for free text that somebody typed in, as opposed to a translated label or a formatted
    date. Such text is not translated, so the template marks it as Chinese even on an English page.
    """

    label: object
    text: str
    is_stored_text: bool


def _list_detail_lines(person: Person, viewer: Viewer, now: datetime) -> list[DetailLine]:
    lines = []
    for fact in read_recorded_details([person], viewer=viewer, purpose=PURPOSE, now=now):
        if fact.column not in {"birth_date", "sex"}:  # these have their own places on the page
            text = describe_detail(fact, person)
            is_stored_text = text == getattr(person, fact.column)  # `describe_detail` returns free text unchanged
            lines.append(DetailLine(fact.label, text, is_stored_text))
    return lines


def build_personal_details_context(person: Person, viewer: Viewer, now: datetime) -> dict[str, Any]:
    """Return the context of `people/particulars.html`, and log access to the sensitive data it shows."""
    details = _list_detail_lines(person, viewer, now)
    if not may_see_sensitive_data(viewer, person):
        return {"details": details}

    handovers = list(list_data_handovers(person)[:HANDOVERS])
    names = entry_text.get_actor_names(handover.made_by for handover in handovers)
    marks = _list_resident_mark_rows(person, viewer, now)
    return {
        "sees_sensitive": True,
        "details": details,
        "number_state": _get_identity_number_state(person),
        # Flags are listed even if they have ended or not yet begun. A column is shown only while its value applies.
        "marks": [line for line in marks if line.kind.is_flag],
        "columns": [line for line in marks if line.holds and not line.kind.is_flag],
        "handovers": [
            (handover.made_at, names.get(handover.made_by, ""), describe_handover(handover)) for handover in handovers
        ],
    }
