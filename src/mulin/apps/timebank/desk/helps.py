"""The staff page of one help between neighbours: its history and its next step."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.apps.timebank import paper
from mulin.apps.timebank.actions import claims, corrections, helping, objections
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.desk.help_list import approve_and_report, format_helper_and_recipient
from mulin.apps.timebank.desk.labels import HELP_STATES, build_help_state_cell, build_timebank_link, with_staff_labels
from mulin.apps.timebank.forms.helps import (
    CounterObjectionForm,
    HelpPeopleForm,
    HelpSlipForm,
    HelpTimesForm,
    LateHelpSlipForm,
    ObjectionAnswerForm,
    RejectHelpForm,
)
from mulin.apps.timebank.models import Help
from mulin.apps.timebank.queries import helps
from mulin.apps.timebank.rules.laws import compute_deadline_to_record_help
from mulin.apps.timebank.rules.participants import is_viewer_among_participants
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.access.participants import resolve_participant_field
from mulin.core.access.second_person import describe_second_person
from mulin.core.dates import drop_unknown_time, to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.places.queries import get_community_title
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_action, serve_record
from mulin.core.workbench.day_pages import CORRECT_DAY

State = Help.State
# The key of the action that comes next in each state; the keys are posted as `do`.
NEXT_STEPS: dict[str, str] = {
    State.PLANNED: "given",
    State.GIVEN: "confirm",
    State.CONFIRMED: "approve",
    State.HELD: "right",
}
STEPS = (gettext_lazy("安排服务"), gettext_lazy("登记时长"), gettext_lazy("对方确认"), gettext_lazy("审核入账"))
STEPS_DONE: dict[str, int] = {
    State.ASKED: 0,
    State.OFFERED: 0,
    State.PLANNED: 1,
    State.GIVEN: 2,
    State.CONFIRMED: 3,
    State.HELD: 3,
    State.CREDITED: 4,
}
_EARLIER_SESSIONS_SHOWN = 5


def _date_step(step: TimelineItem, day: date | None, typed_at: datetime | None) -> TimelineItem:
    """Put a step on its day; earlier versions kept none."""
    if day is None or typed_at is None:
        return step
    at = drop_unknown_time(to_act_moment(day, typed_at))
    return replace(step, at=at, title=mark_late_entry(step.title, day, typed_at))


def _list_objection_steps(help_session: Help, answerer: str) -> Iterator[TimelineItem]:
    if help_session.objection:
        objection = TimelineItem(
            help_session.objected_at,
            _("点名册已更正") if help_session.is_denied_by_attendance else _("服务对象提出异议"),
            text=help_session.get_objection_display(),
            quote=help_session.objection_words,
            icon="triangle-alert",
            tone="warm",
        )
        yield _date_step(objection, help_session.objected_on, help_session.objection_recorded_at)

    if help_session.answer:
        answer = TimelineItem(None, pgettext("history", "处理异议"), answerer, help_session.answer, icon="scale")
        yield _date_step(answer, help_session.answered_on, help_session.answer_recorded_at)


def _list_help_timeline(help_session: Help) -> list[TimelineItem]:
    """Return a help record's history, latest first."""
    # A reference is the uuid of a login or of a person, so `names` is keyed by both kinds.
    refs = (
        help_session.arranger,
        help_session.recorder,
        help_session.confirmer,
        help_session.approver,
        help_session.answered_by,
    )
    names_by_login = actor_names.get_public_actor_names(f"login:{ref}" for ref in refs)
    names = {ref.removeprefix("login:"): name for ref, name in names_by_login.items()}
    names |= {str(person.uuid): person.name for person in (help_session.helper, help_session.served) if person}

    items = []
    if help_session.was_asked_for:
        title = _("登记需求") if help_session.requested else _("志愿报名")
        title = mark_late_entry(title, help_session.asked_at, help_session.ask_recorded_at)
        items.append(TimelineItem(drop_unknown_time(help_session.asked_at), title, icon="inbox"))

    if help_session.planned_at and not help_session.unbooked:
        items.append(
            TimelineItem(
                help_session.planned_at,
                pgettext("history", "安排服务"),
                names.get(help_session.arranger, ""),
                icon="calendar-days",
            )
        )

    if help_session.ended:
        items.append(
            TimelineItem(
                help_session.known_end or help_session.known_start,
                mark_late_entry(_("服务结束"), help_session.ended, help_session.recorded_at),
                names.get(help_session.recorder, ""),
                help_session.late_why,
                icon="hand-heart",
            )
        )

    if help_session.confirmer:  # the moment of confirmation is not kept
        items.append(TimelineItem(None, _("对方确认"), names.get(help_session.confirmer, "")))

    # Help that is reopened keeps the time of the approval that was reversed.
    is_undecided = help_session.state in {State.GIVEN, State.CONFIRMED}
    if help_session.decided_at and not is_undecided:
        state_label, _style = HELP_STATES[help_session.state]
        approver = names.get(help_session.approver, "")
        # An ASCII reason is the ledger's review code, not a text for readers.
        reason = "" if help_session.why.isascii() else help_session.why
        items.append(TimelineItem(help_session.decided_at, state_label, approver, reason, icon="list-checks"))

    items += _list_objection_steps(help_session, answerer=names.get(help_session.answered_by, ""))

    return items[::-1]


