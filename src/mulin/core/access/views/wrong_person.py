"""The shared page (记错人了) that reassigns a record made for the wrong person."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.access.actions.wrong_person import move_consent_to_correct_person
from mulin.core.dates import to_local_date
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.models import Consent, Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, serve_action


class CorrectPersonForm(forms.Form):
    """The form that names the person a record really belongs to."""

    who = PersonField(
        label=gettext_lazy("更正为"),
        help_text=gettext_lazy("可输入姓名、首字母、门牌、电话或邻里卡号；未建档的请先建档"),
        widget=forms.TextInput(attrs={"autofocus": True, "autocomplete": "off"}),
    )


def serve_record_reassignment_page(
    request: Request,
    subject: ActionSubject,
    label: str,
    *,
    what: str,
    was: str,
    at: datetime,
    then: Sequence[str],
    move: Callable[[Person, forms.Form], object],
    form: type[CorrectPersonForm] = CorrectPersonForm,
    instead: Link | None = None,
) -> HttpResponse:
    """Serve the form that moves a record filed under the wrong person.

    `what` quotes the record, `was` names the person who has it now, and `then` lists the effects of the move.
    `at` is when the recorded act took place. `instead` links to another remedy.
    """

    def reassign_to_chosen_person(submitted_form: forms.Form) -> None:
        person = resolve_person_field(submitted_form, "who", request.viewer, on=to_local_date(at))
        move(person, submitted_form)
        messages.success(request, _("已更正为%(name)s。") % {"name": person.name})

    effects = [*then, _("本次更正将记入公开台账，只记编号，不记姓名。")]
    context = {"what": what, "was": was, "then": effects, "instead": instead}
    action = Action(
        label,
        reassign_to_chosen_person,
        form,
        success="",
        button=_("确认更正"),
        intro="access/wrong_person_intro.html",
    )
    # The subject takes a function that returns the context.
    subject = replace(subject, facts="access/wrong_person_facts.html", context=context.copy)
    return serve_action(request, subject, action)


@declare_page_access(verb="people.edit", post=True)
def reassign_consent_to_right_person(request: Request, uuid: UUID) -> HttpResponse:
    """Reassign a consent to the person who really gave it."""
    viewer = request.viewer
    now = timezone.now()
    consent = gate.get_visible_or_404(Consent.objects.select_related("person__place"), viewer, "read", uuid=uuid)
    gate.require_permission(viewer, "people.edit", consent.person)
    return serve_record_reassignment_page(
        request,
        ActionSubject(title=consent.person.name, url=reverse("people:person", args=[consent.person.uuid])),
        _("更正授权人"),
        what=f"{consent.get_purpose_display()}：{consent.wording}",
        was=f"{consent.person.name} · {consent.person.place.title}",
        at=consent.given_at,
        then=[
            _("原先登记的居民将视为从未授权，依据该授权进行的公开或登记立即停止。"),
            _("从现在起，该授权记在更正后的居民名下。"),
        ],
        move=lambda person, _form: move_consent_to_correct_person(consent=consent, person=person, by=viewer, now=now),
    )
