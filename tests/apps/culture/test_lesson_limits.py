"""Sizes and days of lessons and their uploads."""

from __future__ import annotations

import shutil
from types import SimpleNamespace

import pytest

from mulin.apps.culture.actions import lessons, recording_uploads
from mulin.apps.culture.models import Upload
from tests.apps.culture.fixed_dates import NOW, list_task_due_days
from tests.boundary_values import moment, refusal_of
from tests.world import World

GB = 1_073_741_824


@pytest.fixture
def number(world: World) -> str:
    return lessons.create_lesson(
        words=lessons.LessonContent("量血压", "先歇五分钟。"), place=world.gh, by=world.worker, now=moment(NOW)
    ).number


def try_begin_upload(world: World, number: str, size: int) -> str:
    """Send the first chunk of an upload, and return the refusal's message, or "" if it is accepted."""
    chunk = {"size": size, "mark": "m", "offset": 0, "data": [b"ID3"]}
    return refusal_of(recording_uploads.receive_upload_chunk, number=number, by=world.worker, now=moment(NOW), **chunk)


def test_an_upload_has_at_most_4_gb_and_needs_thrice_its_size_and_1_gb_free(
    world: World, number: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    disk = SimpleNamespace(free=13 * GB)  # an upload of 4 GB needs more than this
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: disk)

    for size, expected_refusal in (
        (0, "文件为空。"),
        (4 * GB + 1, "文件不能超过 4 GB，请拆分为多个课时。"),
        (4 * GB, "磁盘空间不足，请联系系统管理员。"),
    ):
        refusal = try_begin_upload(world, number, size)
        assert refusal == expected_refusal

    disk.free += 1
    refusal = try_begin_upload(world, number, size=4 * GB)
    assert refusal == ""


def test_an_unfinished_upload_is_kept_for_seven_days(world: World, number: str) -> None:
    try_begin_upload(world, number, size=9999)  # on 1 March at 07:00
    for now, expected_count in (("2027-03-08 07:00", 1), ("2027-03-08 07:01", 0)):
        recording_uploads.sweep_recordings(now=moment(now))
        assert Upload.objects.count() == expected_count


def test_a_lesson_is_reviewed_within_three_days(world: World, number: str) -> None:
    lessons.submit_lesson_for_review(number=number, by=world.worker, now=moment("2027-03-02 07:00"))
    assert list_task_due_days(world, "culture.review", "2027-03-02 08:00") == ["2027-03-05"]