def _is_barred_from_next_step(help_session: Help, viewer: Viewer) -> bool:
    """Return whether a colleague must take a help record's next step, as the viewer had part in an earlier one."""
    if help_session.objected_at:
        return not corrections.may_answer_objection(help_session, viewer)

    if help_session.state == State.GIVEN:
        parties = {help_session.helper, help_session.served}
        return is_viewer_among_participants(viewer, parties | {help_session.recorder})

    if help_session.state in {State.CONFIRMED, State.HELD}:
        return claims.is_barred_from_approving(help_session, viewer)

    return False


def _is_past_recording_deadline(help_session: Help, now: datetime) -> bool:
    if not help_session.planned_from:
        return False
    deadline = compute_deadline_to_record_help(to_local_date(help_session.planned_from))
    return to_local_date(now) > deadline


def _build_help_workflow_actions(request: Request, help_session: Help, now: datetime) -> dict[str, Action]:
    """Return the actions that take a help record from its planning to the crediting of its hours.

    `offered` decides only whether an action is shown. A submitted form is handled even if its action is no longer
    offered, as after a double click, so the handlers below also allow for a step that has already been taken.
    """
    action_kwargs: dict[str, Any] = {"row": help_session, "by": request.viewer, "now": now}
    state = help_session.state
    require_approvable = partial(claims.require_help_approvable, help_session, request.viewer)
    require_reviewer = partial(claims.require_hold_reviewable, help_session, request.viewer)
    slip_form_class = LateHelpSlipForm if _is_past_recording_deadline(help_session, now) else HelpSlipForm
    credit_note = _("时长将记入志愿者的储蓄卡。入账后如发现有误，须办理更正。")

    def record_help_times(form: HelpSlipForm) -> None:
        began, ended = form.get_start_and_end()
        cleaned = form.cleaned_data
        helping.record_help_given(
            began=began, ended=ended, signed=cleaned["signed"], late_reason=cleaned.get("late_why", ""), **action_kwargs
        )
        # `help_session` still has the state from before this request.
        message = _("已保存。") if help_session.state == State.PLANNED else _("该服务单已登记过，未重复记录。")
        messages.success(request, message)

    def confirm_and_credit() -> None:
        helping.confirm_help(**action_kwargs)
        approve_and_report(request, [help_session])

    def approve_and_flash_result(*, issue_new_hours: bool) -> None:
        if help_session.state in {State.CREDITED, State.HELD}:
            messages.success(request, _("该记录已审核过，未重复入账。"))
            return

        approved_session = claims.approve_help(issue_new_hours=issue_new_hours, **action_kwargs)
        if approved_session.state == State.HELD:
            messages.success(request, _("已审核，须由其他同事复核。"))
        else:
            messages.success(request, _("审核通过，时长已入账。"))

    return {
        "given": Action(
            _("登记时长"),
            record_help_times,
            with_staff_labels(partial(slip_form_class.for_help, help_session)),
            guard=partial(helping.require_help_planned, help_session),
            offered=not help_session.objected_at,
            success="",
            icon="clock",
            note=_("服务单有签名时，登记后直接进入审核。没有签名时，须先由其他同事向服务对象确认。"),
        ),
        "confirm": Action(
            _("确认服务属实"),
            lambda _form: confirm_and_credit(),
            guard=partial(helping.require_help_confirmable, help_session, request.viewer),
            offered=not is_viewer_among_participants(request.viewer, {help_session.served}),
            icon="check",
            note=_("请先向服务对象核实。确认后时长随即入账。"),
            success="",
        ),
        "approve": Action(
            _("审核通过"),
            lambda _form: approve_and_flash_result(issue_new_hours=False),
            guard=require_approvable,
            note=credit_note,
            success="",
            icon="check",
        ),
        # With `from_card`, the helper's hours are paid from the recipient's own card. This action approves the help
        # with newly issued hours instead, for example because the recipient has too few.
        "new": Action(
            _("审核通过，不扣服务对象时长"),
            lambda _form: approve_and_flash_result(issue_new_hours=True),
            guard=require_approvable,
            offered=help_session.from_card and help_session.served is not None,
            note=credit_note,
            success="",
            icon="check",
        ),
        "right": Action(
            _("复核通过"),
            lambda _form: claims.review_help_on_hold(accept=True, **action_kwargs),
            guard=require_reviewer,
            note=credit_note,
            icon="check",
        ),
        "wrong": Action(
            _("复核不通过"),
            lambda _form: claims.review_help_on_hold(accept=False, **action_kwargs),
            guard=require_reviewer,
            icon="circle-x",
            note=_("本次服务不计时长，并通知志愿者。"),
        ),
        "refuse": Action(
            _("审核不通过"),
            lambda form: claims.reject_help(reason=form.cleaned_data["why"], **action_kwargs),
            with_staff_labels(RejectHelpForm),
            guard=partial(claims.require_help_rejectable, help_session, request.viewer),
            icon="circle-x",
            note=_("本次服务不计时长，并通知志愿者。"),
        ),
        "another": Action(
            _("更换志愿者"),
            lambda _form: helping.cancel_help(helper_only=True, **action_kwargs),
            guard=partial(helping.require_help_cancellable, help_session),
            offered=state == State.PLANNED and help_session.served is not None,
            icon="users-round",
            note=_("将通知双方，该需求恢复为待安排。"),
        ),
        "drop": Action(
            _("取消服务"),
            lambda _form: helping.cancel_help(**action_kwargs),
            guard=partial(helping.require_help_cancellable, help_session),
            icon="x",
            note=_("将通知当事人。取消后不能恢复。"),
        ),
    }


