"""Requests for a copy, a correction or erasure: who may ask, with what proof, and what is answered and recorded."""

from __future__ import annotations

import json
from datetime import date, timedelta

import pytest
from django.http import Http404

from mulin.core.access.actions import create_staff_login, disable_login
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import appoint_to_office
from mulin.core.people import actions, personal_data, queries
from mulin.core.people.actions.data_requests import ANSWER_DAYS, Correction
from mulin.core.people.models import DataRequest, Person
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY, build, later, make_viewer

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


@pytest.fixture
def wang(town):
    return actions.add_person(name="王桂芳", place=town.door, phone="13800001234", birth_year=1944, by=SYSTEM, now=NOW)


def add_resident(town, name, **details):
    return actions.add_person(name=name, place=town.door, by=SYSTEM, now=NOW, **details)


def create_request(person, by, kind="copy", *, now=NOW, proof="identity", **options):
    return actions.create_data_request(person=person, kind=kind, by=by, now=now, proof=proof, **options)


def list_entry_verbs(data_request):
    return list(Entry.objects.filter(thread=data_request.thread).order_by("seq").values_list("verb", flat=True))


def test_a_request_has_a_number_a_due_day_and_an_entry_without_her_name(town, wang):
    data_request = create_request(wang, town.worker, note="要给儿子看")

    assert data_request.due_on == TODAY + timedelta(days=ANSWER_DAYS)
    assert data_request.thread.number.startswith("GH-2026-")

    entry = Entry.objects.get(thread=data_request.thread)
    assert (entry.actor, entry.on_behalf_of) == (town.worker.ref, str(wang.uuid))
    assert "王" not in entry.payload
    assert "儿子" not in entry.payload
    assert data_request.words.text == "要给儿子看"


def test_resubmitted_form_creates_one_request(town, wang):
    first_request = create_request(wang, town.worker, key="k")
    repeated_request = create_request(wang, town.worker, key="k")

    assert repeated_request.pk == first_request.pk
    assert DataRequest.objects.count() == 1


def test_only_the_person_or_her_workers_may_create_a_request(town, wang):
    herself = Viewer(ref="login:w", person=str(wang.uuid))

    own_request = create_request(wang, herself, proof="card", channel="card")
    assert own_request.pk
    assert Entry.objects.latest("seq").on_behalf_of == ""

    with pytest.raises(Refusal):
        create_request(wang, herself, proof="identity")

    neighbour = Viewer(ref="login:x", person=str(add_resident(town, "李四").uuid))
    for other_viewer in (town.stranger, Viewer(), neighbour):
        with pytest.raises(Http404):
            create_request(wang, other_viewer)


def test_request_without_valid_proof_is_refused(town, wang):
    for proof in ("", "nonsense", "delegate"):
        with pytest.raises(Refusal):
            create_request(wang, town.worker, proof=proof)
    assert not DataRequest.objects.exists()


def test_delegate_needs_a_current_delegation_for_data_rights(town, wang):
    son = add_resident(town, "王小明")
    for proof in ("delegate", "identity"):
        with pytest.raises(Refusal):
            create_request(wang, town.worker, proof=proof, delegate=son)

    delegation_args = {"starts_on": TODAY, "ends_on": TODAY + timedelta(days=3), "by": town.worker, "now": NOW}
    actions.create_delegation(principal=wang, delegate=son, purposes=["voice"], **delegation_args)
    with pytest.raises(Refusal):
        create_request(wang, town.worker, proof="delegate", delegate=son)

    actions.create_delegation(principal=wang, delegate=son, purposes=["rights"], **delegation_args)
    data_request = create_request(wang, town.worker, proof="delegate", delegate=son)

    assert (data_request.delegate, data_request.person) == (son, wang)
    assert json.loads(Entry.objects.latest("seq").payload)["delegate"] == str(son.uuid)

    with pytest.raises(Refusal):
        create_request(wang, town.worker, proof="delegate", delegate=son, now=later(days=4))


