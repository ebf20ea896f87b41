"""Where a report or matter stands, worded for residents: its next step, or its result. All of it is public."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime

from django.utils import dateformat
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from mulin.apps.voice.models import Matter, NextStep, Voice, VoiceLink
from mulin.apps.voice.queries.next_steps import OWN_PARTIES, choose_working_step, select_steps_with_units
from mulin.apps.voice.rules.appointments import DAY_PART_LABELS, Slot, find_named_slot, is_appointment_wording
from mulin.apps.voice.rules.corrections import iter_standing_entries
from mulin.apps.voice.rules.next_steps import Act
from mulin.apps.voice.rules.state import JUDGING, LIVE, Outcome, Phase
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.groups.models import Group, GroupKind
from mulin.core.i18n.date_formats import format_deadline, format_short_date
from mulin.core.meetings.queries.upcoming import map_next_meeting_days
from mulin.core.places.queries import get_community_phone, get_community_title
from mulin.core.records.models import Entry
from mulin.core.records.undated import describe_undated_deadline
from mulin.core.records.writing import group_entries_by_thread


@dataclass(frozen=True)
class Standing:
    """Who does what by when, or how it ended. A list shows the `headline`, and a page all of it as a card."""

    headline: str  # 物业明天上午来处理
    by_when: str = ""  # 最迟1月6日（周三）办好
    notes: tuple[str, ...] = ()  # a plan's next step, a pause, a request for time
    who: str = ""  # the full name of whoever has the work
    phone: str = ""
    callee: str = ""  # the short name of whoever answers `phone`
    delay: str = ""  # 晚了2天; empty while it is on time
    is_ended: bool = False
    is_solved: bool = False
    awaits_rating: bool = False

    @property
    def is_late(self) -> bool:
        """Whether the deadline has passed."""
        return bool(self.delay)


def name_unit_briefly(unit: Group) -> str:
    """Return what residents call a unit: 物业, 社区, 街道, or else its name."""
    brief_names: dict[str, str] = {
        GroupKind.PROPERTY: pgettext("who has the work", "物业"),
        GroupKind.COMMITTEE: pgettext("who has the work", "社区"),
        GroupKind.OFFICE: pgettext("who has the work", "街道"),
    }
    return brief_names.get(unit.kind, unit.title)


def can_wait_for_meeting(matter: Matter) -> bool:
    """Return whether a meeting would be a matter's next step: no unit has it, and nothing is promised."""
    is_promised = matter.phase in {Phase.PROMISED, Phase.PLANNED}
    return matter.phase in LIVE and matter.holder.kind in OWN_PARTIES and not is_promised


def _name_near_day(day: date, now: datetime) -> str:
    days_ahead = (day - to_local_date(now)).days
    return {0: pgettext("in a sentence", "今天"), 1: pgettext("in a sentence", "明天")}.get(days_ahead, "")


def _format_due(due: datetime, now: datetime) -> str:
    """Format a deadline. It always has its date, because she may read a screenshot of it days later."""
    day = to_deadline_day(due)
    if near_day := _name_near_day(day, now):
        return _("%(near_day)s（%(date)s）") % {"near_day": near_day, "date": format_deadline(due)}
    return _("%(date)s（%(weekday)s）") % {"date": format_deadline(due), "weekday": _name_weekday(day)}


def _name_weekday(day: date) -> str:
    return dateformat.format(day, "D").replace("星期", "周")


def _describe_delay(due: datetime, now: datetime) -> str:
    days = (to_local_date(now) - to_deadline_day(due)).days
    if days == 0:
        return _("已过时限")
    return ngettext("晚了%(n)s天", "晚了%(n)s天", days) % {"n": days}


def _with_community_phone(standing: Standing, place_path: str) -> Standing:
    return replace(standing, phone=get_community_phone(place_path), callee=pgettext("who has the work", "社区"))


def _word_result(matter: Matter) -> Standing:
    unit = {"unit": name_unit_briefly(matter.holder)}
    if matter.phase in JUDGING:
        is_explained = matter.phase == Phase.EXPLAINED
        headline = _("%(unit)s说办不了，等居民评价") if is_explained else _("%(unit)s说办完了，等居民评价")
        by_when = _("%(day)s前可以评价") % {"day": format_deadline(matter.window_ends)} if matter.window_ends else ""
        return Standing(headline % unit, describe_undated_deadline(matter.window_ends) or by_when, awaits_rating=True)

    headlines: dict[str, str] = {
        Outcome.SOLVED: _("居民确认已解决"),
        Outcome.EXPLAINED: _("已解释，没解决"),
        Outcome.UNJUDGED: _("没人评价，先结案"),
        Outcome.WITHDRAWN: _("反映人已撤回，不再办理"),
    }
    headline = headlines.get(matter.outcome) or _("已合并办理")
    return Standing(headline, is_ended=True, is_solved=matter.outcome == Outcome.SOLVED)


