import re
from datetime import date

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.models import Consent, Delegation, Person
from tests.core.street_setup import NOW, TODAY, build, client
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db
LIST = "/desk/people/"


@pytest.fixture
def town():
    return build()


@pytest.fixture
def worker(town):
    return client("worker", town.gh)


def add(town, name="王桂芳", at=None, **details):
    return actions.add_person(name=name, place=at or town.door, by=SYSTEM, now=NOW, **details)


def test_the_list_carries_no_numbers(town, worker):
    wang = add(town, phone="13800001234", birth_year=1944)
    body = worker.get(LIST, {"q": "３－２０１"}).content.decode()

    assert f'formaction="{LIST}{wang.uuid}/call/"' in body
    assert "138****1234" not in body
    assert "13800001234" not in body
    assert "3幢201" in body
    assert "1944" in body


def test_who_is_let_in(town):
    wang = add(town)
    stranger = client("worker", town.yx)
    caller = client("callback", town.gh)

    for address in (LIST, f"{LIST}new/", f"{LIST}{wang.uuid}/", f"{LIST}{wang.uuid}/edit/"):
        assert caller.get(address).status_code == 404
    assert "王桂芳" not in stranger.get(LIST).content.decode()
    assert stranger.get(f"{LIST}{wang.uuid}/").status_code == 404
    for act in ("edit", "left", "consent", "withdraw", "delegation"):
        assert stranger.post(f"{LIST}{wang.uuid}/{act}/").status_code == 404

    steward = client("steward", town.street)  # reads, does not edit
    assert steward.get(f"{LIST}{wang.uuid}/").status_code == 200
    assert steward.post(f"{LIST}{wang.uuid}/edit/").status_code == 404


def test_the_list_asks_the_same_few_questions(town, worker):
    query_counts = []
    for first, last in ((0, 5), (5, 25)):
        for number in range(first, last):
            add(town, f"居民{number:02}", at=town.at(f"3-{301 + number}"))
        worker.get(LIST)  # fills the caches that all pages share
        with no_query_per_row() as queries:
            assert f"共 {last} 项" in worker.get(LIST).content.decode()
        query_counts.append(len(queries))

    assert query_counts[0] == query_counts[1]

    add(town, "第二十六位")
    assert 'rel="next"' in worker.get(LIST).content.decode()


@pytest.mark.parametrize("rows", [5, 25])
def test_a_person_page_asks_the_same_few_questions(town, worker, rows):
    wang = add(town)
    daughter = add(town, "女儿")
    for number in range(rows):
        actions.record_consent(person=wang, purpose="photo", wording=f"第{number}句", by=SYSTEM, now=NOW)
        actions.create_delegation(
            principal=wang, delegate=daughter, purposes=["voice"], starts_on=TODAY, by=SYSTEM, now=NOW
        )

    with no_query_per_row():
        worker.get(f"{LIST}{wang.uuid}/")


def form(town, **overrides):
    return {"name": "王桂芳", "community": town.gh.pk, "door": "3-201", "birth_year": "1944", "phone": "", **overrides}


def test_another_telephone_typed_for_somebody_who_is_registered_is_named(town, worker):
    wang = add(town, phone="13800001234")
    form_data = {"name": "王桂芳", "community": str(town.gh.pk), "door": "3-201", "phone": "139 0000 5678"}
    page = worker.post(f"{LIST}new/", form_data, follow=True).content.decode()

    assert "电话 139 0000 5678 与档案不一致，未保存" in page

    wang.refresh_from_db()
    assert wang.phone == "13800001234"


def test_adding_and_finding_again(town, worker):
    first_response = worker.post(f"{LIST}new/", form(town, key="k1"))
    assert first_response.status_code == 302

    second_response = worker.post(f"{LIST}new/", form(town, key="k2"), follow=True)
    assert "已有档案" in second_response.content.decode()
    assert Person.objects.count() == 1


def test_people_of_one_name_are_told_apart_by_door(town, worker):
    add(town, birth_year=1944)
    page = worker.post(f"{LIST}new/", form(town, door="4-302", key="k"))

    assert page.status_code == 422

    body = page.content.decode()
    assert "3幢201" in body
    assert "都不是" in body
    assert worker.post(f"{LIST}new/", form(town, door="4-302", another="on", key="k")).status_code == 302
    assert Person.objects.count() == 2


