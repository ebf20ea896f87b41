"""The catalogue of facts: headings, parsing, values of people and households, selections and their counts.

The residents are those of `tests.sample_residents.PEOPLE`, named here by their keys:

    key     name    sex     born        age on DAY  building/door  relation  marks
    shen91  沈桂英  female  1935-03-08  91          1/101          head      alone, dibao
    lu      陆阿根  male    1946-06-30  80          1/102          head      veteran
    gu      顾秀珍  female  1946-07-01  79          1/102          spouse
    zhou    周德明  male    1940-10-12  85          2/201          head      dibao
    wu      吴月娥  female  1943-01-20  83          2/201          spouse    dibao, disabled (二级)
    son     周建华  male    1970-05-05  56          2/201          son       dibao
    shen68  沈桂英  female  1958-02-14  68          3/301          head      alone
    jiang   蒋宝林  male    1932-11-02  93          3/302          head      alone (until 2026-03-31)
    yang    杨小兰  female  1990-08-16  35          3/401          head
    long    龙志强  male    1988-12-01  37          3/401          spouse    veteran
    sun     孙阿娣  female  1938-04-04  88          3/402          head      alone
    xu      许文彬  male    1960-09-09  65          no door        head      alone

The marks are shown as 独居 (alone), 低保 (dibao), 残疾 (disabled) and 退役军人 (veteran). Building 2 stands in the
compound 桂花北院 ("BY"), and the others in 桂花新村. `lu` belongs to the party branch, `jiang` has no identity number,
and `sun` left on 2026-02-01. Only `xu` lives outside the community of `world.worker`; `world.clerk` sees the whole
street, and `world.stranger` works in another community.

Most tests use DAY, 2026-06-30, on which `lu` turns 80; a query without `on=` runs on NOON, 2026-03-02.
In a query, a repeated key means "or", and `also=key:value` adds a further condition with "and".
"""

from __future__ import annotations

from datetime import date
from urllib.parse import urlsplit

import pytest

from mulin.core.access.models import Look
from mulin.core.gate import Grant, Viewer
from mulin.core.people import facts
from mulin.core.people.facts import Condition, Selection
from mulin.core.people.models import Consent, Mark, MarkKind, Person
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.vocabulary import normalize_heading
from tests.grids import build_grids
from tests.queries import record_statements
from tests.sample_residents import DAY, Roll, build_roll
from tests.world import NOON, World, build_world

pytestmark = pytest.mark.django_db
# May read the street's residents, but not their identity numbers, ethnicity, telephones or marks.
STEWARD = Viewer(ref="login:steward", grants=(Grant("people.read", "BG/"),))


@pytest.fixture
def world() -> World:
    town = build_world()
    Person.objects.all().delete()
    return town


@pytest.fixture
def roll(world: World) -> Roll:
    return build_roll(world)


def run_selection(roll: Roll, viewer: Viewer, query: str) -> tuple[str, str]:
    """Return the roll keys of the people who match a query, and of those who could not be counted."""
    result = Selection.from_query(query).run(viewer, NOON)
    key_by_pk = {person.pk: key for key, person in roll.people.items()}
    matching_keys = sorted(key_by_pk[person.pk] for person in result.people)
    uncounted_keys = sorted(key_by_pk[person.pk] for person in result.uncounted)
    return " ".join(matching_keys), " ".join(uncounted_keys)


def update_person(roll: Roll, key: str, **values: object) -> None:
    Person.objects.filter(pk=roll[key].pk).update(**values)


def add_own_column(world: World, **overrides: object) -> MarkKind:
    """Add a kind of mark that the community of `world.worker` has defined for itself, and no other community has."""
    defaults = {"code": "keys", "name": "寄存钥匙", "months": 12, "proposed_at": NOON, "approved_at": NOON}
    return MarkKind.objects.create(place_path=world.gh.path, **defaults | overrides)


@pytest.mark.parametrize(
    ("heading", "key"),
    [
        ("姓  名", "name"),
        ("*公民身份号码", "id_number"),
        ("*出生日期\n(YYYYMMDD)", "birth_date"),
        ("现住址（社区填）", "address"),
        ("家庭\n人口数", "household_size"),
        ("村（社区）", "community"),
        ("所属网格", "grid"),
        ("是否残疾", "mark.disabled"),
        ("残疾等级", "mark.disabled.detail"),
        ("政治面貌", "politics"),
        ("紧急联系人", "mark.contact"),
        ("备注", None),
        ("（）", None),
    ],
)
def test_a_heading_finds_its_fact(world: World, heading: str, key: str | None) -> None:
    fact = facts.find_fact_by_heading(heading, facts.list_facts(world.worker))
    assert (fact.key if fact else None) == key


