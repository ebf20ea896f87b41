"""Staff pages (任职) for recording and ending terms of office that no election in Mulin fills."""

from __future__ import annotations

from datetime import date, datetime
from functools import partial
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db.models import F
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.dates import UNKNOWN_DAY, to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.fields import DayField, RoughDayField
from mulin.core.groups import actions
from mulin.core.groups.models import Group, Office
from mulin.core.groups.tasks import list_expiring_offices
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    Column,
    Export,
    Link,
    Listing,
    SearchFilter,
    serve_action,
    serve_list,
)
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.day_pages import CORRECT_DAY, build_date_correction_action
from mulin.portal.office_sheet import build_office_sheet_action

PAGE_SIZE = 20


class OfficeForm(forms.Form):
    """Form for recording who holds an office in an organisation, with the title and the term."""

    who = PersonField(label=gettext_lazy("姓名、门牌或卡号"), day="starts_on")
    outsider = forms.BooleanField(label=gettext_lazy("无居民档案，仅登记姓名"), required=False)
    title = forms.CharField(
        label=gettext_lazy("职务"),
        max_length=actions.LONGEST_TITLE,
        help_text=gettext_lazy("如：主任、副主任、委员。姓名和职务将对外公开。"),
    )
    starts_on = RoughDayField(label=gettext_lazy("任期开始日期"))
    ends_on = RoughDayField(label=gettext_lazy("任期结束日期"), help_text="")


class EndOfficeForm(forms.Form):
    """Form for the last day of a term of office."""

    on = DayField(label=gettext_lazy("任期结束日期"))


def _build_term_of_office_status_cell(office: Office, today: date) -> Cell:
    if office.ends_on and office.ends_on < today:
        return Cell(_("已卸任"), style="tag")
    if office.starts_on > today:
        return Cell(_("待上任"), style="tag tag--gold")
    return Cell(_("在任"), style="tag tag--lake")


def _build_day_cell(day: date | None, typed_at: datetime | None) -> Cell:
    return Cell(day, note=mark_late_entry("", day, typed_at), value=day) if day else Cell()


def _build_end_term_button_cell(office: Office, today: date, expiring_ids: set[int]) -> Cell:
    if office.pk in expiring_ids:
        return Cell(_("不再续任"), href=reverse("office-end", args=[office.uuid]), style="button")
    if office.ends_on and office.ends_on < today:
        return Cell()
    return Cell(_("结束任期"), href=reverse("office-end", args=[office.uuid]), style="button")


def _build_correct_dates_link_cell(office: Office) -> Cell:
    return Cell(_("更正日期"), href=reverse("office-end", args=[office.uuid], query={"do": CORRECT_DAY}))


