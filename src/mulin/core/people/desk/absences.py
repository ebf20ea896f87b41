"""The page on which a worker notes that a resident is away or in hospital, and that she is back."""

from __future__ import annotations

from datetime import timedelta
from functools import partial
from uuid import UUID

from django import forms
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.forms.act_day import ActDayForm
from mulin.core.forms.fields import DayField
from mulin.core.people.actions.absences import end_time_away, record_time_away
from mulin.core.people.changes.contacts import CONTACT_PERMISSION
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.models import TimeAway
from mulin.core.people.queries.absences import describe_absences, list_unended_absences
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action

USUAL_ABSENCE = timedelta(days=7)


class TimeAwayForm(forms.Form):
    """Why and for which days a resident is not at home."""

    reason = forms.ChoiceField(label=gettext_lazy("原因"), choices=TimeAway.Reason.choices, widget=forms.RadioSelect)
    starts_on = DayField(label=gettext_lazy("离家日期"))
    ends_on = DayField(label=gettext_lazy("预计回家日期"))


@declare_page_access(verb=CONTACT_PERMISSION, post=True)
def edit_time_away(request: Request, uuid: UUID) -> HttpResponse:
    """Note or correct a resident's absence; `?do=home` ends it, and `?do=mistake` takes it back."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, CONTACT_PERMISSION)

    today = to_local_date(now)
    initial = {"starts_on": today, "ends_on": today + USUAL_ABSENCE}
    if absences := list_unended_absences(person, now):
        initial = {name: getattr(absences[-1], name) for name in TimeAwayForm.base_fields}

    actions = {
        "": Action(
            _("登记外出或住院"),
            lambda form: record_time_away(person=person, by=viewer, now=now, **form.cleaned_data),
            partial(TimeAwayForm, initial=initial),
            note=_("期间工作人员上门或电话未联系上，不再生成紧急待办。到期或上门见到本人后自动结束。"),
            button=_("保存"),
            intro="people/time_away.html",
        ),
        "home": Action(
            _("登记已回家"),
            lambda form: end_time_away(person=person, by=viewer, now=now, on=form.cleaned_data["on"]),
            ActDayForm,
            note=_("此后未联系上，将照常提醒。"),
        ),
        "mistake": Action(
            _("撤销外出或住院登记"),
            lambda _form: end_time_away(person=person, was_mistake=True, by=viewer, now=now),
            note=_("期间未联系上的记录，将照常提醒。"),
            success=_("已撤销。"),
        ),
    }
    requested_name = request.POST.get("do") or request.GET.get("do", "")
    name = requested_name if requested_name in actions else ""
    subject = build_person_action_page_header(person, absence=describe_absences([person], viewer, now).get(person.pk))
    return serve_action(request, subject, actions[name], name)
