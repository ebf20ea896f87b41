"""Permission checks that stand only in a view.

A page admits whoever holds its verb anywhere, and the policy lets more people read a row than work on it. The view's
own check stops somebody who works elsewhere and may read the row, so each table has such a viewer.

The test functions hold no assertions: each creates rows and returns them by name. `access_table` then runs every check
on every row as each role of `town`. It fails unless exactly the roles that the table lists for that row pass:

    check: page keys            the checks, which are given as keyword arguments
        here    STAFF unit      the name of a row, and the roles that pass; "any" stands for every row

`town.here` is the community of `town.resident`, and `town.there` is another one. STAFF are the worker and the secretary
here, and the sub-district's office. STEWARDS are the administrators: `steward` of the whole sub-district, and
`local_steward` here. `other_worker` and `other_secretary` work there. `town.make` stores a row here and fills in its
required fields.

`passes_checks("people:edit", "uuid")` opens the URL of that name, with the row's `uuid` as its argument. A role passes
unless it gets 404 or is sent to sign in. `last=` adds a fixed last argument to the URL, `query=` adds a query string,
and `post={}` posts an empty form instead of a GET.
"""

from types import SimpleNamespace

from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.collective.models import Books, Payout, Portion, Stake, Statement
from mulin.apps.nearby.desk.facility import get_editable_facility_or_404
from mulin.apps.surveys.models import Survey
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.core import gate
from mulin.core.access.models import Login
from mulin.core.groups.models import Group
from mulin.core.meetings.actions import create_meeting
from mulin.core.meetings.models import Meeting
from mulin.core.people.models import Consent, DataRequest, Delegation, Person
from mulin.core.places.models import Facility, Place
from mulin.core.records import attachments
from mulin.core.records.models import Attachment, Thread
from tests.access.tables import access_table
from tests.access.town import HOUR, NOW
from tests.access.views import passes_checks, send_request
from tests.world import build_jpeg


def pages_table(model, roles, **checks):
    """An `access_table` for one row, named "here", in which the same `roles` pass every one of the `checks`."""
    return access_table(model, f"check: {' '.join(checks)}\nhere  {roles}", **checks)


def add_readers_from_elsewhere(town):
    """Make three people who work in the other community able to read some rows here, without working on them."""
    # A login that is linked to a resident may read what that resident may.
    town.link_resident("other_worker", town.resident)
    town.link_resident("other_secretary", town.people["helper"])
    # The steward here may already read the people here. As the secretary there, she also gets a secretary's verbs.
    town.add_role("local_steward", "secretary", town.there)


def add_names(town):
    """Name the places and the committee, as printed pages need."""
    Place.objects.update(name="桂花")
    town.here.refresh_from_db()
    town.make(Group, kind="committee", name="居委会")


def make_books(town):
    add_names(town)
    return town.make(Books, group=town.make(Group, name="合作社"))


@pages_table(
    Person,
    "STAFF",
    edit=passes_checks("people:edit", "uuid"),
    back=passes_checks("people:back", "uuid", post={}),
    care=passes_checks("care:person", "uuid"),
    merge=passes_checks("people:same", "uuid"),
    cards=passes_checks("access:cards", "uuid"),
    rights=passes_checks("access:rights", "uuid"),
    notices=passes_checks("notifications:hers", "uuid"),
    hours=passes_checks("timebank:account", "uuid"),
    open_hours_card=passes_checks("timebank:account", "uuid", post={}),
)
def test_who_may_open_the_pages_of_a_person(town):
    add_readers_from_elsewhere(town)
    return {"here": town.resident}


@pages_table(Consent, "STAFF", move=passes_checks("access:wrong_consent", "uuid"))
def test_who_may_open_the_page_of_a_consent(town):
    add_readers_from_elsewhere(town)
    return {"here": town.make(Consent, person=town.resident, purpose="care")}


@pages_table(Delegation, "STAFF", end=passes_checks("people:end_trust", "uuid", post={}))
def test_who_may_end_a_delegation(town):
    add_readers_from_elsewhere(town)
    return {"here": town.make(Delegation, principal=town.resident, delegate=town.people["neighbour"])}


@pages_table(DataRequest, "STAFF", page=passes_checks("access:request", "uuid"))
def test_who_may_open_the_page_of_a_data_request(town):
    add_readers_from_elsewhere(town)
    return {"here": town.make(DataRequest, person=town.resident, kind="copy")}


@pages_table(Group, "STAFF", link=passes_checks("access:unit_link", "uuid"))
def test_who_may_open_the_page_of_a_units_link(town):
    return {"here": town.unit}


@access_table(
    Login,
    """
    check: page
        of a worker here    STEWARDS
        of the office       steward
    check: keys
        any                 steward
    """,
    page=passes_checks("access:login", "uuid"),
    keys=passes_checks("access:keys"),
)
def test_who_may_open_the_pages_of_logins_and_keys(town):
    return {"of a worker here": town.logins["worker"], "of the office": town.logins["office"]}


@access_table(
    Place,
    """
    check: edit
        here    secretary office STEWARDS
    check: face mandate figures
        here    secretary office
    """,
    edit=passes_checks("places:place", "uuid"),
    face=passes_checks("press:face", "code"),
    mandate=passes_checks("governance:grant", "code"),
    figures=lambda viewer, place: send_request(viewer, f"/desk/procedures/talk/{place.code}/").status_code == 200,
)
def test_who_may_open_the_pages_of_a_community(town):
    add_names(town)
    return {"here": town.here}


@pages_table(
    Pair,
    "STAFF",
    pair=passes_checks("care:pair", "uuid"),
    apart=passes_checks("care:apart", "uuid"),
    stand_in=passes_checks("care:stand_in", "uuid"),
)
def test_who_may_open_the_pages_of_a_pair(town):
    add_readers_from_elsewhere(town)
    return {"here": town.pairs["helper"]}


