"""A resident's change history (变动记录), and the pages that undo an act or correct its day."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import DayField
from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.actions import journal as actions
from mulin.core.people.desk.cells import describe_age
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.desk.undo_consequences import describe_undo_consequences
from mulin.core.people.entry_text import get_actor_names
from mulin.core.people.forms.residents import build_arrival_field
from mulin.core.people.journal import acts
from mulin.core.people.journal.differences import read_mark_id
from mulin.core.people.journal.wording import ChangeWording, ChangeWords, describe_dwelling_change
from mulin.core.people.models import Change, DwellingChange, Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, Record, render_record, serve_action

_RELATED = ("edit", "undone", "person", "old_place", "new_place")
# A change that only follows from another of the same act has no line of its own.
_IMPLIED_BY = {Change.HOUSEHOLD: Change.PLACE, "birth_year": "birth_date"}


@dataclass
class ChangeLine:
    """One line of a change history. `day_note` stands in place of a day that there is not."""

    change: Change | DwellingChange
    words: ChangeWords
    author: str
    undone_by: str
    day: date | None = None
    day_note: str = ""
    day_url: str = ""
    undo_url: str = ""
    is_superseded: bool = False

    @property
    def is_late(self) -> bool:
        """Whether it was typed after its day."""
        return self.day is not None and self.day < to_local_date(self.change.edit.at)

    @property
    def sort_key(self) -> tuple[bool, date, int]:
        """The line's place in its history, which begins with a registration."""
        change = self.change
        return change.field != Change.REGISTRATION, change.on or to_local_date(change.edit.at), change.pk


class ChangeDayForm(forms.Form):
    """The form for the right day of a change."""

    on = DayField(label=gettext_lazy("发生日期"))


class ArrivalForm(forms.Form):
    """The form for how and when a resident came to live here."""

    arrival = build_arrival_field()
    on = DayField(label=gettext_lazy("迁入或出生日期"), required=False)

    def clean(self) -> dict[str, Any]:
        """Ask for the day of a birth or of moving in."""
        if self.cleaned_data.get("arrival") and not self.cleaned_data.get("on") and "on" not in self.errors:
            self.add_error("on", forms.Field.default_error_messages["required"])
        return self.cleaned_data


def report_overtaken_edit(request: Request) -> None:
    """Say that what was typed late went into the history only."""
    text = _("该日期之后另有变动，本次已补入变动记录，档案现状未改。如日期有误，请在“变动记录”中撤销后重新登记。")
    messages.warning(request, text)


def _omit_implied_changes(changes: Sequence[Change]) -> list[Change]:
    made = {(change.edit_id, change.person_id, change.field) for change in changes}
    return [
        change
        for change in changes
        if (change.edit_id, change.person_id, _IMPLIED_BY.get(change.field)) not in made
        if change.field != Change.LIST_NUMBER or change.old != change.new  # the same number in another list
    ]


def _log_shown_changes(changes: Sequence[Change], viewer: Viewer) -> None:
    subjects_by_field = {
        "dealings": {change.person.uuid for change in changes},
        "marks": {change.person.uuid for change in changes if change.mark_kind},
        "ethnicity": {change.person.uuid for change in changes if change.field == "ethnicity"},
    }
    for field, subjects in subjects_by_field.items():
        if subjects:
            purpose = gettext_noop("查看居民档案")
            log_person_access(subjects, field=field, purpose=purpose, viewer=viewer, now=timezone.now())


def _set_line_day(line: ChangeLine, person: Person) -> None:
    change = line.change
    if change.field == Change.REGISTRATION:
        line.day = person.arrived_on
        if person.arrival:
            line.words = line.words._replace(label=str(person.get_arrival_display()))
    elif change.field == Change.LATER_DEATH and change.new:
        line.day = date.fromisoformat(change.new)
    elif not change.day_unknown:
        line.day = change.on

    has_no_day = change.on is None and not change.day_unknown
    is_correction = has_no_day and change.field != Change.REGISTRATION and bool(change.edit.by)
    if line.day is None:
        line.day_note = _("资料更正") if is_correction else _("日期不详")