def test_a_child_needs_her_guardian(town):
    child = add_resident(town, "小雨", birth_year=2016)
    mother = add_resident(town, "小雨妈妈")
    with pytest.raises(Refusal):
        create_request(child, town.worker)
    actions.create_delegation(
        principal=child, delegate=mother, purposes=["rights"], starts_on=TODAY, by=town.worker, now=NOW
    )

    data_request = create_request(child, town.worker, proof="delegate", delegate=mother)
    assert data_request.delegate == mother


def test_the_copy_is_given_once_and_that_is_an_entry(town, wang):
    data_request = create_request(wang, town.worker)
    granted_request = actions.grant_copy_request(request=data_request, by=town.worker, now=later(hours=1))

    assert (granted_request.state, granted_request.answered_by) == ("done", town.worker.ref)
    assert list_entry_verbs(data_request) == ["rights.asked", "rights.given"]

    with pytest.raises(Refusal):
        actions.grant_copy_request(request=data_request, by=town.worker, now=later(hours=2))
    with pytest.raises(Http404):
        actions.grant_copy_request(request=create_request(wang, town.worker), by=town.stranger, now=NOW)


@pytest.mark.parametrize(
    ("field", "right", "stored"),
    [
        ("name", "王桂方", "王桂方"),
        ("phone", "139-0000 4321", "139-0000 4321"),
        ("birth_year", "1945", 1945),
    ],
)
def test_a_correction_is_done_as_she_says(town, wang, field, right, stored):
    old_values = {"name": wang.name, "phone": wang.phone, "birth_year": wang.birth_year}
    data_request = create_request(wang, town.worker, "correction", wrong=Correction(field, "写错了", right))

    assert "写错了" not in Entry.objects.latest("seq").payload

    actions.grant_correction_request(request=data_request, by=town.worker, now=NOW)
    corrected_person = Person.objects.get(pk=wang.pk)
    assert {name: getattr(corrected_person, name) for name in old_values} == old_values | {field: stored}
    assert list_entry_verbs(data_request) == ["rights.asked", "rights.corrected"]


def test_a_wrong_address_is_put_right(town, wang):
    correction = Correction("address", wrong="3-201", right="4-502")
    data_request = create_request(wang, town.worker, "correction", wrong=correction)
    actions.grant_correction_request(request=data_request, by=town.worker, now=NOW)
    wang.refresh_from_db()

    assert wang.place.name == "4幢502"


def test_a_correction_that_cannot_be_stored_changes_nothing(town, wang):
    correction = Correction("birth_year", wrong="", right="一九四五")
    data_request = create_request(wang, town.worker, "correction", wrong=correction)
    with pytest.raises(Refusal):
        actions.grant_correction_request(request=data_request, by=town.worker, now=NOW)

    data_request.refresh_from_db()

    assert data_request.state == "open"
    assert list_entry_verbs(data_request) == ["rights.asked"]

    with pytest.raises(Refusal):
        create_request(wang, town.worker, "correction", wrong=Correction("phone", wrong="x", right=" "))

    with pytest.raises(Refusal):
        create_request(wang, town.worker, "correction")


def test_a_refusal_has_a_reason_in_words_which_only_she_and_her_workers_read(town, wang):
    data_request = create_request(wang, town.worker, "correction", wrong=Correction("other", "x", "y"))
    with pytest.raises(Refusal):
        actions.refuse_data_request(request=data_request, reason="  ", by=town.worker, now=NOW)

    actions.refuse_data_request(request=data_request, reason="户口本上就是这样写的", by=town.worker, now=NOW)
    data_request.refresh_from_db()

    assert (data_request.state, data_request.reason.text) == ("refused", "户口本上就是这样写的")
    assert "户口本" not in Entry.objects.latest("seq").payload
    assert not queries.list_data_requests(town.stranger).exists()
    assert queries.list_data_requests(Viewer(ref="login:w", person=str(wang.uuid))).get() == data_request


def test_the_office_sees_what_is_open_first_and_what_is_due_earliest(town, wang):
    older_request = create_request(wang, town.worker)
    newer_request = create_request(wang, town.worker, now=later(days=1))
    granted_request = actions.grant_copy_request(request=create_request(wang, town.worker), by=town.worker, now=NOW)

    assert list(queries.list_data_requests(town.worker)) == [older_request, newer_request, granted_request]