def _build_help_correction_actions(viewer: Viewer, help_session: Help, now: datetime) -> dict[str, Action]:
    action_kwargs: dict[str, Any] = {"row": help_session, "by": viewer, "now": now}
    require_correctable = partial(corrections.require_help_correctable, help_session, viewer)
    group = _("异议与更正")
    names = {
        "helper": help_session.helper.name if help_session.helper else "",
        "served": help_session.served.name if help_session.served else "",
    }

    def save_corrected_help_times(form: HelpTimesForm) -> None:
        began, ended = form.get_start_and_end()
        corrections.correct_help_times(began=began, ended=ended, **action_kwargs)

    @transaction.atomic
    def correct_helper_and_recipient(form: HelpPeopleForm) -> None:
        day = to_local_date(help_session.began) if help_session.began else None
        recipient = resolve_person_field(form, "served", viewer, on=day) if form.cleaned_data["served"] else None
        helper = resolve_participant_field(form, "helper", viewer, place_path=help_session.place_path, on=day)
        corrections.correct_help_people(helper=helper, recipient=recipient, **action_kwargs)

    return {
        "answer": Action(
            _("处理异议"),
            lambda form: objections.answer_help_objection(
                counts=form.cleaned_data["counts"] == "yes",
                why=form.cleaned_data["answer"],
                on=form.cleaned_data["on"],
                **action_kwargs,
            ),
            with_staff_labels(ObjectionAnswerForm),
            guard=partial(objections.require_objection_answerable, help_session, viewer),
            icon="scale",
            group=group,
            note=_("请先向双方核实。处理结论和核查情况将通知双方。"),
        ),
        "object": Action(
            _("登记异议"),
            lambda form: objections.object_to_help(**form.cleaned_data, **action_kwargs),
            with_staff_labels(CounterObjectionForm),
            guard=partial(objections.require_help_disputable, help_session, now),
            icon="triangle-alert",
            group=group,
            note=_("请按服务对象的原话登记。异议处理完毕前，该记录暂停办理。"),
        ),
        "correct": Action(
            _("更正时间"),
            save_corrected_help_times,
            with_staff_labels(partial(HelpTimesForm.for_help, help_session)),
            guard=require_correctable,
            icon="pencil-line",
            group=group,
            note=_("已入账的时长将全额冲回，更正后重新确认、审核。"),
            edits=True,
        ),
        "people": Action(
            _("更正人员"),
            correct_helper_and_recipient,
            with_staff_labels(partial(HelpPeopleForm, initial=names)),
            guard=require_correctable,
            icon="user-round",
            group=group,
            note=_("已入账的时长将全额冲回，更正后重新确认、审核。公开台账将记录本次更正，不显示姓名。"),
            edits=True,
        ),
    }


