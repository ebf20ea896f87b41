"""Retention deletes exactly what is due and nothing that a law requires to be kept; the seals still verify."""

from __future__ import annotations

from datetime import date, timedelta
from uuid import uuid4

import pytest
from django.contrib.sessions.models import Session
from django.db import DatabaseError, transaction
from django.http import Http404
from django.utils import timezone
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from mulin.core import jobs
from mulin.core.access import actions as access
from mulin.core.access.actions.access_log import hash_access_log_rows
from mulin.core.access.models import Attempt, Look, LookSeal, LookTombstone, OneTimeLink
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.jobs.kinds import list_job_counters
from mulin.core.jobs.models import Job
from mulin.core.jobs.running import run_next_job
from mulin.core.people import actions as people
from mulin.core.people.models import Consent, DataRequest, Delegation, Person
from mulin.core.records import appendonly, checks, retention
from mulin.core.records.days import record_daily_checksum
from mulin.core.records.models import Chain, Entry, Once, RetentionRule
from mulin.core.records.retention import RetentionCategory
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY, build, later, make_viewer, sign_in_with_role

BY = Viewer(ref="login:x")
pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


def get_category(name: str) -> RetentionCategory:
    category = retention.find_retention_category(name)
    assert category is not None
    return category


def delete_expired(now) -> dict[str, int]:
    """Delete all that is due, and return the count for each category of which something went."""
    return {name: deleted_count for name, deleted_count in retention.delete_all_expired(now=now) if deleted_count}


def log_phone_access(now, by=BY):
    """Write one row to the access log: a "look" at a resident's telephone number."""
    with access.log_access(subjects=[uuid4()], field="phone", purpose="上门前打电话", by=by, now=now):
        pass


def list_findings():
    """Return the integrity findings, apart from those about threads without entries."""
    return [finding for finding in checks.run_integrity_checks() if finding.where != "台账号"]


# the steps: how a batch of each class goes


AGES = st.lists(st.integers(0, 70), min_size=1, max_size=12)


