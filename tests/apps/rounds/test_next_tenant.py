"""The next tenant of a flat gets a household of her own, and nothing of the family that lived there before.

缪斑竹 and her son 缪青檀 have lived at 3幢501 under the 户号 H1, and have paid in a table of households.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.rounds.actions.tables import set_table_closed
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.queries.own import list_own_rows
from mulin.apps.surveys.queries.sampling_frame import build_sampling_frame
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions.households import move_household_members
from mulin.core.people.actions.journal import undo_change
from mulin.core.people.actions.moves import move_person, record_departure, undo_departure
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import Change, Household, Person
from mulin.core.people.personal_data import collect_personal_data
from mulin.core.places.actions import get_or_create_door
from mulin.operations.tick import run_minute_tick
from tests.apps.rounds.running_tables import act_now, create_table, type_payment
from tests.new_street import NOW, NewStreet, list_verify_findings, street
from tests.roll_pages import get_person, import_list, read_households

__all__ = ["street"]
pytestmark = pytest.mark.both_databases
FAMILY = ("缪斑竹", "缪青檀")
TENANT = "欧阳晴川"
LEFT_ON = date(2026, 12, 29)
APART = [("H1", {"缪斑竹": "head", "缪青檀": "son"}), ("", {TENANT: ""})]


@pytest.fixture(autouse=True)
def table(street: NewStreet, time_machine: TimeMachineFixture) -> Table:
    import_list(street, "户号,姓名,门牌,与户主关系\nH1,缪斑竹,3-501,户主\nH1,缪青檀,3-501,子\n")
    table = create_table("households", "", due_on=date(2027, 1, 31))
    type_payment(table.rows.get(place__code="501"), "已缴费")

    time_machine.move_to(NOW + timedelta(days=2), tick=True)
    street.sign_everybody_out()
    return table


def record_family_departure() -> None:
    for name in FAMILY:
        record_departure(person=get_person(name), on=LEFT_ON, **act_now())


def move_family(street: NewStreet) -> None:
    door = get_or_create_door(community=street.community, text="3-601", **act_now())
    family = [get_person(name) for name in FAMILY]
    move_household_members(people=family, to=door, joins=None, relations={}, on=LEFT_ON, **act_now())


def let_in(street: NewStreet, way: str) -> str:
    """Bring a tenant to 3幢501, and return her name."""
    if way == "move":
        door = get_or_create_door(community=street.community, text="3-501", **act_now())
        return move_person(person=get_person("贺敏"), to=door, **act_now()).name

    if way == "form":
        street.open("/desk/people/new/", "worker").submit(name=TENANT, door="3-501", arrival="moved_in")
    else:
        import_list(street, f"姓名,门牌\n{TENANT},3-501\n")
    return TENANT


def read_copy(name: str) -> str:
    return " ".join(row.text for section in collect_personal_data(get_person(name)) for row in section.rows)


def reads_payment(name: str) -> bool:
    own_rows = list_own_rows(Viewer(ref="login:resident", person=get_person(name).uuid))
    return any("已缴费" in answers for own_row in own_rows for _attempt, answers in own_row.attempts)


def assert_strangers(tenant: str) -> None:
    assert get_person(tenant).household_id not in {get_person(name).household_id for name in FAMILY}
    assert [word for word in (*FAMILY, "H1", "已缴费") if word in read_copy(tenant)] == []
    assert not reads_payment(tenant)
    assert tenant not in read_copy("缪斑竹")
    assert "缪青檀" in read_copy("缪斑竹")


@pytest.mark.parametrize("way", ["form", "import", "move"])
@pytest.mark.parametrize("is_typed_late", [False, True])
def test_a_tenant_follows_a_family_that_left(street: NewStreet, way: str, *, is_typed_late: bool) -> None:
    if not is_typed_late:
        record_family_departure()
    tenant = let_in(street, way)
    if is_typed_late:
        record_family_departure()

    assert_strangers(tenant)
    assert Row.objects.get(outcome="reached").change == "left"
    assert Row.objects.get(household=get_person(tenant).household).outcome == ""

    for name in FAMILY:
        undo_change(change=Change.objects.get(person__name=name, field="departure"), **act_now())
    assert_strangers(tenant)
    assert ("H1", {"缪斑竹": "head", "缪青檀": "son"}) in read_households("501")
    assert reads_payment("缪青檀")
    assert list_verify_findings() == []


@pytest.mark.parametrize("is_typed_late", [False, True])
def test_a_family_that_moves_within_the_street_takes_its_row_along(street: NewStreet, *, is_typed_late: bool) -> None:
    if not is_typed_late:
        move_family(street)
    let_in(street, "form")
    if is_typed_late:
        move_family(street)

    assert_strangers(TENANT)
    assert reads_payment("缪青檀")
    assert [number for number, _members in read_households("601")] == ["H1"]

    undo_change(change=Change.objects.get(person__name="缪斑竹", field="place"), **act_now())
    assert_strangers(TENANT)
    assert read_households("501") == APART


def test_one_list_moves_the_family_and_brings_the_tenant(street: NewStreet) -> None:
    Person.objects.filter(name__in=FAMILY).update(phone="13800000001")

    import_list(street, f"姓名,门牌,电话\n{TENANT},3-501,\n缪斑竹,3-601,13800000001\n缪青檀,3-601,13800000001\n")

    assert get_person("缪青檀").place.code == "601"
    assert_strangers(TENANT)
    assert reads_payment("缪青檀")


def test_an_ended_table_stays_with_a_family_that_is_typed_out_late(street: NewStreet, table: Table) -> None:
    let_in(street, "form")
    set_table_closed(table=table, closed=True, **act_now())

    record_family_departure()

    assert_strangers(TENANT)


def test_a_household_that_an_earlier_version_gave_to_the_tenant_is_parted(street: NewStreet) -> None:
    record_family_departure()
    let_in(street, "form")
    shared_household = get_person("缪斑竹").household
    Row.objects.filter(household=get_person(TENANT).household).update(household=shared_household)
    Person.objects.filter(name=TENANT).update(household=shared_household)
    Household.objects.update(number="")

    run_minute_tick(timezone.now())
    for name in FAMILY:
        undo_departure(person=get_person(name), **act_now())

    assert_strangers(TENANT)
    assert reads_payment("缪青檀")
    assert Row.objects.get(household=get_person(TENANT).household).change == "joined"


@pytest.mark.parametrize(
    "typed", [{"relation": "daughter", "arrival": "moved_in"}, {"arrival": "moved_in", "arrived_on": "2026-12-01"}]
)
def test_who_is_kin_or_lived_with_the_family_stays_in_its_household(street: NewStreet, typed: dict[str, str]) -> None:
    street.open("/desk/people/new/", "worker").submit(name="缪小竹", door="3-501", **typed)

    record_family_departure()

    assert [number for number, _members in read_households("501")] == ["H1"]
    assert reads_payment("缪小竹")


def test_the_row_of_an_erased_family_does_not_become_the_flats(street: NewStreet, table: Table) -> None:
    set_table_closed(table=table, closed=True, **act_now())
    record_family_departure()
    for name in FAMILY:
        erase_person(person=get_person(name), by=SYSTEM, now=timezone.now())

    let_in(street, "form")

    assert Row.objects.get(outcome="reached").household_id not in {None, get_person(TENANT).household_id}
    assert read_households("501") == [("", {TENANT: ""})]


def test_a_sample_draws_a_relet_flat_once(street: NewStreet) -> None:
    record_family_departure()
    assert len(build_sampling_frame("BG/GH/3/501/")["BG/GH/|other"]) == 1

    let_in(street, "form")

    assert build_sampling_frame("BG/GH/3/501/") == {"BG/GH/|other": [str(get_person(TENANT).household.uuid)]}