def test_no_heading_names_two_facts(world: World) -> None:
    keys = [normalize_heading(heading) for fact in facts.list_facts(world.clerk) for heading in fact.headings]
    assert sorted(keys) == sorted(set(keys))


@pytest.mark.parametrize(
    ("key", "text", "value"),
    [
        ("sex", "2-女", "female"),
        ("sex", "不详", None),
        ("relation", "102-户主", "head"),
        ("relation", "本人", "head"),
        ("ethnicity", "03-回", "回族"),
        ("hukou", "外来人口", "newcomer"),
        ("birth_date", "19900816", date(1990, 8, 16)),
        ("age", "80周岁", 80),
        ("mark.alone", "√", True),
        ("mark.alone", "独居", True),
        ("mark.alone", "2-否", False),
        ("mark.alone", "／", None),
        ("phone", "138****1234", None),
    ],
)
def test_a_cell_is_parsed(key: str, text: str, value: object) -> None:
    assert facts.get_facts([key])[key].parse(text) == value


@pytest.mark.parametrize(("key", "text"), [("sex", "2"), ("mark.alone", "也许"), ("id_number", "990101********0248")])
def test_a_cell_is_never_guessed(key: str, text: str) -> None:
    with pytest.raises(Refusal):
        facts.get_facts([key])[key].parse(text)


def test_values_are_typed_and_unknown_is_none(world: World, roll: Roll) -> None:
    build_grids(world.gh, roll)  # 第2网格 has building 3, and 第1网格 the rest
    people = [roll["wu"], roll["lu"], roll["jiang"]]
    # Each fact has one value for each of `people`, in that order.
    expected = {
        "age": [83, 80, 93],
        "birth_date": [date(1943, 1, 20), date(1946, 6, 30), date(1932, 11, 2)],
        "id_number": ["990101194301200620", "990101194606300315", None],
        "grid": ["第1网格", "第1网格", "第2网格"],
        "compound": ["桂花北院", "桂花新村", "桂花新村"],
        "head_name": ["周德明", "陆阿根", "蒋宝林"],
        "household_size": [3, 2, 1],
        "politics": [None, "party", None],
        "party_branch": [None, "桂花新村社区党支部", None],
        "mark": ["低保、残疾", "退役军人", None],
        "mark.alone": [None, None, False],  # None if never recorded, and False only once the mark has ended
        "mark.disabled.detail": ["二级", None, None],
        "mark.gone": [None, None, None],  # there is no such kind of mark
        "newcomer": [None, None, None],  # their kind of household registration is not recorded
    }
    keys = list(expected)
    values = facts.load_fact_values(people, keys, viewer=world.worker, day=DAY, now=NOON)

    for key, expected_values in expected.items():
        assert [values[person.pk][key] for person in people] == expected_values, key

    # One look is logged for each of the three people and each protected field.
    assert sorted(Look.objects.values_list("field", flat=True)) == ["identity"] * 3 + ["marks"] * 3


def test_the_number_of_queries_is_fixed(world: World, roll: Roll) -> None:
    keys = [fact.key for fact in facts.list_facts(world.clerk)]
    query_counts = []
    for people in ([roll["lu"]], list(roll.people.values())):
        with record_statements() as queries:
            facts.load_fact_values(people, keys, viewer=world.clerk, now=NOON)
        query_counts.append(len(queries))

    assert query_counts[0] == query_counts[1]


def test_without_permission_a_fact_is_not_offered_read_or_filtered(roll: Roll) -> None:
    keys = ["id_number", "ethnicity", "phone", "head_phone", "mark", "mark.alone"]

    offered_keys = {fact.key for fact in facts.list_facts(STEWARD)}
    assert offered_keys.isdisjoint(keys)

    values = facts.load_fact_values([roll["shen91"]], keys, viewer=STEWARD, now=NOON)
    assert values == {roll["shen91"].pk: dict.fromkeys(keys, None)}

    for query in ("mark=alone", "mark.alone=no", "also=mark:dibao", "ethnicity=汉族"):
        with pytest.raises(Refusal, match="无权"):
            run_selection(roll, STEWARD, query)
    assert not Look.objects.exists()