@pages_table(Helper, "STAFF", away=passes_checks("care:away_for", "person.uuid"))
def test_who_may_open_the_page_of_a_helpers_absence(town):
    add_readers_from_elsewhere(town)
    return {"here": town.pairs["helper"].helper}


@pages_table(Visit, "STAFF", move=passes_checks("care:wrong_person", "uuid"))
def test_who_may_open_the_page_for_moving_a_visit(town):
    add_readers_from_elsewhere(town)
    visit = town.make(Visit, pair=town.pairs["helper"], planned_at=NOW - HOUR, starts_at=NOW, ends_at=NOW + HOUR)
    return {"here": visit}


@pages_table(
    Voice,
    "STAFF",
    desk=passes_checks("voice:voice_desk", "thread.number"),
    hers=passes_checks("voice:hers", "thread.number"),
    who=passes_checks("voice:who", "thread.number"),
    petition=passes_checks("voice:petition_new", "thread.number"),
)
def test_who_may_open_the_pages_of_a_voice(town):
    town.make(Group, kind="office", answers=True, place=town.street)
    town.make(Group, kind="committee", answers=True)
    add_readers_from_elsewhere(town)
    return {"here": town.make(Voice, speaker=town.resident, state="waiting", channel="counter")}


@access_table(
    Attachment,
    """
    check: photo
        linked      STAFF resident unit
        withdrawn   STAFF resident
        mistake     STAFF resident
        unlinked    STAFF resident
    """,
    photo=passes_checks("voice:her_photo", "uuid"),
)
def test_who_sees_the_photo_of_a_voice(town):
    """The unit sees it only while the voice belongs to its matter."""
    matter = town.make(Matter, holder=town.unit)

    def add_photo(state, undone_at=None):
        voice = town.make(Voice, speaker=town.resident, state=state)
        town.make(VoiceLink, voice=voice, matter=matter, undone_at=undone_at)
        return attachments.create_attachment(
            voice.thread, build_jpeg(), role="said", audience=Attachment.STAFF, now=NOW
        )

    return {
        "linked": add_photo("linked"),
        "withdrawn": add_photo("withdrawn"),
        "mistake": add_photo("mistake"),
        "unlinked": add_photo("waiting", undone_at=NOW),
    }


@pages_table(
    Books,
    "secretary office",
    desk=passes_checks("collective:desk", "thread.number"),
    members=passes_checks("collective:members", "thread.number"),
    contracts=passes_checks("collective:contracts", "thread.number"),
    assets=passes_checks("collective:assets", "thread.number"),
    money=passes_checks("collective:money", "thread.number"),
    statements=passes_checks("collective:statements", "thread.number"),
    payouts=passes_checks("collective:payouts", "thread.number"),
)
def test_who_may_open_the_pages_of_a_collectives_books(town):
    return {"here": town.make(Books)}


@pages_table(
    Payout,
    "secretary office",
    sheet=passes_checks("collective:sheet", "thread.number"),
    for_the_bank=passes_checks("collective:payout", "thread.number", query="save=csv"),
)
def test_who_gets_the_lists_of_a_payout(town):
    """A member may read their own portion, but gets no list."""
    add_readers_from_elsewhere(town)
    books = make_books(town)
    payout = town.make(Payout, books=books, title="分红", fen=100, shares=100, members=1)
    stake = town.make(Stake, books=books, person=town.resident, shares=100)
    town.make(Portion, payout=payout, stake=stake)
    return {"here": payout}


@pages_table(Statement, "secretary office", wall=passes_checks("collective:wall", "thread.number"))
def test_who_may_print_the_list_of_members(town):
    statement = town.make(
        Statement,
        books=make_books(town),
        thread=town.make(Thread, title="成员名单"),
        kind="members",
        content='{"stakes": [], "shares": 0}',
    )
    return {"here": statement}


@pages_table(
    Meeting,
    "secretary office",
    keep=passes_checks("meetings:keep", "thread.number"),
    room=passes_checks("deliberation:room", "thread.number"),
    sign_in_sheet=passes_checks("deliberation:paper_pdf", "thread.number", last="sign-in"),
    slips=passes_checks("deliberation:paper_pdf", "thread.number", last="slips"),
)
def test_who_may_open_the_working_pages_of_a_public_meeting(town):
    add_names(town)
    meeting = create_meeting(
        title="停车", kind=Meeting.Kind.COUNCIL, place=town.here, by=town.viewers["secretary"], now=NOW
    )

    assert gate.has_permission(town.viewers["other_secretary"], "read", Meeting.objects.get())

    return {"here": meeting}


@pages_table(
    Survey,
    "secretary office",
    change=passes_checks("surveys:change", "thread.number"),
    sample=passes_checks("surveys:sample", "thread.number"),
    preview=passes_checks("surveys:preview", "thread.number"),
)
def test_who_may_open_the_pages_of_a_survey(town):
    """These pages need the verb "survey.run" at the survey's place. Secretaries have that verb, and workers do not.

    The worker here can see the survey, because she collects its answers. Once she is also the secretary there, she has
    the verb somewhere, so only the view's own check keeps her out.
    """
    town.add_role("worker", "secretary", town.there)
    return {"here": town.make(Survey, state="open", thread=town.make(Thread, public=True))}


@pages_table(
    Facility, "STAFF", keep=lambda viewer, row: get_editable_facility_or_404(SimpleNamespace(viewer=viewer), row.uuid)
)
def test_who_may_open_the_pages_of_a_facility(town):
    """They all need a street map, so the function that finds their row is asked instead."""
    return {"here": town.make(Facility, need="library")}
