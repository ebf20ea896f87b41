"""Who reads, writes and publishes articles, issues, method cards and signs.

Each test function returns named rows, and `access_table` tries every role on each of them. A heading asks questions:
`visible:` whether the row is among those listed for a purpose, `may:` whether an action on it is allowed, and `query:`
whether the function of that keyword returns it. `|` joins questions that have the same answers. Each line below gives
a row (or "any", or "any other") and the roles that get a yes; every other role must get a no.

STAFF are the community's `worker` and `secretary` and the sub-district's `office`. `system` is Mulin itself, as in
jobs. It holds no permissions, so it is listed by name only where the model's policy makes an exception for it.
"""

from mulin.apps.press.models import Article, Identity, Issue, Method, Permit, Sign, State
from mulin.apps.press.queries import drafts, issues, working_methods
from tests.access.tables import access_table
from tests.access.town import NOW


@access_table(
    Article,
    """
    visible: list search
        published   EVERYBODY
        any other   NOBODY
    visible: read | may: read
        published   EVERYBODY
        withdrawn   EVERYBODY
        any other   NOBODY
    visible: desk
        any         STAFF
    query: drafts
        draft       STAFF
        any other   NOBODY
    may: press.write
        any         STAFF system
    may: press.publish
        any         secretary office system
    """,
    drafts=lambda viewer: drafts.list_articles_in_state(viewer, "draft"),
)
def test_article(town):
    return {state: town.make(Article, state=state) for state in State.values}


@access_table(
    Issue,
    """
    visible: list read | may: read
        in the making           NOBODY
        printed                 EVERYBODY
        printed, registered     EVERYBODY
        printed, internal       STAFF
    visible: desk | query: at_desk
        any                     secretary office
    may: press.publish
        any                     secretary office system
    """,
    at_desk=issues.list_editable_issues,
)
def test_issue(town):
    return {
        "in the making": town.make(Issue),
        "printed": town.make(Issue, printed_at=NOW),
        "printed, registered": town.make(Issue, printed_at=NOW, permit=town.make(Permit, kind="registered")),
        "printed, internal": town.make(Issue, printed_at=NOW, permit=town.make(Permit, kind="internal")),
    }


@access_table(
    Permit,
    """
    visible: desk | may: read press.publish
        any     secretary office
    """,
)
def test_permit(town):
    return {"permit": town.make(Permit)}


@access_table(
    Method,
    """
    visible: list | query: shown
        shown       EVERYBODY
        any other   NOBODY
    visible: read
        shown       EVERYBODY
        any other   STAFF
    may: read
        shown       EVERYBODY
        any other   STAFF system
    visible: desk | query: own
        any         STAFF
    may: press.write
        any         STAFF system
    may: press.publish
        any         secretary office system
    """,
    shown=working_methods.list_published_working_methods,
    own=working_methods.list_editable_working_methods,
)
def test_method_card(town):
    return {state: town.make(Method, state=state) for state in ("draft", "shown", "withdrawn")}


@access_table(
    Identity,
    """
    visible: read | may: read
        any     EVERYBODY
    may: change
        any     secretary office
    """,
)
def test_identity(town):
    return {"identity": town.make(Identity)}


@access_table(
    Sign,
    """
    visible: read | may: read
        any     EVERYBODY
    visible: desk
        any     STAFF
    may: change
        any     STAFF system
    """,
)
def test_sign(town):
    return {"sign": town.make(Sign)}
