"""Who sees the data protection sheets.

`access_table` tries every role on the row that the test function returns. The heading lists the purposes for which
the row is listed (`visible:`) and the actions on it (`may:`). The line below gives the roles that get a yes for any
row: the sub-district's office and the administrators (STEWARDS). Every other role must get a no, even the worker
whom the sheet is about.
"""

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
