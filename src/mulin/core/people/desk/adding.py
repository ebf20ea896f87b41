"""The staff page that adds a resident."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people import actions, journal
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.households import request_record_handover
from mulin.core.people.actions.personal_details import (
    update_personal_details,
)
from mulin.core.people.changes.households import create_household, list_households_at_door
from mulin.core.people.desk.households import report_unchanged_owner_phone
from mulin.core.people.desk.identity_numbers import save_typed_number
from mulin.core.people.desk.journal import report_overtaken_edit
from mulin.core.people.facts import list_detail_facts
from mulin.core.people.forms import disambiguation
from mulin.core.people.forms.move_questions import (
    OWN_HOUSEHOLD,
    build_household_field,
    find_chosen_household,
    report_open_reviews,
    resolve_typed_address,
)
from mulin.core.people.forms.person_field import resolve_person_or_guest
from mulin.core.people.forms.record import NewPersonForm
from mulin.core.people.forms.tag_fields import save_changed_tags
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import SENSITIVE, Dwelling, Edit, Household, MarkKind, Person
from mulin.core.people.queries.mark_kinds import list_mark_kinds_for_places
from mulin.core.people.rules.choices import Arrival, DoorUse, Relation
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import (
    find_community_of_path,
    list_permitted_communities,
)
from mulin.core.refusals import FieldRefusal, Question, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action


def _choose_household_for_newcomer(form: NewPersonForm, place: Place) -> Household | None:
    """Return the household that a new resident joins; ask if the door has several, or would get a second head."""
    members_by_household = list_households_at_door(place) if place.kind == Kind.DOOR else {}
    answer = form.cleaned_data["household"]
    if answer == OWN_HOUSEHOLD and members_by_household:
        return create_household(place)

    chosen = find_chosen_household(answer, members_by_household)
    candidates = [chosen] if chosen else list(members_by_household)
    if not candidates:
        return None

    is_head = form.cleaned_data["relation"] == Relation.HEAD
    first_members = [members_by_household[household][0] for household in candidates]  # a head is listed first
    has_head = any(member.relation == Relation.HEAD for member in first_members)
    would_be_second_head = is_head and has_head
    if len(candidates) == 1 and not would_be_second_head:
        return candidates[0]

    _show_household_question(form, members_by_household)
    # If the worker has chosen a household already, all that is wrong is the second head.
    require(chosen is None, _("每户只能有一位户主。如需另立一户，请选择“单独一户”。"))
    raise Question(_("%(door)s已有住户，请选择所属家庭。") % {"door": place.title})


def _show_household_question(form: NewPersonForm, members_by_household: dict[Household, list[Person]]) -> None:
    """Turn the form's `household` field into a required choice between the door's households."""
    question = build_household_field(members_by_household)
    form["household"].field.widget = question.widget
    form["household"].field.required = True


def _continue_with_known_resident(request: Request, person: Person, place: Place, phone: str) -> str:
    """Say that the typed person has a record already, and return the address of what is to be done about it."""
    viewer = request.viewer
    placeholders = {"name": person.name, "phone": phone}
    if not viewer.can("people.edit", person.place_path):
        request_record_handover(person=person, to=place, by=viewer, now=timezone.now())
        messages.success(request, _("未新建档案，核实和转出档案已列入原社区的待办。档案转入后，您会收到待办。"))
        return reverse("people:list")

    if person.left_on and not person.died:
        messages.info(request, _("%(name)s曾建立档案，请登记迁回。") % placeholders)
        return reverse("people:back", args=[person.uuid], query={"at": place.uuid})

    messages.success(request, _("%(name)s 已有档案，已为您打开。") % placeholders)
    if phone and extract_phone_digits(person.phone) != extract_phone_digits(phone):
        messages.warning(
            request, _("电话 %(phone)s 与档案不一致，未保存。如需更换电话，请使用“编辑档案”。") % placeholders
        )
    return reverse("people:person", args=[person.uuid])


def _resolve_typed_owner(form: NewPersonForm, dwelling: Dwelling, viewer: Viewer) -> Person | GuestDetails | None:
    """Return the typed owner, or None; the name of the door's present owner is not looked up again."""
    name = form.cleaned_data["owner"]
    if not name:
        return None
    if dwelling.owner and dwelling.owner.name == name:
        return GuestDetails(name, form.cleaned_data["owner_phone"])
    return resolve_person_or_guest(form, "owner", viewer)


