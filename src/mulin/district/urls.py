"""URLs of the district's pages and of the API that a sub-district opens to its district."""

from __future__ import annotations

from django.urls import path

from mulin.district.desk import method_cards, overview, streets
from mulin.district.street import api

app_name = "district"
urlpatterns = [
    path("desk/district/", overview.show_district_overview, name="overview"),
    path("desk/district/streets/", streets.list_connected_streets, name="streets"),
    path("desk/district/streets/<uuid:uuid>/", streets.show_connected_street, name="street"),
    path("desk/district/alarms/<uuid:uuid>/", streets.show_register_history_alarm, name="alarm"),
    path("desk/district/methods/", method_cards.list_district_working_method_cards, name="cards"),
    path("desk/district/methods/<uuid:uuid>/", method_cards.show_district_working_method_card, name="card"),
    path("desk/method-offers/<uuid:uuid>/", method_cards.show_offered_working_method_card, name="offer"),
    path("api/v1/district/status", api.serve_street_status, name="status"),
    path("api/v1/district/history", api.serve_register_history, name="history"),
    path("api/v1/district/figures", api.serve_matter_figures, name="figures"),
    path("api/v1/district/distances", api.serve_resident_closeness_indicators, name="distances"),
    path("api/v1/district/methods", api.serve_working_method_cards, name="methods"),
    path("api/v1/district/offers", api.receive_offered_working_method_card, name="offers"),
]
