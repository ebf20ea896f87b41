"""Forms for the actions of workers, units and the office on matters."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any
from uuid import UUID

from django import forms
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.fields import LocationField, PhotosField, UnitField, format_identical_voices_label
from mulin.apps.voice.forms.intake import LinkVoiceForm
from mulin.apps.voice.queries.categories import CategorySuggestion, get_current_category_names
from mulin.apps.voice.queries.routes import UnitSuggestion
from mulin.apps.voice.rules.pausing import PAUSE_REASONS
from mulin.core.forms.fields import DayField, TokenForm
from mulin.core.places.models import Place
from mulin.engines.text.stock_phrases import STOCK_PHRASES


def _describe_category_suggestion(suggestion: CategorySuggestion) -> str:
    """Name a suggested category with the words that speak for it; single characters and grammar explain nothing."""
    words = [word for word in suggestion.words if len(word) > 1 and STOCK_PHRASES.isdisjoint(word)]
    if not words:
        return suggestion.name
    return gettext("%(name)s（%(words)s）") % {"name": suggestion.name, "words": gettext("、").join(words)}


def _describe_category_suggestions(suggested: Sequence[CategorySuggestion]) -> str:
    """Return help text naming the suggested categories and their keywords, and whether one was preselected."""
    if not suggested:
        return ""
    parts = [_describe_category_suggestion(suggestion) for suggestion in suggested]
    said = gettext("看原话像是：%(list)s。") % {"list": gettext("；").join(parts)}
    if suggested[0].sure:
        return said + gettext("第一个把握大，先替您选上了，请核对。")
    return said + (gettext("先选上了第一个，把握不大，请核对。") if suggested[0].words else "")


def _describe_route(category: str, routes: Mapping[str, UnitSuggestion]) -> str:
    """Return help text naming the unit that the proposed category leads to; empty without one."""
    if category not in routes:
        return ""
    names = {"category": get_current_category_names()[category], "unit": routes[category].unit.title}
    return gettext("按分工表，“%(category)s”派给%(unit)s。改了类别，就按新的类别派。") % names


def _group_category_choices(suggested: Sequence[CategorySuggestion]) -> list[tuple[Any, Any]]:
    """Return the category choices with the suggested ones in a group on top."""
    every = get_current_category_names()
    first = {suggestion.code: suggestion.name for suggestion in suggested}
    rest = [(code, name) for code, name in every.items() if code not in first]
    return [(_("看原话像是"), list(first.items())), (_("别的"), rest)] if first else rest


def build_public_location_field() -> LocationField:
    """Build the field for a matter's public location, which must name no door."""
    said = _("写到楼栋或者大家都知道的地方；门牌不写在这里，要上门的人另外看得到。")
    return LocationField(label=_("位置（公开）"), help_text=said)


