"""Staff pages that record a resident's move away, death or return, and a guest's death."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db import transaction
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import actions, journal, queries
from mulin.core.people.changes.departures import list_departure_consequences
from mulin.core.people.desk.adding import build_typed_address, find_queried_place
from mulin.core.people.desk.editing import build_initial_address
from mulin.core.people.desk.journal import report_overtaken_edit
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.former_residents import CONSENT_WORDING
from mulin.core.people.forms.move_questions import report_open_reviews, resolve_typed_address
from mulin.core.people.forms.residents import DepartureForm, GuestDeathForm, ResidentReturnForm
from mulin.core.people.models import Edit, Person, Purpose
from mulin.core.people.rules.presence import build_presence_confirmation
from mulin.core.places.models import Kind
from mulin.core.places.queries import (
    get_community_path,
    get_community_title,
)
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action


def _redirect_after_transfer(request: Request, person: Person) -> HttpResponse:
    """Confirm a transfer to another community and redirect; to the list if the record is now out of reach."""
    message = _("%(name)s的档案已转至%(home)s，邻里卡、爱心储蓄卡和诉求记录一并转入。")
    messages.success(request, message % {"name": person.name, "home": get_community_title(person.place_path)})
    may_read = gate.has_permission(request.viewer, "read", person)
    return redirect("people:person", person.uuid) if may_read else redirect("people:list")


def _record_taking_part(person: Person, viewer: Viewer, now: datetime) -> None:
    # The page is about her move, so the action need not ask about it.
    informed_viewer = viewer.with_confirmations(build_presence_confirmation(person))
    actions.record_consent(
        person=person, purpose=Purpose.TAKING_PART, wording=CONSENT_WORDING, by=informed_viewer, now=now
    )


def _build_departure_initial(person: Person, now: datetime) -> dict[str, Any]:
    day = person.known_left_on if person.left_on else to_local_date(now)
    return {"on": day, "based_on": actions.compute_person_version(person)}


def _select_housemates(person: Person, viewer: Viewer) -> QuerySet[Person]:
    """Return who may leave together with a resident: everybody else at her door, of whichever household."""
    if person.left_on or person.place.kind != Kind.DOOR:
        return Person.objects.none()

    housemates = queries.list_current_residents().filter(place=person.place).exclude(pk=person.pk)
    return gate.filter_visible(housemates, viewer, "list").order_by("pk")


def _record_departures(person: Person, form: DepartureForm, viewer: Viewer, now: datetime) -> None:
    """Record a departure and those of the ticked housemates as one act, which one undo takes back."""
    data = form.cleaned_data
    companions = list(data.get("companions", ()))
    with journal.record_edit(Edit.Source.DEPARTURE, [person, *companions], by=viewer, now=now):
        actions.record_departure(
            person=person, on=data["on"], died=data["died"], based_on=data["based_on"], by=viewer, now=now
        )
        for companion in companions:
            version = actions.compute_person_version(companion)
            try:
                actions.record_departure(person=companion, on=data["on"], based_on=version, by=viewer, now=now)
            except Refusal as refusal:
                raise Refusal(_("%(act)s：%(subject)s") % {"act": companion.name, "subject": refusal}) from refusal


def _serve_guest_death(request: Request, guest: Person, now: datetime) -> HttpResponse:
    action = Action(
        _("更正去世日期") if guest.left_on else _("去世登记"),
        lambda form: actions.record_departure(person=guest, died=True, by=request.viewer, now=now, **form.cleaned_data),
        partial(GuestDeathForm, initial=_build_departure_initial(guest, now)),
        note=_("其结对、服务和报名都会终止，系统将通知相关人员。往来记录仍会保留。如登记有误，可以撤销。"),
        success=_("已登记去世。"),
        intro="people/leaving.html",
        edits=guest.left_on is not None,
    )
    header = build_person_action_page_header(guest, consequences=list_departure_consequences(guest, now))
    return serve_action(request, header, action)


@declare_page_access(verb="people.edit", post=True)
def register_resident_departure(request: Request, uuid: UUID) -> HttpResponse:
    """Record that a resident moved away or died, or transfer the record to another community."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit", guests=True)
    if person.guest:
        return _serve_guest_death(request, person, now)

    consequences = list_departure_consequences(person, now)
    has_agreed = bool(queries.count_standing_consents(person, Purpose.TAKING_PART))  # as at an earlier move

    @transaction.atomic
    def record_departure_from_form(form: DepartureForm) -> HttpResponse | None:
        destination = form.cleaned_data["to"]
        day = form.cleaned_data["on"]
        based_on = form.cleaned_data["based_on"]
        died = form.cleaned_data["died"]
        require(not (died and destination), _("登记去世时无需选择迁往社区，请核对。"))
        companions = form.cleaned_data.get("companions", ())
        require(not (companions and died), _("登记去世时不能勾选同住人员，其迁出请另行登记。"))
        require(not (companions and destination), _("多人迁往本街道其他社区，请在住户页面使用“搬迁、分户或合户”。"))

        if destination is not None and destination.path != get_community_path(person.place_path):
            moved = actions.move_person(person=person, to=destination, on=day, based_on=based_on, by=viewer, now=now)
            if moved.place_id != destination.pk:
                report_overtaken_edit(request)
                return None
            response = _redirect_after_transfer(request, moved)
            report_open_reviews(request, [person.household_id])
            return response

        require(destination is None, _("档案已在该社区。如需更改门牌，请使用“编辑档案”。"))
        # Before the departure, which then leaves her pairs alone.
        if form.cleaned_data.get("takes_part") and not died:
            _record_taking_part(person, viewer, now)
        elif has_agreed and "takes_part" in form.fields:
            actions.withdraw_consent(person=person, purpose=Purpose.TAKING_PART, by=viewer, now=now)

        _record_departures(person, form, viewer, now)
        messages.success(request, _("已登记，往来记录仍会保留。如需安排人员接替职务或注销爱心储蓄卡，系统会生成待办。"))
        report_open_reviews(request, [leaver.household_id for leaver in (person, *companions)])
        return None

    initial = {
        "died": person.died or "died" in request.GET,
        "to": request.GET.get("to"),
        "takes_part": has_agreed,
        **_build_departure_initial(person, now),
    }
    note = _(
        "居民迁出本街道或去世后，其职务、邻里卡、报名、预约和结对都会终止，系统将通知相关人员。"
        "往来记录仍会保留。如登记有误，可在“更多操作”中撤销。"
    )

    asks_taking_part = person.left_on is None and (has_agreed or bool(consequences))
    form = partial(
        DepartureForm,
        has_died=person.died,
        asks_taking_part=asks_taking_part,
        housemates=_select_housemates(person, viewer),
        initial=initial,
    )
    action = Action(
        _("迁出或去世登记"),
        record_departure_from_form,
        form,
        note=note,
        success="",
        intro="people/leaving.html",
        edits=person.left_on is not None,
    )
    header = build_person_action_page_header(person, consequences=consequences)
    return serve_action(request, header, action)


