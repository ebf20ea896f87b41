"""A helper's pages about a household open only while their pair lasts.

The test function only returns rows by name. `access_table` opens the page of each row as every role of `town`, and
fails unless exactly the roles on that row's line get the page. The heading "check: plan" names the keyword argument
that opens it, and "any other" stands for the remaining rows. `town.pairs` and `town.people` are keyed by role, so the
role "helper" is the helper of `town.pairs["helper"]`.
"""

from mulin.apps.care.models import Pair
from tests.access.tables import access_table
from tests.access.views import page_of_row


@access_table(
    Pair,
    """
    check: plan
        active      helper
        any other   NOBODY
    """,
    plan=page_of_row("care:plan", "uuid"),
)
def test_only_the_helper_of_an_active_pair_may_arrange_a_visit(town):
    return {
        "active": town.pairs["helper"],
        "ended": town.pairs["former_helper"],
        "proposed": town.add_pair(town.people["neighbour"], town.resident, "proposed"),
    }
