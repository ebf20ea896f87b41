"""The pages on which a worker finds two records of one person, merges them, and takes them apart.

Below a resident's page, `same/` merges, `apart/` undoes a merge and `different/` says that two records are two people.
For each field the merge form keeps the record's "own" value or takes the "other". `town.door` is 3幢201.
"""

from __future__ import annotations

import re

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.models import Person
from mulin.core.people.queries import duplicates
from tests.core.street_setup import NOW, build, sign_in_with_role
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db
LIST = "/desk/people/"


@pytest.fixture
def town():
    return build()


@pytest.fixture
def worker(town):
    return sign_in_with_role("worker", town.gh)


def add_resident(town, name="王桂芳", at=None, **details):
    return actions.add_person(name=name, place=at or town.door, by=SYSTEM, now=NOW, **details)


def test_duplicate_is_found_compared_merged_and_unmerged(town, worker):
    original = add_resident(town, birth_year=1944)
    duplicate = add_resident(town, "王桂芬", at=town.at("4-302"), phone="13800001234")
    merge_url = f"{LIST}{original.uuid}/same/"

    # Found by name, door or telephone, and compared.
    for words in ("王桂芬", "4-302", "138 0000 1234"):
        assert str(duplicate.uuid) in worker.get(merge_url, {"q": words}).content.decode(), words

    comparison_page = worker.get(merge_url, {"other": duplicate.uuid}).content.decode()
    assert "4幢302" in comparison_page
    assert "13800001234" not in comparison_page

    # Merged, with her own name and the duplicate's home.
    choices = {"other": duplicate.uuid, "name": "own", "home": "other"}
    result_page = worker.post(merge_url, choices, follow=True).content.decode()
    # The page lists the merged record, 王桂芬, at her own door and not at the original's.
    assert "<b>王桂芬</b> 4幢302" in result_page
    assert "worker" in result_page  # the name of who merged them

    original.refresh_from_db()
    assert [original.name, original.phone, original.place] == ["王桂芳", "13800001234", town.at("4-302")]
    assert worker.get(f"{LIST}{duplicate.uuid}/").url == f"{LIST}{original.uuid}/"

    # Taken apart; a second press only redirects.
    worker.post(f"{LIST}{original.uuid}/apart/", {"other": duplicate.uuid})
    assert Person.objects.count() == 2

    repeated_unmerge = worker.post(f"{LIST}{original.uuid}/apart/", {"other": duplicate.uuid})
    assert repeated_unmerge.status_code == 302


def test_she_may_live_at_both_addresses(town):
    office = sign_in_with_role("office", town.street)
    original = add_resident(town, phone="13800001234")
    duplicate = add_resident(town, at=town.at("6-1", town.yx), phone="13800001234")
    merge_url = f"{LIST}{original.uuid}/same/"

    assert "保留两处住址" in office.get(merge_url, {"other": duplicate.uuid}).content.decode()

    result_page = office.post(merge_url, {"other": duplicate.uuid, "home": "both"}, follow=True).content.decode()
    assert re.search("第二住址：.*6组1", result_page)

    original.refresh_from_db()
    assert original.place == town.door

    # With "left", the second home is given up and the records stay merged.
    office.post(f"{LIST}{original.uuid}/apart/", {"other": duplicate.uuid, "left": "1"})
    assert "第二住址：" not in office.get(f"{LIST}{original.uuid}/").content.decode()
    assert Person.objects.count() == 1


def test_refused_merge_shows_the_reason_and_keeps_the_choices(town, worker):
    original = add_resident(town, phone="110")
    duplicate = add_resident(town, "王桂芬", phone="119")
    actions.create_delegation(
        principal=original, delegate=duplicate, purposes=["voice"], starts_on=NOW.date(), by=SYSTEM, now=NOW
    )
    response = worker.post(f"{LIST}{original.uuid}/same/", {"other": duplicate.uuid, "name": "other", "phone": "own"})

    assert response.status_code == 422

    body = response.content.decode()
    assert "两份档案之间存在委托关系" in body
    assert 'name="name" value="other" checked' in body
    assert 'name="phone" value="own" checked' in body


