"""Keeping the contact record in step with helpers' visits."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from mulin.apps.care.models import Visit
from mulin.apps.care.rules.codes import DANGER, NOT_MET
from mulin.core.people.changes.contacts import Channel, Finding, replace_contacts
from mulin.core.people.models import ContactRecord
from mulin.core.places.models import Place

FINDINGS = {NOT_MET: Finding.MISSED, DANGER: Finding.NEEDS_HELP}


def update_visit_contacts(visits: Collection[Visit], now: datetime, *, area: Place | None = None) -> None:
    """Write the contacts of these visits as they are stored now; only one that has ended and is not denied has any.

    Such a visit is given the place of its contact, which is within `area` if that is known.
    """
    ended_visits = Visit.objects.filter(ended_at__isnull=False, pk__in=[visit.pk for visit in visits])
    rows = ended_visits.exclude(state=Visit.State.DENIED).values_list(
        "uuid", "began_at", "outcome", "pair__person", "pair__helper__person__uuid"
    )
    records = [
        ContactRecord(
            person_id=person_id,
            at=began_at,
            place=area,
            channel=Channel.HELPER,
            finding=FINDINGS.get(outcome, Finding.REACHED),
            actor=str(helper_uuid),
            source="care",
            source_uuid=uuid,
        )
        for uuid, began_at, outcome, person_id, helper_uuid in rows
        if began_at
    ]
    replace_contacts([visit.uuid for visit in visits], records, now)

    places = {record.source_uuid: record.place for record in records}
    made_visits = [visit for visit in visits if visit.uuid in places]
    for visit in made_visits:
        visit.place = places[visit.uuid]
    Visit.objects.bulk_update(made_visits, ["place"])
