"""The page on which a secretary or the office sets the telephones for urgent reports (应急电话)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Any

from django import forms
from django.db import transaction
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.emergency_phones import PERMISSION, set_emergency_phones
from mulin.apps.voice.models import EmergencyPhones
from mulin.apps.voice.queries.urgency import TIME_TO_TAKE
from mulin.core.forms.fields import MobileField, PhoneField
from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, list_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import ActionSubject

LABELS = {
    "gas": gettext_lazy("燃气抢修电话（公开）"),
    "duty": gettext_lazy("值班手机（不公开）"),
    "secretary": gettext_lazy("书记手机（不公开）"),
}


def _format_field_name(column: str, place: Place) -> str:
    path_suffix = place.path.strip("/").replace("/", "_")
    return f"{column}_{path_suffix}"


class EmergencyPhonesForm(forms.Form):
    """A form with three numbers for each place; only changed ones are saved, so concurrent edits survive."""

    def __init__(self, *args: Any, places: Sequence[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.places = places
        saved_phones = {phones.place_id: phones for phones in EmergencyPhones.objects.filter(place__in=places)}
        for place in places:
            phones = saved_phones.get(place.pk)
            for column, label in LABELS.items():
                saved_number = getattr(phones, column) if phones else ""
                field_class = PhoneField if column == "gas" else MobileField
                self.fields[_format_field_name(column, place)] = field_class(
                    label=label, initial=saved_number, show_hidden_initial=True
                )

    def group_fields_by_place(self) -> Iterator[tuple[Place, list[forms.BoundField]]]:
        """Yield each place with its three fields."""
        for place in self.places:
            yield place, [self[_format_field_name(column, place)] for column in LABELS]

    def get_changed_phones(self, place: Place) -> dict[str, str]:
        """Return the numbers of a place that were changed, by column."""
        field_names = {column: _format_field_name(column, place) for column in LABELS}
        return {column: self.cleaned_data[field] for column, field in field_names.items() if field in self.changed_data}


@declare_page_access(verb=PERMISSION, post=True)
def edit_emergency_phones(request: Request) -> HttpResponse:
    """Show or save the numbers of the sub-district and the communities that the viewer may edit."""
    viewer = request.viewer
    places = [
        place for place in (find_subdistrict(), *list_communities()) if place and viewer.can(PERMISSION, place.path)
    ]

    @transaction.atomic
    def save_phones(form: EmergencyPhonesForm) -> str:
        for place in places:
            if phones := form.get_changed_phones(place):
                set_emergency_phones(place=place, phones=phones, by=viewer, now=timezone.now())
        return request.path

    context = {"minutes": TIME_TO_TAKE.seconds // 60, "has_sms": backends.find_channel_backend(Channel.SMS) is not None}
    if viewer.can_somewhere("voice.read"):
        subject = ActionSubject(title=_("诉求受理"), url=reverse("voice:pile"), context=lambda: context)
    else:
        subject = ActionSubject(title=_("应急电话"), url=request.path, context=lambda: context)

    action = Action(
        _("应急电话"),
        save_phones,
        partial(EmergencyPhonesForm, places=places),
        button=_("保存"),
        fields="voice/emergency_phones.html",
        edits=True,
    )
    return serve_action(request, subject, action)
