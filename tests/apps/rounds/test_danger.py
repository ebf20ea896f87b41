"""What is typed in a table is read for a danger, and a call for help reaches the duty mobile."""

from __future__ import annotations

import json
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit
from mulin.apps.rounds.models import TABLE_PERMISSION, Reply
from mulin.apps.voice.models import EmergencyPhones, Voice
from mulin.core.gate import Viewer
from mulin.core.jobs.running import run_next_job
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from tests.apps.rounds.test_replies import ALL_WELL, open_link
from tests.browsing import Page
from tests.new_street import NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import answer_door, get_row, open_row_door, pick_answers, start_round

__all__ = ["street"]
HELP_MESSAGE = "有居民需要帮助：请立即打开待办处置。"


@pytest.fixture
def outbox(street: NewStreet, settings: Any, tmp_path: Path) -> Path:
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    community = Place.objects.get(path=get_community_path(get_person("高立群").place_path))
    EmergencyPhones.objects.update_or_create(place=community, defaults={"duty": "13800000001"})
    return tmp_path / "outbox" / "sms"


def send_messages(outbox: Path) -> list[str]:
    while job := run_next_job(timezone.now):
        assert job.state == "done", job.failure
    return [json.loads(path.read_text("utf-8"))["text"] for path in outbox.glob("*.json")]


def record_queued_visit(answers: dict[str, AnswerInput], days_ago: int = 0) -> list[str]:
    """Record a visit to 高立群 as one that waited on a phone, and return its remarks."""
    row = get_row("高立群")
    worker = Viewer(ref="login:1").with_grant(TABLE_PERMISSION, row.table.place_path)
    heard_at = timezone.now() - timedelta(days=days_ago)
    visit = DoorVisit(time=VisitTime(heard_at, heard_at), rows=[RowInput(row.uuid, answers=answers)])
    return record_door_visit(visit=visit, by=worker, now=timezone.now(), strict=False)


def find_note_field(page: Page, column: str) -> str:
    return str(page.main.xpath(".//*[contains(@name, $end)]/@name", end=f"{column}-note")[0])


def test_two_calls_for_help_at_one_door_send_one_message(street: NewStreet, outbox: Path) -> None:
    start_round(street, "welfare", "高立群", "贺敏")
    answer_door(open_row_door(street, "贺敏"), ALL_WELL)
    assert send_messages(outbox) == []

    answer_door(open_row_door(street, "高立群"), {"身体还好": "不舒服", "取暖": "需要帮助"})

    (message,) = send_messages(outbox)
    assert message.endswith(HELP_MESSAGE)
    assert not Voice.objects.exists()


def test_an_old_call_for_help_that_is_typed_in_wakes_nobody(street: NewStreet, outbox: Path) -> None:
    start_round(street, "welfare", "高立群")

    record_queued_visit({"well": AnswerInput("不舒服")}, days_ago=4)

    assert send_messages(outbox) == []


def test_gas_in_a_note_becomes_an_urgent_report(street: NewStreet, outbox: Path) -> None:
    start_round(street, "welfare", "高立群")
    door = open_row_door(street, "高立群")

    page = answer_door(door, ALL_WELL | {"取暖": "需要帮助"}, **{find_note_field(door, "heating"): "屋里煤气味很重"})

    assert "登记不能代替报警。闻到燃气味，先到室外" in page.text
    assert Voice.objects.get().danger == "gas"
    (message,) = send_messages(outbox)
    assert "紧急诉求（燃气）" in message


def test_a_queued_note_raises_a_new_danger_once_although_the_fault_has_a_report(street: NewStreet) -> None:
    start_round(street, "welfare", "高立群")
    for note in ("屋里煤气味很重", "煤气味还是很重", "厨房着火了"):
        record_queued_visit({"heating": AnswerInput("正常", note)})

    assert list(Voice.objects.order_by("pk").values_list("danger", flat=True)) == ["gas", "fire"]


@pytest.mark.parametrize(
    ("note", "is_asked"), [("老人说头晕", True), ("老人在家，都好", False), ("燃气软管漏气，已当场更换", False)]
)
def test_a_vague_note_asks_the_worker_and_registers_nothing(street: NewStreet, note: str, *, is_asked: bool) -> None:
    start_round(street, "welfare", "高立群")

    remarks = record_queued_visit({"well": AnswerInput("还好", note)})

    assert ("现在有人身危险吗" in "".join(remarks)) == is_asked
    assert not Voice.objects.exists()


def test_a_danger_in_a_residents_own_reply_is_urgent_at_once(street: NewStreet, outbox: Path) -> None:
    form = open_link(street, start_round(street, "welfare", "高立群"))
    answers = pick_answers(form, ALL_WELL) | {find_note_field(form, "heating"): "屋里煤气味很重"}

    thanks = form.submit(name="高立群", door="3-101", **answers)

    assert "闻到燃气味，先到室外" in thanks.main.getroottree().getroot().text_content()
    assert Reply.objects.get().needs_help
    (message,) = send_messages(outbox)
    assert message.endswith(HELP_MESSAGE)


def test_confirming_a_call_for_help_sends_no_second_message(street: NewStreet, outbox: Path) -> None:
    table = start_round(street, "welfare", "高立群")
    form = open_link(street, table)
    form.submit(name="高立群", door="3-101", **pick_answers(form, ALL_WELL | {"身体还好": "不舒服"}))
    assert len(send_messages(outbox)) == 1

    table.open(table.url).follow("去确认").press("确认")

    assert not Reply.objects.exists()
    assert len(send_messages(outbox)) == 1