def _get_shown_act(matter: Matter, step: NextStep) -> str:
    """Return what a step is to residents; the committee's and the office's own work has one act for all phases."""
    if step.act != Act.HANDLE:
        return step.act
    acts: dict[str, str] = {Phase.PROMISED: Act.DELIVER, Phase.PLANNED: Act.MILESTONE}
    return acts.get(matter.phase, Act.HANDLE)


def _get_patterns(act: str) -> tuple[str, str]:
    """Return the patterns of a step's headline and of its deadline."""
    patterns: dict[str, tuple[str, str]] = {
        Act.ASSIGN: (_("%(unit)s在安排谁来办"), _("最迟%(due)s答复")),
        Act.REASSIGN: (_("正在另找单位来办"), _("最迟%(due)s答复")),
        Act.ACCEPT: (_("已交给%(unit)s，等答复"), _("最迟%(due)s答复")),
        Act.PROMISE: (_("%(unit)s已接单，在定时间"), _("最迟%(due)s答复")),
        Act.DELIVER: (_("%(unit)s正在办"), _("最迟%(due)s办好")),
        Act.MILESTONE: (_("%(unit)s已列入计划"), _("最迟%(due)s完成下一步")),
        Act.MEET: (_("这件事要开会商量"), _("最迟%(due)s答复")),
    }
    return patterns.get(act) or (_("%(unit)s正在办"), _("最迟%(due)s答复"))


def _list_notes(matter: Matter) -> tuple[str, ...]:
    notes = [matter.next_milestone]
    if matter.is_due_by_hotline:
        notes.append(_("这是热线的办理时限"))
    if matter.paused_until:
        notes.append(_("暂停计时至%(day)s") % {"day": format_short_date(matter.paused_until)})
    if matter.proposal:
        notes.append(_("申请延到%(day)s，社区还没同意") % {"day": format_short_date(matter.proposal)})
    return tuple(filter(None, notes))


def format_slot(slot: Slot, near_day: str = "") -> str:
    """Format the time of an appointment, like 1月5日上午; `near_day` stands in place of its date."""
    day = near_day or format_short_date(slot.day)
    if not slot.part:
        return day
    return pgettext("day and its part", "%(day)s%(part)s") % {"day": day, "part": DAY_PART_LABELS[slot.part]}


def _word_appointment(unit: str, slot: Slot, now: datetime) -> str:
    return _("%(unit)s%(when)s来处理") % {"unit": unit, "when": format_slot(slot, _name_near_day(slot.day, now))}


def _word_late_work(standing: Standing, matter: Matter, steps: Sequence[NextStep], unit: Group) -> Standing:
    """Name whoever must now see to overdue work, if that is somebody else than the unit."""
    names = {"unit": name_unit_briefly(unit)}
    acts = {step.act for step in steps}
    if Act.SUPERVISE in acts:
        standing = replace(standing, headline=_("街道来督促%(unit)s") % names)
    elif Act.FOLLOW_UP in acts and unit.kind != GroupKind.COMMITTEE:
        standing = replace(standing, headline=_("社区来催%(unit)s") % names)
    return _with_community_phone(standing, matter.place_path)


def _word_work(matter: Matter, step: NextStep, steps: Sequence[NextStep], slot: Slot | None, now: datetime) -> Standing:
    unit = step.unit if step.unit and step.act != Act.REASSIGN else matter.holder
    unit_name = name_unit_briefly(unit)
    headline, by_when = _get_patterns(_get_shown_act(matter, step))
    standing = Standing(
        headline % {"unit": unit_name}, notes=_list_notes(matter), who=unit.title, phone=unit.phone, callee=unit_name
    )
    if not unit.phone:
        standing = _with_community_phone(standing, matter.place_path)

    # Staff owe an urgent assignment at once, but residents were given the matter's deadline.
    due = matter.due_at if step.act in {Act.ASSIGN, Act.REASSIGN} else step.due_at
    if due is None:
        return standing
    if undated := describe_undated_deadline(due):
        return replace(standing, by_when=undated)
    if due <= now and not matter.paused_until:
        missed = _("期限是%(day)s，已逾期") % {"day": format_deadline(due)}
        return _word_late_work(replace(standing, by_when=missed, delay=_describe_delay(due, now)), matter, steps, unit)

    standing = replace(standing, by_when=by_when % {"due": _format_due(due, now)})
    return replace(standing, headline=_word_appointment(unit_name, slot, now)) if slot else standing


