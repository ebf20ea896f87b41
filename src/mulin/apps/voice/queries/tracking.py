"""The steps of a report or matter as residents follow them, like a parcel: short lines, the newest first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import groupby

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.kinds import is_matter_private
from mulin.apps.voice.queries.speaker_input import Supplement
from mulin.apps.voice.queries.standing import format_slot, name_unit_briefly
from mulin.apps.voice.queries.timeline import AUTOMATIC_ACTOR_LABELS, TICKET_EVENT_TYPES, HistoryLine
from mulin.apps.voice.rules.appointments import find_named_slot
from mulin.apps.voice.rules.matter import LIVE, NUDGED
from mulin.apps.voice.rules.state import parse_entry_date
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_clock_time, format_short_date
from mulin.core.records.models import Attachment

STEPS_SHOWN = 5  # the older ones are folded
# The register has these, but they tell a resident nothing about the work.
_BOOKKEEPING = TICKET_EVENT_TYPES | {
    *("dispatch_link_revoked", "dispatch_link_renewed", "slip_issued", "choice_changed", "located"),
    *("consented", "consent_withdrawn", "words_reviewed", "corrected", "danger_denied"),
}
_BY_RESIDENTS = frozenset({"heard", "linked", "judged", "said_again", NUDGED})


@dataclass(frozen=True)
class TrackStep:
    """One step. `is_own_report` marks the one that quotes the reader's report, and `added` is what she sent."""

    at: datetime
    what: str
    when: str
    who: str = ""
    text: str = ""
    photos: Sequence[Attachment] = ()
    is_first_report: bool = False  # of a matter
    is_own_report: bool = False
    added: Sequence[Supplement] = ()


@dataclass(frozen=True)
class Track:
    """The steps that a page shows at once, and the older ones."""

    latest: list[TrackStep]
    older: list[TrackStep]


def _format_moment(at: datetime, now: datetime) -> str:
    days_ago = (to_local_date(now) - to_local_date(at)).days
    near_day = {0: _("今天"), 1: _("昨天")}.get(days_ago)
    return f"{near_day} {format_clock_time(at)}" if near_day else format_short_date(to_local_date(at))


def _build_step(line: HistoryLine, now: datetime) -> TrackStep:
    is_nameless = line.verb in _BY_RESIDENTS or line.verb in AUTOMATIC_ACTOR_LABELS
    when = line.late_days or _format_moment(line.at, now)
    return TrackStep(line.at, line.what, when, "" if is_nameless else line.who, line.text, line.photos)


def find_shown_result(matter: Matter, lines: Sequence[HistoryLine], *, is_for_speaker: bool) -> HistoryLine | None:
    """Return the unit's last word that the work is done or cannot be done, once no more work is owed."""
    if matter.phase in LIVE:
        return None

    last = next((line for line in reversed(lines) if line.verb in {"delivered", "explained", "reopened"}), None)
    if last is None or last.verb == "reopened":
        return None
    return replace(last, photos=()) if is_matter_private(matter) and not is_for_speaker else last


@dataclass
class _MatterWording:
    """Words a matter's lines for the speaker of the report `own_number`, or for anybody if that is empty."""

    matter: Matter
    own_number: str
    now: datetime

    def _name_acting_unit(self, line: HistoryLine) -> str:
        holder = self.matter.holder
        return name_unit_briefly(holder) if line.who.startswith(holder.title) else _("承办单位")

    def _is_own(self, line: HistoryLine) -> bool:
        return line.facts.get("voice") == self.own_number

    def _word_own_line(self, line: HistoryLine) -> str:
        if line.verb == "judged":
            return _("您评价：解决了") if line.facts["solved"] else _("您评价：没解决")
        return _("您催了一次") if line.verb == NUDGED else line.what

    def word(self, line: HistoryLine) -> TrackStep:
        """Return a line in the words that residents use; most lines are worded so already."""
        what, text, facts = line.what, line.text, line.facts
        match line.verb:
            case "heard":
                what = _("有居民反映")
            case "opened" if "out_of" not in facts:
                what, text = _("社区已受理"), ""
            case "edited":
                text = ""  # the title, which heads the page
            case "asked" if "from" not in facts and facts["to"] == str(self.matter.holder.uuid):
                what, text = _("交给%(unit)s办") % {"unit": name_unit_briefly(self.matter.holder)}, facts["text"]
            case "promised" if slot := find_named_slot(parse_entry_date(facts["due"]), [facts]):
                names = {"unit": self._name_acting_unit(line), "when": format_slot(slot)}
                what, text = _("%(unit)s约在%(when)s上门") % names, ""
            case "delivered":
                what = _("%(unit)s说办完了") % {"unit": self._name_acting_unit(line)}
            case _ if self._is_own(line):
                what = self._word_own_line(line)
        return replace(_build_step(line, self.now), what=what, text=text, is_first_report=line.verb == "heard")

    def _is_step(self, line: HistoryLine) -> bool:
        is_own_report = line.verb == "linked" and self._is_own(line)
        is_own_report |= line.verb == "heard" and self.matter.thread.number == self.own_number
        is_count = line.verb == "speakers_marked" and "unjudged" not in line.facts
        return not (is_own_report or is_count or line.verb in _BOOKKEEPING)

    def iter_steps(self, lines: Sequence[HistoryLine]) -> Iterator[TrackStep]:
        """Yield the steps, oldest first; neighbours who joined one after another make one."""
        for is_joining, group in groupby(filter(self._is_step, lines), key=_is_neighbour_joining):
            run = list(group)
            if is_joining:
                what = ngettext("又有%(n)s位邻居遇到了", "又有%(n)s位邻居遇到了", len(run)) % {"n": len(run)}
                yield replace(_build_step(run[-1], self.now), what=what, text="")
            else:
                yield from map(self.word, _drop_acceptance_before_assignment(run))


