"""Why it is not solved, what was added later and photos reach the unit; what was promised to be private stays so.

`record_sample_voice` records a resident's report (a voice) from the door 3 幢 201 (`world.door`) in 桂花新村社区
(`world.gh`). Its speaker is 王桂芳 unless another is given. `world.stranger` is a worker of the other community,
银杏里社区 (`world.yx`).
"""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.http import HttpResponse
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import attention, evaluations, intake, location, matters, unit_actions
from mulin.apps.voice.actions.location import ProblemLocation
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Commitment, Correction, Evaluation, Matter, Voice
from mulin.apps.voice.rules.attachment_roles import RESIDENT_PHOTO_ROLES
from mulin.core.dates import to_local_date
from mulin.core.records import checks
from mulin.core.records.models import Attachment, Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import (
    build_slip_holder,
    open_sample_matter,
    promise_and_deliver,
    record_sample_voice,
)
from tests.browsers import signed_in
from tests.world import World, build_jpeg, later

pytestmark = pytest.mark.django_db
DOOR = re.compile(r"[幢/\-\s]\s*201\b")  # 3 幢 201, 3-201, /3/201/; not the figures of a hash
REASON = "雨天还是漏，只修了一半"
MORE = "二楼也开始漏了"
AGAIN = "又漏了，比上次还多"


def build_photos(count: int) -> list[Photo]:
    return [Photo(build_jpeg(colour)) for colour in ("olive", "navy", "teal", "red")[:count]]


def record_evaluation(world: World, number: str, **more: object) -> Matter:
    voice = Voice.objects.get(thread__number=number)
    slip_holder = build_slip_holder(intake.Receipt(voice, secret=""))
    answers = {"heard": True, "solved": False, "satisfied": 2, "how": "slip", "comment": REASON, **more}
    return evaluations.record_evaluation(voice=number, by=slip_holder, now=later(hours=5), **answers)  # type: ignore[arg-type]


def read_unit_page(world: World, number: str) -> str:
    response: HttpResponse = signed_in("unit-gh-property", None, world.gh).get(f"/unit/matter/{number}/")
    assert response.status_code == 200
    return response.content.decode()


def open_client_with_slip(number: str) -> Client:
    client = Client()
    session = client.session
    session["slips"] = [number]
    session.save()
    return client


