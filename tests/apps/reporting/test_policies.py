"""Who sees a mandatory report.

The test function returns named reports, and `access_table` tries every role on each of them. A heading asks whether
the report is among those listed for a purpose (`visible:`) or whether an action on it is allowed (`may:`); `|` joins
questions that have the same answers. Each line below gives a report, or "any other", and the roles that get a yes.
Every other role must get a no.

STAFF are the community's `worker` and `secretary` and the sub-district's `office`; `other_worker` works in another
community. The former worker's role ended yesterday. A helper is a volunteer, and holds no staff role.

Staff see their community's reports, except what others noted about them or their household. An author also sees their
own report, unless they noted it in a staff role at that place and have since left the role.
"""

from mulin.apps.reporting.models import Report
from mulin.core.access.models import RoleGrant
from tests.access.tables import access_table
from tests.access.town import HOUR, LONG_AGO, NOW, YESTERDAY


@access_table(
    Report,
    """
    visible: list read | may: read
        about the resident, by her helper       helper STAFF
        about somebody unregistered             STAFF
        by the other worker                     other_worker STAFF
        by the former worker, while at work     STAFF
        by the former worker, since she left    former_worker STAFF
        by a worker who moved elsewhere since   STAFF
        by the former helper                    former_helper STAFF
        about the worker's housemate            secretary office
        the same, noted by the worker           STAFF
        about the secretary, who lives alone    worker office
    may: care.work
        about the worker's housemate            secretary office
        about the secretary, who lives alone    worker office
        any other                               STAFF
    """,
)
def test_report(town):
    def note(person, role, at=NOW):
        return town.make(Report, person=person, noted_by=town.ref(role), noted_at=at)

    housemate = town.add_person(lives_with=town.people["worker"])
    secretary = town.people["secretary"]
    secretary.household = None
    secretary.save()
    # The secretary of the other community was a worker here until yesterday.
    transferred_login = town.logins["other_secretary"]
    RoleGrant.objects.create(
        login=transferred_login, role="worker", place=town.here, starts_on=LONG_AGO, ends_on=YESTERDAY
    )
    return {
        "about the resident, by her helper": note(town.resident, "helper"),
        "about somebody unregistered": note(None, "office"),
        "by the other worker": note(town.resident, "other_worker"),
        "by the former worker, while at work": note(town.resident, "former_worker", NOW - 24 * HOUR),
        "by the former worker, since she left": note(town.resident, "former_worker"),
        "by a worker who moved elsewhere since": note(town.resident, "other_secretary", NOW - 24 * HOUR),
        "by the former helper": note(town.resident, "former_helper", NOW - 24 * HOUR),
        "about the worker's housemate": note(housemate, "office"),
        "the same, noted by the worker": note(housemate, "worker"),
        "about the secretary, who lives alone": note(secretary, "office"),
    }
