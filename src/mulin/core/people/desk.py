"""Staff pages that add or edit a resident, and record a departure or a return."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people import actions, disambiguation
from mulin.core.people.departures import list_departure_consequences
from mulin.core.people.forms import DepartureForm, EditPersonForm, NewPersonForm, PersonForm, ResidentReturnForm
from mulin.core.people.models import Person
from mulin.core.people.phone import extract_phone_digits
from mulin.core.people.record_desk import build_person_action_page_header, get_person_or_404
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import (
    find_community_of_path,
    get_community_path,
    get_community_title,
    list_permitted_communities,
)
from mulin.core.places.table import HomeAddressFormatter
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Action, ActionSubject, render_action, serve_action
from mulin.core.workbench.action_pages import get_requested_action


def _resolve_typed_address(form: PersonForm | ResidentReturnForm, viewer: Viewer) -> Place | None:
    """Return the typed door, or the community if none was typed; None if invalid, with an error on the form."""
    community: Place = form.cleaned_data["community"]
    text = form.cleaned_data["door"].strip()
    with refusal_as_form_error(form, "door"):
        return get_or_create_door(community=community, text=text, by=viewer, now=timezone.now()) if text else community
    return None


def _render_invalid_form(
    request: Request, subject: ActionSubject, action: Action, form: PersonForm | ResidentReturnForm
) -> HttpResponse:
    response = render_action(request, subject, action, "", form)
    response.status_code = INVALID_FORM_STATUS
    return response


def _build_initial_address_values(place: Place) -> dict[str, object]:
    return {"community": find_community_of_path(place.path), "door": place.name if place.kind == Kind.DOOR else ""}


@declare_page_access(verb="people.edit", post=True)
def add_resident(request: Request) -> HttpResponse:
    """Register a resident, at the door given as `at`; if a namesake may be the same person, ask first."""
    viewer = request.viewer
    mine = list_permitted_communities(request.viewer, "people.edit")
    subject = ActionSubject(title=_("居民档案"), url=reverse("people:list"))
    asked = parse_uuid(request.GET.get("at", ""))
    at = Place.objects.filter(viewer.build_scope_filter("people.edit", "path"), uuid=asked).first() if asked else None
    initial = (
        {"community": find_community_of_path(at.path), "door": HomeAddressFormatter().format_address(at)}
        if at
        else {"community": mine.first()}
    )

    def add_resident_from_form(form: NewPersonForm) -> HttpResponse:
        data = form.cleaned_data
        place = _resolve_typed_address(form, viewer)
        if place is None:
            return _render_invalid_form(request, subject, action, form)
        found = actions.find_or_add_person(
            name=data["name"],
            place=place,
            phone=data["phone"],
            birth_year=data["birth_year"],
            another=data["another"]
            or disambiguation.is_none_of_them_answer(data["person"], data["name"], data["door"]),
            key=data["key"],
            by=viewer,
            now=timezone.now(),
        )
        person = found.person or disambiguation.find_chosen_person(data["person"], found.candidates)
        if person is None:
            disambiguation.add_person_choice_field(
                form,
                "person",
                found.candidates,
                other=disambiguation.build_none_of_them_answer(data["name"], data["door"]),
            )
            form.order_fields(["person"])
            return _render_invalid_form(request, subject, action, form)
        said = _("已登记：%(name)s。") if found.added else _("%(name)s 已经登记过，就是这一位。")
        messages.success(request, said % {"name": person.name})
        if data["phone"] and extract_phone_digits(person.phone) != extract_phone_digits(data["phone"]):
            said = _("档案里是另一个电话，刚才写的 %(phone)s 没有存。换了电话，请用“编辑档案”。")
            messages.warning(request, said % {"phone": data["phone"]})
        return redirect("people:person", person.uuid)

    action = Action(
        _("新增居民"),
        add_resident_from_form,
        partial(NewPersonForm, communities=mine, initial=initial),
        note=_("只登记办事需要的信息。电话和出生年份可以不填。"),
        success="",
    )
    return serve_action(request, subject, action)


@declare_page_access(verb="people.edit", post=True)
def edit_resident(request: Request, uuid: UUID) -> HttpResponse:
    """Edit a resident's record; after a conflicting edit, the newer values are shown beside the form."""
    viewer = request.viewer
    person = get_person_or_404(request.viewer, uuid, "people.edit")
    subject = build_person_action_page_header(person)
    home = _build_initial_address_values(person.place)
    initial = {
        "name": person.name,
        "birth_year": person.birth_year,
        "based_on": actions.compute_person_version(person),
        **home,
    }

    def update_resident_from_form(form: EditPersonForm) -> HttpResponse | None:
        data = form.cleaned_data
        stays = data["door"].strip() == home["door"] and data["community"].path == get_community_path(person.place_path)
        place = person.place if stays else _resolve_typed_address(form, viewer)
        if place is None:
            return _render_invalid_form(request, subject, action, form)
        actions.update_person(
            person=person,
            name=data["name"],
            phone="" if data["no_phone"] else data["phone"] or None,
            birth_year=data["birth_year"],
            place=place,
            based_on=data["based_on"],
            by=viewer,
            now=timezone.now(),
        )
        messages.success(request, _("已保存。"))
        return None

    form = partial(EditPersonForm, communities=list_permitted_communities(viewer, "people.edit"), initial=initial)
    note = _("档案不公开。改了门牌，本人就归到新门牌的那一户。")
    if person.birth_date:
        note += _("改了出生年份，登记的出生日期会清除，请再到“编辑基本信息”里填。")
    action = Action(_("编辑档案"), update_resident_from_form, form, note=note, button=_("保存"), success="")
    return serve_action(request, subject, action)


