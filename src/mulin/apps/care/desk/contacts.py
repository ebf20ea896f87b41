"""Staff pages for the contacts of households, requests for a call, and emergency access."""

from __future__ import annotations

from functools import partial
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.care.actions import contacts as actions
from mulin.apps.care.actions import emergency
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.desk.action_subjects import (
    build_care_overview_link,
    build_phone_cell,
    build_row_access_logger,
    log_care_access,
)
from mulin.apps.care.desk.call_back_part import parse_call_back_time
from mulin.apps.care.desk.lists import build_place_filters
from mulin.apps.care.forms.contacts import ContactForm, EmergencyAccessForm
from mulin.apps.care.models import Ask, Contact, Emergency
from mulin.apps.care.policies import match_emergencies_in_review_scope
from mulin.apps.care.queries import contacts as queries
from mulin.apps.care.queries.my_care import list_current_helpers
from mulin.apps.care.queries.pairs import load_current_assessments
from mulin.apps.care.rules.codes import NEEDS, TIPS, list_code_labels
from mulin.apps.care.table import export_contact_request_rows, export_contact_rows
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.exports.disclosure import NOBODY, Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.models import Person
from mulin.core.people.note_parts import build_note_url
from mulin.core.places.queries import list_communities, list_permitted_communities
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    Record,
    SearchFilter,
    TimelineItem,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.day_pages import CORRECT_DAY, build_date_correction_action

ROWS = 20
CONTACTS = gettext_lazy("公示联系人")


@declare_page_access(verb=CARE_PERMISSION, post=True)
def list_household_contacts(request: Request) -> HttpResponse:
    """List the current household contacts in the viewer's places, with a form to appoint another."""
    viewer = request.viewer
    now = timezone.now()

    def save_new_contact(form: ContactForm) -> None:
        contact_fields = {
            name: value for name, value in form.cleaned_data.items() if name not in {"community", "building"}
        }
        photo = contact_fields.pop("photo")
        photo_bytes = photo.read() if photo else b""
        actions.appoint_contact(place=form.place, photo=photo_bytes, by=viewer, now=now, **contact_fields)

    def build_removal_cell(contact: Contact, label: str, **query: str) -> Cell:
        return Cell(label, href=reverse("care:end_contact", args=[contact.uuid], query=query))

    def build_photo_cell(contact: Contact) -> Cell | str:
        if not contact.photo_id:
            return ""
        return build_removal_cell(contact, _("删除照片"), only="photo")

    action = Action(
        _("新增联系人"),
        save_new_contact,
        partial(ContactForm, communities=list_permitted_communities(viewer, CARE_PERMISSION)),
        note=_("姓名和电话将在“有事找谁”页面公开，并印在门卡上。"),
        icon="plus",
    )
    contacts = Contact.objects.filter(viewer.build_scope_filter(CARE_PERMISSION), ends_on=None).select_related("place")
    listing = Listing(
        title=CONTACTS,
        subtitle=_("显示在“有事找谁”页面和门卡上。网格员请在“网格”中设置"),
        parent=build_care_overview_link(),
        rows=contacts.order_by("place_path", "role", "pk"),
        filters=[
            SearchFilter(_("姓名"), ["name"]),
            ChoiceFilter("role", _("职务"), Contact.Role.choices),
            *build_place_filters(viewer, "place_path"),
        ],
        columns=[
            Column(_("姓名"), "name", sort="name"),
            Column(_("职务"), lambda contact: contact.get_role_display(), sort="role"),
            Column(_("范围"), "place", sort="place_path"),
            Column(_("电话"), lambda contact: Cell(contact.phone, note=contact.hours)),
            Column(_("照片"), build_photo_cell),
            Column(_("操作"), lambda contact: build_removal_cell(contact, _("取消公示"))),
        ],
        actions={"add": action},
        primary="add",
        default_post="add",
        export=Export(NOBODY, export_contact_rows),
        empty=_("暂无公示联系人"),
    )
    return serve_list(request, listing)


@declare_page_access(verb=CARE_PERMISSION, post=True)
def remove_household_contact(request: Request, uuid: UUID) -> HttpResponse:
    """Let staff end a contact's appointment, or delete only the contact's photo."""
    by = request.viewer
    now = timezone.now()
    contact = gate.get_visible_or_404(Contact.objects.select_related("photo"), by, "read", uuid=uuid)
    gate.require_permission(by, CARE_PERMISSION, contact)

    if "photo" in {request.POST.get("only"), request.GET.get("only")}:
        label = _("删除照片")
        remove = actions.delete_contact_photo
        note = _("照片将被永久删除，无法恢复。")
    else:
        label = _("取消公示")
        remove = actions.end_contact_appointment
        note = _("该联系人将不再公示，照片一并删除。此操作不可撤销。")

    url = reverse("care:contacts")
    action = Action(label, lambda _form: remove(contact=contact, by=by, now=now), note=note)
    return serve_action(request, ActionSubject(title=contact.name, url=url, parent=Link(CONTACTS, url)), action)