@pytest.mark.parametrize(
    ("wrong", "words"),
    [
        ({"door": "99-1"}, "未找到 99 幢"), ({"name": "长" * 500}, "120"), ({"birth_year": "1899"}, "出生年份"),
        ({"birth_year": "2999"}, "出生年份"), ({"phone": "=cmd|x"}, "电话"), ({"name": ""}, "姓名"),
        ({"name": "\x00"}, "姓名"), ({"birth_year": "9" * 30}, "出生年份"),
    ],
)  # fmt: skip
def test_what_is_wrong_is_said_and_what_was_typed_stays(town, worker, wrong, words):
    page = worker.post(f"{LIST}new/", form(town, **{"phone": "110", **wrong}))
    assert page.status_code == 422
    assert words in page.content.decode()
    assert 'value="110"' in page.content.decode() or "phone" in wrong
    assert not Person.objects.exists()


def based_on(page):
    return re.search(r'name="based_on" value="([0-9a-f]{16})"', page.content.decode()).group(1)


def test_a_form_refused_for_another_reason_still_meets_the_colleagues_change(town, worker):
    wang = add(town)
    address = f"{LIST}{wang.uuid}/left/"
    old_version = based_on(worker.get(address))
    actions.update_person(person=wang, name="王桂英", by=SYSTEM, now=NOW)
    own_community = worker.get(address).context["form"].fields["to"].prepare_value(town.gh)
    refused_response = worker.post(address, {"on": "2026-01-05", "to": own_community, "based_on": old_version})

    assert "档案已在该社区" in refused_response.text

    second_response = worker.post(address, {"on": "2026-01-05", "based_on": based_on(refused_response)})
    assert ("该档案已被他人修改" in second_response.text, Person.objects.get().left_on) == (True, None)


def test_the_version_on_her_record_guards_the_forms_that_change_it(town, worker):
    wang = add(town)
    record_url = f"{LIST}{wang.uuid}/"
    old_version = based_on(worker.get(record_url))
    actions.update_person(person=wang, name="王桂英", by=SYSTEM, now=NOW)

    assert "该档案已被他人修改" in worker.post(f"{record_url}left/", {"on": "2026-01-05", "based_on": old_version}).text

    current_version = based_on(worker.get(record_url))
    assert worker.post(f"{record_url}left/", {"on": "2026-01-05", "based_on": current_version}).status_code == 302


def test_two_editors(town, worker):
    wang = add(town, birth_year=1944, phone="13800001234")
    address = f"{LIST}{wang.uuid}/edit/"
    form_page = worker.get(address)

    assert "13800001234" not in form_page.content.decode()

    old_version = based_on(form_page)
    assert worker.post(address, form(town, door="3幢201", name="王桂英", based_on=old_version)).status_code == 302

    stale_response = worker.post(address, form(town, door="3幢201", name="王桂香", based_on=old_version))
    assert stale_response.status_code == 422

    body = stale_response.content.decode()
    assert "王桂英" in body  # the first editor's value
    assert 'value="王桂香"' in body  # what was typed
    assert Person.objects.get().name == "王桂英"
    assert (
        worker.post(address, form(town, door="3幢201", name="王桂香", based_on=based_on(stale_response))).status_code
        == 302
    )

    person = Person.objects.get()
    assert (person.name, person.phone) == ("王桂香", "13800001234")


def test_editing_moves_and_forgets_the_number(town, worker):
    wang = add(town, phone="13800001234")
    address = f"{LIST}{wang.uuid}/edit/"

    assert worker.post(address, form(town, door="4-101", no_phone="on")).status_code == 302

    person = Person.objects.select_related("place").get()
    assert (person.place.name, person.phone) == ("4幢101", "")
    assert worker.post(address, form(town, door="88-1")).status_code == 422


def test_leaving(town, worker):
    wang = add(town)
    address = f"{LIST}{wang.uuid}/left/"

    assert worker.get(address).status_code == 200
    assert worker.post(address, {"on": "2999-01-01"}).status_code == 422
    assert worker.post(address, {"on": "2025-01-01"}).status_code == 302
    assert Person.objects.get().left_on == date(2025, 1, 1)


