"""A resident's request for a call, which a note about her answers."""

from __future__ import annotations

from datetime import datetime, timedelta

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.apps.care.actions.contacts import mark_contact_request_answered
from mulin.apps.care.queries.contacts import select_open_contact_requests
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.forms.fields import MomentField
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.people.changes.contacts import Finding
from mulin.core.people.models import Person
from mulin.core.people.note_parts import NotePart, SentNote
from mulin.core.refusals import Refusal

_SENDING_TIME = timedelta(minutes=5)  # a note that arrives within it was not typed afterwards


def parse_call_back_time(text: str) -> datetime | None:
    try:
        at: datetime | None = MomentField().to_python(text)
    except forms.ValidationError as error:
        raise Refusal(error.messages[0]) from error
    return at


def list_call_back_parts(person: Person, viewer: Viewer, data: QueryDict | None, **_signal: object) -> list[NotePart]:
    parts = []
    for ask in select_open_contact_requests(viewer).filter(person=person):
        form = forms.Form(data)
        form.fields[f"ask-{ask.uuid}"] = MomentField(
            label=_("回电时间"), required=False, help_text=_("联系上本人后自动结束。此前已回电的，请填写时间。")
        )
        title = _("待回电：%(when)s 申请") % {"when": format_full_moment(ask.asked_at)}
        parts.append(NotePart(title, list(form)))
    return parts


def save_call_back_parts(note: SentNote, **_signal: object) -> None:
    was_reached = note.finding in {Finding.REACHED, Finding.NEEDS_HELP}
    # The deadline runs in hours, so a note that knows only its day is not enough.
    knows_hour = note.at != start_of_day(to_local_date(note.at))
    earlier_time = note.at if note.now - note.at > _SENDING_TIME else None

    for ask in select_open_contact_requests(note.by).filter(person__in=note.people):
        typed_at = parse_call_back_time(note.data.get(f"ask-{ask.uuid}", ""))
        was_called_earlier = typed_at and note.finding != Finding.MISSED  # else it is the time of a failed try
        if was_called_earlier or (was_reached and knows_hour and note.at >= ask.asked_at):
            mark_contact_request_answered(asked=ask, at=typed_at or earlier_time, by=note.by, now=note.now)
            note.remarks.append(_("已登记回电。"))
        else:
            note.remarks.append(_("%(name)s仍在等待回电。") % {"name": ask.person.name})