def _serve_call_back_time(request: Request, action_name: str) -> HttpResponse:
    """Serve the form that corrects the time of a call back. The released 补记回电 takes a time, or opens the note."""
    viewer = request.viewer
    asks = Ask.objects.select_related("person")
    ask = gate.get_visible_or_404(asks, viewer, "read", uuid=parse_uuid(request.GET.get("ask", "")))
    gate.require_permission(viewer, CARE_PERMISSION, ask)

    subject = ActionSubject(title=ask.person.name, url=reverse("people:person", args=[ask.person.uuid]))
    if action_name == CORRECT_DAY and (correction := build_date_correction_action(ask, viewer)):
        return serve_action(request, subject, correction, action_name)

    if request.method == "POST":
        with refusal_as_message(request):
            at = parse_call_back_time(request.POST.get("at", ""))
            require(at, _("请填写回电时间。"))
            require(ask.answered_at is None, _("该记录已被处理，请刷新页面。"))
            actions.mark_contact_request_answered(asked=ask, at=at, by=viewer, now=timezone.now())
            messages.success(request, _("已登记回电。"))
            return redirect(request.path)
    return redirect(_build_call_back_url(ask))


def _build_call_back_url(ask: Ask) -> str:
    return build_note_url(ask.person, how="call", back=reverse("care:asks"))


def _find_open_contact_request(viewer: Viewer, request_uuid: str | None) -> Ask | None:
    open_requests = queries.select_open_contact_requests(viewer)
    return next((ask for ask in open_requests if str(ask.uuid) == request_uuid), None)


@declare_page_access(verb=CARE_PERMISSION, post=True)
def list_contact_requests(request: Request) -> HttpResponse:
    """List the residents waiting to be contacted; their waiting time feeds a public indicator."""
    viewer = request.viewer
    now = timezone.now()
    action_name = get_requested_action(request)
    if action_name in {"past", CORRECT_DAY}:
        return _serve_call_back_time(request, action_name)

    if request.method == "POST":  # the released button 已联系
        contact_request = _find_open_contact_request(viewer, request.POST.get("ask") or request.GET.get("ask"))
        if contact_request is not None:
            actions.mark_contact_request_answered(asked=contact_request, by=viewer, now=now)
            messages.success(request, _("已登记回电。"))
        return redirect("care:asks")

    listing = Listing(
        title=gettext_lazy("待回电"),
        subtitle=_("超过一天未回电，将在公开统计中计为未按时回复"),
        parent=build_care_overview_link(),
        rows=queries.select_open_contact_requests(viewer).prefetch_related("person__consents"),
        prepare=build_row_access_logger(lambda ask: ask.person, viewer, field="phone", purpose=gettext_noop("回电话")),
        filters=[SearchFilter(_("姓名"), ["person__name", "contact__name"])],
        columns=[
            Column(_("居民"), lambda ask: Cell(ask.person.name, note=ask.person.place)),
            Column(_("电话"), lambda ask: build_phone_cell(ask.person)),
            Column(_("联系人"), "contact__name", sort="contact__name"),
            Column(_("时间"), "asked_at", sort="asked_at"),
            Column(_("操作"), lambda ask: Cell(_("登记结果"), href=_build_call_back_url(ask), style="button")),
        ],
        export=Export(
            lambda rows: Disclosure(
                iter_column_uuids(rows, "person__uuid"), field="address", purpose=gettext_noop("导出等回音的名单")
            ),
            export_contact_request_rows,
        ),
        empty=_("暂无待回电的居民"),
        per_page=ROWS,
    )
    return serve_list(request, listing)


@declare_page_access(verb=CARE_PERMISSION, get=False, post=True)
def request_contact_for_resident(request: Request, uuid: UUID, contact: UUID) -> HttpResponse:
    """Record that a resident asked at the service counter to hear from the household's contact person."""
    viewer = request.viewer
    person = gate.get_visible_or_404(Person.objects.all(), viewer, "read", uuid=uuid)
    chosen_contact = queries.get_contact_or_404(contact, person, viewer)
    with refusal_as_message(request, messages.WARNING):
        actions.create_contact_request(contact=chosen_contact, person=person, by=viewer, now=timezone.now())
        messages.success(request, _("已登记，请在一天内回电。"))
    return redirect("care:person", uuid)


