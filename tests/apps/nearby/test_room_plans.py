"""Room plans for a community centre: rooms serve those who can walk there, and the plan is verified again.

Each kind of room is wished for as FIRST, WANTED, MAY or LEFT_OUT. In a study's answer, `comers` are the residents
within walking distance, `value` is the demand that the plan leaves unmet, and `proven` says that no plan does better.
`open` lists which room is open in which time slot.
"""

from __future__ import annotations

import json

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.nearby import checks, entry_text
from mulin.apps.nearby.actions import siting
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.study import build_siting_study_context, is_stored_siting_study_verified
from mulin.apps.nearby.rules.room_plans import FIRST, LEFT_OUT, MAY, ROOMS, SLOTS, WANTED, RoomPlanQuestion
from mulin.core.jobs.running import run_next_job
from mulin.core.people.models import Household, Person
from mulin.core.places import walking_network
from mulin.core.questions import Question
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal
from tests import street_map
from tests.apps.surveys.surveys import QUESTIONS, publish_answered_survey
from tests.browsers import signed_in
from tests.world import NOON, World, build_world

CENTRE_POINT = street_map.build_point(east=2100)["lon_e7"], street_map.build_point(east=2100)["lat_e7"]
WISHES = tuple((code, MAY) for code in ROOMS)


@pytest.fixture
def world() -> World:
    """Two hundred old people and forty pupils beside the centre, as many again an hour away."""
    cache.clear()
    new_world = build_world()
    street_map.build_street_map(new_world.gh)
    for number, east in (("21", 2100), ("22", 9000)):
        home = street_map.add_building(new_world.gh, number, east)
        household = Household.objects.create(door=home)
        birth_years = [1950] * 200 + [2015] * 40
        Person.objects.bulk_create(
            Person(
                name="某人", name_key="某人", household=household, place=home,
                place_path=home.path, birth_year=year, added_at=NOON,
            )
            for year in birth_years
        )  # fmt: skip

    walking_network.invalidate_walking_map()
    return new_world


def compute_room_plan(world: World, question: RoomPlanQuestion) -> Study:
    study = siting.request_community_centre_room_plan(asked=question, place=world.gh, by=world.worker, now=NOON)
    job = run_next_job(lambda: NOON)

    assert job
    assert (job.state, job.failure) == ("done", "")

    study.refresh_from_db()
    return study


@pytest.mark.django_db
def test_rooms_take_turns_and_seat_those_who_can_walk_there(world: World) -> None:
    study = compute_room_plan(world, RoomPlanQuestion(area_m2=5000, at=CENTRE_POINT, wishes=WISHES))
    answer = json.loads(study.answer)

    # The 240 people beside the centre count, but not the 240 who live an hour away.
    assert answer["comers"] >= 240
    assert answer["comers"] < 480, "nobody walks an hour to a reading room"
    assert (answer["value"], answer["proven"]) == (0, True)
    assert sum(answer["area"].values()) <= answer["usable"] == 3500  # 70 % of the floor

    # Rooms with the same `share` take turns in one space; the canteen and dancing share the hall. There is demand
    # for the canteen in the morning and for dancing in the evening. All demand is met, so both are open then.
    weekday_morning, weekday_evening = 0, 2  # indexes into SLOTS
    hall_uses = {(code, slot) for code, slot, _area, _people in answer["open"] if ROOMS[code].share == "hall"}
    assert {("canteen", weekday_morning), ("dancing", weekday_evening)} <= hall_uses

    context = build_siting_study_context(study, NOON, everybody=True)  # as for the public page
    first_space = context["walls"][0]  # `walls` is the timetable, with a row for each space
    assert len(first_space["slots"]) == len(SLOTS)
    result_entry = load_thread_entries(study.thread)[1]  # the first entry is the request
    sentence, _detail = entry_text.describe_map_or_facility_entry(result_entry)
    assert sentence == "中心功能测算完成，已证明为最优方案"


@pytest.mark.django_db
def test_small_centre_holds_the_most_wanted_rooms(world: World) -> None:
    priorities = {"clinic": FIRST, "nursery": LEFT_OUT, "reading": WANTED}
    wishes = tuple((code, priorities.get(code, MAY)) for code in ROOMS)
    study = compute_room_plan(world, RoomPlanQuestion(area_m2=200, at=CENTRE_POINT, wishes=wishes))
    answer = json.loads(study.answer)
    open_rooms = {code for code, *_details in answer["open"]}

    assert "clinic" in open_rooms
    assert "nursery" not in open_rooms
    assert answer["value"] > 0


