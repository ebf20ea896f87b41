"""The main job through the pages: the counter's line, the slip on paper, the unit's promise, the judgement."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.core.access.models import Look
from mulin.core.dates import to_local_date
from mulin.core.people.models import Person
from mulin.core.records import checks
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, build_jpeg


def format_day_from_today(days: int) -> str:
    return (to_local_date(timezone.now()) + timedelta(days=days)).isoformat()


def build_intake_fields(world: World, **more: str) -> dict[str, str]:
    return {
        "community": world.gh.path,
        "heard_on": format_day_from_today(0),
        "channel": "counter",
        "door": "3-201",
        "name": "王桂芳",
        "words": "楼道灯不亮",
        "key": "k1",
        **more,
    }


def test_voice_goes_from_the_counter_to_an_evaluated_result(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    assert worker.post("/desk/say/", build_intake_fields(world)).status_code == 302
    voice = Voice.objects.select_related("thread").get()
    assert voice.speaker == world.wang
    number = voice.thread.number

    print_response = worker.post("/desk/slips/", {"number": number, "key": "print-1", "as": "page"})
    secret = re.search(r"number--secret\">([0-9A-Z]{4}-[0-9A-Z]{4})<", print_response.content.decode())
    assert secret is not None
    reprint_response = worker.post("/desk/slips/", {"number": number, "key": "print-1", "as": "page"})
    assert secret.group(1) in reprint_response.content.decode()
    pdf = worker.post("/desk/slips/", {"number": number, "key": "print-1", "as": "pdf"})
    assert pdf.content.startswith(b"%PDF")

    open_response = worker.post(
        f"/desk/voice/{number}/open/",
        {
            "title": "3 幢楼道灯不亮",
            "description": "二楼的灯坏了",
            "category": "shared",
            "klass": "ordinary",
            "ask": str(world.property.uuid),
            "message": "麻烦看看",
            "key": "k2",
        },
    )
    assert open_response.status_code == 302, open_response.content.decode()
    assert Matter.objects.get().holder == world.property

    unit = signed_in("unit-gh-property", None, world.gh)
    assert number in unit.get("/unit/").content.decode()
    page = unit.get(f"/unit/matter/{number}/").content.decode()
    assert "王桂芳" not in page
    assert "楼道灯不亮" in page

    assert unit.post(f"/unit/matter/{number}/accept/").status_code == 302
    promise = {"text": "换一盏灯", "due": format_day_from_today(2), "key": "k3"}
    assert unit.post(f"/unit/matter/{number}/promise/", promise).status_code == 302

    commitment = Commitment.objects.get()
    delivery = {
        "commitment": str(commitment.uuid),
        "text": "换好了",
        "key": "k4",
        "photos": SimpleUploadedFile("after.jpg", build_jpeg(), "image/jpeg"),
    }
    assert unit.post(f"/unit/matter/{number}/deliver/", delivery).status_code == 302

    resident = Client()
    public_page = resident.get(f"/t/{number}/").content.decode()
    assert "楼道灯不亮" in public_page
    assert "王桂芳" not in public_page
    picture = re.search(r"/photo/[0-9a-f-]{36}/", public_page)
    assert picture is not None
    assert resident.get(picture.group()).headers["Content-Type"] == "image/jpeg"

    assert resident.get(f"/slip/{number}/").status_code == 404
    wrong_secret_response = resident.post("/slip/", {"number": number, "secret": "AAAA-AAAA"})
    assert wrong_secret_response.status_code == 422
    assert resident.post("/slip/", {"number": number.lower(), "secret": secret.group(1).lower()}).status_code == 302
    assert "请您评价" in resident.get(f"/slip/{number}/").content.decode()

    evaluation_response = resident.post(
        f"/slip/{number}/judge/",
        {"solved": "no", "heard": "yes", "satisfied": "2", "comment": "够不着开关", "key": "k5"},
    )
    assert evaluation_response.status_code == 302
    matter = Matter.objects.get()
    assert (matter.level, matter.holder) == (1, world.committee)
    assert "未解决，重新办理" in resident.get(f"/t/{number}/").content.decode()
    assert list(checks.run_integrity_checks()) == []


def test_a_slip_by_phone_without_an_account(world: World) -> None:
    resident = Client()
    form = {"community": str(world.gh.pk), "door": "3-201", "words": "水压小", "kind": "complaint", "key": "k"}
    response = resident.post("/say/", form)

    assert response.status_code == 302
    assert resident.post("/say/", form).headers["Location"] == response.headers["Location"]
    assert Voice.objects.count() == 1

    page = resident.get(response.headers["Location"]).content.decode()
    assert re.search(r"[0-9A-Z]{4}-[0-9A-Z]{4}<", page)
    assert resident.get(response.headers["Location"] + "slip.pdf").content.startswith(b"%PDF")
    assert Client().get(response.headers["Location"]).status_code == 404


def test_what_was_typed_is_kept_when_something_is_wrong(world: World) -> None:
    resident = Client()
    response = resident.post("/say/", {"words": "很长的一段话，不能丢", "kind": "complaint", "key": "k"})

    assert response.status_code == 422
    assert "很长的一段话，不能丢" in response.content.decode()


def test_same_name_people_are_told_apart_by_door(world: World) -> None:
    namesake = Person.objects.create(
        name="王桂芳", name_key="王桂芳", place=world.li.place, place_path=world.li.place_path, added_at=timezone.now()
    )
    worker = signed_in("gh-worker", "worker", world.gh)
    ambiguous_response = worker.post("/desk/say/", build_intake_fields(world, door=""))

    assert ambiguous_response.status_code == 422

    text = ambiguous_response.content.decode()
    assert "3 幢 201" in text
    assert "3 幢 202" in text
    assert Voice.objects.count() == 0
    assert worker.post("/desk/say/", build_intake_fields(world, door="", person=str(namesake.uuid))).status_code == 302
    assert Voice.objects.get().speaker == namesake


def test_forty_slips_an_interruption_and_one_print_run(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    stack_url = worker.post("/desk/stack/").headers["Location"]
    yesterday = format_day_from_today(-1)
    for index in range(40):
        fields = build_intake_fields(
            world, name="", words=f"第 {index} 张纸条", key=f"s{index}", channel="paper", heard_on=yesterday
        )
        assert worker.post(stack_url, fields).status_code == 302
        if index == 20:
            worker = signed_in("gh-worker", "worker", world.gh)
            assert stack_url in worker.get("/desk/say/").content.decode()
            page = worker.get(stack_url).content.decode()
            assert f'value="{yesterday}"' in page
            assert 'value="paper" selected' in page

    stack_id = stack_url.strip("/").split("/")[-1]
    assert f'data-draft-done="line-{stack_id}"' in worker.get(stack_url).content.decode()

    pdf = worker.post("/desk/slips/", {"stack": stack_id, "key": "run", "as": "pdf"})
    assert pdf.content.startswith(b"%PDF")
    assert Voice.objects.filter(slip_printed_at__isnull=True).count() == 0

    voice = Voice.objects.first()
    assert voice is not None
    assert to_local_date(voice.heard_at).isoformat() == yesterday
    assert voice.due_at == voice.recorded_at + timedelta(hours=24)


@pytest.mark.parametrize(
    "path", ["/desk/", "/desk/say/", "/desk/voices/", "/desk/matters/", "/desk/calls/", "/office/", "/unit/"]
)
def test_anonymous_visitors_are_sent_to_the_sign_in_page(world: World, path: str) -> None:
    assert Client().get(path).headers["Location"].startswith("/in/")


def test_stale_edit_is_refused_and_can_be_sent_again(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    worker.post("/desk/say/", build_intake_fields(world))
    number = Voice.objects.get().thread.number
    worker.post(
        f"/desk/voice/{number}/open/",
        {"title": "灯", "description": "坏了", "category": "shared", "klass": "ordinary", "key": "o"},
    )
    version = str(Matter.objects.get().version)
    edit = {"title": "楼道灯", "description": "二楼坏了", "based_on": version}

    assert worker.post(f"/desk/matter/{number}/edit/", edit).status_code == 302

    stale_response = worker.post(f"/desk/matter/{number}/edit/", {**edit, "description": "我写的另一段"})
    assert stale_response.status_code == 422
    assert "我写的另一段" in stale_response.content.decode()
    assert Matter.objects.get().description == "二楼坏了"

    current_version = stale_response.context["form"]["based_on"].value()
    retry_response = worker.post(
        f"/desk/matter/{number}/edit/", {**edit, "description": "我写的另一段", "based_on": current_version}
    )
    assert (retry_response.status_code, Matter.objects.get().description) == (302, "我写的另一段")


def test_pages_cost_the_same_for_any_number_of_rows(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    for index in range(25):
        worker.post("/desk/say/", build_intake_fields(world, words=f"话 {index}", key=f"n{index}"))

    numbers = [voice.thread.number for voice in Voice.objects.select_related("thread")]
    for number in numbers[:22]:
        form = {"title": "灯", "description": "坏了", "category": "shared", "klass": "ordinary", "key": number}
        worker.post(f"/desk/voice/{number}/open/", form)

    for client, path in [
        (Client(), "/"),
        (Client(), "/matters/"),
        (Client(), f"/t/{numbers[0]}/"),
        (Client(), "/register/"),
        (worker, "/desk/"),
        (worker, "/desk/say/"),
        (worker, "/desk/voices/"),
        (worker, "/desk/matters/"),
        (worker, f"/desk/matter/{numbers[0]}/"),
        (worker, f"/desk/voice/{numbers[24]}/"),
    ]:
        client.get(path)
        with no_query_per_row():
            assert client.get(path).status_code == 200


def test_viewing_a_phone_number_is_logged(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    worker.post("/desk/say/", build_intake_fields(world))
    number = Voice.objects.get().thread.number

    assert world.wang.phone not in worker.get(f"/desk/voice/{number}/").content.decode()
    assert worker.get(f"/desk/phone/{number}/").status_code == 405
    assert signed_in("callback", "callback", world.street).post(f"/desk/phone/{number}/").status_code == 404  # it waits

    page = signed_in("gh-colleague", "worker", world.gh).post(f"/desk/phone/{number}/")
    assert world.wang.phone in page.content.decode()

    look = Look.objects.get()
    assert (look.subject, look.field, look.purpose, look.viewer) == (
        world.wang.uuid, "phone", number, world.colleague.ref
    )  # fmt: skip
    assert signed_in("yx-worker", "worker", world.yx).post(f"/desk/phone/{number}/").status_code == 404
    assert Look.objects.count() == 1
    assert list(checks.run_integrity_checks()) == []


def test_unit_that_declines_returns_to_its_own_list(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    worker.post("/desk/say/", build_intake_fields(world))
    number = Voice.objects.get().thread.number
    fields = {
        "title": "灯",
        "description": "坏了",
        "category": "shared",
        "klass": "ordinary",
        "ask": world.property.uuid,
    }
    worker.post(f"/desk/voice/{number}/open/", {**fields, "key": "k2"})
    unit = signed_in("unit-gh-property", None, world.gh)
    page = unit.post(f"/unit/matter/{number}/decline/", {"text": "灯杆归供电", "key": "k3"}, follow=True)

    assert page.redirect_chain == [("/unit/", 302)]
    assert "已保存：退单" in page.content.decode()


def test_nobody_is_offered_a_number_that_was_never_left(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    worker.post("/desk/say/", build_intake_fields(world, door="", name=""))
    number = Voice.objects.get().thread.number
    fields = {
        "title": "灯",
        "description": "坏了",
        "category": "shared",
        "klass": "ordinary",
        "ask": world.property.uuid,
    }
    worker.post(f"/desk/voice/{number}/open/", {**fields, "key": "k2"})
    Matter.objects.update(phase="done")
    page = worker.get("/desk/calls/").content.decode()

    assert number in page
    assert "未留电话" in page
    assert f"/desk/phone/{number}/" not in page