def _serve_guest_death_undo(request: Request, guest: Person, now: datetime) -> HttpResponse:
    if get_requested_action(request) != "mistake":
        raise Http404

    report = partial(messages.warning, request)
    undo = Action(
        _("撤销去世登记"),
        lambda _form: actions.undo_departure(person=guest, by=request.viewer, now=now, report=report),
        note=_("请仅在登记有误时撤销。其结对、服务和报名将恢复，已由他人接替的除外。"),
        success=_("已撤销去世登记。"),
    )
    return serve_action(request, build_person_action_page_header(guest), undo, "mistake")


@declare_page_access(verb="people.edit", post=True)
def register_resident_return(request: Request, uuid: UUID) -> HttpResponse:
    """Record that a resident lives here again, or goes on taking part (`do=take_part`); `do=mistake` undoes."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit", guests=True)
    header = build_person_action_page_header(person)
    if person.guest:
        return _serve_guest_death_undo(request, person, now)
    if request.method != "POST" and not person.left_on:
        messages.warning(request, _("该居民当前登记为在住。"))
        return redirect(header.url)
    if request.method != "POST" and person.died and not get_requested_action(request):
        return redirect(f"{request.path}?do=mistake")

    if get_requested_action(request) == "mistake":
        undo = Action(
            _("撤销迁出或去世登记"),
            lambda _form: actions.undo_departure(
                person=person, by=viewer, now=now, report=partial(messages.warning, request)
            ),
            note=_(
                "请仅在登记有误时撤销。该居民的职务、邻里卡、名额、预约和结对将恢复。如果名额已给了他人，"
                "该居民将排在候补第一位。已有人接任的职务不再恢复。"
            ),
            success=_("已撤销，该居民恢复为在住。如有结对或服务需重新安排，将列入待办。"),
        )
        return serve_action(request, header, undo, "mistake")

    if get_requested_action(request) == "take_part":
        if person.died:
            raise Http404

        take_part = Action(
            _("迁出后继续参加"),
            lambda _form: _record_taking_part(person, viewer, now),
            note=_(
                "请先征得本人同意。此后可用这份档案担任帮扶人、志愿者，参加活动和社团，原有记录和服务时长不变，"
                "仍不计入居民人数。迁出时已终止的结对和报名，请重新登记。"
            ),
            success=_("已登记，该居民可继续参加服务和活动。"),
        )
        return serve_action(request, header, take_part, "take_part")

    def record_return_from_form(form: ResidentReturnForm) -> HttpResponse | None:
        community = form.cleaned_data["community"]
        day = form.cleaned_data["on"]
        based_on = form.cleaned_data["based_on"]
        if not viewer.can("people.edit", community.path):  # that community's own staff fill in the door
            moved = actions.move_person(person=person, to=community, on=day, based_on=based_on, by=viewer, now=now)
            return _redirect_after_transfer(request, moved)

        place = resolve_typed_address(form, viewer, on=day)
        returned = actions.move_person(person=person, to=place, on=day, based_on=based_on, by=viewer, now=now)
        messages.success(request, _("已登记迁回。如需帮扶，请重新评估。"))
        report_open_reviews(request, [returned.household_id])
        return None

    address = build_typed_address(find_queried_place(request)) or build_initial_address(person.place)
    initial = {**address, "based_on": actions.compute_person_version(person)}
    note = _("原邻里卡、爱心储蓄卡和往来记录继续有效。")
    action = Action(
        _("迁回登记"), record_return_from_form, partial(ResidentReturnForm, initial=initial), note=note, success=""
    )
    return serve_action(request, header, action)