@declare_page_access(verb="places.edit", post=True)
def list_organisation_office_holders(request: Request, group: UUID) -> HttpResponse:
    """List an organisation's office holders, latest term first, and handle recording a new one."""
    viewer = request.viewer
    now = timezone.now()
    organisation = gate.get_visible_or_404(Group.objects.select_related("place"), viewer, "read", uuid=group)
    today = to_local_date(now)
    gate.require_permission(viewer, "edit", organisation)

    def record_term_of_office(form: OfficeForm) -> None:
        cleaned_data = form.cleaned_data
        person = None if cleaned_data["outsider"] else resolve_person_field(form, "who", viewer)
        term = {name: cleaned_data[name] for name in ("title", "starts_on", "ends_on")}
        term["starts_on"] = term["starts_on"] or UNKNOWN_DAY
        new_office = actions.appoint_unless_terms_overlap(
            group=organisation, person=person, holder_name=cleaned_data["who"], by=viewer, now=now, **term
        )
        messages.success(
            request, _("已登记：%(name)s，%(title)s。") % {"name": new_office.holder_name, "title": new_office.title}
        )

    action = Action(
        _("登记任职"),
        record_term_of_office,
        OfficeForm,
        offered=organisation.ended_on is None,
        note=_("登记任职不会开通账号或权限，如有需要请在“账号与权限”中设置。"),
        success="",
        icon="plus",
    )
    offices = gate.filter_visible(organisation.offices.all(), viewer, "list")
    expiring_ids = set(list_expiring_offices(today).filter(group=organisation).values_list("pk", flat=True))
    listing = Listing(
        title=gettext_lazy("任职管理"),
        subtitle=_("任期届满：连任或换人请“登记任职”，无人接任请选“不再续任”。") if expiring_ids else "",
        parent=Link(organisation.title, reverse("group", args=[group])),
        rows=offices.order_by(F("ends_on").desc(nulls_first=True), "pk"),
        filters=[SearchFilter(_("姓名或职务"), ["holder_name", "title"])],
        columns=[
            Column(gettext_lazy("姓名"), "holder_name", sort="holder_name"),
            Column(gettext_lazy("职务"), lambda office: _(office.title), sort="title"),
            Column(gettext_lazy("状态"), lambda office: _build_term_of_office_status_cell(office, today)),
            Column(
                gettext_lazy("任期开始日期"),
                lambda office: _build_day_cell(office.start, office.recorded_at),
                sort="starts_on",
            ),
            Column(
                gettext_lazy("任期结束日期"),
                lambda office: _build_day_cell(office.end, office.end_recorded_at),
                sort="ends_on",
            ),
            Column(
                gettext_lazy("操作"),
                lambda office: _build_end_term_button_cell(office, today, expiring_ids),
                exported=False,
            ),
            Column(gettext_lazy("更正"), _build_correct_dates_link_cell, exported=False),
        ],
        actions={"give": action, "sheet": build_office_sheet_action(organisation, viewer)},
        primary="give",
        default_post="give",
        export=Export(NOBODY),
        empty=_("暂无任职人员。"),
        per_page=PAGE_SIZE,
    )
    return serve_list(request, listing)


@declare_page_access(verb="places.edit", post=True)
def end_term_of_office(request: Request, office: UUID) -> HttpResponse:
    """Serve one of three forms for a term of office.

    By default the form ends the term early. With `mistaken` it deletes a term that was entered by mistake. With
    `do=correct_day` it corrects the term's dates; a viewer who may not do that is served as if they had not asked.
    """
    viewer = request.viewer
    now = timezone.now()
    term = gate.get_visible_or_404(Office.objects.select_related("group"), viewer, "read", uuid=office)
    gate.require_permission(viewer, "edit", term)

    is_mistaken = "mistaken" in request.POST or "mistaken" in request.GET

    def build_context() -> dict[str, object]:
        # The side panel links to the form for deleting, except on that form's own page.
        shows_delete_link = actions.can_delete_office(term, to_local_date(now)) and not is_mistaken
        return {"office": term, "removable": shows_delete_link}

    subject = ActionSubject(
        title=_("任职管理"),
        url=reverse("offices", args=[term.group.uuid]),
        parent=Link(term.group.title, reverse("group", args=[term.group.uuid])),
        facts="portal/office_facts.html",
        context=build_context,
    )

    if get_requested_action(request) == CORRECT_DAY:
        correction = build_date_correction_action(term, viewer)
        if correction:
            return serve_action(request, subject, correction, CORRECT_DAY)

    if is_mistaken:
        action = Action(_("删除任职"), lambda _form: actions.delete_mistaken_office(office=term, by=viewer, now=now))
    else:
        is_expiring = list_expiring_offices(to_local_date(now)).filter(pk=term.pk).exists()
        action = Action(
            _("结束任期"),
            lambda form: actions.end_office_term(office=term, on=form.cleaned_data["on"], by=viewer, now=now),
            partial(EndOfficeForm, initial={"on": term.ends_on if is_expiring else to_local_date(now)}),
        )

    return serve_action(request, subject, add_dependency_check(request, action, term))
