"""Who sees a mandatory report."""

from mulin.apps.reporting.models import Report
from tests.access.tables import access_table


@access_table(
    Report,
    """
    visible: list read | may: read
        about the resident, by her helper       helper STAFF
        about somebody unregistered             STAFF
        by the other worker                     other_worker STAFF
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
    def note(person, role):
        return town.make(Report, person=person, noted_by=town.ref(role))

    housemate, secretary = town.add_person(lives_with=town.people["worker"]), town.people["secretary"]
    secretary.household = None
    secretary.save()
    return {
        "about the resident, by her helper": note(town.resident, "helper"),
        "about somebody unregistered": note(None, "office"),
        "by the other worker": note(town.resident, "other_worker"),
        "about the worker's housemate": note(housemate, "office"),
        "the same, noted by the worker": note(housemate, "worker"),
        "about the secretary, who lives alone": note(secretary, "office"),
    }
