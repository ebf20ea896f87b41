"""Where something new should stand: the best plan, its proof, and who sees it when."""

from __future__ import annotations

import json
from itertools import combinations

import numpy as np
import pytest
from django.core.cache import cache
from django.http import Http404
from django.test import Client
from django.urls import reverse

from mulin.apps.nearby import checks as own_checks
from mulin.apps.nearby import entry_text
from mulin.apps.nearby.actions import siting
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.site_moves import evaluate_moved_site
from mulin.apps.nearby.queries.siting_proof import (
    SitingProblem,
    compute_proof_check_code,
    is_siting_proof_valid,
    pack_siting_proof,
)
from mulin.apps.nearby.rules.siting import FAR, OBJECTIVES, STEPS, WITHIN, SitingQuestion
from mulin.core.gate import ANONYMOUS
from mulin.core.jobs.running import run_next_job
from mulin.core.meetings.actions import create_meeting
from mulin.core.people.models import Household, Person
from mulin.core.places import walking_network
from mulin.core.places.models import Facility
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal
from tests import street_map
from tests.browsers import signed_in
from tests.world import NOON, World, build, later

HOMES = {"21": (1300, 4), "22": (2100, 5), "23": (2900, 3)}  # metres along the lane, people


@pytest.fixture
def world() -> World:
    """A canteen at 450 m, and people who live far along the lane."""
    cache.clear()
    made = build()
    street_map.build(made.gh)
    for number, (east, people) in HOMES.items():
        home = street_map.house(made.gh, number, east)
        household = Household.objects.create(door=home)
        for _one in range(people):
            Person.objects.create(
                name="某人", name_key="某人", household=household, place=home,
                place_path=home.path, birth_year=1950, added_at=NOON,
            )  # fmt: skip
    walking_network.invalidate_walking_map()
    return made


def worked_out(world: World, asked: SitingQuestion) -> Study:
    """Asked by the worker and done by the job."""
    study = siting.request_siting_study(asked=asked, place=world.gh, by=world.worker, now=NOON)
    job = run_next_job(lambda: NOON)
    assert job
    assert job.state == "done"
    study.refresh_from_db()
    return study


@pytest.mark.parametrize("aim", OBJECTIVES)
@pytest.mark.parametrize("count", [1, 2])
def test_no_other_choice_is_better_and_the_proof_says_so(aim: str, count: int) -> None:
    draw = np.random.default_rng(count)
    for _again in range(10):
        seconds = draw.integers(60, 1500, (14, 9))
        weight = draw.integers(1, 9, 14)
        task = SitingProblem(aim, count, seconds, weight)
        plan = task.solve()
        every = [
            int(task.compute_objective(seconds[:, list(some)].min(axis=1)[:, None])[0])
            for some in combinations(range(9), count)
        ]
        assert plan.value == min(every)
        data = pack_siting_proof(task, plan)
        assert is_siting_proof_valid(data, compute_proof_check_code(data))


def test_a_proof_of_something_else_does_not_hold() -> None:
    task = SitingProblem(STEPS, 1, np.array([[100, 300], [400, 100]]), np.array([1, 5]))
    data = pack_siting_proof(task, task.solve())
    assert not is_siting_proof_valid(data, compute_proof_check_code(data + b"x"))
    cheap = pack_siting_proof(SitingProblem(STEPS, 1, np.array([[100, 1], [400, 100]]), np.array([1, 5])), task.solve())
    assert not is_siting_proof_valid(cheap, compute_proof_check_code(cheap))


@pytest.mark.django_db
@pytest.mark.parametrize(("aim", "best"), [(STEPS, "22"), (WITHIN, "22"), (FAR, "22")])
def test_the_new_canteen_stands_in_the_middle_of_those_without_one(world: World, aim: str, best: str) -> None:
    study = worked_out(world, SitingQuestion("canteen", aim=aim, who="old"))
    assert f'"near":"BG/GH/{best}/"' in study.answer
    assert '"proven":true' in study.answer
    assert [entry_text.describe_map_or_facility_entry(line)[0] for line in load_thread_entries(study.thread)] == [
        "已发起选址测算：新增 1 处设施",
        "选址测算完成，已证明为最优方案",
    ]


@pytest.mark.django_db
def test_what_must_not_be_is_not_and_what_must_be_is(world: World) -> None:
    without = worked_out(world, SitingQuestion("canteen", never=("BG/GH/22/",)))
    assert '"key":"BG/GH/22/"' not in without.answer
    both = worked_out(world, SitingQuestion("canteen", 2, must=("BG/GH/23/",)))
    assert '"key":"BG/GH/23/"' in both.answer
    spot = street_map.at(2500)
    only = worked_out(world, SitingQuestion("canteen", only=(f"{spot['lon_e7']},{spot['lat_e7']}",)))
    assert '"choices":1' in only.answer


@pytest.mark.django_db
@pytest.mark.parametrize(
    "wrong",
    [
        SitingQuestion("nothing"),
        SitingQuestion("canteen", 0),
        SitingQuestion("canteen", aim="cheap"),
        SitingQuestion("canteen", must=("a",), never=("a",)),
        SitingQuestion("canteen", 2, only=("1,1",)),
    ],
)
def test_what_cannot_be_asked_is_refused_at_once(world: World, wrong: SitingQuestion) -> None:
    with pytest.raises(Refusal):
        siting.request_siting_study(asked=wrong, place=world.gh, by=world.worker, now=NOON)
    assert not Study.objects.exists()


