"""Issuing a certificate of hours from the ledger."""

from __future__ import annotations

import json
from datetime import date, datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.models import Proof, Service
from mulin.apps.timebank.queries.totals import select_credited_postings
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import certificates
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal


def issue_hours_certificate(*, person: Person, year: int, by: Viewer, now: datetime) -> Proof:
    """Issue a publicly checkable certificate of a year's credited hours; identical figures reuse the number."""
    if str(person.uuid) != by.participant and not by.can(MANAGE_HOURS_PERMISSION, person.place_path):
        raise Http404

    first_day = date(year, 1, 1)
    last_day = min(date(year, 12, 31), to_local_date(now))
    postings = list(select_credited_postings(first_day, last_day, str(person.uuid)))
    minutes = [posting.minutes for posting in postings]
    services = {json.loads(posting.basis)["visit"]["service"] for posting in postings}
    if not minutes:
        raise Refusal(_("%(year)s 年暂无已入账的时长，无法开具证明。") % {"year": year})

    figures = {"first_on": first_day, "last_on": last_day, "times": len(minutes), "minutes": sum(minutes)}
    figures["services"] = ",".join(code for code in Service.values if code in services)

    with transaction.atomic():
        # Lock the person, so that two simultaneous requests share one certificate.
        Person.with_guests.select_for_update(no_key=True).get(pk=person.pk)
        # A certificate with a thread is for attendance there, not for hours.
        existing_proof = Proof.objects.filter(person=person, thread=None, **figures).first()
        if existing_proof is not None:
            return existing_proof

        number = certificates.generate_certificate_number()
        return Proof.objects.create(
            number=number, person=person, place_path=person.place_path, issued_at=now, **figures
        )
