"""Urgent reports, unheard recordings and later words, from the resident's press to the worker's.

Reports (voices) are made in the community `world.gh`, where `world.worker` works. `world.stranger` is a worker of the
other community, `world.yx`, and `world.clerk` works at the sub-district office above both.
"""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import alarms, danger_question, evaluations, finishing, intake, linking, location, matters
from mulin.apps.voice.actions.dispatch_proofs import record_dispatch_opened
from mulin.apps.voice.actions.routes import add_assignment_route
from mulin.apps.voice.models import Dispatch, EmergencyPhones, Voice
from mulin.apps.voice.personal_data import erase_voice
from mulin.apps.voice.queries import routes, voices
from mulin.core.access.actions.tasks import claim_or_release_tasks
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.jobs.models import Job
from mulin.core.jobs.running import run_next_job
from mulin.core.records import tasks
from mulin.core.records.sealed_texts import erase_sealed_text
from tests import sounds
from tests.apps.voice.intake_channels import DOORS, Door, OfficialAccount, Program
from tests.browsers import signed_in
from tests.browsing import Page
from tests.open_tasks import list_tasks_starting_with
from tests.world import NOON, World

GAS = "12幢楼道里煤气味很重，快来人"
BEAM = "房梁快要掉下来了"
LAMP = "楼道灯坏了"


def record_voice(world: World, words: str, **options: Any) -> str:
    options = {"now": timezone.now(), "channel": "web", **options}
    return intake.record_voice(by=Viewer(), words=words, place=world.gh, **options).voice.thread.number


def add_words(number: str, words: str, **options: Any) -> None:
    holder = Viewer(slips=frozenset({number}))
    intake.add_voice_supplement(number=number, words=words, by=holder, now=timezone.now(), **options)


def accept_voice(world: World, number: str, klass: str = "ordinary") -> None:
    wording = {"title": "楼道", "description": "楼道", "category": "shared", "klass": klass}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=timezone.now(), **wording)
    record_dispatch_opened(Dispatch.objects.get(matter__thread__number=number), timezone.now())


def accept_and_finish(world: World, number: str) -> None:
    accept_voice(world, number)
    finishing.finish_matter(
        number=number, text="修好了", photos=[], without_photo=True, by=world.unit, now=timezone.now()
    )


def evaluate_with_comment(number: str, comment: str) -> None:
    answers: dict[str, Any] = {"heard": True, "solved": True, "satisfied": 5, "how": "slip", "comment": comment}
    evaluations.record_evaluation(voice=number, by=Viewer(slips=frozenset({number})), now=timezone.now(), **answers)


def list_tasks(viewer: Viewer) -> list[str]:
    return [task.kind.name for task in list_tasks_starting_with("voice.", viewer, now=timezone.now())]


def say_online(world: World, browser: Client, words: str, **fields: str) -> tuple[str, str]:
    """Send the residents' form; return the number and the page that follows."""
    form = {"community": world.gh.pk, "kind": "complaint", "key": uuid4().hex, "words": words, **fields}
    page = browser.post("/say/", form, follow=True)
    return Voice.objects.latest("pk").thread.number, page.text


@pytest.fixture(autouse=True)
def _own_files(settings: Any, tmp_path: Path) -> None:
    settings.MEDIA_ROOT = tmp_path / "files"


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


@pytest.fixture
def outbox(world: World, settings: Any, tmp_path: Path) -> Path:
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    EmergencyPhones.objects.create(place=world.street, duty="13800000001", secretary="13800000002")
    return tmp_path / "outbox" / "sms"


def send_alarms(outbox: Path, now: datetime) -> list[tuple[str, str]]:
    """Run the jobs that are due, and return every text message sent so far as its number and its text."""
    while job := run_next_job(lambda: now):
        assert job.state == "done", job.failure
    messages = [json.loads(path.read_text("utf-8")) for path in outbox.glob("*.json")]
    return sorted((message["to"], message["text"]) for message in messages)