def _save_further_facts(form: NewPersonForm, person: Person, viewer: Viewer, now: datetime) -> None:
    data = form.cleaned_data
    if details := {name: data[name] for name in ("birth_date", *form.detail_names) if data[name]}:
        update_personal_details(person=person, values=details, by=viewer, now=now)
    save_typed_number(form, person, viewer, now)
    save_changed_tags(form.tags, person, person.arrived_on, viewer, now)


def _save_dwelling(
    request: Request, form: NewPersonForm, dwelling: Dwelling, owner: Person | GuestDetails | None, now: datetime
) -> None:
    """Store the door's use and owner from the day of arrival; what is left empty stays."""
    data = form.cleaned_data
    if not data["use"] and not owner:
        return
    if dwelling.door.kind != Kind.DOOR:
        raise FieldRefusal("door", _("登记房屋使用或房东，请填写门牌。"))

    phone = data["owner_phone"]
    with journal.record_edit(Edit.Source.REGISTRATION, by=request.viewer, now=now, on=data["arrived_on"]):
        saved = update_dwelling(
            door=dwelling.door, use=data["use"] or None, owner=owner, owner_phone=phone, by=request.viewer, now=now
        )

    report_unchanged_owner_phone(request, saved, phone)
    if dwelling.owner and saved.owner != dwelling.owner:
        text = _("该房屋原登记的房东为%(name)s。如不应更换，请在门牌页面的“房屋变动记录”中撤销。")
        messages.warning(request, text % {"name": dwelling.owner.name})


def _report_unsaved_facts(request: Request, form: NewPersonForm) -> None:
    """Name what was typed for somebody who turned out to have a record."""
    tag_names = [tag.tick_name if tag.kind.is_flag else tag.value_name for tag in form.tags]
    names = ["number", *form.detail_names, "use", "owner", *tag_names]
    if labels := [str(form[name].label) for name in names if form.cleaned_data.get(name)]:
        text = _("本次填写的%(facts)s未写入已有档案，请核对。")
        messages.warning(request, text % {"facts": _("、").join(labels)})


def _get_dwelling(door: Place) -> Dwelling:
    return Dwelling.objects.filter(door=door).select_related("door", "owner").first() or Dwelling(door=door)


def _save_new_resident(request: Request, form: NewPersonForm) -> str:
    """Register the typed person, or go on with their record, or ask who is meant; return the next page's URL.

    `find_or_add_person` has three outcomes: it adds the person, finds their record for certain, or returns candidates
    who resemble them and adds nobody. With candidates, the form comes back and asks in its `person` field who is meant.
    """
    viewer = request.viewer
    now = timezone.now()
    data = form.cleaned_data
    place = resolve_typed_address(form, viewer, on=data["arrived_on"])
    # The value for "none of them" contains the name and door that were asked about, so editing either asks again.
    chose_none_of_them = disambiguation.is_none_of_them_answer(data["person"], data["name"], data["door"])
    # The hidden field `another` rejects all candidates in advance, without the question.
    is_new_despite_namesakes = data["another"] or chose_none_of_them
    dwelling = _get_dwelling(place)
    owner = _resolve_typed_owner(form, dwelling, viewer)

    with journal.record_edit(Edit.Source.REGISTRATION, by=viewer, now=now) as edit:
        result = actions.find_or_add_person(
            name=data["name"],
            place=place,
            phone=data["phone"],
            birth_year=data["birth_year"],
            birth_date=data["birth_date"],
            arrival=data["arrival"],
            arrived_on=data["arrived_on"],
            another=is_new_despite_namesakes,
            choose_household=partial(_choose_household_for_newcomer, form, place),
            key=data["key"],
            by=viewer,
            now=now,
        )
        if result.person and result.added:
            _save_further_facts(form, result.person, viewer, now)
            _save_dwelling(request, form, dwelling, owner, now)

    if edit.is_overtaken:
        report_overtaken_edit(request)
    if result.person and result.added:
        messages.success(request, _("已登记：%(name)s。") % {"name": result.person.name})
        report_open_reviews(request, [result.person.household_id])
        return reverse("people:person", args=[result.person.uuid])

    # If the worker has answered with a candidate, the same search has just returned the same candidates again.
    person = result.person or disambiguation.find_chosen_person(data["person"], result.candidates)
    if person:
        next_url = _continue_with_known_resident(request, person, place, data["phone"])
        _report_unsaved_facts(request, form)
        return next_url

    none_of_them = disambiguation.build_none_of_them_answer(data["name"], data["door"])
    disambiguation.add_person_choice_field(form, "person", result.candidates, other=none_of_them)
    raise Question(_("可能已有该居民的档案，请先确认是否为同一人。"))


