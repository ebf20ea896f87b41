"""URLs of associations."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.culture.desk import associations as desk
from mulin.apps.culture.views import associations as views

urlpatterns: list[URLPattern] = [
    path("associations/", views.list_associations, name="associations"),
    path("associations/<str:number>/", views.show_association, name="association"),
    path("associations/<str:number>/<int:year>.pdf", views.download_annual_account, name="association_pdf"),
    path("associations/<str:number>/keep/", desk.manage_association, name="association_keep"),
    path("desk/associations/", desk.list_managed_associations, name="associations_desk"),
]
