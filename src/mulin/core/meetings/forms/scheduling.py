"""Forms for calling a meeting: kind, time, room, agenda."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.choices import flatten_choices
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.fields import AreaField, MomentField, TokenForm, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import Group, Office
from mulin.core.meetings.actions.convening import CallDetails
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rooms import LONGEST_HOURS
from mulin.core.meetings.rules import NO_PROCEDURE, Procedure
from mulin.core.meetings.rules.legal_limits import is_notice_period_statutory
from mulin.core.places.form_mixins import PlaceChoicesMixin, describe_community_choice
from mulin.core.places.models import Place

USUAL_PROCEDURES = ("talk", "council", "hearing", "appraisal", "party_talk", "party_council", "party_appraisal")
NO_PROCEDURE_PREFIX = "free:"  # before a kind of meeting that follows no procedure
_KINDS_WITHOUT_PROCEDURE = (Meeting.Kind.TALK, Meeting.Kind.COUNCIL, Meeting.Kind.HEARING, Meeting.Kind.APPRAISAL)


def format_office_choice(office: Office) -> str:
    """Return an office's choice label: organisation, title and holder's name."""
    return f"{office.group.title} {gettext(office.title)} {office.holder_name}"


def _format_subarea_choice(place: Place) -> str:
    """Return a place's choice label, with the compound for a building: two may each have a building 1."""
    return place.title_with_area


def filter_procedures_for_places(procedures: Iterable[Procedure], places: Iterable[Place]) -> list[Procedure]:
    """Keep the procedures that one of the places can follow, except a mediation's, which begins with its case."""
    place_kinds = {"", *(place.kind for place in places)}
    return [procedure for procedure in procedures if procedure.held_in in place_kinds and not procedure.consent]


def group_procedure_choices(procedures: Iterable[Procedure]) -> list[tuple[str, list[tuple[str, str]]]]:
    """Return the choices of procedures in two groups: the few usual ones, then the rest.

    A procedure with `steps` is a series of meetings, each of which has a procedure of its own. One meeting can follow
    only one of those steps, so the series itself is not offered.
    """
    names = {procedure.code: procedure.name for procedure in procedures if not procedure.steps}
    return [
        (gettext("常用会议"), [(code, names[code]) for code in USUAL_PROCEDURES if code in names]),
        (gettext("其他会议"), [(code, name) for code, name in names.items() if code not in USUAL_PROCEDURES]),
    ]


class ProcedureChoiceField(forms.ChoiceField):
    """A choice of the procedure a meeting follows, or of its kind when it follows none."""

    def __init__(self) -> None:
        super().__init__(label=_("会议类别"))

    def set_procedure_choices(self, procedures: Iterable[Procedure]) -> None:
        """Fill the choices with the given procedures and the kinds of meeting that need none."""
        kind_choices = [
            (NO_PROCEDURE_PREFIX + kind.value, gettext("%(kind)s（不按规程）") % {"kind": kind.label})
            for kind in _KINDS_WITHOUT_PROCEDURE
        ]
        self.choices = [*group_procedure_choices(procedures), (_("不按规程召开，不表决"), kind_choices)]


def get_procedure_choice(meeting: Meeting) -> str:
    """Return the `ProcedureChoiceField` value that corresponds to a meeting."""
    procedure_code, _at, _day = meeting.procedure.partition("@")  # such as council@2000-01-01
    return procedure_code or NO_PROCEDURE_PREFIX + meeting.kind


