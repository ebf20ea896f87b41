"""URLs of `care`."""

from __future__ import annotations

from django.urls import path

from mulin.apps.care.desk import absence as absence_desk
from mulin.apps.care.desk import (
    bans,
    follow_ups,
    lists,
    overview,
    pairing_runs,
    pairs,
    people,
    weekly_visits,
)
from mulin.apps.care.desk import contacts as contacts_desk
from mulin.apps.care.views import absence, contacts, my_care, visit_reports

app_name = "care"
urlpatterns = [
    path("near-you/", contacts.show_community_contacts, name="near"),
    path("near-you/<uuid:uuid>/ask/", contacts.request_contact, name="ask"),
    path("help/", my_care.show_own_care, name="mine"),
    path("help/away/", absence.edit_own_absence, name="away"),
    path("help/at/<str:code>/", visit_reports.check_in_at_door, name="here"),
    path("help/<uuid:uuid>/", my_care.submit_own_pair_action, name="act"),
    path("help/<uuid:uuid>/plan/", my_care.plan_own_visit, name="plan"),
    path("help/<uuid:uuid>/visit/", visit_reports.report_own_visit, name="report"),
    path("help/report/<uuid:uuid>/withdraw/", visit_reports.withdraw_own_report, name="withdraw_report"),
    path("help/report/<uuid:uuid>/recording/", visit_reports.play_report_recording, name="recording"),
    path("help/face/<uuid:uuid>/", my_care.show_helper_portrait, name="face"),
    path("desk/care/", overview.show_care_overview, name="desk"),
    path("desk/care/confirm/", lists.list_visits_to_confirm, name="confirming"),
    path("desk/care/pairing/", pairing_runs.list_pairing_runs, name="runs"),
    path("desk/care/pairing/<uuid:uuid>/", pairing_runs.review_pairing_run, name="run"),
    path("desk/care/helpers/", lists.list_helpers, name="helpers"),
    path("desk/care/visits/", lists.list_visits, name="visits"),
    path("desk/care/answers/", weekly_visits.enter_signed_pair_agreements, name="answers"),
    path("desk/care/answers/letters.pdf", weekly_visits.download_all_pair_letters, name="every_letter"),
    path("desk/care/week/", weekly_visits.plan_coming_week_visits, name="week"),
    path("desk/care/week/slips.pdf", weekly_visits.download_all_visit_report_forms, name="every_slip"),
    path("desk/care/slips/", weekly_visits.enter_paper_visit_reports, name="slips"),
    path("desk/care/pairs/<uuid:uuid>/", pairs.show_pair, name="pair"),
    path("desk/care/pairs/<uuid:uuid>/act/", pairs.submit_pair_action, name="pair_act"),
    path("desk/care/pairs/<uuid:uuid>/apart/", bans.ban_existing_pair, name="apart"),
    path("desk/care/pairs/<uuid:uuid>/letters.pdf", pairs.download_pair_letters, name="letters"),
    path("desk/care/pairs/<uuid:uuid>/slip.pdf", pairs.download_visit_report_form, name="slip"),
    path("desk/care/people/<uuid:uuid>/door.pdf", people.download_door_card, name="door"),
    path("desk/care/people/<uuid:uuid>/", people.show_care_record, name="person"),
    path("desk/care/people/<uuid:uuid>/away/", absence_desk.edit_helper_absence, name="away_for"),
    path("desk/care/people/<uuid:uuid>/manages/", people.show_care_record, {"action": "manages"}, name="manages"),
    path("desk/care/pairs/<uuid:uuid>/stand-in/", absence_desk.choose_stand_in, name="stand_in"),
    path("desk/care/follow-ups/<uuid:uuid>/", follow_ups.show_follow_up, name="follow_up"),
    path("desk/care/visits/<uuid:uuid>/who/", follow_ups.correct_visit_people, name="wrong_person"),
    path("desk/care/contacts/", contacts_desk.list_household_contacts, name="contacts"),
    path("desk/care/contacts/<uuid:uuid>/end/", contacts_desk.remove_household_contact, name="end_contact"),
    path("desk/care/asks/", contacts_desk.list_contact_requests, name="asks"),
    path("desk/care/emergency/", contacts_desk.list_emergency_accesses, name="glass"),
    path("desk/care/emergency/<uuid:uuid>/", contacts_desk.show_emergency_access, name="opened"),
    path(
        "desk/care/people/<uuid:uuid>/ask/<uuid:contact>/", contacts_desk.request_contact_for_resident, name="ask_for"
    ),
    path("desk/care/people/<uuid:uuid>/assess/", people.show_care_record, {"action": "assess"}, name="assess"),
    path("desk/care/people/<uuid:uuid>/enlist/", people.show_care_record, {"action": "enlist"}, name="enlist"),
    path("desk/care/people/<uuid:uuid>/leave/", people.show_care_record, {"action": "leave"}, name="leave"),
    path("desk/care/people/<uuid:uuid>/apart/", bans.ban_pair_in_advance, name="apart_from"),
]
