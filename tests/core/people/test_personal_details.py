"""A resident's particulars and identity number: on her page, in a merge, in her copy, and under another key.

`roll` holds the twelve residents of `tests.sample_residents.PEOPLE`. All but `jiang` have an identity number, which
contains the birth date. `lu` is a man born on 1946-06-30, and his `relation` says that he heads his household.
"""

from datetime import date

import pytest
from django.utils import timezone

from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people import actions, encryption, personal_data
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.personal_details import set_identity_number, update_personal_details
from mulin.core.people.changes import erasure
from mulin.core.people.changes.data_handovers import list_data_handovers, log_data_handover
from mulin.core.people.models import Handover, IdentityNumber, Mark, Merge, Person
from mulin.core.people.queries.duplicates import list_likely_duplicate_people
from mulin.core.people.queries.identity_numbers import list_numbers_under_old_keys
from mulin.core.refusals import Refusal
from mulin.operations.checking import database
from mulin.operations.tick import run_minute_tick
from tests import world as worlds
from tests.browsers import signed_in
from tests.sample_residents import build_roll
from tests.world import NOON

BY_AND_NOW = {"by": SYSTEM, "now": NOON}
SHEN_ID = "990101193503080124"  # that of `shen91` on the roll; it says: born 1935-03-08, a woman
OTHER_ID = "99010119350308028X"


@pytest.fixture
def world(db):
    return worlds.build_world()


@pytest.fixture
def roll(world):
    return build_roll(world)


@pytest.fixture
def worker(world):
    return signed_in("gh-worker", "worker", world.gh)


def get_person_url(person, rest=""):
    return f"/desk/people/{person.uuid}/{rest}"


def read_number(person):
    number = IdentityNumber.objects.filter(person=person).first()
    return encryption.decrypt_identity_number(number) if number else None


def test_the_number_is_shown_only_on_a_press_which_is_logged(roll, worker):
    shen = roll["shen91"]

    for subpage in ("", "number/", "particulars/", "edit/"):
        assert SHEN_ID not in worker.get(get_person_url(shen, subpage)).text
    assert worker.get(get_person_url(shen, "number/show/")).status_code == 405
    assert not Look.objects.filter(field="identity").exists()

    response = worker.post(get_person_url(shen, "number/show/"))
    assert SHEN_ID in response.text
    assert "no-store" in response["Cache-Control"]

    logged_looks = Look.objects.filter(field="identity").values_list("subject", "purpose")
    assert list(logged_looks) == [(shen.uuid, "办事时核对身份")]


def test_a_number_fills_in_birth_date_and_sex(world, worker):
    person = actions.add_person(name="沈桂英", place=world.door, birth_year=1935, **BY_AND_NOW)
    page = worker.post(get_person_url(person, "number/"), {"number": " 990101 19350308 0124"}, follow=True).text

    assert "已自动填入：1935-03-08 生，女。" in page
    assert Person.objects.values_list("birth_date", "sex").get(pk=person.pk) == (date(1935, 3, 8), "female")


@pytest.mark.parametrize(
    ("trusted", "birth_date", "birth_year"), [("number", date(1935, 3, 8), 1935), ("record", None, 1944)]
)
def test_a_number_that_disagrees_is_asked_about(world, worker, trusted, birth_date, birth_year):
    person = actions.add_person(name="沈桂英", place=world.door, birth_year=1944, **BY_AND_NOW)
    response = worker.post(get_person_url(person, "number/"), {"number": SHEN_ID})

    assert response.status_code == 422
    assert read_number(person) is None
    assert "身份证号中的出生日期为 1935-03-08，档案中为 1944。" in response.text
    assert "以身份证号为准，同时更正档案" in response.text

    # The worker answers which of the two is right.
    worker.post(get_person_url(person, "number/"), {"number": SHEN_ID, "right": trusted})
    assert Person.objects.values_list("birth_date", "birth_year").get(pk=person.pk) == (birth_date, birth_year)
    assert read_number(person) == SHEN_ID