def test_likely_duplicates_are_listed_until_marked_as_different(town, worker):
    original = add_resident(town, birth_year=1944)
    duplicate = add_resident(town, birth_year=1944, at=town.at("4-302"))
    add_resident(town, "王桂芳", birth_year=1971)
    add_resident(town, "李建国", phone="13800001234")
    add_resident(town, "张秀英", phone="13800001234")  # a couple with one telephone
    # Namesakes of one age, each with a telephone of his own.
    namesakes = [
        add_resident(town, "陈建华", birth_year=1950, phone=phone, at=town.at(door))
        for phone, door in (("13800000001", "4-303"), ("13800000002", "4-304"))
    ]
    page = worker.get(f"{LIST}alike/").content.decode()

    assert page.count("比对合并") == 1  # only `original` and `duplicate`
    assert str(namesakes[0].uuid) not in page

    stranger = sign_in_with_role("worker", town.yx)
    assert "比对合并" not in stranger.get(f"{LIST}alike/").content.decode()

    worker.post(f"{LIST}{duplicate.uuid}/different/", {"other": original.uuid})
    assert "比对合并" not in worker.get(f"{LIST}alike/").content.decode()


def test_merge_pages_are_closed_to_other_communities(town, worker):
    original = add_resident(town)
    duplicate = add_resident(town)
    other_communitys_person = add_resident(town, at=town.at("6组1号", town.yx))
    stranger = sign_in_with_role("worker", town.yx)

    assert stranger.get(f"{LIST}{original.uuid}/same/").status_code == 404
    assert worker.get(f"{LIST}{original.uuid}/same/", {"other": other_communitys_person.uuid}).status_code == 404

    for act in ("same", "different", "apart"):
        response = stranger.post(f"{LIST}{original.uuid}/{act}/", {"other": duplicate.uuid})
        assert response.status_code == 404

    for invalid_uuid in ("", "x", str(other_communitys_person.uuid)):
        response = worker.post(f"{LIST}{original.uuid}/different/", {"other": invalid_uuid})
        assert response.status_code == 404


@pytest.mark.parametrize("rows", [2, 20])
def test_duplicates_list_makes_no_query_per_row(town, worker, rows):
    for number in range(rows):
        for _twice in range(2):
            add_resident(town, f"居民{number:02}", birth_year=1950)

    with no_query_per_row():
        page = worker.get(f"{LIST}alike/").content.decode()

    assert page.count("比对合并") == rows


def test_duplicates_sharing_a_phone_come_first_and_answered_pairs_disappear(town, monkeypatch):
    monkeypatch.setattr(duplicates, "MOST", 1)  # one pair is shown at a time
    pairs = (("安心", "", ""), ("柏青", "", ""), ("蔡明", "13800001234", "138 0000 1234"))
    for name, phone, duplicate_phone in pairs:
        add_resident(town, name, birth_year=1950, phone=phone)
        add_resident(town, name, birth_year=1950, phone=duplicate_phone, at=town.at("4-302"))

    shown_names = []
    for _pair in pairs:
        [(person, duplicate)] = duplicates.list_likely_duplicate_people(town.worker)
        shown_names.append(person.name)
        actions.record_not_duplicates(one=person, other=duplicate, by=town.worker, now=NOW)

    assert shown_names == ["蔡明", "安心", "柏青"]
    assert duplicates.list_likely_duplicate_people(town.worker) == []


def test_one_number_written_in_two_ways_is_no_question(town, worker):
    original = add_resident(town, phone="13800001234")
    duplicate = add_resident(town, phone="138 0000 1234")
    merge_url = f"{LIST}{original.uuid}/same/"

    assert 'name="phone"' not in worker.get(merge_url, {"other": duplicate.uuid}).content.decode()

    add_resident(town, "李建国", phone="13900001234")
    neighbour = Person.objects.get(name="李建国")
    assert 'name="phone"' in worker.get(merge_url, {"other": neighbour.uuid}).content.decode()
