"""Changes to the map are entered in the register, change walking times at once, and are verified nightly.

Walks start at building 3, which stands 10 m from the road at east=500, and are rounded up to whole minutes. The market
is at east=400, a walk of 120 m: 3 minutes at the "old" pace of 0.8 m/s. `SHOP` is only 25 m away. The pharmacy lies
beyond the stairs at east=600, a walk of 175 m: 4 minutes at a wheelchair's 0.9 m/s, if the stairs have a ramp.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from django.http import Http404

from mulin.apps.nearby import checks as own_checks
from mulin.apps.nearby import entry_text
from mulin.apps.nearby.actions import errands, error_reports, facilities, home_services, map_corrections
from mulin.apps.nearby.actions.facilities import FacilityDetails, compute_facility_version
from mulin.apps.nearby.models import HomeService, Report
from mulin.apps.nearby.queries import walking_times
from mulin.core.gate import ANONYMOUS
from mulin.core.people import personal_data
from mulin.core.places.models import Facility, Place
from mulin.core.places.walking_network import load_walking_map
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Changed, Refusal
from tests import street_map
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
SHOP = FacilityDetails(
    need="market",
    name="新菜店",
    place_path="BG/GH/",
    source="去看过",
    hours="每天 6点到18点",
    **street_map.build_point(east=490, north=-5),
)


@pytest.fixture
def world() -> World:
    new_world = build_world()
    street_map.build_street_map(new_world.gh)
    return new_world


def get_walking_minutes(need: str, pace: str = "old", days: int = 0) -> int | None:
    walking_map = load_walking_map(later(days=days))

    assert walking_map

    times = walking_times.compute_walking_times(walking_map, pace)
    for nearest in walking_times.list_nearest_facilities(times, walking_map.number["BG/GH/3/"]):
        if nearest.need.code == need and nearest.facility:
            return nearest.minutes
    return None


def list_register_texts() -> list[str]:
    entries = load_thread_entries(Thread.objects.get(kind="circle"))
    descriptions = [entry_text.describe_map_or_facility_entry(entry) for entry in entries]
    return [sentence for sentence, _detail in descriptions]


def list_findings() -> list[str]:
    # A check yields its findings and, between them, numbers that report its progress.
    return [outcome.what for outcome in own_checks._verify_facilities() if not isinstance(outcome, int)]


def test_a_new_shop_changes_the_minutes_until_it_closes(world: World) -> None:
    assert get_walking_minutes("market") == 3

    shop = facilities.add_facility(said=SHOP, by=world.worker, now=NOON, key="once")
    repeated_shop = facilities.add_facility(said=SHOP, by=world.worker, now=NOON, key="once")
    assert repeated_shop == shop
    assert shop.hours == "Mo-Su 06:00-18:00"
    assert get_walking_minutes("market") == 1

    based_on = compute_facility_version(shop)
    facilities.update_facility(facility=shop, said=replace(SHOP, name="小菜店"), by=world.worker, now=NOON)
    with pytest.raises(Changed):
        facilities.update_facility(facility=shop, said=SHOP, by=world.worker, now=NOON, based_on=based_on)

    facilities.close_facility(facility=shop, by=world.worker, now=later(days=3))
    assert get_walking_minutes("market", days=2) == 1
    assert get_walking_minutes("market", days=3) == 3
    assert list_register_texts() == ["地图已新增设施：新菜店", "已更新小菜店的信息", "小菜店已停用"]
    assert not list_findings()

    Facility.objects.filter(pk=shop.pk).update(hours="Mo-Su 00:00-24:00")
    assert list_findings() == ["设施信息与台账不一致"]


@pytest.mark.parametrize("overrides", [{"hours": "看心情"}, {"source": " "}, {"need": "nothing"}, {"name": ""}])
def test_invalid_facility_is_refused_and_nothing_is_written(world: World, overrides: dict[str, str]) -> None:
    with pytest.raises(Refusal):
        facilities.add_facility(said=replace(SHOP, **overrides), by=world.worker, now=NOON)
    assert not Thread.objects.filter(kind="circle").exists()


def test_the_map_is_changed_by_those_who_work_there(world: World) -> None:
    shop = Facility.objects.get(need="market")
    for by in (world.stranger, ANONYMOUS, world.unit):
        with pytest.raises(Http404):
            facilities.close_facility(facility=shop, by=by, now=NOON)
        with pytest.raises(Http404):
            map_corrections.add_map_correction(
                kind="closed", points=[(1, 1)], place_path="BG/GH/", source="x", by=by, now=NOON
            )


def test_what_is_marked_on_the_ways_counts_at_once_and_can_be_taken_off(world: World) -> None:
    assert get_walking_minutes("pharmacy", "wheelchair") is None

    stairs = street_map.build_point(east=600, north=20)
    ramp = map_corrections.add_map_correction(
        kind="ramp",
        points=[(stairs["lon_e7"], stairs["lat_e7"])],
        place_path="BG/GH/",
        source="推着轮椅走过",
        by=world.worker,
        now=NOON,
    )
    assert get_walking_minutes("pharmacy", "wheelchair") == 4

    # Ending it twice writes one entry.
    map_corrections.end_map_correction(row=ramp, by=world.worker, now=later(days=1))
    map_corrections.end_map_correction(row=ramp, by=world.worker, now=later(days=1))
    assert get_walking_minutes("pharmacy", "wheelchair") == 4
    assert get_walking_minutes("pharmacy", "wheelchair", days=1) is None
    assert list_register_texts() == ["已新增路网标注：台阶旁有坡道", "已删除路网标注：台阶旁有坡道"]


def test_error_report_is_checked_and_its_text_is_then_deleted(world: World) -> None:
    shop = Facility.objects.get(need="market")
    for _twice in range(2):
        error_reports.report_facility_error(facility=shop, what="closed", words="", by=ANONYMOUS, now=NOON)

    error_reports.report_facility_error(facility=shop, what="hours", words="中午也关门", by=ANONYMOUS, now=NOON)

    assert Report.objects.count() == 2

    with pytest.raises(Http404):
        error_reports.record_facility_error_check(facility=shop, right=True, by=world.stranger, now=NOON)

    error_reports.record_facility_error_check(facility=shop, right=False, by=world.worker, now=later(days=1))
    assert set(Report.objects.values_list("right", "words")) == {(False, "")}
    assert list_register_texts()[-1] == "已现场核实桂花菜场，情况不属实"
    assert "中午也关门" not in "".join(Entry.objects.values_list("payload", flat=True))


def test_errands_are_listed_with_their_papers(world: World) -> None:
    clinic = Facility.objects.get(need="clinic")
    errands.add_facility_errand(facility=clinic, name="配药", papers="身份证\n医保卡\n", by=world.worker, now=NOON)
    errand = clinic.errands.get()

    assert errand.to_bring == ["身份证", "医保卡"]

    errands.remove_facility_errand(errand=errand, by=world.worker, now=NOON)
    assert list_register_texts() == ["卫生服务站新增办事项目：配药", "卫生服务站不再办理：配药"]


def test_home_service_is_found_and_erased_by_its_phone_number(world: World) -> None:
    home_service = home_services.add_home_service(
        place=Place.objects.get(path="BG/GH/"),
        name="王师傅",
        does="理发",
        phone=world.wang.phone,
        source="问过",
        by=world.worker,
        now=NOON,
    )
    store = personal_data.find_personal_data_store("nearby")

    assert store
    assert [line.text for line in store.lines(world.wang)] == ["王师傅：理发"]

    erasure = store.erase(world.wang, world.clerk, NOON)
    assert erasure.gone == 1
    assert not HomeService.objects.filter(pk=home_service.pk).exists()
    assert "王师傅" not in "".join(Entry.objects.values_list("payload", flat=True))


def test_map_of_an_earlier_day_lacks_a_later_facility(world: World) -> None:
    facilities.add_facility(said=SHOP, by=world.worker, now=NOON)
    earlier_map = load_walking_map(NOON, day=NOON.date() - timedelta(days=1))

    assert earlier_map
    assert "新菜店" not in {facility.name for facility in earlier_map.facilities}
