"""补记时长: the form for hours that were already given, by one helper or many."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.timebank.actions.past_help import PastHelp, record_past_help
from mulin.apps.timebank.models import Help, Service
from mulin.core.access.person_lookup import resolve_person_field
from mulin.core.dates import ZONE
from mulin.core.forms.fields import ClockField, DayField, TokenForm, read_sent_day
from mulin.core.gate import Viewer
from mulin.core.people.matching.name_lists import ListedName, NameQuestions, match_name_list
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.core.workbench.pasting import PasteField


class PastHelpForm(TokenForm):
    """The form for who helped whom, and when."""

    helpers = PasteField(
        label=gettext_lazy("志愿者"),
        max_length=10_000,
        widget=forms.Textarea(attrs={"rows": 4}),
        help_text=gettext_lazy("可粘贴名单；如有同名，请加上门牌"),
    )
    service = forms.ChoiceField(label=gettext_lazy("服务项目"), choices=Service.choices, initial=Service.ACTIVITY)
    day = DayField(label=gettext_lazy("日期"))
    began = ClockField(label=gettext_lazy("开始时间"))
    ended = ClockField(label=gettext_lazy("结束时间"))
    recipient = forms.CharField(
        label=pgettext_lazy("help", "服务对象"),
        required=False,
        max_length=120,
        help_text=gettext_lazy("为社区服务的请留空"),
    )

    def __init__(self, *args: Any, viewer: Viewer) -> None:
        """Match the pasted names to residents, and add a question under the list for each doubtful name.

        What is wrong with the list is kept in `name_matching` and `unknown_names`, for `clean_helpers` to report.
        """
        super().__init__(*args)
        entries: list[ListedName] = []
        with catch_refusal() as self.name_matching:
            text = self.fields["helpers"].to_python(self["helpers"].value()) or ""
            # `within=""` searches every place.
            entries = match_name_list(text, viewer, within="", on=read_sent_day(self["day"]))

        self.unknown_names = [entry.name for entry in entries if not entry.candidates]
        matched_entries = [entry for entry in entries if entry.candidates]
        self.questions = NameQuestions(self, matched_entries, residents_only=True)  # adds its fields to this form
        self.order_fields(["helpers", *(question.name for question in self.questions.fields)])

    def clean_helpers(self) -> str:
        """Refuse names that have no record, because hours need a card to go to."""
        if self.name_matching.refusal:
            raise forms.ValidationError(self.name_matching.why)
        if self.unknown_names:
            message = _("居民档案中没有：%(names)s。请核对姓名，或先登记居民档案。")
            raise forms.ValidationError(message % {"names": _("、").join(self.unknown_names)})
        return str(self.cleaned_data["helpers"])


def build_past_help_action(request: Request) -> Action:
    """Return the action that enters hours afterwards."""
    viewer = request.viewer

    def save_past_help(form: PastHelpForm) -> str:
        cleaned = form.cleaned_data
        helpers = [person for _entry, person in form.questions.list_people() if person]
        require(helpers, _("请填写志愿者姓名。"))
        recipient = resolve_person_field(form, "recipient", viewer) if cleaned["recipient"] else None

        place_path = recipient.place_path if recipient else get_community_path(helpers[0].place_path)
        past = PastHelp(
            service=cleaned["service"],
            helpers=helpers,
            began=datetime.combine(cleaned["day"], cleaned["began"], ZONE),
            ended=datetime.combine(cleaned["day"], cleaned["ended"], ZONE),
            place_path=place_path,
            recipient=recipient,
        )
        record_past_help(past=past, by=viewer, now=timezone.now(), key=cleaned["key"])
        return reverse("timebank:desk", query={"state": Help.State.GIVEN})

    return Action(
        _("补记时长"),
        save_past_help,
        partial(PastHelpForm, viewer=viewer),
        note=_("由同事确认并审核后，才记入爱心储蓄卡。"),
        success=_("已登记，待同事确认。"),
        button=_("保存"),
        icon="pencil-line",
    )
