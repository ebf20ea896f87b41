"""Staff pages that add or edit a resident."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.forms.concurrent_edits import SNAPSHOT
from mulin.core.parsing import parse_uuid
from mulin.core.people import actions, journal
from mulin.core.people.actions.households import move_household_members, request_record_handover
from mulin.core.people.actions.personal_details import update_personal_details
from mulin.core.people.changes.households import create_household, list_households_at_door
from mulin.core.people.desk.journal import report_overtaken_edit
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.forms import disambiguation
from mulin.core.people.forms.move_questions import (
    OWN_HOUSEHOLD,
    ask_about_destination,
    build_household_field,
    find_chosen_household,
    report_open_reviews,
    resolve_typed_address,
)
from mulin.core.people.forms.residents import EditPersonForm, NewPersonForm
from mulin.core.people.models import Edit, Household, Person
from mulin.core.people.rules.choices import Relation
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import (
    find_community_of_path,
    get_community_path,
    list_permitted_communities,
)
from mulin.core.refusals import Question, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action


def build_initial_address(place: Place) -> dict[str, object]:
    """Return a place as the initial values of a form's `community` and `door`."""
    door = place.title if place.kind == Kind.DOOR else ""
    return {"community": find_community_of_path(place.path), "door": door}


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
    """Turn the form's hidden `household` field into a required choice at the top."""
    question = build_household_field(members_by_household)
    form["household"].label = question.label or ""
    form["household"].field.widget = question.widget
    form["household"].field.required = True
    form.order_fields(["household"])


def _continue_with_known_resident(request: Request, person: Person, place: Place, phone: str) -> str:
    """Say that the typed person has a record already, and return the address of what is to be done about it."""
    viewer = request.viewer
    placeholders = {"name": person.name, "phone": phone}
    if not viewer.can("people.edit", person.place_path):
        request_record_handover(person=person, to=place, by=viewer, now=timezone.now())
        messages.success(request, _("未新建档案，已通知原社区核实并转出档案。档案转入后，您会收到待办。"))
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
    details = {name: data[name] for name in ("birth_date", "sex", "relation") if data[name]}

    with journal.record_edit(Edit.Source.REGISTRATION, by=viewer, now=now):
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
        if result.person and result.added and details:
            update_personal_details(person=result.person, values=details, by=viewer, now=now)

    if result.person and result.added:
        messages.success(request, _("已登记：%(name)s。") % {"name": result.person.name})
        report_open_reviews(request, [result.person.household_id])
        return reverse("people:person", args=[result.person.uuid])

    # If the worker has answered with a candidate, the same search has just returned the same candidates again.
    person = result.person or disambiguation.find_chosen_person(data["person"], result.candidates)
    if person:
        return _continue_with_known_resident(request, person, place, data["phone"])

    none_of_them = disambiguation.build_none_of_them_answer(data["name"], data["door"])
    disambiguation.add_person_choice_field(form, "person", result.candidates, other=none_of_them)
    form.order_fields(["person"])
    raise Question(_("可能已有该居民的档案，请先确认是否为同一人。"))


def build_initial_from_query(request: Request) -> dict[str, object]:
    """Return the address of the place that the query names as `at`, or nothing."""
    uuid = parse_uuid(request.GET.get("at", ""))
    places = Place.objects.standing().filter(request.viewer.build_scope_filter("people.edit", "path"))
    place = places.filter(uuid=uuid).first() if uuid else None
    if place is None:
        return {}
    return {"community": find_community_of_path(place.path), "door": place.exported_address}


@declare_page_access(verb="people.edit", post=True)
def add_resident(request: Request) -> HttpResponse:
    """Register a resident, at the door `at` and in the `household` of the query; ask first about likely matches."""
    communities = list_permitted_communities(request.viewer, "people.edit")
    initial = build_initial_from_query(request) or {"community": communities.first()}
    initial["household"] = parse_uuid(request.GET.get("household", ""))

    action = Action(
        _("新增居民"),
        partial(_save_new_resident, request),
        partial(NewPersonForm, communities=communities, initial=initial),
        note=_("仅登记工作所需的信息，不清楚的可不填。"),
        success="",
    )
    return serve_action(request, ActionSubject(title=_("居民档案"), url=reverse("people:list")), action)


@declare_page_access(verb="people.edit", post=True)
def edit_resident(request: Request, uuid: UUID) -> HttpResponse:
    """Edit a resident's record; a new door asks about the household there."""
    viewer = request.viewer
    person = get_person_or_404(request.viewer, uuid, "people.edit")
    home = build_initial_address(person.place)
    initial = {
        "name": person.name,
        "birth_year": person.birth_year,
        "based_on": actions.compute_person_version(person),
        **home,
    }

    def update_resident_from_form(form: EditPersonForm) -> None:
        data = form.cleaned_data
        now = timezone.now()
        is_same_door = data["door"].strip() == home["door"]
        stays = is_same_door and data["community"].path == get_community_path(person.place_path)
        place = person.place if stays else resolve_typed_address(form, viewer, on=data["on"])

        # Only the page sends `SNAPSHOT`. A program that posts the fields alone could not answer a question, so its
        # resident joins the door's household.
        is_sent_from_page = SNAPSHOT in form.data
        must_ask = place != person.place and is_sent_from_page and person.left_on is None
        destination = ask_about_destination(form, [person], place) if must_ask else None

        new_phone = data["phone"] or None  # None keeps the stored number
        if data["no_phone"]:
            new_phone = ""

        with journal.record_edit(Edit.Source.FORM, by=viewer, now=now, on=data["on"]) as edit:
            updated = actions.update_person(
                person=person,
                name=data["name"],
                phone=new_phone,
                birth_year=data["birth_year"],
                place=None if destination else place,  # with a destination, the move is made below
                based_on=data["based_on"],
                by=viewer,
                now=now,
            )
            if destination:
                move_household_members(
                    people=[updated],
                    to=place,
                    joins=destination.household_to_join,
                    relations=destination.relations,
                    by=viewer,
                    now=now,
                )

        messages.success(request, _("已保存。"))
        if edit.is_overtaken:
            report_overtaken_edit(request)
        if place != person.place:
            updated.refresh_from_db()
            report_open_reviews(request, [person.household_id, updated.household_id])

    communities = list_permitted_communities(viewer, "people.edit")
    form = partial(EditPersonForm, communities=communities, stored_phone=person.phone, initial=initial)
    note = _("档案不公开。此处仅修改本人的门牌；整户搬迁请在门牌页面办理。")
    if person.birth_date:
        note += _("修改出生年份将清除已登记的出生日期，请在“编辑基本信息”中重新填写。")
    action = Action(_("编辑档案"), update_resident_from_form, form, note=note, button=_("保存"), success="", edits=True)
    return serve_action(request, build_person_action_page_header(person), action)
