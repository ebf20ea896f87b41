"""The operator's page and the nightly look over the register."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.running import run_next_job
from mulin.core.records.models import Chain
from mulin.operations import nightly
from tests.core.street_setup import sign_in_with_role
from tests.world import build_world

pytestmark = pytest.mark.django_db
NIGHT = datetime(2026, 11, 23, 19, 30, tzinfo=UTC)  # half past three in Shanghai


@pytest.fixture
def steward() -> Client:
    world = build_world()
    return sign_in_with_role("steward", world.street)


def read_upkeep_page(steward: Client, query: str = "") -> str:
    response = steward.get(f"/desk/upkeep/{query}")
    assert response.status_code == 200
    return response.content.decode()


def test_nightly_verification_is_queued_once_a_day_after_its_hour() -> None:
    nightly.queue_due_nightly_jobs(NIGHT - timedelta(hours=1))

    assert not Job.objects.filter(kind=nightly.VERIFY).exists()

    for minutes in (0, 1, 60):
        nightly.queue_due_nightly_jobs(NIGHT + timedelta(minutes=minutes))
    assert Job.objects.filter(kind=nightly.VERIFY).count() == 1

    nightly.queue_due_nightly_jobs(NIGHT + timedelta(days=1))
    assert Job.objects.filter(kind=nightly.VERIFY).count() == 2


def test_a_rewritten_head_is_on_the_page_the_next_morning(steward: Client) -> None:
    jobs.enqueue_job(nightly.VERIFY, by=SYSTEM, now=timezone.now())
    job = run_next_job(timezone.now)

    assert job is not None
    assert job.state == State.DONE
    assert "未发现问题" in read_upkeep_page(steward)

    Chain.objects.filter(name="register").update(head="0" * 64)
    jobs.enqueue_job(nightly.VERIFY, by=SYSTEM, now=timezone.now())
    run_next_job(timezone.now)
    assert "台账校验发现异常" in read_upkeep_page(steward)


def test_a_failed_job_is_shown_and_tried_again(steward: Client) -> None:
    job = jobs.enqueue_job(nightly.VERIFY, by=SYSTEM, now=timezone.now())
    Job.objects.filter(pk=job.pk).update(state=State.FAILED, failure="OSError", ended_at=timezone.now())
    page = read_upkeep_page(steward, "?state=failed")

    assert str(job.uuid) in page

    response = steward.post(f"/desk/upkeep/{job.uuid}/again/")
    assert response.status_code == 302

    job.refresh_from_db()
    assert job.state == State.WAITING

    second_press_response = steward.post(f"/desk/upkeep/{job.uuid}/again/", follow=True)
    assert second_press_response.status_code == 200

    job.refresh_from_db()
    assert job.state == State.WAITING


def test_a_silent_worker_is_noticed(steward: Client) -> None:
    jobs.enqueue_job(nightly.VERIFY, by=SYSTEM, now=timezone.now() - timedelta(minutes=11))
    assert "后台服务无响应" in read_upkeep_page(steward)


def test_the_page_is_the_operators_alone() -> None:
    world = build_world()
    for role in ("worker", "secretary", "office"):
        assert sign_in_with_role(role, world.street).get("/desk/upkeep/").status_code == 404
    assert Client().get("/desk/upkeep/").status_code == 302
