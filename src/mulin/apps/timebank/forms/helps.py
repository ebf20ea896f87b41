"""Forms for requesting, offering and confirming help."""

from __future__ import annotations

from datetime import datetime, time, timedelta
from typing import Any, Self

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.timebank.actions.helping import MAX_HELP_DURATION
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.models.helps import MAX_WORK_LENGTH
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.dates import ZONE
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import ClockField, DayField, PlannedDayField, TokenField
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.normalization import collapse_whitespace


class HelpRequestForm(forms.Form):
    """A form for requesting or offering help."""

    key = TokenField()
    side = forms.ChoiceField(
        label=_("您想要"),
        choices=[("ask", _("请人帮忙")), ("offer", _("帮助他人"))],
        widget=forms.RadioSelect,
        initial="ask",
    )
    service = forms.ChoiceField(label=_("服务内容"), choices=Service.choices)
    words = forms.CharField(label=_("方便的时间及其他说明"), required=False, max_length=200, help_text=_("仅社工可见"))
    from_card = forms.BooleanField(label=_("使用我卡内的时长"), required=False)


class WorkField(forms.CharField):
    """An optional field for a kind of voluntary work that the list of services does not have."""

    def __init__(self) -> None:
        super().__init__(
            label=_("具体项目"),
            required=False,
            max_length=MAX_WORK_LENGTH,
            help_text=_("上面没有合适的，请选“其他服务”并在此填写，如：河道巡查。请勿填写姓名"),
        )

    def clean(self, value: Any) -> str:
        """Return the name on one line."""
        return collapse_whitespace(super().clean(value))


class HelpTimesForm(forms.Form):
    """A form for the day and the start and end times of a session of help."""

    day = DayField(label=_("日期"))
    starts = ClockField(label=_("开始时间"), initial=time(9))
    ends = ClockField(label=_("结束时间"), initial=time(10))

    @classmethod
    def for_help(cls, row: Help, data: QueryDict | None = None, _files: object = None) -> Self:
        """Build the form with a help session's actual times as initial values, or else its planned times."""
        starts = row.began or row.planned_from
        ends = row.ended or row.planned_until
        if starts is None or ends is None:
            return cls(data)

        local_start = starts.astimezone(ZONE)
        local_end = ends.astimezone(ZONE)
        form = cls(data, initial={"day": local_start.date(), "starts": local_start.time(), "ends": local_end.time()})
        if row.is_untimed:
            form.fields["starts"].help_text = _("00:00 表示未记开始时间，此时结束时间即为时长")
        return form

    def get_start_and_end(self) -> tuple[datetime, datetime]:
        """Return the start and end datetimes; 20:00 to 06:00 ends next morning, but 10:00 to 09:00 is a typo."""
        cleaned = self.cleaned_data
        starts = datetime.combine(cleaned["day"], cleaned["starts"], tzinfo=ZONE)
        ends = datetime.combine(cleaned["day"], cleaned["ends"], tzinfo=ZONE)

        ends_next_day = ends + timedelta(days=1)
        if ends < starts and ends_next_day - starts <= MAX_HELP_DURATION:
            return starts, ends_next_day
        return starts, ends


class LateHelpTimesForm(HelpTimesForm):
    """A form for a help session's times after the recording deadline, with the reason for the delay."""

    late_why = forms.CharField(label=_("补录原因"), max_length=200, required=False)


class HelpSlipForm(HelpTimesForm):
    """A form for a help session's actual times, as a worker copies them from the helper's paper slip."""

    signed = forms.BooleanField(label=_("服务对象已在服务单上签名"), required=False)


class LateHelpSlipForm(HelpSlipForm, LateHelpTimesForm):
    """A form for entering a help session's paper time slip late, with the reason for the delay."""


class ObjectionForm(forms.Form):
    """A form for a recipient's objection to a help record."""

    objection = forms.ChoiceField(label=_("哪里不对"), choices=Help.Objection.choices, widget=forms.RadioSelect)
    words = forms.CharField(label=_("实际情况"), max_length=200, required=False, help_text=_("仅社工可见"))


class CounterObjectionForm(ObjectionForm):
    """A form for an objection that a worker writes down for the recipient."""

    on = ActDayField(label=_("收到日期"))


class ObjectionAnswerForm(forms.Form):
    """A form for the decision on an objection, after both sides were asked."""

    counts = forms.ChoiceField(
        label=_("处理结论"),
        choices=[("no", _("异议成立，冲回已记时长")), ("yes", _("服务属实，但不扣服务对象的时长"))],
        widget=forms.RadioSelect,
    )
    answer = forms.CharField(label=_("核查情况"), max_length=200, help_text=_("双方均可见"))
    on = ActDayField(label=_("答复日期"))


class HelpPeopleForm(forms.Form):
    """A form for correcting the helper and the recipient of a session of help."""

    helper = AnybodyField(label=_("志愿者"))
    served = PersonField(
        label=pgettext_lazy("help", "服务对象"), with_guests=True, required=False, help_text=_("为社区活动服务的请留空")
    )


class RejectHelpForm(forms.Form):
    """A form for the reason why a recorded session of help is rejected."""

    why = forms.CharField(label=_("原因"), max_length=200, help_text=_("志愿者可见"))


class DeclineApplicationForm(RejectHelpForm):
    """A form for the reason why a card application is declined."""

    why = forms.CharField(label=_("原因"), max_length=200, help_text=_("申请人可见"))


class PlanHelpForm(HelpTimesForm):
    """A form for scheduling a session of help in advance."""

    key = TokenField()
    day = PlannedDayField(label=_("日期"))
    helper = AnybodyField(
        label=_("志愿者"), day="day", help_text=_("姓名或爱心储蓄卡卡号；如有同名，请加上门牌，如：李秀英 3-201")
    )
    served = PersonField(
        label=pgettext_lazy("help", "服务对象"), day="day", required=False, help_text=_("为社区活动服务的请留空")
    )
    service = forms.ChoiceField(label=_("服务内容"), choices=Service.choices)
    work = WorkField()

    from_card = forms.BooleanField(
        label=_("从服务对象卡内扣除时长"), required=False, help_text=_("须经本人同意，并在服务单上签名")
    )

    risky = forms.BooleanField(label=_("可能有人身危险（如登高、电工作业、搬重物）"), required=False)
    insurance = forms.CharField(
        label=_("志愿者意外险"),
        max_length=120,
        required=False,
        help_text=_("保险公司和保单号；有人身危险时必填"),
    )

    field_order = ("helper", "served", "service", "work", "day", "starts", "ends", "from_card")
