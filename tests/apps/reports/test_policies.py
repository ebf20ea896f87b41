"""Who sees briefs and hot topics.

`access_table` makes the assertions. The function under it returns database rows by name, and the table says which roles
get a yes for each row; every other role must get a no. A heading names the questions. "visible: list read" asks whether
the row is in the querysets for the purposes "list" and "read", and "may: read" whether the action "read" is permitted.
Each line below gives a row's name and the roles. "any" is every row, and "any other" every row without its own line.

"office" is the sub-district office, and "deputy" a people's deputy. `town.ref(role)` identifies that role's login.
"""

from mulin.apps.reports.models import Brief, SummaryLine, SummaryOutline, Topic
from tests.access.tables import access_table


@access_table(
    Brief,
    """
    visible: list read | may: read
        published                   EVERYBODY
        answered                    EVERYBODY
        any other                   NOBODY
    visible: desk | may: write
        the office's draft          office
        draft of a former deputy    office
        any other                   deputy office
    """,
)
def test_brief(town):
    """A brief is public once it is published. Only the office and its author, while still a deputy, may work on it."""
    former_deputy = town.ref("neighbour")  # stands for any login without the permission to write briefs
    return {
        "the deputy's draft": town.make(Brief, state="draft", made_by=town.ref("deputy")),
        "published": town.make(Brief, state="published", made_by=town.ref("deputy")),
        "answered": town.make(Brief, state="answered", made_by=town.ref("deputy")),
        "the office's draft": town.make(Brief, state="draft", made_by=town.ref("office")),
        "draft of a former deputy": town.make(Brief, state="draft", made_by=former_deputy),
    }


@access_table(
    Topic,
    """
    visible: list read | may: read
        any     office
    may: change
        any     NOBODY
    """,
)
def test_topic(town):
    """Only the office sees hot topics, and nobody may change one."""
    return {"topic": town.make(Topic)}


DRAFTS = """
    visible: list read | may: read write
        the community's     secretary office
        the worker's own    worker
"""


@access_table(SummaryLine, DRAFTS)
def test_summary_line(town):
    return {
        "the community's": town.make(SummaryLine, author=""),
        "the worker's own": town.make(SummaryLine, author=town.ref("worker")),
    }


@access_table(SummaryOutline, DRAFTS)
def test_summary_outline(town):
    return {
        "the community's": town.make(SummaryOutline, author=""),
        "the worker's own": town.make(SummaryOutline, author=town.ref("worker")),
    }
