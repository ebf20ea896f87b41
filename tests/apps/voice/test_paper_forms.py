"""Paper forms with a code of their own: printed, photographed or typed back, once each."""

from __future__ import annotations

import io
import json
from datetime import timedelta

import pytest
import segno
from django.core.files.uploadedfile import SimpleUploadedFile
from django.http import Http404
from django.test import Client
from django.utils import timezone
from PIL import Image

from mulin.apps.voice.actions import intake, matters, paper_forms, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.models import Commitment, Evaluation, Matter, Sheet, Voice
from mulin.core.dates import to_local_date
from mulin.core.records import checks, qr_reading
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg


def create_forms(world: World, form: str = Sheet.Form.SAY, copies: int = 1, voice: Voice | None = None) -> list[Sheet]:
    return paper_forms.create_coded_paper_forms(
        form=form, place=world.gh, copies=copies, voice=voice, by=world.worker, now=NOON
    )


def create_delivered_matter(world: World) -> str:
    """A voice recorded by the worker whose matter waits to be judged."""
    now = timezone.now()
    slip = intake.record_voice(
        by=world.worker,
        now=now,
        words="楼道灯不亮。",
        channel="counter",
        place=world.door,
        speaker=Speaker(person=world.wang),
    )
    number = slip.voice.thread.number
    wording = {"title": "楼道灯", "description": "三楼不亮", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=now, **wording)
    unit_actions.make_commitment(
        number=number, what="换灯", due=to_local_date(now) + timedelta(days=2), by=world.unit, now=now
    )
    unit_actions.deliver_commitment(
        number=number,
        commitment=Commitment.objects.get().uuid,
        text="换了",
        photos=[Photo(build_jpeg())],
        by=world.unit,
        now=now,
    )
    return number


def photograph_qr_code(link: str, *, turned: float = 7, scale: int = 6) -> bytes:
    """A form's corner as a phone sees it."""
    code = io.BytesIO()
    segno.make(link).save(code, kind="png", scale=scale)
    sheet = Image.new("RGB", (1240, 900), "white")
    sheet.paste(Image.open(code).convert("RGB"), (900, 60))
    turned_sheet = sheet.rotate(turned, expand=True, fillcolor="white", resample=Image.Resampling.BICUBIC)
    buffer = io.BytesIO()
    turned_sheet.save(buffer, "JPEG")
    return buffer.getvalue()


def build_form_fields(sheet: Sheet, **more: str) -> dict[str, str]:
    fields = {"community": "BG/GH/", "heard_on": "2026-03-02", "door": "", "name": "", "words": "石阶松了"}
    return {**fields, "words_public": "no", "phone": "", "key": sheet.code, **more}


def test_each_sheet_has_its_own_code_and_is_typed_once(world: World) -> None:
    sheets = create_forms(world, copies=3)

    assert len({sheet.code for sheet in sheets}) == 3

    client = signed_in("gh-worker", "worker", world.gh)
    sheet = sheets[0]
    lookup_response = client.post("/desk/paper/", {"code": sheet.code.lower().replace("-", " ")})
    assert lookup_response.headers["Location"] == f"/desk/paper/{sheet.code}/"

    response = client.post(
        f"/desk/paper/{sheet.code}/", build_form_fields(sheet, words_public="yes", phone="00000001009")
    )
    assert response.headers["Location"] == "/desk/paper/"

    voice = Voice.objects.get()
    assert (voice.channel, voice.words.text, voice.words_public) == ("paper", "石阶松了", True)
    assert voice.speaker_phone == "00000001009"

    second_response = client.post(f"/desk/paper/{sheet.code}/", build_form_fields(sheet, key="another"))
    assert second_response.status_code == 422
    assert voice.thread.number in second_response.content.decode()
    assert Voice.objects.count() == 1

    print_runs_page = client.get("/desk/paper/").content.decode()
    assert voice.thread.number in print_runs_page


def test_a_photo_of_the_form_leads_to_it(world: World) -> None:
    (sheet,) = create_forms(world)
    link = f"https://street.example/p/{sheet.code}/"

    assert qr_reading.read_qr_codes(photograph_qr_code(link)) == [link]

    client = signed_in("gh-worker", "worker", world.gh)
    for turned in (0, 7, 180):
        file = SimpleUploadedFile("x.jpg", photograph_qr_code(link, turned=turned))
        response = client.post("/desk/paper/", {"code": "", "photo": file})
        assert response.headers["Location"] == f"/desk/paper/{sheet.code}/"


