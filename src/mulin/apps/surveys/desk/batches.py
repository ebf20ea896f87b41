"""批量录入答卷 and its way back, for everybody who collects a survey's answers."""

from __future__ import annotations

import uuid
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import Count, Min
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.surveys.actions import batches
from mulin.apps.surveys.actions.lifecycle import require_survey_state
from mulin.apps.surveys.answer_sheet import AnswerSheetForm
from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.voice.desk.attention import warn_of_new_danger
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, paper_sheet


class BatchChoiceForm(forms.Form):
    """The form that chooses a batch to take back."""

    stack = forms.TypedChoiceField(label=gettext_lazy("批次"), coerce=uuid.UUID, widget=forms.RadioSelect)

    def __init__(self, *args: Any, survey: Survey, viewer: Viewer) -> None:
        super().__init__(*args)
        stacks = survey_queries.list_withdrawable_answers(viewer, survey).values("stack", "by")
        choices = []
        for batch in stacks.annotate(count=Count("pk"), began=Min("at"), path=Min("place_path")).order_by("-began"):
            label = _("%(n)s 份，本人录入") if batch["by"] == viewer.ref else _("%(n)s 份，同事录入")
            began = f"{timezone.localtime(batch['began']):%Y-%m-%d %H:%M}"
            parts = (began, get_community_title(batch["path"]), label % {"n": batch["count"]})
            choices.append((batch["stack"], " · ".join(parts)))
        self.fields["stack"].choices = choices  # type: ignore[attr-defined]


def _report_saved_batch(request: Request, batch: batches.SavedBatch) -> None:
    messages.success(request, _("已录入 %(n)s 份答卷。") % {"n": len(batch.answers)})
    if batch.skipped_rows:
        rows = _("、").join(map(str, batch.skipped_rows))
        messages.warning(request, _("第 %(rows)s 行已经录过或问卷码已用过，未重复录入。") % {"rows": rows})

    for answer in batch.answers:
        if voice_number := survey_queries.get_answer_voice_number(answer):
            messages.info(request, _("留言已登记为诉求，编号 %(number)s。") % {"number": voice_number})
            warn_of_new_danger(request, voice_number)
        elif warning := survey_queries.describe_danger_in_answer(answer):
            messages.warning(request, warning)


def build_batch_actions(request: Request, survey: Survey) -> dict[str, Action]:
    """Return the actions that enter a batch of questionnaires and take one back."""
    by = request.viewer
    number = survey.thread.number
    require_open = partial(require_survey_state, survey, Survey.State.OPEN)

    def build_sheet(*args: Any) -> AnswerSheetForm:
        return AnswerSheetForm(*args, survey=survey, communities=survey_queries.list_fieldwork_communities(by, survey))

    def save_sheet(form: AnswerSheetForm) -> None:
        batch = batches.record_answer_batch(
            number=number,
            papers=form.answers,
            skips_repeats=form.skips_repeats,
            by=by,
            now=timezone.now(),
            key=form.cleaned_data["key"],
        )
        if batch:
            _report_saved_batch(request, batch)

    return {
        "sheet": Action(
            _("批量录入答卷"),
            save_sheet,
            build_sheet,
            guard=require_open,
            note=_("没有问卷码的答卷另行统计，不加权，不计算误差。结束回收前可以整批撤销。"),
            success="",
            icon="list-checks",
            frequent=True,
            intro="surveys/sheet_intro.html",
            fields=paper_sheet.FIELDS_TEMPLATE,
            buttons=paper_sheet.BUTTONS_TEMPLATE,
        ),
        "withdraw": Action(
            _("撤销一批答卷"),
            lambda form: batches.withdraw_answer_batch(number=number, stack=form.cleaned_data["stack"], by=by),
            lambda *args: BatchChoiceForm(*args, survey=survey, viewer=by),
            guard=require_open,
            offered=survey_queries.list_withdrawable_answers(by, survey).exists(),
            note=_("这批答卷将被删除，问卷码可重新使用。已登记为诉求的留言继续办理，重新录入时不必再要求答复。"),
            success=_("已撤销。"),
        ),
    }
