"""The working pages of an activity and of an association open only for those who run them.

In an access table, the heading `check:` names the keyword arguments to try. The line below it names a row that the
test function returns, and then the roles that pass those checks; every other role must fail them.
`page_of_row(url_name, *attributes)` checks that a page answers 200; the row's attributes are the URL's arguments.

STAFF are those who work in the club's community, `leader` holds an office in the club, and `system` is Mulin itself,
as in jobs and commands. `system` holds no permissions, so it passes only where a policy makes an exception for it.
The policy for activities does; the filter by which an association's page finds its row does not.
"""

from mulin.apps.culture.models import Activity, Association, Occasion
from mulin.core.records.models import Thread
from tests.access.tables import access_table
from tests.access.town import HOUR, NOW
from tests.access.views import page_of_row


@access_table(
    Occasion,
    """
    check: activity occasion sign_ups
        the club's  STAFF system leader
    """,
    activity=page_of_row("culture:keep", "activity.thread.number"),
    occasion=page_of_row("culture:occasion", "activity.thread.number", "order"),
    sign_ups=page_of_row("culture:sign_ups", "activity.thread.number"),
)
def test_who_may_open_the_pages_of_an_activity(town):
    activity = town.make(Activity, thread=town.make(Thread, public=True), kind="course", group=town.club)
    return {"the club's": town.make(Occasion, activity=activity, order=1, starts_at=NOW, ends_at=NOW + HOUR)}


@access_table(
    Association,
    """
    check: keep
        the club    STAFF leader
    """,
    keep=page_of_row("culture:association_keep", "thread.number"),
)
def test_who_may_open_the_page_of_an_association(town):
    return {"the club": town.make(Association, kind="culture", group=town.club, state="filed")}
