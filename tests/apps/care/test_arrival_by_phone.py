"""Only a worker of the place records a helper's arrival by phone; the helper needs the code at the door."""

from contextlib import suppress

import pytest
from django.http import Http404

from mulin.apps.care.models import Visit
from mulin.apps.care.views.pair_buttons import build_visit_buttons
from tests.access.town import HOUR, NOW, Town


@pytest.mark.django_db
def test_only_staff_of_the_place_record_an_arrival(rf):
    town = Town()
    pair = town.pairs["helper"]
    recording_roles = set()
    for role, viewer in town.viewers.items():
        visit = town.make(Visit, pair=pair, state="planned", planned_at=NOW - HOUR, starts_at=NOW, ends_at=NOW + HOUR)
        request = rf.post("/", {"visit": visit.uuid})
        request.viewer = viewer
        action = build_visit_buttons(request, pair, NOW)["begin"]
        with suppress(Http404):
            action.run(action.form())
            assert action.success == "已登记到达。"
            recording_roles.add(role)

        visit.refresh_from_db()

        expected = ("begun", "phone") if role in recording_roles else ("planned", "")
        assert (visit.state, visit.how) == expected

        visit.delete()

    assert recording_roles == {"worker", "secretary", "office"}
