"""The pages on which a worker finds two records of one person, merges them, and takes them apart."""

from __future__ import annotations

import re

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.people import actions, duplicates
from mulin.core.people.models import Person
from tests.core.street_setup import NOW, build, client
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db
LIST = "/desk/people/"


@pytest.fixture
def town():
    return build()


@pytest.fixture
def worker(town):
    return client("worker", town.gh)


def add(town, name="王桂芳", at=None, **more):
    return actions.add_person(name=name, place=at or town.door, by=SYSTEM, now=NOW, **more)


def test_found_compared_merged_and_taken_apart(town, worker):
    one = add(town, birth_year=1944)
    two = add(town, "王桂芬", at=town.at("4-302"), phone="13800001234")
    page = f"{LIST}{one.uuid}/same/"
    for words in ("王桂芬", "4-302", "138 0000 1234"):
        assert str(two.uuid) in worker.get(page, {"q": words}).content.decode(), words
    compared = worker.get(page, {"other": two.uuid}).content.decode()
    assert "4幢302" in compared
    assert "13800001234" not in compared
    done = worker.post(page, {"other": two.uuid, "name": "own", "home": "other"}, follow=True).content.decode()
    assert "王桂芬，3幢201" not in done
    assert "worker" in done
    one.refresh_from_db()
    assert [one.name, one.phone, one.place] == ["王桂芳", "13800001234", town.at("4-302")]
    assert worker.get(f"{LIST}{two.uuid}/").url == f"{LIST}{one.uuid}/"
    worker.post(f"{LIST}{one.uuid}/apart/", {"other": two.uuid})
    assert Person.objects.count() == 2
    assert worker.post(f"{LIST}{one.uuid}/apart/", {"other": two.uuid}).status_code == 302


def test_she_may_live_at_both_addresses(town):
    office = client("office", town.street)
    one = add(town, phone="13800001234")
    two = add(town, at=town.at("6-1", town.yx), phone="13800001234")
    page = f"{LIST}{one.uuid}/same/"
    assert "保留两处住址" in office.get(page, {"other": two.uuid}).content.decode()
    done = office.post(page, {"other": two.uuid, "home": "both"}, follow=True).content.decode()
    assert re.search("第二住址：.*6组1", done)
    one.refresh_from_db()
    assert one.place == town.door
    office.post(f"{LIST}{one.uuid}/apart/", {"other": two.uuid, "left": "1"})
    assert "第二住址：" not in office.get(f"{LIST}{one.uuid}/").content.decode()
    assert Person.objects.count() == 1


def test_what_is_refused_is_said_and_the_choice_stays(town, worker):
    one = add(town, phone="110")
    two = add(town, "王桂芬", phone="119")
    actions.create_delegation(principal=one, delegate=two, purposes=["voice"], starts_on=NOW.date(), by=SYSTEM, now=NOW)
    answer = worker.post(f"{LIST}{one.uuid}/same/", {"other": two.uuid, "name": "other", "phone": "own"})
    assert answer.status_code == 422
    body = answer.content.decode()
    assert "两份档案之间存在委托关系" in body
    assert 'name="name" value="other" checked' in body
    assert 'name="phone" value="own" checked' in body


def test_who_looks_alike_is_shown_until_somebody_says_otherwise(town, worker):
    one = add(town, birth_year=1944)
    two = add(town, birth_year=1944, at=town.at("4-302"))
    add(town, "王桂芳", birth_year=1971)
    add(town, "李建国", phone="13800001234")
    add(town, "张秀英", phone="13800001234")  # a couple with one telephone
    far = [add(town, "陈建华", birth_year=1950, phone=phone, at=town.at(door)) for phone, door in
           (("13800000001", "4-303"), ("13800000002", "4-304"))]  # fmt: skip
    page = worker.get(f"{LIST}alike/").content.decode()
    assert page.count("比对合并") == 1
    assert str(far[0].uuid) not in page
    assert "比对合并" not in client("worker", town.yx).get(f"{LIST}alike/").content.decode()
    worker.post(f"{LIST}{two.uuid}/different/", {"other": one.uuid})
    assert "比对合并" not in worker.get(f"{LIST}alike/").content.decode()


def test_who_is_let_in(town, worker):
    one = add(town)
    two = add(town)
    far = add(town, at=town.at("6组1号", town.yx))
    stranger = client("worker", town.yx)
    assert stranger.get(f"{LIST}{one.uuid}/same/").status_code == 404
    assert worker.get(f"{LIST}{one.uuid}/same/", {"other": far.uuid}).status_code == 404
    for act in ("same", "different", "apart"):
        assert stranger.post(f"{LIST}{one.uuid}/{act}/", {"other": two.uuid}).status_code == 404
    for wrong in ("", "x", str(far.uuid)):
        assert worker.post(f"{LIST}{one.uuid}/different/", {"other": wrong}).status_code == 404


@pytest.mark.parametrize("rows", [2, 20])
def test_the_list_asks_the_same_few_questions(town, worker, rows):
    for number in range(rows):
        for _twice in range(2):
            add(town, f"居民{number:02}", birth_year=1950)
    with no_query_per_row():
        assert worker.get(f"{LIST}alike/").content.decode().count("比对合并") == rows


def test_who_shares_a_telephone_comes_first_and_the_answered_make_room(town, monkeypatch):
    monkeypatch.setattr(duplicates, "MOST", 1)
    names = ("安心", "柏青", "蔡明")
    for name in names:
        add(town, name, birth_year=1950, phone="13800001234" if name == "蔡明" else "")
        add(town, name, birth_year=1950, phone="138 0000 1234" if name == "蔡明" else "", at=town.at("4-302"))
    shown = []
    for _name in names:
        [(one, other)] = duplicates.list_likely_duplicate_people(town.worker)
        shown.append(one.name)
        actions.record_not_duplicates(one=one, other=other, by=town.worker, now=NOW)
    assert shown == ["蔡明", "安心", "柏青"]
    assert duplicates.list_likely_duplicate_people(town.worker) == []


def test_one_number_written_in_two_ways_is_no_question(town, worker):
    one = add(town, phone="13800001234")
    two = add(town, phone="138 0000 1234")
    page = f"{LIST}{one.uuid}/same/"
    assert 'name="phone"' not in worker.get(page, {"other": two.uuid}).content.decode()
    add(town, "李建国", phone="13900001234")
    other = Person.objects.get(name="李建国")
    assert 'name="phone"' in worker.get(page, {"other": other.uuid}).content.decode()
