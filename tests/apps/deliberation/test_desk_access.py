"""The pages on which a unit answers open for that unit and for those who keep the meeting."""

from mulin.apps.deliberation.models import Duty
from mulin.core.meetings.models import Invitation
from tests.access.tables import access_table
from tests.access.views import page_of_row

TO_THE_UNIT = """
    check: page
        the unit's  unit secretary office
    """


@access_table(Invitation, TO_THE_UNIT, page=page_of_row("deliberation:invitation", "uuid"))
def test_who_may_open_the_page_of_an_invitation(town):
    return {"the unit's": town.make(Invitation, unit=town.unit)}


@access_table(Duty, TO_THE_UNIT, page=page_of_row("deliberation:duty", "uuid"))
def test_who_may_open_the_page_of_a_duty(town):
    return {"the unit's": town.make(Duty, owner=town.unit)}
