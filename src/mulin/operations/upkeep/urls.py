"""URLs of the operator's page."""

from __future__ import annotations

from django.urls import path

from mulin.operations.upkeep import views

urlpatterns = [
    path("desk/upkeep/", views.show_system_status, name="upkeep"),
    path("desk/upkeep/<uuid:uuid>/again/", views.retry_failed_job, name="upkeep-again"),
]
