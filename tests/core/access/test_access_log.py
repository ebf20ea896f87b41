"""The access log: written with the read, sealed by the hour, and verified."""

from __future__ import annotations

from datetime import timedelta
from uuid import uuid4

import pytest
from django.db import DatabaseError, transaction

from mulin.core import gate
from mulin.core.access import actions
from mulin.core.access.models import Look, LookSeal
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import appendonly, checks
from mulin.core.records.days import record_daily_checksum
from mulin.core.records.models import Chain, Day

pytestmark = pytest.mark.django_db
BY = Viewer(ref="login:x", person="")


def log_look(now, subject=None, by=BY):
    with actions.log_access(subjects=[subject or uuid4()], field="phone", purpose="上门前打电话", by=by, now=now):
        pass


def list_findings():
    return list(checks.run_integrity_checks())


def test_the_look_is_kept_with_the_read_and_undone_with_it(now):
    subject = uuid4()
    with actions.log_access(subjects=[subject, uuid4()], field="phone", purpose="上门前打电话", by=BY, now=now):
        assert Look.objects.count() == 2

    with (
        pytest.raises(ZeroDivisionError),
        actions.log_access(subjects=[subject], field="phone", purpose="上门前打电话", by=BY, now=now),
    ):
        raise ZeroDivisionError

    stored_look = Look.objects.get(subject=subject)

    assert (stored_look.field, stored_look.purpose, stored_look.viewer, stored_look.at) == (
        "phone",
        "上门前打电话",
        "login:x",
        now,
    )


def test_reading_ones_own_data_is_not_logged(now):
    subject = uuid4()
    log_look(now, subject, Viewer(ref="login:w", person=str(subject)))
    assert not Look.objects.exists()


def test_subject_and_street_steward_may_read_the_log(town, now):
    street_steward = town.by
    worker = town.at_counter
    log_look(now, town.wang.uuid, worker)
    log_look(now)
    subject_viewer = Viewer(ref="login:w", person=str(town.wang.uuid))

    for viewer, visible_count in ((subject_viewer, 1), (street_steward, 2), (worker, 0), (Viewer(), 0)):
        assert gate.filter_visible(Look.objects.all(), viewer, "list").count() == visible_count


def test_the_database_refuses_to_change_a_look(now):
    log_look(now)

    with pytest.raises(DatabaseError), transaction.atomic():
        Look.objects.update(viewer="login:y")
    with pytest.raises(DatabaseError), transaction.atomic():
        Look.objects.all().delete()


def test_hours_are_sealed_in_a_chain_without_gaps(now):
    for minutes in (0, 59, 60, 200, 300):
        log_look(now + timedelta(minutes=minutes))

    seals = actions.seal_pending_access_log(now=now + timedelta(minutes=260))

    # The third hour has no look and gets no seal; the look at minute 300 lies in an hour that is not over.
    assert [(seal.seq, seal.count) for seal in seals] == [(1, 2), (2, 1), (3, 1)]
    assert [seal.hour for seal in seals] == [now + timedelta(hours=hours) for hours in (0, 1, 3)]
    assert seals[1].previous == seals[0].hash
    assert Chain.objects.get(name="access").head == seals[-1].hash

    # Sealing again adds nothing.
    new_seals = actions.seal_pending_access_log(now=now + timedelta(minutes=260))
    first_hour_seal = actions.seal_access_log_hour(now, now=now + timedelta(days=1))
    assert new_seals == []
    assert first_hour_seal == seals[0]
    assert list_findings() == []


def test_an_hour_that_is_not_over_is_not_sealed(now):
    log_look(now)
    with pytest.raises(ValueError, match="not over"):
        actions.seal_access_log_hour(now, now=now + timedelta(minutes=59))

    seals = actions.seal_pending_access_log(now=now + timedelta(minutes=59))
    empty_hour_seal = actions.seal_access_log_hour(now - timedelta(hours=2), now=now)

    assert seals == []
    assert empty_hour_seal is None


def test_a_clock_that_runs_backwards_leaves_no_gap(now):
    log_look(now)
    actions.seal_pending_access_log(now=now + timedelta(hours=1))
    log_look(now - timedelta(days=1))
    log_look(now + timedelta(minutes=1))
    log_look(now + timedelta(days=1))
    actions.seal_pending_access_log(now=now + timedelta(hours=2))
    actions.seal_pending_access_log(now=now + timedelta(days=1, hours=1))

    # The two looks dated at or before the sealed hour go into the next seal.
    assert [seal.count for seal in LookSeal.objects.order_by("seq")] == [1, 2, 1]
    assert list_findings() == []


@pytest.mark.parametrize("field", ["subject", "field", "purpose", "viewer", "at"])
def test_verify_finds_an_altered_look(now, field):
    for minutes in (0, 30, 70):
        log_look(now + timedelta(minutes=minutes))

    actions.seal_pending_access_log(now=now + timedelta(hours=3))
    altered_values = {"subject": uuid4(), "field": "x", "purpose": "x", "viewer": "x", "at": now + timedelta(seconds=1)}
    second_look = Look.objects.order_by("pk")[1]
    appendonly.remove_append_only_triggers()
    Look.objects.filter(pk=second_look.pk).update(**{field: altered_values[field]})
    appendonly.install_append_only_triggers()

    assert [finding.what for finding in list_findings()] == ["该时段的查阅记录被改动过"]


def test_verify_finds_a_removed_look_and_a_slipped_in_one(now):
    for minutes in (0, 30, 70):
        log_look(now + timedelta(minutes=minutes))

    actions.seal_pending_access_log(now=now + timedelta(hours=3))
    second_look = Look.objects.order_by("pk")[1]
    removed_pk = second_look.pk
    appendonly.remove_append_only_triggers()
    second_look.delete()

    assert any("现有 1 条" in finding.what for finding in list_findings())

    # Another look takes the place of the second one.
    Look.objects.create(pk=removed_pk, subject=uuid4(), field="phone", purpose="p", viewer="v", at=now)
    appendonly.install_append_only_triggers()
    assert list_findings()


def test_verify_finds_a_chain_cut_short_and_one_rewritten_whole(now):
    for hours in range(3):
        log_look(now + timedelta(hours=hours))

    actions.seal_pending_access_log(now=now + timedelta(hours=4))

    # The last seal is removed.
    appendonly.remove_append_only_triggers()
    LookSeal.objects.order_by("-seq").first().delete()
    appendonly.install_append_only_triggers()

    assert [finding.what for finding in list_findings()] == ["查阅记录末尾异常，可能被截断"]

    # The chain's head is set back to match.
    last_seal = LookSeal.objects.order_by("-seq").first()
    Chain.objects.filter(name="access").update(seq=last_seal.seq, head=last_seal.hash)
    assert list_findings() == []  # nobody holds a printed head of it yet

    # Once a daily checksum holds the head, a chain that is rewritten whole is found.
    record_daily_checksum(to_local_date(now), now=now + timedelta(days=1))
    appendonly.remove_append_only_triggers()
    LookSeal.objects.all().delete()
    Chain.objects.filter(name="access").update(seq=0, head="0" * 64)
    appendonly.install_append_only_triggers()
    actions.seal_access_log_hour(now + timedelta(hours=2), now=now + timedelta(hours=4))
    assert Day.objects.get().date.isoformat() in [finding.where for finding in list_findings()]
