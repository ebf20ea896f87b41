"""Siting a new facility: the best plan, its proof, and who sees it when.

A study has one of three aims: STEPS is the least walking in total, WITHIN the most people within ten minutes, and FAR
the shortest walk for whoever lives farthest away. `who` selects the residents who count, by age.
A study's `answer` is JSON text. Each site in it has a "key", which is the path of a building or the coordinates of a
point, and "near", the path of the nearest building. "choices" is the number of sites that the study could choose from.
"""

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
from tests.browsing import Page
from tests.world import NOON, World, build_world, later

HOMES = {"21": (1300, 4), "22": (2100, 5), "23": (2900, 3)}  # metres along the lane, people


@pytest.fixture
def world() -> World:
    """A canteen at 450 m, and people who live far along the lane."""
    cache.clear()
    new_world = build_world()
    street_map.build_street_map(new_world.gh)
    for number, (east, people) in HOMES.items():
        home = street_map.add_building(new_world.gh, number, east)
        household = Household.objects.create(door=home)
        for _resident in range(people):
            Person.objects.create(
                name="某人", name_key="某人", household=household, place=home,
                place_path=home.path, birth_year=1950, added_at=NOON,
            )  # fmt: skip

    walking_network.invalidate_walking_map()
    return new_world


def compute_study(world: World, question: SitingQuestion) -> Study:
    """Request a study as the worker and run its job."""
    study = siting.request_siting_study(asked=question, place=world.gh, by=world.worker, now=NOON)
    job = run_next_job(lambda: NOON)

    assert job
    assert job.state == "done"

    study.refresh_from_db()
    return study


@pytest.mark.parametrize("aim", OBJECTIVES)
@pytest.mark.parametrize("count", [1, 2])
def test_plan_is_optimal_and_its_proof_is_valid(aim: str, count: int) -> None:
    rng = np.random.default_rng(count)
    for _trial in range(10):
        seconds = rng.integers(60, 1500, (14, 9))  # from 14 doors to 9 sites
        weight = rng.integers(1, 9, 14)
        problem = SitingProblem(aim, count, seconds, weight)
        plan = problem.solve()
        objectives = []
        for sites in combinations(range(9), count):
            to_nearest_site = seconds[:, list(sites)].min(axis=1, keepdims=True)
            (objective,) = problem.compute_objective(to_nearest_site)
            objectives.append(int(objective))

        assert plan.value == min(objectives)

        proof = pack_siting_proof(problem, plan)
        assert is_siting_proof_valid(proof, compute_proof_check_code(proof))


def test_proof_for_other_data_is_invalid() -> None:
    problem = SitingProblem(STEPS, count=1, seconds=np.array([[100, 300], [400, 100]]), weight=np.array([1, 5]))
    proof = pack_siting_proof(problem, problem.solve())

    assert not is_siting_proof_valid(proof, compute_proof_check_code(proof + b"x"))

    other_problem = SitingProblem(STEPS, count=1, seconds=np.array([[100, 1], [400, 100]]), weight=np.array([1, 5]))
    mismatched_proof = pack_siting_proof(other_problem, problem.solve())
    assert not is_siting_proof_valid(mismatched_proof, compute_proof_check_code(mismatched_proof))


@pytest.mark.django_db
@pytest.mark.parametrize(("aim", "best"), [(STEPS, "22"), (WITHIN, "22"), (FAR, "22")])
def test_the_new_canteen_stands_in_the_middle_of_those_without_one(world: World, aim: str, best: str) -> None:
    study = compute_study(world, SitingQuestion("canteen", aim=aim, who="old"))

    assert f'"near":"BG/GH/{best}/"' in study.answer
    assert '"proven":true' in study.answer

    descriptions = [entry_text.describe_map_or_facility_entry(entry) for entry in load_thread_entries(study.thread)]
    assert [sentence for sentence, _detail in descriptions] == [
        "已发起选址测算：新增 1 处设施",
        "选址测算完成，已证明为最优方案",
    ]


