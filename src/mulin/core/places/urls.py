"""URLs of places."""

from __future__ import annotations

from django.urls import path

from mulin.core.places import building_list, desk

app_name = "places"
urlpatterns = [
    path("desk/buildings/", building_list.list_buildings, name="buildings"),
    path("desk/places/", desk.list_places, name="list"),
    path("desk/places/<uuid:uuid>/", desk.show_place, name="place"),
    path("desk/places/<uuid:uuid>/add/", desk.add_child_place, name="add"),
]
