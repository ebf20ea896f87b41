"""Actions that note a telephone call on a resident's record. They write no register entry (personal data)."""

from __future__ import annotations

from datetime import date, datetime
from uuid import uuid4

from django.db import transaction
from django.http import Http404

from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.contacts import CALL_SOURCE, CONTACT_PERMISSION, Channel, Finding, replace_contacts
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.queries.act_places import locate_permitted_act
from mulin.core.people.rules.presence import has_departed, require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency


def record_call(
    *, person: Person, reached: bool, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record that a worker rang a resident, just now or `on` an earlier day."""
    day = on or to_local_date(now)
    place = locate_permitted_act(person, day, CONTACT_PERMISSION, by)
    if person.died and has_departed(person, day) and day >= (person.later_death_on or day):
        require_not_departed(person)  # who has only moved away can still be rung

    source_uuid = uuid4()
    call = ContactRecord(
        person=person,
        at=to_act_moment(on, now),
        place=place,
        channel=Channel.CALL,
        finding=Finding.REACHED if reached else Finding.MISSED,
        actor=by.ref,
        source=CALL_SOURCE,
        source_uuid=source_uuid,
    )

    with transaction.atomic():
        is_first_submission = idempotency.claim_form_token(key, now=now) is None
        if is_first_submission:
            replace_contacts([source_uuid], [call], now)


def delete_call(*, call: ContactRecord, by: Viewer, now: datetime) -> None:
    """Take back a call that was noted by mistake; any other contact is corrected where it was entered."""
    if not (call.place and by.can(CONTACT_PERMISSION, call.place.path)):
        require_permission_at(by, CONTACT_PERMISSION, call.person.place_path)
    if call.source != CALL_SOURCE:
        raise Http404

    with transaction.atomic():
        replace_contacts([call.source_uuid], records=[], now=now)
