"""Only a worker of the place records a helper's arrival by phone; the helper needs the code at the door."""

from contextlib import suppress

import pytest
from django.http import Http404, QueryDict

from mulin.apps.care.models import Visit
from mulin.apps.care.views.pair_buttons import dispatch_pair_button
from tests.access.town import HOUR, NOW, Town


@pytest.mark.django_db
def test_only_staff_of_the_place_record_an_arrival():
    town = Town()
    pair = town.pairs["helper"]
    recording_roles = set()
    for role, viewer in town.viewers.items():
        visit = town.make(Visit, pair=pair, state="planned", planned_at=NOW - HOUR, starts_at=NOW, ends_at=NOW + HOUR)
        with suppress(Http404):
            data = QueryDict(f"do=begin&visit={visit.uuid}")
            assert dispatch_pair_button(pair=pair, data=data, by=viewer, now=NOW) == "已登记到达。"
            recording_roles.add(role)

        visit.refresh_from_db()

        assert (visit.state, visit.how) == (("begun", "phone") if role in recording_roles else ("planned", ""))

        visit.delete()

    assert recording_roles == {"worker", "secretary", "office"}
