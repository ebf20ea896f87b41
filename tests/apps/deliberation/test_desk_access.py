"""The pages on which a unit answers open for that unit and for those who keep the meeting.

The test functions only return rows by name. `access_table` opens the page of each row as every role of `town`, and
fails unless exactly the roles on that row's line get the page. A unit is an organisation that answers residents, such
as the property company; the role "unit" is a login of `town.unit`.
"""

from mulin.apps.deliberation.models import Duty
from mulin.core.meetings.models import Invitation
from tests.access.tables import access_table
from tests.access.views import page_of_row

# "check: page" names the keyword argument that opens the page. Below it stand the row's name and then the roles.
TO_THE_UNIT = """
    check: page
        the unit's        unit secretary office
    """


@access_table(Invitation, TO_THE_UNIT, page=page_of_row("deliberation:invitation", "uuid"))
def test_who_may_open_the_page_of_an_invitation(town):
    return {"the unit's": town.make(Invitation, unit=town.unit)}


@access_table(Duty, TO_THE_UNIT, page=page_of_row("deliberation:duty", "uuid"))
def test_who_may_open_the_page_of_a_duty(town):
    return {"the unit's": town.make(Duty, owner=town.unit)}
