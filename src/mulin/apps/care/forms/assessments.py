"""Forms for needs and for a helper's skills: check boxes, no free text."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.actions.assessments import AssessmentInput, HelperOffer
from mulin.apps.care.models import Ban, Helper
from mulin.apps.care.rules.codes import DIALECTS, NEEDS, RISK_LABELS, SLOTS, TIPS, VISIT_INTERVALS, Text, split_codes
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField
from mulin.core.people.forms.person_field import PersonField

CONSENT_WORDING = _("我同意社区为结对帮扶登记我的帮扶需求，并告知我的帮扶人；我可以随时撤回同意。")
HALF_YEAR = timedelta(days=183)


def build_checkbox_field(
    label: Any, labels_by_code: dict[str, Text], *, required: bool = False
) -> forms.MultipleChoiceField:
    return forms.MultipleChoiceField(
        label=label, choices=list(labels_by_code.items()), required=required, widget=forms.CheckboxSelectMultiple
    )


def build_photo_field() -> forms.FileField:
    """Build an optional upload field for a portrait photo."""
    return forms.FileField(label=_("照片"), required=False, widget=forms.FileInput(attrs={"accept": "image/*"}))


class AssessmentForm(forms.Form):
    """A form for assessing a resident's needs."""

    needs = build_checkbox_field(_("帮扶需求"), NEEDS, required=True)
    risk = forms.TypedChoiceField(label=_("关注等级"), choices=[("", _("请选择")), *RISK_LABELS.items()], coerce=int)
    every = forms.TypedChoiceField(label=_("走访频次"), choices=list(VISIT_INTERVALS.items()), coerce=int, initial=7)
    tips = build_checkbox_field(_("上门注意事项"), TIPS)
    slots = build_checkbox_field(_("方便时段"), SLOTS)
    dialect = forms.ChoiceField(label=_("语言要求"), choices=[("", _("无要求")), *DIALECTS.items()], required=False)
    only_sex = forms.ChoiceField(
        label=_("帮扶人"),
        choices=[("", _("男女不限")), ("f", _("仅限女性")), ("m", _("仅限男性"))],
        required=False,
    )
    expires_on = DayField(label=_("评估有效期至"))
    agreed = forms.BooleanField(label=CONSENT_WORDING, required=False, help_text=_("请向本人宣读，同意后再勾选。"))
    on = ActDayField(label=_("评估日期"))

    def __init__(self, *args: Any, today: date, agreed: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["expires_on"].initial = today + HALF_YEAR
        if agreed:
            del self.fields["agreed"]

    def to_assessment_input(self) -> AssessmentInput:
        """Return the cleaned data as the input of a needs assessment."""
        answers = {name: value for name, value in self.cleaned_data.items() if name not in {"agreed", "on"}}
        return AssessmentInput(**answers)


class HelperOfferForm(forms.Form):
    """A form for a helper's skills, availability and capacity."""

    kind = forms.ChoiceField(label=_("身份"), choices=Helper.Kind.choices)
    capacity = forms.TypedChoiceField(
        label=_("结对户数上限"), choices=[(1, "1"), (2, "2"), (3, "3")], coerce=int, initial=1
    )
    skills = build_checkbox_field(_("服务项目"), NEEDS)
    dialects = build_checkbox_field(_("掌握语言"), DIALECTS)
    slots = build_checkbox_field(_("空闲时段"), SLOTS)
    sex = forms.ChoiceField(
        label=_("性别"), choices=[("", _("不填写")), ("f", _("女")), ("m", _("男"))], required=False
    )
    trained_until = DayField(
        label=_("培训有效期至"), required=False, help_text=_("不详可留空。新帮扶人填写后才会列入结对方案。")
    )
    photo = build_photo_field()
    agreed = forms.BooleanField(label=_("本人同意向帮扶对象展示照片"), required=False)

    def to_helper_offer(self) -> HelperOffer:
        """Return the cleaned data as a helper's offer."""
        return HelperOffer(
            **{name: value for name, value in self.cleaned_data.items() if name not in {"photo", "agreed"}}
        )

    def get_photo_kwargs(self) -> dict[str, Any]:
        """Return the uploaded photo and the helper's consent to show it, as keyword arguments."""
        photo = self.cleaned_data["photo"]
        photo_bytes = photo.read() if photo else b""
        return {"photo": photo_bytes, "agreed": self.cleaned_data["agreed"]}


class BanForm(forms.Form):
    """A form for banning two people from being paired."""

    side = forms.ChoiceField(label=_("提出方"), choices=Ban.Side.choices)
    reason = forms.CharField(
        label=_("理由"),
        max_length=500,
        widget=forms.Textarea(attrs={"rows": 2}),
        help_text=_("理由保密保存，仅书记和街道可见。"),
    )


class AdvanceBanForm(BanForm):
    """A form for banning a pairing in advance, which also asks who the other person is."""

    name = PersonField(label=_("回避对象"), door="door", with_guests=True)
    door = forms.CharField(label=_("门牌"), required=False, max_length=60, help_text=_("有同名时填写，如 3-201。"))
    field_order = ("name", "door", "side", "reason")


def build_form_initial(row: Any, codes: tuple[str, ...]) -> dict[str, Any]:
    """Return a row's fields as initial form data, with the `codes` columns split into lists."""
    values = {field.attname: getattr(row, field.attname) for field in row._meta.concrete_fields}
    return {**values, **{name: split_codes(values[name]) for name in codes}}
