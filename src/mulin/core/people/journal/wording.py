"""The words in which a change of a resident's record or of a flat is shown."""

from __future__ import annotations

import json
from collections.abc import Collection
from datetime import date
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.people import facts
from mulin.core.people.models import Change, DwellingChange, MarkKind, Person
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.people.rules.choices import DoorUse
from mulin.core.places.models import Place
from mulin.core.places.queries import format_full_address

_LABELS = {
    "name": gettext_lazy("姓名"),
    "phone": gettext_lazy("电话"),
    "birth_year": gettext_lazy("出生年份"),
    Change.PLACE: gettext_lazy("住址"),
    Change.HOUSEHOLD: gettext_lazy("所属户"),
    Change.HOUSEHOLD_NUMBER: gettext_lazy("户号"),
    Change.LIST_NUMBER: gettext_lazy("编号"),
    Change.ID_NUMBER: gettext_lazy("身份证号"),
    Change.REGISTRATION: gettext_lazy("建立档案"),
    Change.DEPARTURE: gettext_lazy("居住状态"),
    Change.RETURN: gettext_lazy("居住状态"),
    Change.LATER_DEATH: gettext_lazy("迁出后去世"),
}


class ChangeWords(NamedTuple):
    """What was changed, from what and to what."""

    label: str
    old: str
    new: str


def _describe_home(place: Place | None) -> str:
    return format_full_address(place) if place else _("已删除的地址")


def _describe_presence(value: str) -> str:
    return {"": _("在住"), Change.DIED: _("已去世")}.get(value) or _("已迁出")


def _describe_mark(kind: MarkKind, text: str) -> str:
    if not text:
        return _("否") if kind.is_flag else _("未填")

    mark = json.loads(text)
    parts = [_("是") if kind.is_flag else "", mark["value"]]
    if mark["starts_on"]:
        parts.append(_("%(day)s 起") % {"day": format_full_moment(date.fromisoformat(mark["starts_on"]))})
    if mark["ends_on"]:
        parts.append(_("至 %(day)s") % {"day": format_full_moment(date.fromisoformat(mark["ends_on"]))})
    return " · ".join(filter(None, parts))


def _describe_use(code: str) -> str:
    return str(DoorUse(code).label) if code else _("未填")


def _describe_owner(text: str, owner: Person | None) -> str:
    if owner:
        return owner.name
    return _("（档案已删除）") if text else _("未填")


def describe_dwelling_change(change: DwellingChange) -> ChangeWords:
    """Return a flat's change, which was loaded with its owners, in words."""
    if change.field == DwellingChange.USE:
        return ChangeWords(_("房屋使用"), _describe_use(change.old), _describe_use(change.new))

    old_owner = _describe_owner(change.old, change.old_owner)
    return ChangeWords(_("房东"), old_owner, _describe_owner(change.new, change.new_owner))


class ChangeWording:
    """The wording of some changes, which were loaded with their edits and places. No permission is checked."""

    def __init__(self, changes: Collection[Change]) -> None:
        self._details = {fact.column: fact for fact in facts.list_detail_facts()}
        has_marks = any(change.mark_kind for change in changes)
        self.mark_kinds = get_resident_mark_kinds_by_code() if has_marks else {}

    def describe(self, change: Change) -> ChangeWords:
        """Return a change in words."""
        label = self._get_label(change)
        if change.edit.by:
            return ChangeWords(label, *self._describe_values(change))

        # An earlier version kept a former name, home or year of birth, and no other value.
        old = _describe_home(change.old_place) if change.field == Change.PLACE else change.old
        return ChangeWords(label, old or _("未记录"), _("未记录"))

    def _get_label(self, change: Change) -> str:
        if kind := self.mark_kinds.get(change.mark_kind):
            return kind.title
        if detail := self._details.get(change.field):
            return str(detail.label)
        return str(_LABELS.get(change.field, change.field))

    def _describe_values(self, change: Change) -> tuple[str, str]:
        match change.field:
            case Change.REGISTRATION:
                values = "", _describe_home(change.new_place)
            case Change.PLACE:
                values = _describe_home(change.old_place), _describe_home(change.new_place)
            case Change.DEPARTURE:
                values = _describe_presence(change.old), _describe_presence(change.new)
            case Change.RETURN:
                values = _("已迁出") if change.on else _("已迁出或去世"), _("在住")
            case Change.HOUSEHOLD:
                old = pgettext("household change", "原户") if change.old else _("未填")
                values = old, pgettext("household change", "另一户") if change.new else _("未填")
            case _:
                values = self._describe_value(change, change.old), self._describe_value(change, change.new)
        return values

    def _describe_value(self, change: Change, text: str) -> str:
        if kind := self.mark_kinds.get(change.mark_kind):
            return _describe_mark(kind, text)
        if not text:
            return _("未填")
        if change.field == Change.ID_NUMBER:
            return _("已登记")
        if change.field == Change.LATER_DEATH:
            return format_full_moment(date.fromisoformat(text))

        detail = self._details.get(change.field)
        return str(detail.describe(text)) if detail and detail.choices else text
