"""The fields that say what a matter is about and where it is, from which its standard title is made."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, cast

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.place_picker import ELSEWHERE, PlacePicker, PlacePickerField
from mulin.apps.voice.models import ProblemKind
from mulin.apps.voice.queries.categories import get_category_name
from mulin.apps.voice.queries.kinds import Problem, find_kind, list_current_kinds
from mulin.apps.voice.queries.sites import Site, settle_site
from mulin.apps.voice.rules.titles import LONGEST_TITLE
from mulin.core.forms.public_text import PublicTextField
from mulin.core.refusals import FieldRefusal


def build_title_field() -> PublicTextField:
    """Build the field for a matter's public title, which may be left empty for the standard one."""
    help_text = _("不改动或留空时，按位置和小类生成。也可自己写，请勿包含姓名、门牌和电话。")
    return PublicTextField(label=_("标题（公开）"), max_length=LONGEST_TITLE, required=False, help_text=help_text)


def build_in_home_field() -> forms.BooleanField:
    """Build the tick for a job inside a flat."""
    return forms.BooleanField(label=_("问题在住户家中（只公开小区，不公开楼栋和小类）"), required=False)


def build_place_field() -> PlacePickerField:
    """Build the picker for a matter's estate and building."""
    return PlacePickerField(label=_("小区和楼栋"))


def offer_places(form: forms.Form, community_path: str) -> None:
    """Fill a form's picker `place`, or remove it where it would only repeat the field for the location."""
    picker = cast("PlacePickerField", form.fields["place"])
    picker.set_community(community_path)

    widget = cast("PlacePicker", picker.widget)
    widget.asks_words = False  # only the field for the location is checked for personal details
    if not widget.areas:
        del form.fields["place"]


def group_kind_choices(kinds: Sequence[ProblemKind]) -> list[tuple[str, list[tuple[str, str]]]]:
    """Return kinds as choices under the names of their categories."""
    groups: dict[str, list[tuple[str, str]]] = {}
    for kind in kinds:
        groups.setdefault(get_category_name(kind.category), []).append((kind.code, kind.title))
    return list(groups.items())


class KindButtons(forms.RadioSelect):
    """Radio buttons of which the first group stands open, and the others are folded."""

    template_name = "voice/kind_buttons.html"


class KindField(forms.ChoiceField):
    """An optional choice of a kind by its code."""

    NONE = "none"  # the value of the button 不选小类
    widget = KindButtons

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(label=_("小类"), required=False, **kwargs)

    def prepare_value(self, value: Any) -> Any:
        """Return the value of the button to check."""
        return value or self.NONE

    def to_python(self, value: Any) -> str:
        """Return the kind's code, or ""."""
        return "" if value == self.NONE else str(super().to_python(value))

    def offer_kinds(self, likely: Sequence[ProblemKind]) -> None:
        """Offer every kind, with the likely ones and the choice of none in the open."""
        open_choices = [*((kind.code, kind.title) for kind in likely), (self.NONE, _("不选小类"))]
        further_kinds = [kind for kind in list_current_kinds() if kind not in likely]
        self.choices = [(_("推荐"), open_choices), *group_kind_choices(further_kinds)]


def _is_changed(form: forms.Form, name: str) -> bool:
    """Return whether a field was sent with another value than it was shown with; an older page may lack it."""
    if name not in form.cleaned_data:
        return False

    is_sent = not form.fields[name].widget.value_omitted_from_data(form.data, form.files, name)
    return is_sent and name in form.changed_data


def read_problem(form: forms.Form) -> Problem:
    """Return what a form's `problem_kind`, `category` and `in_home` say; the one of the two that was changed leads."""
    data = form.cleaned_data
    category = data.get("category", "")
    is_kind_changed = _is_changed(form, "problem_kind")
    kind = find_kind(data["problem_kind"] if is_kind_changed else form.initial.get("problem_kind", ""))

    if kind and (not category or (is_kind_changed and not _is_changed(form, "category"))):
        category = kind.category
    elif kind and not is_kind_changed and _is_changed(form, "category") and kind.category != category:
        kind = None

    if not category and "category" not in form.errors:
        form.add_error("category", forms.ValidationError(gettext("请选择小类或类别。"), code="required"))
    return Problem(category, kind, data.get("in_home", False))


def read_site(form: forms.Form, before: Site, community_path: str) -> Site:
    """Return where a form's `place` and `where` put a matter; a contradiction becomes the form's error."""
    data = form.cleaned_data
    is_elsewhere = "place" in data and form.data.get("place_area") == ELSEWHERE
    picked = data["place"] if is_elsewhere or _is_changed(form, "place") else None
    typed = data["where"] if _is_changed(form, "where") else None
    try:
        return settle_site(before, community_path, picked=picked, typed=typed)
    except FieldRefusal as refusal:
        form.add_error("where", str(refusal))
        return before
