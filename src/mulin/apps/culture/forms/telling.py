"""The forms on which an organiser ticks whom she has told of a changed date."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from uuid import UUID

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.queries.told_people import ToldPerson
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import TokenField


def _format_message_uuids(person: ToldPerson) -> str:
    return " ".join(message.uuid.hex for message in person.messages)


def _parse_message_uuids(value: str) -> list[UUID]:
    return [UUID(word) for word in value.split()]


class _MessagesField(forms.TypedMultipleChoiceField):
    """The uuids of some people's messages. Some may have been replaced since the page showed them, and still count."""

    def __init__(self, **options: Any) -> None:
        super().__init__(coerce=_parse_message_uuids, required=False, **options)

    def clean(self, value: Any) -> list[UUID]:
        return [uuid for uuids in super().clean(value) for uuid in uuids]

    def valid_value(self, value: str) -> bool:
        return True


class ToldPeopleForm(forms.Form):
    """A box for each of some people, whose value names the messages that are meant."""

    messages = _MessagesField(label=_("登记错的人"), widget=forms.CheckboxSelectMultiple)
    key = TokenField(required=False)

    def __init__(self, *args: Any, people: Sequence[ToldPerson], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["messages"].choices = [(_format_message_uuids(person), person.name) for person in people]  # type: ignore[attr-defined]


class TellingForm(ToldPeopleForm):
    """The form for saying who has been told; `shown` keeps "all of them" to those who were on the page."""

    messages = _MessagesField(label=_("我已经通知到"), widget=forms.CheckboxSelectMultiple)
    everybody = forms.BooleanField(label=_("以上所有人都通知到了"), required=False)
    shown = _MessagesField(widget=forms.MultipleHiddenInput)
    on = ActDayField(label=_("通知日期"))

    def __init__(self, *args: Any, people: Sequence[ToldPerson], **kwargs: Any) -> None:
        super().__init__(*args, people=people, **kwargs)
        self.initial["shown"] = [_format_message_uuids(person) for person in people]

    def list_told_messages(self) -> list[UUID]:
        """Return the messages that the valid form says were passed on."""
        field_name = "shown" if self.cleaned_data["everybody"] else "messages"
        return list(self.cleaned_data[field_name])
