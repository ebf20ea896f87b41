"""Birth dates, identity numbers, 户籍 and marks in a residents' list.

Today is 30 June 2026. `import_people` stores the valid rows even if other rows have a problem.
"""

import json
from datetime import date
from typing import NamedTuple

import pytest
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.imports import staging
from mulin.core.imports.journal import compute_row_checksum
from mulin.core.imports.models import Import, Made
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.undo import undoing
from mulin.core.imports.value_descriptions import build_parsed_preview
from mulin.core.people import encryption
from mulin.core.people.actions.marks import confirm_resident_marks_still_true
from mulin.core.people.models import IdentityNumber, Mark, MarkKind, Person
from tests.core.imports.import_runner import get_uploads_folder, import_rows, prepare_draft, undo_last_import
from tests.core.street_setup import NOW, build

SHEN_ID = "990101193503080124"
LU_ID = "990101194606300315"
GU_ID = "990101194607010248"
ROLL = f"""姓名,性别,出生日期,身份证号,门牌,与户主关系,民族,户籍地址,标记,搬走的日子
沈桂英,女,1935-03-08,{SHEN_ID},3-101,户主,汉,桂花村六组,独居;低保,
陆阿根,男,1946-06-30,{LU_ID},3-102,01-户主,回族,,退役军人;党员,
顾秀珍,2-女,,{GU_ID},3-102,妻子,,,低保户、残疾（二级）,
蒋宝林,男,1932年11月2日,,3-302,本人,/,,独居（至2026-03-31）,
杨小兰,女,19900816,,3-401,户主,,,流动人口,
"""


class Counts(NamedTuple):
    """What `import_people` returns when no row has a problem; a problem follows these three."""

    new: int = 0
    changed: int = 0
    same: int = 0


@pytest.fixture(autouse=True)
def town(db, time_machine):
    time_machine.move_to("2026-06-30 04:00 +0000", tick=False)
    return build()


@pytest.fixture
def import_people(town):
    return lambda text, answers=None: import_rows("people", text, answers, community=town.gh)


def list_people(*columns):
    """Return a tuple for each person: the name, and then the given columns."""
    return list(Person.objects.order_by("pk").values_list("name", *columns))


def list_marks():
    return sorted(Mark.objects.values_list("person__name", "kind", "value", "ends_on"), key=str)


def list_numbers():
    return {number.person.name: encryption.decrypt_identity_number(number) for number in IdentityNumber.objects.all()}


def test_a_whole_roll_comes_in_once_and_can_be_undone(import_people):
    outcome = import_people(ROLL)

    assert outcome == Counts(new=5)
    assert list_people("birth_date", "birth_year", "sex", "relation", "ethnicity", "hukou_kind", "hukou_address") == [
        ("沈桂英", date(1935, 3, 8), 1935, "female", "head", "汉族", "", "桂花村六组"),
        ("陆阿根", date(1946, 6, 30), 1946, "male", "head", "回族", "", ""),
        ("顾秀珍", date(1946, 7, 1), 1946, "female", "spouse", "", "", ""),
        ("蒋宝林", date(1932, 11, 2), 1932, "male", "head", "", "", ""),
        ("杨小兰", date(1990, 8, 16), 1990, "female", "head", "", "newcomer", ""),
    ]
    assert list_numbers() == {"沈桂英": SHEN_ID, "陆阿根": LU_ID, "顾秀珍": GU_ID}
    assert list_marks() == [
        ("沈桂英", "alone", "", None),
        ("沈桂英", "dibao", "", None),
        ("蒋宝林", "alone", "", date(2026, 3, 31)),
        ("陆阿根", "veteran", "", None),
        ("顾秀珍", "dibao", "", None),
        ("顾秀珍", "disabled", "二级", None),
    ]

    outcome = import_people(ROLL)
    assert outcome == Counts(same=5)

    undo_last_import()
    assert list_people() == []
    assert list_marks() == []
    assert list_numbers() == {}


def test_date_under_a_moved_away_heading_becomes_the_day_of_leaving(import_people):
    # A question's key is "state:<heading>:<word>". Any date under such a heading counts as the word 是 (yes).
    # The answer "ended" says to record these people as having left.
    import_people(ROLL.replace("流动人口,", "流动人口,2026-02-01"), {"state:搬走的日子:是": "ended"})
    assert list_people("left_on")[-2:] == [("蒋宝林", None), ("杨小兰", date(2026, 2, 1))]


