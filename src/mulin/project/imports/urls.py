"""URLs of the import pages."""

from __future__ import annotations

from django.urls import path

from mulin.project.imports import from_map, history_views, preview, views

app_name = "imports"
urlpatterns = [
    path("desk/import/", history_views.list_past_imports, name="past"),
    path("desk/import/past/<uuid:uuid>/", history_views.show_import, name="one"),
    path("desk/import/past/<uuid:uuid>/undo/", history_views.submit_import_undo, name="undo"),
    path("desk/import/places/", views.upload_places, name="places"),
    path("desk/import/people/", views.upload_residents, name="people"),
    path("desk/import/units/", views.upload_units, name="units"),
    path("desk/import/logins/", views.upload_accounts, name="logins"),
    path("desk/import/helpers/", views.upload_helpers, name="helpers"),
    path("desk/import/homes/", views.upload_care_needs, name="homes"),
    path("desk/import/care/<slug:kind>.csv", views.download_care_template, name="care_form"),
    path("desk/import/facilities/", views.upload_facilities, name="facilities"),
    path("desk/import/facilities/facilities.csv", views.download_facilities_template, name="facilities_form"),
    path("desk/nearby/from-map/facilities/", from_map.import_map_facilities, name="facilities_from_map"),
    path("desk/nearby/from-map/buildings/", from_map.import_building_positions, name="buildings_from_map"),
    path("desk/import/books/", views.upload_books, name="books"),
    path("desk/import/books/books.csv", views.download_books_template, name="books_form"),
    path("desk/import/voices/", views.upload_external_reports, name="voices"),
    path("desk/import/voices/voices.csv", views.download_reports_template, name="voices_form"),
    path("desk/import/assets/", views.upload_village_collective_data, {"code": "assets"}, name="assets"),
    path("desk/import/contracts/", views.upload_village_collective_data, {"code": "contracts"}, name="contracts"),
    path("desk/import/stakes/", views.upload_village_collective_data, {"code": "stakes"}, name="stakes"),
    path("desk/import/people/people.csv", views.download_residents_template, name="people_form"),
    path("desk/import/form/<slug:kind>.csv", views.download_import_template, name="form"),
    path("desk/import/<uuid:uuid>/", preview.preview_upload, name="staged"),
    path("desk/import/<uuid:uuid>/left-out.csv", views.download_rejected_rows, name="left_out"),
    path("desk/import/<uuid:uuid>/drop/", views.discard_upload, name="drop"),
]
