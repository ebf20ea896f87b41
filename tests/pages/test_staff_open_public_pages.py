"""Signing in takes nothing away: whatever a passer-by may open, staff of any role and place may open too."""

from __future__ import annotations

from collections.abc import Callable
from itertools import product

import pytest
from django.test import Client

from mulin.core import gate
from mulin.core.places.models import Place
from tests.core.street_setup import make_viewer, sign_in_with_role
from tests.pages import samples

pytestmark = [pytest.mark.full, pytest.mark.django_db(transaction=True)]
STAFF = (("worker", "BG/GH/"), ("secretary", "BG/YX/"), ("office", "BG/"), ("callback", "BG/YX/"), ("steward", "BG/"))


@pytest.mark.soak  # the next test asks the same of every policy, and tests/trust opens these pages as staff
def test_staff_can_open_every_sampled_public_page(sampled: Callable[[], None]) -> None:
    sampled()  # fills the database with the samples' rows
    urls = {sample.url() for sample in samples.PAGES if not sample.desk}
    public_urls = sorted(url for url in urls if Client().get(url).status_code == 200)

    assert len(public_urls) > 60

    refusals = []
    for role, path in STAFF:
        browser = sign_in_with_role(role, Place.objects.get(path=path), f"passing-{role}")
        refusals += [(role, url) for url in public_urls if browser.get(url, follow=True).status_code != 200]
    assert refusals == []


def test_no_policy_hides_from_staff_what_it_shows_a_passer_by(sampled: Callable[[], None]) -> None:
    sampled()
    staff = [make_viewer(role, Place.objects.get(path=path)) for role, path in STAFF]
    public_policy_count = 0
    hidden = []
    for model, purpose in product(gate.get_registered_policies(), ("read", "list", "search")):
        rows = model.objects.all()  # type: ignore[attr-defined]
        public_rows = set(gate.filter_visible(rows, gate.ANONYMOUS, purpose))
        if not public_rows:
            continue

        public_policy_count += 1
        for staff_viewer in staff:
            staff_rows = set(gate.filter_visible(rows, staff_viewer, purpose))
            if public_rows - staff_rows:
                hidden.append((model, purpose, staff_viewer.name))

    assert public_policy_count > 60
    assert hidden == []
