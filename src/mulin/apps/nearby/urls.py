"""URLs of `nearby`."""

from __future__ import annotations

from django.urls import path

from mulin.apps.nearby.desk import (
    coverage_report,
    facilities,
    from_map,
    gaps,
    home_services,
    map_files,
    room_plans,
    siting,
)
from mulin.apps.nearby.desk.drawing import former, ground_image, page
from mulin.apps.nearby.desk.facility import (
    delete_errand,
    delete_facility_photo,
    serve_facility_action,
    show_facility_staff_page,
)
from mulin.apps.nearby.views import canteens_and_errands, facility, study, within_reach

app_name = "nearby"
urlpatterns = [
    path("nearby/", within_reach.choose_home_building, name="where"),
    path("nearby/everyday/", canteens_and_errands.show_errands_or_canteens, name="everyday"),
    path("nearby/at/<uuid:uuid>/", facility.show_public_facility, name="facility"),
    path("nearby/sites/<str:number>/", study.show_siting_study_report, name="dossier"),
    path("nearby/<uuid:uuid>/", within_reach.show_nearby_facilities, name="building"),
    path("nearby/<uuid:uuid>/sheet/", within_reach.show_stairwell_poster, name="sheet"),
    path("nearby/<uuid:uuid>/sheet.pdf", within_reach.download_stairwell_poster_pdf, name="sheet_pdf"),
    path("nearby/<uuid:uuid>/<slug:need>/", within_reach.show_walking_route, name="way"),
    path("desk/nearby/", gaps.show_coverage_overview, name="overview"),
    path("desk/nearby/street/", coverage_report.show_coverage_report, name="standing"),
    path("desk/nearby/sites/", siting.list_siting_studies, name="studies"),
    path("desk/nearby/sites/new/", siting.start_siting_study, name="new_study"),
    path("desk/nearby/sites/centre/", room_plans.start_community_centre_room_plan, name="new_centre"),
    path("desk/nearby/sites/<str:number>/", siting.show_siting_study_staff_page, name="study"),
    path("desk/nearby/sites/<str:number>/try/<int:site>/", siting.try_alternative_site, name="study_try"),
    path("desk/nearby/sites/<str:number>/again/", siting.rerun_siting_study_with_constraint, name="study_again"),
    path("desk/nearby/sites/<str:number>/show/", siting.serve_siting_study_action, {"name": "show"}, name="study_show"),
    path(
        "desk/nearby/sites/<str:number>/agenda/",
        siting.serve_siting_study_action,
        {"name": "agenda"},
        name="study_agenda",
    ),
    path("desk/nearby/gaps/<slug:need>/", gaps.list_service_gaps, name="gaps"),
    path("desk/nearby/gaps/<slug:need>/<uuid:uuid>/", gaps.show_service_gap, name="gap"),
    path("desk/nearby/draw/", page.show_drawing_page, name="draw"),
    path("desk/nearby/draw/ground/", ground_image.serve_ground_image, name="ground"),
    path("desk/nearby/quality/", former.redirect_map_quality, name="quality"),
    path("desk/nearby/maps/", map_files.show_maps, name="maps"),
    path("desk/nearby/maps/<uuid:uuid>/", map_files.show_map_file, name="map_file"),
    path("desk/nearby/place/", former.redirect_position_editor, name="place"),
    path("desk/nearby/map.svg", facilities.serve_clickable_map, name="map"),
    path("desk/nearby/facilities/", facilities.list_staff_facilities, name="facilities"),
    path("desk/nearby/facilities/new/", facilities.show_new_facility_form, name="new"),
    path("desk/nearby/facilities/<uuid:uuid>/", show_facility_staff_page, name="keep"),
    path("desk/nearby/facilities/<uuid:uuid>/close/", serve_facility_action, {"name": "close"}, name="close"),
    path("desk/nearby/facilities/<uuid:uuid>/looked/", serve_facility_action, {"name": "looked"}, name="looked"),
    path(
        "desk/nearby/facilities/<uuid:uuid>/errand/", serve_facility_action, {"name": "add_errand"}, name="add_errand"
    ),
    path("desk/nearby/facilities/<uuid:uuid>/errand/<uuid:errand>/", delete_errand, name="drop_errand"),
    path(
        "desk/nearby/facilities/<uuid:uuid>/photo/", serve_facility_action, {"name": "add_picture"}, name="add_picture"
    ),
    path("desk/nearby/facilities/<uuid:uuid>/photo/<uuid:picture>/", delete_facility_photo, name="drop_picture"),
    path("desk/nearby/coming/", home_services.list_staff_home_services, name="coming"),
    path("desk/nearby/coming/<uuid:uuid>/end/", home_services.confirm_home_service_end, name="end_coming"),
    path("desk/nearby/marks/", former.redirect_map_corrections, name="marks"),
    path("desk/nearby/marks/new/<slug:kind>/", former.redirect_map_corrections, name="mark"),
    path("desk/nearby/marks/<uuid:uuid>/end/", former.redirect_map_corrections, name="unmark"),
    path("desk/nearby/from-map/facilities/", from_map.import_map_facilities, name="facilities_from_map"),
    path("desk/nearby/from-map/buildings/", from_map.import_building_positions, name="buildings_from_map"),
]
