"""Forms for bulk actions on ticked voices or matters."""

from __future__ import annotations

from collections.abc import Sequence
from operator import attrgetter
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.fields import UnitField
from mulin.apps.voice.forms.matter_handling import AssignUnitForm, PublicReasonForm
from mulin.apps.voice.models import Matter
from mulin.core.forms.fields import TokenForm, refusal_as_validation_error
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.queries import list_units_for_place
from mulin.core.records.numbering import parse_register_number


class BulkLinkForm(TokenForm):
    """A form that names the matter to which the ticked voices are linked."""

    number = forms.CharField(label=_("合并到的事项编号"), max_length=40)
    reason = PublicTextField(label=_("原因（公开）"), max_length=200, initial=_("反映的是同一问题"))

    def clean_number(self) -> str:
        """Return the normalised number, rejecting one that no matter has."""
        with refusal_as_validation_error("number"):
            number = parse_register_number(self.cleaned_data["number"])
        if not Matter.objects.filter(thread__number=number).exists():
            raise forms.ValidationError(_("未找到该事项，请核对编号。"), code="unknown")
        return number


class BulkMergeForm(TokenForm):
    """A form for choosing the matter that absorbs the others; the one due first is preselected, to avoid delay."""

    into = forms.ChoiceField(label=_("保留的事项"), widget=forms.RadioSelect)
    reason = PublicReasonForm.base_fields["reason"]

    def __init__(self, *args: Any, rows: Sequence[Matter]) -> None:
        dated_matters = [matter for matter in rows if matter.due_at]
        earliest = min(dated_matters, key=attrgetter("due_at"), default=rows[0])
        super().__init__(*args)
        self.initial["into"] = earliest.thread.number
        self.has_one_matter = len(rows) == 1
        choices = [(matter.thread.number, f"{matter.thread.number} · {matter.title}") for matter in rows]
        self.fields["into"].choices = choices  # type: ignore[attr-defined]

    def clean(self) -> dict[str, Any] | None:
        """Reject a merge of fewer than two matters."""
        if self.has_one_matter:
            raise forms.ValidationError(_("请至少勾选两个事项。"), code="alone")
        return super().clean()


class BulkAssignForm(TokenForm):
    """A form for choosing a unit that can be assigned at the place of every ticked matter."""

    unit = UnitField(empty=_("请选择单位"))
    message = AssignUnitForm.base_fields["message"]

    def __init__(self, *args: Any, rows: Sequence[Matter]) -> None:
        super().__init__(*args)
        paths = [matter.place_path for matter in rows]
        units = [
            unit
            for unit in list_units_for_place(paths[0])
            if all(_paths_overlap(unit.place_path, path) for path in paths)
        ]
        self.fields["unit"].set_unit_choices(units)  # type: ignore[attr-defined]


def _paths_overlap(path: str, other: str) -> bool:
    return path.startswith(other) or other.startswith(path)
