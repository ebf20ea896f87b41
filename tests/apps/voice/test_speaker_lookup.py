"""Where the counter cannot be sure who spoke, it asks, and no answer is preselected.

By default, `build_intake_fields` posts the name 王桂芳 and the door 3-201. That is the resident `world.wang`,
born in 1944. `world.li` is 李志强 at 3-202. The field "person" holds the answer to the question who is meant.
"""

from __future__ import annotations

import json
import re
from datetime import date

import pytest

from mulin.apps.voice.actions import paper_forms
from mulin.apps.voice.models import Sheet, Voice
from mulin.core.people.models import Person
from mulin.core.records.models import Entry
from tests.apps.voice.test_matter_workflow_pages import build_intake_fields
from tests.browsers import signed_in
from tests.world import NOON, World


def create_namesake(world: World, **more: object) -> Person:
    door = world.li.place
    return Person.objects.create(
        name="王桂芳", name_key="王桂芳", place=door, place_path=door.path, added_at=NOON, **more
    )


def list_person_radios(page: str) -> list[str]:
    return re.findall(r'<input type="radio" name="person"[^>]*>', page)


@pytest.mark.parametrize("door", ["", "3-909"])
def test_nobody_is_preselected_and_enter_alone_decides_nothing(world: World, door: str) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    for _enter in range(3):
        response = worker.post("/desk/say/", build_intake_fields(world, door=door, person=""))
        page = response.content.decode()
        assert response.status_code == 422

        # The name is known, but the door is missing or is not hers. The choice is between her and a new person.
        first_radio, second_radio = list_person_radios(page)
        assert " checked" not in first_radio
        assert " checked" not in second_radio
        assert " autofocus" in first_radio
        assert " autofocus" not in second_radio
        assert page.count(" autofocus") == 1

    assert Voice.objects.count() == 0
    assert Person.objects.filter(name="王桂芳").count() == 1


def test_choosing_a_new_person_holds_only_for_the_name_it_was_chosen_for(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    page = worker.post("/desk/say/", build_intake_fields(world, door="3-909")).content.decode()
    new_person_choice = re.findall(r'value="(new:[^"]*)"', page)[0]
    response = worker.post(
        "/desk/say/", build_intake_fields(world, name="李志强", door="3-909", person=new_person_choice)
    )

    assert response.status_code == 422  # he lives behind 3-202: asked anew
    assert Voice.objects.count() == 0

    response = worker.post("/desk/say/", build_intake_fields(world, door="3-909", person=new_person_choice))
    assert response.status_code == 302
    assert Voice.objects.get().speaker not in {None, world.wang}


def test_a_paper_sheet_asks_the_same_and_takes_the_answer(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    namesake = create_namesake(world)
    (sheet,) = paper_forms.create_coded_paper_forms(
        form=Sheet.Form.SAY, place=world.gh, copies=1, by=world.worker, now=NOON
    )
    fields = build_intake_fields(world, door="", heard_on=date(2026, 3, 2).isoformat(), words_public="no")
    page = worker.post(f"/desk/paper/{sheet.code}/", fields).content.decode()

    assert len(re.findall(r'name="person"', page)) == len(list_person_radios(page)) == 3

    response = worker.post(f"/desk/paper/{sheet.code}/", {**fields, "person": str(namesake.uuid)})
    assert response.status_code == 302
    assert Voice.objects.get().speaker == namesake


def test_a_mother_speaks_for_her_son(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    # "name" is whoever came to the counter, and "for_whom" the person they speak for, who is recorded as the speaker.
    fields = build_intake_fields(world, name="王桂芳", for_whom="王小明", phone="13900001111")

    response = worker.post("/desk/say/", fields)

    assert response.status_code == 302

    voice = Voice.objects.get()
    son = Person.objects.get(name="王小明")
    assert (voice.speaker, voice.spoken_by, voice.telephone) == (son, world.wang, "13900001111")
    assert (son.place, son.phone) == (world.wang.place, "")

    entry = Entry.objects.get(verb="heard")
    assert entry.on_behalf_of == str(son.uuid)
    assert json.loads(entry.payload)["spoken_by"] == str(world.wang.uuid)
    assert "（王桂芳代为反映）" in worker.get(f"/desk/voice/{voice.thread.number}/").content.decode()
    assert "代他人反映" in worker.get(f"/desk/people/{world.wang.uuid}/").content.decode()


def test_whom_a_report_is_for_is_recorded_although_nobody_is_named_as_having_come(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)

    worker.post("/desk/say/", build_intake_fields(world, name="", for_whom="王桂芳", door="3-201"))

    assert Voice.objects.get().speaker == world.wang


def test_each_of_two_names_is_asked_about_and_the_first_answer_stays(world: World) -> None:
    namesake = create_namesake(world)
    worker = signed_in("gh-worker", "worker", world.gh)
    fields = build_intake_fields(world, door="", for_whom="李志强")

    page = worker.post("/desk/say/", fields).content.decode()
    assert len(list_person_radios(page)) == 3  # the two namesakes, and somebody new

    page = worker.post("/desk/say/", {**fields, "person": str(namesake.uuid)}).content.decode()
    assert f'name="person" value="{namesake.uuid}"' in page
    assert 'type="radio" name="for_person"' in page

    answered_fields = {**fields, "person": str(namesake.uuid), "for_person": str(world.li.uuid)}
    response = worker.post("/desk/say/", answered_fields)
    assert response.status_code == 302

    voice = Voice.objects.get()
    assert (voice.speaker, voice.spoken_by) == (world.li, namesake)


def test_two_of_one_name_behind_one_door_are_told_apart_by_year(world: World) -> None:
    home = world.wang.place
    younger = Person.objects.create(
        name="王桂芳", name_key="王桂芳", place=home, place_path=home.path, birth_year=1990, added_at=NOON
    )
    worker = signed_in("gh-worker", "worker", world.gh)
    page = worker.post("/desk/say/", build_intake_fields(world)).content.decode()

    assert len(list_person_radios(page)) == 3
    assert "1944 年生" in page
    assert "1990 年生" in page

    response = worker.post("/desk/say/", build_intake_fields(world, person=str(younger.uuid)))
    assert response.status_code == 302
    assert Voice.objects.get().speaker == younger


def test_name_and_door_in_the_name_field_register_nobody_new(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    person_count = Person.objects.count()
    response = worker.post("/desk/say/", build_intake_fields(world, name="王桂芳 3幢909", door=""))

    assert response.status_code == 422
    assert "住址不符" in response.text

    son = f"李志强 {world.li.place.title}"
    response = worker.post("/desk/say/", build_intake_fields(world, name="王桂芳 3-201", door="", for_whom=son))
    assert response.status_code == 302
    assert Voice.objects.values_list("speaker", "spoken_by").get() == (world.li.pk, world.wang.pk)
    assert Person.objects.count() == person_count
