"""A matter's page: one filled button by whose turn it is, no open form, and nothing private for the unit."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from django.test import Client, RequestFactory
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions, verdicts
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.desk.matter_actions import MatterActions
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.matters import find_matter_by_number
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from tests.apps.voice.test_matter_list import deliver_promise, open_matter
from tests.browsers import signed_in
from tests.world import NOON, World

pytestmark = pytest.mark.django_db


def read_button(client: Client, path: str) -> str:
    page = client.get(path)
    if "<textarea" in page.text:  # only a unit's page opens with a form
        assert path.startswith("/unit/")
        return re.findall(r'button--primary">([^<]+)</button>', page.text)[0]
    return "".join(re.findall(r'button--primary"[^>]*>([^<]+)<', page.text.partition("<main")[2]))


def test_the_filled_button_follows_whose_turn_it_is(world: World) -> None:
    now = timezone.now()
    today = timezone.localdate()
    number = open_matter(world, "灯", now, speaker=Speaker(person=world.wang))
    recorder = signed_in("gh-worker", "worker", world.gh)
    colleague = signed_in("gh-colleague", "worker", world.gh)
    unit = signed_in("unit-gh-property", role=None, place=world.gh)
    desk_url = f"/desk/matter/{number}/"

    def read_buttons() -> tuple[str, str]:
        """Return the filled button of the colleague's page and that of the unit's."""
        return read_button(colleague, desk_url), read_button(unit, f"/unit/matter/{number}/")

    assert read_button(colleague, desk_url) == "派单"

    matters.assign_matter_to_unit(number=number, unit=world.property, by=world.worker, now=now)
    assert read_buttons() == ("我已告知", "办结")
    assert read_buttons() == ("", "办结")  # the unit has opened its page, and nobody accepts in its name unasked

    response = unit.post(f"/unit/matter/{number}/?do=accept")
    assert response.status_code == 302
    assert read_buttons() == ("", "办结")

    unit_actions.make_commitment(
        number=number, what="换灯", due=today + timedelta(days=1), by=world.unit, now=timezone.now()
    )
    assert read_buttons() == ("", "办结")

    later_day = today + timedelta(days=3)
    unit_actions.propose_commitment_date(
        number=number, due=later_day, text="灯还没到", by=world.unit, now=timezone.now()
    )
    assert read_buttons() == ("审核延期", "办结")
    assert "灯还没到" in colleague.get(f"{desk_url}?do=agree").text

    # Once it is delivered, the office may call back, but the worker who recorded the voice may not.
    deliver_promise(world, number, "换灯", timezone.now())
    office = signed_in("office-1", "office", world.street)
    assert read_button(office, desk_url) == "登记回访"
    assert read_button(recorder, desk_url) == ""
    _colleagues_button, units_button = read_buttons()
    assert units_button == ""
    for path in (desk_url, "/desk/calls/", f"/desk/hers/{number}/", f"/desk/judge/{number}/"):
        page = recorder.get(path).text
        assert f'href="/desk/judge/{number}/"' not in page
        assert 'name="solved"' not in page

    assert "<b>1 位反映人</b>评价" in colleague.get(desk_url).text

    answers = {"heard": True, "solved": True, "satisfied": 5, "how": "phone"}
    evaluations.record_evaluation(voice=number, by=world.callback, now=timezone.now(), **answers)  # type: ignore[arg-type]
    assert "已结案：反映人确认已解决。" in colleague.get(desk_url).text


def test_silence_is_not_shown_as_solved(world: World) -> None:
    number = open_matter(world, "灯", NOON, world.property)
    unit_actions.make_commitment(number=number, what="换灯", due=NOON.date(), by=world.unit, now=NOON)
    deliver_promise(world, number, "换灯", NOON)
    verdicts.close_evaluation_windows(now=NOON + timedelta(days=30))
    page = signed_in("gh-worker", "worker", world.gh).get(f"/desk/matter/{number}/")

    assert "已结案：反映人未评价，不计为解决。" in page.text


def test_the_office_urges_a_late_unit(world: World) -> None:
    # The pages use the real clock. NOON is 2 March 2026, so a matter opened then is long overdue.
    number = open_matter(world, "灯", NOON, world.property)
    desk_url = f"/desk/matter/{number}/"
    office = signed_in("office-1", "office", world.street)
    worker = signed_in("gh-worker", "worker", world.gh)

    assert read_button(office, desk_url) == "我已告知"  # a unit is not urged before it knows

    signed_in("unit-gh-property", role=None, place=world.gh).get(f"/unit/matter/{number}/")
    assert read_button(office, desk_url) == "催办"
    assert read_button(worker, desk_url) == "催办"


def test_the_unit_reads_no_name_no_words_and_no_form_of_the_staff(world: World) -> None:
    voice_fields = {"channel": "counter", "place": world.door, "speaker": Speaker(person=world.wang)}
    number = intake.record_voice(by=world.worker, now=NOON, words="我不敢下楼", **voice_fields).voice.thread.number  # type: ignore[arg-type]
    wording = {"title": "灯", "description": "灯", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, by=world.worker, now=NOON, ask=world.property, **wording)  # type: ignore[arg-type]
    unit = signed_in("unit-gh-property", role=None, place=world.gh)
    path = f"/unit/matter/{number}/"
    staff_page = signed_in("gh-worker", "worker", world.gh).get(f"/desk/matter/{number}/").text
    unit_pages = [unit.get(path + query).text for query in ("", "?show=words", "?do=promise")]

    for private_text in ("王桂芳", "我不敢下楼", "3 幢 201", f"/desk/phone/{number}/"):
        assert private_text in staff_page
        assert all(private_text not in unit_page for unit_page in unit_pages)

    for name in ("split", "unlink", "edit", "urge", "agree"):
        form_response = unit.get(path, {"do": name})
        post_response = unit.post(f"{path}{name}/")
        assert form_response.status_code == 404
        assert post_response.status_code == 404


def test_intake_form_opened_from_a_residents_page_records_for_that_resident(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    path = f"/desk/say/?person={world.wang.uuid}"
    form = worker.get(path).context["form"]
    fields = {name: form[name].value() for name in ("community", "heard_on", "channel", "door", "name", "person")}

    response = worker.post(path, {**fields, "words": "灯不亮"})

    assert response.status_code == 302
    assert Voice.objects.values_list("speaker", "place").get() == (world.wang.pk, world.door.pk)
    assert signed_in("yx-worker", "worker", world.yx).get(path).status_code == 404


def test_what_the_committee_holds_is_its_workers_own_turn(world: World) -> None:
    number = open_matter(world, "灯", timezone.now(), world.committee)
    desk_url = f"/desk/matter/{number}/"
    # This login belongs to no group, and here it is given the worker's role in `world.gh`. That role is enough to act
    # for the community's committee; `gh-worker` would not show this, as it is also a member of the committee.
    worker = signed_in("yx-worker", "worker", world.gh)
    office = signed_in("office-1", "office", world.street)

    assert worker.get(desk_url).context["head"].is_viewers_turn is True
    assert office.get(desk_url).context["head"].is_viewers_turn is False


def test_the_office_is_not_offered_to_decline_a_matter(world: World) -> None:
    number = open_matter(world, "灯", timezone.now())
    worker = signed_in("gh-worker", "worker", world.gh)

    def offers_decline(unit: Group) -> bool:
        matters.assign_matter_to_unit(number=number, unit=unit, by=world.worker, now=timezone.now())
        return "?do=decline" in worker.get(f"/desk/matter/{number}/").text

    assert [offers_decline(world.property), offers_decline(world.office)] == [True, False]


def test_staff_of_a_unit_that_handed_a_matter_over_are_not_offered_its_extension(world: World) -> None:
    number = open_matter(world, "灯", timezone.now())
    arguments = {"number": number, "now": timezone.now()}
    today = timezone.localdate()
    matters.assign_matter_to_unit(unit=world.committee, by=world.worker, **arguments)
    unit_actions.accept_matter(by=world.worker, **arguments)
    unit_actions.propose_matter_handover(unit=world.property, text="归物业", by=world.worker, **arguments)
    unit_actions.accept_or_refuse_handover(agreed=True, text="", by=world.unit, **arguments)
    unit_actions.make_commitment(what="换灯", due=today + timedelta(days=1), by=world.unit, **arguments)
    unit_actions.propose_commitment_date(due=today + timedelta(days=3), text="灯还没到", by=world.unit, **arguments)

    def offers_review(viewer: Viewer) -> bool:
        request = RequestFactory().get("/")
        request.viewer = viewer
        actions = MatterActions(request, find_matter_by_number(number), timezone.now()).build_permitted_actions()
        return actions["agree"].is_offered

    assert not offers_review(replace(world.worker, groups=frozenset({str(world.committee.uuid)})))
    assert offers_review(replace(world.worker, groups=frozenset()))