def test_the_preview_shows_what_was_read_and_masks_the_numbers(town):
    draft = prepare_draft("people", ROLL, community=town.gh)
    importer = IMPORT_TYPES["people"].make(by=SYSTEM, now=timezone.now(), community=town.gh)
    plan = importer.check(draft.sheet, draft.mapped)

    _line, third_row_cells = build_parsed_preview("people", draft, plan).rows[2]
    shown = {cell.label: (cell.text, cell.value) for cell in third_row_cells}

    assert shown["身份证号"] == ("990101********0248", "1946 年生")
    assert shown["性别"] == ("2-女", "女")
    assert shown["与户主关系"] == ("妻子", "配偶")
    assert shown["标签"] == ("低保户、残疾（二级）", "低保、残疾 二级")
    assert draft.answers == {"word:标记:党员": "none"}


def test_a_later_list_fills_and_corrects_and_its_undoing_puts_all_back(import_people):
    import_people("姓名,门牌,出生年份,低保,残疾等级\n沈桂英,3-101,1935,是,三级\n陆阿根,3-102,1946,,\n")
    people_before = list_people("birth_date", "birth_year", "sex")
    marks_before = list_marks()
    # For 沈桂英, the later list adds her identity number and 独居 (lives alone), says 否 (no) to the allowance 低保,
    # and changes her grade of disability from 三级 to 二级. It says nothing new about 陆阿根.
    later_list = f"姓名,门牌,身份证号,是否低保,残疾等级,独居\n沈桂英,3-101,{SHEN_ID},否,二级,√\n陆阿根,3-102,,否,/,\n"

    outcome = import_people(later_list)

    assert outcome == Counts(changed=1, same=1)
    assert list_marks() == [
        ("沈桂英", "alone", "", None),
        ("沈桂英", "dibao", "", date(2026, 6, 29)),  # a mark that no longer applies ends yesterday
        ("沈桂英", "disabled", "二级", None),
    ]
    assert list_people("birth_date", "sex")[0] == ("沈桂英", date(1935, 3, 8), "female")  # both from the number

    undo_last_import()
    assert list_people("birth_date", "birth_year", "sex") == people_before
    assert list_marks() == marks_before
    assert list_numbers() == {}


def test_a_mark_that_was_checked_since_stays_with_its_resident(import_people):
    import_people(ROLL)
    confirm_resident_marks_still_true(marks=list(Mark.objects.filter(kind="veteran")), by=SYSTEM, now=NOW)
    source = undoing.undo_whole_import(Import.objects.get(), by=SYSTEM, now=timezone.now())

    # Two rows stay, and both are listed under the resident's name.
    assert set(undoing.list_unreverted_rows(source)) == {
        ("陆阿根", "导入后已被修改"),  # the `Mark`, which has changed since the import
        ("陆阿根", "导入后登记或核实过标签"),  # the `Person`, to whom that mark belongs
    }
    assert list_people() == [("陆阿根",)]


def test_an_import_from_before_the_roll_had_these_columns_can_be_undone(import_people):
    import_people("姓名,门牌,出生年份\n沈桂英,3-101,1935\n")
    person = Person.objects.get()
    # The checksum that such an import kept covers only the columns of that time.
    values = {
        "name": "沈桂英",
        "name_key": "沈桂英",
        "household_id": person.household_id,
        "place_id": person.place_id,
        "place_path": person.place_path,
        "phone": "",
        "birth_year": 1935,
        "source_key": "",
        "source_list": "",
        "added_at": person.added_at,
        "left_on": None,
        "left_noted_at": None,
        "merged_into_id": None,
    }
    checksum = compute_row_checksum(values.values())
    # `Made.rows` maps each row that an import created to its checksum and to why an undo left it, here "" for none.
    Made.objects.filter(model="people.Person").update(rows=json.dumps({person.pk: [checksum, ""]}))

    undo_last_import()

    assert list_people() == []


@pytest.mark.parametrize(
    ("cell", "stored"),
    [
        (f"'{SHEN_ID}", SHEN_ID),  # with a spreadsheet's mark for text
        ("990101 19350308 0124", SHEN_ID),
        ("９９０１０１１９３５０３０８０１２４", SHEN_ID),
        ("990101350308012", SHEN_ID),  # the old form of 15 digits, without the century and the check digit
        ("99010119350308028x", "99010119350308028X"),
        ("990101********0124", None),
        ("990101193503080125", None),  # SHEN_ID with a wrong check digit
        ("E12345678", None),  # no identity number at all
    ],
)
def test_identity_numbers_are_normalized_or_dropped(import_people, cell, stored):
    outcome = import_people(f"姓名,门牌,身份证号\n沈桂英,3-101,{cell}\n")

    assert outcome == Counts(new=1)
    assert list_numbers().get("沈桂英") == stored


