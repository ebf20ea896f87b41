"""Pages about people at the desk."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person, create_delegation, merge_people, record_consent, record_departure
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.mark_kinds import propose_resident_mark_kind
from mulin.core.people.actions.marks import add_resident_mark, set_resident_column
from mulin.core.people.actions.personal_details import set_identity_number, update_personal_details
from mulin.core.people.changes.data_handovers import log_data_handover
from mulin.core.people.changes.households import create_household
from mulin.core.people.guests import GuestDetails, get_or_create_guest
from mulin.core.people.models import Mark, MarkKind, Person, Vacancy
from mulin.core.people.models.residence import RecordReview
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page
from tests.pages.samples_meetings import as_secretary
from tests.pages.samples_voice import as_worker
from tests.world import NOON


def register_duplicate_person() -> dict[str, Any]:
    """Somebody is registered twice."""
    home = Person.objects.get(name="王桂芳").place
    while Person.objects.filter(name="柳春燕").count() < 2:
        add_person(name="柳春燕", place=home, birth_year=1950, by=SYSTEM, now=NOON)
    return {}


def get_wang_arguments() -> dict[str, Any]:
    return {"uuid": Person.objects.get(name="王桂芳").uuid}


def get_departed_person_arguments() -> dict[str, Any]:
    """Somebody moved away."""
    person = Person.objects.filter(name="孟秋月").first()
    if person is None:
        home = Person.objects.get(name="王桂芳").place
        person = add_person(name="孟秋月", place=home, by=SYSTEM, now=NOON)

    departed_person = record_departure(person=person, by=SYSTEM, now=NOON)
    return {"uuid": departed_person.uuid}


def get_change_arguments() -> dict[str, Any]:
    """A resident's new 户籍地址."""
    person = Person.objects.get(name="王桂芳")
    update_personal_details(person=person, values={"hukou_address": "桂花路1号"}, by=SYSTEM, now=NOON)
    return {"uuid": person.changes.filter(field="hukou_address").latest("pk").uuid}


def get_consent_arguments() -> dict[str, Any]:
    """A resident's consent to the use of a photo."""
    person = Person.objects.get(name="王桂芳")
    consent = record_consent(person=person, purpose="photo", wording="可以用我的照片", by=SYSTEM, now=NOON)
    return {"uuid": consent.uuid}


def get_merged_person_arguments() -> dict[str, Any]:
    """Somebody whose second record was merged into her first."""
    if not Person.objects.filter(name="祝双全").exists():
        home = Person.objects.get(name="王桂芳").place
        first_record = add_person(name="祝双全", place=home, by=SYSTEM, now=NOON)
        second_record = add_person(name="祝双全", place=home, by=SYSTEM, now=NOON)
        merge_people(keep=first_record, other=second_record, by=SYSTEM, now=NOON)
    return {"uuid": Person.objects.get(name="祝双全").uuid}


def get_delegation_arguments() -> dict[str, Any]:
    """A neighbour acts for the merged resident."""
    principal = Person.objects.get(uuid=get_merged_person_arguments()["uuid"])
    proxy = Person.objects.get(name="王桂芳")
    delegation = principal.delegations_given.first()
    if delegation is None:
        delegation = create_delegation(
            principal=principal, delegate=proxy, purposes=["photo"], starts_on=NOON.date(), by=SYSTEM, now=NOON
        )
    return {"uuid": delegation.uuid}


def get_vacancy_arguments() -> dict[str, Any]:
    """Somebody's proxy has moved away."""
    if not Vacancy.objects.exists():
        home = Person.objects.get(name="王桂芳").place
        principal = add_person(name="车玉英", place=home, by=SYSTEM, now=NOON)
        proxy = add_person(name="车向远", place=home, by=SYSTEM, now=NOON)
        create_delegation(
            principal=principal, delegate=proxy, purposes=["voice"], starts_on=NOON.date(), by=SYSTEM, now=NOON
        )
        record_departure(person=proxy, by=SYSTEM, now=NOON)
    return {"uuid": Vacancy.objects.earliest("pk").uuid}


def get_guest_arguments() -> dict[str, Any]:
    """A guest who has a resident's name."""
    register_duplicate_person()
    home_path = Person.objects.get(name="王桂芳").place_path
    guest = get_or_create_guest(name="柳春燕", phone="13800009876", place_path=home_path, now=NOON)
    return {"uuid": guest.uuid}


def create_guest() -> dict[str, Any]:
    """Make sure that there is a guest, for a page that takes no arguments."""
    get_guest_arguments()
    return {}


page("people:guests", create_guest, sign_in=as_worker, desk=True)
page("people:person", get_guest_arguments, sign_in=as_worker, desk=True)
page("people:edit_guest", get_guest_arguments, sign_in=as_worker, desk=True)
page("people:vacancy", get_vacancy_arguments, sign_in=as_worker, desk=True)
page("people:vacancy", get_vacancy_arguments, query="?do=close", sign_in=as_worker, desk=True)


