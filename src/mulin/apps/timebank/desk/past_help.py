"""补记时长: the form for hours that were already given, by one helper or many."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db import transaction
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.actions.claims import is_barred_from_approving
from mulin.apps.timebank.actions.past_help import PastHelp, record_past_help
from mulin.apps.timebank.forms.helps import WorkField
from mulin.apps.timebank.models import Help, Service
from mulin.core.access.participants import ParticipantQuestions
from mulin.core.access.second_person import describe_second_person
from mulin.core.dates import ZONE
from mulin.core.forms.fields import ClockField, DayField, TokenForm, read_sent_day
from mulin.core.gate import Viewer
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.models import Person
from mulin.core.people.queries.act_places import Act, locate_acts, locate_permitted_act
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.core.workbench.pasting import PasteField


class PastHelpForm(TokenForm):
    """The form for who helped whom, and when."""

    helpers = PasteField(
        label=gettext_lazy("志愿者"),
        max_length=10_000,
        widget=forms.Textarea(attrs={"rows": 4}),
        help_text=gettext_lazy("可粘贴名单；新来宾请在姓名后加电话"),
    )
    service = forms.ChoiceField(label=gettext_lazy("服务项目"), choices=Service.choices, initial=Service.ACTIVITY)
    work = WorkField()
    day = DayField(label=gettext_lazy("日期"))
    began = ClockField(label=gettext_lazy("开始时间"))
    ended = ClockField(label=gettext_lazy("结束时间"))
    recipient = PersonField(
        label=pgettext_lazy("help", "服务对象"),
        required=False,
        day="day",
        with_moved=True,
        help_text=gettext_lazy("为社区服务的请留空"),
    )

    def __init__(self, *args: Any, viewer: Viewer) -> None:
        super().__init__(*args)
        self.questions = ParticipantQuestions.for_field(
            self, "helpers", viewer, on=read_sent_day(self["day"]), with_moved=True
        )


def locate_past_help(helpers: ParticipantQuestions, recipient: Person | None, day: date, viewer: Viewer) -> str:
    """Return where help was given: at its recipient's, else where its first helper then lived, or the worker is."""
    if recipient:
        return locate_permitted_act(recipient, day, MANAGE_HOURS_PERMISSION, viewer).path

    acts = [Act(person.pk, day) for _entry, person in helpers.list_people() if person]
    paths = [home.path for home in locate_acts(acts).values() if viewer.can(MANAGE_HOURS_PERMISSION, home.path)]
    paths += [grant.path for grant in viewer.grants if grant.verb == MANAGE_HOURS_PERMISSION]
    return get_community_path(paths[0])


def report_recorded_help(request: Request, help_sessions: Sequence[Help]) -> None:
    """Tell the user how many records now wait, and for whom."""
    if not help_sessions:  # the form was sent twice
        return

    second_person = describe_second_person(
        MANAGE_HOURS_PERMISSION,
        help_sessions[0].place_path,
        lambda colleague: all(is_barred_from_approving(help_session, colleague) for help_session in help_sessions),
    )
    message = _("已登记 %(n)s 条，待审核。%(who)s")
    messages.success(request, message % {"n": len(help_sessions), "who": second_person})


def build_past_help_action(request: Request) -> Action:
    """Return the action that enters hours afterwards."""
    viewer = request.viewer

    @transaction.atomic
    def save_past_help(form: PastHelpForm) -> str:
        cleaned = form.cleaned_data
        recipient = resolve_person_field(form, "recipient", viewer) if cleaned["recipient"] else None
        place_path = locate_past_help(form.questions, recipient, cleaned["day"], viewer)

        helpers = form.questions.get_or_create_people(place_path)
        require(helpers, _("请填写志愿者姓名。"))

        past = PastHelp(
            service=cleaned["service"],
            work=cleaned["work"],
            helpers=helpers,
            began=datetime.combine(cleaned["day"], cleaned["began"], ZONE),
            ended=datetime.combine(cleaned["day"], cleaned["ended"], ZONE),
            place_path=place_path,
            recipient=recipient,
        )
        report_recorded_help(request, record_past_help(past=past, by=viewer, now=timezone.now(), key=cleaned["key"]))
        return reverse("timebank:desk")

    return Action(
        _("补记时长"),
        save_past_help,
        partial(PastHelpForm, viewer=viewer),
        note=_("由一位同事审核后入账，没有储蓄卡的自动开卡。"),
        success="",
        button=_("保存"),
        icon="pencil-line",
    )