def _redirect_after_transfer(request: Request, person: Person) -> HttpResponse:
    """Confirm a transfer to another community and redirect; to the list if the record is now out of reach."""
    said = _("%(name)s的档案已转到%(home)s，邻里卡、爱心储蓄卡和诉求记录一并转去。")
    messages.success(request, said % {"name": person.name, "home": get_community_title(person.place_path)})
    may_read = gate.has_permission(request.viewer, "read", person)
    return redirect("people:person", person.uuid) if may_read else redirect("people:list")


@declare_page_access(verb="people.edit", post=True)
def register_resident_departure(request: Request, uuid: UUID) -> HttpResponse:
    """Record that a resident moved away or died, or transfer the record to another community."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit")

    def record_departure_from_form(form: DepartureForm) -> HttpResponse | None:
        to, day, based_on = (form.cleaned_data[name] for name in ("to", "on", "based_on"))
        died = form.cleaned_data["died"]
        require(not (died and to), _("去世的不用选迁往社区，请核对。"))
        if to is not None and to.path != get_community_path(person.place_path):
            return _redirect_after_transfer(
                request, actions.move_person(person=person, to=to, based_on=based_on, by=viewer, now=now)
            )
        require(to is None, _("档案就在这个社区。换门牌请用“编辑档案”。"))
        actions.record_departure(person=person, on=day, died=died, based_on=based_on, by=viewer, now=now)
        messages.success(request, _("已登记，往来记录都保留。要找人接替的职务、要注销的爱心储蓄卡，列在“待办”。"))
        return None

    initial = {
        "on": person.known_left_on if person.left_on else to_local_date(now),
        "based_on": actions.compute_person_version(person),
    }
    note = _(
        "迁出本街道或去世的，职务、邻里卡、报名、预约和结对随即结束，相关的人会收到通知，往来记录保留。"
        "登记错了，可以在“更多操作”里撤销。"
    )
    form = partial(DepartureForm, initial=initial)
    action = Action(
        _("迁出或去世登记"), record_departure_from_form, form, note=note, success="", intro="people/leaving.html"
    )
    return serve_action(
        request, build_person_action_page_header(person, consequences=list_departure_consequences(person, now)), action
    )


@declare_page_access(verb="people.edit", post=True)
def register_resident_return(request: Request, uuid: UUID) -> HttpResponse:
    """Record that a resident lives here again, or with `do=mistake` undo a mistaken departure."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit")
    subject = build_person_action_page_header(person)
    if request.method != "POST" and not person.left_on:
        messages.warning(request, _("登记上这位就住在这里。"))
        return redirect(subject.url)
    if get_requested_action(request) == "mistake":
        undo = Action(
            _("撤销迁出或去世登记"),
            lambda _form: actions.undo_departure(
                person=person, by=viewer, now=now, report=partial(messages.warning, request)
            ),
            note=_(
                "用于登记错了、本人一直住在这里的情况。职务、邻里卡、名额、预约和结对照原样恢复。"
                "名额这期间已被别人接受的，本人排在候补第一位；职务已有人接任的，不再恢复。"
            ),
            success=_("已撤销，本人一直住在这里。需要重新找人的结对和帮忙，列在“待办”。"),
        )
        return serve_action(request, subject, undo, "mistake")

    def record_return_from_form(form: ResidentReturnForm) -> HttpResponse | None:
        to = form.cleaned_data["community"]
        based_on = form.cleaned_data["based_on"]
        if not viewer.can("people.edit", to.path):
            return _redirect_after_transfer(
                request, actions.move_person(person=person, to=to, based_on=based_on, by=viewer, now=now)
            )
        if (place := _resolve_typed_address(form, viewer)) is None:
            return _render_invalid_form(request, subject, action, form)
        actions.move_person(person=person, to=place, based_on=based_on, by=viewer, now=now)
        messages.success(request, _("已登记迁回。需要帮扶的，请重新评估。"))
        return None

    initial = {**_build_initial_address_values(person.place), "based_on": actions.compute_person_version(person)}
    note = _("原来的邻里卡、爱心储蓄卡和往来记录继续有效。")
    action = Action(
        _("迁回登记"), record_return_from_form, partial(ResidentReturnForm, initial=initial), note=note, success=""
    )
    return serve_action(request, subject, action)
