"""Staff pages that list guests and edit a guest's name or telephone; `record_desk` shows the record."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.forms.fields import PhoneField
from mulin.core.people import actions, guests
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.people.desk.resident_list import list_more_resident_views, list_resident_tabs
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.models import Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Export, Listing, SearchFilter, serve_action, serve_list


class GuestForm(forms.Form):
    """The form for a guest's name and telephone, the only data kept about a guest."""

    name = forms.CharField(label=_("姓名"), max_length=guests.LONGEST_NAME)
    phone = PhoneField(help_text=_("原号码不显示，需更换时再填写"))
    no_phone = forms.BooleanField(label=_("删除电话号码"), required=False)
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)


def _build_guest_name_cell(guest: Person) -> Cell:
    has_namesake = vars(guest)["has_namesake"]  # annotated by `show_guest_list`
    tags: tuple[tuple[Any, str], ...] = ((_("有同名居民"), "gold"),) if has_namesake else ()
    if guest.left_on:
        tags = ((guest.departure_label, ""),)
    return Cell(guest.name, reverse("people:person", args=[guest.uuid]), tags=tags)


@declare_page_access(verb="people.read")
def show_guest_list(request: Request) -> HttpResponse:
    """List the people who take part without being residents, newest first."""
    viewer = request.viewer
    visible_guests = gate.filter_visible(annotate_deaths(guests.list_guests()), viewer, "list").annotate(
        has_namesake=guests.build_namesake_subquery()
    )

    listing = Listing(
        title=_("来宾"),
        subtitle=_("来宾没有居民档案，不计入居民人数和各类名单。"),
        rows=visible_guests.select_related("place").order_by("-pk"),
        views=list_resident_tabs(viewer),
        more_views=list_more_resident_views(viewer),
        filters=[SearchFilter(_("姓名"), ["name"])],
        columns=[
            Column(_("姓名"), _build_guest_name_cell, sort="name_key"),
            Column(_("登记的社区"), lambda guest: guest.place.title),
            Column(_("登记时间"), lambda guest: to_local_date(guest.added_at), sort="added_at"),
            Column(_("电话"), lambda guest: build_call_cell(guest, viewer), exported=False),
        ],
        export=Export(
            lambda exported: Disclosure(iter_column_uuids(exported, "uuid"), "name", gettext_noop("导出来宾名单"))
        ),
        empty=_("暂无来宾。为没有居民档案的人报名活动时会自动登记。"),
    )
    return serve_list(request, listing)


@declare_page_access(verb="people.edit", post=True)
def edit_guest(request: Request, uuid: UUID) -> HttpResponse:
    """Edit a guest's name or telephone number."""
    guest = get_person_or_404(request.viewer, uuid, "people.edit", guests=True)
    if not guest.guest:
        raise Http404

    def update_guest_from_form(form: GuestForm) -> None:
        data = form.cleaned_data
        new_phone = data["phone"] or None  # None keeps the stored number
        if data["no_phone"]:
            new_phone = ""

        changes = {"name": data["name"], "phone": new_phone}
        actions.update_person(person=guest, based_on=data["based_on"], by=request.viewer, now=timezone.now(), **changes)

    form = partial(GuestForm, initial={"name": guest.name, "based_on": actions.compute_person_version(guest)})
    action = Action(
        _("编辑档案"),
        update_guest_from_form,
        form,
        note=_("来宾仅登记姓名和电话，不公开。"),
        button=_("保存"),
        edits=True,
    )
    return serve_action(request, build_person_action_page_header(guest), action)
