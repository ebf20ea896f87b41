"""Forms for the office's dated rules: response classes, the minimum sample, routes, categories and kinds."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.queries import categories as category_queries
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import Group
from mulin.core.places.models import Place
from mulin.core.places.queries import is_community_alone


class _CountField(WholeNumberField):
    """A field for a whole number from 0 to 9999."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(min_value=0, max_value=9999, **kwargs)


class ResponseClassForm(forms.Form):
    """A form for a new version of a response class."""

    name = forms.CharField(label=_("名称"), max_length=40)
    name_en = forms.CharField(label=_("英文名"), max_length=40, required=False)
    hours = _CountField(label=_("小时数"), help_text=_("小时、天、工作日只需填写一项，其余填 0。"))
    days = _CountField(label=_("自然日数"))
    working_days = _CountField(label=_("工作日数"))
    pause_days = _CountField(label=_("最多挂起天数"))
    promise_days = _CountField(label=_("最长承诺天数"), initial=60, help_text=_("超出此天数的承诺须经社区同意。"))
    tell_community = _CountField(label=_("逾期上报社区（小时）"))
    tell_office = _CountField(label=_("逾期上报街道（小时）"))
    tell_leaders = _CountField(label=_("逾期上报街道领导班子（小时）"))
    starts_on = DayField(label=_("生效日期"))
    source = forms.CharField(
        label=_("依据"),
        max_length=200,
        help_text=_("相关规定或会议决定；无上级规定的，填“本地规定”"),
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if is_community_alone():
            del self.fields["tell_office"]
            del self.fields["tell_leaders"]

    def clean(self) -> dict[str, Any]:
        """Use the community's hours for the two higher levels, which an installation without an office lacks."""
        data = super().clean() or {}
        if "tell_office" not in self.fields:
            data["tell_office"] = data.get("tell_community")
            data["tell_leaders"] = data.get("tell_community")
        return data


class MinimumSampleForm(forms.Form):
    """A form for the smallest number of matters for which a percentage is shown."""

    least = _CountField(label=_("最低样本数（件）"))
    starts_on = DayField(label=_("生效日期"))
    source = forms.CharField(label=_("依据"), max_length=200)


class RouteForm(forms.Form):
    """A form that makes a unit responsible for a category at a place from a date on."""

    place = forms.ModelChoiceField(
        label=_("区域"), queryset=Place.objects.none(), to_field_name="path", empty_label=None
    )
    category = forms.ChoiceField(label=_("类别"), required=False, choices=[])
    unit = forms.ModelChoiceField(
        label=_("承办单位"), queryset=Group.objects.none(), to_field_name="uuid", empty_label=_("请选择单位")
    )
    starts_on = DayField(label=_("生效日期"))
    source = forms.CharField(label=_("依据"), max_length=200, help_text=_("规定名称，或作出决定的人员和会议"))

    def __init__(self, *args: Any, places: QuerySet[Place], units: QuerySet[Group], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["place"].queryset = places  # type: ignore[attr-defined]
        self.fields["category"].choices = [("", _("全部类别")), *category_queries.get_current_category_names().items()]  # type: ignore[attr-defined]
        self.fields["unit"].queryset = units  # type: ignore[attr-defined]


class CategoryForm(forms.Form):
    """A form for a category's names, keywords, sort order and optional end date."""

    name = forms.CharField(label=_("名称"), max_length=40)
    name_en = forms.CharField(label=_("英文名称"), max_length=60, required=False)
    words = forms.CharField(
        label=_("关键词"),
        widget=forms.Textarea(attrs={"rows": 4}),
        required=False,
        max_length=4000,
        help_text=_("用空格分隔。已受理事项较少时，按关键词推荐类别。"),
    )
    order = WholeNumberField(label=_("显示顺序"), min_value=0, max_value=999)
    ends_on = DayField(label=_("停用日期"), required=False)


class NewCategoryForm(CategoryForm):
    """A form for a new category, including its code."""

    code = forms.SlugField(label=_("代号"), max_length=40, help_text=_("小写字母，如 parking；保存后不能修改"))
    field_order = ("code",)


class KindForm(forms.Form):
    """A form for a kind of problem: its names, its category, the words that suggest it, and whether it is private."""

    name = PublicTextField(label=_("名称"), max_length=20, help_text=_("接在位置后面构成公开标题，如：下水道堵塞"))
    name_en = forms.CharField(label=_("英文名称"), max_length=60, required=False)
    category = forms.ChoiceField(label=_("类别"), choices=[], help_text=_("按分工表派单时，以此类别为准。"))
    words = forms.CharField(
        label=_("关键词"),
        widget=forms.Textarea(attrs={"rows": 5}),
        required=False,
        max_length=1000,
        help_text=_("用空格分隔。“/”表示任一个，“+”表示须同时出现且相距不远，如：反水 下水/地漏+堵/冒"),
    )
    is_private = forms.BooleanField(
        label=_("不公开楼栋和小类"),
        required=False,
        help_text=_("适用于住户家中、养老帮扶、健康和纠纷。标题只写小区和“住户家中的事”。"),
    )
    in_use = forms.BooleanField(label=_("受理时可选"), required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["category"].choices = [("", _("请选择")), *category_queries.get_current_category_names().items()]  # type: ignore[attr-defined]
