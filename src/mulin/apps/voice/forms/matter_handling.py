"""Forms for the actions of workers, units and the office on matters."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Protocol, cast
from uuid import UUID

from django import forms
from django.forms.boundfield import BoundWidget
from django.utils.html import format_html
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.fields import (
    LocationField,
    PhotosField,
    UnitField,
    UnitTextField,
    format_identical_voices_label,
)
from mulin.apps.voice.forms.intake import HomeVisitForm, LinkVoiceForm
from mulin.apps.voice.forms.place_picker import PlacePickerField
from mulin.apps.voice.forms.problem_fields import (
    KindField,
    build_in_home_field,
    build_place_field,
    build_title_field,
    group_kind_choices,
    offer_places,
    read_problem,
    read_site,
)
from mulin.apps.voice.models import Matter, ProblemKind
from mulin.apps.voice.queries.categories import CategorySuggestion, get_current_category_names
from mulin.apps.voice.queries.kinds import Problem, find_kind, is_matter_private, list_current_kinds
from mulin.apps.voice.queries.routes import UnitSuggestion
from mulin.apps.voice.queries.sites import Site
from mulin.apps.voice.rules.pausing import PAUSE_REASONS
from mulin.core.forms.dependent_fields import DependentFieldsForm, Excludes, Needs
from mulin.core.forms.fields import PlannedDayField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import Group
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.engines.text.stock_phrases import STOCK_PHRASES


def _is_telling_word(word: str) -> bool:
    """Return whether a word is worth showing: it has several characters, and none is a particle such as 的 or 了."""
    # The entries of `STOCK_PHRASES` that are one character long include those particles.
    return len(word) > 1 and not any(character in STOCK_PHRASES for character in word)


def _describe_category_suggestion(suggestion: CategorySuggestion) -> str:
    """Name a suggested category with the words that speak for it."""
    words = [word for word in suggestion.words if _is_telling_word(word)]
    if not words:
        return suggestion.name
    return gettext("%(name)s（%(words)s）") % {"name": suggestion.name, "words": gettext("、").join(words)}


def _describe_category_suggestions(suggested: Sequence[CategorySuggestion]) -> str:
    """Return help text naming the suggested categories and their keywords, and whether one was preselected."""
    if not suggested:
        return ""
    parts = [_describe_category_suggestion(suggestion) for suggestion in suggested]
    text = gettext("根据原话推荐：%(list)s。") % {"list": gettext("；").join(parts)}
    # `propose_problem` preselects the best suggestion if it leads clearly (`sure`) or if any words speak for it.
    best = suggested[0]
    if best.sure:
        return text + gettext("已自动选择第一项（可信度高），请核对。")
    if best.words:
        return text + gettext("已自动选择第一项（可信度较低），请核对。")
    return text


def _describe_route(route: UnitSuggestion | None, reaches: Mapping[Group, str]) -> str:
    """Return help text naming the unit that the proposal leads to, and how it is told."""
    if route is None:
        return ""

    text = gettext("按分工表由%(unit)s承办；改了位置、小类或类别，按改后的派单。") % {"unit": route.unit.title}
    if route.unit not in reaches:
        return text
    return gettext("%(route)s通知方式：%(reach)s。") % {"route": text, "reach": reaches[route.unit]}


def _group_category_choices(suggested: Sequence[CategorySuggestion]) -> list[tuple[Any, Any]]:
    """Return the category choices with the suggested ones in a group on top."""
    all_names = get_current_category_names()
    suggested_names = {suggestion.code: suggestion.name for suggestion in suggested}
    rest = [(code, name) for code, name in all_names.items() if code not in suggested_names]
    if not suggested_names:
        return rest
    return [(_("推荐类别"), list(suggested_names.items())), (_("其他"), rest)]


class PublicLocationField(PublicTextField, LocationField):
    """A field for a location that becomes public."""


def build_public_location_field() -> PublicLocationField:
    """Build the field for a matter's public location, which must name no door."""
    help_text = _("写到楼栋或常见地标即可，请勿填写门牌。上门人员可另行查看详细位置。")
    return PublicLocationField(label=_("位置（公开）"), help_text=help_text)