def get_marked_person_arguments() -> dict[str, Any]:
    """Somebody with all her particulars, a number, a mark that is due, and a handover."""
    person = Person.objects.filter(name="戚桂英").first()
    if person is None:
        common_kwargs: dict[str, Any] = {"by": SYSTEM, "now": NOON}
        person = add_person(name="戚桂英", place=Person.objects.get(name="王桂芳").place, **common_kwargs)
        set_identity_number(person=person, number="990101193503080124", **common_kwargs)
        values = {"relation": "mother", "ethnicity": "汉族", "hukou_kind": "rural", "hukou_address": "桂花村六组十二号"}
        update_personal_details(person=person, values=values, **common_kwargs)
        add_resident_mark(person=person, kind="dibao", by=SYSTEM, now=NOON - timedelta(days=365))
        add_resident_mark(person=person, kind="disabled", value="二级", **common_kwargs)
        log_data_handover(
            [person], recipient="区民政局", purpose="发高龄津贴", columns=["姓名"], viewer=SYSTEM, now=NOON
        )

    return {"uuid": person.uuid}


def get_mark_arguments() -> dict[str, Any]:
    person_uuid = get_marked_person_arguments()["uuid"]
    return {"uuid": Mark.objects.get(person__uuid=person_uuid, kind="dibao").uuid}


def create_due_mark() -> dict[str, Any]:
    get_marked_person_arguments()
    return {}


def get_proposed_mark_kind_arguments() -> dict[str, Any]:
    """A column of the community's own waits for approval."""
    kind = MarkKind.objects.filter(name="空巢").first()
    if kind is None:
        kind = propose_resident_mark_kind(
            place=Place.objects.get(path="BG/GH/"),
            name="空巢",
            purpose="安排节日探访",
            ground="居民委员会组织法第十条",
            months=12,
            by=SYSTEM,
            now=NOON,
        )
    return {"uuid": kind.uuid}


page("access:wrong_consent", get_consent_arguments, sign_in=as_worker, desk=True)
page("places:buildings", sign_in=as_worker, desk=True)
page("people:list", sign_in=as_worker, desk=True)
page("people:list", query="?q=王", sign_in=as_worker, desk=True)
page("people:person", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:person", get_departed_person_arguments, sign_in=as_worker, desk=True)
page("notifications:hers", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:add", sign_in=as_worker, desk=True)
page("people:edit", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:person", get_marked_person_arguments, sign_in=as_worker, desk=True)
page("people:changes", get_marked_person_arguments, sign_in=as_worker, desk=True)
page("people:arrival", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:change_day", get_change_arguments, sign_in=as_worker, desk=True)
page("people:undo_change", get_change_arguments, sign_in=as_worker, desk=True)
page("people:particulars", get_marked_person_arguments, sign_in=as_worker, desk=True)
page("people:number", get_marked_person_arguments, sign_in=as_worker, desk=True)
page("people:add_mark", get_marked_person_arguments, sign_in=as_worker, desk=True)
page("people:mark", get_mark_arguments, sign_in=as_worker, desk=True)
page("people:marks_due", create_due_mark, sign_in=as_worker, desk=True)
page("people:mark_kind", get_proposed_mark_kind_arguments, sign_in=as_worker, desk=True)
page("people:mark_kinds", sign_in=as_worker, desk=True)
page("people:doubles", register_duplicate_person, sign_in=as_worker, desk=True)
page("people:same", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:left", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:back", get_departed_person_arguments, sign_in=as_worker, desk=True)
page("people:agree", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:withdraw", get_wang_arguments, query="?purpose=photo", sign_in=as_worker, desk=True)
page("people:entrust", get_wang_arguments, sign_in=as_worker, desk=True)
page("people:end_trust", get_delegation_arguments, sign_in=as_worker, desk=True)
page("people:apart", get_merged_person_arguments, sign_in=as_worker, desk=True)
not_a_page("access:dealings", "leads to the resident's record")


def get_shared_door_arguments() -> dict[str, Any]:
    """A widow, a tenant beside her, and an owner who lives elsewhere."""
    if not Person.objects.filter(name="柯秀云").exists():
        common_kwargs: dict[str, Any] = {"by": SYSTEM, "now": NOON}
        building = Person.objects.get(name="王桂芳").place.parent
        door = add_place(parent=building, kind="door", code="909", name=f"{building.name}909", **common_kwargs)
        husband = add_person(name="禹大成", place=door, birth_year=1940, **common_kwargs)
        widow = add_person(name="柯秀云", place=door, birth_year=1942, **common_kwargs)
        add_person(name="冉来顺", place=door, household=create_household(door, "H2"), **common_kwargs)
        update_dwelling(door=door, use="let", owner=GuestDetails("钱有房", "00000001009"), **common_kwargs)
        set_resident_column(person=widow, kind="contact", value="禹小梅（女儿）00000001008", **common_kwargs)
        record_departure(person=husband, died=True, **common_kwargs)

    return {"uuid": Person.objects.get(name="柯秀云").place.uuid}


def get_widow_review_arguments() -> dict[str, Any]:
    get_shared_door_arguments()
    return {"uuid": RecordReview.objects.get(person__name="柯秀云").uuid}


page("people:household", get_shared_door_arguments, query="?do=use", sign_in=as_worker, desk=True)
page("people:review", get_widow_review_arguments, sign_in=as_worker, desk=True)
page("people:doors", sign_in=as_worker, desk=True)
page("people:add_column", sign_in=as_worker, desk=True)
page("full_export", sign_in=as_secretary, desk=True)
not_a_page("full_export_file", "a ZIP file")
not_a_page("list_export", "a spreadsheet")