@pytest.mark.django_db
def test_excluded_required_and_only_sites_are_respected(world: World) -> None:
    excluding_study = compute_study(world, SitingQuestion("canteen", never=("BG/GH/22/",)))

    assert '"key":"BG/GH/22/"' not in excluding_study.answer

    requiring_study = compute_study(world, SitingQuestion("canteen", count=2, must=("BG/GH/23/",)))
    assert '"key":"BG/GH/23/"' in requiring_study.answer

    spot = street_map.build_point(2500)
    restricted_study = compute_study(world, SitingQuestion("canteen", only=(f"{spot['lon_e7']},{spot['lat_e7']}",)))
    assert '"choices":1' in restricted_study.answer


@pytest.mark.django_db
@pytest.mark.parametrize(
    "invalid_question",
    [
        SitingQuestion("nothing"),
        SitingQuestion("canteen", count=0),
        SitingQuestion("canteen", aim="cheap"),
        SitingQuestion("canteen", must=("a",), never=("a",)),
        SitingQuestion("canteen", count=2, only=("1,1",)),
    ],
)
def test_invalid_question_is_refused_at_once(world: World, invalid_question: SitingQuestion) -> None:
    with pytest.raises(Refusal):
        siting.request_siting_study(asked=invalid_question, place=world.gh, by=world.worker, now=NOON)
    assert not Study.objects.exists()


@pytest.mark.django_db
def test_unreachable_point_fails_the_job_with_a_message(world: World) -> None:
    siting.request_siting_study(
        asked=SitingQuestion("canteen", only=("1300000000,300000000",)), place=world.gh, by=world.worker, now=NOON
    )
    job = run_next_job(lambda: NOON)

    assert job
    assert (job.state, job.refused) == ("failed", True)
    assert "与道路连通的候选位置不足" in job.failure


@pytest.mark.django_db
def test_residents_see_a_study_once_it_is_published(world: World, client: Client) -> None:
    study = compute_study(world, SitingQuestion("canteen", who="old"))
    number = study.thread.number
    url = reverse("nearby:dossier", args=[number])

    assert client.get(url).status_code == 404

    # A worker may request a study, but only who calls meetings may publish it.
    for by in (world.stranger, ANONYMOUS, world.worker):
        with pytest.raises(Http404):
            siting.publish_siting_study(number=number, by=by, now=later(days=1))

    for _twice in range(2):
        siting.publish_siting_study(number=number, by=world.clerk, now=later(days=1))
    assert len(load_thread_entries(study.thread)) == 3  # requested, computed, and published once

    dossier_page = client.get(url, {"check": "1"}).content.decode()
    assert study.code in dossier_page
    assert "证明成立" in dossier_page


@pytest.mark.django_db
def test_study_about_very_few_people_cannot_be_published(world: World) -> None:
    """A study needs ten people to be published. The group "age2", from 18 to 59 years, has only `world.li`."""
    study = compute_study(world, SitingQuestion("canteen", who="age2"))
    with pytest.raises(Refusal):
        siting.publish_siting_study(number=study.thread.number, by=world.clerk, now=NOON)

    page = signed_in("office-1", "office", world.street).get(reverse("nearby:study", args=[study.thread.number]))
    assert "居民不足十人" in page.text
    assert "do=show" not in page.text


@pytest.mark.django_db
def test_repeated_request_makes_one_study_and_verify_finds_a_changed_proof(world: World) -> None:
    question = SitingQuestion("canteen")
    study, repeated_study = (
        siting.request_siting_study(asked=question, place=world.gh, by=world.worker, now=NOON, key="k")
        for _twice in range(2)
    )

    assert study == repeated_study

    siting.compute_siting_study(number=study.thread.number, now=NOON)
    recomputed_study = siting.compute_siting_study(number=study.thread.number, now=later(days=1))
    assert recomputed_study.found_at == NOON
    assert list(own_checks._verify_siting_studies()) == [1]  # one study checked, and no finding

    Study.objects.update(proof=b"better")
    findings = [outcome for outcome in own_checks._verify_siting_studies() if not isinstance(outcome, int)]
    assert [finding.what for finding in findings] == ["选址证明与台账中的校验码不一致"]


