from datetime import date

import pytest
from django.db import IntegrityError, transaction
from django.http import Http404

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions import add_person, create_delegation, end_delegation, record_consent, withdraw_consent
from mulin.core.people.models import Consent, Delegation, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY, build, later

pytestmark = pytest.mark.django_db
SENTENCE = "我同意在社区报上用我的照片。"


@pytest.fixture
def town():
    return build()


@pytest.fixture
def wang(town):
    return add_person(name="王桂芳", place=town.door, birth_year=1944, by=SYSTEM, now=NOW)


@pytest.fixture
def child(town):
    return add_person(name="王小小", place=town.door, birth_year=2016, by=SYSTEM, now=NOW)


def record_photo_consent(person, by, **options):
    return record_consent(person=person, purpose=Purpose.PHOTO, wording=SENTENCE, by=by, now=NOW, **options)


def test_consent_is_recorded_once_and_kept_after_withdrawal(town, wang):
    assert not has_consented(wang, "photo", now=NOW)

    consent = record_photo_consent(wang, town.worker)
    assert (consent.wording, consent.recorded_by, consent.given_at) == (SENTENCE, town.worker.ref, NOW)

    repeated_consent = record_photo_consent(wang, town.worker)
    assert repeated_consent == consent
    assert has_consented(wang, "photo", now=NOW)

    herself = Viewer(person=str(wang.uuid))
    withdrawn_count = withdraw_consent(person=wang, purpose="photo", by=herself, now=later(days=1))
    assert withdrawn_count == 1
    assert not has_consented(wang, "photo", now=later(days=1))
    assert Consent.objects.count() == 1  # what was agreed to stays readable


def test_only_one_subject_is_withdrawn(town, wang):
    record_photo_consent(wang, town.worker, subject="GH-2026-000001-1")
    record_photo_consent(wang, town.worker)

    withdrawn_count = withdraw_consent(person=wang, purpose="photo", subject="", by=town.worker, now=NOW)

    assert withdrawn_count == 1
    assert has_consented(wang, "photo", subject="GH-2026-000001-1", now=NOW)


def test_strangers_can_neither_record_nor_withdraw_a_consent(town, wang):
    for viewer in (town.stranger, Viewer(), Viewer(person="somebody else")):
        with pytest.raises(Http404):
            record_photo_consent(wang, viewer)
        with pytest.raises(Http404):
            withdraw_consent(person=wang, purpose="photo", by=viewer, now=NOW)


@pytest.mark.parametrize(
    "wrong", [{"purpose": "party"}, {"wording": " "}, {"wording": "长" * 301}, {"subject": "长" * 41}]
)
def test_invalid_consent_is_refused(town, wang, wrong):
    valid_fields = {"person": wang, "purpose": "photo", "wording": SENTENCE}
    with pytest.raises(Refusal):
        record_consent(**(valid_fields | wrong), by=town.worker, now=NOW)


def test_a_childs_consent_needs_a_guardian_with_a_current_delegation(town, wang, child):
    with pytest.raises(Refusal, match="监护人"):
        record_photo_consent(child, town.worker)

    with pytest.raises(Refusal, match="委托"):
        record_photo_consent(child, town.worker, given_by=wang)

    delegation = create_delegation(
        principal=child, delegate=wang, purposes=["photo"], starts_on=TODAY, by=town.worker, now=NOW
    )
    record_photo_consent(child, town.worker, given_by=wang)

    assert has_consented(child, "photo", now=NOW)
    assert not has_consented(child, "words", now=NOW)

    end_delegation(delegation=delegation, on=TODAY, by=town.worker, now=NOW)
    assert has_consented(child, "photo", now=later(days=1))  # given while the delegation was valid

    with pytest.raises(Refusal):
        record_consent(
            person=child, purpose="photo", wording="另一句", by=town.worker, now=later(days=1), given_by=wang
        )


@pytest.mark.parametrize(
    "wrong",
    [
        {"purposes": []}, {"purposes": ["photo", "gold"]}, {"starts_on": date(1899, 1, 1)},
        {"starts_on": date(2999, 1, 1)}, {"ends_on": date(2026, 11, 23)},
    ],
)  # fmt: skip
def test_invalid_delegation_is_refused(town, wang, child, wrong):
    valid_fields = {"principal": child, "delegate": wang, "purposes": ["photo"], "starts_on": TODAY}
    with pytest.raises(Refusal):
        create_delegation(**(valid_fields | wrong), by=town.worker, now=NOW)
    with pytest.raises(Refusal):
        create_delegation(**(valid_fields | {"delegate": child}), by=town.worker, now=NOW)
    with pytest.raises(Http404):
        create_delegation(**valid_fields, by=town.stranger, now=NOW)


def test_a_delegation_ends_once(town, wang, child):
    delegation = create_delegation(
        principal=child, delegate=wang, purposes=["voice"], starts_on=TODAY, by=town.worker, now=NOW
    )
    before_start = date(2026, 11, 1)
    with pytest.raises(Refusal):
        end_delegation(delegation=delegation, on=before_start, by=town.worker, now=NOW)

    ended_delegation = end_delegation(delegation=delegation, by=town.worker, now=NOW)
    assert ended_delegation.ends_on == TODAY

    with pytest.raises(Refusal):
        end_delegation(delegation=delegation, by=town.worker, now=NOW)

    with pytest.raises(Http404):
        end_delegation(delegation=delegation, by=town.stranger, now=NOW)


def test_database_constraints_refuse_invalid_delegations(town, wang, child):
    to_herself = {"delegate": child}
    ends_before_start = {"delegate": wang, "ends_on": date(2026, 1, 1)}
    for invalid_fields in (to_herself, ends_before_start):
        with pytest.raises(IntegrityError), transaction.atomic():
            Delegation.objects.create(
                principal=child, purposes="voice", starts_on=TODAY, recorded_by="x", **invalid_fields
            )
