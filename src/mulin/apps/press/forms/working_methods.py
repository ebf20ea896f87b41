"""The form of a method (工作法): one field for each part, one line for each step."""

from __future__ import annotations

from typing import Any, cast

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.rules.working_method_file import MAX_FILE_BYTES
from mulin.apps.press.rules.working_methods import MAX_STEP_LENGTH, MAX_STEPS, PARTS, MethodCard
from mulin.core.forms.fields import TokenField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place
from mulin.core.records import figures

HINTS = {
    "problem": _("原先存在的问题和受影响的人群"),
    "people": _("人数、人员构成和牵头人"),
    "cost": _("没有费用也请注明"),
    "result": _("实际取得的成效。数据在下方选择，无需填写"),
    "why": _("与原做法的不同之处及调整原因"),
}
_TITLE_LABEL, _MAX_TITLE_LENGTH = PARTS["title"]


def _build_textarea_field(name: str, rows: int) -> forms.CharField:
    title, max_length = PARTS[name]
    widget = forms.Textarea(attrs={"rows": rows})
    return PublicTextField(label=cast("str", title), max_length=max_length, help_text=HINTS[name], widget=widget)


class MethodForm(forms.Form):
    """The form for a working method; the reason for changes (`why`) is asked only for a copied one."""

    title = PublicTextField(label=cast("str", _TITLE_LABEL), max_length=_MAX_TITLE_LENGTH)
    problem = _build_textarea_field("problem", rows=3)
    steps = PublicTextField(
        label=_("具体做法"),
        help_text=_("每行一个步骤，请写具体，便于他人参照"),
        max_length=(MAX_STEP_LENGTH + len("\r\n")) * MAX_STEPS,
        widget=forms.Textarea(attrs={"rows": 7}),
    )
    people = _build_textarea_field("people", rows=2)
    cost = _build_textarea_field("cost", rows=2)
    result = _build_textarea_field("result", rows=3)
    figures = forms.MultipleChoiceField(
        label=_("展示的数据"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=_("由系统自动统计"),
    )
    why = _build_textarea_field("why", rows=3)
    based_on = forms.IntegerField(required=False, widget=forms.HiddenInput)
    key = TokenField(required=False, max_length=40)

    def __init__(self, *args: Any, copied: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        figure_choices = [(figure.key, figure.title) for figure in figures.list_quotable_figures()]
        self.fields["figures"].choices = figure_choices  # type: ignore[attr-defined]
        self.fields["why"].required = copied
        if copied:
            self.fields["result"].required = False
            self.fields["result"].help_text = _("只写本地取得的成效。还在试行的可先留空，公开前再填写")
        else:
            del self.fields["why"]

    @staticmethod
    def build_initial_data(card: MethodCard, revision: int) -> dict[str, Any]:
        """Return the form's initial data from a working method's content (card)."""
        return {**card.to_dict(), "steps": "\n".join(card.steps), "based_on": revision}

    def to_method_card(self) -> MethodCard:
        """Return the cleaned data as a working method's content (card)."""
        cleaned = self.cleaned_data
        steps = tuple(line.strip() for line in cleaned["steps"].splitlines() if line.strip())
        parts = {name: " ".join(cleaned.get(name, "").split()) for name in PARTS}
        return MethodCard(**parts, steps=steps, figures=tuple(cleaned["figures"]))


class NewMethodForm(PlaceChoicesMixin, MethodForm):
    """The form for a new working method, with the place it belongs to."""

    place: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("所属社区"), queryset=None, to_field_name="code", empty_label=None
    )
    field_order = ["place", "title"]


class PublishableMethodForm(MethodForm):
    """The form for a working method, with a checkbox to publish it on saving."""

    show = forms.BooleanField(label=_("保存后公开"), required=False)


class TargetPlaceForm(PlaceChoicesMixin):
    """The form for the place a working method is copied to."""

    place: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("借鉴单位"), queryset=None, to_field_name="code", empty_label=None
    )


class MethodImportForm(TargetPlaceForm):
    """The upload form for a working method exported by another installation."""

    file = forms.FileField(
        label=_("工作法文件"),
        help_text=_("从其他睦邻系统的工作法页面导出的文件"),
        widget=forms.ClearableFileInput(attrs={"accept": "application/json,.json"}),
    )
    field_order = ["file", "place"]

    def clean_file(self) -> bytes:
        """Read the upload up to one byte past the size limit, enough to detect an oversized file."""
        return bytes(self.cleaned_data["file"].read(MAX_FILE_BYTES + 1))
