"""Forms of siting studies and room plans."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.nearby.rules.paces import OLD, PACES, get_paces
from mulin.apps.nearby.rules.points import parse_map_points
from mulin.apps.nearby.rules.room_plans import (
    LEAST_M2,
    MAY,
    MOST_M2,
    MOST_PEOPLE,
    PRIORITY_LABELS,
    ROOMS,
    RoomPlanQuestion,
)
from mulin.apps.nearby.rules.siting import MAX_NEW_SITES, OBJECTIVES, STEPS, TARGET_GROUPS, SitingQuestion
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import TokenForm, WholeNumberField, refusal_as_validation_error
from mulin.core.meetings.models import Meeting
from mulin.core.places.drawn_map import is_estimated
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.models import Place
from mulin.core.records import numbering


def _adapt_to_drawing(form: forms.Form) -> None:
    """Offer only the paces that a drawing knows."""
    if not is_estimated():
        return

    form.fields["pace"].choices = list(get_paces(estimated=True).items())  # type: ignore[attr-defined]


class StudyForm(TokenForm):
    """The form for a siting study: which facility, how many, for whom, and by which objective."""

    need = forms.ChoiceField(label=_("设施类别"))
    count = WholeNumberField(label=_("数量"), min_value=1, max_value=MAX_NEW_SITES, initial=1)
    place: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("服务范围"), queryset=None, to_field_name="code", empty_label=None
    )
    who = forms.ChoiceField(
        label=_("服务对象"), choices=[(code, name) for code, (name, _ages) in TARGET_GROUPS.items()]
    )
    pace = forms.ChoiceField(label=_("步速"), choices=list(PACES.items()), initial=OLD)
    aim = forms.ChoiceField(
        label=_("优化目标"), choices=list(OBJECTIVES.items()), widget=forms.RadioSelect, initial=STEPS
    )
    points = forms.CharField(
        label=_("候选位置"),
        required=False,
        max_length=2000,
        help_text=_("如有可用的房屋或空地，请在地图上点选或填写门牌，多处用分号分隔。留空则在所有楼栋附近选址。"),
    )

    def __init__(self, *args: Any, needs: list[tuple[str, str]], places: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["need"].choices = needs  # type: ignore[attr-defined]
        limit_place_choices(self.fields["place"], places)
        _adapt_to_drawing(self)

    def clean_points(self) -> tuple[str, ...]:
        """Return the candidate points as site keys, without duplicates."""
        points = parse_map_points(self.cleaned_data["points"])
        if points is None:
            raise forms.ValidationError(_("请在地图上点选位置，或按 120.0101,30.0102 的格式填写经纬度。"))
        return tuple(dict.fromkeys(f"{lon},{lat}" for lon, lat in points))

    def to_siting_question(self) -> SitingQuestion:
        """Return the cleaned data as a siting question."""
        cleaned = self.cleaned_data
        return SitingQuestion(
            need=cleaned["need"],
            count=cleaned["count"],
            who=cleaned["who"],
            pace=cleaned["pace"],
            aim=cleaned["aim"],
            only=cleaned["points"],
        )


class CentreForm(TokenForm):
    """The form for a community centre's size, catchment, position and the rooms residents want."""

    area_m2 = WholeNumberField(
        label=_("建筑面积（平方米）"),
        min_value=LEAST_M2,
        max_value=MOST_M2,
        help_text=_("填写各层总面积，楼梯和走廊将自动扣除。"),
    )
    place: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("服务范围"), queryset=None, to_field_name="code", empty_label=None
    )
    people = WholeNumberField(
        label=_("实有人口"),
        required=False,
        min_value=0,
        max_value=MOST_PEOPLE,
        help_text=_("留空则按已登记的居民人数计算。"),
    )
    pace = forms.ChoiceField(label=_("步速"), choices=list(PACES.items()), initial=OLD)
    points = forms.CharField(label=_("位置"), max_length=60, help_text=_("在地图上点选，或填写门牌，如 3幢。"))
    source = forms.CharField(label=_("意愿来源"), required=False, max_length=200, help_text=_("如问卷或恳谈会的编号。"))

    def __init__(self, *args: Any, places: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["place"], places)
        _adapt_to_drawing(self)
        for code, kind in ROOMS.items():
            self.fields[code] = forms.TypedChoiceField(
                label=str(kind.name), choices=list(PRIORITY_LABELS.items()), coerce=int, initial=MAY
            )

    @property
    def facts(self) -> list[forms.BoundField]:
        """Return the community centre form's visible fields, except those for choosing rooms."""
        return [field for field in self.visible_fields() if field.name not in ROOMS]

    @property
    def rooms(self) -> list[forms.BoundField]:
        """Return one field for each kind of room."""
        return [self[name] for name in ROOMS]

    def clean_points(self) -> tuple[int, int]:
        """Return the centre's position, refusing anything but a single point."""
        points = parse_map_points(self.cleaned_data["points"])
        if not points or len(points) > 1:
            raise forms.ValidationError(_("请在地图上点选位置，或按 120.0101,30.0102 的格式填写经纬度。"))
        return points[0]

    def to_room_plan_question(self) -> RoomPlanQuestion:
        """Return the cleaned data as a room plan question."""
        cleaned = self.cleaned_data
        wishes = tuple((code, cleaned[code]) for code in ROOMS)
        return RoomPlanQuestion(
            area_m2=cleaned["area_m2"],
            at=cleaned["points"],
            wishes=wishes,
            pace=cleaned["pace"],
            people=cleaned["people"] or 0,
            source=cleaned["source"],
        )


class PrioritySourceForm(forms.Form):
    """The form for the number of the survey or meeting in which residents chose rooms."""

    number = forms.CharField(label=_("问卷或会议编号"), max_length=60)

    def clean_number(self) -> str:
        """Normalise the typed number to its form in the register."""
        with refusal_as_validation_error():
            return numbering.parse_register_number(self.cleaned_data["number"])


class AgendaForm(TokenForm):
    """The form for choosing the meeting on whose agenda a facility siting study is put."""

    meeting = forms.ChoiceField(label=_("会议"))

    def __init__(self, *args: Any, meetings: QuerySet[Meeting], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = []
        for meeting in meetings:
            label = f"{to_local_date(meeting.starts_at)} {meeting}" if meeting.starts_at else str(meeting)
            choices.append((meeting.thread.number, label))

        self.fields["meeting"].choices = choices  # type: ignore[attr-defined]


class StudyConstraintForm(TokenForm):
    """The form that adds one constraint to the input of a facility siting study."""

    # A candidate site, or the facility that moves away.
    site = forms.RegexField(r"[\w./-]+|-?\d+,-?\d+", max_length=120, widget=forms.HiddenInput)
    instead = forms.CharField(required=False, max_length=120, widget=forms.HiddenInput)  # the site that was moved
    change = forms.ChoiceField(choices=[("must", ""), ("never", ""), ("gone", "")], widget=forms.HiddenInput)
