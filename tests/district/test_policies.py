"""Who sees the district's view, and a street's offers.

Each test returns rows by name, and `access_table` asserts its table against them. In a heading, `visible:` lists the
purposes for which a queryset is filtered, and `may:` the permissions that are asked for one row; "|" joins headings
with the same answers. A line below names a row, or "any" for all of them, and then the roles that get a yes. Every
other role must get a no. `steward` is the administrator, and `system` is Mulin itself, as it acts in jobs and commands.
"""

from mulin.district.models import Alarm, MethodCard, Offer, Street
from tests.access.tables import access_table


@access_table(
    (Street, Alarm, MethodCard),
    """
    visible: list read | may: read
        any    office steward system
    may: system.run
        any    steward system
    may: office.see
        any    office system
    may: delete
        any    NOBODY
    """,
)
def test_who_sees_streets_alarms_and_cards(town):
    return {"street": town.make(Street), "alarm": town.make(Alarm), "card": town.make(MethodCard)}


@access_table(
    Offer,
    """
    visible: list read | may: read press.publish
        any    office
    """,
)
def test_who_sees_an_offer(town):
    return {"offer": town.make(Offer, place_path=town.street.path)}
