"""URLs of the election app."""

from __future__ import annotations

from django.urls import path

from mulin.apps.election.desk import candidates, election_day, overview, printouts, voters
from mulin.apps.election.views import counting, paper, public

app_name = "election"
urlpatterns = [
    path("elections/", public.list_public_elections, name="elections"),
    path("elections/rules/<slug:code>/", public.redirect_legacy_rules_page, name="rules"),
    path("elections/<str:number>/", public.show_public_election, name="election"),
    path("elections/<str:number>/wall/", public.show_ballot_count_on_projector, name="wall"),
    path("elections/<str:number>/voters/", public.show_my_voter_status, name="mine"),
    path("elections/<str:number>/sums.json", public.download_election_totals, name="sums"),
    path("elections/<str:number>/<slug:name>.pdf", paper.download_election_notice, name="notice"),
    path("count/", counting.enter_counting_access_code, name="door"),
    path("count/offline/", counting.show_offline_ballot_counting_page, name="shell"),
    path("count/worker.js", counting.serve_counting_service_worker, name="worker"),
    path("count/<uuid:uuid>/", counting.show_ballot_counting_page, name="seat"),
    path("count/<uuid:uuid>/who/", counting.show_counting_seat_status, name="who"),
    path("desk/elections/", overview.list_managed_elections, name="desk"),
    path("desk/elections/new/", overview.start_election, name="new"),
    path("desk/elections/rules/<slug:code>/", overview.redirect_legacy_rules_form, name="change_rules"),
    path("desk/elections/<str:number>/", overview.manage_election, name="keep"),
    path("desk/elections/<str:number>/register/", voters.list_election_voters, name="register"),
    path("desk/elections/<str:number>/register/many/", voters.register_voters_by_place, name="many"),
    path("desk/elections/<str:number>/register/<uuid:uuid>/", voters.manage_voter, name="voter"),
    path("desk/elections/<str:number>/candidates/", candidates.list_election_candidates, name="candidates"),
    path("desk/elections/<str:number>/candidates/<int:order>/", candidates.manage_candidate, name="candidate"),
    path("desk/elections/<str:number>/day/", election_day.manage_ballot_boxes, name="day"),
    path("desk/elections/<str:number>/tables/", election_day.manage_counting_tables, name="tables"),
    path("desk/elections/<str:number>/ballots/<int:order>.pdf", printouts.download_election_ballots, name="ballots"),
    path("desk/elections/<str:number>/<slug:name>.pdf", printouts.download_election_printout, name="paper"),
]