@settings(max_examples=15, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(ages=AGES)
def test_form_tokens_go_exactly_when_they_are_due(ages):
    Once.objects.all().delete()
    for number, age in enumerate(ages):
        Once.objects.create(key=f"k{number}", at=NOW - timedelta(days=age))

    due_count = sum(age > 30 for age in ages)  # form tokens are kept for 30 days
    category = get_category("records.once")

    expired_rows = retention.list_expired_rows(category, now=NOW)
    assert retention.count_expired_rows(expired_rows) == due_count

    deleted_count = retention.delete_expired_batch(category, now=NOW)

    assert deleted_count == due_count
    remaining_ages = sorted((NOW - row.at).days for row in Once.objects.all())
    assert remaining_ages == sorted(age for age in ages if age <= 30)


@settings(max_examples=10, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(ages=st.lists(st.integers(0, 1500), min_size=1, max_size=6))
def test_consents_and_delegations_go_exactly_when_they_are_due(town, ages):
    Person.objects.exclude(name="俞主任").delete()
    wang = people.add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    son = people.add_person(name="王小明", place=town.door, by=SYSTEM, now=NOW)
    for age in ages:
        at = NOW - timedelta(days=age)
        consent_fields = {"person": wang, "wording": "好", "given_at": at, "recorded_by": "system"}
        Consent.objects.create(purpose="news", withdrawn_at=at, **consent_fields)
        Consent.objects.create(purpose="words", withdrawn_at=None, **consent_fields)
        period = {"starts_on": date(2020, 1, 1), "ends_on": TODAY - timedelta(days=age)}
        Delegation.objects.create(principal=wang, delegate=son, purposes="voice", recorded_by="system", **period)

    for name in ("people.consents", "people.delegations"):
        retention.delete_expired_batch(get_category(name), now=NOW)

    remaining_ages = sorted(age for age in ages if age <= 1096)  # three years

    assert sorted((NOW - row.withdrawn_at).days for row in Consent.objects.filter(purpose="news")) == remaining_ages
    assert sorted((TODAY - row.ends_on).days for row in Delegation.objects.all()) == remaining_ages
    assert Consent.objects.filter(purpose="words").count() == len(ages), "a yes that stands never goes"


def test_a_refusal_of_calls_stays_until_the_resident_agrees_again(town):
    wang = people.add_person(name="王桂芳", phone="13800001234", place=town.door, by=SYSTEM, now=NOW)
    calls = {"person": wang, "purpose": "contact", "by": SYSTEM}
    people.record_consent(wording="可以打电话", now=NOW, **calls)
    people.withdraw_consent(now=later(days=1), **calls)
    people.record_consent(wording="这次活动可以打电话", subject="GH-1", now=later(days=2), **calls)

    retention.delete_expired_batch(get_category("people.consents"), now=later(days=1100))
    assert wang.has_refused_calls(now=later(days=1100))

    people.record_consent(wording="又可以打电话了", now=later(days=1101), **calls)
    retention.delete_expired_batch(get_category("people.consents"), now=later(days=1102))
    assert [consent.wording for consent in wang.consents.order_by("pk")] == ["这次活动可以打电话", "又可以打电话了"]


def test_many_expired_rows_are_deleted_in_batches(town):
    Once.objects.bulk_create(Once(key=f"k{index}", at=NOW - timedelta(days=40)) for index in range(retention.BATCH + 7))
    category = get_category("records.once")

    batch_sizes = [retention.delete_expired_batch(category, now=NOW) for _batch in range(3)]

    assert batch_sizes == [retention.BATCH, 7, 0]


def test_expired_sessions_links_counters_and_cards_are_deleted(town):
    wang = people.add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    for age in (0, 20, 400):
        moment = NOW - timedelta(days=age)
        Session.objects.create(session_key=f"s{age}", session_data="", expire_date=moment)
        Attempt.objects.create(bucket=f"b{age}", window_ends_at=moment)
        OneTimeLink.objects.create(group=town.property, token_mac=f"m{age}", made_at=moment, expires_at=moment)
        card = access.issue_neighbour_card(wang, by=SYSTEM, now=moment).card
        access.revoke_card(card, by=SYSTEM, now=moment)

    deleted = delete_expired(NOW)

    # Sessions and attempts are kept for a day after their end, links for 30 days and revoked cards for 366.
    assert deleted == {"access.sessions": 2, "access.attempts": 2, "access.links": 1, "access.cards": 1}
    assert Session.objects.get().session_key == "s0"
    assert wang.cards.count() == 2
    assert not list_findings()


def test_requests_are_kept_three_years_whatever_a_rule_says(town):
    wang = people.add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    granted_request = people.create_data_request(
        person=wang, kind="copy", proof="known", note="给儿子看", by=town.worker, now=NOW
    )
    people.grant_copy_request(request=granted_request, by=town.worker, now=NOW)
    open_request = people.create_data_request(person=wang, kind="copy", proof="known", by=town.worker, now=NOW)
    RetentionRule.objects.create(
        kind="people.requests", days=1, starts_on=TODAY, source="x", set_by="login:x", set_at=NOW
    )

    deleted_on_last_day = delete_expired(later(days=1096))
    deleted_a_day_later = delete_expired(later(days=1097))

    assert "people.requests" not in deleted_on_last_day
    assert deleted_a_day_later["people.requests"] == 1
    assert DataRequest.objects.get() == open_request
    assert not list_findings()


def test_departed_person_is_erased_after_two_years_unless_a_request_is_open(town):
    departed_person = people.add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    person_with_request = people.add_person(name="李志强", place=town.door, by=SYSTEM, now=NOW)
    resident = people.add_person(name="周敏", place=town.door, by=SYSTEM, now=NOW)
    for person in (departed_person, person_with_request):
        people.record_departure(person=person, by=town.worker, now=NOW)

    people.create_data_request(person=person_with_request, kind="copy", proof="known", by=town.worker, now=NOW)

    deleted_on_last_day = delete_expired(later(days=731))
    deleted_a_day_later = delete_expired(later(days=732))

    assert "people.left" not in deleted_on_last_day
    assert deleted_a_day_later["people.left"] == 1
    assert set(Person.objects.values_list("name", flat=True)) == {"李志强", "周敏"}
    assert resident.left_on is None


# the log of looks
#
# A `Look` is a row of the access log. The looks of each hour are hashed into a `LookSeal`, and the seals form a chain.
# Expired looks are deleted a whole seal at a time, and a `LookTombstone` keeps their hash.


def test_looks_are_kept_six_months_whatever_a_rule_says(town):
    log_phone_access(NOW)
    access.seal_pending_access_log(now=later(hours=2))
    RetentionRule.objects.create(kind="access.looks", days=1, starts_on=TODAY, source="x", set_by="x", set_at=NOW)

    deleted_on_last_day = delete_expired(later(days=184))
    deleted_a_day_later = delete_expired(later(days=185))

    assert "access.looks" not in deleted_on_last_day
    assert deleted_a_day_later["access.looks"] == 1
    assert not Look.objects.exists()


def test_the_chain_of_looks_verifies_after_they_went(town):
    # Two looks in each of four hours (0 to 1, 1 to 2, 2 to 3 and 3 to 4 hours after `NOW`), and one 300 days later.
    for hour in range(4):
        log_phone_access(later(hours=hour))
        log_phone_access(later(hours=hour))

    access.seal_pending_access_log(now=later(hours=5))
    # The day's checksum holds the head of the chain, and has to verify after the deletion as well.
    record_daily_checksum(to_local_date(NOW), now=later(days=1))
    log_phone_access(later(days=300))
    access.seal_pending_access_log(now=later(days=301))

    # An hour's looks go when the hour ended more than 366 days ago. Here that means before 2 hours after `NOW`, which
    # is true only of the first hour.
    deleted = delete_expired(later(days=366, hours=2))
    assert deleted["access.looks"] == 2

    deleted = delete_expired(later(days=400))
    assert deleted["access.looks"] == 6  # the other three hours
    assert Look.objects.count() == 1, "only the young look is left"
    assert LookTombstone.objects.count() == 4
    assert not list_findings()

    expiry_entries = Entry.objects.filter(verb="looks.expired")
    assert expiry_entries.exists()

    log_phone_access(later(days=401))
    access.seal_pending_access_log(now=later(days=402))
    assert not list_findings(), "and goes on behind the tombstones"
    assert LookSeal.objects.count() == 6  # the four hours and the two later looks


def test_access_log_row_cannot_be_deleted_without_a_tombstone(town):
    log_phone_access(NOW)
    access.seal_pending_access_log(now=later(hours=2))
    with pytest.raises(DatabaseError), transaction.atomic():
        Look.objects.all().delete()
    with pytest.raises(DatabaseError), transaction.atomic():
        Look.objects.all().update(purpose="别的")
    assert Look.objects.count() == 1


def test_a_tombstone_the_register_does_not_know_is_found(town):
    """Somebody with database access deletes log rows behind a tombstone with the right hash; it is still reported."""
    log_phone_access(NOW)
    (seal,) = access.seal_pending_access_log(now=later(hours=2))
    _count, right_hash = hash_access_log_rows(Look.objects.order_by("pk"))
    LookTombstone.objects.create(seal=seal, first_id=1, last_id=seal.last_id, looks=right_hash, at=NOW)
    Look.objects.all().delete()

    assert [finding.what for finding in list_findings()] == ["该时段的查阅记录缺失，台账中没有到期删除的记录"]


def test_a_tombstone_with_another_hash_is_found(town):
    log_phone_access(NOW)
    (seal,) = access.seal_pending_access_log(now=later(hours=2))
    LookTombstone.objects.create(seal=seal, first_id=1, last_id=seal.last_id, looks="0" * 64, at=NOW)
    Look.objects.all().delete()

    assert "该时段的查阅记录被改动过" in [finding.what for finding in list_findings()]


def test_what_was_tampered_with_is_evidence_and_stays(town):
    """Deletion stops at the first seal that does not match its looks, so the intact looks after it stay too."""
    log_phone_access(NOW)
    access.seal_pending_access_log(now=later(hours=2))
    log_phone_access(later(hours=3), by=Viewer(ref="login:y"))
    access.seal_pending_access_log(now=later(hours=5))
    first_seal = LookSeal.objects.order_by("seq").first()
    assert first_seal is not None

    # The deletion does not check the head of the chain, so this alteration alone would not stop it.
    Chain.objects.filter(name="access").update(head="0" * 64)

    # It does compare each seal with its looks, and so it notices this one.
    appendonly.remove_append_only_triggers()
    Look.objects.filter(pk=first_seal.last_id).update(purpose="别的")
    appendonly.install_append_only_triggers()

    deleted = delete_expired(later(days=400))

    assert "access.looks" not in deleted
    assert Look.objects.count() == 2


# the settings


def test_a_rule_holds_from_its_day_on_and_never_below_the_floor(town):
    steward = make_viewer("steward", town.street)
    rule = {"kept": get_category("access.looks"), "source": "街道办公会", "by": steward, "now": NOW}
    with pytest.raises(Refusal, match="184"):  # the floor of six months; the default is 366 days
        retention.create_retention_rule(days=183, starts_on=TODAY, **rule)

    valid_fields = {**rule, "days": 200, "starts_on": TODAY}
    for invalid_fields in ({"days": 0}, {"days": 40_000}, {"source": " "}, {"starts_on": TODAY - timedelta(days=1)}):
        with pytest.raises(Refusal):
            retention.create_retention_rule(**valid_fields | invalid_fields)

    with pytest.raises(Http404):
        retention.create_retention_rule(**valid_fields | {"by": town.secretary})

    retention.create_retention_rule(days=200, starts_on=TODAY + timedelta(days=2), **rule)
    retention_days = [
        retention.get_retention_days(get_category("access.looks"), on=TODAY + timedelta(days=day))
        for day in (0, 1, 2, 3)
    ]

    assert retention_days == [366, 366, 200, 200]


def test_every_category_has_a_legal_basis_and_no_default_below_its_floor(town):
    names = {category.name for category in retention.list_data_categories()}

    assert len(names) >= 12
    for category in retention.list_data_categories():
        assert str(category.title), category.name
        assert str(category.source), category.name
        assert category.days >= category.floor, category.name
        if category.floor:
            assert str(category.floor_source), category.name

    with pytest.raises(ValueError, match="floor"):
        retention.register(
            RetentionCategory(
                name="x",
                title="x",
                days=1,
                floor=2,
                source="x",
                due=lambda _now, _days: [],
                remove=lambda _rows, _now: 0,
            )
        )


def test_nothing_is_due_in_a_fresh_town(town):
    deleted = delete_expired(NOW)

    assert deleted == {}


def test_some_classes_can_only_be_kept_shorter(town):
    steward = make_viewer("steward", town.street)
    finished_jobs = get_category("jobs.finished")  # kept for 90 days at most
    with pytest.raises(Refusal):
        retention.create_retention_rule(kept=finished_jobs, days=91, starts_on=TODAY, source="x", by=steward, now=NOW)


# the nightly job


def test_the_nightly_job_tells_how_much_went(town):
    Once.objects.bulk_create(Once(key=f"k{index}", at=NOW - timedelta(days=40)) for index in range(retention.BATCH + 7))
    job = jobs.enqueue_job("retention", by=SYSTEM, now=NOW, key="retention:2026-11-24")
    finished_job = run_next_job(lambda: NOW)

    assert finished_job is not None
    assert (finished_job.pk, finished_job.state) == (job.pk, "done")
    assert dict(list_job_counters(finished_job)) == {get_category("records.once").title: retention.BATCH + 7}
    assert not Once.objects.exists()


def test_finished_jobs_go_too(town):
    jobs.enqueue_job("retention", by=SYSTEM, now=NOW, key="a")
    run_next_job(lambda: NOW)

    assert Job.objects.exists()

    deleted_on_last_day = delete_expired(later(days=90))
    deleted_a_day_later = delete_expired(later(days=91))

    assert "jobs.finished" not in deleted_on_last_day
    assert deleted_a_day_later["jobs.finished"] == 1


# the steward's pages


def test_retention_pages_are_for_the_steward_only(town):
    steward = sign_in_with_role("steward", town.street)
    secretary = sign_in_with_role("secretary", town.gh)

    assert secretary.get("/desk/retention/").status_code == 404
    assert secretary.get("/desk/retention/records.once/").status_code == 404

    pages = "".join(steward.get(f"/desk/retention/?page={number}").content.decode() for number in (1, 2, 3))
    assert all(str(category.title) in pages for category in retention.list_data_categories())
    assert steward.get("/desk/retention/nonsense/").status_code == 404


def test_previewing_a_rule_changes_nothing_until_it_is_saved(town):
    Once.objects.create(key="k", at=timezone.now() - timedelta(days=20))
    steward = sign_in_with_role("steward", town.street)
    url = "/desk/retention/records.once/"

    assert "暂无到期数据" in steward.get(url).content.decode()

    form_data = {"days": "10", "starts_on": to_local_date(timezone.now()).isoformat(), "source": "街道办公会"}
    preview = steward.post(url, {**form_data, "try": "1"})
    assert preview.status_code == 200
    assert "今晚将删除 1 项" in preview.content.decode()
    assert not RetentionRule.objects.exists()

    saved = steward.post(url, form_data)
    assert saved.status_code == 302
    assert "今晚将删除 1 项" in steward.get(url).content.decode()
    assert RetentionRule.objects.get().source == "街道办公会"

    below_floor_response = steward.post("/desk/retention/access.looks/", form_data)
    assert below_floor_response.status_code == 422
    assert "184" in below_floor_response.content.decode()
    assert RetentionRule.objects.count() == 1
