"""URLs of associations."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.culture.desk import associations as desk
from mulin.apps.culture.views import associations as views

urlpatterns: list[URLPattern] = [
    path("associations/", views.associations, name="associations"),
    path("associations/<str:number>/", views.association, name="association"),
    path("associations/<str:number>/<int:year>.pdf", views.account_pdf, name="association_pdf"),
    path("associations/<str:number>/keep/", desk.keep, name="association_keep"),
    path("desk/associations/", desk.desk, name="associations_desk"),
]