def _word_matter(
    matter: Matter, steps: Sequence[NextStep], slot: Slot | None, meeting_day: date | None, now: datetime
) -> Standing:
    step = choose_working_step(steps, now)
    if step is not None and step.act == Act.DECIDE:
        standing = Standing(_("反映人已撤回，社区正在确认是否继续办理"))
    elif step is None or matter.phase in JUDGING or matter.closed_at:
        standing = _word_result(matter)
    elif meeting_day:
        day = _name_near_day(meeting_day, now) or format_short_date(meeting_day)
        standing = Standing(_("%(day)s开会商量") % {"day": day})
    else:
        return _word_work(matter, step, steps, slot, now)
    return _with_community_phone(replace(standing, who=matter.holder.title), matter.place_path)


def _map_appointments(matters: Sequence[Matter], steps: dict[int, list[NextStep]], now: datetime) -> dict[int, Slot]:
    """Return, by thread, when a unit said that it would come; only the register knows the part of the day."""
    days = {}
    for matter in matters:
        step = choose_working_step(steps[matter.pk], now)
        if step and step.commitment and is_appointment_wording(step.commitment.what):
            days[matter.thread_id] = step.commitment.due_on

    slots = {}
    for thread, entries in group_entries_by_thread(Entry.objects.filter(thread__in=list(days))):
        payloads = [entry.payload for _position, entry in iter_standing_entries(entries)]
        if slot := find_named_slot(days[thread], reversed(payloads)):
            slots[thread] = slot
    return slots


def map_matter_standings(matters: Iterable[Matter], now: datetime) -> dict[int, Standing]:
    """Return the standing of each matter by primary key, in at most three queries; select `thread` and `holder`."""
    matters = list(matters)
    steps: dict[int, list[NextStep]] = defaultdict(list)
    for step in select_steps_with_units().filter(matter__in=[matter.pk for matter in matters]):
        steps[step.matter_id].append(step)

    slots = _map_appointments(matters, steps, now)
    numbers_for_meeting = [matter.thread.number for matter in matters if can_wait_for_meeting(matter)]
    meeting_days = map_next_meeting_days(numbers_for_meeting, today=to_local_date(now))
    return {
        matter.pk: _word_matter(
            matter, steps[matter.pk], slots.get(matter.thread_id), meeting_days.get(matter.thread.number), now
        )
        for matter in matters
    }


def build_matter_standing(matter: Matter, now: datetime) -> Standing:
    """Return the standing of one matter."""
    return map_matter_standings([matter], now)[matter.pk]


def _word_waiting_voice(voice: Voice, now: datetime) -> Standing:
    if voice.danger:
        return Standing(_("已标为紧急，社区优先处理"))

    due = voice.reply_promised_by
    if due is None:
        return Standing(_("社区看过后答复您"), voice.undated_promise)
    if due <= now:
        apology = _("抱歉，社区未能按时答复。您可以来电询问。")
        return Standing(_("等社区答复"), apology, delay=_describe_delay(due, now))
    return Standing(_("社区看过后答复您"), _("最迟%(due)s答复") % {"due": _format_due(due, now)})


def build_voice_standing(voice: Voice, now: datetime) -> Standing:
    """Return the standing of a report by itself, which is all of it unless it is part of a matter."""
    endings: dict[str, str] = {
        Voice.State.ANSWERED: _("社区已答复"),
        Voice.State.REFERRED: _("已转交其他部门"),
        Voice.State.WITHDRAWN: _("已撤回"),
        Voice.State.MISTAKE: _("录入有误，已撤销"),
    }
    if voice.state in endings:
        standing = Standing(endings[voice.state], is_ended=True)
    else:
        standing = _word_waiting_voice(voice, now)
    return _with_community_phone(replace(standing, who=get_community_title(voice.place_path)), voice.place_path)


def map_voice_matters(voices: Iterable[Voice]) -> dict[int, Matter]:
    """Return the matter of each report that has one, by the report's primary key; of several, the oldest."""
    links = VoiceLink.objects.filter(voice__in=list(voices), undone_at=None).order_by("-matter_id")
    return {link.voice_id: link.matter for link in links.select_related("matter__thread", "matter__holder")}


def map_voice_standings(voices: Sequence[Voice], matters: dict[int, Matter], now: datetime) -> dict[int, Standing]:
    """Return the standing of each report by primary key; `matters` is what `map_voice_matters` gives for them."""
    of_matters = map_matter_standings(set(matters.values()), now)
    return {
        voice.pk: of_matters[matters[voice.pk].pk]
        if voice.pk in matters and voice.state not in Voice.GONE
        else build_voice_standing(voice, now)
        for voice in voices
    }
