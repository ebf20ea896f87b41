"""The one choice, asked on a report's own page when the job turns out to be inside her flat."""

from __future__ import annotations

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.fields import ContactChoiceField
from mulin.apps.voice.models import Voice
from mulin.core.forms.fields import PhoneField
from mulin.core.places.models import Kind


class DoorQuestionForm(forms.Form):
    """Whether whoever comes may see her door and telephone, with a field for each that no record has."""

    door = forms.CharField(label=_("您家的门牌"), required=False, max_length=60)
    phone = PhoneField(label=_("您的电话"), autocomplete="tel")
    contact = ContactChoiceField()

    def __init__(self, data: QueryDict | None = None, *, voice: Voice) -> None:
        super().__init__(data, initial={"door": voice.address}, auto_id="visit_%s")
        self.fields["contact"].required = True
        self.fields["door"].widget.attrs["placeholder"] = _("如：3幢402")
        if voice.place.kind == Kind.DOOR:
            del self.fields["door"]
        if voice.telephone:
            del self.fields["phone"]