@pytest.mark.parametrize("door_type", DOORS, ids=lambda door_type: door_type.__name__)
def test_every_channel_raises_a_danger(world: World, tmp_path: Path, door_type: type[Door]) -> None:
    """A `Door` is a test's driver for one way in which a report comes in; `say` sends words and returns the reply."""
    answer = door_type(world, tmp_path).say(GAS)
    voice = Voice.objects.get()

    assert voice.danger == "gas"
    assert voice.escalates_at is not None
    # WeChat's official account and the API for other programs answer with a message, which must carry the safety
    # advice. The advice on the residents' and the workers' pages has tests of its own below.
    if door_type in {OfficialAccount, Program}:
        assert "先到室外，再打电话：火警电话 119" in answer.said


def test_gas_stands_first_and_is_proposed_as_a_danger(world: World, worker: Client) -> None:
    lamp_number = record_voice(world, LAMP)
    recording_number = record_voice(world, "", recording=sounds.build_wav())
    gas_number = record_voice(world, GAS)

    listed_voices = worker.get("/desk/voices/").context["page"]

    assert [voice.thread.number for voice in listed_voices] == [gas_number, recording_number, lamp_number]
    assert list_tasks(world.worker) == ["voice.danger", "voice.unheard", "voice.waiting"]
    assert voices.find_next_waiting_voice_number(Voice.objects.get(danger="gas"), world.worker) == recording_number

    form = worker.get(f"/desk/voice/{gas_number}/?do=open").context["form"]
    assert (form["klass"].value(), form["category"].value()) == ("danger", "utilities")

    accept_voice(world, gas_number, "danger")
    assert "voice.danger" not in list_tasks(world.worker)


@pytest.mark.parametrize(
    ("words", "expected"), [(GAS, "燃气服务站"), ("整幢楼停电了", "街道办事处"), ("水管漏水", "自来水营业所")]
)
def test_gas_and_power_are_not_proposed_to_the_waterworks(world: World, words: str, expected: str) -> None:
    """Water, power and gas share one category, and so one route, which here leads to the waterworks (自来水营业所).

    A report about another utility goes to the unit whose name shows that it supplies it, as 燃气 does for gas. There
    is no such unit for power, so that report goes to the sub-district office (街道办事处).
    """
    gas_company = Group.objects.create(key="gas", kind=GroupKind.UNIT, name="燃气服务站", place=world.street)
    add_assignment_route(
        place=world.street,
        category="utilities",
        unit=world.water,
        starts_on=NOON.date(),
        source="分工",
        by=world.clerk,
        now=NOON,
    )
    units = [world.office, world.water, gas_company]
    suggestions = routes.suggest_responsible_units("BG/GH/", ["utilities"], units=units, day=NOON.date(), words=words)

    assert suggestions["utilities"].unit.name == expected


def test_receipt_begins_with_whom_to_ring(world: World) -> None:
    _number, page = say_online(world, Client(), GAS)
    assert 'danger__first" href="tel:119"' in page
    assert "这里不是报警和急救平台，请不要等社区回复。" in page

    office = signed_in("office-1", "office", world.street)
    response = office.post("/desk/emergency-phones/", {"gas_BG": "0571-88001234"})
    assert response.status_code == 302

    _number, page = say_online(world, Client(), GAS)
    assert 'danger__first" href="tel:0571-88001234"' in page

    _number, page = say_online(world, Client(), LAMP)
    assert "danger__first" not in page


def test_the_ambulance_comes_first_once_she_adds_that_somebody_is_unconscious(world: World) -> None:
    resident = Client()
    number, _page = say_online(world, resident, GAS)

    receipt = Page(resident, f"/slip/{number}/")
    receipt = receipt.press("发给社区", **{receipt.find_field("还有什么情况"): "我妈叫不醒了"})

    assert receipt.main.xpath(".//section[@class='danger']//a/@href")[:3] == ["tel:120", "tel:119", "tel:110"]


def test_resident_says_that_it_is_urgent(world: World) -> None:
    _number, page = say_online(world, Client(), LAMP, urgent="on")
    assert 'danger__first" href="tel:110"' in page
    assert list_tasks(world.worker) == ["voice.danger"]


