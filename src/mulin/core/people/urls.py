"""URLs of the staff pages for residents, guests, marks and buildings."""

from __future__ import annotations

from django.urls import path

from mulin.core.people.desk import (
    buildings,
    calls,
    consents,
    departures,
    door_list,
    doors,
    editing,
    guests,
    mark_kinds,
    marks,
    merging,
    personal_details,
    resident_list,
    resident_record,
    reviews,
    vacancies,
)

app_name = "people"
urlpatterns = [
    path("desk/people/", resident_list.list_residents, name="list"),
    path("desk/people/new/", editing.add_resident, name="add"),
    path("desk/people/alike/", merging.list_duplicate_records, name="doubles"),
    path("desk/people/<uuid:uuid>/", resident_record.show_person, name="person"),
    path("desk/people/<uuid:uuid>/call/", resident_record.reveal_phone_number, name="call"),
    path("desk/people/<uuid:uuid>/called/", calls.submit_call_result, name="called"),
    path("desk/people/calls/<uuid:uuid>/", calls.undo_call_result, name="undo_call"),
    path("desk/people/<uuid:uuid>/edit/", editing.edit_resident, name="edit"),
    path("desk/people/<uuid:uuid>/particulars/", personal_details.edit_personal_details, name="particulars"),
    path("desk/people/<uuid:uuid>/number/", personal_details.edit_identity_number, name="number"),
    path("desk/people/<uuid:uuid>/number/show/", personal_details.reveal_identity_number, name="reveal_number"),
    path("desk/people/<uuid:uuid>/marks/", marks.show_add_resident_mark_form, name="add_mark"),
    path("desk/people/marks/", marks.show_resident_marks_to_review, name="marks_due"),
    path("desk/people/marks/<uuid:uuid>/", marks.review_resident_mark, name="mark"),
    path("desk/people/columns/new/", mark_kinds.add_column, name="add_column"),
    path("desk/people/mark-kinds/", mark_kinds.list_resident_mark_kinds, name="mark_kinds"),
    path("desk/people/mark-kinds/<uuid:uuid>/", mark_kinds.show_resident_mark_kind, name="mark_kind"),
    path("desk/people/<uuid:uuid>/left/", departures.register_resident_departure, name="left"),
    path("desk/people/<uuid:uuid>/back/", departures.register_resident_return, name="back"),
    path("desk/people/<uuid:uuid>/same/", merging.compare_and_merge_people, name="same"),
    path("desk/people/<uuid:uuid>/different/", merging.dismiss_duplicate_pair, name="different"),
    path("desk/people/<uuid:uuid>/apart/", merging.undo_person_merge, name="apart"),
    path("desk/people/<uuid:uuid>/consent/", consents.add_consent, name="agree"),
    path("desk/people/<uuid:uuid>/withdraw/", consents.revoke_consent, name="withdraw"),
    path("desk/people/<uuid:uuid>/delegation/", consents.add_delegation, name="entrust"),
    path("desk/people/guests/", guests.show_guest_list, name="guests"),
    path("desk/people/guests/<uuid:uuid>/edit/", guests.edit_guest, name="edit_guest"),
    path("desk/vacancies/<uuid:uuid>/", vacancies.show_vacancy, name="vacancy"),
    path("desk/delegation/<uuid:uuid>/end/", consents.terminate_delegation, name="end_trust"),
    path("desk/buildings/<uuid:uuid>/", buildings.show_building, name="building"),
    path("desk/households/<uuid:uuid>/", doors.show_door, name="household"),
    path("desk/doors/", door_list.list_doors, name="doors"),
    path("desk/people/reviews/<uuid:uuid>/", reviews.answer_record_review, name="review"),
]
