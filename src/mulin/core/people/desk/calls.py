"""The staff pages that note the result of a telephone call, and take it back."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.people.actions.calls import delete_call, record_call
from mulin.core.people.changes.contacts import CALL_SOURCE, CONTACT_PERMISSION, MADE, Finding
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.models import ContactRecord, Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import ActionSubject

_SHOWN_CALLS = 10


class CallResultForm(TokenForm):
    """The form of the two buttons beside a revealed telephone number."""

    finding = forms.ChoiceField(
        choices=[(finding.value, finding.label) for finding in (Finding.REACHED, Finding.MISSED)]
    )
    back = forms.CharField(required=False, max_length=4000)


class PastCallForm(TokenForm):
    """The form for a call that was not made from the resident's record."""

    finding = forms.ChoiceField(
        label=gettext_lazy("结果"),
        choices=[(Finding.REACHED.value, gettext_lazy("已接通本人")), (Finding.MISSED.value, gettext_lazy("未接通"))],
        widget=forms.RadioSelect,
    )
    on = ActDayField(label=gettext_lazy("通话日期"))


class _NamedCallForm(PastCallForm):
    """The form for a call to anybody who lived here on its day."""

    person = PersonField(label=gettext_lazy("居民"), day="on", with_moved=True)

    field_order = ("person",)

    def __init__(self, *args: Any, viewer: Viewer) -> None:
        super().__init__(*args)
        # These cannot be taken back on the resident's record, which another community now keeps.
        calls = gate.filter_visible(ContactRecord.objects.filter(source=CALL_SOURCE), viewer, MADE)
        calls = calls.exclude(viewer.build_scope_filter(CONTACT_PERMISSION, "person__place_path"))
        self.calls_to_moved = calls.filter(actor=viewer.ref).select_related("person").order_by("-pk")[:_SHOWN_CALLS]


def _record_past_call(person: Person, form: PastCallForm, viewer: Viewer) -> None:
    values = form.cleaned_data
    reached = values["finding"] == Finding.REACHED
    record_call(person=person, reached=reached, on=values["on"], key=values["key"], by=viewer, now=timezone.now())


def build_past_call_action(request: Request) -> Action:
    """Return the action that notes a call afterwards by the resident's name, also if she has moved since."""
    viewer = request.viewer
    return Action(
        _("补记电话"),
        lambda form: _record_past_call(resolve_person_field(form, "person", viewer), form, viewer),
        partial(_NamedCallForm, viewer=viewer),
        note=_("保存后计入联系记录和工作总结。"),
        icon="phone",
        intro="people/calls_to_moved.html",
    )


@declare_page_access(verb=CONTACT_PERMISSION, post=True)
def add_past_call(request: Request, uuid: UUID) -> HttpResponse:
    """Note a call to a resident afterwards, with its day."""
    person = get_person_or_404(request.viewer, uuid, CONTACT_PERMISSION)
    record = partial(_record_past_call, person, viewer=request.viewer)
    action = Action(_("补记电话"), record, PastCallForm, note=_("保存后计入联系记录和工作总结。"))
    return serve_action(request, build_person_action_page_header(person), action)


@declare_page_access(verb=CONTACT_PERMISSION, get=False, post=True)
def submit_call_result(request: Request, uuid: UUID) -> HttpResponse:
    """Note whether a resident answered the telephone, and return to the page from which the call was made."""
    person = get_person_or_404(request.viewer, uuid, CONTACT_PERMISSION)
    form = CallResultForm(request.POST)
    if not form.is_valid():
        return redirect("people:person", uuid)

    finding = Finding(form.cleaned_data["finding"])
    reached = finding == Finding.REACHED
    with refusal_as_message(request):
        record_call(person=person, reached=reached, by=request.viewer, now=timezone.now(), key=form.cleaned_data["key"])
        messages.success(request, _("%(act)s：%(subject)s") % {"act": person.name, "subject": finding.label})

    back = form.cleaned_data["back"]
    is_local = back.startswith("/") and back.isprintable() and url_has_allowed_host_and_scheme(back, None)
    return redirect(back if is_local else reverse("people:person", args=[uuid]))


@declare_page_access(verb=CONTACT_PERMISSION, post=True)
def undo_call_result(request: Request, uuid: UUID) -> HttpResponse:
    """Ask before a noted call is taken back."""
    calls = ContactRecord.objects.filter(source=CALL_SOURCE).select_related("person__place")
    call = gate.get_visible_or_404(calls, request.viewer, MADE, uuid=uuid)
    action = Action(
        _("撤销电话记录"),
        lambda _form: delete_call(call=call, by=request.viewer, now=timezone.now()),
        note=_("撤销后，本次电话不再计入联系记录。"),
        success=_("已撤销。"),
    )
    if gate.has_permission(request.viewer, "read", call.person):
        return serve_action(request, build_person_action_page_header(call.person), action)
    return serve_action(request, ActionSubject(title=call.person.name, url=reverse("people:list")), action)
