"""URLs of retention and of the working calendar."""

from __future__ import annotations

from django.urls import path

from mulin.core.records import calendar_desk, desk

app_name = "records"
urlpatterns = [
    path("desk/calendar/", calendar_desk.edit_working_calendar, name="calendar"),
    path("desk/retention/", desk.list_retention_categories, name="retention"),
    path("desk/retention/<str:name>/", desk.edit_retention_period, name="kept"),
]
