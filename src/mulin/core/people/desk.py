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
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people import actions, which
from mulin.core.people.departures import list_consequences
from mulin.core.people.forms import BackForm, EditPersonForm, LeftForm, NewPersonForm, PersonForm
from mulin.core.people.models import Person
from mulin.core.people.phone import digits
from mulin.core.people.record_desk import build_subject, get_person
from mulin.core.places.actions import door
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import communities_for, community_of, community_path, community_title
from mulin.core.places.table import Doors
from mulin.core.records.days import local_day
from mulin.core.refusals import need
from mulin.core.submit import WRONG, submit
from mulin.core.typed import as_uuid
from mulin.core.workbench import Action, Subject, render_action, serve_action
from mulin.core.workbench.action_pages import requested_action


def _read_home(form: PersonForm | BackForm, viewer: Viewer) -> Place | None:
    """Return the typed door, or the community if none was typed; None if invalid, with an error on the form."""
    community: Place = form.cleaned_data["community"]
    text = form.cleaned_data["door"].strip()
    with submit(form, "door"):
        return door(community=community, text=text, by=viewer, now=timezone.now()) if text else community
    return None


def _ask_again(request: Request, subject: Subject, action: Action, form: PersonForm | BackForm) -> HttpResponse:
    response = render_action(request, subject, action, "", form)
    response.status_code = WRONG
    return response


def _describe_home(place: Place) -> dict[str, object]:
    return {"community": community_of(place.path), "door": place.name if place.kind == Kind.DOOR else ""}


@page(verb="people.edit", post=True)
def add(request: Request) -> HttpResponse:
    """Register a resident, at the door given as `at`; if a namesake may be the same person, ask first."""
    viewer, mine = request.viewer, communities_for(request.viewer, "people.edit")
    subject = Subject(title=_("居民档案"), url=reverse("people:list"))
    asked = as_uuid(request.GET.get("at", ""))
    at = Place.objects.filter(viewer.build_scope_filter("people.edit", "path"), uuid=asked).first() if asked else None
    initial = (
        {"community": community_of(at.path), "door": Doors().format_address(at)} if at else {"community": mine.first()}
    )

    def run(form: NewPersonForm) -> HttpResponse:
        data, place = form.cleaned_data, _read_home(form, viewer)
        if place is None:
            return _ask_again(request, subject, action, form)
        found = actions.find_or_add(
            name=data["name"],
            place=place,
            phone=data["phone"],
            birth_year=data["birth_year"],
            another=data["another"] or which.is_another(data["person"], data["name"], data["door"]),
            key=data["key"],
            by=viewer,
            now=timezone.now(),
        )
        person = found.person or which.chosen(data["person"], found.candidates)
        if person is None:
            which.ask(form, "person", found.candidates, other=which.another(data["name"], data["door"]))
            form.order_fields(["person"])
            return _ask_again(request, subject, action, form)
        said = _("已登记：%(name)s。") if found.added else _("%(name)s 已经登记过，就是这一位。")
        messages.success(request, said % {"name": person.name})
        if data["phone"] and digits(person.phone) != digits(data["phone"]):
            said = _("档案里是另一个电话，刚才写的 %(phone)s 没有存。换了电话，请用“编辑档案”。")
            messages.warning(request, said % {"phone": data["phone"]})
        return redirect("people:person", person.uuid)

    action = Action(
        _("新增居民"),
        run,
        partial(NewPersonForm, communities=mine, initial=initial),
        note=_("只登记办事需要的信息。电话和出生年份可以不填。"),
        success="",
    )
    return serve_action(request, subject, action)