def _build_help_record_page_context(help_session: Help, viewer: Viewer) -> dict[str, Any]:
    steps_done = STEPS_DONE.get(help_session.state)
    steps = []
    if steps_done is not None:
        for index, name in enumerate(STEPS):
            if index < steps_done:
                progress = "done"
            elif index == steps_done:
                progress = "now"
            else:
                progress = "next"
            steps.append((name, "", progress))

    earlier_sessions: Iterable[Help] = ()
    if help_session.state in {State.CONFIRMED, State.HELD}:
        earlier_sessions = helps.select_help_between_same_people(help_session)[:_EARLIER_SESSIONS_SHOWN]

    return {
        "row": help_session,
        "sides": format_helper_and_recipient(help_session),
        "state": build_help_state_cell(help_session),
        "steps": steps,
        "where": get_community_title(help_session.place_path),
        "worth": claims.compute_earned_minutes(help_session) if help_session.state == State.CONFIRMED else None,
        "had_part": _is_barred_from_next_step(help_session, viewer),
        "second_person": partial(
            describe_second_person,
            MANAGE_HOURS_PERMISSION,
            help_session.place_path,
            partial(_is_barred_from_next_step, help_session),
        ),
        "before": earlier_sessions,
        "history": partial(_list_help_timeline, help_session),
    }


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def show_help_record(request: Request, uuid: UUID) -> HttpResponse:
    """Show staff one session of help; its paper slip's QR code leads here, and `?do=next` opens the next step."""
    viewer = request.viewer
    now = timezone.now()
    help_session = gate.get_visible_or_404(Help.objects.select_related("helper", "served"), viewer, "desk", uuid=uuid)
    record = Record(
        title=help_session.get_service_display(),
        url=request.path,
        parent=build_timebank_link(),
        template="timebank/help.html",
        may_hand_over=_is_barred_from_next_step(help_session, viewer),
        facts="timebank/help_facts.html",
        dated=help_session,
        context=partial(_build_help_record_page_context, help_session, viewer),
    )

    actions = _build_help_workflow_actions(request, help_session, now)
    actions |= _build_help_correction_actions(viewer, help_session, now)
    action_key = "answer" if help_session.objected_at else NEXT_STEPS.get(help_session.state, "")
    if request.method != "POST" and request.GET.get("do") == "next":
        if action_key and actions[action_key].is_offered:
            return serve_action(request, record, actions[action_key], action_key)
        return redirect(record.url)

    plan_url = f"{reverse('timebank:plan')}?for={uuid}"
    links = []
    if help_session.state == State.PLANNED and not help_session.objected_at:
        links += [
            Link(_("打印服务单"), reverse("timebank:slip_pdf", args=[uuid]), "printer"),
            Link(_("改期"), plan_url, "calendar-days"),
        ]

    # A record's action "correct" usually leads on to its dates, but here it corrects the hours worked.
    if help_session.was_asked_for or help_session.objection:
        links.append(Link(_("更正日期"), f"{record.url}?do={CORRECT_DAY}", "calendar-days"))

    next_step: str | Link = action_key
    if help_session.state in helping.UNMATCHED_STATES:
        next_step = Link(_("安排服务"), plan_url, "calendar-days")
    return serve_record(request, record, actions, next_step=next_step, links=links)


@declare_page_access(verb=MANAGE_HOURS_PERMISSION)
def download_help_time_slip(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF time slip that a helper takes along; its QR code names the session, so it counts once."""
    viewer = request.viewer
    help_session = gate.get_visible_or_404(Help.objects.select_related("helper", "served"), viewer, "desk", uuid=uuid)
    return paper.render_help_time_slip(request, help_session)