class OpenMatterForm(TokenForm):
    """The form in which a worker opens a case (matter) from a resident's report (voice)."""

    title = forms.CharField(
        label=_("标题（公开）"), max_length=60, help_text=_("一句话说清是什么事，不写名字、门牌和电话")
    )
    description = forms.CharField(
        label=_("说明（公开）"), required=False, widget=forms.Textarea(attrs={"rows": 2}), max_length=4000
    )
    where = build_public_location_field()
    category = forms.ChoiceField(label=_("类别"), choices=[])
    klass = forms.ChoiceField(label=_("紧急程度"), choices=[])
    ask = UnitField(required=False, empty=_("暂不派单"))
    message = forms.CharField(label=_("派单说明（公开）"), required=False, max_length=300)
    together = forms.MultipleChoiceField(
        label=_("这几条是同一件事，一起受理"), required=False, widget=forms.CheckboxSelectMultiple
    )
    same = forms.BooleanField(required=False, initial=True)

    field_order = ("key", "title", "category", "where", "klass", "ask", "description")  # what must be given comes first
    ROUTED = "routed"

    def __init__(
        self,
        *args: Any,
        units: Any,
        classes: list[tuple[str, str]],
        routes: Mapping[str, UnitSuggestion],
        near: Sequence[tuple[str, str]] = (),
        same: int = 0,
        suggested: Sequence[CategorySuggestion] = (),
        category_note: str = "",
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        self.routes = routes
        if near:
            self.fields["together"].choices = near  # type: ignore[attr-defined]
        else:
            del self.fields["together"]
        if same:
            self.fields["same"].label = format_identical_voices_label(same)
        else:
            del self.fields["same"]
        self.fields["category"].help_text = _describe_category_suggestions(suggested)
        if category_note:
            self.fields["category"].help_text = category_note
        routed = [(self.ROUTED, _("按分工表派单"))] if routes else []
        self.fields["ask"].set_unit_choices(units, routed)  # type: ignore[attr-defined]
        self.fields["ask"].help_text = _describe_route(self["category"].value() or "", routes)
        self.fields["klass"].choices = classes  # type: ignore[attr-defined]
        self.fields["category"].choices = [("", _("请选一个")), *_group_category_choices(suggested)]  # type: ignore[attr-defined]

    def list_route_sentences(self) -> list[str]:
        """Return the routing rules that apply, each once: a rule for everything serves many categories."""
        return list(dict.fromkeys(suggestion.said for suggestion in self.routes.values()))

    def clean(self) -> dict[str, Any]:
        """Fill in the routed unit and its reason if routing was chosen."""
        data = super().clean() or {}
        suggested = self.routes.get(data.get("category", "")) if self.data.get("ask") == self.ROUTED else None
        data["ask"], data["why"] = suggested or (data.get("ask"), None)
        return data


class MatterHandoverForm(TokenForm):
    """A form for choosing the unit that is asked to take a matter over."""

    unit = UnitField(empty=_("请选一家"))
    text = forms.CharField(label=_("转派理由（公开）"), max_length=300)

    def __init__(self, *args: Any, units: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["unit"].set_unit_choices(units)  # type: ignore[attr-defined]


class AnswerHandoverForm(forms.Form):
    """A form for accepting or refusing the handover of a matter."""

    agreed = forms.ChoiceField(
        label=_("是否签收"), choices=[("yes", _("签收")), ("no", _("拒收"))], widget=forms.RadioSelect
    )
    text = forms.CharField(label=_("说明（公开）"), required=False, max_length=300)


class AssignUnitForm(TokenForm):
    """A form for choosing the unit to which a matter is assigned."""

    unit = UnitField(empty=_("请选一家"))
    message = forms.CharField(label=_("派单说明（公开）"), required=False, max_length=300)

    def __init__(self, *args: Any, units: Any, suggested: UnitSuggestion | None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.suggested = suggested
        field = self.fields["unit"]
        field.set_unit_choices(units)  # type: ignore[attr-defined]
        if suggested:
            field.initial = str(suggested.unit.uuid)
            field.help_text = suggested.said

    def clean(self) -> dict[str, Any]:
        """Add the routing reason only if the suggested unit was chosen."""
        data = super().clean() or {}
        data["why"] = self.suggested.why if self.suggested and data.get("unit") == self.suggested.unit else None
        return data


class EditMatterForm(forms.Form):
    """A form for a matter's title, description and location, with the version on which the edit is based."""

    title = forms.CharField(label=_("标题（公开）"), max_length=60)
    description = forms.CharField(
        label=_("说明（公开）"), required=False, widget=forms.Textarea(attrs={"rows": 4}), max_length=4000
    )
    where = build_public_location_field()
    based_on = forms.IntegerField(widget=forms.HiddenInput)


class _DueForm(TokenForm):
    """A base form with a unit's due date; `rule` is help text on the dates it may set without approval."""

    due = DayField(label=_("承诺办结日期"), planned=True)

    def __init__(self, *args: Any, rule: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["due"].help_text = rule


class PromiseForm(_DueForm):
    """A form for a commitment's content and due date."""

    text = forms.CharField(label=_("承诺内容（公开）"), max_length=300)
    field_order = ("key", "text", "due")


class ReferOutsideForm(_DueForm):
    """A form for the outside body that a matter was handed to, and the day by which its result is reported."""

    where = forms.CharField(label=_("转给了哪个部门（公开）"), help_text=_("比如：青禾街道城管科"), max_length=60)
    field_order = ("key", "where", "due")


class _CommitmentChoiceForm(forms.Form):
    """A base form that asks which commitment is meant, if there are several."""

    commitment = forms.TypedChoiceField(
        label=_("哪一项"), choices=[], widget=forms.RadioSelect, coerce=UUID, empty_value=None
    )

    def __init__(self, *args: Any, commitments: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if len(commitments) > 1:
            self.fields["commitment"].choices = commitments  # type: ignore[attr-defined]
        else:
            del self.fields["commitment"]


class RescheduleForm(_CommitmentChoiceForm, TokenForm):
    """A form for a commitment's new due date and the reason."""

    due = DayField(label=_("新的日期"), planned=True, help_text=_("提前，马上就算；推后，要社区同意才算。"))
    text = forms.CharField(label=_("原因（公开）"), max_length=500)


class PlanForm(_DueForm):
    """A form for a planned matter's next milestone and its date."""

    text = forms.CharField(label=_("下一步是什么（公开）"), max_length=300)
    due = DayField(label=_("哪天前有下一步"), planned=True)
    later = forms.CharField(
        label=_("以后的节点（公开）"),
        required=False,
        max_length=200,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("一行一个，比如：2028年6月主体完工"),
    )
    field_order = ("key", "text", "due", "later")


class PauseForm(forms.Form):
    """A form for the reason and end date of a pause in a matter's clock."""

    reason = forms.ChoiceField(label=_("理由"), choices=[*PAUSE_REASONS.items()])
    until = DayField(label=_("挂起到哪天"), planned=True)
    text = forms.CharField(label=_("具体情况（公开）"), max_length=300, required=False)


class ReviewExtensionForm(_CommitmentChoiceForm):
    """A form for approving or refusing a requested extension."""

    agreed = forms.ChoiceField(
        label=_("审核意见"), choices=[("yes", _("同意延期")), ("no", _("不同意"))], widget=forms.RadioSelect
    )
    text = forms.CharField(
        label=_("说明（公开）"), widget=forms.Textarea(attrs={"rows": 2}), required=False, max_length=300
    )


class ExplainForm(forms.Form):
    """A form for the reason and ground why a matter cannot be resolved."""

    text = forms.CharField(label=_("无法办理的原因（公开）"), widget=forms.Textarea(attrs={"rows": 3}), max_length=2000)
    ground = forms.CharField(label=_("依据（公开）"), max_length=500, help_text=_("哪条规定，或者什么实际情况"))


class ProgressForm(TokenForm):
    """A form for a progress note with photos."""

    text = forms.CharField(label=_("进展（公开）"), widget=forms.Textarea(attrs={"rows": 2}), max_length=1000)
    photos = PhotosField(label=_("照片（公开，可以多张）"), required=False)


class _CommitmentsField(forms.TypedMultipleChoiceField):
    """A choice of commitments that leaves it to the action to say which are still open, as on a second press."""

    widget = forms.CheckboxSelectMultiple

    def valid_value(self, _value: str) -> bool:
        return True


class DeliverForm(TokenForm):
    """A form for reporting work as done (办结), with proof; it asks which commitments only if that is in doubt."""

    commitment = _CommitmentsField(label=_("办结的是哪几项"), coerce=UUID, required=False)
    photos = PhotosField(label=_("处理后的照片或单据"), required=False)
    without_photo = forms.BooleanField(label=_("不附照片"), required=False)
    text = forms.CharField(label=_("办理结果（公开）"), widget=forms.Textarea(attrs={"rows": 2}), max_length=1000)

    def __init__(
        self, *args: Any, commitments: Sequence[tuple[str, str]], own: Sequence[str] = (), **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        field = self.fields["commitment"]
        field.choices = commitments  # type: ignore[attr-defined]
        field.initial = list(own)
        if len(commitments) == len(own) <= 1:
            field.widget = forms.MultipleHiddenInput()
        elif own:
            field.required = True
        else:
            field.help_text = _("这些是别的单位承诺的；只报本单位办的部分，不用勾。")


class RecategoriseForm(forms.Form):
    """A form for a matter's new category and the reason."""

    category = forms.ChoiceField(label=_("新的类别"), choices=[])
    reason = forms.CharField(label=_("原因（公开）"), max_length=200)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["category"].choices = [*get_current_category_names().items()]  # type: ignore[attr-defined]


class PublicReasonForm(forms.Form):
    """A form for the public reason for an action."""

    reason = forms.CharField(label=_("原因（公开）"), max_length=200)


class MergeForm(forms.Form):
    """A form for choosing the matter to merge into: a similar one, or any other by its number."""

    into = forms.ChoiceField(label=_("并入哪一件"), required=False, widget=forms.RadioSelect)
    number = forms.CharField(label=_("编号"), required=False, max_length=40)
    reason = PublicReasonForm.base_fields["reason"]

    def __init__(self, *args: Any, near: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if near:
            self.fields["into"].choices = [*near, ("", _("别的，下面写编号"))]  # type: ignore[attr-defined]
        else:
            del self.fields["into"]

    def clean_number(self) -> str:
        """Return the number of the chosen matter, or else the typed one."""
        number: str = self.cleaned_data.get("into") or self.cleaned_data["number"]
        if not number:
            raise forms.ValidationError(_("请选一件，或者写上编号。"), code="required")
        return number


class ChooseMatterForm(LinkVoiceForm):
    """A form for linking a voice to a matter that is chosen from a list, or to any other by its number."""

    matter = forms.ChoiceField(label=_("归入哪一件"), required=False)
    number = forms.CharField(label=_("列表里没有的，写编号"), required=False, max_length=40)
    field_order = ("matter", "number")

    def __init__(self, *args: Any, matters: Sequence[tuple[Any, Any]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["reason"].initial = _("说的是同一件事")
        if matters:
            self.fields["matter"].choices = [("", _("请选一个")), *matters]  # type: ignore[attr-defined]
        else:
            del self.fields["matter"]
            self.fields["number"].label = _("编号")

    def clean_number(self) -> str:
        """Return the number of the chosen matter or the typed one; both at once is a mistake."""
        chosen: str = self.cleaned_data.get("matter", "")
        typed: str = self.cleaned_data["number"]
        if bool(chosen) == bool(typed):
            raise forms.ValidationError(_("请选一件，或者写上编号。"), code="required")
        return chosen or typed


class UnlinkForm(forms.Form):
    """A form for choosing the voice to unlink from a matter, with a reason."""

    number = forms.ChoiceField(label=pgettext_lazy("voice", "哪一条"), widget=forms.RadioSelect)
    reason = forms.CharField(label=_("为什么"), max_length=200)

    def __init__(self, *args: Any, voices: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["number"].choices = voices  # type: ignore[attr-defined]


class SplitForm(forms.Form):
    """A form for choosing the voices to split off and describing their new matter."""

    voices = forms.MultipleChoiceField(label=_("哪几条是另一件事"), widget=forms.CheckboxSelectMultiple)
    title = OpenMatterForm.base_fields["title"]
    description = OpenMatterForm.base_fields["description"]
    category = forms.ChoiceField(label=_("类别"), choices=[])
    klass = forms.ChoiceField(label=_("紧急程度"), choices=[])
    reason = forms.CharField(label=_("为什么要拆开（公开）"), max_length=200)

    def __init__(
        self, *args: Any, voices: Sequence[tuple[str, str]], classes: list[tuple[str, str]], **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self.fields["voices"].choices = voices  # type: ignore[attr-defined]
        self.fields["klass"].choices = classes  # type: ignore[attr-defined]
        self.fields["category"].choices = [*get_current_category_names().items()]  # type: ignore[attr-defined]


class TransferVoiceForm(forms.Form):
    """A form for choosing the community to which a voice is transferred."""

    community = forms.ModelChoiceField(
        label=_("哪个社区或村"), queryset=Place.objects.none(), empty_label=_("请选一个")
    )
    text = forms.CharField(
        label=_("说一句为什么"), required=False, max_length=200, help_text=_("反映人和那边的社工看得到")
    )

    def __init__(self, *args: Any, communities: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["community"].queryset = communities  # type: ignore[attr-defined]


class LocateForm(forms.Form):
    """A form for a problem's location as the speaker gave it to a worker."""

    text = LocationField(help_text=_("先问过反映人：要去的单位看得到这一栏。"))
    at_home = forms.BooleanField(label=_("就在反映人家里，本人同意告诉要上门的人"), required=False)
