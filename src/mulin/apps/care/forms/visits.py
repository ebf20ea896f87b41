"""Forms for planning, correcting and following up visits, and for a helper's absence."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import URGENT, FollowUp
from mulin.apps.care.models.follow_ups import CONSEQUENTIAL, SEARCHES
from mulin.apps.care.rules.codes import NEEDS, OUTCOMES, split_codes
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, MomentField
from mulin.core.people.forms.person_field import PersonField

Result = FollowUp.Result
_ESCALATED_SEARCH_KIND = FollowUp.Kind.MISSING
_KEEP_SEARCHING_RESULT = Result.MISSING


MINUTES = [(30, _("半小时")), (60, _("一小时")), (90, _("一个半小时")), (120, _("两小时"))]


class PlanVisitForm(forms.Form):
    """A form for a visit's start time, length and service."""

    starts_at = MomentField(label=_("走访时间"))
    minutes = forms.TypedChoiceField(label=_("预计时长"), choices=MINUTES, coerce=int, initial=60)
    service = forms.ChoiceField(label=_("服务项目"), choices=list(NEEDS.items()))

    def __init__(self, *args: Any, needs: str = "", **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        needed_codes = split_codes(needs)
        # The services that the resident needs come first.
        codes = sorted(NEEDS, key=lambda code: code not in needed_codes)
        self.fields["service"].choices = [(code, NEEDS[code]) for code in codes]  # type: ignore[attr-defined]


class LateCheckOutForm(forms.Form):
    """A form for the departure time of a helper who never checked out."""

    left_at = MomentField(label=_("离开时间"))
    outcome = forms.ChoiceField(label=_("走访结果"), choices=list(OUTCOMES.items()))


def list_follow_up_results(kind: str) -> list[FollowUp.Result]:
    # SEARCHES are the kinds in which the resident has not been found, so only a result that shows that somebody
    # has taken care of the resident can settle them.
    if kind in SEARCHES:
        results = [Result.WENT, Result.FAMILY, Result.RESCUE]
    elif kind in {FollowUp.Kind.ENDED, FollowUp.Kind.RESUMED}:
        results = [Result.SPOKE, Result.ARRANGED]
    else:
        results = [Result.SPOKE, Result.WENT, Result.FAMILY, Result.RESCUE, Result.ARRANGED]

    # URGENT are the searches and the other kinds in which the resident may be in danger. They can also have one of
    # the CONSEQUENTIAL results: "keep searching", "escalate" (report it one level up), "hospital" or "died".
    if kind in URGENT:
        results += CONSEQUENTIAL
        # Escalating closes a follow-up and opens a new one of `_ESCALATED_SEARCH_KIND`. If that search fails as
        # well, it must be escalated again.
        if kind == _ESCALATED_SEARCH_KIND:
            results.remove(_KEEP_SEARCHING_RESULT)

    return results


class PauseVisitsForm(forms.Form):
    """A form for the date until which visits are paused."""

    until = DayField(label=_("下次询问日期"), help_text=_("填写预计回家的日期；如不确定，可填一周后。"))


class HospitalStayForm(PauseVisitsForm):
    """A form for closing a follow-up because the resident is in hospital."""

    on = ActDayField(label=_("处理日期"))


class ResumeVisitsForm(forms.Form):
    """A form for the day on which a resident whose visits are paused came home."""

    on = ActDayField(label=_("回家日期"))


class DeathForm(forms.Form):
    """A form for the date of a death."""

    on = DayField(label=_("去世日期"))


class PairSideForm(forms.Form):
    """A form for choosing the side of a pair on whose behalf a worker records something."""

    side = forms.ChoiceField(label=_("结对方"), widget=forms.RadioSelect)

    def __init__(self, *args: Any, sides: dict[str, str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["side"].choices = list(sides.items())  # type: ignore[attr-defined]
        only_side = next(iter(sides)) if len(sides) == 1 else None
        self.fields["side"].initial = only_side


class EndDayForm(forms.Form):
    """A form for the day on which a pair, a resident's care or a helper's work ended."""

    on = ActDayField(label=_("结束日期"))


class PairEndForm(PairSideForm, EndDayForm):
    """A form for the side that ended a pair, and the day."""

    field_order = ("side", "on")


class VisitForm(forms.Form):
    """A form with one hidden field that identifies a visit."""

    visit = forms.UUIDField(widget=forms.HiddenInput)


class VisitOutcomeForm(VisitForm):
    """A form for the outcome of a visit."""

    outcome = forms.ChoiceField(label=_("走访结果"), choices=list(OUTCOMES.items()), widget=forms.RadioSelect)


class StandInForm(forms.Form):
    """A form for choosing a stand-in; the action, not the form, explains why a helper cannot be chosen."""

    helper = forms.CharField(label=_("替班人"), max_length=36, widget=forms.RadioSelect)
    extra = forms.BooleanField(label=_("允许户数已满的帮扶人临时多帮一户"), required=False)

    def __init__(self, *args: Any, choices: list[tuple[str, str]], offers_extra: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["helper"].widget.choices = choices
        if not offers_extra:
            self.fields["extra"].widget = forms.HiddenInput()


class PairingRunForm(forms.Form):
    """A form for choosing the place whose pairs are computed."""

    place = forms.CharField(label=_("范围"), max_length=120, required=False, widget=forms.Select)

    def __init__(self, *args: Any, places: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["place"].widget.choices = [(place.code, place.title) for place in places]


class ReassignVisitForm(forms.Form):
    """A form for naming the resident and the helper whom a visit really involved."""

    person = PersonField(label=_("实际走访对象"), required=False, help_text=_("无需更正请留空"))
    helper = AnybodyField(label=_("实际走访人"), required=False, help_text=_("无需更正请留空"))


class AbsenceForm(forms.Form):
    """A form for the first and last day of a helper's absence."""

    first_on = DayField(label=_("开始日期"))
    last_on = DayField(label=_("结束日期"))
