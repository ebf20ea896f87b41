import re
from datetime import date

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.models import Consent, Delegation, Person
from tests.core.street_setup import NOW, TODAY, build, sign_in_with_role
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


def test_list_shows_no_phone_numbers(town, worker):
    wang = add_resident(town, phone="13800001234", birth_year=1944)
    body = worker.get(LIST, {"q": "３－２０１"}).content.decode()

    assert f'formaction="{LIST}{wang.uuid}/call/"' in body
    assert "138****1234" not in body
    assert "13800001234" not in body
    assert "3幢201" in body
    assert "1944" in body


def test_resident_pages_require_permission_in_the_community(town):
    wang = add_resident(town)
    stranger = sign_in_with_role("worker", town.yx)
    caller = sign_in_with_role("callback", town.gh)

    for address in (LIST, f"{LIST}new/", f"{LIST}{wang.uuid}/", f"{LIST}{wang.uuid}/edit/"):
        assert caller.get(address).status_code == 404

    assert "王桂芳" not in stranger.get(LIST).content.decode()
    assert stranger.get(f"{LIST}{wang.uuid}/").status_code == 404
    for act in ("edit", "left", "consent", "withdraw", "delegation"):
        response = stranger.post(f"{LIST}{wang.uuid}/{act}/")
        assert response.status_code == 404

    steward = sign_in_with_role("steward", town.street)  # reads, does not edit
    assert steward.get(f"{LIST}{wang.uuid}/").status_code == 200
    response = steward.post(f"{LIST}{wang.uuid}/edit/")
    assert response.status_code == 404


def test_list_makes_no_query_per_row(town, worker):
    query_counts = []
    for first, last in ((0, 5), (5, 25)):
        for number in range(first, last):
            add_resident(town, f"居民{number:02}", at=town.at(f"3-{301 + number}"))
        worker.get(LIST)  # fills the caches that all pages share
        with no_query_per_row() as queries:
            page = worker.get(LIST).content.decode()
        assert f"共 {last} 项" in page
        query_counts.append(len(queries))

    queries_for_5_rows, queries_for_25_rows = query_counts
    assert queries_for_5_rows == queries_for_25_rows

    add_resident(town, "第二十六位")
    assert 'rel="next"' in worker.get(LIST).content.decode()


@pytest.mark.parametrize("rows", [5, 25])
def test_person_page_makes_no_query_per_row(town, worker, rows):
    wang = add_resident(town)
    daughter = add_resident(town, "女儿")
    for number in range(rows):
        actions.record_consent(person=wang, purpose="photo", wording=f"第{number}句", by=SYSTEM, now=NOW)
        actions.create_delegation(
            principal=wang, delegate=daughter, purposes=["voice"], starts_on=TODAY, by=SYSTEM, now=NOW
        )

    with no_query_per_row():
        worker.get(f"{LIST}{wang.uuid}/")


def build_form_data(town, **overrides):
    return {"name": "王桂芳", "community": town.gh.pk, "door": "3-201", "birth_year": "1944", "phone": "", **overrides}


def test_another_telephone_typed_for_somebody_who_is_registered_is_named(town, worker):
    wang = add_resident(town, phone="13800001234")
    form_data = {"name": "王桂芳", "community": str(town.gh.pk), "door": "3-201", "phone": "139 0000 5678"}
    page = worker.post(f"{LIST}new/", form_data, follow=True).content.decode()

    assert "电话 139 0000 5678 与档案不一致，未保存" in page

    wang.refresh_from_db()
    assert wang.phone == "13800001234"


def test_adding_the_same_person_again_finds_the_existing_record(town, worker):
    first_response = worker.post(f"{LIST}new/", build_form_data(town, key="k1"))
    assert first_response.status_code == 302

    second_response = worker.post(f"{LIST}new/", build_form_data(town, key="k2"), follow=True)
    assert "已有档案" in second_response.content.decode()
    assert Person.objects.count() == 1


def test_people_of_one_name_are_told_apart_by_door(town, worker):
    add_resident(town, birth_year=1944)
    page = worker.post(f"{LIST}new/", build_form_data(town, door="4-302", key="k"))

    assert page.status_code == 422

    body = page.content.decode()
    assert "3幢201" in body
    assert "都不是" in body

    response = worker.post(f"{LIST}new/", build_form_data(town, door="4-302", another="on", key="k"))
    assert response.status_code == 302
    assert Person.objects.count() == 2