def test_worker_who_types_it_is_told_what_to_say(worker: Client) -> None:
    form = {"community": "BG/GH/", "heard_on": timezone.localdate(), "channel": "phone", "key": uuid4().hex}

    page = worker.post("/desk/say/", {**form, "words": GAS}, follow=True).text

    assert "先到室外，再打电话：火警电话 119" in page


def test_private_note_of_a_danger_says_that_nobody_else_sees_it(worker: Client) -> None:
    note = {"uuid": uuid4(), "text": GAS, "community": "BG/GH/", "heard_at": f"{timezone.localtime():%Y-%m-%dT%H:%M}"}
    page = worker.post("/desk/diary/", note, follow=True).text

    assert "未登记为诉求，不会向任何人发送提醒。闻到燃气味，先到室外" in page
    assert not Voice.objects.exists()


def test_lowered_report_is_raised_by_a_worker_or_by_new_danger(world: World, worker: Client) -> None:
    number = record_voice(world, GAS)
    add_words(number, "没事了，是误会")
    assert Voice.objects.get().danger == "gas"

    worker.post(f"/desk/attend/{number}/", {"step": "lower"})
    assert Voice.objects.get().danger == ""
    worker.post(f"/desk/attend/{number}/", {"step": "raise"})
    assert Voice.objects.get().danger == "gas"

    worker.post(f"/desk/attend/{number}/", {"step": "lower"})
    add_words(number, "谢谢")
    assert Voice.objects.get().danger == ""
    add_words(number, BEAM)
    assert Voice.objects.get().danger == "falling"


def test_duty_worker_is_told_at_night_and_the_secretary_after_fifteen_minutes(world: World, outbox: Path) -> None:
    night = datetime(2026, 3, 2, 18, 0, tzinfo=UTC)  # 02:00 in China
    number = record_voice(world, GAS, now=night)
    to_duty = ("13800000001", f"桂花新村社区紧急诉求（燃气）：请立即打开待办处置。（{number}）")
    assert send_alarms(outbox, night) == [to_duty]

    for minutes, expected_count in ((14, 0), (15, 1), (16, 0)):
        escalated_count = alarms.escalate_untaken_dangers(now=night + timedelta(minutes=minutes))
        assert escalated_count == expected_count, minutes

    to_secretary = ("13800000002", f"桂花新村社区紧急诉求（燃气）：15分钟无人接手，请立即安排。（{number}）")
    assert send_alarms(outbox, night + timedelta(minutes=16)) == [to_duty, to_secretary]
    assert list_tasks(world.worker) == ["voice.danger"]
    assert list_tasks(world.clerk) == ["voice.danger_untaken"]


def test_claimed_or_attended_danger_is_not_escalated(world: World, worker: Client) -> None:
    claimed_number = record_voice(world, GAS)
    attended_number = record_voice(world, BEAM)
    claim_or_release_tasks(tokens=[f"voice.danger {claimed_number}"], taking=True, by=world.worker, now=timezone.now())
    worker.post(f"/desk/attend/{attended_number}/", {"step": "attend"})

    escalated_count = alarms.escalate_untaken_dangers(now=timezone.now() + timedelta(hours=1))

    assert escalated_count == 0


def test_page_says_that_no_message_goes_out_without_a_gateway(world: World, worker: Client) -> None:
    number = record_voice(world, GAS)

    assert "提醒未发出：未开通短信，仅在待办中显示" in worker.get(f"/desk/voice/{number}/").text


def test_other_community_is_alarmed_when_it_gets_the_report(world: World) -> None:
    number = record_voice(world, GAS)
    location.transfer_voice_to_community(
        number=number, community=world.yx, text="", by=world.worker, now=timezone.now()
    )

    assert Job.objects.filter(kind=alarms.JOB).count() == 2  # one alarm when it was recorded, and one on the transfer
    assert list_tasks(world.worker) == []
    assert list_tasks(world.stranger) == ["voice.danger"]


