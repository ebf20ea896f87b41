"""The result of an alarm or any other follow-up, as part of a note about its resident."""

from __future__ import annotations

from collections.abc import Sequence

from django import forms
from django.db.models import Q, QuerySet
from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.apps.care.actions.follow_ups import is_involved_in_follow_up
from mulin.apps.care.desk.follow_ups import save_follow_up_result
from mulin.apps.care.forms.visits import list_follow_up_results
from mulin.apps.care.models import URGENT, FollowUp
from mulin.apps.care.models.follow_ups import CONSEQUENTIAL, SEARCHES
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.contacts import Channel, Finding
from mulin.core.people.models import Person
from mulin.core.people.note_parts import NotePart, SentNote
from mulin.core.refusals import require

Result = FollowUp.Result
_PREFIX = "alarm-"


def _select_open_alarms(people: Sequence[Person], viewer: Viewer) -> QuerySet[FollowUp]:
    is_theirs = Q(pair__person__in=people) | Q(contact__person__in=people)
    # Reaching the helper says nothing about the resident's safety, but it may settle the other kinds.
    is_theirs |= Q(pair__helper__person__in=people) & ~Q(kind__in=URGENT)
    open_alarms = gate.filter_visible(FollowUp.objects.filter(is_theirs, done_at=None), viewer, "read")
    return open_alarms.select_related("pair__person", "pair__helper__person", "contact__person", "visit").order_by("pk")


def _build_result_field(alarm: FollowUp) -> forms.ChoiceField:
    if alarm.kind in SEARCHES:
        said_by_note = {Result.WENT, Result.MISSING}
        help_text = _("联系上本人后自动结束。有其他结果的，请在此选择。")
    else:
        said_by_note = {Result.MISSING}
        help_text = _("选择处理结果后，该待办才会结束。只联系了其他人的，不要选“联系上本人”。")

    results = [result for result in list_follow_up_results(alarm.kind) if result not in said_by_note]
    choices = [("", _("请选择")), *((result.value, result.label) for result in results)]
    # The note's script asks for a result that the note itself cannot give.
    widget = forms.Select(
        {"data-lack": alarm.kind not in SEARCHES and _("请选择处理结果。尚未办完的，再点一次“保存”。")}
    )
    return forms.ChoiceField(label=_("处理结果"), widget=widget, required=False, choices=choices, help_text=help_text)


def list_alarm_parts(person: Person, viewer: Viewer, data: QueryDict | None, **_signal: object) -> list[NotePart]:
    parts = []
    for alarm in _select_open_alarms([person], viewer):
        if not is_involved_in_follow_up(alarm, viewer):
            form = forms.Form(data)
            form.fields[f"{_PREFIX}{alarm.uuid}"] = _build_result_field(alarm)
            heading = _("紧急待办：%(title)s") if alarm.kind in URGENT else _("待办：%(title)s（%(name)s）")
            parts.append(NotePart(heading % {"title": alarm.title, "name": alarm.person.name}, list(form)))
    return parts


def _read_result(alarm: FollowUp, note: SentNote) -> str:
    """Return the result that was chosen, or that follows from a note which was opened from this alarm."""
    if chosen_result := note.data.get(f"{_PREFIX}{alarm.uuid}"):
        require(chosen_result in list_follow_up_results(alarm.kind), _("请选择处理结果。"))
        return chosen_result

    if note.data.get("alarm") != str(alarm.uuid) or alarm.kind not in SEARCHES:
        return ""
    if note.finding == Finding.MISSED:
        return Result.MISSING
    # The contact record ends any search, but only a worker's result tells the helper who raised it.
    if note.finding == Finding.REACHED and alarm.pair:
        return Result.WENT if note.channel == Channel.VISIT else Result.SPOKE
    return ""


def save_alarm_parts(note: SentNote, **_signal: object) -> None:
    unsaved_names = {name for name, value in note.data.items() if name.startswith(_PREFIX) and value}
    for alarm in _select_open_alarms(note.people, note.by):
        unsaved_names.discard(f"{_PREFIX}{alarm.uuid}")
        if result := _read_result(alarm, note):
            remark, note.next_url = save_follow_up_result(alarm, result, to_local_date(note.at), note.by, note.now)
            note.remarks.append(remark)
            note.is_warning |= result in CONSEQUENTIAL
        elif note.data.get("alarm") == str(alarm.uuid) and alarm.kind not in SEARCHES:
            note.remarks.append(_("未选择处理结果，该待办尚未结束。"))
            note.is_warning = True

    if unsaved_names:
        note.remarks.append(_("该居民已没有这条待办，所选的处理结果未保存。"))
