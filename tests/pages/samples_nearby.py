"""Pages of the ten-minute circle: a house with a way to something, and one that no mapped way leads to.

`street_map.build_street_map` adds the ways, a market, a pharmacy, a clinic and a canteen. It puts building 3 on the
ways, and building 88 far from any.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows. `desk=True` marks a staff page, which is checked against other sizes of type.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from datetime import datetime
from io import BytesIO
from typing import Any

from django.utils import timezone
from PIL import Image

from mulin.apps.nearby.actions import siting
from mulin.apps.nearby.actions.errands import add_facility_errand, add_facility_photo
from mulin.apps.nearby.actions.error_reports import report_facility_error
from mulin.apps.nearby.actions.home_services import add_home_service
from mulin.apps.nearby.actions.map_corrections import add_map_correction
from mulin.apps.nearby.models import Errand, HomeService, MapFile, Picture, Study
from mulin.apps.nearby.rules.room_plans import ROOMS, WANTED, RoomPlanQuestion
from mulin.apps.nearby.rules.siting import ROOMS as CENTRE
from mulin.apps.nearby.rules.siting import SITING, SitingQuestion
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.people import search
from mulin.core.people.models import Household, Person
from mulin.core.places.models import Facility, Place, Survey
from tests import street_map
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office, as_worker


def _create_map_files(community: Place, now: datetime) -> None:
    """Two map files. The second is in use, and names a bus stop and building 77, which can be taken over from it.

    A `Survey` is one import of the walking network. A map file is in use once its `survey` points to one.
    """
    ways = Survey.objects.latest("pk").data
    MapFile.objects.create(place_path="BG/", name="OpenStreetMap，map.osm", state="ready", data=ways, added_at=now)

    Place.objects.create(
        kind="building", code="77", parent=community, path=f"{community.path}77/", name="77幢", name_key="77幢"
    )
    spot = street_map.build_point(east=700, north=20)
    lon_e7 = spot["lon_e7"]
    lat_e7 = spot["lat_e7"]
    features = {
        "facilities": [["node/1", "bus", "桂花路口", lon_e7, lat_e7]],  # OpenStreetMap id, need, name and position
        "buildings": [["77幢", community.name, lon_e7, lat_e7]],  # name, the place that it lies in, and position
    }
    active_map_fields = {
        "survey": Survey.objects.latest("pk"),
        "features": json.dumps(features),
        "state": "ready",
        "data": ways,
    }
    MapFile.objects.create(place_path="BG/", name="OpenStreetMap，街道.osm", added_at=now, **active_map_fields)


@world
def create_ways_and_facilities() -> None:
    community = Place.objects.get(path="BG/GH/")
    now = timezone.now()
    street_map.build_street_map(community)
    _create_map_files(community, now)

    market = Facility.objects.get(need="market")
    add_facility_errand(facility=market, name="办菜篮子卡", papers="身份证\n一寸照片", by=SYSTEM, now=now)
    photo = BytesIO()
    Image.new("RGB", (80, 60), "tan").save(photo, "JPEG")
    add_facility_photo(facility=market, data=photo.getvalue(), caption="正门", by=SYSTEM, now=now)
    report_facility_error(facility=market, what="hours", words="中午关着门", by=ANONYMOUS, now=now)

    add_map_correction(
        kind="gate",
        points=[(street_map.LON, street_map.LAT)],
        place_path=community.path,
        source="看过",
        name="西门",
        by=SYSTEM,
        now=now,
    )
    add_home_service(
        place=community,
        name="王师傅",
        does="上门理发",
        phone="000-12345678",
        source="问过",
        fee="不收钱",
        by=SYSTEM,
        now=now,
    )


@world
def create_siting_studies() -> None:
    place = Place.objects.get(path="BG/GH/")
    now = timezone.now()
    # A study places facilities for the people who would walk to them, so building 3 gets residents of all ages.
    household = Household.objects.create(door=Place.objects.get(path="BG/GH/3/"))
    for number in range(200):
        Person.objects.create(
            name="某人", name_key="某人", household=household, place=household.door,
            place_path=household.door.path, birth_year=1940 + number % 80, added_at=now,
        )  # fmt: skip

    search.index_people(Person.objects.filter(household=household))

    # One study is answered, and one is still waiting.
    study = siting.request_siting_study(asked=SitingQuestion("clinic"), place=place, by=SYSTEM, now=now)
    siting.compute_siting_study(number=study.thread.number, now=now)
    siting.request_siting_study(asked=SitingQuestion("clinic", count=2), place=place, by=SYSTEM, now=now)

    # A plan for the rooms of a community centre.
    spot = street_map.build_point(east=450)
    question = RoomPlanQuestion(
        area_m2=5000,
        at=(spot["lon_e7"], spot["lat_e7"]),
        wishes=tuple((code, WANTED) for code in ROOMS),  # every type of room
        pace="adult",
        source="问卷",
    )
    room_plan = siting.request_community_centre_room_plan(asked=question, place=place, by=SYSTEM, now=now)
    siting.compute_siting_study(number=room_plan.thread.number, now=now)


def study_arguments_for(*, answered: bool = True, kind: str = SITING) -> Callable[[], Mapping[str, Any]]:
    """Return a function for the URL kwargs of the first study whose thread has this kind.

    `SITING` is the kind of a study of where to put a facility, and `CENTRE` that of a room plan.
    """
    studies = Study.objects.filter(thread__kind=kind).select_related("thread").order_by("pk")
    studies = studies.exclude(answer="") if answered else studies.filter(answer="")
    return lambda: {"number": studies[0].thread.number}


def get_study_site_arguments() -> Mapping[str, Any]:
    get_study_arguments = study_arguments_for()
    return {**get_study_arguments(), "site": 1}


def house_arguments_for(code: str, **more: str) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"uuid": Place.objects.get(path=f"BG/GH/{code}/").uuid, **more}


def get_shop_arguments() -> Mapping[str, Any]:
    return {"uuid": Facility.objects.get(need="market").uuid}


def get_shop_photo_arguments() -> Mapping[str, Any]:
    return {**get_shop_arguments(), "picture": Picture.objects.earliest("pk").file.uuid}


def gap_arguments_for(need: str) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"need": need, "uuid": Place.objects.get(path="BG/GH/").uuid}


page("nearby:everyday")
page("nearby:everyday", query="?need=canteen")
page("nearby:where")
page("nearby:where", query="?community=GH")
page("nearby:where", query="?community=GH&door=78")
page("nearby:building", house_arguments_for("3"))
page("nearby:building", house_arguments_for("3"), query="?pace=wheelchair&open=1")
page("nearby:building", house_arguments_for("88"))
page("nearby:way", house_arguments_for("3", need="pharmacy"))
page("nearby:way", house_arguments_for("3", need="pharmacy"), query="?pace=wheelchair")
page("nearby:facility", get_shop_arguments)
page("nearby:sheet", house_arguments_for("3"))
not_a_page("nearby:sheet_pdf", "a PDF")
not_a_page("nearby:map", "a picture")
for name in ("overview", "facilities", "new", "coming", "studies", "new_study"):
    page(f"nearby:{name}", sign_in=as_worker, desk=True)
for step in ("buildings", "facilities", "walls", "check"):
    page("nearby:draw", query=f"?step={step}", sign_in=as_worker, desk=True)
not_a_page("nearby:ground", "a picture")
for name in ("place", "quality", "marks", "mark", "unmark"):
    not_a_page(f"nearby:{name}", "a redirect")
page("nearby:maps", sign_in=as_office, desk=True)
page("nearby:maps", query="?do=upload", sign_in=as_office, desk=True)
page("nearby:map_file", lambda: {"uuid": MapFile.objects.earliest("pk").uuid}, sign_in=as_office, desk=True)
for name in ("facilities", "buildings"):
    page(f"nearby:{name}_from_map", sign_in=as_worker, desk=True)
page("nearby:gaps", lambda: {"need": "clinic"}, sign_in=as_worker, desk=True)
page("nearby:gap", gap_arguments_for("clinic"), sign_in=as_worker, desk=True)
page("nearby:gap", gap_arguments_for("pharmacy"), query="?pace=wheelchair", sign_in=as_worker, desk=True)
page("nearby:keep", get_shop_arguments, sign_in=as_worker, desk=True)
page("nearby:standing", sign_in=as_office, desk=True)
page("nearby:study", study_arguments_for(), sign_in=as_worker, desk=True)
page("nearby:study", study_arguments_for(answered=False), query="?state=asked", sign_in=as_worker, desk=True)
page("nearby:dossier", study_arguments_for(), query="?check=1", sign_in=as_worker)
page("nearby:study_try", get_study_site_arguments, sign_in=as_worker, desk=True)
page("nearby:new_centre", sign_in=as_worker, desk=True)
page("nearby:study", study_arguments_for(kind=CENTRE), query="?what=centre", sign_in=as_worker, desk=True)
page("nearby:dossier", study_arguments_for(kind=CENTRE), query="?what=centre", sign_in=as_worker)
page("nearby:keep", get_shop_arguments, query="?do=edit", sign_in=as_worker, desk=True)
page("nearby:coming", query="?do=add", sign_in=as_worker, desk=True)
page("nearby:facilities", query="?view=ask", sign_in=as_worker, desk=True)
for name in ("close", "add_errand", "add_picture", "looked"):
    page(f"nearby:{name}", get_shop_arguments, sign_in=as_worker, desk=True)
page(
    "nearby:drop_errand",
    lambda: {**get_shop_arguments(), "errand": Errand.objects.get().uuid},
    sign_in=as_worker,
    desk=True,
)
page("nearby:drop_picture", get_shop_photo_arguments, sign_in=as_worker, desk=True)
page("nearby:end_coming", lambda: {"uuid": HomeService.objects.earliest("pk").uuid}, sign_in=as_worker, desk=True)
page("nearby:study_show", study_arguments_for(), sign_in=as_office, desk=True)
page("nearby:study_agenda", study_arguments_for(), sign_in=as_office, desk=True)
