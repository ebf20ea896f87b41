"""The actions offered on a matter's page to staff and to units.

A form's `key` field is its one-time token, by which an action recognises a repeated submission.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from functools import cached_property, partial
from typing import Any

from django.contrib import messages
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import deadlines, finishing, matters, referrals, reminders, unit_actions
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.actions.withheld_texts import is_writing_as_unit
from mulin.apps.voice.desk import matter_forms, relayed_answers
from mulin.apps.voice.desk.act_days import add_act_day_field
from mulin.apps.voice.desk.matter_editing import build_editing_actions
from mulin.apps.voice.desk.relayed_answers import read_who_answered_and_when
from mulin.apps.voice.desk.saved_phrases import with_saved_replies
from mulin.apps.voice.desk.steering import build_steering_actions
from mulin.apps.voice.forms import build_single_textarea_form, matter_handling
from mulin.apps.voice.forms.intake import build_public_textarea_form
from mulin.apps.voice.forms.reminders import EndSupervisionForm, SuperviseForm
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.matters import find_matter_by_number, has_only_resolved_commitments
from mulin.apps.voice.queries.next_steps import OWN_PARTIES, is_viewer_of_party
from mulin.apps.voice.rules import guards
from mulin.apps.voice.rules.matter import LIVE, MatterState, Phase, compute_matter_state_from_entries
from mulin.core import gate
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.places.queries import is_community_alone
from mulin.core.records.writing import load_thread_entries
from mulin.core.web.pages import Request
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action

ACTIONS_WITH_SAVED_REPLIES = ("reply", "report", "decline", "explain")  # saved replies are offered for these
# These set a date that a hotline's deadline overrules.
DATE_SETTING_ACTIONS = ("promise", "plan", "propose", "agree", "pause")
ACTIONS_WITH_RESULTS = (*ACTIONS_WITH_SAVED_REPLIES, "deliver", "promise")  # a unit may well name a resident in these
# These record something that happened, perhaps on an earlier day. The others take effect by being typed.
DATED_ACTIONS = frozenset(
    {
        *("urge", "watch", "look", "unwatch", "reply", "ask", "refer", "agree", "pause", "resume", "accept"),
        *("promise", "deliver", "report", "propose", "plan", "handover", "decline", "explain", "take"),
        *("call", "category", "merge", "unmerge", "split", "unlink", "insist", "arrange"),
    }
)
FREQUENT = ("urge", "deliver", "reply", "ask", "report", "propose", "handover", "decline")  # shown outside the menu too
Actions = dict[str, Action]


class MatterActions:
    """The actions on one matter for one viewer, grouped by the permission that they need."""

    def __init__(self, request: Request, matter: Matter, now: datetime) -> None:
        self.request = request
        self.matter = matter
        self.viewer = request.viewer
        # The keyword arguments that every action on a matter takes.
        self.kwargs: dict[str, Any] = {"number": matter.thread.number, "by": request.viewer, "now": now}
        # The holder is the responsible unit.
        is_holders_staff = is_viewer_of_party(self.viewer, OWN_PARTIES.get(matter.holder.kind), matter.place_path)
        self.is_holder = is_holders_staff or str(matter.holder.uuid) in self.viewer.groups
        # A worker outside that unit records its answers for it, under a menu heading that says so.
        self.is_worker = self.viewer.can("matter.open", matter.place_path)
        self.for_unit = not self.is_holder and self.is_worker
        self.unit_group = _("代单位录入") if self.for_unit else _("办理")

    def build_permitted_actions(self) -> Actions:
        """Return the actions that the viewer is permitted, in menu order."""
        # Each group of actions needs one permission. Those named "matter.…" come from the viewer's roles. The others
        # depend on the viewer's part in this matter; the responsible unit and workers acting for it have them all.
        groups: tuple[tuple[str, Callable[[], Actions]], ...] = (
            ("matter.open", partial(build_steering_actions, self.matter, self.viewer, self.kwargs["now"])),
            (reminders.STEER_PERMISSION, self._build_supervision_actions),  # "matter.steer"
            # Any unit that has ever made a commitment on the matter, or answered it, may also reply.
            ("reply", self._build_reply_actions),
            ("matter.open", self._build_matter_dispatch_actions),
            # No other unit may answer for the matter.
            ("answer", self._build_acceptance_actions),
            # A unit with an open commitment may also finish. So may one that worked on the matter before it was
            # reopened, while no unit is assigned.
            ("finish", self._build_finishing_actions),
            # A unit with an open commitment also owes work.
            ("owe", self._build_delivery_actions),
            ("answer", self._build_defer_or_decline_actions),
            ("matter.open", partial(build_editing_actions, self.request, self.matter, self.kwargs)),
        )

        actions: Actions = {}
        for permission, build_group in groups:
            if gate.has_permission(self.viewer, permission, self.matter):
                actions |= build_group()

        # "take" is the permission to accept or refuse a handover to another unit, and nobody has it unless one is
        # pending. Whoever may "answer" still gets the action, with `offered=False`, so that a form sent too late is
        # refused with a message.
        may_answer_matter = gate.has_permission(self.viewer, "answer", self.matter)
        if may_answer_matter or gate.has_permission(self.viewer, "take", self.matter):
            actions["take"] = self._build_handover_answer_action()
        return {name: self._add_message_and_redirect(name, action) for name, action in actions.items()}

    def _add_message_and_redirect(self, name: str, action: Action) -> Action:
        """Add the success message, the relayed-answer fields, and a redirect for a unit that lost the matter."""

        def run_and_redirect(form: Any) -> str:
            action.run(form)
            matter = find_matter_by_number(self.kwargs["number"])
            may_still_open_page = matter and gate.has_permission(self.viewer, "work", matter)
            if may_still_open_page:
                return ""  # no URL of its own: back to the matter's page
            return reverse("voice:unit")

        def build_form(*data: Any) -> Any:
            # A worker who records a unit's answer for it is also asked who in the unit gave it, and when.
            form = relayed_answers.add_who_answered_fields(action.form(*data), name, self.matter, self.viewer)
            asks_day = self.is_worker and name in DATED_ACTIONS and "told_at" not in form.fields
            return add_act_day_field(form) if asks_day else form

        hotline_due = self.matter.ticket_due_at
        note = action.note
        if hotline_due and name in DATE_SETTING_ACTIONS:
            hotline_note = _("热线时限为 %(day)s，延期和挂起均不影响该时限。") % {"day": format_deadline(hotline_due)}
            note = f"{hotline_note} {note}"

        if name in ACTIONS_WITH_RESULTS and is_writing_as_unit(self.viewer, self.matter):
            privacy_note = _("居民的姓名、门牌和电话不会公开，只有社区能看到。")
            note = f"{note} {privacy_note}"

        # `success` is a general message by default, and "" for an action that adds its own.
        success = _("已保存：%(what)s") % {"what": action.label} if action.success else ""

        wrapped = replace(
            action,
            note=note,
            frequent=name in FREQUENT,
            run=run_and_redirect,
            form=build_form,
            success=success,
        )
        return with_saved_replies(self.request, wrapped) if name in ACTIONS_WITH_SAVED_REPLIES else wrapped

    def _read_arguments(self, form: Any) -> dict[str, Any]:
        """Return the keywords that every action takes, with the day of the step if the form asked for it."""
        return self.kwargs | {"on": form.cleaned_data["on"]} if "on" in form.fields else self.kwargs

    def _run_with_all_fields(self, action: Callable[..., object]) -> Callable[[Any], object]:
        """Return a callback that calls an action with all of a form's fields as keywords."""
        return lambda form: action(**self.kwargs, **form.cleaned_data)

    def _run_with_named_fields(
        self, action: Callable[..., object], *names: str, relayed: bool = False
    ) -> Callable[[Any], object]:
        """Return a callback that calls an action with the named fields; `relayed` adds who in the unit answered."""

        def call_with_fields(form: Any) -> object:
            data = form.cleaned_data
            relayed_kwargs = {"relayed": read_who_answered_and_when(data)} if relayed else {}
            return action(**self._read_arguments(form), **{name: data[name] for name in names}, **relayed_kwargs)

        return call_with_fields

    def _build_guard(self, verb: str) -> Callable[[], None]:
        """Return the check that the rules make before they accept an entry of this type."""
        return partial(guards.require_step_possible, self.matter, verb)

    @cached_property
    def _state(self) -> MatterState:
        """The matter's folded state, for the guards that ask what its row does not say."""
        state = compute_matter_state_from_entries(load_thread_entries(self.matter.thread))
        assert state is not None  # noqa: S101  a row is created only with an `opened` entry
        return state

    def _require_extension_reviewable(self) -> None:
        guards.require_matter_not_merged(self._state)
        guards.require_extension_requested(self._state)
        matters.require_extension_reviewer(self._state, self.viewer)

    def _require_plannable(self) -> None:
        guards.require_step_possible(self.matter, "milestone")
        # If a meeting's resolution imposed all the open commitments, the unit may record milestones towards them.
        if not has_only_resolved_commitments(self.matter):
            guards.require_no_open_commitment(self._state)

    def _require_declinable(self) -> None:
        unit_actions.require_unit_to_return_to(self.matter)
        guards.require_matter_declinable(self._state)

    def _build_supervision_actions(self) -> Actions:
        is_watched = bool(getattr(self.matter, "watched", False))  # annotated by `find_matter_by_number`
        follow_up = partial(Action, group=_("跟进"))
        supervise = self._run_with_all_fields(reminders.supervise_matter)
        supervision_action = partial(follow_up, guard=self._build_guard("watched"), icon="eye")
        note = _("督办要求将公开。到检查日期，该事项会列入待办。")
        return {
            "watch": supervision_action(_("督办"), supervise, SuperviseForm, offered=not is_watched, note=note),
            "look": supervision_action(_("继续督办"), supervise, SuperviseForm, offered=is_watched, note=note),
            "unwatch": follow_up(
                _("结束督办"),
                self._run_with_all_fields(reminders.end_matter_supervision),
                EndSupervisionForm,
                guard=partial(guards.require_matter_supervised, is_watched=is_watched),
                icon="eye-off",
            ),
        }

    def _build_reply_actions(self) -> Actions:
        reply = Action(
            _("答复反映人"),
            self._run_with_named_fields(unit_actions.reply_to_evaluation, "text", "key"),
            build_public_textarea_form(_("答复内容（公开）")),
            offered=self.matter.phase != Phase.MERGED,
            note=_("答复将公开，反映人可凭回执查看，发布后不能撤回。"),
            icon="message-circle-heart",
            group=_("跟进"),
        )
        return {"reply": reply}

    def _build_matter_dispatch_actions(self) -> Actions:
        matter = self.matter
        follow_up = partial(Action, group=_("跟进"))

        def review_extension(form: Any) -> None:
            fields = {**form.cleaned_data, "agreed": form.cleaned_data["agreed"] == "yes"}
            matters.decide_extension_request(**self.kwargs, **fields)

        return {
            "refer": follow_up(
                _("转外部门"),
                self._run_with_named_fields(referrals.refer_matter_outside, "where", "due", "key"),
                partial(matter_forms.build_outside_referral_form, matter),
                guard=partial(referrals.require_matter_referable, matter),
                offered=is_community_alone(),
                note=_("系统不会通知外部门，请先自行联系。事项仍由社区跟进，有结果后再办结。"),
                icon="log-out",
            ),
            "agree": follow_up(
                _("审核延期"),
                review_extension,
                partial(matter_forms.build_extension_review_form, matter),
                guard=self._require_extension_reviewable,
                note=_("审核意见将公开，反映人将收到通知。已有的逾期记录保留。"),
                intro="voice/extension_request.html",
                fields="voice/extension_fields.html",
                buttons="voice/extension_buttons.html",
                icon="hourglass",
            ),
            "pause": follow_up(
                _("挂起（暂停计时）"),
                self._run_with_all_fields(deadlines.pause_matter_clock),
                matter_handling.PauseForm,
                guard=partial(deadlines.require_matter_pausable, matter, self.viewer),
                note=_("理由和日期将公开，到期自动恢复计时。"),
                button=_("挂起"),
                icon="pause",
            ),
            "resume": follow_up(
                _("恢复计时"),
                self._run_with_all_fields(deadlines.resume_matter_clock),
                guard=self._build_guard("resumed"),
                note=_("办理时限按实际挂起天数顺延。"),
                icon="clock",
            ),
        }

    def _undo_acceptance(self, _form: Any) -> None:
        with refusal_as_message(self.request):
            notified = unit_actions.undo_matter_acceptance(**self.kwargs)
            message = _("已撤回，将向已通知的反映人发送更正。") if notified else _("已撤回，此前未通知反映人。")
            messages.success(self.request, message)

    def _build_acceptance_actions(self) -> Actions:
        matter = self.matter
        unit_action = partial(Action, group=self.unit_group)

        def save_commitment(form: Any) -> None:
            data = form.cleaned_data
            unit_actions.make_commitment(
                **self._read_arguments(form),
                what=data["text"],
                due=data["due"],
                key=data["key"],
                relayed=read_who_answered_and_when(data),
            )

        return {
            "accept": unit_action(
                _("签收"),
                self._run_with_named_fields(unit_actions.accept_matter, relayed=True),
                offered=matter.phase == Phase.ASKED and matter.holder.kind not in OWN_PARTIES,
                note=_("签收后，承办单位名称将公开，反映人会收到通知，办理时限不变。10 分钟内可撤回签收。"),
                icon="check",
            ),
            # Never in the menu: the page shows its own button while the acceptance can be undone.
            "back": Action(_("撤回签收"), self._undo_acceptance, offered=False, success=""),
            "promise": unit_action(
                _("追加承诺") if matter.phase == Phase.PROMISED else _("承诺时限"),
                save_commitment,
                partial(matter_forms.build_commitment_form, matter),
                guard=self._build_guard("promised"),
                note=_("承诺内容和日期将公开，反映人将收到通知。"),
                icon="calendar-days",
            ),
            "call": Action(
                _("请社区联系反映人"),
                self._run_with_named_fields(unit_actions.request_call_to_reporting_resident, "text", "key"),
                build_single_textarea_form(_("需了解的问题（不公开）"), _("窗口社工可见。")),
                offered=matter.phase in LIVE,
                note=_("承办单位看不到反映人的身份。社区会代为联系，并反馈结果。"),
                icon="phone",
                group=self.unit_group if self.for_unit else _("跟进"),
            ),
        }

    def _build_finishing_actions(self) -> Actions:
        def finish_matter(form: Any) -> None:
            data = form.cleaned_data
            finishing.finish_matter(
                **self._read_arguments(form),
                commitments=data["commitment"],
                text=data["text"],
                photos=read_uploaded_photos(data),
                without_photo=data["without_photo"],
                key=data["key"],
                relayed=read_who_answered_and_when(data),
            )

        finish = Action(
            _("办结"),
            finish_matter,
            partial(matter_forms.build_commitment_delivery_form, self.matter, self.viewer),
            guard=partial(guards.require_matter_unfinished, self.matter),
            note=_("照片和结果将公开，是否解决由居民确认。"),
            icon="circle-check",
            group=self.unit_group,
        )
        return {"deliver": finish}

    def _build_delivery_actions(self) -> Actions:
        matter = self.matter
        unit_action = partial(Action, group=self.unit_group)

        def read_text_and_photos(form: Any) -> dict[str, Any]:
            data = form.cleaned_data
            return {
                "text": data["text"],
                "photos": read_uploaded_photos(data),
                "key": data["key"],
                **self._read_arguments(form),
            }

        return {
            "report": unit_action(
                _("反馈进展"),
                lambda form: unit_actions.report_matter_progress(**read_text_and_photos(form)),
                matter_handling.ProgressForm,
                guard=self._build_guard("progress"),
                note=_("文字和照片将公开，照片中的定位和相机信息会自动清除。"),
                icon="pencil-line",
            ),
            "propose": unit_action(
                _("申请延期"),
                self._run_with_all_fields(unit_actions.propose_commitment_date),
                partial(matter_forms.build_deadline_extension_form, matter),
                guard=self._build_guard("date_proposed"),
                note=_("原日期和新日期均公开。社区同意前，超过原日期仍算逾期。"),
                icon="hourglass",
            ),
        }

    def _build_defer_or_decline_actions(self) -> Actions:
        matter = self.matter
        unit_action = partial(Action, group=self.unit_group)
        return {
            "plan": unit_action(
                _("列入计划"),
                self._run_with_named_fields(
                    unit_actions.set_next_milestone, "text", "due", "later", "key", relayed=True
                ),
                partial(matter_forms.build_next_milestone_form, matter),
                guard=self._require_plannable,
                note=_("短期内无法办结时，请填写下一步安排和日期。填写的内容将公开，事项仍需继续办理。"),
                icon="clipboard-list",
            ),
            "handover": unit_action(
                _("申请改派"),
                self._run_with_all_fields(unit_actions.propose_matter_handover),
                partial(matter_forms.build_handover_form, matter),
                guard=self._build_guard("handover_proposed"),
                offered=not self.is_worker,  # a worker needs nobody's consent to reassign
                note=_("对方签收前仍由原单位负责，办理时限不变。"),
                icon="send",
            ),
            "decline": unit_action(
                _("退单"),
                lambda form: unit_actions.decline_matter(
                    **self._read_arguments(form),
                    reason=form.cleaned_data["text"],
                    relayed=read_who_answered_and_when(form.cleaned_data),
                ),
                build_public_textarea_form(_("退单理由（公开）")),
                guard=self._require_declinable,
                note=_("退单后，事项将退回等待改派，办理时限不变。"),
                icon="undo-2",
            ),
            "explain": unit_action(
                _("无法办理"),
                self._run_with_named_fields(unit_actions.explain_why_matter_unsolvable, "text", "ground"),
                matter_handling.ExplainForm,
                guard=self._build_guard("explained"),
                note=_("原因和依据将公开，社区随后回访反映人。如反映人不接受，事项将提级重办。"),
                button=_("提交说明"),
                icon="circle-x",
            ),
        }

    def _build_handover_answer_action(self) -> Action:
        def save_handover_answer(form: Any) -> None:
            data = form.cleaned_data
            unit_actions.accept_or_refuse_handover(
                **self._read_arguments(form), agreed=data["agreed"] == "yes", text=data["text"]
            )

        return Action(
            _("答复改派"),
            save_handover_answer,
            matter_handling.AnswerHandoverForm,
            guard=partial(unit_actions.require_not_own_handover, self.matter, self.viewer),
            offered=gate.has_permission(self.viewer, "take", self.matter),
            note=_("签收后由该单位负责，反映人将收到通知，办理时限不变。10 分钟内可撤回。"),
            icon="check",
            group=self.unit_group,
        )
