"""URLs of the read API."""

from __future__ import annotations

from django.urls import path

from mulin.portal.api import document, matters, meetings, places, rates, register

app_name = "api"
urlpatterns = [
    path("", document.show_api_overview, name="about"),
    path("openapi.json", document.serve_openapi_document, name="openapi"),
    path("v1/matters", matters.list_matters_json, name="matters"),
    path("v1/matters.csv", matters.download_matters_csv, name="matters_csv"),
    path("v1/matters/<str:number>", matters.get_matter_json, name="matter"),
    path("v1/rates", rates.get_rates_json, name="rates"),
    path("v1/places", places.list_places_json, name="places"),
    path("v1/register", register.list_register_entries_json, name="register"),
    path("v1/meetings", meetings.list_meetings_json, name="meetings"),
    path("v1/meetings/<str:number>", meetings.get_meeting_json, name="meeting"),
]