@pytest.mark.parametrize(
    ("code", "file", "message"),
    [
        ("", None, "请输入表格编号"),
        ("ABCD-0000", None, "未找到该表格"),
        ("ML-1", None, "未找到该表格"),
        ("", build_jpeg(), "未识别到二维码"),
        ("", b"<svg onload=alert(1)>", "仅支持照片"),
    ],
)
def test_unknown_code_or_unreadable_photo_is_refused_with_a_message(
    world: World, code: str, file: bytes | None, message: str
) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    fields: dict[str, object] = {"code": code}
    if file:
        fields["photo"] = SimpleUploadedFile("x", file)

    response = client.post("/desk/paper/", fields)

    assert response.status_code == 422
    assert message in response.content.decode()


def test_sheets_of_another_community_stay_closed(world: World) -> None:
    (sheet,) = create_forms(world)
    stranger = signed_in("yx-worker", "worker", world.yx)

    lookup_response = stranger.post("/desk/paper/", {"code": sheet.code})
    assert lookup_response.status_code == 422
    assert stranger.get(f"/desk/paper/{sheet.code}/").status_code == 404

    with pytest.raises(Http404):
        paper_forms.process_paper_form_once(code=sheet.code, act=lambda _sheet: "", by=world.stranger, now=NOON)

    with pytest.raises(Http404):
        paper_forms.create_coded_paper_forms(form="say", place=world.gh, copies=1, by=world.stranger, now=NOON)

    with pytest.raises(Refusal):
        create_forms(world, copies=101)


def test_scanned_code_leads_to_the_page_for_that_visitor(world: World) -> None:
    (voice_form,) = create_forms(world)
    (evaluation_form,) = create_forms(world, Sheet.Form.JUDGE)
    passer_by = Client()

    assert passer_by.get(f"/p/{voice_form.code}/").headers["Location"] == "/say/"
    assert passer_by.get(f"/p/{evaluation_form.code}/").headers["Location"] == "/slip/"
    assert passer_by.get("/p/ABCD-0000/").status_code == 404

    worker = signed_in("gh-worker", "worker", world.gh)
    assert worker.get(f"/p/{voice_form.code}/").headers["Location"] == f"/desk/paper/{voice_form.code}/"


def test_recorder_cannot_type_in_a_paper_judgement_and_the_form_stays_open_for_a_colleague(world: World) -> None:
    number = create_delivered_matter(world)
    (sheet,) = create_forms(world, Sheet.Form.JUDGE, voice=Voice.objects.get())
    fields = {"number": number, "solved": "no", "heard": "yes", "satisfied": "2", "comment": "还是不亮", "key": "a"}
    recorder = signed_in("gh-worker", "worker", world.gh)

    assert number in recorder.get(f"/desk/paper/{sheet.code}/").content.decode()

    refused_response = recorder.post(f"/desk/paper/{sheet.code}/", fields)
    assert refused_response.status_code == 422
    assert "还是不亮" in refused_response.content.decode()  # nothing typed is lost

    sheet.refresh_from_db()
    assert sheet.typed_at is None

    caller = signed_in("callback", "callback", world.street)
    assert caller.get(f"/desk/paper/{sheet.code}/").status_code == 404  # the caller does not type in paper forms

    # The form is still unused. `act` is the action that records a form's content; it returns the register number,
    # which is stored on the sheet. This stand-in records nothing.
    paper_forms.process_paper_form_once(
        code=sheet.code,
        by=world.colleague,
        now=timezone.now(),
        act=lambda locked_sheet: locked_sheet.voice.thread.number,
    )
    sheet.refresh_from_db()
    assert sheet.number == number


def test_evaluation_from_paper_is_marked_as_such_and_reopens_the_matter(world: World) -> None:
    number = create_delivered_matter(world)
    Voice.objects.update(recorded_by="login:somebody-else")
    (sheet,) = create_forms(world, Sheet.Form.JUDGE)
    fields = {"number": number, "solved": "no", "heard": "yes", "satisfied": "2", "comment": "", "key": "a"}
    client = signed_in("gh-worker", "worker", world.gh)

    wrong_number_response = client.post(f"/desk/paper/{sheet.code}/", {**fields, "number": "GH-1"})
    assert wrong_number_response.status_code == 422

    response = client.post(f"/desk/paper/{sheet.code}/", fields)
    assert response.status_code == 302, response.content.decode()
    assert Evaluation.objects.get().how == "paper"
    assert Matter.objects.get().round == 2

    entry = Entry.objects.get(verb="judged")
    assert entry.on_behalf_of == str(world.wang.uuid)
    assert list(checks.run_integrity_checks()) == []