@pytest.mark.parametrize(
    ("wrong", "words"),
    [
        ({"door": "99-1"}, "未找到 99 幢"), ({"name": "长" * 500}, "120"), ({"birth_year": "1899"}, "出生年份"),
        ({"birth_year": "2999"}, "出生年份"), ({"phone": "=cmd|x"}, "电话"), ({"name": ""}, "姓名"),
        ({"name": "\x00"}, "姓名"), ({"birth_year": "9" * 30}, "出生年份"),
    ],
)  # fmt: skip
def test_invalid_form_shows_the_error_and_keeps_the_input(town, worker, wrong, words):
    form_data = build_form_data(town, phone="110") | wrong

    response = worker.post(f"{LIST}new/", form_data)

    assert response.status_code == 422
    assert words in response.content.decode()
    if "phone" not in wrong:
        assert 'value="110"' in response.content.decode()
    assert not Person.objects.exists()


def read_form_version(page):
    return re.search(r'name="based_on" value="([0-9a-f]{16})"', page.content.decode()).group(1)


def test_a_stale_form_stays_stale_after_it_is_refused_for_another_reason(town, worker):
    """A form carries in `based_on` the version of the record that it was opened on, and a refusal must not renew it."""
    wang = add_resident(town)
    address = f"{LIST}{wang.uuid}/left/"
    old_version = read_form_version(worker.get(address))
    actions.update_person(person=wang, name="王桂英", by=SYSTEM, now=NOW)  # a colleague's change

    # `on` is the day on which she leaves and `to` the community that she moves to, which must not be her own.
    own_community = worker.get(address).context["form"].fields["to"].prepare_value(town.gh)
    refused_response = worker.post(address, {"on": "2026-01-05", "to": own_community, "based_on": old_version})

    assert "档案已在该社区" in refused_response.text

    second_response = worker.post(address, {"on": "2026-01-05", "based_on": read_form_version(refused_response)})
    assert "该档案已被他人修改" in second_response.text
    assert Person.objects.get().left_on is None


def test_the_version_on_her_record_guards_the_forms_that_change_it(town, worker):
    wang = add_resident(town)
    record_url = f"{LIST}{wang.uuid}/"
    old_version = read_form_version(worker.get(record_url))
    actions.update_person(person=wang, name="王桂英", by=SYSTEM, now=NOW)

    stale_response = worker.post(f"{record_url}left/", {"on": "2026-01-05", "based_on": old_version})
    assert "该档案已被他人修改" in stale_response.text

    current_version = read_form_version(worker.get(record_url))
    response = worker.post(f"{record_url}left/", {"on": "2026-01-05", "based_on": current_version})
    assert response.status_code == 302


def test_second_editor_sees_the_first_editors_change_before_saving(town, worker):
    wang = add_resident(town, birth_year=1944, phone="13800001234")
    address = f"{LIST}{wang.uuid}/edit/"
    form_page = worker.get(address)

    assert "13800001234" not in form_page.content.decode()

    # The first editor saves.
    old_version = read_form_version(form_page)
    first_response = worker.post(address, build_form_data(town, door="3幢201", name="王桂英", based_on=old_version))
    assert first_response.status_code == 302

    # The second editor sends the form that she opened before.
    stale_response = worker.post(address, build_form_data(town, door="3幢201", name="王桂香", based_on=old_version))
    assert stale_response.status_code == 422

    body = stale_response.content.decode()
    assert "王桂英" in body  # the first editor's value
    assert 'value="王桂香"' in body  # what was typed
    assert Person.objects.get().name == "王桂英"

    # Having seen the change, she sends it again.
    new_version = read_form_version(stale_response)
    last_response = worker.post(address, build_form_data(town, door="3幢201", name="王桂香", based_on=new_version))
    assert last_response.status_code == 302

    person = Person.objects.get()
    assert (person.name, person.phone) == ("王桂香", "13800001234")


def test_editing_changes_the_door_and_removes_the_phone_number(town, worker):
    wang = add_resident(town, phone="13800001234")
    address = f"{LIST}{wang.uuid}/edit/"

    response = worker.post(address, build_form_data(town, door="4-101", no_phone="on"))

    assert response.status_code == 302
    person = Person.objects.select_related("place").get()
    assert (person.place.name, person.phone) == ("4幢101", "")

    unknown_door_response = worker.post(address, build_form_data(town, door="88-1"))
    assert unknown_door_response.status_code == 422


def test_departure_is_recorded_unless_it_is_in_the_future(town, worker):
    wang = add_resident(town)
    address = f"{LIST}{wang.uuid}/left/"

    assert worker.get(address).status_code == 200

    future_response = worker.post(address, {"on": "2999-01-01"})
    assert future_response.status_code == 422

    past_response = worker.post(address, {"on": "2025-01-01"})
    assert past_response.status_code == 302
    assert Person.objects.get().left_on == date(2025, 1, 1)


