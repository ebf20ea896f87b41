"""Who sees briefs and hot topics."""

from mulin.apps.reports.models import Brief, Topic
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
    return {
        "the deputy's draft": town.make(Brief, state="draft", made_by=town.ref("deputy")),
        "published": town.make(Brief, state="published", made_by=town.ref("deputy")),
        "answered": town.make(Brief, state="answered", made_by=town.ref("deputy")),
        "the office's draft": town.make(Brief, state="draft", made_by=town.ref("office")),
        "draft of a former deputy": town.make(Brief, state="draft", made_by=town.ref("neighbour")),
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
    return {"topic": town.make(Topic)}