def test_people_outside_the_viewers_permission_are_uncounted(world: World, roll: Roll) -> None:
    worker_and_steward = Viewer(ref=world.worker.ref, grants=(*world.worker.grants, *STEWARD.grants))

    matching, uncounted = run_selection(roll, worker_and_steward, "mark=alone&on=2026-06-30")

    assert matching == "shen68 shen91"
    assert uncounted == "xu"
    assert sorted(Look.objects.values_list("subject", flat=True)) == sorted([roll["shen68"].uuid, roll["shen91"].uuid])


def test_phone_is_withheld_after_consent_is_withdrawn(world: World, roll: Roll) -> None:
    Consent.objects.create(person=roll["lu"], purpose="contact", given_at=NOON, withdrawn_at=NOON)
    values = facts.load_fact_values([roll["lu"], roll["gu"]], ["phone"], viewer=world.worker, now=NOON)
    assert [person_values["phone"] for person_values in values.values()] == [None, "13800000003"]


def test_a_household_has_its_heads_values_and_its_members_marks(world: World, roll: Roll) -> None:
    households = facts.group_households([roll["son"], roll["xu"], roll["wu"]], viewer=world.clerk, day=DAY)

    assert [[member.name for member in household.members] for household in households] == [
        ["周德明", "吴月娥", "周建华"],
        ["许文彬"],
    ]

    keys = ["name", "household_size", "mark.disabled", "mark"]
    values = facts.load_household_values(households, keys, viewer=world.clerk, day=DAY, now=NOON)
    assert [[household_values.get(key) for key in keys] for household_values in values.values()] == [
        ["周德明", 3, True, "低保、残疾"],  # the name is the head's, and the disability his wife's
        ["许文彬", None, None, "独居"],  # without a door, the size of his household is unknown
    ]


@pytest.mark.parametrize(
    ("query", "matching"),
    [
        ("age=80..&on=2026-06-30", "jiang lu shen91 wu zhou"),
        ("age=80..&on=2026-06-29", "jiang shen91 wu zhou"),  # `lu` is still 79
        ("age=80..&on=2026-01-31", "jiang shen91 sun wu zhou"),  # `sun` has not left yet
        ("age=60..79&on=2026-06-30", "gu shen68"),
        ("age=60..&also=age:80..89&sex=female&on=2026-06-30", "wu"),
        ("age=0..0&on=1990-08-16", "yang"),  # the day of her birth
        ("age=999999..", ""),
        ("birth_date=1946-01-01..1946-06-30", "lu"),
        ("birth_date=1990-08-16..1990-08-16", "yang"),
        # "<age>-<period>" finds who reaches that age, or "any" age, this "month", "next" month or this "year".
        ("birthday=80-next&on=2026-06-30", "gu"),
        ("birthday=83-next&on=2025-12-01", "wu"),
        ("birthday=80-year", "gu lu"),
        ("birthday=any-month", "shen91"),  # it is March
        ("mark=alone", "jiang shen68 shen91"),
        ("mark=alone&on=2026-04-01", "shen68 shen91"),  # the mark of `jiang` has ended
        ("mark=alone&mark=disabled&on=2026-04-01", "shen68 shen91 wu"),
        ("mark.alone=yes&mark.dibao=no", "jiang shen68"),
        ("party=yes", "lu"),
        ("building=BG/GH/BY/2/&sort=birth_year&page=2", "son wu zhou"),  # `sort` and `page` are no conditions
    ],
)
def test_a_selection_finds_its_people(world: World, roll: Roll, query: str, matching: str) -> None:
    assert run_selection(roll, world.worker, query) == (matching, "")


def test_person_lacking_a_fact_is_uncounted_unless_another_fact_excludes_her(world: World, roll: Roll) -> None:
    """Each result is a pair: the people who certainly match, and those of whom it cannot be told."""
    update_person(roll, "gu", birth_date=None)  # only her year, 1946, is left: she is 79 or 80 on DAY
    update_person(roll, "wu", birth_date=None, sex="")  # only her year, 1943, is left: she is over 80 either way
    update_person(roll, "son", birth_date=None, birth_year=None)  # he may be of any age

    assert run_selection(roll, world.worker, "age=80..&on=2026-06-30") == ("jiang lu shen91 wu zhou", "gu son")
    # A bare "80" is the code of the age band "80 and over".
    assert run_selection(roll, world.worker, "age=80&on=2026-06-30") == ("jiang lu shen91 wu zhou", "gu son")
    # On the last day of the year, `gu` has certainly had her birthday.
    assert run_selection(roll, world.worker, "age=80..&on=2026-12-31") == ("gu jiang lu shen91 wu zhou", "son")
    assert run_selection(roll, world.worker, "age=60..79&on=2026-06-30") == ("shen68", "gu son")
    # The two ranges together cover both of `gu`'s possible ages, and `son` is no spouse.
    assert run_selection(roll, world.worker, "age=60..79&age=80..&on=2026-06-30&relation=spouse") == ("gu wu", "")
    # `gu` lacks a certain age and `wu` a sex, while `son` is known to be male.
    assert run_selection(roll, world.worker, "age=80..&sex=female&on=2026-06-30") == ("shen91", "gu wu")
    # `wu`'s year of birth rules out that she turns 80 next month.
    assert run_selection(roll, world.worker, "birthday=80-next&on=2026-06-30") == ("", "gu son")

    gu = Person.objects.get(pk=roll["gu"].pk)
    assert facts.load_fact_values([gu], ["age"], viewer=world.worker, day=DAY, now=NOON) == {gu.pk: {"age": None}}


