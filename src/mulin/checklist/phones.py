"""The duty telephones, duty mobiles and office hours of the street and all its communities, on one page."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.emergency_phones import set_emergency_phones
from mulin.apps.voice.models import EmergencyPhones
from mulin.checklist.pages import build_checklist_page_context
from mulin.checklist.progress import SETUP_PERMISSION, get_managed_street_or_404
from mulin.core.forms.fields import MobileField, PhoneField
from mulin.core.gate import Viewer
from mulin.core.groups.actions import update_group
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import list_responsible_units
from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel
from mulin.core.places.actions import rename_place
from mulin.core.places.models import Place
from mulin.core.places.queries import is_community_alone, list_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action

HOURS_LENGTH = 80  # that of `Group.hours`


def _format_field_name(column: str, place: Place) -> str:
    return f"{column}_{place.path.strip('/').replace('/', '_')}"


def _list_offices_and_committees() -> QuerySet[Group]:
    return list_responsible_units().filter(kind__in=[GroupKind.OFFICE, GroupKind.COMMITTEE])


class PhonesForm(forms.Form):
    """Each place's telephone, duty mobile and hours; only changed fields are saved, so concurrent edits survive."""

    def __init__(self, *args: Any, places: Sequence[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.places = places
        mobiles = dict(EmergencyPhones.objects.values_list("place", "duty"))
        hours = dict(_list_offices_and_committees().order_by("-pk").values_list("place", "hours"))
        for place in places:
            self.fields[_format_field_name("phone", place)] = PhoneField(
                label=_("值班电话（公开）"), initial=place.phone, show_hidden_initial=True
            )
            self.fields[_format_field_name("mobile", place)] = MobileField(
                label=_("值班手机（不公开）"), initial=mobiles.get(place.pk, ""), show_hidden_initial=True
            )
            if place.pk in hours:  # they are those of the place's office or committee
                self.fields[_format_field_name("hours", place)] = forms.CharField(
                    label=_("办公时间（公开）"),
                    required=False,
                    max_length=HOURS_LENGTH,
                    initial=hours[place.pk],
                    show_hidden_initial=True,
                )

    def _map_columns_to_field_names(self, place: Place) -> dict[str, str]:
        names = {column: _format_field_name(column, place) for column in ("phone", "mobile", "hours")}
        return {column: name for column, name in names.items() if name in self.fields}

    def group_fields_by_place(self) -> Iterator[tuple[Place, list[forms.BoundField]]]:
        """Yield each place with its fields."""
        for place in self.places:
            yield place, [self[name] for name in self._map_columns_to_field_names(place).values()]

    def get_changes(self, place: Place) -> dict[str, str]:
        """Return what was changed for a place, by column; a field that was not sent is left as it is."""
        return {
            column: self.cleaned_data[name]
            for column, name in self._map_columns_to_field_names(place).items()
            if name in self.changed_data and name in self.data
        }


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def edit_duty_phones(request: Request) -> HttpResponse:
    """Show or save the duty telephones, duty mobiles and office hours."""
    street = get_managed_street_or_404(request.viewer)
    places = list(list_communities()) if is_community_alone() else [street, *list_communities()]
    action = Action(
        _("值班电话"),
        partial(_save_duty_phones, request.viewer),
        partial(PhonesForm, places=places),
        note=_(
            "值班电话将对外公开，请确保工作时间有人接听。办事处和居（村）委会如未单独填写电话，也会使用这里的号码。"
        ),
        button=_("保存"),
        success=_("已保存，一分钟内生效。"),
        fields="checklist/phones_fields.html",
        edits=True,
    )
    has_sms = backends.find_channel_backend(Channel.SMS) is not None
    return serve_action(request, build_checklist_page_context(has_sms=has_sms), action)


def _update_own_units(place: Place, changes: dict[str, str], by: Viewer, now: datetime) -> None:
    for unit in _list_offices_and_committees().filter(place=place):
        # An office or committee follows its place's number unless it has a different one of its own.
        follows_place = unit.phone in ("", place.phone)
        phone = changes.get("phone", unit.phone) if follows_place else unit.phone
        hours = changes.get("hours", unit.hours)
        if (phone, hours) != (unit.phone, unit.hours):
            update_group(group=unit, name=unit.name, name_en=unit.name_en, phone=phone, hours=hours, by=by, now=now)


def _save_duty_phones(by: Viewer, form: PhonesForm) -> None:
    now = timezone.now()
    with transaction.atomic():
        for place in form.places:
            changes = form.get_changes(place)
            if not changes:
                continue

            _update_own_units(place, changes, by, now)
            if "phone" in changes:
                rename_place(place=place, name=place.name, phone=changes["phone"], by=by, now=now)
            if "mobile" in changes:
                set_emergency_phones(place=place, phones={"duty": changes["mobile"]}, by=by, now=now)