def test_erasure_needs_its_permission_and_does_what_the_preview_showed(town, wang):
    actions.record_consent(person=wang, purpose="news", wording="报上写我", by=town.worker, now=NOW)
    data_request = create_request(wang, town.worker, "erasure", note="不想再登记了")
    with pytest.raises(Http404):
        actions.grant_erasure_request(request=data_request, by=town.worker, now=NOW)

    # For each store: whether anything goes, and the reasons for what stays.
    previewed = {
        part.holding.name: (part.goes, list(part.stays)) for part in personal_data.preview_person_erasure(wang)
    }
    results = actions.grant_erasure_request(request=data_request, by=town.secretary, now=NOW)
    erased = {}
    for part in results:
        if part.done != personal_data.ErasureResult(gone=0):
            reasons_for_keeping = [reason for _count, reason in part.done.kept]
            erased[part.holding.name] = (part.done.gone > 0, reasons_for_keeping)

    assert erased == previewed, "what was shown before is what was done"
    assert not Person.objects.filter(pk=wang.pk).exists()

    data_request = DataRequest.objects.select_related("words").get(pk=data_request.pk)
    assert (data_request.state, data_request.person, data_request.words.text) == ("done", None, "")
    assert {line["part"] for line in json.loads(data_request.result)} == {*previewed, "traces"}
    assert list_entry_verbs(data_request) == ["rights.asked", "redacted", "rights.erased"]
    assert not list(checks.run_integrity_checks())

    with pytest.raises(Refusal):
        actions.grant_erasure_request(request=data_request, by=town.secretary, now=NOW)


def test_consent_given_as_a_delegate_ends_when_the_delegate_is_erased(town, wang):
    child = add_resident(town, "小雨", birth_year=2016)
    actions.create_delegation(
        principal=child, delegate=wang, purposes=["photo"], starts_on=TODAY, by=town.worker, now=NOW
    )
    actions.record_consent(person=child, purpose="photo", wording="可以", given_by=wang, by=town.worker, now=NOW)

    assert queries.has_consented(child, "photo", now=NOW)

    actions.grant_erasure_request(
        request=create_request(wang, town.worker, "erasure"), by=town.secretary, now=later(hours=1)
    )
    assert not queries.has_consented(child, "photo", now=later(hours=2))
    assert child.consents.get().withdrawn_at == later(hours=1)


def test_who_works_here_is_not_erased_before_the_login_is_closed(town, wang):
    login = create_staff_login(username="wang", display_name="王", place=town.gh, person=wang, by=SYSTEM, now=NOW)
    data_request = create_request(wang, town.worker, "erasure")
    with pytest.raises(Refusal):
        actions.grant_erasure_request(request=data_request, by=town.secretary, now=NOW)
    assert Person.objects.filter(pk=wang.pk).exists()

    disable_login(login, by=SYSTEM, now=NOW)
    actions.grant_erasure_request(request=data_request, by=town.secretary, now=NOW)
    assert Login.objects.get(pk=login.pk).person is None


def test_an_office_that_is_held_stays_and_one_that_ended_goes(town, wang):
    current_office = appoint_to_office(
        group=town.committee, title="委员", person=wang, starts_on=date(2025, 1, 1), by=SYSTEM, now=NOW
    )
    former_office = appoint_to_office(
        group=town.committee,
        title="楼组长",
        person=wang,
        starts_on=date(2020, 1, 1),
        ends_on=date(2021, 1, 1),
        by=SYSTEM,
        now=NOW,
    )

    actions.grant_erasure_request(request=create_request(wang, town.worker, "erasure"), by=town.secretary, now=NOW)
    current_office.refresh_from_db()
    former_office.refresh_from_db()

    assert (current_office.holder_name, former_office.holder_name) == ("王桂芳", "（已删除）")
    assert current_office.person is None


def test_requests_are_hidden_from_workers_of_another_community(town, wang):
    create_request(wang, town.worker)
    assert not queries.list_data_requests(make_viewer("worker", town.yx)).exists()
    assert queries.list_data_requests(make_viewer("office", town.street)).count() == 1
