"""Only the association's page decides who records its money, because `core.records.money` checks no permissions."""

from contextlib import suppress
from uuid import uuid4

import pytest
import time_machine
from django.http import Http404
from django.urls import reverse

from mulin.apps.culture.models import Association
from mulin.core.records.models import Money
from tests.access.town import NOW, Town
from tests.access.views import send_request


@pytest.mark.django_db
@time_machine.travel(NOW, tick=False)
def test_only_staff_and_officers_record_and_cancel_a_sum():
    town = Town()
    club = town.make(Association, kind="culture", group=town.club, state="filed")
    address = reverse("culture:association_keep", args=[club.thread.number])
    for role, viewer in town.viewers.items():
        mistaken_line = town.make(Money, thread=club.thread, kind="dues", fen=500, incoming=True)
        payment_form = {"do": "pay", "kind": "goods", "fen": "12.5", "day": "2026-03-01", "what": role}
        reversal_form = {"do": "counter", "line": str(mistaken_line.uuid), "why": role}
        for form in (payment_form, reversal_form):
            with suppress(Http404):
                send_request(viewer, address, form | {"key": uuid4().hex})

    # Each line's text names the role that wrote it.
    allowed_roles = ("worker", "secretary", "office", "leader")
    payments = {(role, 1250, False) for role in allowed_roles}
    reversals = {(role, -500, True) for role in allowed_roles}
    assert set(Money.objects.exclude(what="").values_list("what", "fen", "incoming")) == payments | reversals
