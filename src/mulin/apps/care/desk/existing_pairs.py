"""登记结对: the form for a pair that exists already."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.db import transaction
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.actions.existing_pairs import DEFAULT_INTERVAL, ExistingPair, record_existing_pair
from mulin.apps.care.forms.assessments import CONSENT_WORDING
from mulin.apps.care.models import Helper
from mulin.apps.care.rules.codes import VISIT_INTERVALS
from mulin.core.access.participants import resolve_participant_field
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.forms.fields import RoughDayField
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.models import Person
from mulin.core.web.pages import Request
from mulin.core.workbench import Action


class ExistingPairForm(forms.Form):
    """The form for the two people of a pair, with what is needed of those who are new to care."""

    helper = AnybodyField(
        label=gettext_lazy("帮扶人"), help_text=gettext_lazy("居民、同事或来宾；新来宾请在姓名后加电话")
    )
    person = PersonField(label=gettext_lazy("帮扶对象"))
    since = RoughDayField(label=gettext_lazy("结对日期"))
    kind = forms.ChoiceField(label=gettext_lazy("帮扶人身份"), choices=Helper.Kind.choices)
    every = forms.TypedChoiceField(
        label=gettext_lazy("走访频次"), choices=list(VISIT_INTERVALS.items()), coerce=int, initial=DEFAULT_INTERVAL
    )
    agreed = forms.BooleanField(
        label=CONSENT_WORDING, required=False, help_text=gettext_lazy("请向本人宣读，同意后再勾选。")
    )

    def __init__(self, *args: Any, helper: Person | None, person: Person | None) -> None:
        super().__init__(*args)
        known_fields: list[str] = []
        if helper:
            known_fields += ["helper", "kind"]
        if person:
            known_fields += ["person", "every", "agreed"]
        for name in known_fields:
            del self.fields[name]


def build_existing_pair_action(request: Request, helper: Person | None = None, person: Person | None = None) -> Action:
    """Return the action that enters a pair; `helper` or `person` is the side whose record is open."""
    viewer = request.viewer

    @transaction.atomic
    def save_pair(form: ExistingPairForm) -> str:
        cleaned_data = form.cleaned_data
        consent_wording = str(CONSENT_WORDING) if cleaned_data.get("agreed") else ""
        resident = person or resolve_person_field(form, "person", viewer)
        pair = ExistingPair(
            helper=helper or resolve_participant_field(form, "helper", viewer, place_path=resident.place_path),
            person=resident,
            since=cleaned_data["since"],
            kind=cleaned_data.get("kind", Helper.Kind.VOLUNTEER),
            every=cleaned_data.get("every", DEFAULT_INTERVAL),
            consent_wording=consent_wording,
        )
        saved_pair = record_existing_pair(pair=pair, by=viewer, now=timezone.now())
        return reverse("care:pair", args=[saved_pair.uuid])

    return Action(
        _("登记结对"),
        save_pair,
        partial(ExistingPairForm, helper=helper, person=person),
        note=_("用于登记已有的结对，生成结对方案时不会调整。"),
        button=_("保存"),
        icon="handshake",
    )
