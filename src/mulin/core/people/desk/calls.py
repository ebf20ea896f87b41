"""The released addresses for a call's result, which the note now takes, and taking such a call back."""

from __future__ import annotations

from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import TokenForm
from mulin.core.people.actions.calls import delete_call, record_call
from mulin.core.people.changes.contacts import CALL_SOURCE, CONTACT_PERMISSION, MADE, Finding
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.note_parts import build_note_url
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import ActionSubject


class _ReleasedCallFields(TokenForm):
    """What the forms of earlier versions sent for a call; it is never shown."""

    person = PersonField(required=False, day="on", with_moved=True)
    finding = forms.ChoiceField(
        choices=[(finding.value, finding.label) for finding in (Finding.REACHED, Finding.MISSED)]
    )
    on = ActDayField()
    back = forms.CharField(required=False, max_length=4000)


def _save_released_call(request: Request, form: _ReleasedCallFields, person: Person | None) -> None:
    require(form.is_valid(), " ".join(str(errors[0]) for errors in form.errors.values()))
    values = form.cleaned_data
    person = person or resolve_person_field(form, "person", request.viewer)
    finding = Finding(values["finding"])
    reached = finding == Finding.REACHED
    record_call(
        person=person, reached=reached, on=values["on"], key=values["key"], by=request.viewer, now=timezone.now()
    )
    messages.success(request, _("%(act)s：%(subject)s") % {"act": person.name, "subject": finding.label})


def serve_released_call(request: Request, person: Person | None, next_url: str) -> HttpResponse:
    """Store a posted call; anything else, and a call that is refused, leads to the note."""
    if request.method == "POST":
        form = _ReleasedCallFields(request.POST)
        with refusal_as_message(request):
            _save_released_call(request, form, person)
            back = form.cleaned_data["back"]
            is_local = back.startswith("/") and back.isprintable() and url_has_allowed_host_and_scheme(back, None)
            return redirect(back if is_local else next_url)
    return redirect(build_note_url(person, how="call"))


@declare_page_access(verb=CONTACT_PERMISSION, post=True)
def submit_call_result(request: Request, uuid: UUID) -> HttpResponse:
    """Take the result of a call to one resident."""
    person = get_person_or_404(request.viewer, uuid, CONTACT_PERMISSION)
    return serve_released_call(request, person, reverse("people:person", args=[uuid]))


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
