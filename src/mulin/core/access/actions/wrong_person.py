"""Reassigning a record made for the wrong person; the register keeps both references and no names."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.dates import to_local_date
from mulin.core.events import ConsentWithdrawn, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import queries
from mulin.core.people.actions import record_consent
from mulin.core.people.models import Consent, Person
from mulin.core.refusals import require


def record_wrong_person_correction(
    *, what: str, was: Person | None, right: Person | None, path: str, by: Viewer, now: datetime
) -> None:
    """Write a register entry that a record (`help`, `seat`, `consent`) belonged to another person.

    Call this in the transaction that moves the record. Either person may be None: help for the community
    itself has no recipient.
    """
    refs = {"was": str(was.uuid) if was else "", "now": str(right.uuid) if right else ""}
    with open_access_register_transaction(path, by=by, now=now) as entries:
        entries.add_entry("person.corrected", what=what, **refs)


def move_consent_to_correct_person(*, consent: Consent, person: Person, by: Viewer, now: datetime) -> Consent:
    """Move a consent to the person who really gave it, and withdraw it from the wrong one."""
    with transaction.atomic():
        wrong_person = consent.person
        gate.require_permission(by, "people.edit", wrong_person)
        require(consent.withdrawn_at is None, _("该授权已撤回。"))
        require(wrong_person != person, _("所选居民与原记录相同。"))

        purpose = consent.purpose
        subject = consent.subject
        given_on = to_local_date(consent.given_at)
        new_consent = record_consent(
            person=person, purpose=purpose, wording=consent.wording, subject=subject, on=given_on, by=by, now=now
        )
        Consent.objects.filter(pk=consent.pk).update(withdrawn_at=now)
        if not queries.has_consented(wrong_person, purpose, now=now, subject=subject):  # another consent may still hold
            publish_event(ConsentWithdrawn(str(wrong_person.uuid), purpose, subject, by.ref, now))

        record_wrong_person_correction(
            what="consent", was=wrong_person, right=person, path=person.place_path, by=by, now=now
        )

    return new_consent
