"""The head of a matter's working page: one next step, with its colour, its small line and its keys."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from mulin.apps.voice.desk.assistance import REPORT
from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.desk.dispatches import DispatchBar, MatterDispatches
from mulin.apps.voice.models import Matter, NextStep, VoiceLink
from mulin.apps.voice.queries.conflicts_of_interest import describe_caller
from mulin.apps.voice.queries.handlers import map_handlers_by_task
from mulin.apps.voice.queries.next_steps import (
    choose_leading_step,
    choose_working_step,
    is_viewer_barred,
    is_viewer_of_party,
    list_office_grants,
    select_steps_with_units,
)
from mulin.apps.voice.queries.nudges import describe_unanswered_nudges
from mulin.apps.voice.queries.timeline import HistoryLine, build_thread_history
from mulin.apps.voice.queries.voices import list_voices_awaiting_evaluation
from mulin.apps.voice.rules.matter import LIVE, Outcome, Phase
from mulin.apps.voice.rules.next_steps import Act, Party, StepTask
from mulin.core.access.second_person import describe_task_taker
from mulin.core.access.task_assignment import Assignee
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.i18n.date_formats import format_deadline, format_short_date
from mulin.core.workbench import Action, Link

# By step, the action that takes it and those that stand beside that one.
_OWN_KEYS: dict[str, tuple[str, ...]] = {
    Act.DECIDE: ("end_withdrawn", "keep"),
    Act.REASSIGN: ("ask", "insist", "refer"),
    Act.TELL: ("", "ask"),  # its key is the button of its dispatch
    Act.ARRANGE: ("arrange", "ask"),
    Act.REVIEW: ("agree",),
    Act.TAKE: ("take",),
    Act.ASSIGN: ("ask", "refer"),
    Act.HANDLE: ("deliver", "ask"),
    Act.ACCEPT: ("accept",),
    Act.PROMISE: ("promise",),
    Act.DELIVER: ("deliver",),
    Act.MILESTONE: ("promise",),
    Act.ASSIST: (REPORT,),
}
_WORK = (Act.HANDLE, Act.ACCEPT, Act.PROMISE, Act.DELIVER, Act.MILESTONE)
_NEVER_LATE = (Act.MEET, Act.EVALUATE)


def _describe_act(step: NextStep) -> str:
    if step.act == Act.TELL and step.unit:
        return pgettext("step", "告知%(unit)s") % {"unit": step.unit.title}
    return {
        Act.DECIDE: pgettext("step", "确认是否继续办理"),
        Act.REASSIGN: pgettext("step", "另找承办单位"),
        Act.ARRANGE: pgettext("step", "安排单位上门"),
        Act.REVIEW: pgettext("step", "审核延期"),
        Act.TAKE: pgettext("step", "答复是否接手"),
        Act.ASSIGN: pgettext("step", "派单"),
        Act.MEET: pgettext("step", "提交会议讨论"),
        Act.HANDLE: pgettext("step", "办理并答复"),
        Act.ACCEPT: pgettext("step", "签收"),
        Act.PROMISE: pgettext("step", "承诺时限"),
        Act.DELIVER: pgettext("step", "办理并报办结"),
        Act.MILESTONE: pgettext("step", "完成计划节点"),
        Act.EVALUATE: pgettext("step", "评价"),
        Act.ASSIST: pgettext("step", "协办并反馈"),
    }[Act(step.act)]


def _describe_ending(matter: Matter) -> str:
    if matter.phase == Phase.MERGED:
        return _("已合并到 %(number)s 继续办理。") % {"number": matter.merged_into}
    return {
        Outcome.SOLVED: _("已结案：反映人确认已解决。"),
        Outcome.EXPLAINED: _("已结案：已向反映人解释，问题未解决。"),
        Outcome.UNJUDGED: _("已结案：反映人未评价，不计为解决。"),
        Outcome.WITHDRAWN: _("已结案：反映人已撤回。"),
    }[Outcome(matter.outcome)]


@dataclass
class MatterHead:
    """A matter's next step as one viewer reads it; `follow_ups` lead to the calls back that she may record."""

    matter: Matter
    viewer: Viewer
    actions: Mapping[str, Action]
    dispatches: MatterDispatches
    follow_ups: Sequence[Link]
    url: str
    now: datetime

    @cached_property
    def steps(self) -> list[NextStep]:
        """All of the matter's steps, by deadline."""
        return list(select_steps_with_units().filter(matter=self.matter))

    @cached_property
    def lines(self) -> list[HistoryLine]:
        """The matter's history."""
        return build_thread_history(self.matter.thread)

    @cached_property
    def handlers(self) -> dict[str, Assignee]:
        """In whose name each of the matter's tasks stands."""
        return map_handlers_by_task(self.matter, self.now) if any(step.task for step in self.steps) else {}

    @cached_property
    def _is_staff(self) -> bool:
        return self.viewer.can("voice.read", self.matter.place_path)

    @cached_property
    def _is_office_unstaffed(self) -> bool:
        return not list_office_grants(to_local_date(self.now)).exists()

    def _is_of_party(self, party: str) -> bool:
        return is_viewer_of_party(self.viewer, party, self.matter.place_path)

    def _is_for_viewer(self, step: NextStep) -> bool:
        """Return whether a step is one of the viewer's unit, community or office, from which she is not barred."""
        if step.party == Party.UNIT:
            return str(step.unit_id) in self.viewer.groups
        if not self.dispatches.is_worker or is_viewer_barred(step, self.viewer):
            return False
        return self._is_of_party(step.party) or (step.party == Party.OFFICE and self._is_office_unstaffed)

    def _may_take(self, step: NextStep) -> bool:
        """Return whether the viewer gets a step's keys; the office may take a community's, except for its own work."""
        is_open_to_office = step.party == Party.COMMUNITY and step.task != StepTask.HANDLE
        helps_out = is_open_to_office and self.dispatches.is_worker and not is_viewer_barred(step, self.viewer)
        return helps_out or self._is_for_viewer(step)

    @cached_property
    def step(self) -> NextStep | None:
        """The step to name: the viewer's own, or else the one that she waits for."""
        own_step = choose_leading_step(filter(self._is_for_viewer, self.steps), self.now)
        choose_step = choose_leading_step if self._is_staff else choose_working_step
        return own_step or choose_step(self.steps, self.now)

    @property
    def ending(self) -> str:
        """How the matter ended, or "" while it is open."""
        return _describe_ending(self.matter) if self.matter.phase in {Phase.CLOSED, Phase.MERGED} else ""

    def _find_handler(self, step: NextStep) -> Assignee | None:
        handler = self.handlers.get(step.task) if self._is_staff else None
        return handler if handler and handler.name else None

    @cached_property
    def is_viewers_turn(self) -> bool:
        """Whether the step stands under the viewer's 我的, or on her unit's list."""
        step = self.step
        if step is None or step.act == Act.MEET or not self._may_take(step):
            return False
        if handler := self._find_handler(step):
            return handler.ref == self.viewer.ref
        return self._is_for_viewer(step)

    @property
    def who(self) -> str:
        """Who takes the step."""
        step = self.step
        if step is None:
            return ""
        if self.is_viewers_turn:
            return pgettext("step", "本单位") if step.party == Party.UNIT else pgettext("step", "您")
        if step.party == Party.SPEAKERS:
            count = self.matter.speaker_count
            return ngettext("%(n)s 位反映人", "%(n)s 位反映人", count) % {"n": count} if count else _("反映人")
        if step.party == Party.UNIT and step.unit:
            return step.unit.title

        party = pgettext("step", "街道") if step.party == Party.OFFICE else pgettext("step", "社区")
        handler = self._find_handler(step)
        return _("%(party)s（%(name)s）") % {"party": party, "name": handler.name} if handler else party

    @property
    def what(self) -> str:
        """What the step is."""
        return _describe_act(self.step) if self.step else ""

    @property
    def when(self) -> str:
        """By when it is to be taken, or "" if a meeting sets the day."""
        step = self.step
        if step is None or step.due_at is None or step.act == Act.MEET:
            return ""
        if step.task == StepTask.URGENT:
            return pgettext("step", "请立即办理")
        if step.due_at == end_of_day(to_local_date(self.now)):
            return pgettext("step", "今天内")
        return pgettext("step", "%(day)s前") % {"day": format_deadline(step.due_at)}

    @property
    def lateness(self) -> str:
        """By how much the step is overdue, or "" if it is not."""
        step = self.step
        if step is None or step.due_at is None or step.due_at > self.now or step.act in _NEVER_LATE:
            return ""
        return str(build_deadline_cell(step.due_at, self.now).text)

    @property
    def is_pressing(self) -> bool:
        """Whether the step is late or the matter urgent."""
        return bool(self.lateness) or self.dispatches.is_urgent

    @property
    def tone(self) -> str:
        """The style of the line: red if it presses, gold if it is the viewer's turn, else green."""
        if self.is_pressing:
            return "pressing"
        return "own" if self.is_viewers_turn else "waiting"

    @cached_property
    def bar(self) -> DispatchBar | None:
        """The dispatch to the step's unit, if a worker must still watch it."""
        step = self.step
        if step is None or step.act not in {Act.TELL, *_WORK}:
            return None
        return next((bar for bar in self.dispatches.bars if bar.dispatch.unit == step.unit), None)

    @property
    def other_bars(self) -> list[DispatchBar]:
        """The dispatches to the other units."""
        return [bar for bar in self.dispatches.bars if bar is not self.bar]

    @cached_property
    def _key_names(self) -> tuple[str, ...]:
        """The action of the filled key, or "", followed by those of the plain ones."""
        step = self.step
        if step is None:
            return ("", "take_up")
        if step.act in _NEVER_LATE:
            return ("",)
        if self._may_take(step):
            return _OWN_KEYS[step.act]
        if step.act == Act.TAKE:
            return ("", "take")
        if step.act not in _WORK:
            return ("",)
        return ("urge", "ask") if self.is_pressing else ("", "ask", "urge")

    @property
    def main_key(self) -> str | Link:
        """The filled key: a link, the name of an action, or "" for none."""
        if self.matter.merged_into:
            # A unit may open the working page only of a matter in which it is involved, so it gets the public page.
            page = "voice:matter_desk" if self._is_staff else "voice:thread"
            return Link(_("打开合并后的事项"), reverse(page, args=[self.matter.merged_into]), "arrow-right")
        return self.follow_ups[0] if self.follow_ups else self._key_names[0]

    def _build_keys(self, *names: str) -> list[Link]:
        offered_names = [name for name in names if name in self.actions and self.actions[name].is_offered]
        return [Link(self.actions[name].label, f"{self.url}?do={name}") for name in offered_names]

    @property
    def plain_keys(self) -> list[Link]:
        """The keys beside the filled one."""
        return self._build_keys(*self._key_names[1:])

    @property
    def title_keys(self) -> list[Link]:
        """The keys beside the title: a worker may at any time hear that a unit has finished."""
        step = self.step
        is_with_others = step is not None and step.act in {Act.TELL, Act.ARRANGE, *_WORK} and self.main_key != "deliver"
        return self._build_keys("deliver") if self._is_staff and is_with_others else []

    def _iter_reasons(self, step: NextStep) -> Iterator[str]:
        """Yield how the step came about."""
        matter = self.matter
        refusal = next((line for line in reversed(self.lines) if line.verb == "declined"), None)
        if step.act == Act.REASSIGN and step.unit:
            yield _("%(unit)s已撤销。") % {"unit": step.unit.title}
        elif step.act == Act.REASSIGN and refusal:
            yield _("退单理由：“%(reason)s”") % {"reason": refusal.text}
        elif step.act == Act.ASSIGN and matter.round > 1:
            is_with_office = step.party == Party.OFFICE
            yield _("反映人评价为未解决，已提级到街道。") if is_with_office else _("反映人评价为未解决，须重新办理。")
        elif step.act == Act.MEET:
            yield _("多次重办仍未解决。")
        elif step.act == Act.DECIDE:
            yield _("反映人已全部撤回。")
        elif step.act == Act.ASSIST:
            yield _("该事项由%(unit)s主办，本单位协办。") % {"unit": matter.holder.title}
        elif step.act == Act.HANDLE:
            yield _("由%(unit)s自行办理，无需签收。") % {"unit": (step.unit or matter.holder).title}
        elif step.commitment and step.act == Act.DELIVER:
            yield _("承诺：%(what)s。") % {"what": step.commitment.what.rstrip("。.")}

        if step.party == Party.OFFICE and self.is_viewers_turn and not self._is_of_party(Party.OFFICE):
            yield _("街道办尚无账号，请联系街道后代为录入。")

    def _iter_requests(self) -> Iterator[str]:
        """Yield what else holds the matter up, and that residents have nudged."""
        matter = self.matter
        if nudges := describe_unanswered_nudges(self.lines):
            yield nudges

        review = next((step for step in self.steps if step.act == Act.REVIEW), None)
        if review and review.unit and matter.proposal:
            day = review.commitment.wanted_on if review.commitment else None
            request = {"unit": review.unit.title, "day": format_short_date(day or matter.proposal)}
            yield _("%(unit)s申请延期到 %(day)s。") % request
            if self.dispatches.is_worker and is_viewer_barred(review, self.viewer):
                yield describe_task_taker(StepTask.REVIEW, matter.thread.number, matter.place_path)
        if any(step.act == Act.ARRANGE for step in self.steps):
            yield _("问题在住户家中，%(unit)s看不到门牌和电话，须由社区安排上门。") % {"unit": matter.holder.title}
        if matter.handover:
            units = {"holder": matter.holder.title, "unit": Group.objects.get(uuid=matter.handover).title}
            yield _("%(holder)s申请改派给%(unit)s，对方签收前仍由%(holder)s负责。") % units
        if matter.paused_until:
            yield _("已挂起至 %(day)s，到期自动恢复计时。") % {"day": format_short_date(matter.paused_until)}

    def _iter_deadlines(self, step: NextStep) -> Iterator[str]:
        """Yield the matter's deadline where that is the hotline's, or not the step's own."""
        matter = self.matter
        if matter.ticket_due_at:
            yield _("热线时限为 %(day)s。") % {"day": format_deadline(matter.ticket_due_at)}
        if matter.due_at and matter.due_at not in {step.due_at, matter.ticket_due_at}:
            wording = _("办理时限为 %(day)s，已逾期。") if matter.due_at <= self.now else _("办理时限为 %(day)s。")
            yield wording % {"day": format_deadline(matter.due_at)}

    def _iter_call_back(self) -> Iterator[str]:
        """Yield who calls the speakers back, for somebody who may not."""
        if self.follow_ups or not self.viewer.can("voice.judge", self.matter.place_path):
            return

        linked_ids = VoiceLink.objects.filter(matter=self.matter, undone_at=None).values("voice")
        if voices := list(list_voices_awaiting_evaluation(self.viewer).filter(pk__in=linked_ids)):
            yield _("回访须由未参与登记和办理的同事进行。")
            yield describe_caller(self.matter, voices)

    @property
    def notes(self) -> list[str]:
        """The sentences of the small line."""
        step = self.step
        if step is None:
            return []
        if self.matter.phase in LIVE:
            return [*self._iter_reasons(step), *self._iter_requests(), *self._iter_deadlines(step)]
        if step.act != Act.EVALUATE:
            return [self.ending]

        wording = _("%(unit)s答复无法办理。") if self.matter.phase == Phase.EXPLAINED else _("%(unit)s已报办结。")
        return [wording % {"unit": self.matter.holder.title}, *self._iter_call_back()]
