"""Staff forms: facilities, errands, home services."""

from __future__ import annotations

import re
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.nearby.rules.points import parse_map_points
from mulin.core import parsing
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, ParsedTextField, PhoneField, TokenForm, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.places.form_mixins import CommunityChoicesMixin
from mulin.core.places.models import Place, StepFree
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import LONGEST, parse_opening_hours


class HoursField(ParsedTextField):
    """A form field for opening hours in everyday wording, which rejects text it cannot parse."""

    def __init__(self, **kwargs: Any) -> None:
        kwargs.setdefault("label", _("开放时间"))
        kwargs.setdefault("help_text", _("如：周一至周五 8:00-17:00；周六 8:00-12:00。不清楚可留空"))
        super().__init__(required=False, max_length=LONGEST, empty="", **kwargs)

    def read(self, text: str) -> str:
        """Parse opening hours into the short form that is stored."""
        hours = parse_opening_hours(_propose_half_day_times(text))
        return hours.text if hours else ""

    def describe(self, text: str, value: str) -> str:
        """Return the hours as pages will word them, or nothing if they were typed that way."""
        description = describe_opening_hours(parse_opening_hours(value))
        if _propose_half_day_times(text) != text:
            return _("%(hours)s（未写钟点，如有出入请写明）") % {"hours": description}

        typed_tokens = _tokenize_opening_hours(text)
        if typed_tokens in (_tokenize_opening_hours(description), _tokenize_opening_hours(value)):
            return ""
        return description


def _propose_half_day_times(text: str) -> str:
    """Give usual times to hours that name none, such as 周二、四、六上午, for the user to confirm or change."""
    if re.search(r"\d|点", text):
        return text

    times = {"上午": " 08:00-12:00", "下午": " 14:00-17:00"}
    return re.sub(r"[上下]午(?=开放|[，,、；;。和]|\s*$|\s*周)", lambda half: times[half[0]], text)


def _tokenize_opening_hours(hours: str) -> list[str]:
    """Return the days and numbers in opening hours, ignoring punctuation and leading zeros."""
    typed = parsing.normalize_input(hours)
    # 每天 and the "to" between two times carry nothing; between two days, 到 and 至 are the same word.
    normalized = re.sub(r"(?<=\d) ?[至到]|每天", " ", typed).replace("到", "至")
    numbers_and_characters = re.findall(r"\d+|[^\W\d]", normalized.lower())
    return [part.lstrip("0") for part in numbers_and_characters]


class PointsField(forms.CharField):
    """A form field for map points, clicked or typed, that cleans to a list."""

    def __init__(self, *, required: bool = True) -> None:
        error_messages = {
            "required": _("请在地图上点选位置，或填写门牌。"),
            "invalid": _("请在地图上点选位置，或按 120.0101,30.0102 的格式填写经纬度。"),
        }
        help_text = _("在地图上点选，或填写门牌（如 3幢）、经纬度，多处用分号分隔")
        super().__init__(
            label=_("位置"), required=required, max_length=2000, help_text=help_text, error_messages=error_messages
        )

    def clean(self, value: Any) -> Any:
        """Parse the text into a list of points."""
        points = parse_map_points(super().clean(value))
        if points is None or (self.required and not points):
            raise forms.ValidationError(self.error_messages["invalid"])
        return points


class MapItemForm(CommunityChoicesMixin, TokenForm):
    """The base form for anything on a community's map, with the community and the information's source."""

    community: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("社区或村"), queryset=None, to_field_name="code", empty_label=None
    )
    source = forms.CharField(label=_("信息来源"), max_length=200, help_text=_("如：现场查看、店主告知、门口公告"))


class FacilityForm(MapItemForm):
    """The form for a facility's details and position."""

    need = forms.ChoiceField(label=_("类别"))
    name = forms.CharField(label=_("名称"), max_length=80)
    name_en = forms.CharField(label=_("英文名"), required=False, max_length=120)
    phone = PhoneField()
    hours = HoursField()
    step_free = forms.ChoiceField(label=_("无障碍"), choices=StepFree.choices, required=False)
    capacity = WholeNumberField(
        label=_("容纳人数"), required=False, min_value=1, max_value=100_000, help_text=_("不清楚可留空")
    )
    opened_on = DayField(
        label=_("新开放日期"), required=False, help_text=_("新建、新开的设施才填写，会写入总结和社区报。原有设施请留空")
    )
    points = PointsField(required=False)
    based_on = forms.CharField(widget=forms.HiddenInput, max_length=16, required=False)
    field_order = [
        "need", "name", "name_en", "community", "hours", "phone", "step_free", "capacity", "opened_on", "source",
        "points",
    ]  # fmt: skip

    def __init__(self, *args: Any, needs: list[tuple[str, str]], mapped: bool = True, **kwargs: Any) -> None:
        """Offer the kinds of service in `needs`; without `mapped`, there is no map to click on."""
        super().__init__(*args, **kwargs)
        self.fields["need"].choices = needs  # type: ignore[attr-defined]
        points_field = self.fields["points"]
        if mapped:
            points_field.help_text = _("在地图上点选，或填写门牌（如 3幢）、经纬度。不清楚可留空")
        else:
            points_field.help_text = _("暂无地图，可留空，或填写 GPS 经纬度，如 120.0101,30.0102")
            points_field.error_messages["invalid"] = _("请填写经纬度，如 120.0101,30.0102。不清楚可留空。")


class ReportCheckForm(forms.Form):
    """The form that records whether residents' reports on a facility were right."""

    right = forms.TypedChoiceField(
        label=_("核实结果"),
        choices=[("1", _("情况属实")), ("0", _("情况不属实"))],
        coerce=lambda value: value == "1",
        widget=forms.RadioSelect,
    )
    on = ActDayField(label=_("核实日期"))


class ErrandForm(TokenForm):
    """The form for an errand at a facility and the papers to bring."""

    name = forms.CharField(label=_("办事项目名称"), max_length=80, help_text=_("如：办老年卡"))
    other_names = forms.CharField(
        label=_("常用别称"),
        required=False,
        max_length=200,
        help_text=_("用顿号分隔，居民可按别称搜索。常见别称无需填写。"),
    )
    papers = PublicTextField(
        label=_("所需材料"),
        required=False,
        max_length=1000,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("每行一项"),
    )


class FacilityPhotoForm(forms.Form):
    """The upload form for a facility's photo."""

    photo = forms.FileField(label=_("照片"), widget=forms.ClearableFileInput(attrs={"accept": "image/*"}))
    caption = PublicTextField(label=_("照片说明"), required=False, max_length=200)


class HomeServiceForm(MapItemForm):
    """The form for a service that comes to people's homes."""

    name = forms.CharField(label=_("服务方"), max_length=80)
    does = PublicTextField(label=_("服务内容"), max_length=200)
    need = forms.ChoiceField(label=_("类别"), required=False)
    phone = PhoneField(required=True)
    hours = HoursField(label=_("服务时间"))
    fee = forms.CharField(label=_("收费"), required=False, max_length=60, help_text=_("不收费请填“免费”"))
    field_order = ["name", "does", "need", "phone", "hours", "fee", "community", "source"]

    def __init__(self, *args: Any, needs: list[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["need"].choices = [("", _("都不是")), *needs]  # type: ignore[attr-defined]
