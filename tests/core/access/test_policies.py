"""Who sees logins, grants, cards, keys and the access log.

Each test function returns named rows, and `access_table` tries every role on each of them. A heading asks questions:
`visible:` whether the row is among those listed for a purpose, `may:` whether an action on it is allowed, and `query:`
whether the function of that keyword returns it. `|` joins questions that have the same answers. Each line below gives
a row (or "any", or "any other") and the roles that get a yes; every other role must get a no.

"Here" and "there" are the two communities of the sub-district. The roles are:

- STAFF: `worker` and `secretary`, who work here, and the sub-district's `office`.
- OTHER_STAFF: `other_worker` and `other_secretary`, who work there.
- STEWARDS: `steward`, who administers the whole sub-district, and `local_steward`, who administers only here.
- `caller` and `deputy` hold other staff roles for the whole sub-district.
- `resident` lives here, and `unit` is a company here. `other_unit` serves the whole sub-district.
"""

from mulin.core.access import queries
from mulin.core.access.models import ApiKey, Card, Login, Look, RoleGrant, SavedView
from tests.access.tables import access_table


@access_table(
    Login,
    """
    visible: list read | may: read
        the worker's                worker STEWARDS
        the other worker's          other_worker steward
        the office's                office steward
        the unit's                  unit STEWARDS
        the other unit's            other_unit steward
        the resident's              resident STEWARDS
        of a resident there         steward
        closed                      STEWARDS
        staff there, lives here     steward
        unit there, opened here     steward
    may: change
        the worker's                STEWARDS
        the unit's                  STEWARDS
        the resident's              STEWARDS
        closed                      STEWARDS
        any other                   steward
    visible: name
        the worker's                STAFF OTHER_STAFF STEWARDS caller deputy
        the other worker's          STAFF OTHER_STAFF STEWARDS caller deputy
        the office's                STAFF OTHER_STAFF STEWARDS caller deputy
        staff there, lives here     STAFF OTHER_STAFF STEWARDS caller deputy
        any other                   NOBODY
    """,
)
def test_who_sees_changes_and_may_name_a_login(town):
    """A staff login belongs to its own place, a unit's to the place of the unit, and a resident's to their home.

    The last two rows have their other ties here, to show that these do not count. The purpose "name" is for naming
    a colleague: anybody with a role gets all active staff logins.
    """
    return {
        "the worker's": town.logins["worker"],
        "the other worker's": town.logins["other_worker"],
        "the office's": town.logins["office"],
        "the unit's": town.logins["unit"],
        "the other unit's": town.logins["other_unit"],
        "the resident's": town.logins["resident"],
        "of a resident there": town.make(Login, kind="resident", person=town.add_person(at=town.there)),
        "closed": town.make(Login, kind="staff", place=town.here, is_active=False),
        "staff there, lives here": town.make(
            Login, kind="staff", place=town.there, person=town.add_person(), group=town.club
        ),
        "unit there, opened here": town.make(Login, kind="unit", group=town.other_unit, place=town.here),
    }


@access_table(
    RoleGrant,
    """
    visible: read | may: read change
        for the community       STEWARDS
        for the sub-district    steward
    """,
)
def test_who_sees_and_changes_a_role_grant(town):
    return {
        "for the community": town.logins["worker"].role_grants.get(),
        "for the sub-district": town.logins["office"].role_grants.get(),
    }


@access_table(
    Card,
    """
    visible: read print | may: read card.issue
        the resident's          STAFF
        of a resident there     OTHER_STAFF office
    """,
)
def test_who_sees_and_issues_a_card(town):
    return {
        "the resident's": town.make(Card, person=town.resident),
        "of a resident there": town.make(Card, person=town.add_person(at=town.there)),
    }


@access_table(
    Look,
    """
    visible: list | may: read
        at the resident         resident steward
        at the worker's login   worker steward
    query: looks_at
        at the resident         resident
        at the worker's login   worker
    may: change
        any                     NOBODY
    """,
    looks_at=queries.list_own_access_log,
)
def test_who_reads_the_access_log(town):
    return {
        "at the resident": town.make(Look, subject=town.resident.uuid, viewer=town.ref("worker")),
        "at the worker's login": town.make(Look, subject=town.logins["worker"].uuid, viewer=town.ref("office")),
    }


@access_table(
    ApiKey,
    """
    visible: list read | may: read revoke
        any     steward
    """,
)
def test_who_sees_and_revokes_an_api_key(town):
    return {"key": town.make(ApiKey)}


@access_table(
    SavedView,
    """
    visible: list read | may: read
        the worker's        worker
        the office's        office
    visible: erasure
        the worker's        secretary office
        the office's        office
    """,
)
def test_who_sees_a_saved_view(town):
    return {f"the {role}'s": town.make(SavedView, login=town.logins[role]) for role in ("worker", "office")}