def find_queried_place(request: Request) -> Place | None:
    """Return the place that the query names as `at`, if the viewer registers people there."""
    uuid = parse_uuid(request.GET.get("at", ""))
    places = Place.objects.standing().filter(request.viewer.build_scope_filter("people.edit", "path"))
    return places.filter(uuid=uuid).first() if uuid else None


def build_typed_address(place: Place | None) -> dict[str, object]:
    """Return a door or a building as one would type it into `community` and `door`."""
    if place is None:
        return {}
    return {"community": find_community_of_path(place.path), "door": place.exported_address}


def _list_shared_tag_kinds(paths: list[str], viewer: Viewer) -> list[MarkKind]:
    """List the kinds of tag that are in use in whichever of some places the resident turns out to live."""
    kinds = list_mark_kinds_for_places(paths) if viewer.can_somewhere(SENSITIVE) else []
    return [kind for kind in kinds if all(path.startswith(kind.place_path) for path in paths)]


def _propose_hukou(members: list[Person]) -> dict[str, str]:
    """Return what a household's members agree on about their 户籍, for a newborn's form."""
    proposal = {}
    for column in ("hukou_kind", "hukou_area", "hukou_address"):
        values = {getattr(member, column) for member in members} - {""}
        if len(values) == 1:
            proposal[column] = values.pop()
    return proposal


@declare_page_access(verb="people.edit", post=True)
@never_cache
def add_resident(request: Request) -> HttpResponse:
    """Register a resident; the query may give the door `at`, the `household`, the `arrival` and the door's `use`."""
    viewer = request.viewer
    communities = list_permitted_communities(viewer, "people.edit")
    place = find_queried_place(request)
    dwelling = _get_dwelling(place) if place and place.kind == Kind.DOOR else None
    households = list_households_at_door(dwelling.door) if dwelling else {}
    household = find_chosen_household(request.GET.get("household", ""), households)

    initial = build_typed_address(place) or {"community": communities.first()}
    initial |= {"household": household.uuid if household else "", "arrival": request.GET.get("arrival")}
    title = _("新增居民")
    proposals: dict[str, str] = {}  # their folds are open, so that nothing is saved unseen
    if initial["arrival"] == Arrival.BORN:
        title = _("登记新生儿")
        proposals = _propose_hukou(households[household]) if household else {}
    elif request.GET.get("use") == DoorUse.LET:
        title = _("登记租户")
        initial["household"] = initial["household"] or OWN_HOUSEHOLD
        is_letting_known = dwelling and dwelling.use == DoorUse.LET and dwelling.owner
        proposals = {} if is_letting_known else {"use": DoorUse.LET}

    paths = [place.path] if place else [community.path for community in communities]
    form = partial(
        NewPersonForm,
        communities=communities,
        details=[fact for fact in list_detail_facts() if not fact.verb or viewer.can_somewhere(fact.verb)],
        kinds=_list_shared_tag_kinds(paths, viewer),
        dwelling=dwelling,
        households=households,
        unfolded=proposals,
        initial={**initial, **proposals},
    )
    note = _("仅登记工作所需的信息，不清楚的可不填。")
    save = partial(_save_new_resident, request)
    action = Action(title, save, form, note=note, success="", fields="people/record_fields.html")
    return serve_action(request, ActionSubject(title=_("居民档案"), url=reverse("people:list")), action)
