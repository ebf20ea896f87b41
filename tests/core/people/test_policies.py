"""Who sees residents, their households, consents, requests and certificates.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks questions:
`visible` whether a row is shown for each of these purposes, `may` whether each of these verbs is allowed on it, and
`query` whether the function of that name returns it. Each line below a heading names a returned row and then the roles
that get a yes; "any" and "any other" stand for the rows that have no line of their own. Every other role of
`tests.access.town` must get a no.

"Here" is the resident's community, where rows are made by default, and "there" is another one of the same
sub-district. Words in capitals are groups of roles:

- STAFF are the worker and the secretary here, and the sub-district's "office".
- OTHER_STAFF are the worker and the secretary there.
- STEWARDS are the administrators: the "steward" of the whole sub-district, and the local one here.
"""

from uuid import uuid4

from mulin.core.people import queries
from mulin.core.people.models import (
    Change,
    Consent,
    ContactRecord,
    DataRequest,
    Delegation,
    DwellingChange,
    Edit,
    Household,
    IdentityNumber,
    Mark,
    MarkKind,
    Merge,
    Person,
    Proof,
    TimeAway,
    Vacancy,
)
from mulin.core.people.models.residence import Dwelling, RecordReview
from tests.access.tables import access_table
from tests.access.town import NOW


@access_table(
    Person,
    """
    visible: list read search | may: read
        the resident                resident STAFF STEWARDS
        moved away                  moved_away STAFF STEWARDS
        lives there                 OTHER_STAFF office steward
        there, second home here     OTHER_STAFF STAFF STEWARDS
        there, once entered here    OTHER_STAFF office steward
    may: people.edit card.issue
        the resident                STAFF
        moved away                  STAFF
        any other                   OTHER_STAFF office
    query: herself
        the resident                resident
        moved away                  moved_away
        any other                   NOBODY
    """,
    herself=lambda viewer: [queries.get_signed_in_resident(viewer)],
)
def test_person(town):
    def create_merged_person(*, two_homes):
        """Return a person who lives there and had a second record here; with `two_homes` she lives here as well."""
        kept_person = town.add_person(at=town.there)
        merged_person = town.add_person(merged_into=kept_person)
        merge = town.make(Merge, kept=kept_person, other=merged_person, two_homes=two_homes)
        return merge.kept

    return {
        "the resident": town.resident,
        "moved away": town.people["moved_away"],
        "lives there": town.add_person(at=town.there),
        "there, second home here": create_merged_person(two_homes=True),
        "there, once entered here": create_merged_person(two_homes=False),
    }


@access_table(
    (Household, Dwelling, DwellingChange),
    """
    visible: list read | may: read
        any     STAFF STEWARDS
    may: people.edit
        any     STAFF
    """,
)
def test_household(town):
    dwelling = town.make(Dwelling, door=town.resident.place)
    change = town.make(DwellingChange, dwelling=dwelling)
    return {"the resident's": town.resident.household, "her flat": dwelling, "its change": change}


@access_table(
    RecordReview,
    """
    visible: list read | may: close
        any     STAFF
    """,
)
def test_record_review(town):
    return {"the resident's": town.make(RecordReview, person=town.resident)}


@access_table(
    (Consent, Delegation),
    """
    visible: read | may: read
        any     resident STAFF STEWARDS
    may: withdraw
        any     resident STAFF
    """,
)
def test_consent_and_delegation(town):
    return {
        "given for her by the housemate": town.make(Consent, person=town.resident, given_by=town.people["housemate"]),
        "to the neighbour": town.make(Delegation, principal=town.resident, delegate=town.people["neighbour"]),
    }


@access_table(
    DataRequest,
    """
    visible: list read | may: read | query: requests
        the resident's      resident STAFF
        of somebody erased  STAFF
    may: people.edit
        any                 STAFF
    may: people.erase
        any                 secretary office
    """,
    requests=queries.list_data_requests,
)
def test_data_request(town):
    return {
        "the resident's": town.make(DataRequest, person=town.resident, delegate=town.people["neighbour"]),
        "of somebody erased": town.make(DataRequest),
    }


@access_table(
    Proof,
    """
    visible: read print | may: read
        any     resident STAFF
    visible: desk | may: hours.keep
        any     STAFF
    """,
)
def test_proof(town):
    return {"the resident's": town.make(Proof, person=town.resident)}


@access_table(
    (Mark, IdentityNumber),
    """
    visible: read | may: read
        any     resident STAFF
    visible: list export | may: people.sensitive
        any     STAFF
    """,
)
def test_mark_and_identity_number(town):
    return {
        "her mark": town.make(Mark, person=town.resident, kind="alone"),
        "her number": town.make(IdentityNumber, person=town.resident),
    }


@access_table(
    Change,
    """
    visible: list read | may: read
        her telephone   STAFF STEWARDS
        any other       STAFF
    may: people.edit
        any             STAFF
    """,
)
def test_change(town):
    fields = {"her telephone": "phone", "her tag": "mark.alone", "her number": "id_number", "her people": "ethnicity"}
    edit = Edit.objects.create(source=Edit.Source.FORM, at=NOW)
    return {name: town.make(Change, person=town.resident, edit=edit, field=field) for name, field in fields.items()}


@access_table(
    MarkKind,
    """
    visible: read list | may: read
        proposed    STAFF
        approved    EVERYBODY
    may: people.sensitive
        any         STAFF
    may: marks.approve
        any         secretary office
    """,
)
def test_mark_kind(town):
    return {"proposed": town.make(MarkKind), "approved": town.make(MarkKind, approved_at=NOW)}


@access_table(
    Vacancy,
    """
    visible: list read | may: close
        an office       STAFF
        a work login    STEWARDS
    """,
)
def test_vacancy(town):
    # A vacancy is the task to find a successor, and goes to those who hold the permission in `verb`. That is
    # "people.edit" for an office in a group, and "access.manage" for the work login of somebody who has left.
    return {
        "an office": town.make(Vacancy, verb="people.edit"),
        "a work login": town.make(Vacancy, verb="access.manage"),
    }


@access_table(
    TimeAway,
    """
    visible: list read | may: read care.work
        any     STAFF
    """,
)
def test_time_away(town):
    return {"absence": town.make(TimeAway, person=town.resident)}


@access_table(
    ContactRecord,
    """
    visible: list read made | may: read
        shared                  STAFF
        from a private note     worker
    may: care.work
        any                     NOBODY
    """,
)
def test_contact_record(town):
    facts = {"person": town.resident, "actor": town.ref("worker")}
    return {
        "shared": town.make(ContactRecord, source_uuid=uuid4(), **facts),
        "from a private note": town.make(ContactRecord, source_uuid=uuid4(), private=True, **facts),
    }