@pytest.mark.django_db
def test_a_point_that_no_way_leads_to_ends_with_a_sentence(world: World) -> None:
    siting.request_siting_study(
        asked=SitingQuestion("canteen", only=("1300000000,300000000",)), place=world.gh, by=world.worker, now=NOON
    )
    job = run_next_job(lambda: NOON)
    assert job
    assert (job.state, job.refused) == ("failed", True)
    assert "与道路连通的候选位置不足" in job.failure


@pytest.mark.django_db
def test_residents_see_it_once_it_is_shown(world: World, client: Client) -> None:
    study = worked_out(world, SitingQuestion("canteen", who="old"))
    number = study.thread.number
    page = reverse("nearby:dossier", args=[number])
    assert client.get(page).status_code == 404
    for by in (world.stranger, ANONYMOUS, world.worker):  # a worker asks; who calls meetings shows
        with pytest.raises(Http404):
            siting.publish_siting_study(number=number, by=by, now=later(days=1))
    for _twice in range(2):
        siting.publish_siting_study(number=number, by=world.clerk, now=later(days=1))
    assert len(load_thread_entries(study.thread)) == 3
    shown = client.get(page, {"check": "1"}).content.decode()
    assert study.code in shown
    assert "证明成立" in shown


@pytest.mark.django_db
def test_of_a_handful_of_people_nothing_is_shown(world: World) -> None:
    study = worked_out(world, SitingQuestion("canteen", who="age2"))
    with pytest.raises(Refusal):
        siting.publish_siting_study(number=study.thread.number, by=world.clerk, now=NOON)


@pytest.mark.django_db
def test_the_same_press_asks_once_and_the_night_finds_a_changed_proof(world: World) -> None:
    asked = SitingQuestion("canteen")
    one, two = (
        siting.request_siting_study(asked=asked, place=world.gh, by=world.worker, now=NOON, key="k")
        for _twice in range(2)
    )
    assert one == two
    siting.compute_siting_study(number=one.thread.number, now=NOON)
    assert siting.compute_siting_study(number=one.thread.number, now=later(days=1)).found_at == NOON
    assert list(own_checks._verify_siting_studies()) == [1]
    Study.objects.update(proof=b"better")
    assert [step.what for step in own_checks._verify_siting_studies() if not isinstance(step, int)] == [
        "选址证明与台账中的校验码不一致"
    ]


@pytest.mark.django_db
def test_a_meeting_takes_it_up_by_its_number(world: World) -> None:
    study = worked_out(world, SitingQuestion("canteen"))
    number = study.thread.number
    client = signed_in("office-1", "office", world.street)
    meeting = create_meeting(title="食堂放哪里", kind="council", place=world.gh, by=world.clerk, now=NOON)
    sent = {"meeting": meeting.thread.number}
    client.post(reverse("nearby:study_agenda", args=[number]), sent)
    assert not meeting.agenda.exists(), "residents could not read it"
    client.post(reverse("nearby:study_show", args=[number]))
    assert "食堂放哪里" in client.get(reverse("nearby:study", args=[number]), {"do": "agenda"}).content.decode()
    client.post(reverse("nearby:study_agenda", args=[number]), sent)
    assert [item.about for item in meeting.agenda.all()] == [number]
    assert (
        reverse("nearby:dossier", args=[number])
        in client.get(reverse("deliberation:meeting", args=[meeting.thread.number])).content.decode()
    )


@pytest.mark.django_db
def test_what_moves_away_is_not_counted_on(world: World) -> None:
    canteen = Facility.objects.get(need="canteen")
    stays, gone = (
        json.loads(worked_out(world, SitingQuestion("canteen", who="old", gone=some)).answer)
        for some in ((), (str(canteen.uuid),))
    )
    assert stays["before"] == gone["before"], "today it is still there"
    assert gone["after"]["mean"] > stays["after"]["mean"]
    assert gone["sites"][0]["people"] == gone["after"]["people"], "everybody goes to the new one"


@pytest.mark.django_db
def test_a_site_put_elsewhere_by_hand_gives_what_asking_for_it_gives(world: World) -> None:
    study = worked_out(world, SitingQuestion("canteen", who="old"))
    known = walking_network.load_walking_map(NOON)
    assert known
    at = street_map.at(1300)
    spot = at["lon_e7"], at["lat_e7"]
    asked = worked_out(world, SitingQuestion("canteen", who="old", only=(f"{spot[0]},{spot[1]}",)))
    assert evaluate_moved_site(known, study, 0, spot, NOON) == json.loads(asked.answer)["after"]
    assert evaluate_moved_site(known, study, 0, (1300000000, 300000000), NOON) is None
    own = tuple(json.loads(study.answer)["sites"][0]["at"])
    assert evaluate_moved_site(known, study, 0, own, NOON) == json.loads(study.answer)["after"]


@pytest.mark.django_db
def test_the_map_is_a_button_that_moves_a_site(world: World) -> None:
    study = worked_out(world, SitingQuestion("canteen", who="old"))
    client = signed_in("office-1", "office", world.street)
    there = reverse("nearby:study_try", args=[study.thread.number, 1])
    assert "所选位置" in client.get(there, {"spot560.x": "280", "spot560.y": "280"}).content.decode()
    assert "无路可达" in client.get(there, {"points": "130.0000000,30.0000000"}).content.decode()
    assert client.get(reverse("nearby:study_try", args=[study.thread.number, 2])).status_code == 404