def _find_day_url(change: Change, mark_uuids: dict[int, UUID]) -> str:
    """Return the address at which a standing change's day is corrected, or ""."""
    if change.field == Change.REGISTRATION:
        return reverse("people:arrival", args=[change.person.uuid])
    if acts.has_day_of_its_mark(change):
        mark_uuid = mark_uuids.get(read_mark_id(change) or 0)
        return reverse("people:mark", args=[mark_uuid]) if mark_uuid else ""
    return reverse("people:change_day", args=[change.uuid]) if change.on else ""


def _list_change_lines(person: Person, viewer: Viewer) -> list[ChangeLine]:
    """List the changes of a record that the viewer may see, the latest day first, and log the access."""
    changes = list(gate.filter_visible(Change.objects.filter(person=person), viewer, "read").select_related(*_RELATED))
    _log_shown_changes(changes, viewer)

    wording = ChangeWording(changes)
    names = get_actor_names(edit.by for change in changes for edit in (change.edit, change.undone) if edit)
    may_edit = gate.has_permission(viewer, "people.edit", person)
    mark_uuids = dict(person.marks.values_list("pk", "uuid")) if wording.mark_kinds else {}

    lines = []
    for change in _omit_implied_changes(changes):
        undone_by = names.get(change.undone.by, "") if change.undone else ""
        line = ChangeLine(change, wording.describe(change), names.get(change.edit.by, ""), undone_by)
        _set_line_day(line, person)
        lines.append(line)
        if change.undone or not may_edit:
            continue

        line.day_url = _find_day_url(change, mark_uuids)
        line.is_superseded = acts.is_superseded(change, changes)
        if acts.is_undoable_kind(change) and not line.is_superseded:
            line.undo_url = reverse("people:undo_change", args=[change.uuid])

    return sorted(lines, key=lambda line: line.sort_key, reverse=True)


def _build_history_subject(person: Person, **context: object) -> ActionSubject:
    """Build the header of an action page that leads back to a resident's change history."""
    header = build_person_action_page_header(person, **context)
    return ActionSubject(**{**vars(header), "url": reverse("people:changes", args=[person.uuid])})


@declare_page_access(verb="people.read")
@never_cache
def show_change_history(request: Request, uuid: UUID) -> HttpResponse:
    """Show what was changed in a resident's record: when it happened, who typed it, and how it is undone."""
    viewer = request.viewer
    person = get_person_or_404(viewer, uuid)
    lines = _list_change_lines(person, viewer)
    may_edit = gate.has_permission(viewer, "people.edit", person)

    header = build_person_action_page_header(
        person,
        lines=lines,
        age=describe_age(person, to_local_date(timezone.now())),
        may_edit=may_edit,
        has_registration=any(line.change.field == Change.REGISTRATION for line in lines),
    )
    links = [
        Link(_("编辑档案"), reverse("people:edit", args=[person.uuid]), "pencil-line"),
        Link(_("更正登记原因"), reverse("people:arrival", args=[person.uuid]), "calendar-days"),
    ]
    record = Record(**vars(header), template="people/changes.html", dated=person)
    return render_record(request, record, links=links if may_edit else [])


def _get_editable_change(viewer: Viewer, uuid: UUID) -> Change:
    changes = Change.objects.filter(person__merged_into=None, person__guest=False).select_related(*_RELATED)
    change = gate.get_visible_or_404(changes, viewer, "read", uuid=uuid)
    gate.require_permission(viewer, "people.edit", change)
    return change