@pytest.mark.parametrize(
    ("typed", "why"),
    [
        ("990101********0124", "被遮盖"),
        ("990101193503080125", "校验不通过"),
        ("99010119350308012", "当前为 17 位"),
        ("990101193503080000", "被表格软件当作数字"),
        ("990101350230012", "出生日期无效"),
        ("护照E1234567", "只能包含数字"),
        (SHEN_ID, "已登记在沈桂英"),
    ],
)
def test_a_wrong_number_is_refused_with_its_cause(roll, worker, typed, why):
    page = worker.post(get_person_url(roll["jiang"], "number/"), {"number": typed})

    assert page.status_code == 422
    assert why in page.text
    assert read_number(roll["jiang"]) is None


def test_a_number_can_be_deleted(roll, worker):
    worker.post(get_person_url(roll["lu"], "number/?do=remove"), {"do": "remove"})

    assert read_number(roll["lu"]) is None
    assert Person.objects.get(pk=roll["lu"].pk).birth_date == date(1946, 6, 30)


def test_particulars_are_edited_and_a_day_against_the_number_is_asked_about(roll, worker):
    lu = roll["lu"]
    url = get_person_url(lu, "particulars/")
    # "rural" is no longer a `hukou_kind`. Older forms still send it as one, and it is then stored in `hukou_area`.
    form_data = {"birth_date": "1947-01-02", "sex": "male", "ethnicity": "回族", "hukou_kind": "rural"}

    # A day that contradicts the number is saved only after a question.
    response = worker.post(url, form_data)
    assert response.status_code == 422
    assert "仍按所填内容保存" in response.text

    response = worker.post(url, form_data | {"despite_number": "on"})
    assert response.status_code == 302

    lu.refresh_from_db()
    assert (lu.birth_year, lu.ethnicity, lu.hukou_area) == (1947, "回族", "rural")
    assert lu.relation == "head"  # the form left it out

    # An outdated form, a number in the address and a birth in the future are refused.
    response = worker.post(url, form_data | {"based_on": "an older one"})
    assert response.status_code == 422

    response = worker.post(url, form_data | {"hukou_address": f"六组{SHEN_ID}"})
    assert "不能填写身份证号" in response.text

    response = worker.post(url, form_data | {"birth_date": "2140-01-01"})
    assert "不能晚于今天" in response.text


def test_another_year_of_birth_drops_the_day_and_the_same_year_keeps_it(roll):
    unchanged_person = actions.update_person(person=roll["lu"], name="陆阿根", birth_year=1946, **BY_AND_NOW)
    assert unchanged_person.birth_date == date(1946, 6, 30)

    edited_person = actions.update_person(person=roll["lu"], name="陆阿根", birth_year=1945, **BY_AND_NOW)
    assert (edited_person.birth_year, edited_person.birth_date) == (1945, None)


def test_two_different_numbers_forbid_a_merge(roll):
    with pytest.raises(Refusal, match="身份证号不同"):
        actions.merge_people(keep=roll["shen91"], other=roll["shen68"], **BY_AND_NOW)
    assert not Merge.objects.exists()


def test_a_merge_carries_everything_over_and_can_be_taken_back(roll, world):
    wu = roll["wu"]  # the roll gives her the birth date, sex, number and marks that are expected below
    update_personal_details(person=wu, values={"ethnicity": "回族", "hukou_address": "六组"}, **BY_AND_NOW)
    log_data_handover([wu], recipient="区残联", purpose="核发补贴", columns=["姓名"], viewer=SYSTEM, now=NOON)
    twin = actions.add_person(name="吴月娥", place=world.door, birth_year=1943, **BY_AND_NOW)
    add_resident_mark(person=twin, kind="disabled", **BY_AND_NOW)

    def read_details(person):
        record = Person.records.get(pk=person.pk)
        marks = sorted(record.marks.values_list("kind", "value"))
        return {
            "birth_date": record.birth_date,
            "sex": record.sex,
            "ethnicity": record.ethnicity,
            "hukou_address": record.hukou_address,
            "number": read_number(record),
            "marks": marks,
            "handovers": len(list_data_handovers(record)),
        }

    twin_before = read_details(twin)
    wu_before = read_details(wu)
    actions.merge_people(keep=twin, other=wu, **BY_AND_NOW)

    assert read_details(twin) == {
        "birth_date": date(1943, 1, 20),
        "sex": "female",
        "ethnicity": "回族",
        "hukou_address": "六组",
        "number": "990101194301200620",
        "marks": [("dibao", ""), ("disabled", "二级")],
        "handovers": 1,
    }

    actions.unmerge_people(merge=Merge.objects.get(), **BY_AND_NOW)
    assert read_details(twin) == twin_before
    assert read_details(wu) == wu_before


