"""The duty telephones of the street and all its communities, on one page."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from django import forms
from django.db import transaction
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.checklist.pages import build_checklist_page_context
from mulin.checklist.progress import SETUP_PERMISSION, get_managed_street_or_404
from mulin.core.forms.fields import PhoneField
from mulin.core.gate import Viewer
from mulin.core.groups.actions import update_group
from mulin.core.groups.models import GroupKind
from mulin.core.groups.queries import list_responsible_units
from mulin.core.places.actions import rename_place
from mulin.core.places.models import Place
from mulin.core.places.queries import is_community_alone, list_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


def _format_phone_field_name(place: Place) -> str:
    return f"phone_{place.path.strip('/').replace('/', '_')}"


class PhonesForm(forms.Form):
    """A form with one phone number per place; only changed fields are saved, so concurrent edits survive."""

    def __init__(self, *args: Any, places: Sequence[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for place in places:
            self.fields[_format_phone_field_name(place)] = PhoneField(
                label=place.title, initial=place.phone, show_hidden_initial=True
            )


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def edit_duty_phones(request: Request) -> HttpResponse:
    """Show or save the duty telephones."""
    street = get_managed_street_or_404(request.viewer)
    places = list(list_communities()) if is_community_alone() else [street, *list_communities()]
    action = Action(
        _("值班电话"),
        partial(_save_duty_phone_numbers, places, request.viewer),
        partial(PhonesForm, places=places),
        note=_("电话将对外公开，请确保工作时间有人接听。办事处和居（村）委会如未单独填写电话，也会使用这里的号码。"),
        button=_("保存"),
        success=_("已保存，一分钟内生效。"),
        edits=True,
    )
    return serve_action(request, build_checklist_page_context(), action)


def _save_duty_phone_numbers(places: Sequence[Place], by: Viewer, form: PhonesForm) -> None:
    now = timezone.now()
    with transaction.atomic():
        for place in places:
            if _format_phone_field_name(place) not in form.changed_data:
                continue

            phone = form.cleaned_data[_format_phone_field_name(place)]
            # An office or committee follows its place's number unless it has a different one of its own.
            units = list_responsible_units().filter(
                place=place, kind__in=[GroupKind.OFFICE, GroupKind.COMMITTEE], phone__in=["", place.phone]
            )
            for unit in units:
                update_group(
                    group=unit, name=unit.name, name_en=unit.name_en, phone=phone, hours=unit.hours, by=by, now=now
                )

            rename_place(place=place, name=place.name, phone=phone, by=by, now=now)
