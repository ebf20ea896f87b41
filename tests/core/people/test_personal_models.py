"""A person with a row in every declared model is merged, dies, is restored, reads her copy and is erased."""

from __future__ import annotations

from collections import Counter
from types import SimpleNamespace

import pytest
from django.apps import apps

from mulin.apps.election.queries import election_file
from mulin.core.gate import SYSTEM
from mulin.core.people import actions, life_events, personal_data
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.life_events import OnDeparture
from mulin.core.people.models import Merge, Person
from mulin.core.people.personal_models import UnlistedModel
from mulin.core.records import retention
from tests.core.people.rows_of_a_person import create_rows_in_every_model, list_declarations
from tests.core.people.test_merging import add_resident, dump_tables
from tests.core.street_setup import NOW, TODAY, build, later

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]

PHONE = "13800001234"
ENDED_BY_DEATH = {
    "access.Card.person",
    "access.Login.person",
    "access.Login.resident",
    "care.Pair.person",
    "culture.Activity.leader",
    "culture.SignUp.person",
    "groups.Membership.person",
    "groups.Office.person",
    "people.Delegation.delegate",
    "people.Delegation.principal",
    "sharing.Loan.person",
    "timebank.Help.helper",
    "timebank.Help.served",
}
PERIODS_OF_WHOLE_FILES = {
    "access.looks", "care.rounds", "culture.names", "deliberation.words", "election.names", "mediation.files",
    "meetings.names", "people.guests", "people.handovers", "people.left", "rounds.answers", "voice.wechat",
}  # fmt: skip


@pytest.fixture
def wang() -> Person:
    person = add_resident(build(), "王桂芳", phone=PHONE)
    create_rows_in_every_model(person)
    return person


def list_models_without_rows(person: Person) -> set[str]:
    return {declaration.model._meta.label for declaration in list_declarations() if not declaration.select(person)}


def list_links_to(person: Person) -> set[str]:
    keys = set()
    for link in life_events.list_person_links():
        model = apps.get_model(link.key.removesuffix(f".{link.column}"))
        if model._base_manager.filter(**{link.column: person}).exists():
            keys.add(link.key)
    return keys


def list_running_links(person: Person) -> set[str]:
    ending_links = [link for link in life_events.list_person_links() if link.died is OnDeparture.ENDS]
    return {link.key for link in ending_links if link.running(NOW).filter(**{link.column: person}).exists()}


def list_tables_containing(text: str) -> set[str]:
    return {label for label, rows in dump_tables().items() if text in repr(rows)}


def test_no_model_is_declared_twice():
    counts = Counter(declaration.model._meta.label for declaration in list_declarations())
    assert [label for label, count in counts.items() if count > 1] == []


def test_the_periods_of_whole_files_are_declared_under_their_stored_names():
    declared_names = {period.name for declaration in list_declarations() for period in declaration.retention}
    assert declared_names >= PERIODS_OF_WHOLE_FILES


def test_a_person_with_a_row_in_every_model_is_merged_dies_and_is_restored(wang):
    # The merge and the death below write the two that are missing.
    assert list_models_without_rows(wang) == {"people.Merge", "people.Departure"}, "add a row in rows_of_a_person.py"
    duplicate = actions.add_person(name="王桂芳", place=wang.place, by=SYSTEM, now=NOW)
    tables_before = dump_tables()

    merged = actions.merge_people(keep=duplicate, other=wang, by=SYSTEM, now=NOW)
    assert list_links_to(wang) == {
        "people.Merge.other",
        "people.Different.one",
        "people.Change.person",
        "imports.Changed.person",
    }
    assert list_running_links(merged) == ENDED_BY_DEATH

    actions.record_departure(person=merged, died=True, by=SYSTEM, now=later(minutes=1))
    all_links = {link.key for link in life_events.list_person_links()}
    assert list_running_links(merged) == set()
    assert all_links - list_links_to(merged) - list_links_to(wang) == {
        "culture.Activity.leader",
        "people.Different.other",
    }

    warnings = []
    actions.undo_departure(person=merged, by=SYSTEM, now=later(minutes=2), report=warnings.append)
    assert list_running_links(merged) == ENDED_BY_DEATH

    actions.unmerge_people(merge=Merge.objects.get(), by=SYSTEM, now=later(minutes=3), report=warnings.append)
    assert warnings == []
    # What was written since the merge stays with the kept record.
    assert list_links_to(duplicate) == {"notifications.Notification.person", "people.Change.person"}

    tables_after = dump_tables()
    changed_tables = {
        label for label, rows in tables_before.items() if any(row not in tables_after[label] for row in rows)
    }
    assert changed_tables == {"access.Login", "voice.WeChatLink"}  # she has to sign in again


def test_every_model_is_in_her_copy_and_is_erased_as_the_preview_says(wang, monkeypatch):
    # An objection's label is read from the entries of its election, which has none here.
    election = SimpleNamespace(state=SimpleNamespace(result_objections=()))
    monkeypatch.setattr(election_file, "load_election_with_state", lambda _election: election)
    for declaration in list_declarations():
        assert list(declaration.list_lines(wang, TODAY)) or isinstance(declaration, UnlistedModel), declaration

    wang.work_logins.update(is_active=False)
    previewed = {part.holding.name: (part.goes, part.stays) for part in personal_data.preview_person_erasure(wang)}
    erased = {
        part.holding.name: (part.done.gone > 0, tuple(reason for _count, reason in part.done.kept))
        for part in erase_person(person=wang, by=SYSTEM, now=NOW)
        if part.done.gone or part.done.kept
    }

    assert erased == previewed
    assert list_tables_containing(PHONE) == set()
    assert list_tables_containing("王桂芳") == {
        "collective.Stake",
        "election.Candidate",
        "election.Custody",
        "election.Seat",
        "election.Voter",
        "governance.Rating",
        "groups.Office",
        "mediation.Party",
    }


def test_rows_that_expired_and_were_removed_are_not_due_again(wang):
    in_200_years = later(days=200 * 365)
    expired_names = set()
    for declaration in list_declarations():
        for period in declaration.retention:
            assert bool(period.since) != bool(period.due), period.name
            category = retention.find_retention_category(period.name)
            if retention.delete_expired_batch(category, now=in_200_years):
                expired_names.add(period.name)
            assert not retention.list_expired_rows(category, now=in_200_years), period.name

    assert {"care.asks", "governance.signatures", "people.contacts", "voice.diary"} <= expired_names