def test_numbers_decide_who_is_a_possible_duplicate(roll, world):
    person_elsewhere = actions.add_person(name="沈桂瑛", place=world.yx, **BY_AND_NOW)
    set_identity_number(person=person_elsewhere, number=SHEN_ID, **BY_AND_NOW)
    namesake = actions.add_person(name="沈桂英", place=roll["shen91"].place, birth_year=1935, **BY_AND_NOW)

    assert list_likely_duplicate_people(world.clerk) == [(roll["shen91"], person_elsewhere), (roll["shen91"], namesake)]

    set_identity_number(person=namesake, number=OTHER_ID, **BY_AND_NOW)
    assert list_likely_duplicate_people(world.clerk) == [(roll["shen91"], person_elsewhere)]
    assert list_likely_duplicate_people(world.worker) == []  # the other record is outside the worker's community


def test_copy_holds_all_details_and_erasure_leaves_only_the_handover_count(roll):
    wu = update_personal_details(person=roll["wu"], values={"ethnicity": "回族", "hukou_kind": "rural"}, **BY_AND_NOW)
    log_data_handover([wu], recipient="区残联", purpose="核发补贴", columns=["姓名"], viewer=SYSTEM, now=NOON)

    copied_rows = {(row.what, row.text) for part in personal_data.collect_personal_data(wu) for row in part.rows}
    assert copied_rows >= {
        ("出生日期", "1943-01-20"),
        ("性别", "女"),
        ("与户主关系", "配偶"),
        ("民族", "回族"),
        ("户口性质", "农业户口"),
        ("身份证号", "990101194301200620"),
        ("登记的情况", "残疾 · 二级"),
        ("提供给其他单位", "已提供给区残联，用于核发补贴。内容：姓名"),
    }

    erasure.erase_person(person=wu, **BY_AND_NOW)
    assert read_number(wu) is None
    assert Mark.objects.filter(person=wu.pk).count() == 0

    handover = Handover.objects.get()
    assert handover.count == 1
    assert handover.subjects.count() == 0


def find_key_findings():
    return [finding.code for finding in database.check_database(timezone.now()) if finding.code.startswith("identity")]


def test_minute_tick_reencrypts_numbers_under_a_new_key(roll, settings):
    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "a new one " * 6

    assert list_numbers_under_old_keys().count() == 11  # all twelve on the roll but `jiang` have a number
    assert find_key_findings() == ["identity-renewal"]

    run_minute_tick(timezone.now())
    settings.SECRET_KEY_FALLBACKS = []
    assert read_number(roll["shen91"]) == SHEN_ID
    assert find_key_findings() == []


def test_without_the_key_everything_else_opens_and_the_page_says_so(roll, world, settings):
    settings.SECRET_KEY = "a new one " * 6
    worker = signed_in("gh-worker", "worker", world.gh)
    shen = roll["shen91"]
    page = worker.get(get_person_url(shen)).text

    assert "加密密钥丢失" in page
    assert "低保" in page
    assert "查看号码" not in page

    response = worker.post(get_person_url(shen, "number/show/"), follow=True)
    assert "没有可读取的身份证号" in response.text
    assert find_key_findings() == ["identity-key"]

    worker.post(get_person_url(shen, "number/"), {"number": SHEN_ID})
    assert read_number(shen) == SHEN_ID
