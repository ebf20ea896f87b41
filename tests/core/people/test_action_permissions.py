"""Who may call each action of people.

`who_may` turns a scenario into a test of the table above it, in which each action has a line that says who may call it.
`s.do(action, by=...)` first tries the call as other callers and rolls each try back, and then makes it for real as
`by`. The test fails if anybody is accepted or refused against the line, or if an action of the table is never called.

In a line, a word with a dot is a permission, held in the scenario's community; with "elsewhere" it is held in the other
community, `s.world.yx`. Any other name is a person whom `s.party` has added to the callers. Somebody after "but not"
is refused even with every permission. `allowed=` gives one call a line of its own, in place of the table's.
"""

from __future__ import annotations

from functools import partial

import pytest

from mulin.core.people import actions, guests
from mulin.core.people.actions import (
    absences,
    calls,
    data_requests,
    dwellings,
    households,
    imported_facts,
    journal,
    mark_kinds,
    marks,
    moves,
    personal_details,
    undoing,
)
from mulin.core.people.changes import departures, erasure
from mulin.core.people.declarations import personal_data
from mulin.core.people.models import ContactRecord, DataRequest, Merge, Vacancy
from mulin.core.people.models.residence import RecordReview
from mulin.core.people.rules.presence import require_present
from mulin.core.people.traces import removal
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may
from tests.core.people.journal_guard import journal_guard as journal_guard  # noqa: PLC0414 - a fixture

# These scenarios call every action, so they also show that none writes the roll outside its journal.
pytestmark = pytest.mark.usefixtures("journal_guard")

EDITOR = "people.edit"
EDITOR_OR_HERSELF = "people.edit or herself"
BOTH_PLACES = "people.edit and people.edit elsewhere"
# These functions check no permission themselves. Each is a `Step` of the action named beside it, which checks first;
# `through` is the module that makes the call. `tests.actions.test_every_action_has_a_line` reads this table.
UNCHECKED = {
    guests.get_or_create_guest: Step(dwellings.update_dwelling),
    require_present: Step(actions.record_consent),
    departures.run_departure_handlers: Step(actions.record_departure),
    departures.correct_departure: Step(actions.record_departure),
    departures.undo_departures: Step(actions.undo_departure),
    departures.record_later_death: Step(actions.record_departure),
    departures.restore_later_death: Step(journal.undo_change),
    departures.record_return_of_departed_people: Step(actions.move_person),
    erasure.erase_person: Step(actions.grant_erasure_request, through=removal),
    removal.erase_person_and_traces: Step(actions.grant_erasure_request),
    removal.erase_person_again: "a step of `mulin restore`, which only the operator can run",
    personal_data.erase_data_request_texts: Step(actions.grant_erasure_request, through=personal_data),
}


