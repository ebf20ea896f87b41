"""The main job through the pages: the counter's line, the slip on paper, the unit's promise, the judgement."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.voice.actions import intake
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


@pytest.mark.main_path("basics")
def test_voice_goes_from_the_counter_to_an_evaluated_result(world: World) -> None:
    # The worker takes it down at the counter.
    worker = signed_in("gh-worker", "worker", world.gh)
    response = worker.post("/desk/say/", build_intake_fields(world))
    assert response.status_code == 302
    voice = Voice.objects.select_related("thread").get()
    assert voice.speaker == world.wang
    number = voice.thread.number

    # The slip keeps its secret when the same print run is sent again.
    print_response = worker.post("/desk/slips/", {"number": number, "key": "print-1", "as": "page"})
    secret_match = re.search(r"number--secret\">([0-9A-Z]{4}-[0-9A-Z]{4})<", print_response.text)
    assert secret_match is not None
    secret = secret_match.group(1)
    reprint_response = worker.post("/desk/slips/", {"number": number, "key": "print-1", "as": "page"})
    assert secret in reprint_response.text
    pdf = worker.post("/desk/slips/", {"number": number, "key": "print-1", "as": "pdf"})
    assert pdf.content.startswith(b"%PDF")

    # The worker opens a matter and asks the property company.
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
    assert open_response.status_code == 302, open_response.text
    assert Matter.objects.get().holder == world.property

    # The company sees the matter but not the speaker; it accepts, promises and delivers.
    unit = signed_in("unit-gh-property", None, world.gh)
    assert number in unit.get("/unit/").text
    page = unit.get(f"/unit/matter/{number}/").text
    assert "王桂芳" not in page
    assert "楼道灯不亮" in page

    response = unit.post(f"/unit/matter/{number}/accept/")
    assert response.status_code == 302

    promise = {"text": "换一盏灯", "due": format_day_from_today(2), "key": "k3"}
    response = unit.post(f"/unit/matter/{number}/promise/", promise)
    assert response.status_code == 302

    commitment = Commitment.objects.get()
    delivery = {
        "commitment": str(commitment.uuid),
        "text": "换好了",
        "key": "k4",
        "photos": SimpleUploadedFile("after.jpg", build_jpeg(), "image/jpeg"),
    }
    response = unit.post(f"/unit/matter/{number}/deliver/", delivery)
    assert response.status_code == 302

    # The public sees the matter and its photo.
    resident = Client()
    public_page = resident.get(f"/t/{number}/").text
    assert "楼道灯不亮" in public_page
    assert "王桂芳" not in public_page
    picture = re.search(r"/photo/[0-9a-f-]{36}/", public_page)
    assert picture is not None
    assert resident.get(picture.group()).headers["Content-Type"] == "image/jpeg"

    # The slip's page opens only with its secret, in either case of letters.
    assert resident.get(f"/slip/{number}/").status_code == 404
    wrong_secret_response = resident.post("/slip/", {"number": number, "secret": "AAAA-AAAA"})
    assert wrong_secret_response.status_code == 422
    right_secret_response = resident.post("/slip/", {"number": number.lower(), "secret": secret.lower()})
    assert right_secret_response.status_code == 302
    assert "请您评价" in resident.get(f"/slip/{number}/").text

    # "Not solved" reopens the matter one level up.
    evaluation_response = resident.post(
        f"/slip/{number}/judge/",
        {"solved": "no", "heard": "yes", "satisfied": "2", "comment": "够不着开关", "key": "k5"},
    )
    assert evaluation_response.status_code == 302
    matter = Matter.objects.get()
    assert (matter.level, matter.holder) == (1, world.committee)
    assert "未解决，重新办理" in resident.get(f"/t/{number}/").text
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.main_path("basics")
def test_reporting_without_an_account_gives_one_slip_that_only_that_browser_opens(world: World) -> None:
    resident = Client()
    form = {"community": str(world.gh.pk), "door": "3-201", "words": "水压小", "kind": "complaint", "key": "k"}
    response = resident.post("/say/", form)
    repeated_response = resident.post("/say/", form)

    assert response.status_code == 302
    slip_url = response.headers["Location"]
    assert repeated_response.headers["Location"] == slip_url
    assert Voice.objects.count() == 1

    page = resident.get(slip_url).text
    assert re.search(r"[0-9A-Z]{4}-[0-9A-Z]{4}<", page)  # the secret
    assert resident.get(slip_url + "slip.pdf").content.startswith(b"%PDF")
    assert Client().get(slip_url).status_code == 404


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

    response = worker.post("/desk/say/", build_intake_fields(world, door="", person=str(namesake.uuid)))
    assert response.status_code == 302
    assert Voice.objects.get().speaker == namesake


def test_a_stack_of_forty_slips_survives_an_interruption_and_is_printed_in_one_run(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    stack_url = worker.post("/desk/stack/").headers["Location"]
    yesterday = format_day_from_today(-1)
    for index in range(40):
        fields = build_intake_fields(
            world, name="", words=f"第 {index} 张纸条", key=f"s{index}", channel="paper", heard_on=yesterday
        )
        response = worker.post(stack_url, fields)
        assert response.status_code == 302

        if index == 20:  # she signs in anew, and finds the stack with its day and channel
            worker = signed_in("gh-worker", "worker", world.gh)
            assert stack_url in worker.get("/desk/say/").content.decode()
            page = worker.get(stack_url).content.decode()
            assert f'value="{yesterday}"' in page
            assert 'value="paper" selected' in page

    # The browser keeps what is typed under the name "line-<stack>". After a save, this attribute tells it to forget it.
    stack_id = stack_url.strip("/").split("/")[-1]
    assert f'data-draft-done="line-{stack_id}"' in worker.get(stack_url).content.decode()

    pdf = worker.post("/desk/slips/", {"stack": stack_id, "key": "run", "as": "pdf"})
    assert pdf.content.startswith(b"%PDF")
    assert Voice.objects.filter(slip_printed_at__isnull=True).count() == 0

    voice = Voice.objects.first()
    assert voice is not None
    assert to_local_date(voice.heard_at).isoformat() == yesterday

    # A worker has 24 hours to respond, counted from when the voice was recorded and not from when it was heard.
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

    response = worker.post(f"/desk/matter/{number}/edit/", edit)
    assert response.status_code == 302

    stale_response = worker.post(f"/desk/matter/{number}/edit/", {**edit, "description": "我写的另一段"})
    assert stale_response.status_code == 422
    assert "我写的另一段" in stale_response.content.decode()
    assert Matter.objects.get().description == "二楼坏了"

    current_version = stale_response.context["form"]["based_on"].value()
    retry_response = worker.post(
        f"/desk/matter/{number}/edit/", {**edit, "description": "我写的另一段", "based_on": current_version}
    )
    assert retry_response.status_code == 302
    assert Matter.objects.get().description == "我写的另一段"


def test_pages_cost_the_same_for_any_number_of_rows(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    for index in range(25):
        worker.post("/desk/say/", build_intake_fields(world, words=f"话 {index}", key=f"n{index}"))

    numbers = [voice.thread.number for voice in Voice.objects.select_related("thread")]
    # All but the last three voices become matters.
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

    # A caller has no reason to ring yet: the voice is still waiting.
    caller = signed_in("callback", "callback", world.street)
    response = caller.post(f"/desk/phone/{number}/")
    assert response.status_code == 404

    colleague = signed_in("gh-colleague", "worker", world.gh)
    response = colleague.post(f"/desk/phone/{number}/")
    assert world.wang.phone in response.text

    look = Look.objects.get()
    assert (look.subject, look.field, look.purpose, look.viewer) == (
        world.wang.uuid, "phone", number, world.colleague.ref
    )  # fmt: skip

    other_communitys_worker = signed_in("yx-worker", "worker", world.yx)
    response = other_communitys_worker.post(f"/desk/phone/{number}/")
    assert response.status_code == 404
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


def test_call_list_offers_no_phone_number_where_none_was_left(world: World) -> None:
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


def test_the_intake_form_keeps_day_and_channel_only_straight_after_saving(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    old_day = format_day_from_today(-21)

    response = worker.post("/desk/say/", build_intake_fields(world, heard_on=old_day, channel="paper"), follow=True)
    form = response.context["form"]
    assert (form["heard_on"].value().isoformat(), form["channel"].value()) == (old_day, "paper")

    form = worker.get("/desk/say/").context["form"]
    assert (form["heard_on"].value().isoformat(), form["channel"].value()) == (format_day_from_today(0), "counter")


def test_the_intake_form_takes_nothing_from_a_request_recorded_on_another_page(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    url_after_saving = worker.post("/desk/say/", build_intake_fields(world)).headers["Location"]
    now = timezone.now()
    old_note = {"words": "长凳坏了", "channel": "paper", "place": world.gh, "heard_at": now - timedelta(days=21)}
    recorder = replace(world.worker, ref=Voice.objects.get().recorded_by)
    intake.record_voice(by=recorder, now=now, speaker=intake.Speaker(), **old_note)

    for url in ("/desk/say/", url_after_saving):
        form = worker.get(url).context["form"]
        assert (form["heard_on"].value().isoformat(), form["channel"].value()) == (format_day_from_today(0), "counter")


@pytest.mark.parametrize(("words", "has_autofocus"), [("长凳坏了", True), ("家里正在漏燃气，味道很大", False)])
def test_the_next_intake_form_takes_the_focus_unless_a_warning_is_shown(
    world: World, words: str, *, has_autofocus: bool
) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)

    page = worker.post("/desk/say/", build_intake_fields(world, words=words), follow=True).text

    assert "已登记，编号" in page
    assert (" autofocus" in page) is has_autofocus
    assert " autofocus" in worker.get("/desk/say/").text


def test_a_danger_saved_under_an_old_day_says_that_nobody_was_alerted(
    world: World, time_machine: TimeMachineFixture
) -> None:
    time_machine.move_to("2027-03-18T10:00+08:00")
    worker = signed_in("gh-worker", "worker", world.gh)
    gas_leak = build_intake_fields(world, words="家里正在漏燃气，味道很大")

    page = worker.post("/desk/say/", gas_leak | {"heard_on": "2027-03-10"}, follow=True).text
    number = Voice.objects.get().thread.number
    assert f"已登记，编号 {number}，反映日期 3月10日。" in page
    assert "反映日期为 3月10日，因此未提醒值班人员。" in page

    page = worker.post(f"/desk/say/?anew={number}", gas_leak | {"key": "k2"}, follow=True).text
    assert "未提醒值班人员" not in page
    assert Voice.objects.latest("pk").escalates_at is not None


def test_the_to_do_page_counts_the_slips_of_an_unfinished_batch(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    batch_url = worker.post("/desk/stack/").headers["Location"]
    for key in ("k1", "k2"):
        worker.post(batch_url, build_intake_fields(world, key=key))

    assert "继续录入（已录入 2 张）" in worker.get("/desk/").text