def test_rows_with_a_wrong_number_can_be_sent_back(import_people):
    text = f"姓名,门牌,身份证号\n沈桂英,3-101,990101193503080125\n陆阿根,3-102,{LU_ID}\n"
    *counts, problem = import_people(text, {"id_card:wrong": "back"})

    assert Counts(*counts) == Counts(new=1)
    assert problem == "身份证号校验不通过，请对照证件核对。"


@pytest.mark.parametrize(
    ("answer", "stored"), [("number", (date(1935, 3, 8), "female")), ("list", (date(1935, 8, 3), "male"))]
)
def test_a_day_or_sex_that_the_number_contradicts_is_asked_about(import_people, answer, stored):
    import_people(
        f"姓名,门牌,性别,出生日期,身份证号\n沈桂英,3-101,男,1935-08-03,{SHEN_ID}\n", {"id_card:differs": answer}
    )
    assert list_people("birth_date", "sex") == [("沈桂英", *stored)]


@pytest.mark.parametrize(
    ("head", "cell"), [("出生年月", "1940.10"), ("出生年月", "1940-10-01"), ("出生日期（农历）", "1940-10-12")]
)
def test_a_month_or_a_lunar_day_gives_only_the_year(import_people, head, cell):
    import_people(f"姓名,门牌,{head}\n周德明,3-201,{cell}\n")
    assert list_people("birth_year", "birth_date") == [("周德明", 1940, None)]


def test_identity_number_decides_which_person_is_meant(import_people):
    import_people(f"姓名,门牌,身份证号\n沈桂英,3-101,{SHEN_ID}\n")

    outcome = import_people(f"姓名,门牌,身份证号\n沈桂英,4-101,{SHEN_ID}\n")  # she moved
    assert outcome == Counts(changed=1)

    outcome = import_people("姓名,门牌,身份证号\n沈桂英,4-102,99010119350308028X\n")  # a namesake of her year
    assert outcome == Counts(new=1)

    # Her number under another name is taken only when the list says that it is the same person.
    *_counts, problem = import_people(f"姓名,门牌,身份证号\n沈桂瑛,4-101,{SHEN_ID}\n")
    assert "已登记在沈桂英名下" in problem
    outcome = import_people(f"姓名,门牌,身份证号,同一位\n沈桂瑛,4-101,{SHEN_ID},是\n")
    assert outcome == Counts(changed=1)

    assert list_people("place_path") == [("沈桂瑛", "BG/GH/4/101/"), ("沈桂英", "BG/GH/4/102/")]


def test_a_list_never_replaces_a_number_or_contradicts_one(import_people):
    import_people(f"姓名,门牌,身份证号\n沈桂英,3-101,{SHEN_ID}\n")

    *_counts, problem = import_people("姓名,门牌,身份证号\n沈桂英,3-101,99010119350308028X\n")
    assert "已登记的身份证号不一致。如为另一人" in problem

    *_counts, problem = import_people("姓名,门牌,性别\n沈桂英,3-101,男\n")
    assert "出生日期或性别与已登记的身份证号不一致" in problem

    # Of two rows with one number, the first is stored and the second refused.
    *_counts, problem = import_people(f"姓名,门牌,身份证号\n陆阿根,3-102,{LU_ID}\n陆阿大,3-103,{LU_ID}\n")
    assert problem == "身份证号与第 2 行重复，请核对。"
    assert list_numbers() == {"沈桂英": SHEN_ID, "陆阿根": LU_ID}


def test_a_number_whose_key_is_lost_is_taken_from_the_next_list(import_people, settings):
    import_people(ROLL)
    settings.SECRET_KEY = "another " * 8

    outcome = import_people(ROLL)

    assert outcome == Counts(changed=3, same=2)
    assert list_numbers() == {"沈桂英": SHEN_ID, "陆阿根": LU_ID, "顾秀珍": GU_ID}


