from datetime import UTC, date, datetime, timedelta

import pytest

from mulin.core.people.consent import ConsentFacts, DelegationTerms, GivenConsent, has_valid_consent, may_be_under_14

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
    facts = ConsentFacts(agreed=(GivenConsent("photo", NOW - DAY, "GH-2026-000001-1"),))
    assert has_valid_consent(facts, "photo", "GH-2026-000001-1", NOW)
    assert not has_valid_consent(facts, "photo", "GH-2026-000002-1", NOW)
    assert not has_valid_consent(facts, "photo", "", NOW)


@pytest.mark.parametrize(
    ("given", "withdrawn", "now", "answer"),
    [
        (0, None, -1, False), (0, None, 0, True), (0, 1, 0, True), (0, 1, 1, False), (0, 1, 2, False), (0, 0, 0, False),
    ],
)  # fmt: skip
def test_consent_is_valid_from_being_given_until_withdrawn(given, withdrawn, now, answer):
    withdrawn_at = None if withdrawn is None else NOW + withdrawn * DAY
    consent = GivenConsent("photo", NOW + given * DAY, withdrawn_at=withdrawn_at)

    assert has_valid_consent(ConsentFacts(agreed=(consent,)), "photo", "", NOW + now * DAY) is answer


def test_given_again_after_a_withdrawal():
    withdrawn_consent = GivenConsent("photo", NOW - 9 * DAY, withdrawn_at=NOW - 5 * DAY)
    assert has_valid_consent(ConsentFacts(agreed=(withdrawn_consent, PHOTO_CONSENT)), "photo", "", NOW)


@pytest.mark.parametrize(
    ("year", "child"), [(2026, True), (2013, True), (2012, True), (2011, False), (1944, False), (None, False)]
)
def test_birth_year_alone_may_mean_under_fourteen(year, child):
    assert may_be_under_14(year, date(2026, 11, 24)) is child


def build_mothers_delegation(purposes=("photo",), start=-30, end=None):
    day = NOW.date()
    return DelegationTerms("mother", frozenset(purposes), day + start * DAY, None if end is None else day + end * DAY)


def test_a_child_needs_her_guardian():
    by_mother = GivenConsent("photo", NOW - DAY, given_by="mother")

    assert not has_valid_consent(ConsentFacts(2015, (PHOTO_CONSENT,)), "photo", "", NOW)
    assert not has_valid_consent(ConsentFacts(2015, (PHOTO_CONSENT,), (build_mothers_delegation(),)), "photo", "", NOW)
    assert has_valid_consent(ConsentFacts(2015, (by_mother,), (build_mothers_delegation(),)), "photo", "", NOW)
    assert not has_valid_consent(ConsentFacts(2015, (by_mother,)), "photo", "", NOW)

    by_aunt = GivenConsent("photo", NOW - DAY, given_by="aunt")
    assert not has_valid_consent(ConsentFacts(2015, (by_aunt,), (build_mothers_delegation(),)), "photo", "", NOW)


@pytest.mark.parametrize(
    ("purposes", "start", "end", "answer"),
    [
        (("words",), -30, None, False), (("words", "photo"), -30, None, True), (("photo",), -1, None, True),
        (("photo",), 0, None, False), (("photo",), -30, -1, True), (("photo",), -30, -2, False),
    ],
)  # fmt: skip
def test_a_delegation_covers_purposes_and_days(purposes, start, end, answer):
    consent = GivenConsent("photo", NOW - DAY, given_by="mother")
    facts = ConsentFacts(1944, (consent,), (build_mothers_delegation(purposes, start, end),))

    assert has_valid_consent(facts, "photo", "", NOW) is answer
