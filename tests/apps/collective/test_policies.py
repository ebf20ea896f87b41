"""Who sees a collective's books, stakes and portions.

Each test returns named rows, and `access_table` asserts that exactly the roles beside a row's name get a yes to the
questions in the heading above it. `visible` asks whether the row is shown for a purpose, and `may` whether an action
on it is allowed; `keep` is keeping the books.

The books are kept by the `secretary` of their village and by the sub-district's `office`. STAFF are the worker and
the secretary of the resident's village, and the office. The purpose `counter` is serving one resident at the service
desk, so it also shows a stake to the staff of the place where its member lives. An unregistered member has no
resident's record to open there, so only the bookkeepers see that stake.
"""

from mulin.apps.collective.models import Amendment, Asset, Books, Contract, Payout, Portion, Stake, Statement
from tests.access.tables import access_table

PUBLIC = (Books, Asset, Contract, Amendment, Payout, Statement)
STAKES = """
    visible: list read export | may: read
        the resident's              resident secretary office
        hers, in the other village  resident other_secretary office
        of somebody who left        moved_away secretary office
        of somebody unregistered    secretary office
    visible: counter
        the resident's              resident STAFF
        hers, in the other village  resident STAFF other_secretary
        of somebody who left        moved_away STAFF
        of somebody unregistered    secretary office
    may: keep
        hers, in the other village  other_secretary office
        any other                   secretary office
    """


@access_table(
    PUBLIC,
    """
    visible: list read | may: read
        any     EVERYBODY
    may: keep
        any     secretary office
    """,
)
def test_books_and_what_is_in_them(town):
    return {model.__name__: town.make(model) for model in PUBLIC}


def make_stakes(town):
    other_books = town.make(Books, place_path=town.there.path)
    return {
        "the resident's": town.make(Stake, person=town.resident, place_path=town.here.path),
        "hers, in the other village": town.make(
            Stake, person=town.resident, books=other_books, place_path=town.there.path
        ),
        "of somebody who left": town.make(Stake, person=town.people["moved_away"], place_path=town.here.path),
        "of somebody unregistered": town.make(Stake),
    }


@access_table(Stake, STAKES)
def test_stake(town):
    return make_stakes(town)


@access_table(Portion, STAKES)
def test_portion_follows_its_stake(town):
    return {name: town.make(Portion, stake=stake) for name, stake in make_stakes(town).items()}