@pytest.mark.django_db
def test_impossible_room_plan_is_refused_with_a_reason(world: World) -> None:
    too_small = RoomPlanQuestion(area_m2=50, at=CENTRE_POINT, wishes=WISHES)
    without_wishes = RoomPlanQuestion(area_m2=500, at=CENTRE_POINT, wishes=())
    for question in (too_small, without_wishes):
        with pytest.raises(Refusal):
            siting.request_community_centre_room_plan(asked=question, place=world.gh, by=world.worker, now=NOON)

    all_required = RoomPlanQuestion(area_m2=200, at=CENTRE_POINT, wishes=tuple((code, FIRST) for code in ROOMS))
    siting.request_community_centre_room_plan(asked=all_required, place=world.gh, by=world.worker, now=NOON)
    job = run_next_job(lambda: NOON)

    assert job
    assert job.refused
    assert "面积不足以容纳" in job.failure


@pytest.mark.django_db
def test_nightly_check_verifies_the_stored_plan(world: World) -> None:
    study = compute_room_plan(world, RoomPlanQuestion(area_m2=5000, at=CENTRE_POINT, wishes=WISHES))

    assert is_stored_siting_study_verified(study)
    assert list(checks._verify_siting_studies()) == [1]  # one step of progress, and no finding

    Study.objects.update(proof=bytes(study.proof).replace(b'"centre"', b'"elsewhere"'))
    findings = [outcome.what for outcome in checks._verify_siting_studies() if not isinstance(outcome, int)]
    assert findings == ["选址证明与台账中的校验码不一致"]


@pytest.mark.django_db
def test_from_the_form_to_the_sheet_that_residents_read(world: World, client: Client) -> None:
    office = signed_in("office-1", "office", world.street)
    wishes = {code: str(MAY) for code in ROOMS}
    form_values = {
        "area_m2": "5000",
        "place": world.gh.code,
        "pace": "old",
        "source": "问卷 GH-2026-000001",
        "key": "k",
    }
    lon_e7, lat_e7 = CENTRE_POINT
    point = f"{lon_e7 / 1e7:.7f},{lat_e7 / 1e7:.7f}"
    response = office.post(reverse("nearby:new_centre"), {**form_values, **wishes, "points": point})

    assert response.status_code == 302

    run_next_job(timezone.now)
    number = Study.objects.get().thread.number
    assert "房间使用时间表" in office.get(reverse("nearby:study", args=[number])).content.decode()

    dossier_url = reverse("nearby:dossier", args=[number])
    assert client.get(dossier_url).status_code == 404

    office.post(reverse("nearby:study_show", args=[number]))
    dossier_page = client.get(dossier_url, {"check": "1"}).content.decode()
    assert "问卷 GH-2026-000001" in dossier_page
    assert "证明成立" in dossier_page


@pytest.mark.django_db
def test_the_wishes_come_from_a_survey_by_its_number(world: World) -> None:
    """With `rule="ticks"`, options are chosen in the order of their ticks, each if it still fits into the 800 m².

    `publish_answered_survey` fills in fixed answers. In the question that follows `QUESTIONS`, everybody ticks the
    second option, two thirds the first, a third the third, and nobody the fourth.
    """
    names = ("阅览室", "卫生站", "乒乓球室", "课堂")  # "reading", "clinic", table tennis (no kind of room), "course"
    rooms = Question(
        key="",
        kind="budget",
        label="哪几间？",
        options=names,
        costs=(500, 400, 200, 100),
        money=800,
        unit="m²",
        rule="ticks",
    )
    survey = publish_answered_survey(world.street, world.clerk, total=30, questions=(*QUESTIONS, rooms))
    number = survey.thread.number
    office = signed_in("office-1", "office", world.street)
    address = reverse("nearby:new_centre")
    page = office.get(address, {"number": number.lower()})

    form = page.context["form"]
    assert form["clinic"].value() == FIRST  # chosen
    assert form["reading"].value() == WANTED  # ticked, but 400 + 500 do not fit
    assert form["course"].value() == LEFT_OUT  # never ticked
    assert form["canteen"].value() == MAY  # not an option
    assert form["source"].value() == number
    assert "未导入：乒乓球室" in page.text

    cut_number = number[:-3]
    # "taking" is the form in which the survey's number is typed.
    number_form = office.get(address, {"number": cut_number}).context["taking"]
    assert number_form.errors
