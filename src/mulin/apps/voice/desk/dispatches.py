"""A matter's dispatches on its staff page: whether each unit has it and its news, and what the worker does if not."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from functools import cached_property, partial
from typing import Any

from django import forms
from django.contrib import messages
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import dispatches
from mulin.apps.voice.actions.dispatch_proofs import record_dispatch_opened, record_news_seen
from mulin.apps.voice.actions.dispatch_queueing import PAUSE_BETWEEN_WORDS, TIME_TO_CONFIRM
from mulin.apps.voice.actions.unit_contacts import may_set_unit_contact
from mulin.apps.voice.desk.unit_contacts import MobileField
from mulin.apps.voice.dispatch_links import build_dispatch_url
from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.queries.dispatch_messages import compose_dispatch_text
from mulin.apps.voice.queries.dispatches import (
    UnitReach,
    has_sms_gateway,
    is_matter_urgent,
    is_viewer_of_unit,
    load_unit_reaches,
)
from mulin.apps.voice.queries.job_sheet import load_job_sheet
from mulin.apps.voice.queries.matters import list_linked_voices
from mulin.apps.voice.queries.next_steps import OWN_PARTIES
from mulin.apps.voice.queries.speaker_input import load_locations_and_supplements
from mulin.apps.voice.queries.unit_changes import UnitChanges
from mulin.apps.voice.queries.unit_wording import describe_news
from mulin.apps.voice.rules.state import LIVE, Phase
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import TokenForm
from mulin.core.i18n.date_formats import format_act_moment
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import Channel
from mulin.core.records import undo_window
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

COPY = "copy"
RESEND = "resend"


class Status(StrEnum):
    """Where a dispatch stands."""

    DELIVERED = "delivered"
    UNDER_WAY = "under-way"
    CALL = "call"
    FAILED = "failed"


def _format_moment(moment: datetime, now: datetime) -> str:
    is_today = to_local_date(moment) == to_local_date(now)
    return f"{to_local_time(moment):%H:%M}" if is_today else format_act_moment(moment)


@dataclass(frozen=True)
class DispatchBar:
    """One dispatch as a worker reads it."""

    dispatch: Dispatch
    reach: UnitReach
    is_urgent: bool
    now: datetime

    @property
    def status(self) -> Status:
        """Where it stands. Nobody waits for the proof of an urgent one."""
        if not self.dispatch.awaits_proof:
            return Status.DELIVERED
        if self.dispatch.failure:
            return Status.FAILED
        if self.is_urgent or self.dispatch.call_from <= self.now:
            return Status.CALL
        return Status.UNDER_WAY

    @property
    def is_task(self) -> bool:
        """Whether a worker must act."""
        return self.status in {Status.CALL, Status.FAILED}

    @property
    def is_holders(self) -> bool:
        """Whether it is that of the responsible unit."""
        return self.dispatch.unit_id == self.dispatch.matter.holder_id

    @property
    def can_be_taken_back(self) -> bool:
        """Whether its only proof is 我已告知."""
        dispatch = self.dispatch
        return not dispatch.awaits_proof and (dispatch.proof == Dispatch.Proof.TOLD or bool(dispatch.news_told_at))

    @property
    def phone(self) -> str:
        """The number to ring; after a failed SMS, rather the unit's own telephone than that mobile."""
        if self.dispatch.failed_way == Channel.SMS:
            return self.dispatch.unit.phone or self.reach.phone
        return self.reach.phone

    @property
    def text(self) -> str:
        """What has happened, and what to do."""
        if self.status is Status.DELIVERED:
            return self._describe_proof()
        return self._describe_news() + self._describe_wait()

    def _describe_news(self) -> str:
        news = self.dispatch.pending_news
        if not news:
            return ""
        return _("需告知%(unit)s：“%(news)s”") % {
            "unit": self.dispatch.unit.title,
            "news": describe_news(self.dispatch, news),
        }

    def _describe_wait(self) -> str:
        if self.status is Status.UNDER_WAY:
            deadline = _("%(time)s 前仍未确认的，将列入待办。") % {"time": self._format(self.dispatch.call_from)}
            return self._describe_sending() + deadline

        advice = _("请致电，或复制到微信发给对方。") if self.phone else _("该单位未登记电话，请复制到微信或当面告知。")
        if self.status is Status.FAILED:
            return self._describe_failure() + advice
        return self._describe_sending() + advice

    def _format(self, moment: datetime) -> str:
        return _format_moment(moment, self.now)

    def _name_proof(self) -> str:
        dispatch = self.dispatch
        if dispatch.proof != Dispatch.Proof.TOLD:
            return dispatch.get_proof_display()

        name = get_public_actor_names([dispatch.told_by]).get(dispatch.told_by)
        return _("已由%(name)s告知") % {"name": name} if name else dispatch.get_proof_display()

    def _describe_proof(self) -> str:
        dispatch = self.dispatch
        if dispatch.news_told_at:
            told = {"unit": dispatch.unit.title, "time": self._format(dispatch.news_told_at)}
            return _("新情况已告知%(unit)s（%(time)s）。") % told

        delivered_at = dispatch.delivered_at or self.now
        typed_at = dispatch.told_recorded_at if dispatch.proof == Dispatch.Proof.TOLD else None
        facts = {
            "proof": self._name_proof(),
            "time": mark_late_entry(self._format(delivered_at), delivered_at, typed_at),
        }
        text = _("%(proof)s（%(time)s）。") % facts
        if not self.is_holders:
            text = _("%(unit)s：%(text)s") % {"unit": dispatch.unit.title, "text": text}

        if dispatch.opened_at and dispatch.proof != Dispatch.Proof.OPENED:
            text += _("%(time)s 已打开。") % {"time": self._format(dispatch.opened_at)}
        return text

    def _describe_sending(self) -> str:
        dispatch = self.dispatch
        unit = {"unit": dispatch.unit.title}
        if dispatch.sent_at and dispatch.sent_ways:
            return _("消息已于 %(time)s 发出，尚未确认%(unit)s收到。") % {
                **unit,
                "time": self._format(dispatch.sent_at),
            }

        send_at = dispatch.call_from - TIME_TO_CONFIRM
        if send_at > self.now + PAUSE_BETWEEN_WORDS:
            return _("夜间不打扰，消息将于 %(time)s 发给%(unit)s。") % {**unit, "time": self._format(send_at)}
        if dispatch.call_from > self.now:
            return _("正在给%(unit)s发消息，尚未确认收到。") % unit
        if dispatch.news_since:
            return ""
        if self.reach.has_login:
            return _("已列入%(unit)s的账号，对方尚未打开。") % unit
        return _("%(unit)s还不知道这件事。") % unit

    def _describe_failure(self) -> str:
        dispatch = self.dispatch
        names = {"unit": dispatch.unit.title, "cause": Failure(dispatch.failure).label, "digits": dispatch.mobile[-4:]}
        if dispatch.failed_way == Channel.SMS:
            return _("发给%(unit)s（尾号 %(digits)s）的短信未送达：%(cause)s。") % names
        if dispatch.failed_way == Channel.EMAIL:
            return _("发给%(unit)s的邮件未送达：%(cause)s。") % names
        return _("消息未能发到%(unit)s的工作群：%(cause)s。") % names


