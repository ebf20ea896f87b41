"""A demo year of the ten-minute living circle: gates are marked, facilities open and close, reports are checked."""

from __future__ import annotations

import tomllib
from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

from mulin.apps.nearby.actions import errands, error_reports, facilities, home_services, map_corrections, siting
from mulin.apps.nearby.actions.facilities import FacilityDetails
from mulin.apps.nearby.rules.room_plans import FIRST, MAY, ROOMS, WANTED, RoomPlanQuestion
from mulin.apps.nearby.rules.siting import SitingQuestion
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.places.models import Facility
from mulin.demo.context import DemoContext
from mulin.demo.layout import compute_latitude_e7, compute_longitude_e7, interpolate_point
from mulin.demo.schedule import get_demo_date
from mulin.demo.street_layout import list_compound_gates_closed_at_night

DATA = Path(__file__).with_suffix(".toml")
FIRST_WEEK = 5
ASKED = 352  # the demo day of the canteen analysis
NIGHT = "每天 5:30-22:00"
# The community that gets the centre of five thousand square metres, once it is approved.
ESTATE = "XZ"
ROOMS_ASKED = 232
MOST_WANTED_ROOMS = ("canteen", "insurance", "clinic")  # what residents of the estate want most

Act = Callable[..., object]  # takes `now`


