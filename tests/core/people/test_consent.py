from datetime import UTC, date, datetime, timedelta

import pytest

from mulin.core.people.rules.consent import (
    ConsentFacts,
    DelegationTerms,
    GivenConsent,
    has_valid_consent,
    may_be_under_14,
)

NOW = datetime(2026, 11, 24, 2, tzinfo=UTC)
DAY = timedelta(days=1)
PHOTO_CONSENT = GivenConsent("photo", NOW - DAY)


def test_no_recorded_consent_means_no_consent():
    assert not has_valid_consent(ConsentFacts(), "photo", "", NOW)


def test_consent_counts_only_for_its_purpose():
    facts = ConsentFacts(agreed=(PHOTO_CONSENT,))
    assert has_valid_consent(facts, "photo", "", NOW)
    assert has_valid_consent(facts, "photo", "GH-2026-000001-1", NOW)
    assert not has_valid_consent(facts, "words", "", NOW)


def test_consent_for_one_subject_counts_only_for_that_subject():
    facts = ConsentFacts(agreed=(GivenConsent("photo", NOW - DAY, subject="GH-2026-000001-1"),))
    assert has_valid_consent(facts, "photo", "GH-2026-000001-1", NOW)
    assert not has_valid_consent(facts, "photo", "GH-2026-000002-1", NOW)
    assert not has_valid_consent(facts, "photo", "", NOW)


@pytest.mark.parametrize(
    ("withdrawn_day", "asked_day", "is_valid"),
    [
        pytest.param(None, -1, False, id="before_it_is_given"),
        pytest.param(None, 0, True, id="when_it_is_given"),
        pytest.param(1, 0, True, id="before_the_withdrawal"),
        pytest.param(1, 1, False, id="at_the_withdrawal"),
        pytest.param(1, 2, False, id="after_the_withdrawal"),
        pytest.param(0, 0, False, id="withdrawn_at_once"),
    ],
)
def test_consent_is_valid_from_being_given_until_withdrawn(withdrawn_day, asked_day, is_valid):
    """Days are counted from the one on which the consent is given."""
    withdrawn_at = None if withdrawn_day is None else NOW + withdrawn_day * DAY
    consent = GivenConsent("photo", NOW, withdrawn_at=withdrawn_at)

    assert has_valid_consent(ConsentFacts(agreed=(consent,)), "photo", "", NOW + asked_day * DAY) is is_valid


def test_consent_given_again_after_a_withdrawal_is_valid():
    withdrawn_consent = GivenConsent("photo", NOW - 9 * DAY, withdrawn_at=NOW - 5 * DAY)
    assert has_valid_consent(ConsentFacts(agreed=(withdrawn_consent, PHOTO_CONSENT)), "photo", "", NOW)


@pytest.mark.parametrize(
    ("year", "child"), [(2026, True), (2013, True), (2012, True), (2011, False), (1944, False), (None, False)]
)
def test_birth_year_alone_may_mean_under_fourteen(year, child):
    assert may_be_under_14(year, date(2026, 11, 24)) is child


def build_mothers_delegation(purposes=("photo",), start=-30, end=None):
    """`start` and `end` are days from today."""
    today = NOW.date()
    ends_on = None if end is None else today + end * DAY
    return DelegationTerms("mother", frozenset(purposes), starts_on=today + start * DAY, ends_on=ends_on)


def test_a_child_needs_her_guardian():
    def is_valid_for_child(consent, delegations=()):
        facts = ConsentFacts(birth_year=2015, agreed=(consent,), delegations=delegations)
        return has_valid_consent(facts, "photo", "", NOW)

    to_mother = (build_mothers_delegation(),)
    by_mother = GivenConsent("photo", NOW - DAY, given_by="mother")
    by_aunt = GivenConsent("photo", NOW - DAY, given_by="aunt")

    assert not is_valid_for_child(PHOTO_CONSENT)
    assert not is_valid_for_child(PHOTO_CONSENT, delegations=to_mother)
    assert is_valid_for_child(by_mother, delegations=to_mother)
    assert not is_valid_for_child(by_mother)
    assert not is_valid_for_child(by_aunt, delegations=to_mother)


@pytest.mark.parametrize(
    ("purposes", "start", "end", "is_valid"),
    [
        pytest.param(("words",), -30, None, False, id="another_purpose"),
        pytest.param(("words", "photo"), -30, None, True, id="among_its_purposes"),
        pytest.param(("photo",), -1, None, True, id="on_its_first_day"),
        pytest.param(("photo",), 0, None, False, id="before_its_first_day"),
        pytest.param(("photo",), -30, -1, True, id="on_its_last_day"),
        pytest.param(("photo",), -30, -2, False, id="after_its_last_day"),
    ],
)
def test_a_delegation_covers_purposes_and_days(purposes, start, end, is_valid):
    yesterdays_consent = GivenConsent("photo", NOW - DAY, given_by="mother")
    delegation = build_mothers_delegation(purposes, start, end)
    facts = ConsentFacts(birth_year=1944, agreed=(yesterdays_consent,), delegations=(delegation,))

    assert has_valid_consent(facts, "photo", "", NOW) is is_valid