class DispatchForm(TokenForm):
    """A step on one dispatch. It names the one that the page showed, as the matter may have been reassigned since."""

    dispatch = forms.UUIDField(widget=forms.HiddenInput)


class _ToldForm(DispatchForm):
    """我已告知, with its day; the button in a dispatch's bar sends none, which means today."""

    on = ActDayField(label=gettext_lazy("告知日期"))
    version = forms.CharField(max_length=Dispatch.NEWS_VERSION_LENGTH, widget=forms.HiddenInput, required=False)


class _NotedForm(forms.Form):
    """A unit's 知道了, which names the news that its page showed."""

    version = forms.CharField(max_length=Dispatch.NEWS_VERSION_LENGTH, widget=forms.HiddenInput)


class ResendForm(DispatchForm):
    """Sending a dispatch again, to a mobile that the worker may correct."""

    def __init__(self, *args: Any, saves_number: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if has_sms_gateway():
            help_text = _("今后该单位的派单也发到此号码") if saves_number else _("仅用于本次派单")
            self.fields["mobile"] = MobileField(label=_("接单手机"), help_text=help_text)


class MatterDispatches:
    """The dispatches of one matter, for one request to its page."""

    def __init__(self, request: Request, matter: Matter, now: datetime) -> None:
        self.request = request
        self.matter = matter
        self.now = now
        self.is_worker = gate.has_permission(request.viewer, dispatches.PERMISSION, matter)

    @cached_property
    def rows(self) -> list[Dispatch]:
        """The dispatches, with assisting units last."""
        return list(self.matter.dispatches.select_related("unit").order_by("is_assisting", "pk"))

    @cached_property
    def own_dispatch(self) -> Dispatch | None:
        """The latest dispatch to the viewer's own unit."""
        own = [dispatch for dispatch in self.rows if is_viewer_of_unit(self.request.viewer, dispatch.unit)]
        return max(own, key=lambda dispatch: (dispatch.ended_at is None, dispatch.pk), default=None)

    @cached_property
    def changes(self) -> UnitChanges | None:
        """What is new for the viewer's own unit, if anything."""
        dispatch = self.own_dispatch
        if dispatch is None or not dispatch.unseen_news:
            return None

        voices = list_linked_voices(self.matter)
        supplements = load_locations_and_supplements(self.matter, staff=False, voices=voices).added
        return UnitChanges(load_job_sheet(dispatch), voices, supplements)

    @cached_property
    def is_urgent(self) -> bool:
        """Whether the matter is a danger that is still being dealt with."""
        return self.matter.phase in LIVE and is_matter_urgent(self.matter)

    def record_opening(self) -> None:
        """Note that the viewer's unit has opened the matter; call this before anything is read."""
        dispatch = self.own_dispatch
        if dispatch and (dispatch.news_since or (dispatch.ended_at is None and self.matter.phase in LIVE)):
            record_dispatch_opened(dispatch, self.now)

    def _is_followed(self, dispatch: Dispatch) -> bool:
        """Return whether a worker must see that a unit is told: the office has the work on its own list."""
        facts = dispatch.present_facts
        is_on_staff_list = dispatch.unit.kind in OWN_PARTIES and (not self.is_urgent or dispatch.ended_at is not None)
        if is_on_staff_list or is_viewer_of_unit(self.request.viewer, dispatch.unit) or (facts and facts.is_held_back):
            return False

        is_running = dispatch.ended_at is None and self.matter.phase in LIVE
        return is_running or dispatch.news_since is not None or self._may_undo(dispatch.news_told_at)

    def _may_undo(self, typed_at: datetime | None) -> bool:
        return typed_at is not None and undo_window.find_undo_deadline(typed_at, self.now) is not None

    @cached_property
    def all_bars(self) -> list[DispatchBar]:
        """The dispatches that a worker follows, the tasks first."""
        followed = [dispatch for dispatch in self.rows if self._is_followed(dispatch)]
        if not (self.is_worker and followed):
            return []

        reaches = load_unit_reaches(dispatch.unit for dispatch in followed)
        bars = [DispatchBar(dispatch, reaches[dispatch.unit_id], self.is_urgent, self.now) for dispatch in followed]
        return sorted(bars, key=lambda bar: not bar.is_task)

    @cached_property
    def bars(self) -> list[DispatchBar]:
        """The bars to show: a delivered dispatch matters only until the unit answers."""
        return [bar for bar in self.all_bars if self._is_worth_showing(bar)]

    def _is_worth_showing(self, bar: DispatchBar) -> bool:
        dispatch = bar.dispatch
        if dispatch.awaits_proof or (bar.is_holders and self.matter.phase == Phase.ASKED):
            return True
        typed_at = dispatch.news_told_at or dispatch.told_recorded_at or dispatch.delivered_at
        return bar.can_be_taken_back and self._may_undo(typed_at)

    @property
    def chosen_bar(self) -> DispatchBar | None:
        """The dispatch that the request names, or else the most pressing one."""
        named = self.request.POST.get("dispatch") or self.request.GET.get("dispatch")
        bars = sorted(self.all_bars, key=lambda bar: str(bar.dispatch.uuid) != named)
        return bars[0] if bars else None

    @property
    def text_to_copy(self) -> str:
        """The chosen dispatch's message."""
        return compose_dispatch_text(self.chosen_bar.dispatch, self.now) if self.chosen_bar else ""

    @property
    def has_link(self) -> bool:
        """Whether that message has a link."""
        return bool(self.chosen_bar and build_dispatch_url(self.chosen_bar.dispatch))

    @property
    def resend_label(self) -> str:
        """The label of the button that sends again."""
        return _("修改号码并重发") if has_sms_gateway() else _("重新发送")

    def build_actions(self) -> dict[str, Action]:
        """Return the viewer's actions: a unit takes note of its news, and a worker tells the units."""
        actions = self._build_workers_actions() if self.is_worker else {}
        if dispatch := self.own_dispatch:
            actions["noted"] = Action(
                _("知道了"),
                lambda form: record_news_seen(dispatch, form.cleaned_data["version"]),
                partial(_NotedForm, initial={"version": dispatch.news_version}),
                offered=False,
                success="",
            )
        return actions

    def _build_workers_actions(self) -> dict[str, Action]:
        """Return a worker's actions; the rules refuse a form that is sent after its dispatch has ended."""
        viewer = self.request.viewer
        arguments: dict[str, Any] = {"number": self.matter.thread.number, "by": viewer, "now": self.now}
        bar = self.chosen_bar
        initial: dict[str, Any] = {}
        if bar:
            mobile = bar.dispatch.typed_mobile or bar.reach.mobile
            initial = {"dispatch": bar.dispatch.uuid, "mobile": mobile, "version": bar.dispatch.news_version}
        saves_number = bar is not None and may_set_unit_contact(viewer, bar.dispatch.unit)
        build_form = partial(DispatchForm, initial=initial)
        build_told_form = partial(_ToldForm, initial=initial)

        def record_told(form: _ToldForm) -> None:
            dispatches.record_unit_told(
                **arguments, **{name: form.cleaned_data[name] for name in ("dispatch", "on", "version")}
            )

        def undo_told(form: DispatchForm) -> None:
            dispatches.undo_unit_told(**arguments, dispatch=form.cleaned_data["dispatch"])

        def resend(form: ResendForm) -> None:
            dispatches.resend_dispatch(**arguments, **form.cleaned_data)
            messages.success(self.request, _("已安排重新发送。"))

        told_message = _("已记为送达。如有误，可以撤回。")
        return {
            "told": Action(
                _("我已告知"),
                record_told,
                build_told_form,
                offered=bar is not None and bar.status is not Status.DELIVERED,
                success=told_message,
                icon="check",
                group=_("跟进"),
            ),
            "untold": Action(_("撤回告知"), undo_told, build_form, offered=False, success=_("已撤回。")),
            COPY: Action(
                _("复制到微信"),
                record_told,
                build_told_form,
                offered=bar is not None,
                success=told_message,
                note=_("复制不算送达。发给对方后，请点“我已告知”。"),
                intro="voice/dispatch_copy.html",
                buttons="voice/dispatch_copy_buttons.html",
                icon="clipboard-list",
                group=_("跟进"),
            ),
            RESEND: Action(
                self.resend_label,
                resend,
                lambda *data: ResendForm(*data, initial=initial, saves_number=saves_number),
                offered=bar is not None and (has_sms_gateway() or bar.reach.is_automatic),
                success="",
                note=_("将按该单位现有的派单方式重新发送。更换号码后，原链接失效。"),
                button=_("重新发送"),
                icon="send",
                group=_("跟进"),
            ),
        }


def describe_new_dispatch(number: str, unit_title: str, now: datetime) -> str:
    """Say, right after a matter was assigned, what has been done about telling the unit and no more."""
    dispatch = Dispatch.objects.filter(matter__thread__number=number, ended_at=None).order_by("pk").last()
    unit = {"unit": unit_title}
    if dispatch is None or (dispatch.unit.kind in OWN_PARTIES and not is_matter_urgent(dispatch.matter)):
        return _("由%(unit)s办理。") % unit
    if dispatch.call_from > now:
        return _("系统将发消息通知%(unit)s。") % unit
    return _("请通知%(unit)s。") % unit
