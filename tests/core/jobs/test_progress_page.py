"""The progress page: for the asker and the operator, in every state."""

from __future__ import annotations

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.core import jobs
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.jobs import queries
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.running import run_next_job
from tests.browsers import signed_in
from tests.core.jobs.counting_job import KIND, register_counting_job
from tests.markup import compact_markup
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


@pytest.fixture
def job(worker: Client) -> Job:
    register_counting_job()
    owner = Login.objects.get(username="gh-worker")
    by = Viewer(ref=f"login:{owner.uuid}")
    return jobs.enqueue_job(KIND, by=by, now=timezone.now(), facts={"rows": 9})


def get_progress_url(job: Job) -> str:
    return reverse("jobs:progress", args=[job.uuid])


def test_only_the_requester_and_the_operator_see_the_progress_page(world: World, worker: Client, job: Job) -> None:
    other_worker = signed_in("yx-worker", "worker", world.yx)
    office = signed_in("office-1", "office", world.street)
    operator = signed_in("callback", "steward", world.street)
    visitor = Client()
    url = get_progress_url(job)

    assert other_worker.get(url).status_code == 404
    assert office.get(url).status_code == 404
    assert operator.get(url).status_code == 200
    assert worker.get(url).status_code == 200
    assert visitor.get(url).status_code == 302


def test_progress_is_shown_with_and_without_javascript(worker: Client, job: Job) -> None:
    Job.objects.update(state=State.RUNNING, done=3, size=9)
    page = worker.get(get_progress_url(job)).content.decode()

    assert '<noscript><meta http-equiv="refresh"' in compact_markup(page)
    assert 'value="3" max="9"' in page
    assert 'hx-trigger="every 2s"' in page

    fragment = worker.get(get_progress_url(job), headers={"HX-Request": "true"})
    assert fragment.content.decode().lstrip().startswith("<p")
    assert "HX-Refresh" not in fragment

    run_next_job(timezone.now)
    Job.objects.update(state=State.DONE)
    final_fragment = worker.get(get_progress_url(job), headers={"HX-Request": "true"})
    assert final_fragment["HX-Refresh"] == "true"


def test_finished_job_shows_its_counters_and_stops_polling(worker: Client, job: Job) -> None:
    run_next_job(timezone.now)
    page = worker.get(get_progress_url(job)).content.decode()

    assert "已完成。" in page
    assert "<b>9</b><span>行</span>" in page
    assert "http-equiv" not in page
    assert "hx-trigger" not in page


@pytest.mark.parametrize(
    ("failure", "refused", "expected_text"),
    [
        ("名单已经不在了。", True, "名单已经不在了。"),
        ("ValueError", False, "与您填写的内容无关"),
        ("killed", False, "任务多次中断"),
        ("Http404", False, "您已无权处理"),
    ],
)
def test_failed_job_shows_the_reason(
    worker: Client, job: Job, failure: str, refused: object, expected_text: str
) -> None:
    Job.objects.update(state=State.FAILED, failure=failure, refused=refused)
    page = worker.get(get_progress_url(job)).content.decode()

    assert expected_text in page
    assert "ValueError" not in page


def test_lists_and_counts_pass_the_gate(job: Job) -> None:
    requester = Viewer(ref=job.asked_by)

    assert list(queries.list_visible_jobs(requester)) == [job]
    assert list(queries.list_visible_jobs(requester, state=State.DONE)) == []
    assert queries.count_jobs_by_state(requester) == {"waiting": 1, "running": 0, "done": 0, "failed": 0}

    for other_viewer in (Viewer(ref="login:else"), Viewer()):
        assert not queries.list_visible_jobs(other_viewer).exists()
        assert queries.count_jobs_by_state(other_viewer)["waiting"] == 0
