"""Saving the identity number in a resident's form, and revealing a stored one."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core.gate import Viewer
from mulin.core.people.actions import personal_details as actions
from mulin.core.people.desk.resident_record import (
    get_person_or_404,
    render_person_record,
)
from mulin.core.people.forms.record import ResidentForm
from mulin.core.people.models import SENSITIVE, Person
from mulin.core.people.queries.identity_numbers import read_identity_numbers
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import FieldRefusal, Refusal
from mulin.core.web.pages import Request, declare_page_access


def save_typed_number(form: ResidentForm, person: Person, viewer: Viewer, now: datetime) -> str:
    """Store or delete the identity number as a form says; return a sentence about that, or ""."""
    data = form.cleaned_data
    if data.get("no_number"):
        actions.remove_identity_number(person=person, by=viewer, now=now)
        return _("身份证号已删除。")
    if not data.get("number"):
        return ""

    try:
        filled_fields = actions.set_identity_number(
            person=person, number=data["number"], right=data["right"], by=viewer, now=now
        )
    except actions.Disagreement:
        form.show_number_question()
        raise
    except Refusal as refusal:
        raise FieldRefusal("number", str(refusal)) from refusal

    resident = Person.objects.get(pk=person.pk)
    message = _("身份证号已登记，已自动填入：%(facts)s。") if filled_fields else _("身份证号已登记。")
    descriptions = {"birth_date": _("%(day)s 生") % {"day": resident.birth_date}, "sex": resident.get_sex_display()}
    return message % {"facts": _("，").join(descriptions[name] for name in filled_fields)}


@declare_page_access(verb=SENSITIVE, get=False, post=True)
@never_cache
def reveal_identity_number(request: Request, uuid: UUID) -> HttpResponse:
    """Show a resident's record with the identity number, and log the access."""
    person = get_person_or_404(request.viewer, uuid)
    require_permission_at(request.viewer, SENSITIVE, person.place_path)

    purpose = gettext_noop("办事时核对身份")
    number = read_identity_numbers([person], viewer=request.viewer, purpose=purpose, now=timezone.now()).get(person.pk)
    if number is None:
        messages.warning(request, _("没有可读取的身份证号。"))
        return redirect("people:person", uuid)
    return render_person_record(request, person, identity_number=number)
