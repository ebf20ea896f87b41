"""URLs of mediation."""

from __future__ import annotations

from django.urls import path

from mulin.apps.mediation import views
from mulin.apps.mediation.desk import record

app_name = "mediation"
urlpatterns = [
    path("mediation/", views.list_mediation_cases, name="cases"),
    path("mediation/<str:number>/", views.show_mediation_case, name="case"),
    path("mediation/<str:number>/<slug:name>.pdf", views.download_mediation_pdf, name="paper"),
    path("desk/mediation/new/", record.create_mediation_case, name="new"),
]
