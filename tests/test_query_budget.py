"""The check for the page budget notices a query in a loop."""

import pytest

from mulin.core.places.models import Place
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db


def read_places(times: int) -> int:
    """Send the same query so many times, each with a longer list of values; return how many were recorded."""
    with no_query_per_row() as statements:
        for count in range(1, times + 1):
            list(Place.objects.filter(pk__in=range(count)))
    return len(statements)


def test_a_statement_may_be_sent_three_times_but_not_four() -> None:
    assert read_places(3) == 3
    with pytest.raises(AssertionError):
        read_places(4)