class FacilitySchedule:
    """The demo year's facility events, as actions scheduled by day; `raw` is one event's table in `circle.toml`."""

    def __init__(self, stage: DemoContext, communities: set[str]) -> None:
        self.stage = stage
        self.town = stage.places.town
        self.communities = communities
        self.days: list[tuple[int, Act]] = []

    def list_scheduled_actions(self) -> list[tuple[int, Act]]:
        """Return all facility events as (day, action) pairs in date order."""
        events = tomllib.loads(DATA.read_text(encoding="utf-8"))
        for code in sorted(self.communities):
            self._schedule_night_gate_map_edits(code)
            self._schedule_adding_station_services(code, events["errand"])

        for raw in events["opened"]:
            self._schedule_action(raw["day"], raw["community"], partial(self._open_facility, raw))

        for raw in events["reported"]:
            self._schedule_action(raw["day"], raw["community"], partial(self._report_facility_problem, raw))
            if "looked" in raw:  # the day on which a worker checks the report on site
                check_report = partial(self._record_facility_problem_check, raw)
                self._schedule_action(raw["looked"], raw["community"], check_report)

        for raw in events["closed"]:
            self._schedule_action(raw["day"], raw["community"], partial(self._close_facility, raw))

        for raw in events["coming"]:  # services that come to the home
            office = self.stage.staff.get_office_member(0)
            street = self.stage.places.street
            self.days.append((FIRST_WEEK, partial(_add_home_service, raw, by=office, place=street)))

        self.days.append((ASKED, self._seed_canteen_location_analysis))
        self._schedule_action(ROOMS_ASKED, ESTATE, self._seed_community_centre_room_plan)
        return sorted(self.days, key=lambda scheduled_action: scheduled_action[0])

    def _schedule_action(self, day: int, community: str, act: Act) -> None:
        if community in self.communities:
            self.days.append((day, act))

    def _get_worker(self, raw: dict[str, Any]) -> Any:
        return self.stage.staff.get_worker(raw["community"], 0)

    def _get_facility(self, raw: dict[str, Any]) -> Facility:
        return Facility.objects.get(name=raw["name"])

    def _schedule_night_gate_map_edits(self, code: str) -> None:
        by = self.stage.staff.get_worker(code, 0)
        path = self.stage.places.communities[code].path
        for name, spot in list_compound_gates_closed_at_night(self.town.get_community_layout(code)):
            gate = partial(
                map_corrections.add_map_correction,
                kind="gate",
                points=[(compute_longitude_e7(spot), compute_latitude_e7(spot))],
                place_path=path,
                source="门卫说的，晚上也去看过",
                name=f"{name}北门",
                hours=NIGHT,
                by=by,
            )
            self.days.append((FIRST_WEEK, gate))

    def _schedule_adding_station_services(self, code: str, raw_errands: list[dict[str, Any]]) -> None:
        by = self.stage.staff.get_worker(code, 0)
        path = self.stage.places.communities[code].path

        def add_services_to_stations(now: datetime) -> None:
            for station in Facility.objects.filter(need="service", place_path=path):
                for raw in raw_errands:
                    if "communities" in raw and code not in raw["communities"]:
                        continue
                    papers = {name: "\n".join(raw[name]) for name in ("papers", "papers_en")}
                    names = {name: raw[name] for name in ("name", "name_en")}
                    errands.add_facility_errand(facility=station, by=by, now=now, **names, **papers)

        self.days.append((FIRST_WEEK, add_services_to_stations))

    def _seed_canteen_location_analysis(self, now: datetime) -> None:
        """Request, compute and publish an analysis of where to put one more canteen for residents over sixty."""
        office = self.stage.staff.get_office_member(0)
        street = self.stage.places.street
        question = SitingQuestion("canteen", who="old")
        number = siting.request_siting_study(asked=question, place=street, by=office, now=now).thread.number
        siting.compute_siting_study(number=number, now=now)
        siting.publish_siting_study(number=number, by=office, now=now)

    def _seed_community_centre_room_plan(self, now: datetime) -> None:
        """Request, compute and publish the new centre's room plan from residents' wishes."""
        office = self.stage.staff.get_office_member(0)
        estate = self.stage.places.communities[ESTATE]
        wishes = []
        for index, code in enumerate(ROOMS):
            if code in MOST_WANTED_ROOMS:
                priority = FIRST
            elif index % 2:  # the other rooms take the two lower priorities in turn
                priority = WANTED
            else:
                priority = MAY
            wishes.append((code, priority))

        spot = interpolate_point(self.town.get_community_layout(ESTATE).outline, across=50, up=50)
        question = RoomPlanQuestion(
            area_m2=5000,
            at=(compute_longitude_e7(spot), compute_latitude_e7(spot)),
            wishes=tuple(wishes),
            people=9600,
            source="香樟家园恳谈会上举手数的",
        )

        study = siting.request_community_centre_room_plan(asked=question, place=estate, by=office, now=now)
        number = study.thread.number
        siting.compute_siting_study(number=number, now=now)
        siting.publish_siting_study(number=number, by=office, now=now)

    def _open_facility(self, raw: dict[str, Any], now: datetime) -> None:
        spot = interpolate_point(self.town.get_community_layout(raw["community"]).outline, *raw["at"])
        details = FacilityDetails(
            need=raw["need"],
            name=raw["name"],
            place_path=self.stage.places.communities[raw["community"]].path,
            lat_e7=compute_latitude_e7(spot),
            lon_e7=compute_longitude_e7(spot),
            source="开张那天去看过",
            name_en=raw["name_en"],
            phone=f"000-0000-{700 + raw['day']:04d}",
            hours=raw["hours"],
            capacity=raw.get("capacity"),
            step_free=raw["step_free"],
            checked_on=to_local_date(now),
            opened_on=to_local_date(now),
        )
        facilities.add_facility(said=details, by=self._get_worker(raw), now=now)

    def _close_facility(self, raw: dict[str, Any], now: datetime) -> None:
        facilities.close_facility(facility=self._get_facility(raw), by=self._get_worker(raw), now=now)

    def _report_facility_problem(self, raw: dict[str, Any], now: datetime) -> None:
        words = raw.get("words", "")
        error_reports.report_facility_error(
            facility=self._get_facility(raw), what=raw["what"], words=words, by=ANONYMOUS, now=now
        )

    def _record_facility_problem_check(self, raw: dict[str, Any], now: datetime) -> None:
        error_reports.record_facility_error_check(
            facility=self._get_facility(raw), right=raw["right"], by=self._get_worker(raw), now=now
        )


def _add_home_service(raw: dict[str, Any], now: datetime, **action_kwargs: Any) -> None:
    home_services.add_home_service(source="打电话问过", now=now, **action_kwargs, **raw)


def seed_facility_events(stage: DemoContext, communities: set[str]) -> Iterator[datetime]:
    """Run the scheduled facility events in order, one after another from 10:00 on their days."""
    for minute, (day, action) in enumerate(FacilitySchedule(stage, communities).list_scheduled_actions()):
        # The running index is added as minutes, so events of the same day keep their order.
        now = start_of_day(get_demo_date(day)) + timedelta(hours=10, minutes=minute)
        yield now
        action(now=now)
        stage.action_count += 1