class ProcedureChoiceForm(TokenForm):
    """Base form for choosing a meeting's rules in its field `way`; its cleaned data has `procedure` and `kind`."""

    def __init__(self, *args: Any, procedures: Iterable[Procedure], shows_all: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["way"].set_procedure_choices(procedures)  # type: ignore[attr-defined]
        if not shows_all:
            self._show_usual_procedures()

    def _show_usual_procedures(self) -> None:
        """List only the usual kinds and the chosen one, with a link to the rest; any kind is still accepted."""
        field = self.fields["way"]
        shown_codes = (*USUAL_PROCEDURES, self["way"].value())
        all_choices: list[tuple[str, str]] = list(flatten_choices(field.widget.choices))
        field.widget.choices = [(code, label) for code, label in all_choices if code in shown_codes]
        self["way"].help_text = format_html('<a class="link" href="?all=1">{}</a>', gettext("显示全部会议类别"))

    def clean(self) -> dict[str, Any]:
        """Split the chosen value into `procedure` and `kind`."""
        cleaned_data = super().clean() or {}
        choice = cleaned_data.pop("way", "")
        if choice.startswith(NO_PROCEDURE_PREFIX):
            return cleaned_data | {"procedure": "", "kind": choice.removeprefix(NO_PROCEDURE_PREFIX)}
        return cleaned_data | {"procedure": choice, "kind": ""}


class NewMeetingForm(PlaceChoicesMixin, ProcedureChoiceForm):
    """Form for creating a meeting directly, rather than for an escalated matter."""

    way = ProcedureChoiceField()
    title = PublicTextField(label=_("会议名称"), max_length=120)
    place = forms.ModelChoiceField(label=_("所属社区"), queryset=Place.objects.none(), empty_label=_("请选择"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["place"].label_from_instance = describe_community_choice  # type: ignore[attr-defined]


class CallMeetingForm(ProcedureChoiceForm):
    """Form for a meeting's time, room, convenor, number of voters and notice text."""

    way = ProcedureChoiceField()
    title = PublicTextField(label=_("会议名称"), max_length=120)
    starts_at = MomentField(label=_("会议时间"), planned=True)
    room = forms.CharField(
        label=_("会议地点"),
        max_length=80,
        widget=forms.TextInput(attrs={"list": "rooms"}),
        help_text=_("填写地图上的场地名称，即可预留该场地"),
    )
    hours = WholeNumberField(label=_("场地使用时长（小时）"), required=False, min_value=1, max_value=LONGEST_HOURS)
    convenor = forms.ModelChoiceField(
        label=_("召集单位"), queryset=Group.objects.none(), required=False, empty_label=_("未填写")
    )
    entitled = WholeNumberField(
        label=_("应到人数"),
        required=False,
        min_value=0,
        max_value=100_000,
        help_text=_("已有应到名单的无需填写"),
    )
    part = forms.ModelChoiceField(
        label=_("小组、小区或楼栋"),
        queryset=Place.objects.none(),
        to_field_name="path",
        empty_label=_("请选择"),
    )
    area = AreaField(label=_("全体业主的专有部分面积（平方米）"), required=True)
    women = WholeNumberField(label=_("妇女代表人数"), required=False, min_value=0, max_value=2000)
    urgent = PublicTextField(
        label=_("临时通知的原因"),
        required=False,
        max_length=200,
        help_text=_("仅临时通知时填写，将印在通知上"),
    )
    posted = forms.BooleanField(label=_("通知已按时张贴，本次为补录"), required=False)
    notice = PublicTextField(
        label=_("通知内容"),
        required=False,
        max_length=2000,
        widget=forms.Textarea(attrs={"rows": 4}),
        help_text=_("填写会议目的、参会人员和需携带的材料，将公开张贴"),
    )
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)

    def __init__(
        self, *args: Any, groups: QuerySet[Group], parts: QuerySet[Place], procedures: list[Procedure], **kwargs: Any
    ) -> None:
        super().__init__(*args, procedures=procedures, **kwargs)
        self.fields["convenor"].queryset = groups  # type: ignore[attr-defined]
        self.fields["part"].queryset = parts.select_related("parent")  # type: ignore[attr-defined]
        self.fields["part"].label_from_instance = _format_subarea_choice  # type: ignore[attr-defined]

        chosen_code = self["way"].value()
        self.chosen = next((procedure for procedure in procedures if procedure.code == chosen_code), NO_PROCEDURE)
        # Each of these fields is asked only if the chosen procedure has the rule beside it.
        rules_by_field = {"part": "of_part", "area": "by_area", "women": "women_share", "urgent": "short_notice"}
        for name, rule_name in rules_by_field.items():
            if not getattr(self.chosen, rule_name):
                del self.fields[name]

        if not is_notice_period_statutory(self.chosen):
            del self.fields["posted"]

    def clean(self) -> dict[str, Any]:
        """Collect the fields that only some procedures need into `particulars`."""
        cleaned_data = super().clean()
        details: dict[str, Any] = {}
        for name in ("part", "area", "women", "urgent"):
            value = cleaned_data.pop(name, None)
            if value:
                details[name] = value
        return cleaned_data | {"particulars": CallDetails(**details)}


class AgendaItemForm(TokenForm):
    """Form for adding or editing an agenda item."""

    title = PublicTextField(label=_("议题"), max_length=120)
    about = forms.CharField(label=_("关联事项编号"), required=False, max_length=40)
    purpose = forms.ChoiceField(
        label=_("议题类型"),
        required=False,
        choices=[
            ("", _("按规程")),
            ("inform", _("通报")),
            ("hear", _("听取意见")),
            ("decide", _("表决")),
            ("evaluate", _("评议")),
        ],
    )

    def __init__(self, *args: Any, procedure: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not procedure:
            del self.fields["purpose"]


class RemoveAgendaItemForm(TokenForm):
    """Form for the public reason why an item is removed from the agenda."""

    reason = PublicTextField(label=_("删除原因（公开）"), max_length=200)


class CancelMeetingForm(TokenForm):
    """Form for the public reason why a meeting is cancelled."""

    reason = PublicTextField(label=_("取消原因（公开）"), max_length=2000, widget=forms.Textarea(attrs={"rows": 2}))
