"""URLs of the staff pages for residents, guests, marks and buildings."""

from __future__ import annotations

from django.urls import path

from mulin.core.people import (
    building_desk,
    call_desk,
    consent_desk,
    departure_desk,
    desk,
    door_desk,
    door_list,
    guest_desk,
    list_desk,
    mark_kinds_desk,
    marks_desk,
    merging_desk,
    personal_details_desk,
    record_desk,
    review_desk,
    vacancy_desk,
)

app_name = "people"
urlpatterns = [
    path("desk/people/", list_desk.list_residents, name="list"),
    path("desk/people/new/", desk.add_resident, name="add"),
    path("desk/people/alike/", merging_desk.list_duplicate_records, name="doubles"),
    path("desk/people/<uuid:uuid>/", record_desk.show_person, name="person"),
    path("desk/people/<uuid:uuid>/call/", record_desk.reveal_phone_number, name="call"),
    path("desk/people/<uuid:uuid>/called/", call_desk.submit_call_result, name="called"),
    path("desk/people/calls/<uuid:uuid>/", call_desk.undo_call_result, name="undo_call"),
    path("desk/people/<uuid:uuid>/edit/", desk.edit_resident, name="edit"),
    path("desk/people/<uuid:uuid>/particulars/", personal_details_desk.edit_personal_details, name="particulars"),
    path("desk/people/<uuid:uuid>/number/", personal_details_desk.edit_identity_number, name="number"),
    path("desk/people/<uuid:uuid>/number/show/", personal_details_desk.reveal_identity_number, name="reveal_number"),
    path("desk/people/<uuid:uuid>/marks/", marks_desk.show_add_resident_mark_form, name="add_mark"),
    path("desk/people/marks/", marks_desk.show_resident_marks_to_review, name="marks_due"),
    path("desk/people/marks/<uuid:uuid>/", marks_desk.review_resident_mark, name="mark"),
    path("desk/people/columns/new/", mark_kinds_desk.add_column, name="add_column"),
    path("desk/people/mark-kinds/", mark_kinds_desk.list_resident_mark_kinds, name="mark_kinds"),
    path("desk/people/mark-kinds/<uuid:uuid>/", mark_kinds_desk.show_resident_mark_kind, name="mark_kind"),
    path("desk/people/<uuid:uuid>/left/", departure_desk.register_resident_departure, name="left"),
    path("desk/people/<uuid:uuid>/back/", departure_desk.register_resident_return, name="back"),
    path("desk/people/<uuid:uuid>/same/", merging_desk.compare_and_merge_people, name="same"),
    path("desk/people/<uuid:uuid>/different/", merging_desk.dismiss_duplicate_pair, name="different"),
    path("desk/people/<uuid:uuid>/apart/", merging_desk.undo_person_merge, name="apart"),
    path("desk/people/<uuid:uuid>/consent/", consent_desk.add_consent, name="agree"),
    path("desk/people/<uuid:uuid>/withdraw/", consent_desk.revoke_consent, name="withdraw"),
    path("desk/people/<uuid:uuid>/delegation/", consent_desk.add_delegation, name="entrust"),
    path("desk/people/guests/", guest_desk.show_guest_list, name="guests"),
    path("desk/people/guests/<uuid:uuid>/edit/", guest_desk.edit_guest, name="edit_guest"),
    path("desk/vacancies/<uuid:uuid>/", vacancy_desk.show_vacancy, name="vacancy"),
    path("desk/delegation/<uuid:uuid>/end/", consent_desk.terminate_delegation, name="end_trust"),
    path("desk/buildings/<uuid:uuid>/", building_desk.show_building, name="building"),
    path("desk/households/<uuid:uuid>/", door_desk.show_door, name="household"),
    path("desk/doors/", door_list.list_doors, name="doors"),
    path("desk/people/reviews/<uuid:uuid>/", review_desk.answer_record_review, name="review"),
]
