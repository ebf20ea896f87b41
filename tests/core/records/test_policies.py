"""Who sees threads, their files and their money.

A `Thread` is the summary row of anything that has a register number. A "voice" is one resident's report, and a "matter"
is the problem that is opened from such reports. `holder_ref` names the group that must act next, here the property
company (`unit`). Being the holder lets a unit see a private thread only if it is a matter.

Each test returns named rows, and `access_table` asserts its table against them. In a heading, `visible:` lists the
purposes for which a queryset is filtered, and `may:` the permissions that are asked for one row. Each line below names
a row and the roles that get a yes; every other role must get a no. STAFF are the community's worker and secretary, and
the sub-district office. `slip_holder` is not signed in, but has the receipt for the number `SLIP`.
"""

from mulin.core.records.models import Attachment, Money, Thread
from tests.access.tables import access_table
from tests.access.town import SLIP

BY_THREAD = """
    visible: list read | may: read
        public                          EVERYBODY
        private                         STAFF
        private, with a slip            STAFF slip_holder
        private matter of the unit      STAFF unit
        private voice about the unit    STAFF
    may: change
        any                             NOBODY
    """


def make_threads(town):
    unit = str(town.unit.uuid)
    return {
        "public": town.make(Thread, kind="matter", public=True),
        "private": town.make(Thread, kind="matter", public=False),
        "private, with a slip": town.make(Thread, kind="voice", public=False, number=SLIP),
        "private matter of the unit": town.make(Thread, kind="matter", public=False, holder_ref=unit),
        "private voice about the unit": town.make(Thread, kind="voice", public=False, holder_ref=unit),
    }


@access_table(Thread, BY_THREAD)
def test_who_sees_a_thread(town):
    return make_threads(town)


@access_table(Money, BY_THREAD)
def test_money_follows_its_thread(town):
    return {name: town.make(Money, thread=thread) for name, thread in make_threads(town).items()}


@access_table(
    Attachment,
    """
    visible: read | may: read
        public, of a public thread      EVERYBODY
        public, of a private thread     STAFF
        for staff                       STAFF
        for staff, held by the unit     STAFF unit
    may: change
        any                             NOBODY
    """,
)
def test_who_sees_an_attachment(town):
    def attach(audience, **thread_fields):
        thread = town.make(Thread, kind="matter", **thread_fields)
        return town.make(Attachment, audience=audience, thread=thread)

    return {
        "public, of a public thread": attach("public", public=True),
        "public, of a private thread": attach("public", public=False),
        "for staff": attach("staff", public=True),
        "for staff, held by the unit": attach("staff", public=True, holder_ref=str(town.unit.uuid)),
    }