def test_the_nearest_grid_counts_and_who_has_no_door_is_uncounted(world: World, roll: Roll) -> None:
    # The first grid has both compounds; the second has building 3, which stands in one of them.
    first_grid, second_grid = build_grids(world.gh, roll)
    update_person(roll, "long", place=world.gh, place_path=world.gh.path, household=None)

    assert run_selection(roll, world.worker, f"grid={first_grid.uuid}") == ("gu lu shen91 son wu zhou", "long")
    assert run_selection(roll, world.worker, f"grid={second_grid.uuid}") == ("jiang shen68 yang", "long")
    assert run_selection(roll, world.clerk, "grid=none") == ("long xu", "")

    dibao_selection = Selection((Condition("grid", (str(first_grid.uuid),)), Condition("mark.dibao", ("yes",))), DAY)
    dibao_result = dibao_selection.run(world.worker, NOON)
    assert dibao_result.count(households=False).number == 4  # shen91, and the household of zhou, wu and son
    assert dibao_result.count(households=True).number == 2

    with pytest.raises(Refusal, match="没有该选项"):
        run_selection(roll, world.stranger, f"grid={first_grid.uuid}")


def test_an_own_column_is_a_fact_of_its_community(world: World, roll: Roll) -> None:
    kind = add_own_column(world, type="text")
    Mark.objects.create(person=roll["lu"], kind="keys", value="在102", checked_on=DAY, check_due_on=DAY)

    assert facts.find_fact_by_heading("寄存钥匙", facts.list_facts(world.stranger)) is None
    assert facts.find_fact_by_heading("寄存钥匙", facts.list_facts(world.worker)) is not None
    values = facts.load_fact_values([roll["lu"]], ["mark.keys"], viewer=world.worker, now=NOON)
    assert values == {roll["lu"].pk: {"mark.keys": "在102"}}
    # The clerk also sees `xu`. His community has no such column, so it cannot be told whether he matches.
    matching, uncounted = run_selection(roll, world.clerk, "mark.keys=yes")
    assert matching == "lu"
    assert uncounted == "xu"

    MarkKind.objects.filter(pk=kind.pk).update(retired_at=NOON)
    with pytest.raises(Refusal, match="已失效"):
        run_selection(roll, world.clerk, "mark.keys=yes")


def test_selection_round_trips_through_its_url(world: World) -> None:
    selection = Selection(day=DAY).with_conditions(Condition.between("age", 60, None), Condition.between("age", 80, 89))
    assert selection.url == "/desk/people/?age=60..&also=age%3A80..89&on=2026-06-30"
    assert Selection.from_query(urlsplit(selection.url).query) == selection
    assert selection.run(world.worker, NOON).describe() == "年龄：60 岁及以上；年龄：80 至 89 岁；截至 2026-06-30"


@pytest.mark.parametrize(
    "query", ["age=八十", "on=0001-01-01", "on=明天", "name=王", "also=x", "grid=1", "building=%00"]
)
def test_a_query_that_is_not_understood_is_refused(world: World, roll: Roll, query: str) -> None:
    with pytest.raises(Refusal):
        run_selection(roll, world.worker, query)


def test_an_own_mark_rests_while_its_resident_lives_in_another_community(world: World, roll: Roll) -> None:
    add_own_column(world)
    Mark.objects.create(person=roll["xu"], kind="keys", checked_on=DAY, check_due_on=DAY)  # `xu` lives elsewhere

    values = facts.load_fact_values([roll["xu"]], ["mark.keys"], viewer=world.clerk, now=NOON)
    matching, _uncounted = run_selection(roll, world.clerk, "mark=keys")

    assert (values[roll["xu"].pk]["mark.keys"], matching) == (None, "")
