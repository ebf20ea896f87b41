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
    if str(person.uuid) != by.person and not by.can(MANAGE_HOURS_PERMISSION, person.place_path):
        raise Http404
    first = date(year, 1, 1)
    last = min(date(year, 12, 31), to_local_date(now))
    rows = list(select_credited_postings(first, last, str(person.uuid)))
    minutes = [row.minutes for row in rows]
    kinds = {json.loads(row.basis)["visit"]["service"] for row in rows}
    if not minutes:
        raise Refusal(_("%(year)s 年暂无已入账的时长，无法开具证明。") % {"year": year})
    said = {"first_on": first, "last_on": last, "times": len(minutes), "minutes": sum(minutes)}
    said["services"] = ",".join(code for code in Service.values if code in kinds)
    with transaction.atomic():
        # Lock the person, so that two simultaneous requests share one certificate.
        Person.objects.select_for_update(no_key=True).get(pk=person.pk)
        known = Proof.objects.filter(person=person, thread=None, **said).first()
        if known is not None:
            return known
        number = certificates.generate_certificate_number()
        return Proof.objects.create(number=number, person=person, place_path=person.place_path, issued_at=now, **said)
