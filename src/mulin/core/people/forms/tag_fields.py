"""The tags (标签) in a resident's form: a tick with details for a yes/no tag, and one input for any other."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.forms.fields import DayField
from mulin.core.gate import Viewer
from mulin.core.people.actions import marks as actions
from mulin.core.people.facts import YES
from mulin.core.people.models import Mark, MarkKind, Person
from mulin.core.people.named_people import require_named_people_present
from mulin.core.people.queries.mark_kinds import CONTACT
from mulin.core.people.rules.phone import mask_phone
from mulin.core.refusals import FieldRefusal, catch_refusal


def build_mark_detail_fields() -> dict[str, forms.Field]:
    """Build the fields for what a `Mark` says, by its columns."""
    return {
        "value": forms.CharField(label=_("具体情况"), max_length=actions.LONGEST_VALUE, required=False),
        "starts_on": DayField(label=_("开始日期"), required=False),
        "ends_on": DayField(label=_("结束日期"), required=False),
    }


def describe_mark_value(mark: Mark, kind: MarkKind) -> str:
    """Return a tag's value, with a telephone number masked."""
    return mask_phone(mark.value) if kind.type == MarkKind.Type.PHONE else mark.value


def load_running_marks(person: Person, today: date) -> dict[str, Mark]:
    """Return a resident's tags that have not ended, by kind; the caller checks the permission and logs."""
    marks = Mark.objects.in_use().filter(person=person).exclude(ends_on__lt=today)
    return {mark.kind: mark for mark in marks.order_by("checked_on", "pk")}


class TagFields:
    """The fields of one kind of tag, which it adds to a form."""

    def __init__(self, form: forms.Form, kind: MarkKind, mark: Mark | None) -> None:
        self.form = form
        self.kind = kind
        self.is_held = mark is not None
        self.tick_name = f"tag-{kind.code}"
        self.value_name = f"column-{kind.code}"
        self._detail_names = {"value": self.value_name}

        fields = build_mark_detail_fields()
        if kind.is_flag:
            form.fields[self.tick_name] = forms.BooleanField(label=kind.title, required=False, initial=self.is_held)
            self._detail_names |= {"starts_on": f"starts-{kind.code}", "ends_on": f"ends-{kind.code}"}
        else:
            fields["value"].label = kind.title

        for column, name in self._detail_names.items():
            fields[column].initial = getattr(mark, column, None)
            form.fields[name] = fields[column]
        if mark:
            fields["value"].initial = describe_mark_value(mark, kind)

    @property
    def names(self) -> list[str]:
        """The names that belong to this tag in the form."""
        return [self.tick_name, *self._detail_names.values()]

    @property
    def tick(self) -> forms.BoundField:
        """The box of a yes/no tag."""
        return self.form[self.tick_name]

    @property
    def details(self) -> list[forms.BoundField]:
        """The inputs that show once the box is ticked."""
        return [self.form[name] for name in self._detail_names.values()]

    @property
    def has_errors(self) -> bool:
        """Whether the inputs must show even without the tick."""
        return any(name in self.form.errors for name in self.names)

    def read_details(self) -> dict[str, Any]:
        """Return the cleaned inputs, by the columns of `Mark`."""
        return {column: self.form.cleaned_data[name] for column, name in self._detail_names.items()}


def _give_flag(tag: TagFields, person: Person, day: date | None, viewer: Viewer, now: datetime) -> None:
    details = tag.read_details()
    if day == to_local_date(now) and not any(details.values()):  # this reopens one that a slip has just ended
        actions.set_resident_column(person=person, kind=tag.kind.code, value=YES, by=viewer, now=now)
        return

    has_ended_before = day and details["ends_on"] and details["ends_on"] < day
    if not details["starts_on"] and not has_ended_before:
        details["starts_on"] = day
    actions.add_resident_mark(person=person, kind=tag.kind.code, by=viewer, now=now, **details)


def _end_flag(tag: TagFields, mark: Mark, day: date, viewer: Viewer, now: datetime) -> None:
    last_day = min(tag.read_details()["ends_on"] or day, day - timedelta(days=1))
    if mark.starts_on and mark.starts_on > last_day:  # it never held
        actions.delete_resident_mark(mark=mark, by=viewer, now=now)
    else:
        actions.update_resident_mark(
            mark=mark, value=mark.value, starts_on=mark.starts_on, ends_on=last_day, by=viewer, now=now
        )


def _save_tag(
    tag: TagFields, person: Person, marks: Mapping[str, Mark], *, day: date | None, viewer: Viewer, now: datetime
) -> None:
    data = tag.form.cleaned_data
    mark = marks.get(tag.kind.code)
    if not tag.kind.is_flag:
        actions.set_resident_column(person=person, kind=tag.kind.code, value=data[tag.value_name], by=viewer, now=now)
    elif mark is None:
        if data[tag.tick_name]:
            _give_flag(tag, person, day, viewer, now)
    elif not data[tag.tick_name]:
        _end_flag(tag, mark, day or to_local_date(now), viewer, now)
    elif tag.is_held:  # otherwise the first of two presses has just given it
        actions.update_resident_mark(mark=mark, by=viewer, now=now, **tag.read_details())


def save_changed_tags(
    tags: Sequence[TagFields], person: Person, day: date | None, viewer: Viewer, now: datetime
) -> None:
    """Store the tags that the user changed; a yes/no tag holds or ceases from `day`, which is None if unknown."""
    changed_tags = [tag for tag in tags if set(tag.names) & set(tag.form.changed_data)]
    marks = load_running_marks(person, to_local_date(now)) if changed_tags else {}
    for tag in changed_tags:
        if tag.kind.code == CONTACT:
            contact = tag.form.cleaned_data[tag.value_name]
            require_named_people_present(contact, place_path=person.place_path, on=to_local_date(now), by=viewer)

        with catch_refusal() as attempt:
            _save_tag(tag, person, marks, day=day, viewer=viewer, now=now)
        if attempt.refusal:
            raise FieldRefusal(tag.tick_name if tag.kind.is_flag else tag.value_name, attempt.why)