@page(verb="people.edit", post=True)
def edit(request: Request, uuid: UUID) -> HttpResponse:
    """Edit a resident's record; after a conflicting edit, the newer values are shown beside the form."""
    viewer, person = request.viewer, get_person(request.viewer, uuid, "people.edit")
    subject, home = build_subject(person), _describe_home(person.place)
    initial = {"name": person.name, "birth_year": person.birth_year, "based_on": actions.person_version(person), **home}

    def run(form: EditPersonForm) -> HttpResponse | None:
        data = form.cleaned_data
        stays = data["door"].strip() == home["door"] and data["community"].path == community_path(person.place_path)
        place = person.place if stays else _read_home(form, viewer)
        if place is None:
            return _ask_again(request, subject, action, form)
        actions.edit_person(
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

    form = partial(EditPersonForm, communities=communities_for(viewer, "people.edit"), initial=initial)
    note = _("档案不公开。改了门牌，本人就归到新门牌的那一户。")
    if person.birth_date:
        note += _("改了出生年份，登记的出生日期会清除，请再到“编辑基本信息”里填。")
    action = Action(_("编辑档案"), run, form, note=note, button=_("保存"), success="")
    return serve_action(request, subject, action)


def _report_move(request: Request, person: Person) -> HttpResponse:
    """Confirm a transfer to another community and redirect; to the list if the record is now out of reach."""
    said = _("%(name)s的档案已转到%(home)s，邻里卡、爱心储蓄卡和诉求记录一并转去。")
    messages.success(request, said % {"name": person.name, "home": community_title(person.place_path)})
    may_read = gate.may(request.viewer, "read", person)
    return redirect("people:person", person.uuid) if may_read else redirect("people:list")


@page(verb="people.edit", post=True)
def left(request: Request, uuid: UUID) -> HttpResponse:
    """Record that a resident moved away or died, or transfer the record to another community."""
    viewer, now = request.viewer, timezone.now()
    person = get_person(viewer, uuid, "people.edit")

    def run(form: LeftForm) -> HttpResponse | None:
        to, day, based_on = (form.cleaned_data[name] for name in ("to", "on", "based_on"))
        died = form.cleaned_data["died"]
        need(not (died and to), _("去世的不用选迁往社区，请核对。"))
        if to is not None and to.path != community_path(person.place_path):
            return _report_move(request, actions.move(person=person, to=to, based_on=based_on, by=viewer, now=now))
        need(to is None, _("档案就在这个社区。换门牌请用“编辑档案”。"))
        actions.mark_left(person=person, on=day, died=died, based_on=based_on, by=viewer, now=now)
        messages.success(request, _("已登记，往来记录都保留。要找人接替的职务、要注销的爱心储蓄卡，列在“待办”。"))
        return None

    initial = {
        "on": person.known_left_on if person.left_on else local_day(now),
        "based_on": actions.person_version(person),
    }
    note = _(
        "迁出本街道或去世的，职务、邻里卡、报名、预约和结对随即结束，相关的人会收到通知，往来记录保留。"
        "登记错了，可以在“更多操作”里撤销。"
    )
    form = partial(LeftForm, initial=initial)
    action = Action(_("迁出或去世登记"), run, form, note=note, success="", intro="people/leaving.html")
    return serve_action(request, build_subject(person, consequences=list_consequences(person, now)), action)


@page(verb="people.edit", post=True)
def back(request: Request, uuid: UUID) -> HttpResponse:
    """Record that a resident lives here again, or with `do=mistake` undo a mistaken departure."""
    viewer, now = request.viewer, timezone.now()
    person = get_person(viewer, uuid, "people.edit")
    subject = build_subject(person)
    if request.method != "POST" and not person.left_on:
        messages.warning(request, _("登记上这位就住在这里。"))
        return redirect(subject.url)
    if requested_action(request) == "mistake":
        undo = Action(
            _("撤销迁出或去世登记"),
            lambda _form: actions.stay(person=person, by=viewer, now=now, report=partial(messages.warning, request)),
            note=_(
                "用于登记错了、本人一直住在这里的情况。职务、邻里卡、名额、预约和结对照原样恢复。"
                "名额这期间已被别人接受的，本人排在候补第一位；职务已有人接任的，不再恢复。"
            ),
            success=_("已撤销，本人一直住在这里。需要重新找人的结对和帮忙，列在“待办”。"),
        )
        return serve_action(request, subject, undo, "mistake")

    def run(form: BackForm) -> HttpResponse | None:
        to, based_on = form.cleaned_data["community"], form.cleaned_data["based_on"]
        if not viewer.can("people.edit", to.path):
            return _report_move(request, actions.move(person=person, to=to, based_on=based_on, by=viewer, now=now))
        if (place := _read_home(form, viewer)) is None:
            return _ask_again(request, subject, action, form)
        actions.move(person=person, to=place, based_on=based_on, by=viewer, now=now)
        messages.success(request, _("已登记迁回。需要帮扶的，请重新评估。"))
        return None

    initial = {**_describe_home(person.place), "based_on": actions.person_version(person)}
    note = _("原来的邻里卡、爱心储蓄卡和往来记录继续有效。")
    action = Action(_("迁回登记"), run, partial(BackForm, initial=initial), note=note, success="")
    return serve_action(request, subject, action)