def test_speakers_reason_comes_first_on_the_units_page_and_is_answered(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    promise_and_deliver(world, number)
    intake.add_voice_supplement(
        number=number, words=MORE, for_unit=True, by=world.worker, now=later(hours=4), photos=build_photos(1), key="m"
    )

    # "Not solved" reopens the matter one level higher, with the community. The unit must still get to read the reason.
    matter = record_evaluation(world, number, for_unit=True, photos=build_photos(2))
    assert matter.level == 1

    page = read_unit_page(world, number)
    assert page.index(REASON) < page.index(MORE) < page.index("基本信息")
    assert "王桂芳" not in page
    assert "3 幢 201" not in page

    # The two photos of her rating wait for a worker. Then all three are open to this unit and to no outsider.
    assert page.count('src="/say/photo/') == 1
    uuids = [str(photo.uuid) for photo in Attachment.objects.all()]
    attention.send_held_photos(number=number, uuids=uuids, by=world.worker, now=later(hours=6))

    page = read_unit_page(world, number)
    unit = signed_in("unit-gh-property", None, world.gh)
    photo_urls = re.findall(r'src="(/say/photo/[^"]+)"', page)
    assert len(photo_urls) == 3
    assert {unit.get(url).status_code for url in photo_urls} == {200}
    for outsider in (Client(), signed_in("unit-water", None, world.street), signed_in("yx-worker", "worker", world.yx)):
        assert {outsider.get(url).status_code for url in photo_urls} == {404}

    # The speaker reads the reply, but only with the slip.
    response = unit.post(f"/unit/matter/{number}/reply/", {"text": "明天再来修另一半", "key": "r"})
    assert response.status_code == 302

    assert Client().get(f"/slip/{number}/").status_code == 404

    speaker_client = open_client_with_slip(number)
    slip_page = speaker_client.get(f"/slip/{number}/").content.decode()
    assert slip_page.index("明天再来修另一半") < slip_page.index(REASON)
    assert {speaker_client.get(url).status_code for url in photo_urls} == {200}
    assert list(checks.run_integrity_checks()) == []


def test_what_was_written_before_stays_private(world: World) -> None:
    """The unit reads a text only if it is marked `for_unit`, and an earlier version marked none."""
    number = record_sample_voice(world, where="三幢二楼").voice.thread.number
    open_sample_matter(world, number)
    promise_and_deliver(world, number)
    intake.add_voice_supplement(number=number, words=MORE, by=world.worker, now=later(hours=4))
    record_evaluation(world, number)

    supplements = Correction.objects.all()  # the model of what a speaker adds to a voice later
    assert set(supplements.values_list("for_unit", flat=True)) == {False}

    page = read_unit_page(world, number)
    for words in (REASON, MORE, "三幢二楼"):
        assert words not in page

    staff_page = signed_in("gh-worker", "worker", world.gh).get(f"/desk/matter/{number}/").content.decode()
    for words in (REASON, MORE, "三幢二楼"):
        assert words in staff_page


def test_erasing_a_voice_removes_its_photos_and_location(world: World) -> None:
    slip = record_sample_voice(world, photos=build_photos(3), where=ProblemLocation("三幢二楼", for_unit=True))
    number = slip.voice.thread.number
    open_sample_matter(world, number)

    assert "三幢二楼" in read_unit_page(world, number)
    assert Attachment.objects.filter(role__in=RESIDENT_PHOTO_ROLES).count() == 3

    intake.withdraw_voice(number=number, by=build_slip_holder(slip), now=later(hours=2), forget=True)
    assert not Attachment.objects.filter(role__in=RESIDENT_PHOTO_ROLES).exists()
    assert "三幢二楼" not in read_unit_page(world, number)
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize(("forget", "expected"), [(False, REASON), (True, "")])
def test_erasing_a_voice_erases_its_evaluation_comment(world: World, *, forget: bool, expected: str) -> None:
    slip = record_sample_voice(world)
    number = slip.voice.thread.number
    open_sample_matter(world, number)
    promise_and_deliver(world, number)
    record_evaluation(world, number)

    intake.withdraw_voice(number=number, by=build_slip_holder(slip), now=later(hours=6), forget=forget)

    assert Evaluation.objects.get().comment.text == expected
    assert list(checks.run_integrity_checks()) == []


def test_recurrence_text_is_read_by_the_unit_and_erased_with_the_voice(world: World) -> None:
    slip = record_sample_voice(world)
    number = slip.voice.thread.number
    open_sample_matter(world, number)
    promise_and_deliver(world, number)
    record_evaluation(world, number, solved=True, comment="")
    evaluations.reopen_closed_matter(
        voice=number, text=AGAIN, for_unit=True, by=build_slip_holder(slip), now=later(days=3)
    )

    page = read_unit_page(world, number)
    assert page.index(AGAIN) < page.index("基本信息")

    intake.withdraw_voice(number=number, by=build_slip_holder(slip), now=later(days=4), forget=True)
    assert AGAIN not in read_unit_page(world, number)
    assert list(checks.run_integrity_checks()) == []


def test_a_fourth_photo_is_refused_and_nothing_is_recorded(world: World) -> None:
    with pytest.raises(Refusal, match="最多上传 3 张"):
        record_sample_voice(world, photos=build_photos(4))
    assert not Voice.objects.exists()


def test_no_public_text_names_the_door_of_whoever_spoke(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    for wording in (
        {"title": "3幢201漏水"},
        {"description": "3-201 的水管"},
        {"description": "3号楼的201"},
        {"description": "三幢二楼201室"},
        {"description": "3幢，201室"},
        {"where": "3 幢 201 室"},
    ):
        with pytest.raises(Refusal, match="不能包含反映人的门牌"):
            open_sample_matter(world, number, **wording)

    open_sample_matter(world, number, title="3 幢 202 门口漏水", where="3 幢二楼")
    with pytest.raises(Refusal, match="不能包含反映人的门牌"):
        unit_actions.report_matter_progress(number=number, text="3幢201修好了", by=world.worker, now=later(hours=2))

    unit_actions.report_matter_progress(number=number, text="3幢201修好了", by=world.unit, now=later(hours=2))
    assert "3幢某户修好了" in Client().get(f"/t/{number}/").text

    unit_actions.report_matter_progress(
        number=number, text="3 幢修好了，2026-3-201 号单", by=world.unit, now=later(hours=2)
    )

    assert "3 幢二楼" in Client().get(f"/t/{number}/").content.decode()


def test_another_community_takes_a_voice_over_with_its_number_and_clock(world: World) -> None:
    slip = record_sample_voice(
        world,
        "银杏里菜场门口积水",
        speaker=intake.Speaker(name="小满"),
        where=ProblemLocation("3幢门口", for_unit=True),
    )
    number = slip.voice.thread.number
    due = slip.voice.due_at
    with pytest.raises(Refusal, match="其他社区"):
        location.transfer_voice_to_community(
            number=number, community=world.gh, text="", by=world.worker, now=later(hours=1)
        )

    worker = signed_in("gh-worker", "worker", world.gh)
    response = worker.post(f"/desk/voice/{number}/elsewhere/", {"community": world.yx.pk, "text": "是银杏里的菜场"})

    assert response.status_code == 302

    voice = Voice.objects.select_related("thread").get(thread__number=number)
    assert (voice.place, voice.due_at, voice.thread.place_path) == (world.yx, due, "BG/YX/")
    # The voice's place is no longer the door that it came from, so that door is kept as text.
    assert (voice.address, voice.spot) == ("桂花新村社区 3 幢 201", None), "3幢 of another community is another house"
    assert worker.get(f"/desk/voice/{number}/").status_code == 404
    assert signed_in("yx-worker", "worker", world.yx).get(f"/desk/voice/{number}/").status_code == 200

    speaker_client = open_client_with_slip(number)
    assert "已转交银杏里社区继续办理" in speaker_client.get(f"/slip/{number}/").content.decode()

    with pytest.raises(Refusal, match="不能包含反映人的门牌"):
        open_sample_matter(world, number, title="3幢201 说菜场积水", by=world.stranger, ask=None)

    matters.open_matter(
        number=number, title="菜场门口积水", description="路面低", category="shared", klass="ordinary",
        by=world.stranger, now=later(hours=2),
    )  # fmt: skip
    assert Matter.objects.get().holder.name == "银杏里居委会"
    assert list(checks.run_integrity_checks()) == []


def test_a_worker_writes_down_where_it_is_for_whoever_goes_there(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)

    assert "未填写" in read_unit_page(world, number)

    location.set_voice_location(number=number, text="厨房水槽下面", at_home=True, by=world.worker, now=later(hours=2))
    page = read_unit_page(world, number)
    assert "厨房水槽下面" in page
    assert "3 幢 201" in page, "the speaker agreed"
    assert not DOOR.search(Client().get(f"/t/{number}/").content.decode())
    assert not DOOR.search("".join(Entry.objects.values_list("payload", flat=True)))


def test_speakers_own_door_typed_as_the_place_is_not_marked_as_home(world: World) -> None:
    where = location.parse_problem_location("3-201 门口", home=world.door)
    number = record_sample_voice(world, where=where).voice.thread.number
    open_form_page = signed_in("gh-worker", "worker", world.gh).get(f"/desk/voice/{number}/?do=open").content.decode()

    # A matter's `where` is public, so the form proposes only the building.
    assert 'name="where" value="3 幢"' in open_form_page

    open_sample_matter(world, number)
    page = read_unit_page(world, number)
    assert "3幢2楼 门口" in page
    assert not DOOR.search(page)
    assert "反映人家中" not in page


def test_resident_reports_location_and_photos_by_phone(world: World) -> None:
    """A voice records where its speaker lives, and apart from that where the problem is.

    - `place` is the speaker's door, or else the community. `address` is a typed door that is not known.
    - `where` is the problem's location in the speaker's words, and `spot` is the known place that they name.
    """
    files = [build_jpeg("olive"), build_jpeg("navy"), build_jpeg("teal"), build_jpeg("red")]

    def post_report(photo_count: int, **more: object) -> HttpResponse:
        uploads = [SimpleUploadedFile(f"{index}.jpg", content) for index, content in enumerate(files[:photo_count])]
        fields = {"community": world.gh.pk, "kind": "complaint", "words": "楼道灯不亮", "where": "3幢楼下", **more}
        form_key = f"k{photo_count}{len(more)}"  # differs for each report below
        return Client().post("/say/", {**fields, "photos": uploads, "key": form_key})

    response = post_report(photo_count=4)
    assert response.status_code == 422
    assert "您选了 4 张" in response.content.decode()
    assert "楼道灯不亮" in response.content.decode()

    response = post_report(photo_count=1, at_home="on")
    assert "请填写门牌" in response.content.decode()

    response = post_report(photo_count=3, door="3-201")
    assert response.status_code == 302
    voice = Voice.objects.get()
    assert voice.where == "3幢楼下"
    assert voice.spot == world.door.parent  # building 3
    assert voice.place == world.door
    assert voice.for_unit is True  # the unit may read the location

    # A door that is not known is kept as text. As the problem is at home, that door also goes in front of `where`.
    response = post_report(photo_count=0, door="9-999", at_home="on")
    assert response.status_code == 302
    voice = Voice.objects.latest("pk")
    assert voice.address == "9-999"
    assert voice.where == "9-999 3幢楼下"
    assert voice.place == world.gh


def test_comment_of_an_evaluation_by_slip_reaches_the_unit(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    due = to_local_date(timezone.now()) + timedelta(days=2)
    unit_actions.make_commitment(number=number, what="换灯", due=due, by=world.unit, now=timezone.now())
    promise = Commitment.objects.get()
    unit_actions.deliver_commitment(
        number=number, commitment=promise.uuid, text="好了", photos=build_photos(1), by=world.unit, now=timezone.now()
    )
    speaker_client = open_client_with_slip(number)
    page = speaker_client.get(f"/slip/{number}/").content.decode()

    assert "转给办事的单位时，会去掉话里的姓名、门牌和电话" in page

    answers = {"solved": "no", "heard": "yes", "satisfied": "2", "comment": REASON, "key": "j"}
    response = speaker_client.post(f"/slip/{number}/judge/", answers)

    assert response.status_code == 302
    assert Evaluation.objects.get().for_unit
    assert REASON in read_unit_page(world, number)


@pytest.mark.parametrize(
    ("reported", "expected"), [("3幢楼下", ["3幢楼下"]), ("3幢", ["3幢"]), ("13幢楼下", ["3幢", "13幢楼下"])]
)
def test_the_head_of_the_units_page_names_a_place_once(world: World, reported: str, expected: list[str]) -> None:
    where = ProblemLocation(reported, None, for_unit=True)
    fields = {"words": "路灯不亮", "channel": "counter", "place": world.gh, "speaker": intake.Speaker()}
    number = intake.record_voice(by=world.worker, now=later(), where=where, **fields).voice.thread.number
    open_sample_matter(world, number)
    Matter.objects.update(where="3幢")

    assert re.findall(r"<p>(\d+幢[^<\s]*)\s*</p>", read_unit_page(world, number)) == expected
