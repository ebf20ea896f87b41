"""URLs of self-government."""

from __future__ import annotations

from django.urls import path

from mulin.apps.governance.desk.appraisals import download_appraisal_ballot, edit_committee_ratings
from mulin.apps.governance.desk.mandates import edit_agenda_item_topic_category, submit_new_mandate
from mulin.apps.governance.views import appraisals, communities, demands, mandates

app_name = "governance"
urlpatterns = [
    path("governance/", communities.show_governance_overview, name="overview"),
    path("governance/<str:code>/", communities.show_community_governance, name="community"),
    path("governance/<str:code>/demand/", demands.submit_new_demand, name="start"),
    path("demands/<str:number>/", demands.show_meeting_demand, name="demand"),
    path("demands/<str:number>/sheet.pdf", demands.download_signature_sheet, name="demand_pdf"),
    path("mandates/<str:number>/", mandates.show_mandate, name="mandate"),
    path("ratings/<str:number>/", appraisals.show_appraisal_result, name="rating"),
    path("ratings/<str:number>/result.pdf", appraisals.download_appraisal_result, name="rating_pdf"),
    path("desk/governance/<str:code>/mandate/", submit_new_mandate, name="grant"),
    path("desk/meetings/<str:number>/items/<int:order>/subject/", edit_agenda_item_topic_category, name="item"),
    path("desk/meetings/<str:number>/ratings/", edit_committee_ratings, name="rate"),
    path("desk/meetings/<str:number>/ratings/ballot.pdf", download_appraisal_ballot, name="ballot_pdf"),
]
