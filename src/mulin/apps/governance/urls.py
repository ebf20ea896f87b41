"""URLs of self-government."""

from __future__ import annotations

from django.urls import path

from mulin.apps.governance.views import communities, demands, mandates, reviews

app_name = "governance"
urlpatterns = [
    path("governance/", communities.overview, name="overview"),
    path("governance/<str:code>/", communities.community, name="community"),
    path("governance/<str:code>/demand/", demands.start, name="start"),
    path("demands/<str:number>/", demands.demand, name="demand"),
    path("demands/<str:number>/sheet.pdf", demands.sheet, name="demand_pdf"),
    path("mandates/<str:number>/", mandates.mandate, name="mandate"),
    path("ratings/<str:number>/", reviews.result, name="rating"),
    path("ratings/<str:number>/result.pdf", reviews.result_pdf, name="rating_pdf"),
    path("desk/governance/<str:code>/mandate/", mandates.grant, name="grant"),
    path("desk/meetings/<str:number>/items/<int:order>/subject/", mandates.item, name="item"),
    path("desk/meetings/<str:number>/ratings/", reviews.rate, name="rate"),
    path("desk/meetings/<str:number>/ratings/ballot.pdf", reviews.ballot, name="ballot_pdf"),
]