def test_ended_ticket_and_old_report_wake_nobody(world: World) -> None:
    record_voice(world, GAS, has_ended=True)
    record_voice(world, BEAM, heard_at=timezone.now() - timedelta(days=4))

    assert list(Voice.objects.order_by("pk").values_list("danger", flat=True)) == ["", "falling"]
    assert not Job.objects.filter(kind=alarms.JOB).exists()


def test_recording_is_unheard_until_a_worker_plays_it(world: World, worker: Client) -> None:
    number = record_voice(world, LAMP, recording=sounds.build_wav())
    response = worker.post("/desk/voices/", {"do": "answer", "n": number, "text": "知道了", "key": uuid4().hex})
    assert "有未收听的录音" in response.text

    accept_voice(world, number)
    assert list_tasks(world.worker) == ["voice.unheard"]
    worker.get(f"/say/recording/{Voice.objects.get().find_recording()}/")
    assert list_tasks(world.worker) == []


@pytest.mark.parametrize("step", ["accept", "answer", "link"])
def test_deciding_on_a_report_that_is_only_a_recording_ends_its_urgent_tasks(world: World, step: str) -> None:
    running_number = record_voice(world, LAMP)
    accept_voice(world, running_number)
    number = record_voice(world, "", recording=sounds.build_wav())
    danger_question.request_calls_after_silence(now=timezone.now() + timedelta(minutes=3))
    assert list_tasks(world.worker) == ["voice.possible_danger"]

    if step == "accept":
        accept_voice(world, number)
    elif step == "answer":
        intake.answer_voice_directly(number=number, text="请找物业", by=world.worker, now=timezone.now())
    else:
        linking.link_voice_to_matter(voice=number, matter=running_number, by=world.worker, now=timezone.now())

    assert list_tasks(world.worker) == []


def test_a_later_recording_stays_unheard_when_the_first_is_accepted(world: World) -> None:
    number = record_voice(world, "", recording=sounds.build_wav(), now=timezone.now() - timedelta(minutes=1))
    add_words(number, "", recording=sounds.build_wav(seconds=2))

    accept_voice(world, number)

    assert list_tasks(world.worker) == ["voice.unheard"]


@pytest.mark.parametrize("state", ["waiting", "answered", "referred", "running", "closed"])
@pytest.mark.parametrize(
    ("words", "task", "step"), [("你们到底来不来", "voice.later_words", "handled"), (BEAM, "voice.danger", "attend")]
)
def test_later_words_are_a_task_until_dealt_with(
    world: World, worker: Client, *, state: str, words: str, task: str, step: str
) -> None:
    number = record_voice(world, LAMP)
    if state == "answered":
        intake.answer_voice_directly(number=number, text="请找物业", by=world.worker, now=timezone.now())
    elif state == "referred":
        intake.refer_voice_elsewhere(number=number, where="法院", by=world.worker, now=timezone.now())
    elif state == "running":
        accept_voice(world, number)
    elif state == "closed":
        accept_and_finish(world, number)
        evaluate_with_comment(number, "")

    add_words(number, words)
    open_tasks = tasks.list_open_tasks(world.worker, now=timezone.now(), only=task)
    assert [open_task.text for open_task in open_tasks] == [words]

    # `seen` is the number of later additions that the worker's page showed.
    worker.post(f"/desk/attend/{number}/", {"step": step, "seen": "1"})
    is_news_for_unit = (state, task) == ("running", "voice.danger")
    assert set(list_tasks(world.worker)) - {"voice.waiting"} == (
        {"voice.dispatch_urgent"} if is_news_for_unit else set()
    )


def test_words_with_a_judgement_or_a_recurrence_are_read(world: World) -> None:
    number = record_voice(world, LAMP)
    accept_and_finish(world, number)
    evaluate_with_comment(number, "灯好了，扶手还松着")
    assert list_tasks(world.worker) == ["voice.later_words"]

    evaluations.reopen_closed_matter(voice=number, text=GAS, by=world.worker, now=timezone.now())
    assert list_tasks(world.worker)[0] == "voice.danger"