@who_may(
    {
        actions.add_person: EDITOR,
        actions.find_or_add_person: EDITOR,
        actions.bulk_register_people: EDITOR,
        actions.update_person: EDITOR,
        actions.move_person: EDITOR,
        journal.correct_change_day: EDITOR,
        journal.undo_change: EDITOR,
        journal.undo_imported_changes: EDITOR,
        journal.correct_arrival: EDITOR,
        actions.record_departure: EDITOR,
        actions.undo_departure: EDITOR,
        moves.close_vacancy_without_successor: EDITOR,
        actions.record_not_duplicates: EDITOR,
        actions.merge_people: EDITOR,
        actions.remove_second_home: EDITOR,
        actions.unmerge_people: EDITOR,
        undoing.restore_person_fields: EDITOR,
        undoing.delete_unused_people: EDITOR,
    }
)
def test_who_may_change_resident_records(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    door = s.world.door
    s.party("herself", wang)

    twin = do(actions.add_person, name="王桂方", place=door)
    do(actions.find_or_add_person, name="王桂芳", place=door)
    (imported_person,) = do(actions.bulk_register_people, listed=[actions.ImportedPerson("赵春兰", door)])
    do(actions.bulk_register_people, listed=[actions.ImportedPerson("", door, "00000001003", registered_pk=wang.pk)])
    do(journal.undo_imported_changes, changes=list(wang.changes.filter(field="phone")))
    do(actions.update_person, person=wang, name="王桂芳", phone="00000001002")
    do(journal.correct_change_day, change=wang.changes.filter(field="phone").latest("pk"), on=s.today)
    do(journal.undo_change, change=wang.changes.filter(field="phone").latest("pk"))
    do(journal.correct_arrival, person=twin, arrival="moved_in", on=s.today)
    do(actions.move_person, person=wang, to=s.world.gh)

    # Her departure ends this delegation, which leaves a vacancy to close.
    do(
        actions.create_delegation,
        principal=s.world.li,
        delegate=wang,
        purposes=["voice"],
        starts_on=s.today,
        allowed=EDITOR,
    )
    do(actions.record_departure, person=wang)
    do(moves.close_vacancy_without_successor, vacancy=Vacancy.objects.get())
    do(actions.record_departure, person=wang)  # she has left already, so this call corrects the departure
    do(actions.undo_departure, person=wang)

    do(actions.record_not_duplicates, one=wang, other=imported_person)
    do(actions.merge_people, keep=wang, other=twin, two_homes=True)
    do(actions.remove_second_home, merge=Merge.objects.get())
    do(actions.unmerge_people, merge=Merge.objects.get())
    do(undoing.restore_person_fields, person=wang, values={"phone": ""})
    do(undoing.delete_unused_people, people=[s.person("登记错的")])


@who_may({})
def test_changes_across_communities_need_both_permissions(s: Scene) -> None:
    # The table is empty because every call here brings its own line, `BOTH_PLACES`.
    do = partial(s.do, allowed=BOTH_PLACES, by=s.clerk)
    door = s.world.door
    first, second, third, fourth, fifth = (s.person(f"银杏里的{suffix}", s.world.yx) for suffix in "甲乙丙丁戊")
    do(actions.move_person, person=first, to=door)
    do(actions.update_person, person=second, name=second.name, place=door)
    do(actions.bulk_register_people, listed=[actions.ImportedPerson(third.name, door, registered_pk=third.pk)])
    do(undoing.restore_person_fields, person=fourth, values={"place_id": door.pk, "place_path": door.path})
    do(actions.record_not_duplicates, one=s.world.li, other=fifth)
    do(actions.merge_people, keep=s.world.wang, other=fifth)


@who_may(
    {
        actions.record_consent: EDITOR_OR_HERSELF,
        actions.record_consents_in_bulk: EDITOR_OR_HERSELF,
        actions.withdraw_consent: EDITOR_OR_HERSELF,
        actions.create_delegation: EDITOR,
        actions.end_delegation: EDITOR,
        actions.create_data_request: EDITOR_OR_HERSELF,
        actions.grant_copy_request: EDITOR,
        actions.grant_correction_request: EDITOR,
        actions.refuse_data_request: EDITOR,
        data_requests.record_answer_told: EDITOR,
        data_requests.undo_answer_told: EDITOR,
        actions.grant_erasure_request: "people.erase",
    }
)
def test_who_may_handle_consents_and_data_requests(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    s.party("herself", wang)
    s.party("delegate", s.world.li)
    do(actions.record_consent, person=wang, purpose="contact", wording="可以打电话")
    do(actions.record_consents_in_bulk, people=[wang], purpose="photo", wording="可以登照片")
    do(actions.withdraw_consent, person=wang, purpose="contact")
    delegation = do(
        actions.create_delegation, principal=wang, delegate=s.world.li, purposes=["voice"], starts_on=s.today
    )
    do(actions.end_delegation, delegation=delegation)

    create_request = partial(do, actions.create_data_request, person=wang, proof="card")
    kind = DataRequest.Kind

    # `proof` is how her identity was checked. She may ask for herself only with "card"; "known" means that a worker
    # vouches for her.
    copy_request = create_request(kind=kind.COPY, proof="known", allowed="people.edit but not herself")
    do(actions.grant_copy_request, request=copy_request)

    correction_request = create_request(kind=kind.CORRECTION, wrong=actions.Correction("other", "旧的", "新的"))
    do(actions.grant_correction_request, request=correction_request)

    refused_request = create_request(kind=kind.ERASURE)
    do(actions.refuse_data_request, request=refused_request, reason="还有事没办完")

    erasure_request = create_request(kind=kind.ERASURE)
    do(actions.grant_erasure_request, request=erasure_request, by=s.secretary)
    do(data_requests.record_answer_told, request=erasure_request)
    do(data_requests.undo_answer_told, request=erasure_request)


KEEPER = "people.sensitive"


@who_may(
    {
        personal_details.update_personal_details: EDITOR,
        personal_details.set_identity_number: KEEPER,
        personal_details.remove_identity_number: KEEPER,
        marks.add_resident_mark: KEEPER,
        marks.update_resident_mark: KEEPER,
        marks.confirm_resident_marks_still_true: KEEPER,
        marks.delete_resident_mark: KEEPER,
        imported_facts.save_imported_id_numbers_and_marks: KEEPER,
        imported_facts.delete_imported_id_numbers_and_marks: KEEPER,
        mark_kinds.propose_resident_mark_kind: KEEPER,
        mark_kinds.approve_resident_mark_kind: "marks.approve",
        mark_kinds.retire_resident_mark_kind: "marks.approve",
    }
)
def test_who_may_change_details_identity_numbers_and_marks(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    number = "990101193503080124"
    s.party("herself", wang)

    # Ethnicity is a sensitive detail, so changing it needs both permissions.
    do(personal_details.update_personal_details, person=wang, values={"sex": "female"})
    do(
        personal_details.update_personal_details,
        allowed=f"{EDITOR} and {KEEPER}",
        person=wang,
        values={"ethnicity": "汉族"},
    )

    # The number gives another year of birth than Wang's record. `right` says which of the two to believe.
    do(personal_details.set_identity_number, person=wang, number=number, right="number")
    do(personal_details.remove_identity_number, person=wang)

    mark = do(marks.add_resident_mark, person=wang, kind="alone")
    do(marks.update_resident_mark, mark=mark, value="", starts_on=None, ends_on=None)
    do(marks.confirm_resident_marks_still_true, marks=[mark])
    do(marks.delete_resident_mark, mark=mark)

    rows = do(imported_facts.save_imported_id_numbers_and_marks, numbers={wang.pk: number}, marks=[])
    do(imported_facts.delete_imported_id_numbers_and_marks, rows=rows)

    kind_fields = {"name": "空巢", "purpose": "安排探访", "ground": "居民委员会组织法第十条", "months": 12}
    kind = mark_kinds.propose_resident_mark_kind(place=s.world.gh, **kind_fields, **s.system)
    do(mark_kinds.propose_resident_mark_kind, place=s.world.gh, **(kind_fields | {"name": "军属"}))
    do(mark_kinds.approve_resident_mark_kind, kind=kind, by=s.clerk)
    do(mark_kinds.retire_resident_mark_kind, kind=kind, by=s.clerk)


@who_may(
    {
        households.move_household_members: EDITOR,
        households.update_household: EDITOR,
        households.request_record_handover: EDITOR,
        households.close_record_review: f"{EDITOR} and {KEEPER}",
        dwellings.update_dwelling: EDITOR,
        dwellings.correct_dwelling_change_day: EDITOR,
        dwellings.undo_dwelling_changes: EDITOR,
        dwellings.delete_imported_dwelling: EDITOR,
        marks.set_resident_column: KEEPER,
        mark_kinds.add_resident_column: KEEPER,
    }
)
def test_who_may_change_households_and_columns(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    door = s.world.door
    s.party("herself", wang)

    do(households.update_household, household=wang.household, number="H1", relations={wang: "head"}, lives_alone={})
    do(households.request_record_handover, person=wang, to=door)
    do(households.close_record_review, review=RecordReview.objects.get())
    do(marks.set_resident_column, person=wang, kind="remark", value="楼道长")
    do(mark_kinds.add_resident_column, place=s.world.gh, name="车牌号", purpose="safety")
    dwelling = do(dwellings.update_dwelling, door=door, use="let")
    change = dwelling.changes.get()
    do(dwellings.correct_dwelling_change_day, change=change, on=change.on.replace(year=2020))
    do(dwellings.undo_dwelling_changes, changes=[change])
    do(dwellings.delete_imported_dwelling, dwelling=dwelling)
    do(households.move_household_members, people=[wang], to=door, joins=None, relations={})


@who_may({absences.record_time_away: "care.work", absences.end_time_away: "care.work"})
def test_who_may_record_and_end_an_absence(s: Scene) -> None:
    s.do(absences.record_time_away, person=s.world.wang, ends_on=s.today, by=s.worker)
    s.do(absences.end_time_away, person=s.world.wang, by=s.worker)


@who_may({calls.record_call: "care.work", calls.delete_call: "care.work"})
def test_who_may_record_and_delete_calls(s: Scene) -> None:
    s.do(calls.record_call, person=s.world.wang, reached=True, by=s.worker)
    s.do(calls.delete_call, call=ContactRecord.objects.get(), by=s.worker)
