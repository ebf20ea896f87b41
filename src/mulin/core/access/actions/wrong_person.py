"""Reassigning a record made for the wrong person; the register keeps both references and no names."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.actions.acts import acting
from mulin.core.events import ConsentWithdrawn, publish
from mulin.core.gate import Viewer
from mulin.core.people import queries
from mulin.core.people.actions import give_consent
from mulin.core.people.models import Consent, Person
from mulin.core.refusals import need


def note_moved(*, what: str, was: Person | None, right: Person | None, path: str, by: Viewer, now: datetime) -> None:
    """Write a register entry that a record (`help`, `seat`, `consent`) belonged to another person.

    Call this in the transaction that moves the record. Either person may be None: help for the community
    itself has no recipient.
    """
    refs = {"was": str(was.uuid) if was else "", "now": str(right.uuid) if right else ""}
    with acting(path, by=by, now=now) as acts:
        acts.add_entry("person.corrected", what=what, **refs)


def move_consent(*, consent: Consent, person: Person, by: Viewer, now: datetime) -> Consent:
    """Move a consent to the person who really gave it, and withdraw it from the wrong one."""
    with transaction.atomic():
        was = consent.person
        gate.need(by, "people.edit", was)
        need(consent.withdrawn_at is None, _("这一项已经收回了。"))
        need(was != person, _("记的就是这一位。"))
        purpose, subject = consent.purpose, consent.subject
        moved = give_consent(person=person, purpose=purpose, wording=consent.wording, subject=subject, by=by, now=now)
        Consent.objects.filter(pk=consent.pk).update(withdrawn_at=now)
        if not queries.allows(was, purpose, now=now, subject=subject):  # she may have said yes another time
            publish(ConsentWithdrawn(str(was.uuid), purpose, subject, by.ref, now))
        note_moved(what="consent", was=was, right=person, path=person.place_path, by=by, now=now)
    return moved
