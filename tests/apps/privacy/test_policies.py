"""Who sees the data protection sheets."""

from mulin.apps.privacy.models import Sheet
from tests.access.tables import access_table


@access_table(
    Sheet,
    """
    visible: list read print | may: read decide
        any     office STEWARDS
    """,
)
def test_sheet(town):
    return {"about the worker's access": town.make(Sheet, staff=town.ref("worker"), made_by=town.ref("office"))}