class _AccessRow(NamedTuple):
    access: Emergency
    worker_name: str


@declare_page_access(verb=emergency.EMERGENCY, post=True)
def list_emergency_accesses(request: Request) -> HttpResponse:
    """List emergency accesses, with a form to open one for a resident in danger outside the viewer's place."""
    viewer = request.viewer
    now = timezone.now()
    unreviewed_ids = set(queries.select_emergency_accesses_to_review(viewer).values_list("pk", flat=True))

    def grant_access(form: EmergencyAccessForm) -> str:
        access = emergency.open_emergency_access(
            person=form.resident, reason=form.cleaned_data["reason"], by=viewer, now=now
        )
        return reverse("care:opened", args=[access.uuid])

    def attach_worker_names(accesses: list[Emergency]) -> list[_AccessRow]:
        names = get_public_actor_names(access.opened_by for access in accesses)
        return [_AccessRow(access, names.get(access.opened_by, "")) for access in accesses]

    def build_name_cell(row: _AccessRow) -> Cell:
        tags = ((_("待复核"), "gold"),) if row.access.pk in unreviewed_ids else ()
        return Cell(row.access.person.name, href=reverse("care:opened", args=[row.access.uuid]), tags=tags)

    action = Action(
        _("调阅住户"),
        grant_access,
        partial(EmergencyAccessForm, communities=list_communities()),
        note=_("调阅后一天内可查看该户的门牌、电话和注意事项。本次调阅将记入公开台账，并由该社区的书记复核。"),
        success="",
        icon="triangle-alert",
    )
    listing = Listing(
        title=_("紧急调阅"),
        subtitle=_("非本人负责社区的居民遇险时使用"),
        rows=queries.select_emergency_accesses(viewer),
        prepare=attach_worker_names,
        filters=[
            ChoiceFilter("reason", _("调阅事由"), Emergency.Reason.choices),
            DateFilter(_("日期"), "opened_at__date"),
        ],
        columns=[
            Column(_("居民"), build_name_cell),
            Column(_("调阅事由"), lambda row: row.access.get_reason_display()),
            Column(_("调阅人"), lambda row: row.worker_name),
            Column(_("时间"), lambda row: row.access.opened_at, sort="opened_at"),
        ],
        actions={"open": action},
        primary="open",
        default_post="open",
        export=None,  # what was opened for a day must not outlast it in a file
        empty=_("暂无调阅记录"),
        per_page=ROWS,
    )
    return serve_list(request, listing)


@declare_page_access(verb=emergency.EMERGENCY, post=True)
def show_emergency_access(request: Request, uuid: UUID) -> HttpResponse:
    """Show the household details released for one day in an emergency, and let a second person review it."""
    viewer = request.viewer
    now = timezone.now()
    access = gate.get_visible_or_404(Emergency.objects.select_related("person__place"), viewer, "read", uuid=uuid)
    parent = Link(_("紧急调阅"), reverse("care:glass"))

    def mark_reviewed(_form: object) -> str:
        emergency.review_emergency_access(emergency=access, by=viewer, now=now)
        return parent.href

    def build_context() -> dict[str, Any]:
        helpers = list_current_helpers(access.person)
        purpose = gettext_noop("紧急查看")
        log_care_access([access.person], viewer, field="care", purpose=purpose)
        log_care_access((helper.person for helper in helpers), viewer, field="phone", purpose=purpose)
        assessment = load_current_assessments([access.person_id]).get(access.person_id)
        worker_name = get_public_actor_names([access.opened_by]).get(access.opened_by, "")

        history = [TimelineItem(access.seen_at, _("已复核"))] if access.seen_at else []
        history.append(
            TimelineItem(access.opened_at, _("紧急调阅"), who=worker_name, text=access.get_reason_display(), icon="eye")
        )
        return {
            "row": access,
            "needs": list_code_labels(assessment.needs, NEEDS) if assessment else [],
            "tips": list_code_labels(assessment.tips, TIPS) if assessment else [],
            "helpers": helpers,
            "history": history,
        }

    action = Action(
        _("复核"),
        mark_reviewed,
        guard=partial(emergency.require_not_own_access, access, viewer),
        offered=Emergency.objects.filter(
            match_emergencies_in_review_scope(viewer), pk=access.pk, seen_at=None
        ).exists(),
        note=_("请确认您已了解本次调阅的事由。"),
        icon="check",
    )
    record = Record(
        title=access.person.name,
        url=request.path,
        parent=parent,
        template="care/opened.html",
        facts="care/opened_facts.html",
        context=build_context,
        default_post="review",
    )
    return serve_record(request, record, {"review": action}, next_step="review")