def test_worker_records_and_withdraws_consents(town, worker):
    wang = add_resident(town)
    address = f"{LIST}{wang.uuid}/"

    response = worker.post(f"{address}consent/", {"purpose": "photo", "wording": ""})
    assert response.status_code == 422

    response = worker.post(f"{address}consent/", {"purpose": "photo", "wording": "同意登照片"})
    assert response.status_code == 302
    assert "同意登照片" in worker.get(address).content.decode()

    actions.record_consent(person=wang, purpose="photo", subject="GH-2", wording="这一张", by=SYSTEM, now=NOW)
    worker.post(f"{address}withdraw/", {"purpose": "photo", "subject": "GH-2"})
    assert Consent.objects.get(withdrawn_at=None).subject == "", "she took back one, not all"

    worker.post(f"{address}withdraw/", {"purpose": "photo", "subject": ""})
    assert not Consent.objects.filter(withdrawn_at=None).exists()


def test_a_childs_consent_is_asked_of_her_guardian(town, worker):
    child = add_resident(town, "王小小", birth_year=2018)
    mother = add_resident(town, "王妈妈")
    address = f"{LIST}{child.uuid}/"
    consent_form = {"purpose": "photo", "wording": "同意登照片"}

    response = worker.post(f"{address}consent/", consent_form)
    assert "监护人" in response.content.decode()

    delegation_form = {"delegate": "王妈妈", "purposes": ["photo", "voice"], "starts_on": "2020-01-01"}
    response = worker.post(f"{address}delegation/", delegation_form)
    assert response.status_code == 302

    response = worker.post(f"{address}consent/", {**consent_form, "given_by": str(mother.uuid)})
    assert response.status_code == 302
    assert Consent.objects.get().given_by == mother

    delegation = Delegation.objects.get()
    response = worker.post(f"/desk/delegation/{delegation.uuid}/end/")
    assert response.status_code == 302
    assert Delegation.objects.get().ends_on is not None


def test_a_delegate_of_a_common_name_needs_a_door(town, worker):
    wang = add_resident(town)
    add_resident(town, "李明")
    add_resident(town, "李明", at=town.at("4-101"))
    address = f"{LIST}{wang.uuid}/delegation/"
    delegation_form = {"delegate": "李明", "purposes": ["voice"], "starts_on": "2026-01-01"}
    page = worker.post(address, delegation_form)

    assert page.status_code == 422
    assert "4幢101" in page.content.decode()

    with_door = worker.post(address, {**delegation_form, "delegate_door": "4幢101"})
    assert with_door.status_code == 302

    with_unknown_name = worker.post(address, {**delegation_form, "delegate": "没有的人"})
    assert with_unknown_name.status_code == 422


def test_hostile_names_are_only_text(town, worker):
    add_resident(town, "<script>alert(1)</script>")
    assert "<script>alert" not in worker.get(LIST).content.decode()


def test_namesake_question_preselects_nobody(town, worker):
    wang = add_resident(town)
    response = worker.post(f"{LIST}new/", build_form_data(town, door="4-302", key="k"))
    page = response.content.decode()

    assert response.status_code == 422

    radios = re.findall(r'<input type="radio" name="person"[^>]*>', page)
    assert len(radios) == 2
    assert not [radio for radio in radios if "checked" in radio]
    assert "autofocus" in radios[0]

    _before, _marker, after_first_radio = page.partition('name="person"')
    buttons = re.findall(r"<button[^>]*>", after_first_radio)
    assert "name=" not in buttons[0]  # Enter presses the first button, which must not answer the question
    assert Person.objects.count() == 1

    answered_response = worker.post(f"{LIST}new/", build_form_data(town, door="4-302", key="k", person=str(wang.uuid)))
    assert answered_response.headers["Location"].endswith(f"/{wang.uuid}/")
    assert Person.objects.count() == 1


def test_answer_none_of_them_holds_only_for_the_same_name_and_door(town, worker):
    add_resident(town)
    page = worker.post(f"{LIST}new/", build_form_data(town, door="4-302", key="k")).content.decode()
    none_of_them = re.findall(r'name="person" value="(new[^"]*)"', page)[0]

    other_door = worker.post(f"{LIST}new/", build_form_data(town, door="4-303", key="k", person=none_of_them))
    assert other_door.status_code == 422

    same_door = worker.post(f"{LIST}new/", build_form_data(town, door="4-302", key="k", person=none_of_them))
    assert same_door.status_code == 302
    assert Person.objects.count() == 2


def test_one_of_two_namesakes_is_chosen_as_delegate(town, worker):
    wang = add_resident(town)
    older_namesake = add_resident(town, "王小明", birth_year=1970)
    younger_namesake = add_resident(town, "王小明", birth_year=1972)
    address = f"{LIST}{wang.uuid}/delegation/"
    delegation_form = {"delegate": "王小明", "purposes": ["voice"], "starts_on": TODAY.isoformat()}
    page = worker.post(address, delegation_form).content.decode()

    assert page.count('type="radio" name="delegate_is"') == 2

    response = worker.post(address, {**delegation_form, "delegate_is": str(younger_namesake.uuid)})

    assert response.status_code == 302
    delegate = Delegation.objects.get().delegate
    assert delegate == younger_namesake
    assert delegate != older_namesake
