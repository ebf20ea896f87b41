"""Who may call each action of nearby.

`@who_may` gives each action the permission that it needs. `s.do(action, by=...)` first tries the call as several people
who lack that permission here, rolling each try back, and then makes it as `by`. The test fails if one of them is
accepted, or if an action of the table is never called. `allowed=` replaces the table's entry for one call.

`UNCHECKED` lists the actions that anybody may call. Another test reads it, to see that no action is left out.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from django.core.files.base import ContentFile

from mulin.apps.nearby.actions import (
    alignment,
    drawing,
    errands,
    error_reports,
    facilities,
    home_services,
    map_corrections,
    map_files,
    path_network,
    picture_moves,
    pictures,
    positions,
    siting,
    taking_back,
)
from mulin.apps.nearby.models import Errand, MapFile, Picture
from mulin.apps.nearby.rules.room_plans import MAY, ROOMS, RoomPlanQuestion
from mulin.apps.nearby.rules.siting import FOUND, SitingQuestion
from mulin.core.places.models import EditKind, Facility, Survey
from mulin.core.records.models import Thread
from mulin.engines import reach
from tests import drawn_map, street_map
from tests.actions.permission_lines import Open, Step
from tests.actions.scenarios import Scene, who_may
from tests.world import build_jpeg

EDITOR = "map.edit"
UNCHECKED = {
    error_reports.report_facility_error: Open("anybody may say that a facility is not as listed; a worker then looks"),
    picture_moves.save_point: Step(drawing.place_building),
    picture_moves.move_picture: Step(pictures.set_picture_scale),
}


@who_may(
    {
        facilities.add_facility: EDITOR,
        facilities.update_facility: EDITOR,
        facilities.import_facilities: EDITOR,
        positions.set_building_position: EDITOR,
        positions.set_facility_position: EDITOR,
        facilities.close_facility: EDITOR,
        facilities.reopen_facility: EDITOR,
        taking_back.withdraw_facility: EDITOR,
        errands.add_facility_errand: EDITOR,
        errands.remove_facility_errand: EDITOR,
        errands.add_facility_photo: EDITOR,
        errands.remove_facility_photo: EDITOR,
        error_reports.record_facility_error_check: EDITOR,
        home_services.add_home_service: EDITOR,
        home_services.end_home_service: EDITOR,
    }
)
def test_who_may_keep_facilities_and_home_services(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    path = s.world.gh.path
    details = facilities.FacilityDetails(
        "pharmacy", "桂花药店", path, source="看过", **street_map.build_point(east=600)
    )
    facility = do(facilities.add_facility, said=details)
    do(facilities.update_facility, facility=facility, said=replace(details, phone="000-1234"))
    do(positions.set_facility_position, facility=facility, point=None)
    do(positions.set_building_position, building=s.world.door.parent, point=(street_map.LON, street_map.LAT))
    do(errands.add_facility_errand, facility=facility, name="配药", papers="医保卡")
    do(errands.remove_facility_errand, errand=Errand.objects.get())
    do(errands.add_facility_photo, facility=facility, data=build_jpeg(), caption="门口")
    do(errands.remove_facility_photo, picture=Picture.objects.get())
    do(error_reports.record_facility_error_check, facility=facility, right=True)
    do(facilities.close_facility, facility=facility)
    do(facilities.reopen_facility, facility=facility)
    do(taking_back.withdraw_facility, facility=facility)
    do(facilities.reopen_facility, facility=facility)
    # Moving a facility to the other community takes the permission both here and there ("elsewhere").
    moved_details = replace(details, place_path=s.world.yx.path)
    in_both_communities = "map.edit and map.edit elsewhere"
    do(facilities.update_facility, facility=facility, said=moved_details, allowed=in_both_communities, by=s.clerk)

    market = Facility(
        need="market", name="菜场", place_path=path, starts_on=s.today, **street_map.build_point(east=400)
    )
    do(facilities.import_facilities, rows=[market], source="地图", place_path=path)

    home_service = do(
        home_services.add_home_service, place=s.world.gh, name="王师傅", does="上门理发", source="本人说的"
    )
    do(home_services.end_home_service, row=home_service)


@who_may(
    {
        path_network.save_walking_network: EDITOR,
        map_corrections.add_map_correction: EDITOR,
        map_corrections.end_map_correction: EDITOR,
        taking_back.restore_map_correction: EDITOR,
        siting.request_siting_study: EDITOR,
        siting.request_community_centre_room_plan: EDITOR,
        siting.publish_siting_study: "meeting.call",
    }
)
def test_who_may_change_the_ways_and_request_or_publish_studies(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    place = s.world.gh
    coordinates = street_map.build_point(east=600)
    point = (coordinates["lon_e7"], coordinates["lat_e7"])
    corners = [
        {"id": corner_id, "lon7": street_map.LON + corner_id * 600 * street_map.METRE, "lat7": street_map.LAT}
        for corner_id in (1, 2)
    ]
    network = reach.from_tables(corners, [{"points": [1, 2], "name": "桂花路"}])
    do(path_network.save_walking_network, raw=network, source="走过一遍", credit="", place=place)

    street_map.build_street_map(place)
    correction = do(
        map_corrections.add_map_correction, kind=EditKind.GATE, points=[point], place_path=place.path, source="看过"
    )
    do(map_corrections.end_map_correction, row=correction)
    do(taking_back.restore_map_correction, row=correction, ends_on=None)

    do(siting.request_siting_study, asked=SitingQuestion("pharmacy"), place=place)
    question = RoomPlanQuestion(area_m2=500, at=point, wishes=tuple((code, MAY) for code in ROOMS))
    study = do(siting.request_community_centre_room_plan, asked=question, place=place)
    Thread.objects.filter(pk=study.thread_id).update(state=FOUND)  # skips the slow computation
    do(siting.publish_siting_study, number=study.thread.number, by=s.secretary)


@who_may(
    {
        map_files.upload_map: "rules.set",
        map_files.reclip_map_file: "rules.set",
        map_files.activate_uploaded_map: "rules.set",
        map_files.revert_to_previous_map: "rules.set",
        map_files.delete_map_file: "rules.set",
    }
)
def test_who_may_handle_map_files(s: Scene) -> None:
    """A `Survey` is an adopted map of the ways, and the newest is in use. Reverting names the map that is to go."""
    do = partial(s.do, by=s.steward)
    place = s.world.street
    street_map.add_walking_network()
    map_file = do(map_files.upload_map, file=ContentFile(b'<osm version="0.6"></osm>', "map.osm"), place=place)
    do(map_files.reclip_map_file, row=map_file, where="东湖", radius_km=2)
    MapFile.objects.update(state=MapFile.READY, data=Survey.objects.get().data)  # skips parsing the file
    do(map_files.activate_uploaded_map, row=map_file)
    do(map_files.revert_to_previous_map, survey=Survey.objects.latest("pk").pk, place=place)
    do(map_files.delete_map_file, row=map_file)


@who_may(
    {
        pictures.add_picture: EDITOR,
        pictures.set_picture_scale: EDITOR,
        pictures.replace_picture: EDITOR,
        pictures.fit_picture_to_marks: EDITOR,
        pictures.delete_picture_file: EDITOR,
        pictures.publish_drawing: "meeting.call",
        pictures.withdraw_drawing: "meeting.call",
        pictures.discard_picture: "map.edit and meeting.call",
        alignment.align_picture: EDITOR,
        alignment.undo_alignment: EDITOR,
        drawing.add_wall: EDITOR,
        drawing.reshape_wall: EDITOR,
        drawing.rename_mark: EDITOR,
        drawing.add_gate: EDITOR,
        drawing.move_gate: EDITOR,
        drawing.take_back_mark: EDITOR,
        drawing.restore_mark: EDITOR,
        drawing.place_building: EDITOR,
        drawing.place_facility: EDITOR,
        drawing.add_facility_on_picture: EDITOR,
        drawing.set_need_absent: EDITOR,
        drawing.set_wall_absent: EDITOR,
    }
)
def test_who_may_draw_on_a_picture(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    community = s.world.gh
    building = s.world.door.parent
    corners = ((0, 0), (1000, 0))
    picture = do(pictures.add_picture, community=community, file=drawn_map.build_picture_file())
    do(pictures.set_picture_scale, picture=picture, pixels=corners, metres=1000)

    wall = do(drawing.add_wall, picture=picture, pixels=[(100, 100)])
    do(drawing.reshape_wall, wall=wall, pixels=[(100, 100), (300, 100), (300, 300)], closed=True)
    do(drawing.rename_mark, mark=wall, name="小学")
    gate = do(drawing.add_gate, picture=picture, pixel=(200, 100))
    do(drawing.move_gate, gate=gate, pixel=(220, 100))
    do(drawing.take_back_mark, mark=gate)
    do(drawing.restore_mark, mark=gate)
    do(drawing.set_wall_absent, estate=building.parent, absent=True)

    do(drawing.place_building, picture=picture, building=building, pixel=(500, 500))
    facility = do(drawing.add_facility_on_picture, picture=picture, need="pharmacy", pixel=(600, 500))
    do(drawing.place_facility, picture=picture, facility=facility, pixel=(650, 500))
    do(drawing.set_need_absent, community=community, need="market", absent=True)
    do(pictures.publish_drawing, community=community)
    do(pictures.withdraw_drawing, community=community)

    known_points = ((1200000000, 300000000), (1200103642, 300000000))
    do(alignment.align_picture, picture=picture, pixels=corners, points=known_points)
    do(pictures.replace_picture, picture=picture, file=drawn_map.build_picture_file())
    do(pictures.fit_picture_to_marks, picture=picture, pixels=corners, points=known_points)
    do(alignment.undo_alignment, picture=picture)
    do(pictures.delete_picture_file, picture=picture)
    do(pictures.discard_picture, picture=picture)