def test_a_number_in_another_column_is_not_stored_in_clear(import_people):
    # A valid identity number under 编号 (`source_key`) is moved to the encrypted identity number, and gives the year of
    # birth. The other cells that contain it are dropped.
    import_people(f"编号,姓名,门牌,户籍地址,残疾等级\n{SHEN_ID},沈桂英,3-101,六组 {SHEN_ID},{SHEN_ID}\n")
    assert list_people("source_key", "hukou_address", "birth_year") == [("沈桂英", "", "", 1935)]
    assert list_numbers() == {"沈桂英": SHEN_ID}
    assert list_marks() == []


def test_a_word_that_is_not_understood_is_asked_about(import_people, town):
    text = "姓名,门牌,与户主关系,低保\n沈桂英,3-101,侄女,A类\n陆阿根,3-102,户主,申请中\n"

    assert set(prepare_draft("people", text, community=town.gh).asked_questions) == {
        "word:与户主关系:侄女",
        "word:低保:A类",
        "word:低保:申请中",
    }

    import_people(text, {"word:与户主关系:侄女": "other_kin", "word:低保:A类": "yes"})
    assert list_people("relation") == [("沈桂英", "other_kin"), ("陆阿根", "head")]
    assert list_marks() == [("沈桂英", "dibao", "A类", None)]


@pytest.mark.parametrize(
    "cell", ["低保边缘", "非低保", "低保（申请中）", "低保（已取消）", "上访人员", "残疾（精神分裂症）"]
)
def test_text_that_only_resembles_a_mark_is_not_stored(import_people, cell):
    outcome = import_people(f"姓名,门牌,人员类别\n沈桂英,3-101,{cell}\n")

    assert outcome == Counts(new=1)
    assert list_marks() == []


def test_columns_about_another_person_are_not_read(import_people):
    import_people("姓名,门牌,紧急联系人,性别,关系,民族（配偶）\n沈桂英,3-101,王建国,男,子,回族\n")
    assert list_people("sex", "relation", "ethnicity") == [("沈桂英", "", "", "")]


def test_a_newcomer_stays_one_whatever_her_hukou_is_like(import_people):
    import_people("姓名,门牌,户口性质,是否流动人口\n杨小兰,3-401,农业,是\n沈桂英,3-101,农业,否\n")
    assert list_people("hukou_kind", "hukou_area") == [("杨小兰", "newcomer", "rural"), ("沈桂英", "", "rural")]


def test_a_communitys_own_column_is_read_by_its_name_once_it_is_approved(import_people, town):
    kind_fields = {"name": "楼道", "type": "text", "months": 6, "proposed_at": NOW}
    MarkKind.objects.create(code="own1", place_path=town.gh.path, **kind_fields)
    MarkKind.objects.create(code="own2", place_path=town.yx.path, approved_at=NOW, **kind_fields)
    text = "姓名,门牌,楼道\n沈桂英,3-101,东梯\n"

    outcome = import_people(text)
    assert outcome == Counts(new=1)

    MarkKind.objects.update(approved_at=NOW)
    outcome = import_people(text)
    assert outcome == Counts(changed=1)
    assert list(Mark.objects.values_list("kind", "value", "check_due_on")) == [("own1", "东梯", date(2026, 12, 30))]


def test_staged_upload_is_encrypted_and_lost_with_the_secret_key(settings):
    staged = staging.stage_upload(ROLL.encode(), kind="people", owner="login:a", name="名单.csv", now=NOW)

    assert staged.data == ROLL.encode()
    assert SHEN_ID.encode() not in (get_uploads_folder() / f"{staged.uuid}.data").read_bytes()
    assert staging.find_staged_upload(staged.uuid, owner="login:a", now=NOW) == staged

    settings.SECRET_KEY = "another " * 8
    assert staging.find_staged_upload(staged.uuid, owner="login:a", now=NOW) is None


def test_checking_a_list_makes_no_query_per_row(
    import_people, town, django_assert_num_queries, django_assert_max_num_queries
):
    import_people(ROLL)

    def check_list(text):
        draft = prepare_draft("people", text, community=town.gh)
        IMPORT_TYPES["people"].make(by=SYSTEM, now=timezone.now(), community=town.gh).check(draft.sheet, draft.mapped)

    heading, first_row, *_other_rows = ROLL.splitlines()
    with django_assert_max_num_queries(50) as single_row_queries:
        check_list(f"{heading}\n{first_row}")
    with django_assert_num_queries(len(single_row_queries)):
        check_list(ROLL)