def describe_act(change: Change | DwellingChange, viewer: Viewer, *, for_undo: bool = False) -> dict[str, Any]:
    """Return the context of a page about a change, with the words for all that its act changed."""
    changes = list(gate.filter_visible(acts.select_changes_of_act(change), viewer, "read"))
    _log_shown_changes(changes, viewer)

    wording = ChangeWording(changes)
    act = [(other.person.name, wording.describe(other)) for other in _omit_implied_changes(changes)]
    flat_changes = gate.filter_visible(acts.select_dwelling_changes_of_act(change), viewer, "read")
    act += [(other.dwelling.door.title, describe_dwelling_change(other)) for other in flat_changes]

    is_undoable = for_undo and not acts.find_undo_obstacle(changes)
    # A template calls it, so that it is only worked out for a page that is shown.
    consequences = partial(describe_undo_consequences, changes if is_undoable else [], viewer, timezone.now())
    return {"act": act, "consequences": consequences}


def build_undo_action(request: Request, change: Change | DwellingChange, history_url: str) -> Action:
    """Build the action that undoes the act of a change."""

    def undo_act(_form: forms.Form) -> str:
        report = partial(messages.warning, request)
        actions.undo_change(change=change, by=request.viewer, now=timezone.now(), report=report)
        return history_url

    return Action(
        _("撤销这次登记"),
        undo_act,
        guard=lambda: actions.require_undoable_changes(list(acts.select_changes_of_act(change)), request.viewer),
        note=_("请仅在登记有误时撤销。以上各项将一并恢复原值，统计中视为从未发生。如情况确有变化，请另行登记。"),
        success=_("这次登记已撤销。"),
        button=_("确认撤销"),
        intro="people/act_changes.html",
    )


def build_day_action(change: Change | DwellingChange, correct_day: Callable[[ChangeDayForm], None]) -> Action:
    """Build the action that asks for the right day of a change."""
    return Action(
        _("更正发生日期"),
        correct_day,
        partial(ChangeDayForm, initial={"on": None if change.day_unknown else change.on}),
        note=_("人口变动等统计按发生日期计算，将随之更正。"),
        button=_("保存"),
        intro="people/act_changes.html",
        edits=True,
    )


@declare_page_access(verb="people.edit", post=True)
@never_cache
def undo_resident_change(request: Request, uuid: UUID) -> HttpResponse:
    """Show all that an act changed, and undo it."""
    viewer = request.viewer
    change = _get_editable_change(viewer, uuid)
    subject = _build_history_subject(change.person, **describe_act(change, viewer, for_undo=True))
    if change.undone:
        messages.info(request, _("这次登记已撤销。"))
        return redirect(subject.url)

    return serve_action(request, subject, build_undo_action(request, change, subject.url))


@declare_page_access(verb="people.edit", post=True)
@never_cache
def edit_change_day(request: Request, uuid: UUID) -> HttpResponse:
    """Correct the day on which a change happened."""
    viewer = request.viewer
    change = _get_editable_change(viewer, uuid)

    def correct_day(form: ChangeDayForm) -> None:
        actions.correct_change_day(change=change, on=form.cleaned_data["on"], by=viewer, now=timezone.now())

    subject = _build_history_subject(change.person, **describe_act(change, viewer))
    return serve_action(request, subject, build_day_action(change, correct_day))


@declare_page_access(verb="people.edit", post=True)
def edit_arrival(request: Request, uuid: UUID) -> HttpResponse:
    """Correct how and when a resident came to live here."""
    viewer = request.viewer
    person = get_person_or_404(viewer, uuid, "people.edit")

    def correct_arrival_from_form(form: ArrivalForm) -> None:
        actions.correct_arrival(person=person, by=viewer, now=timezone.now(), **form.cleaned_data)

    action = Action(
        _("更正登记原因"),
        correct_arrival_from_form,
        partial(ArrivalForm, initial={"arrival": person.arrival, "on": person.arrived_on}),
        note=_("人口变动等统计按发生日期计算，将随之更正。"),
        button=_("保存"),
        edits=True,
    )
    return serve_action(request, _build_history_subject(person), action)
