"""URLs of collective assets."""

from __future__ import annotations

from django.urls import path

from mulin.apps.collective.views import contracts, desk, payouts, public

app_name = "collective"
urlpatterns = [
    path("collective/", public.overview, name="overview"),
    path("collective/<str:number>/", public.village, name="board"),
    path("contracts/<str:number>/", contracts.contract, name="contract"),
    path("statements/<str:number>/", public.statement, name="statement"),
    path("statements/<str:number>/wall.pdf", public.wall, name="wall"),
    path("payouts/<str:number>/", payouts.payout, name="payout"),
    path("desk/collective/<str:number>/", desk.desk, name="desk"),
    path("desk/collective/<str:number>/members/", desk.roll, name="members"),
    path("desk/payouts/<str:number>/sheet.pdf", payouts.sheet, name="sheet"),
]