def _is_neighbour_joining(line: HistoryLine) -> bool:
    return line.verb == "linked" and "same_as" not in line.facts


def _drop_acceptance_before_assignment(lines: Sequence[HistoryLine]) -> list[HistoryLine]:
    """Leave out 已受理 where the same press gave the matter to a unit."""
    assigned_at = {line.at for line in lines if line.verb == "asked"}
    return [line for line in lines if line.verb != "opened" or "out_of" in line.facts or line.at not in assigned_at]


def list_matter_steps(
    matter: Matter, lines: Sequence[HistoryLine], now: datetime, *, own_number: str = ""
) -> list[TrackStep]:
    """Return a matter's steps from its history, oldest first; only its speakers see a private matter's photos."""
    steps = list(_MatterWording(matter, own_number, now).iter_steps(lines))
    if is_matter_private(matter) and not own_number:
        return [replace(step, photos=()) for step in steps]
    return steps


def list_voice_steps(lines: Sequence[HistoryLine], now: datetime) -> list[TrackStep]:
    """Return what followed a report that is part of no matter, oldest first."""
    return [_build_step(line, now) for line in lines if line.verb != "heard" and line.verb not in _BOOKKEEPING]


def build_report_step(voice: Voice, now: datetime, *, is_own: bool) -> TrackStep:
    """Return the step in which a report was made."""
    is_dated_back = to_local_date(voice.heard_at) != to_local_date(voice.recorded_at)
    when = format_short_date(to_local_date(voice.heard_at)) if is_dated_back else _format_moment(voice.heard_at, now)
    if not is_own:
        return TrackStep(voice.heard_at, _("有居民反映"), when)
    what = _("您也遇到了这件事") if voice.is_me_too else _("您反映了这件事")
    return TrackStep(voice.heard_at, what, when, is_own_report=True)


def _insert_by_time(steps: list[TrackStep], new_step: TrackStep, *, is_first_of_moment: bool = False) -> None:
    """Insert a step without sorting the others, which stand in the register's order even if one was dated back."""
    position = len(steps)
    while position and steps[position - 1].at >= new_step.at:
        if steps[position - 1].at == new_step.at and not is_first_of_moment:
            break
        position -= 1
    steps.insert(position, new_step)


def add_own_steps(
    steps: Sequence[TrackStep], voice: Voice, supplements: Sequence[Supplement], now: datetime
) -> list[TrackStep]:
    """Return the steps with the speaker's report and those of her `supplements` (newest first) that came later."""
    with_report = [one for one in supplements if not one.text and one.at <= voice.recorded_at]
    report = replace(build_report_step(voice, now, is_own=True), added=with_report)

    merged = list(steps)
    _insert_by_time(merged, report, is_first_of_moment=True)
    for one in reversed(supplements):
        if one not in with_report:
            _insert_by_time(merged, TrackStep(one.at, _("您补充了情况"), _format_moment(one.at, now), added=[one]))
    return merged


def fold_steps(steps: Sequence[TrackStep], result: HistoryLine | None = None) -> Track:
    """Turn steps newest first and fold the older ones; the details of a `result` stand on the page's card."""

    def is_result(step: TrackStep) -> bool:
        return result is not None and (step.at, step.text) == (result.at, result.text)

    shown = [replace(step, text="", photos=()) if is_result(step) else step for step in reversed(steps)]
    return Track(shown[:STEPS_SHOWN], shown[STEPS_SHOWN:])
