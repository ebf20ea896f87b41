"""The form of a method (工作法): one field for each part, one line for each step."""

from __future__ import annotations

from typing import Any, cast

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.rules.working_method_file import MAX_FILE_BYTES
from mulin.apps.press.rules.working_methods import MAX_STEP_LENGTH, MAX_STEPS, PARTS, MethodCard
from mulin.core.forms.fields import TokenField
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place
from mulin.core.records import figures

HINTS = {
    "problem": _("以前怎么不好，谁受影响"),
    "people": _("几个人，什么人，谁牵头"),
    "cost": _("没有花钱也写上"),
    "result": _("真的做成了什么；数字在下面选，不用写"),
    "why": _("跟学来的不一样的地方，为什么要改"),
}


def _build_textarea_field(name: str, rows: int) -> forms.CharField:
    title, longest = PARTS[name]
    box = forms.Textarea(attrs={"rows": rows})
    return forms.CharField(label=cast("str", title), max_length=longest, help_text=HINTS[name], widget=box)


class MethodForm(forms.Form):
    """The form for a working method; the reason for changes (`why`) is asked only for a copied one."""

    title = forms.CharField(label=cast("str", PARTS["title"][0]), max_length=PARTS["title"][1])
    problem = _build_textarea_field("problem", 3)
    steps = forms.CharField(
        label=_("怎么做"),
        help_text=_("一行写一步，写到别人照着就能做"),
        max_length=(MAX_STEP_LENGTH + 2) * MAX_STEPS,
        widget=forms.Textarea(attrs={"rows": 7}),
    )
    people = _build_textarea_field("people", 2)
    cost = _build_textarea_field("cost", 2)
    result = _build_textarea_field("result", 3)
    figures = forms.MultipleChoiceField(
        label=_("放哪些数字"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=_("由系统按记录统计，不能手填"),
    )
    why = _build_textarea_field("why", 3)
    based_on = forms.IntegerField(required=False, widget=forms.HiddenInput)
    key = TokenField(required=False, max_length=40)

    def __init__(self, *args: Any, copied: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        counted = [(one.key, one.title) for one in figures.list_quotable_figures()]
        self.fields["figures"].choices = counted  # type: ignore[attr-defined]
        self.fields["why"].required = copied
        if not copied:
            del self.fields["why"]

    @staticmethod
    def build_initial_data(card: MethodCard, revision: int) -> dict[str, Any]:
        """Return the form's initial data from a working method's content (card)."""
        return {**card.to_dict(), "steps": "\n".join(card.steps), "based_on": revision}

    def to_method_card(self) -> MethodCard:
        """Return the cleaned data as a working method's content (card)."""
        said = self.cleaned_data
        steps = tuple(line.strip() for line in said["steps"].splitlines() if line.strip())
        parts = {name: " ".join(said.get(name, "").split()) for name in PARTS}
        return MethodCard(**parts, steps=steps, figures=tuple(said["figures"]))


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
        label=_("学到哪里"), queryset=None, to_field_name="code", empty_label=None
    )


class MethodImportForm(TargetPlaceForm):
    """The upload form for a working method exported by another installation."""

    file = forms.FileField(
        label=_("工作法的文件"),
        help_text=_("别处的睦邻里，点“存成文件”得到的"),
        widget=forms.ClearableFileInput(attrs={"accept": "application/json,.json"}),
    )
    field_order = ["file", "place"]

    def clean_file(self) -> bytes:
        """Read the upload up to one byte past the size limit, enough to detect an oversized file."""
        return bytes(self.cleaned_data["file"].read(MAX_FILE_BYTES + 1))