def build_dispatch_text_field() -> UnitTextField:
    """Build the field for what the units read of a report's words."""
    return UnitTextField(
        label=_("派单内容（不公开）"),
        required=False,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("只给承办单位看。写清什么问题、在哪里，不写姓名和电话。"),
    )


def build_sends_photos_field() -> forms.BooleanField:
    """Build the tick that lets the units see a report's photos."""
    help_text = _("请先看过照片。拍到手写纸条、姓名或电话的，不要勾选。")
    return forms.BooleanField(label=_("照片一并发给单位"), help_text=help_text, required=False)


class Proposal(Protocol):
    """What the form for accepting a report needs to know beyond its fields."""

    @property
    def community_path(self) -> str:
        """The community whose places are offered."""

    @property
    def site(self) -> Site:
        """The proposed place, with its location as a public problem would have it."""

    @property
    def has_routes(self) -> bool:
        """Whether the routing table can name any unit."""

    def limit_site(self, site: Site, problem: Problem) -> Site:
        """Return as much of a site as may be public."""

    def find_route(self, site: Site, problem: Problem) -> UnitSuggestion | None:
        """Return the unit that the routing table names."""


class OpenMatterForm(TokenForm, DependentFieldsForm):
    """The form in which a worker opens a matter from a voice.

    `ask` is the unit to assign it to, and `route` the one that the proposal leads to. `near` are the choices of similar
    voices to accept with it, and `same` is the number of identical ones. `reaches` says how each unit is told.
    `public_words` is the field for the words of a speaker who released them.
    """

    title = build_title_field()
    description = PublicTextField(
        label=_("说明（公开）"), required=False, widget=forms.Textarea(attrs={"rows": 2}), max_length=4000
    )
    place = build_place_field()
    where = build_public_location_field()
    problem_kind = KindField()
    in_home = build_in_home_field()
    dispatch_text = build_dispatch_text_field()
    sends_photos = build_sends_photos_field()
    category = forms.ChoiceField(label=_("类别"), choices=[], required=False)
    klass = forms.ChoiceField(label=_("紧急程度"), choices=[])
    ask = UnitField(required=False, empty=_("暂不派单"))
    message = PublicTextField(label=_("派单说明（公开）"), required=False, max_length=300)
    together = forms.MultipleChoiceField(
        label=_("以下为同一问题，合并受理"),
        help_text=_("勾选的诉求并入本事项。不是同一问题的，请取消勾选。"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        error_messages={"invalid_choice": _("%(value)s 刚被处理或撤回，已从列表中去掉。请核对后重新受理。")},
    )
    same = forms.BooleanField(required=False, initial=True)

    field_order = (
        "key",
        "together",
        "dispatch_text",
        "sends_photos",
        "place",
        "where",
        "problem_kind",
        "in_home",
        "title",
        "category",
        "klass",
        "ask",
        "description",
        "message",
    )
    ROUTED = "routed"
    field_conditions = {"message": Needs("ask")}

    def __init__(
        self,
        *args: Any,
        units: Any,
        classes: list[tuple[str, str]],
        proposal: Proposal,
        route: UnitSuggestion | None,
        likely_kinds: Sequence[ProblemKind],
        reaches: Mapping[Group, str],
        has_photos: bool = False,
        speaker_names: Sequence[str] = (),
        public_words: forms.Field | None = None,
        near: Sequence[tuple[str, str]] = (),
        same: int = 0,
        suggested: Sequence[CategorySuggestion] = (),
        category_note: str = "",
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        self.proposal = proposal
        offer_places(self, proposal.community_path)
        cast("KindField", self.fields["problem_kind"]).offer_kinds(likely_kinds)
        if public_words:
            self.fields["public_words"] = public_words
            self.order_fields(["key", "dispatch_text", "sends_photos", "where", "title", "public_words"])
        for field in self.fields.values():
            if isinstance(field, PublicTextField):
                field.names = speaker_names

        if not has_photos:
            del self.fields["sends_photos"]

        if near:
            self.fields["together"].choices = near  # type: ignore[attr-defined]
        else:
            del self.fields["together"]

        if same:
            self.fields["same"].label = format_identical_voices_label(same)
        else:
            del self.fields["same"]

        self.fields["klass"].choices = classes  # type: ignore[attr-defined]

        self.fields["category"].help_text = category_note or _describe_category_suggestions(suggested)
        self.fields["category"].choices = [("", _("请选择")), *_group_category_choices(suggested)]  # type: ignore[attr-defined]

        routed_choices = [(self.ROUTED, _("按分工表派单"))] if proposal.has_routes else []
        self.fields["ask"].set_unit_choices(units, routed_choices)  # type: ignore[attr-defined]
        self.fields["ask"].help_text = _describe_route(None if self.is_bound else route, reaches)

    def list_further_fields(self) -> list[forms.BoundField]:
        """Return the fields that only some reports have, which follow those that the page lays out."""
        return [field for field in self.visible_fields() if field.name not in self.field_order]

    def clean(self) -> dict[str, Any]:
        """Let title and unit follow the place and kind as they were sent; `why` is the reason for a routed unit."""
        data = super().clean() or {}
        problem = read_problem(self)
        site = self.proposal.limit_site(read_site(self, self.proposal.site, self.proposal.community_path), problem)
        data |= {"category": problem.category, "problem_kind": problem.kind_code, **site._asdict()}
        if data.get("title") == self.initial.get("title"):
            data["title"] = ""  # nobody wrote it

        data["withholds_photos"] = not data.pop("sends_photos", True)  # without photos there is no tick

        # The speaker may have released the words after the page was opened, and then nobody has checked them.
        data["reviews_words"] = "public_words" in self.data

        # `UnitField` cleans both ROUTED and "" to None, so only the raw value tells them apart.
        is_routed = self.data.get("ask") == self.ROUTED
        suggested = self.proposal.find_route(site, problem) if is_routed and problem.category else None
        if suggested:
            data["ask"] = suggested.unit
            data["why"] = suggested.why
        else:
            data.setdefault("ask", None)
            data["why"] = None
        return data


class MatterHandoverForm(TokenForm):
    """A form for choosing the unit that is asked to take a matter over."""

    unit = UnitField(empty=_("请选择单位"))
    text = PublicTextField(label=_("改派理由（公开）"), max_length=300)

    def __init__(self, *args: Any, units: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["unit"].set_unit_choices(units)  # type: ignore[attr-defined]


class AnswerHandoverForm(forms.Form):
    """A form for accepting or refusing the handover of a matter."""

    agreed = forms.ChoiceField(
        label=_("是否签收"), choices=[("yes", _("签收")), ("no", _("拒收"))], widget=forms.RadioSelect
    )
    text = PublicTextField(label=_("说明（公开）"), required=False, max_length=300)


class AssignUnitForm(TokenForm):
    """A form for choosing the unit to which a matter is given; each has a note, and the likeliest come first."""

    LIKELY_COUNT = 4

    unit = UnitField(empty="", widget=forms.RadioSelect)
    message = PublicTextField(label=_("派单说明（公开）"), required=False, max_length=300)

    def __init__(
        self, *args: Any, notes_by_unit: Mapping[Group, str], suggested: UnitSuggestion | None, **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self.suggested = suggested
        field = cast("UnitField", self.fields["unit"])
        field.set_unit_choices(list(notes_by_unit))
        field.choices = [
            (str(unit.uuid), format_html("{} <small>{}</small>", unit.title, note))
            for unit, note in notes_by_unit.items()
        ]
        if suggested:
            field.initial = str(suggested.unit.uuid)
            field.help_text = suggested.explanation

    @property
    def likely_units(self) -> list[BoundWidget]:
        """The first units' radio buttons."""
        return self["unit"].subwidgets[: self.LIKELY_COUNT]

    @property
    def further_units(self) -> list[BoundWidget]:
        """The other units' radio buttons."""
        return self["unit"].subwidgets[self.LIKELY_COUNT :]

    def clean(self) -> dict[str, Any]:
        """Add the routing reason only if the suggested unit was chosen."""
        data = super().clean() or {}
        data["why"] = None
        if self.suggested and data.get("unit") == self.suggested.unit:
            data["why"] = self.suggested.why
        return data


class InsistForm(TokenForm):
    """A form for the reason why a returned matter goes back to the unit that returned it."""

    message = PublicTextField(label=_("仍由该单位办理的理由（公开）"), max_length=300)


class EditMatterForm(forms.Form):
    """A form for a matter's title, description and location, with the version on which the edit is based."""

    title = build_title_field()
    description = PublicTextField(
        label=_("说明（公开）"), required=False, widget=forms.Textarea(attrs={"rows": 4}), max_length=4000
    )
    where = build_public_location_field()
    place = PlacePickerField(label=_("改到其他小区或楼栋"), help_text=_("位置不变的不用选。改位置不会改派承办单位。"))
    based_on = forms.IntegerField(widget=forms.HiddenInput)

    def __init__(self, *args: Any, matter: Matter, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.matter = matter
        self.community_path = get_community_path(matter.place_path)
        offer_places(self, self.community_path)
        if is_matter_private(matter):
            self.fields["where"].help_text = _("此事涉及住户隐私。填写或选择楼栋后，公开位置只保留小区名称。")

    def clean(self) -> dict[str, Any]:
        """Put the place and the public location as they are after the edit in `place` and `where`."""
        data = super().clean() or {}
        before = Site(self.matter.place, self.matter.where)
        site = read_site(self, before, self.community_path)
        if site != before and is_matter_private(self.matter):
            site = site.without_building()
        return data | site._asdict()


class _DueForm(TokenForm):
    """A base form with a unit's due date; `rule` is help text on the dates it may set without approval."""

    due = PlannedDayField(label=_("承诺办结日期"))

    def __init__(self, *args: Any, rule: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["due"].help_text = rule


class PromiseForm(_DueForm):
    """A form for a commitment's content and due date."""

    text = PublicTextField(label=_("承诺内容（公开）"), max_length=300)
    field_order = ("key", "text", "due")


class ReferOutsideForm(_DueForm):
    """A form for the outside body that a matter was handed to, and the day by which its result is reported."""

    where = PublicTextField(label=_("转办部门（公开）"), help_text=_("例如：青禾街道城管科"), max_length=60)
    field_order = ("key", "where", "due")


class _CommitmentChoiceForm(forms.Form):
    """A base form that asks which commitment is meant, if there are several."""

    commitment = forms.TypedChoiceField(
        label=_("承诺内容"), choices=[], widget=forms.RadioSelect, coerce=UUID, empty_value=None
    )

    def __init__(self, *args: Any, commitments: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if len(commitments) > 1:
            self.fields["commitment"].choices = commitments  # type: ignore[attr-defined]
        else:
            del self.fields["commitment"]


class RescheduleForm(_CommitmentChoiceForm, TokenForm):
    """A form for a commitment's new due date and the reason."""

    due = PlannedDayField(label=_("新日期"), help_text=_("日期提前可立即生效，推迟须经社区同意。"))
    text = PublicTextField(label=_("原因（公开）"), max_length=500)


class PlanForm(_DueForm):
    """A form for a planned matter's next milestone and its date."""

    text = PublicTextField(label=_("下一步安排（公开）"), max_length=300)
    due = PlannedDayField(label=_("下一步期限"))
    later = PublicTextField(
        label=_("后续节点（公开）"),
        required=False,
        max_length=200,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("每行一项，例如：2028年6月主体完工"),
    )
    field_order = ("key", "text", "due", "later")


class PauseForm(forms.Form):
    """A form for the reason and end date of a pause in a matter's clock."""

    reason = forms.ChoiceField(label=_("理由"), choices=[*PAUSE_REASONS.items()])
    until = PlannedDayField(label=_("挂起截止日期"))
    text = PublicTextField(label=_("具体情况（公开）"), max_length=300, required=False)


class ReviewExtensionForm(_CommitmentChoiceForm):
    """A form for approving or refusing a requested extension."""

    agreed = forms.ChoiceField(
        label=_("审核意见"), choices=[("yes", _("同意延期")), ("no", _("不同意"))], widget=forms.RadioSelect
    )
    text = PublicTextField(
        label=_("说明（公开）"), widget=forms.Textarea(attrs={"rows": 2}), required=False, max_length=300
    )


class ExplainForm(forms.Form):
    """A form for the reason and ground why a matter cannot be resolved."""

    text = PublicTextField(label=_("无法办理的原因（公开）"), widget=forms.Textarea(attrs={"rows": 3}), max_length=2000)
    ground = PublicTextField(label=_("依据（公开）"), max_length=500, help_text=_("相关规定或实际情况"))


class ProgressForm(TokenForm):
    """A form for a progress note with photos."""

    text = PublicTextField(label=_("进展（公开）"), widget=forms.Textarea(attrs={"rows": 2}), max_length=1000)
    photos = PhotosField(label=_("照片（公开，可多选）"), required=False)


class _CommitmentsField(forms.TypedMultipleChoiceField):
    """A choice of commitments that also accepts those which are not among its choices.

    The choices are the open commitments. If the form is submitted twice, those that the first submission finished are
    no longer among them. The field lets them through, and the action that receives them decides.
    """

    widget = forms.CheckboxSelectMultiple

    def valid_value(self, _value: str) -> bool:
        return True


class DeliverForm(TokenForm):
    """A form for reporting work as done (办结), with proof; it asks which commitments only if that is in doubt.

    `own` are the uuids of those among `commitments` that the viewer's unit made.
    """

    commitment = _CommitmentsField(label=_("办结的承诺"), coerce=UUID, required=False)
    photos = PhotosField(label=_("处理后的照片或单据"), required=False)
    without_photo = forms.BooleanField(label=_("不附照片"), required=False)
    text = PublicTextField(label=_("办理结果（公开）"), widget=forms.Textarea(attrs={"rows": 2}), max_length=1000)

    def __init__(
        self, *args: Any, commitments: Sequence[tuple[str, str]], own: Sequence[str] = (), **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        field = self.fields["commitment"]
        field.choices = commitments  # type: ignore[attr-defined]
        field.initial = list(own)
        has_own = bool(own)
        has_other_units = len(commitments) != len(own)
        has_choice_to_make = has_other_units or len(own) > 1
        if not has_choice_to_make:
            field.widget = forms.MultipleHiddenInput()
        elif has_own:
            field.required = True
        else:  # all are other units' commitments, and the viewer may report their own part without ticking any
            field.help_text = _("以上是其他单位的承诺。如果只办结本单位负责的部分，无需勾选。")


class RecategoriseForm(forms.Form):
    """A form for a matter's new kind or category and the reason."""

    problem_kind = forms.ChoiceField(label=_("小类"), required=False, help_text=_("只改小类时，类别随之改变。"))
    category = forms.ChoiceField(label=_("新类别"), choices=[])
    in_home = build_in_home_field()
    reason = PublicTextField(label=_("原因（公开）"), max_length=200)

    def __init__(self, *args: Any, matter: Matter, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial = {"category": matter.category, "problem_kind": matter.problem_kind, "in_home": matter.in_home}

        kinds = dict.fromkeys(filter(None, [*list_current_kinds(), find_kind(matter.problem_kind)]))
        self.fields["problem_kind"].choices = [("", _("不选小类")), *group_kind_choices(list(kinds))]  # type: ignore[attr-defined]
        self.fields["category"].choices = [*get_current_category_names().items()]  # type: ignore[attr-defined]

    def clean(self) -> dict[str, Any]:
        """Make kind and category agree."""
        data = super().clean() or {}
        problem = read_problem(self)
        return data | {"category": problem.category, "problem_kind": problem.kind_code}


class PublicReasonForm(forms.Form):
    """A form for the public reason for an action."""

    reason = PublicTextField(label=_("原因（公开）"), max_length=200)


class MergeForm(DependentFieldsForm):
    """A form for choosing the matter to merge into: one from a list, or any other by its number."""

    into = forms.ChoiceField(label=_("合并到"), required=False)
    number = forms.CharField(label=_("其他事项编号"), required=False, max_length=40)
    reason = PublicReasonForm.base_fields["reason"]
    field_conditions = {"number": Excludes("into")}

    def __init__(self, *args: Any, matters: Sequence[tuple[Any, Any]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["reason"].initial = _("反映的是同一问题")
        if matters:
            self.fields["into"].choices = [("", _("请选择")), *matters]  # type: ignore[attr-defined]
        else:
            del self.fields["into"]
            self.fields["number"].label = _("编号")

    def clean_number(self) -> str:
        """Return the number of the chosen matter, or else the typed one."""
        number: str = self.cleaned_data.get("into") or self.cleaned_data["number"]
        if not number:
            raise forms.ValidationError(_("请选择事项或填写编号。"), code="required")
        return number


class ChooseMatterForm(LinkVoiceForm):
    """A form for linking a voice to a matter that is chosen from a list, or to any other by its number."""

    matter = forms.ChoiceField(label=_("合并到的事项"), required=False)
    number = forms.CharField(label=_("其他事项编号"), required=False, max_length=40)
    field_order = ("matter", "number")

    def __init__(self, *args: Any, matters: Sequence[tuple[Any, Any]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["reason"].initial = _("反映的是同一问题")
        if matters:
            self.fields["matter"].choices = [("", _("请选择")), *matters]  # type: ignore[attr-defined]
        else:
            del self.fields["matter"]
            self.fields["number"].label = _("编号")

    def clean_number(self) -> str:
        """Return the number of the chosen matter or the typed one; both at once is a mistake."""
        chosen: str = self.cleaned_data.get("matter", "")
        typed: str = self.cleaned_data["number"]
        if bool(chosen) == bool(typed):  # both or neither
            raise forms.ValidationError(_("请选择事项或填写编号。"), code="required")
        return chosen or typed


class UnlinkForm(forms.Form):
    """A form for choosing the voice to unlink from a matter, with a reason."""

    number = forms.ChoiceField(label=pgettext_lazy("voice", "要移出的诉求"), widget=forms.RadioSelect)
    reason = PublicTextField(label=_("原因"), max_length=200)

    def __init__(self, *args: Any, voices: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["number"].choices = voices  # type: ignore[attr-defined]


class SplitForm(forms.Form):
    """A form for choosing the voices to split off and describing their new matter."""

    voices = forms.MultipleChoiceField(label=_("要拆分的诉求"), widget=forms.CheckboxSelectMultiple)
    title = OpenMatterForm.base_fields["title"]
    description = OpenMatterForm.base_fields["description"]
    category = forms.ChoiceField(label=_("类别"), choices=[], required=False)
    klass = forms.ChoiceField(label=_("紧急程度"), choices=[])
    reason = PublicTextField(label=_("拆分原因（公开）"), max_length=200)

    def __init__(
        self, *args: Any, voices: Sequence[tuple[str, str]], classes: list[tuple[str, str]], **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self.fields["voices"].choices = voices  # type: ignore[attr-defined]
        self.fields["klass"].choices = classes  # type: ignore[attr-defined]
        self.fields["category"].choices = [("", _("按诉求内容确定")), *get_current_category_names().items()]  # type: ignore[attr-defined]


class TransferVoiceForm(forms.Form):
    """A form for choosing the community to which a voice is transferred."""

    community = forms.ModelChoiceField(label=_("所在社区或村"), queryset=Place.objects.none(), empty_label=_("请选择"))
    text = forms.CharField(
        label=_("转办原因"), required=False, max_length=200, help_text=_("反映人和接收社区的社工可见")
    )

    def __init__(self, *args: Any, communities: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["community"].queryset = communities  # type: ignore[attr-defined]


class LocateForm(HomeVisitForm):
    """A form for a problem's location as the speaker gave it to a worker."""

    text = LocationField(help_text=_("承办单位能看到此栏，请先征得反映人同意。"))
    field_order = ("text",)
