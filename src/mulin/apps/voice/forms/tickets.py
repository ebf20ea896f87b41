"""Forms for a hotline's ticket."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.tickets import LONGEST_NUMBER, HotlineTicket
from mulin.apps.voice.forms.fields import LocationField, NameField, WordsField
from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE, end_of_day, to_deadline_day
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import ClockField, DayField, MomentField, PhoneField, TokenForm
from mulin.core.places.form_mixins import offer_communities_of_any_day
from mulin.core.places.models import Place


class TicketForm(TokenForm, DependentFieldsForm):
    """A form for a hotline ticket's number, handover time, deadline and confidentiality."""

    ticket = forms.CharField(label=_("工单号"), max_length=LONGEST_NUMBER)
    handed_at = MomentField(label=_("交办时间"), required=False)
    due_on = DayField(label=_("热线时限"), required=False, help_text=_("如早于本地办理时限，以热线时限为准。"))
    due_time = ClockField(label=_("截止时间"), required=False, help_text=_("不填则为当天结束时。"))
    confidential = forms.BooleanField(
        label=_("来电人要求保密"),
        required=False,
        help_text=_("不关联居民档案；姓名和电话仅在拨打时显示。详细位置社区可见，单位看不到。"),
    )
    field_conditions = {"due_time": Needs("due_on")}

    def read_ticket(self) -> HotlineTicket:
        """Return the ticket of a valid form."""
        data = self.cleaned_data
        due_on = data["due_on"]
        due_time = data["due_time"]
        if not due_on:
            due_at = None
        elif due_time:
            due_at = datetime.combine(due_on, due_time, ZONE)
        else:
            due_at = end_of_day(due_on)
        return HotlineTicket(data["ticket"], due_at, handed_at=data["handed_at"], confidential=data["confidential"])


def build_ticket_initial(voice: Voice) -> dict[str, Any]:
    """Return a voice's ticket as the initial values of `TicketForm`."""
    due = voice.ticket_due_at
    due_on = None
    due_time = None
    if due:
        due_on = to_deadline_day(due)
        if due != end_of_day(due_on):
            due_time = due.astimezone(ZONE).time()

    return {
        "ticket": voice.ticket,
        "handed_at": voice.handed_at,
        "due_on": due_on,
        "due_time": due_time,
        "confidential": voice.confidential,
    }


class NewTicketForm(TicketForm):
    """A form for recording a new hotline ticket, with its text and caller."""

    community = forms.ModelChoiceField(
        label=_("社区"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )
    words = WordsField(label=_("诉求内容"), widget=forms.Textarea(attrs={"rows": 4}))
    where = LocationField(help_text="")
    name = NameField(label=_("来电人"), required=False, max_length=120)
    phone = PhoneField()
    heard_at = MomentField(label=_("来电时间"), required=False)
    field_order = ("ticket", "community", "words", "where", "name", "phone", "confidential", "heard_at")

    def __init__(self, *args: Any, communities: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        offer_communities_of_any_day(self.fields["community"], communities)


class TicketReplyForm(TokenForm):
    """A form for the worker's reply to the hotline."""

    text = WordsField(
        label=_("回复内容"),
        required=False,
        widget=forms.Textarea(attrs={"rows": 8}),
        help_text=_("已根据办理记录生成，可修改。清空后保存即恢复为自动生成的内容。"),
    )
    replied = forms.BooleanField(label=_("已回复热线，不再按热线时限计时"), required=False)
    on = ActDayField(label=_("回复日期"))