@pytest.mark.django_db
def test_published_study_can_be_put_on_a_meetings_agenda(world: World) -> None:
    study = compute_study(world, SitingQuestion("canteen"))
    number = study.thread.number
    client = signed_in("office-1", "office", world.street)
    meeting = create_meeting(title="食堂放哪里", kind="council", place=world.gh, by=world.clerk, now=NOON)
    form_values = {"meeting": meeting.thread.number}
    client.post(reverse("nearby:study_agenda", args=[number]), form_values)

    assert not meeting.agenda.exists(), "residents could not read it"

    client.post(reverse("nearby:study_show", args=[number]))
    assert "食堂放哪里" in client.get(reverse("nearby:study", args=[number]), {"do": "agenda"}).content.decode()

    client.post(reverse("nearby:study_agenda", args=[number]), form_values)
    assert [agenda_item.about for agenda_item in meeting.agenda.all()] == [number]

    meeting_page = client.get(reverse("deliberation:meeting", args=[meeting.thread.number])).content.decode()
    assert reverse("nearby:dossier", args=[number]) in meeting_page


@pytest.mark.django_db
def test_facility_that_moves_away_is_not_counted(world: World) -> None:
    canteen = Facility.objects.get(need="canteen")
    staying_study = compute_study(world, SitingQuestion("canteen", who="old"))
    moving_study = compute_study(world, SitingQuestion("canteen", who="old", gone=(str(canteen.uuid),)))
    with_canteen = json.loads(staying_study.answer)
    without_canteen = json.loads(moving_study.answer)

    assert with_canteen["before"] == without_canteen["before"], "today it is still there"
    assert without_canteen["after"]["mean"] > with_canteen["after"]["mean"]
    assert without_canteen["sites"][0]["people"] == without_canteen["after"]["people"], "everybody goes to the new one"


@pytest.mark.django_db
def test_manually_moved_site_matches_a_study_of_that_site(world: World) -> None:
    study = compute_study(world, SitingQuestion("canteen", who="old"))
    walking_map = walking_network.load_walking_map(NOON)

    assert walking_map

    def move_first_site(to: tuple[int, int]) -> dict[str, int] | None:
        return evaluate_moved_site(walking_map, study, number=0, to=to, now=NOON)

    position = street_map.build_point(1300)
    lon = position["lon_e7"]
    lat = position["lat_e7"]
    fixed_site_study = compute_study(world, SitingQuestion("canteen", who="old", only=(f"{lon},{lat}",)))
    assert move_first_site(to=(lon, lat)) == json.loads(fixed_site_study.answer)["after"]

    far_from_any_road = (1300000000, 300000000)
    assert move_first_site(to=far_from_any_road) is None

    answer = json.loads(study.answer)
    original_site = tuple(answer["sites"][0]["at"])
    assert move_first_site(to=original_site) == answer["after"]


@pytest.mark.django_db
def test_the_map_is_a_button_that_moves_a_site(world: World) -> None:
    """The map is an image input named "spot560", 560 pixels wide. The URL counts sites from 1; there is only one."""
    study = compute_study(world, SitingQuestion("canteen", who="old"))
    client = signed_in("office-1", "office", world.street)
    url = reverse("nearby:study_try", args=[study.thread.number, 1])

    assert "所选位置" in client.get(url, {"spot560.x": "280", "spot560.y": "280"}).content.decode()
    assert "© 试一试" in client.get(url).text
    assert "无路可达" in client.get(url, {"points": "130.0000000,30.0000000"}).content.decode()
    assert client.get(reverse("nearby:study_try", args=[study.thread.number, 2])).status_code == 404


@pytest.mark.django_db
def test_a_study_offers_only_the_changes_that_can_be_computed(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    spot = street_map.build_point(2500)

    def list_changes(question: SitingQuestion) -> set[str]:
        page = Page(client, reverse("nearby:study", args=[compute_study(world, question).thread.number]))
        return set(page.main.xpath('.//button[@name="change"]/@value'))

    assert list_changes(SitingQuestion("canteen")) == {"never", "gone"}
    assert list_changes(SitingQuestion("canteen", only=(f"{spot['lon_e7']},{spot['lat_e7']}",))) == {"gone"}


@pytest.mark.django_db
def test_a_required_site_can_be_moved_and_required_there(world: World) -> None:
    number = compute_study(world, SitingQuestion("canteen", must=("BG/GH/23/",))).thread.number
    client = signed_in("gh-worker", "worker", world.gh)

    Page(client, reverse("nearby:study_try", args=[number, 1], query={"door": "21幢"})).press("指定后重算")

    spot = street_map.build_point(1300)
    (required_site,) = json.loads(Study.objects.latest("pk").asked)["must"]
    assert required_site.startswith(f"{spot['lon_e7']},")
