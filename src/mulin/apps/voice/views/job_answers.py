"""The answers on the page of a unit's link. Each calls the action that a unit with a login uses."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import assistance, danger_answers, finishing, matter_corrections, unit_actions
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.dispatch_links import build_link_viewer
from mulin.apps.voice.forms.job_sheet import AppointmentForm, CannotGoForm, DeclineForm, DoneForm, ProgressForm
from mulin.apps.voice.queries.job_sheet import Answer, JobSheet
from mulin.core.dates import to_deadline_day
from mulin.core.forms.fields import TokenForm
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.workbench import Action

LAST_ANSWER = "answer"
ACCEPTANCE = "acceptance"


@dataclass(frozen=True)
class WayBack:
    """What the page offers to take back: a result by its name, `LAST_ANSWER` or `ACCEPTANCE`."""

    step: str
    until: datetime | None = None  # None: until a speaker has judged


class JobAnswers:
    """The answers that the holder of one link can give."""

    def __init__(self, job: JobSheet, now: datetime) -> None:
        self.job = job
        self.now = now
        self.viewer = build_link_viewer(job.dispatch)
        self.kwargs: dict[str, Any] = {"number": job.dispatch.matter.thread.number, "by": self.viewer, "now": now}

    def build_actions(self) -> dict[str, Action]:
        """Return the answers that can be given now, by name."""
        builders: dict[Answer, Callable[[], Action]] = {
            Answer.DONE: self._build_done_action,
            Answer.TAKE: self._build_take_action,
            Answer.WHEN: self._build_appointment_action,
            Answer.PROGRESS: self._build_progress_action,
            Answer.DECLINE: self._build_decline_action,
            Answer.GO: self._build_go_action,
            Answer.CANNOT_GO: self._build_cannot_go_action,
        }
        return {answer: builders[answer]() for answer in self.job.list_answers()}

    def _build_done_action(self) -> Action:
        def finish(form: DoneForm) -> None:
            data = form.cleaned_data
            report = {"text": data["text"], "photos": read_uploaded_photos(data), "key": data["key"]}
            if self.job.is_assisting:
                assistance.report_assistance(**self.kwargs, **report, unit=self.job.dispatch.unit)
            else:
                finishing.finish_matter(**self.kwargs, **report, without_photo=True)

        note = _("照片和这句话会公开，文字里的姓名、门牌和电话会略去。解决与否由居民确认。")
        return Action(_("已完成"), finish, DoneForm, note=note, button=_("告知社区"), success="", icon="check")

    def _build_take_action(self) -> Action:
        return Action(
            _("我们接手"),
            lambda _form: unit_actions.accept_or_refuse_handover(**self.kwargs, agreed=True, text=""),
            TokenForm,
            note=_("接手后由贵单位负责，期限不变。"),
            button=_("告知社区"),
            success=_("已告知社区。"),
            icon="check",
        )

    def _make_appointment(self, form: AppointmentForm) -> None:
        slot = form.read_slot()
        key = form.cleaned_data["key"]
        commitment = self.job.commitment
        if commitment is None:
            unit_actions.make_commitment(**self.kwargs, what=slot.wording, due=slot.day, key=key, is_appointment=True)
        elif slot.day != commitment.due:
            unit_actions.propose_commitment_date(
                **self.kwargs, commitment=UUID(commitment.id), due=slot.day, text=slot.wording, key=key
            )
        elif slot != self.job.find_appointment():  # a commitment knows only days
            unit_actions.report_matter_progress(**self.kwargs, text=slot.wording, key=key)

    def _build_appointment_action(self) -> Action:
        commitment = self.job.commitment
        deadline = self.job.state.due
        note = ""
        if commitment:
            note = _("晚于%(day)s，需要社区同意。") % {"day": format_short_date(commitment.due)}
        elif deadline:
            note = _("晚于%(day)s，需要社区同意。") % {"day": format_short_date(to_deadline_day(deadline))}

        return Action(
            _("改时间") if commitment else _("约时间"),
            self._make_appointment,
            partial(AppointmentForm, now=self.now),
            note=note,
            button=_("约在这个时间"),
            success=_("已告知社区。"),
        )

    def _build_progress_action(self) -> Action:
        def report_progress(form: ProgressForm) -> None:
            if self.job.is_assisting:
                assistance.report_assistance(
                    **self.kwargs, **form.cleaned_data, unit=self.job.dispatch.unit, done=False
                )
            else:
                unit_actions.report_matter_progress(**self.kwargs, **form.cleaned_data)

        return Action(
            _("反馈进展"),
            report_progress,
            ProgressForm,
            note=_("这句话会公开，姓名、门牌和电话只有社区能看到。"),
            button=_("告知社区"),
            success=_("已告知社区。"),
        )

    def _build_decline_action(self) -> Action:
        def decline(form: DeclineForm) -> None:
            if self.job.is_offered:
                unit_actions.accept_or_refuse_handover(**self.kwargs, agreed=False, text=form.read_reason())
            else:
                unit_actions.decline_matter(**self.kwargs, reason=form.read_reason())

        return Action(
            _("不归我们"),
            decline,
            DeclineForm,
            note=_("理由会公开，姓名、门牌和电话只有社区能看到。"),
            button=_("退回这件事"),
            success="",
        )

    def _build_go_action(self) -> Action:
        def go(form: TokenForm) -> None:
            danger_answers.report_going_at_once(job=self.job, by=self.viewer, now=self.now, **form.cleaned_data)

        return Action(_("我马上去"), go, TokenForm, success=_("已告知社区。请注意安全。"))

    def _build_cannot_go_action(self) -> Action:
        def give_up(form: CannotGoForm) -> None:
            danger_answers.report_unable_to_go(job=self.job, by=self.viewer, now=self.now, **form.cleaned_data)

        return Action(
            _("去不了"),
            give_up,
            CannotGoForm,
            note=_("社区会收到紧急提醒，另找人去。请同时打给社区。"),
            button=_("告知社区去不了"),
            success=_("已列入社区的紧急待办。"),
        )

    def find_way_back(self) -> WayBack | None:
        """Return the unit's last step if it can still be taken back."""
        if until := self.job.find_answer_undo_deadline(self.now):
            return WayBack(LAST_ANSWER, until)
        if result := self.job.find_result_to_take_back():
            return WayBack(result)
        if not self.job.list_answers():
            return None

        until = unit_actions.find_acceptance_undo_deadline(self.job.dispatch.matter, self.viewer, self.now)
        return WayBack(ACCEPTANCE, until) if until else None

    def take_back(self, way_back: WayBack, key: str) -> None:
        """Take the unit's last step back."""
        if way_back.step == LAST_ANSWER:
            matter_corrections.take_back_unit_answer(**self.kwargs, key=key)
        elif way_back.step == ACCEPTANCE:
            unit_actions.undo_matter_acceptance(**self.kwargs)
        else:
            reason = "单位通过派单链接撤回"
            matter_corrections.take_back_unit_result(**self.kwargs, report=way_back.step, reason=reason, key=key)
