"""Forms for reminding a matter's holder (催办) and for supervising a matter (督办)."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, timedelta

from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.fields import PlannedDayField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.records.calendar import get_cached_calendar


def _make_future_date_default(days: int) -> Callable[[], date]:
    return lambda: get_cached_calendar().postpone_day(timezone.localdate() + timedelta(days=days))


class UrgeForm(TokenForm):
    """A form for a reminder to a matter's responsible unit, with the date by which it must respond."""

    text = PublicTextField(label=_("催办内容（公开）"), required=False, max_length=300)
    due = PlannedDayField(label=_("回复期限"), initial=_make_future_date_default(days=2), help_text=_("办理时限不变。"))


class SuperviseForm(TokenForm):
    """A form for the office's supervision demand and its next review date."""

    text = PublicTextField(label=_("督办要求（公开）"), max_length=300)
    due = PlannedDayField(
        label=_("下次检查日期"),
        initial=_make_future_date_default(days=7),
        help_text=_("承办单位不变，结案后督办自动结束。"),
    )


class EndSupervisionForm(TokenForm):
    """A form for the reason why the office ends its supervision of a matter."""

    text = PublicTextField(label=_("原因（公开）"), max_length=300)
