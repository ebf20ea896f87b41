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
from mulin.core.people.data_handovers import log_data_handover
from mulin.core.people.guests import GuestDetails, get_or_create_guest
from mulin.core.people.households import create_household
from mulin.core.people.models import Mark, MarkKind, Person, Vacancy
from mulin.core.people.residence_models import RecordReview
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page
from tests.pages.samples_voice import as_worker
from tests.world import NOON


def twice() -> dict[str, Any]:
    """Somebody is registered twice."""
    home = Person.objects.get(name="王桂芳").place
    while Person.objects.filter(name="柳春燕").count() < 2:
        add_person(name="柳春燕", place=home, birth_year=1950, by=SYSTEM, now=NOON)
    return {}


def wang() -> dict[str, Any]:
    return {"uuid": Person.objects.get(name="王桂芳").uuid}


def gone() -> dict[str, Any]:
    """Somebody moved away."""
    person = Person.objects.filter(name="孟秋月").first() or add_person(
        name="孟秋月", place=Person.objects.get(name="王桂芳").place, by=SYSTEM, now=NOON
    )
    return {"uuid": record_departure(person=person, by=SYSTEM, now=NOON).uuid}


def agreed() -> dict[str, Any]:
    """A resident's consent to the use of a photo."""
    consent_fields = {"purpose": "photo", "wording": "可以用我的照片", "by": SYSTEM, "now": NOON}
    return {"uuid": record_consent(person=Person.objects.get(name="王桂芳"), **consent_fields).uuid}


def merged() -> dict[str, Any]:
    """Somebody whose second record was merged into her first."""
    if not Person.objects.filter(name="祝双全").exists():
        home = Person.objects.get(name="王桂芳").place
        keep, other = (add_person(name="祝双全", place=home, by=SYSTEM, now=NOON) for _twice in range(2))
        merge_people(keep=keep, other=other, by=SYSTEM, now=NOON)
    return {"uuid": Person.objects.get(name="祝双全").uuid}


def entrusted() -> dict[str, Any]:
    """A neighbour acts for the merged resident."""
    principal = Person.objects.get(uuid=merged()["uuid"])
    proxy = Person.objects.get(name="王桂芳")
    delegation = principal.delegations_given.first() or create_delegation(
        principal=principal, delegate=proxy, purposes=["photo"], starts_on=NOON.date(), by=SYSTEM, now=NOON
    )
    return {"uuid": delegation.uuid}


def vacant() -> dict[str, Any]:
    """Somebody's proxy has moved away."""
    if not Vacancy.objects.exists():
        home = Person.objects.get(name="王桂芳").place
        principal, proxy = (add_person(name=name, place=home, by=SYSTEM, now=NOON) for name in ("车玉英", "车向远"))
        create_delegation(
            principal=principal, delegate=proxy, purposes=["voice"], starts_on=NOON.date(), by=SYSTEM, now=NOON
        )
        record_departure(person=proxy, by=SYSTEM, now=NOON)
    return {"uuid": Vacancy.objects.earliest("pk").uuid}


def guest() -> dict[str, Any]:
    """A guest who has a resident's name."""
    twice()
    home = Person.objects.get(name="王桂芳").place_path
    return {"uuid": get_or_create_guest(name="柳春燕", phone="13800009876", place_path=home, now=NOON).uuid}


page("people:guests", lambda: guest() and {}, sign_in=as_worker, desk=True)
page("people:person", guest, sign_in=as_worker, desk=True)
page("people:edit_guest", guest, sign_in=as_worker, desk=True)
page("people:vacancy", vacant, sign_in=as_worker, desk=True)
page("people:vacancy", vacant, query="?do=close", sign_in=as_worker, desk=True)


def marked() -> dict[str, Any]:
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


def mark() -> dict[str, Any]:
    return {"uuid": Mark.objects.get(person__uuid=marked()["uuid"], kind="dibao").uuid}


def marks_due() -> dict[str, Any]:
    marked()
    return {}


def proposed() -> dict[str, Any]:
    """A column of the community's own waits for approval."""
    proposal_fields: dict[str, Any] = {"purpose": "安排节日探访", "ground": "居民委员会组织法第十条", "months": 12}
    kind = MarkKind.objects.filter(name="空巢").first() or propose_resident_mark_kind(
        place=Place.objects.get(path="BG/GH/"), name="空巢", by=SYSTEM, now=NOON, **proposal_fields
    )
    return {"uuid": kind.uuid}


page("access:wrong_consent", agreed, sign_in=as_worker, desk=True)
page("places:buildings", sign_in=as_worker, desk=True)
page("people:list", sign_in=as_worker, desk=True)
page("people:list", query="?q=王", sign_in=as_worker, desk=True)
page("people:person", wang, sign_in=as_worker, desk=True)
page("people:person", gone, sign_in=as_worker, desk=True)
page("notifications:hers", wang, sign_in=as_worker, desk=True)
page("people:add", sign_in=as_worker, desk=True)
page("people:edit", wang, sign_in=as_worker, desk=True)
page("people:person", marked, sign_in=as_worker, desk=True)
page("people:particulars", marked, sign_in=as_worker, desk=True)
page("people:number", marked, sign_in=as_worker, desk=True)
page("people:add_mark", marked, sign_in=as_worker, desk=True)
page("people:mark", mark, sign_in=as_worker, desk=True)
page("people:marks_due", marks_due, sign_in=as_worker, desk=True)
page("people:mark_kind", proposed, sign_in=as_worker, desk=True)
page("people:mark_kinds", sign_in=as_worker, desk=True)
page("people:doubles", twice, sign_in=as_worker, desk=True)
page("people:same", wang, sign_in=as_worker, desk=True)
page("people:left", wang, sign_in=as_worker, desk=True)
page("people:back", gone, sign_in=as_worker, desk=True)
page("people:agree", wang, sign_in=as_worker, desk=True)
page("people:withdraw", wang, query="?purpose=photo", sign_in=as_worker, desk=True)
page("people:entrust", wang, sign_in=as_worker, desk=True)
page("people:end_trust", entrusted, sign_in=as_worker, desk=True)
page("people:apart", merged, sign_in=as_worker, desk=True)
not_a_page("access:dealings", "leads to the resident's record")


def door_of_two_households() -> dict[str, Any]:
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


def widows_review() -> dict[str, Any]:
    door_of_two_households()
    return {"uuid": RecordReview.objects.get(person__name="柯秀云").uuid}


page("people:household", door_of_two_households, query="?do=use", sign_in=as_worker, desk=True)
page("people:review", widows_review, sign_in=as_worker, desk=True)
page("people:doors", sign_in=as_worker, desk=True)
page("people:add_column", sign_in=as_worker, desk=True)
not_a_page("list_export", "a spreadsheet")