@pytest.mark.parametrize(
    ("address", "form"),
    [
        ("/desk/attend/{}/", {"step": "lower"}),
        ("/desk/voice/{}/", {"do": "answer", "text": "请找物业", "key": "k" * 32}),
    ],
)
def test_words_added_while_the_page_was_open_are_not_swept_away(
    world: World, worker: Client, address: str, form: dict[str, str]
) -> None:
    """A form posts as `seen` how many later additions its page showed, and is refused if there are more by now."""
    number = record_voice(world, LAMP)
    page = worker.get(f"/desk/voice/{number}/?do=answer").text
    before_side_panel, _marker, _side_panel = page.partition("split__side")
    assert 'name="seen" value="0"' in before_side_panel

    add_words(number, BEAM)
    response = worker.post(address.format(number), {**form, "seen": "0"}, follow=True)
    assert "刚补充了内容" in response.text
    assert list_tasks(world.worker) == ["voice.danger"]


def test_danger_that_joins_an_ordinary_matter_keeps_its_task(world: World) -> None:
    matter_number = record_voice(world, LAMP)
    accept_voice(world, matter_number)
    gas_number = record_voice(world, GAS)

    linking.link_voice_to_matter(voice=gas_number, matter=matter_number, by=world.worker, now=timezone.now())

    assert list_tasks(world.worker) == ["voice.danger", "voice.dispatch_urgent"]


def test_a_resident_who_disagrees_after_acceptance_reads_no_staff_words(world: World) -> None:
    resident = Client()
    number, _page = say_online(world, resident, LAMP)
    wording = {"title": "路灯不亮", "description": "北门路灯不亮", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=timezone.now(), **wording)

    page = resident.post(f"/slip/{number}/disagree/", follow=True).text

    assert "可以重新受理" not in page
    assert "这件事已进入下一步办理，不能重新选择。如有其他情况，请补充说明。" in page


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("withdrawn", "该反映已撤回。"),
        ("mistake", "该反映因录入有误已撤销。"),
        ("words erased", "这条反映已不能重新办理。如有疑问，请联系社区。"),
    ],
)
def test_a_resident_who_disagrees_on_a_stale_receipt_reads_no_staff_words(
    world: World, change: str, expected: str
) -> None:
    resident = Client()
    number, _page = say_online(world, resident, LAMP)
    intake.answer_voice_directly(number=number, text="请找物业", by=world.worker, now=timezone.now())
    if change == "words erased":
        erase_sealed_text(Voice.objects.get().words, now=timezone.now())
    else:
        Voice.objects.update(state=change)

    page = resident.post(f"/slip/{number}/disagree/", follow=True).text

    assert "可以重新受理" not in page
    assert expected in page


@pytest.mark.parametrize("is_referred", [False, True])
def test_one_press_sends_an_answer_back(world: World, *, is_referred: bool) -> None:
    resident = Client()
    number, _page = say_online(world, resident, LAMP)
    if is_referred:
        intake.refer_voice_elsewhere(number=number, where="法院", by=world.worker, now=timezone.now())
    else:
        intake.answer_voice_directly(number=number, text="请找物业", by=world.worker, now=timezone.now())
    address = f"/slip/{number}/disagree/"
    assert address in resident.get(f"/slip/{number}/").text

    strangers_response = Client().post(address)
    assert strangers_response.status_code == 404

    resident.post(address)
    resident.post(address)
    assert list_tasks(world.worker) == ["voice.waiting"]
    assert Voice.objects.get().thread.entries.filter(verb="back_to_waiting").count() == 1


def test_erasure_removes_the_kind_of_danger_and_its_task(world: World) -> None:
    record_voice(world, "隔壁男的在打老婆")
    erase_voice(Voice.objects.get(), by=SYSTEM, now=timezone.now())

    assert Voice.objects.get().danger == ""
    assert "voice.danger" not in list_tasks(world.worker)