def test_consent_at_the_counter(town, worker):
    wang = add(town)
    address = f"{LIST}{wang.uuid}/"

    assert worker.post(f"{address}consent/", {"purpose": "photo", "wording": ""}).status_code == 422
    assert worker.post(f"{address}consent/", {"purpose": "photo", "wording": "同意登照片"}).status_code == 302
    assert "同意登照片" in worker.get(address).content.decode()

    actions.record_consent(person=wang, purpose="photo", subject="GH-2", wording="这一张", by=SYSTEM, now=NOW)
    worker.post(f"{address}withdraw/", {"purpose": "photo", "subject": "GH-2"})
    assert Consent.objects.get(withdrawn_at=None).subject == "", "she took back one, not all"

    worker.post(f"{address}withdraw/", {"purpose": "photo", "subject": ""})
    assert not Consent.objects.filter(withdrawn_at=None).exists()


def test_a_childs_consent_is_asked_of_her_guardian(town, worker):
    child = add(town, "王小小", birth_year=2018)
    mother = add(town, "王妈妈")
    address = f"{LIST}{child.uuid}/"
    consent_form = {"purpose": "photo", "wording": "同意登照片"}

    assert "监护人" in worker.post(f"{address}consent/", consent_form).content.decode()

    delegation_form = {"delegate": "王妈妈", "purposes": ["photo", "voice"], "starts_on": "2020-01-01"}
    assert worker.post(f"{address}delegation/", delegation_form).status_code == 302
    assert worker.post(f"{address}consent/", {**consent_form, "given_by": str(mother.uuid)}).status_code == 302
    assert Consent.objects.get().given_by == mother
    assert worker.post(f"/desk/delegation/{Delegation.objects.get().uuid}/end/").status_code == 302
    assert Delegation.objects.get().ends_on is not None


def test_a_delegate_of_a_common_name_needs_a_door(town, worker):
    wang = add(town)
    add(town, "李明")
    add(town, "李明", at=town.at("4-101"))
    address = f"{LIST}{wang.uuid}/delegation/"
    delegation_form = {"delegate": "李明", "purposes": ["voice"], "starts_on": "2026-01-01"}
    page = worker.post(address, delegation_form)

    assert page.status_code == 422
    assert "4幢101" in page.content.decode()
    assert worker.post(address, {**delegation_form, "delegate_door": "4幢101"}).status_code == 302
    assert worker.post(address, {**delegation_form, "delegate": "没有的人"}).status_code == 422


def test_hostile_names_are_only_text(town, worker):
    add(town, "<script>alert(1)</script>")
    assert "<script>alert" not in worker.get(LIST).content.decode()


def test_of_those_of_her_name_nobody_is_chosen_until_somebody_is(town, worker):
    wang = add(town)
    response = worker.post(f"{LIST}new/", form(town, door="4-302", key="k"))
    page = response.content.decode()

    assert response.status_code == 422

    radios = re.findall(r'<input type="radio" name="person"[^>]*>', page)
    assert len(radios) == 2
    assert not [radio for radio in radios if "checked" in radio]
    assert "autofocus" in radios[0]

    buttons = re.findall(r"<button[^>]*>", page.partition('name="person"')[2])
    assert "name=" not in buttons[0]  # Enter presses the first button, which must not answer the question
    assert Person.objects.count() == 1

    answered_response = worker.post(f"{LIST}new/", form(town, door="4-302", key="k", person=str(wang.uuid)))
    assert answered_response.headers["Location"].endswith(f"/{wang.uuid}/")
    assert Person.objects.count() == 1


def test_none_of_them_is_an_answer_about_one_name_and_door(town, worker):
    add(town)
    page = worker.post(f"{LIST}new/", form(town, door="4-302", key="k")).content.decode()
    none_of_them = re.findall(r'name="person" value="(new[^"]*)"', page)[0]

    assert worker.post(f"{LIST}new/", form(town, door="4-303", key="k", person=none_of_them)).status_code == 422
    assert worker.post(f"{LIST}new/", form(town, door="4-302", key="k", person=none_of_them)).status_code == 302
    assert Person.objects.count() == 2


def test_of_two_who_may_act_for_her_one_is_chosen(town, worker):
    wang = add(town)
    older_namesake = add(town, "王小明", birth_year=1970)
    younger_namesake = add(town, "王小明", birth_year=1972)
    address = f"{LIST}{wang.uuid}/delegation/"
    delegation_form = {"delegate": "王小明", "purposes": ["voice"]}
    delegation_form["starts_on"] = TODAY.isoformat()
    page = worker.post(address, delegation_form).content.decode()

    assert page.count('type="radio" name="delegate_is"') == 2
    assert worker.post(address, {**delegation_form, "delegate_is": str(younger_namesake.uuid)}).status_code == 302
    assert Delegation.objects.get().delegate == younger_namesake != older_namesake