def test_speaker_adds_confirms_and_withdraws_at_the_counter(world: World) -> None:
    slip = intake.record_voice(
        by=world.worker,
        now=timezone.now(),
        words="楼道灯不亮。",
        channel="phone",
        place=world.door,
        speaker=Speaker(person=world.wang),
    )
    number = slip.voice.thread.number
    client = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/hers/{number}/"

    # The worker who wrote the words down cannot confirm them; a colleague can.
    refused_response = client.post(url, {"what": "confirm", "text": "", "key": "1"})
    assert refused_response.status_code == 422
    intake.confirm_transcribed_voice_text(number=number, by=world.colleague, now=timezone.now())

    empty_addition_response = client.post(url, {"what": "more", "text": "", "key": "2"})
    assert empty_addition_response.status_code == 422

    # "more" adds to the words, which the register calls "corrected". "show" and "hide" give and withdraw the consent
    # to publish them.
    for action, text in (("more", "是三楼"), ("show", ""), ("hide", ""), ("withdraw", "")):
        response = client.post(url, {"what": action, "text": text, "key": action})
        assert response.status_code == 302, action

    verbs = ["confirmed", "corrected", "consented", "consent_withdrawn", "withdrawn"]
    entries = [entry for entry in Entry.objects.order_by("seq") if entry.verb in verbs]
    assert [entry.verb for entry in entries] == verbs
    # Each entry names both the speaker for whom it was made and the worker who made it.
    assert {entry.on_behalf_of for entry in entries} == {str(world.wang.uuid)}
    assert all(entry.actor.startswith("login:") for entry in entries)

    # The entry does not hold the added words, but a reference to them with a keyed hash ("mac").
    correction_entry = entries[verbs.index("corrected")]
    assert json.loads(correction_entry.payload)["words"]["mac"]

    # "again" reopens a closed matter whose problem is back. This voice is withdrawn, and never became a matter.
    recurrence_response = client.post(url, {"what": "again", "text": "又坏了", "key": "z"})
    assert recurrence_response.status_code == 422


def test_speaker_confirms_the_words_once_by_slip(world: World) -> None:
    slip = intake.record_voice(by=world.worker, now=NOON, words="灯坏了", channel="counter", place=world.door, key="k")
    number = slip.voice.thread.number
    client = Client()
    client.post("/slip/", {"number": number, "secret": slip.secret})

    assert "记录无误，我确认" in client.get(f"/slip/{number}/").content.decode()

    client.post(f"/slip/{number}/confirm/")
    client.post(f"/slip/{number}/confirm/")
    assert Entry.objects.filter(verb="confirmed").count() == 1
    assert "记录无误，我确认" not in client.get(f"/slip/{number}/").content.decode()


def test_a_unit_speaks_up_and_follows_what_becomes_of_it(world: World) -> None:
    client = signed_in("unit-gh-property", None, world.gh)
    response = client.post("/unit/say/", {"text": "消防通道常被车堵。", "key": "u"})

    assert response.status_code == 302

    client.post("/unit/say/", {"text": "消防通道常被车堵。", "key": "u"})
    voice = Voice.objects.get()
    assert voice.speaker_group == world.property

    number = voice.thread.number
    assert number in client.get("/unit/say/").content.decode()
    assert client.get(f"/slip/{number}/").status_code == 200
    assert signed_in("unit-water", None, world.street).get(f"/slip/{number}/").status_code == 404

    empty_response = client.post("/unit/say/", {"text": "", "key": "v"})
    assert empty_response.status_code == 422


def test_units_name_typed_at_the_counter_is_recorded_as_the_unit(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    fields = {"community": "BG/GH/", "heard_on": "2026-03-02", "channel": "phone", "door": "", "person": "", "key": "n"}
    client.post("/desk/say/", {**fields, "name": world.property.name, "words": "要装充电桩"})
    voice = Voice.objects.get()

    assert voice.speaker_group == world.property
    assert voice.speaker is None
    assert voice.speaker_name == ""
