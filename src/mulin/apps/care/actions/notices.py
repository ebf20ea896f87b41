"""Notifications to helpers and residents about their pairs and visits, by each person's chosen channel.

The texts are stored in Chinese whatever language the actor reads, and never say what somebody needs.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import override

from mulin.apps.care.models import Pair, Visit
from mulin.core.dates import ZONE, end_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.language import format_short_date
from mulin.core.notifications import appointments, direct_recipients, private_notices, retracting
from mulin.core.notifications.appointments import AppointmentSubject, DateChange, DateChangeNotice
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.notifications.private_notices import PersonalNote

AWAY = "care.away"
TO_HOME = DateWordingStyle(
    "visit.home",
    new=Phrase("{place}约好{when}来看您。", "{when}{place}来看您"),
    moved=Phrase("原定{was}的走访改了：{place}约好{when}来看您。", "改为{when}{place}来看您"),
    off=Phrase("{old_place}{was}不来了，不用等。", "{was}{old_place}不来了"),
    agreed=True,
    digits=True,
    names_end=False,
)
TO_HELPER = DateWordingStyle(
    "visit.helper",
    new=Phrase("约好了：请您{when}去{place}家。", "{when}去{place}家"),
    moved=Phrase("原定{was}的走访改了：请您{when}去{place}家。", "改为{when}去{place}家"),
    off=Phrase("{was}不用去{old_place}家了。", "{was}不用去{old_place}家"),
    agreed=True,
    digits=True,
    names_end=False,
)


def build_notice_reference(row: Pair | Visit) -> str:
    """Return the reference under which notifications about a pair or a visit are filed."""
    return private_notices.format_arrangement_reference("BF", row.uuid)


def _get_pair_names(pair: Pair) -> dict[str, str]:
    return {"helper": pair.helper.person.name, "name": pair.person.name}


def _get_visit_placeholders(visit: Visit) -> dict[str, str]:
    at = visit.starts_at
    return _get_pair_names(visit.pair) | {"when": f"{format_short_date(to_local_date(at))} {at.astimezone(ZONE):%H:%M}"}


def _build_helper_and_resident_messages(row: Pair | Visit, to_home: str, to_helper: str) -> list[PersonalNote]:
    pair, facts = (row, _get_pair_names(row)) if isinstance(row, Pair) else (row.pair, _get_visit_placeholders(row))
    texts = ((pair.person, to_home), (pair.helper.person, to_helper))
    return [PersonalNote(person, build_notice_reference(row), text % facts) for person, text in texts if text]


def withdraw_pending_notices(rows: Iterable[Pair | Visit], now: datetime) -> None:
    """Withdraw the unsent notifications and appointment reminders about these pairs or visits."""
    references = {build_notice_reference(row): isinstance(row, Visit) for row in rows}
    private_notices.cancel_pending_private_notices(list(references), now=now)
    if visits := [reference for reference, is_visit in references.items() if is_visit]:
        appointments.cancel_pending_date_messages(visits, now=now)


def _notify_visits_planned_or_cancelled(visits: Iterable[Visit], by: Viewer, now: datetime, *, on: bool) -> None:
    """Tell helper and resident that visits are planned or, if `on` is false, cancelled."""
    notices = []
    for visit in visits:
        home = visit.pair.person
        helper = visit.pair.helper.person
        for person, style, other in ((home, TO_HOME, helper), (helper, TO_HELPER, home)):
            slot = Slot(visit.starts_at, visit.ends_at, other.name)
            change = DateChange("visit", None, slot) if on else DateChange("visit", slot, None)
            notices.append(
                DateChangeNotice(
                    direct_recipients.build_person_addressee(person),
                    AppointmentSubject(build_notice_reference(visit), style),
                    change,
                )
            )
    appointments.announce_date_changes(notices, now=now, by=by)


def notify_visits_called_off(visits: Iterable[Visit], now: datetime) -> None:
    """Tell both sides that their visits are cancelled because the pair ends or pauses.

    Later notifications about the pair do not replace this one.
    """
    _notify_visits_planned_or_cancelled(visits, SYSTEM, now, on=False)


def record_pair_notified_in_person(pair: Pair, by: Viewer, now: datetime) -> None:
    """Record that a worker personally told helper and resident the news about their pair."""
    private_notices.mark_notifications_told_in_person([build_notice_reference(pair)], by=by, now=now)


def notify_pairs_begun(pairs: Sequence[Pair], now: datetime) -> None:
    """Tell the helper and the resident of each new care pair who the other is."""
    notes = []
    with override("zh-hans"):
        for pair in pairs:
            if pair.first_on and pair.last_on:
                days = {"first": format_short_date(pair.first_on), "last": format_short_date(pair.last_on)}
                text = _("%(first)s到%(last)s，由%(helper)s替班去看%(name)s。") % (_get_pair_names(pair) | days)
                people = [pair.person, pair.helper.person, *([pair.covers.helper.person] if pair.covers else [])]
                notes += [PersonalNote(person, build_notice_reference(pair), text) for person in people]
            else:
                notes += _build_helper_and_resident_messages(
                    pair, _("以后由%(helper)s来看您，来以前会先约时间。"), _("您和%(name)s结对了，请约个时间去。")
                )
    private_notices.queue_personal_notes(notes, now=now)


def notify_pair_ended(pair: Pair, now: datetime) -> None:
    """Tell both sides that their pair has ended, without saying which side wanted it."""
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        if pair.began_at is None:
            # The pair never began, so only a side that had said yes is told.
            off = _("上次问您的结对没有结成，谢谢您。")
            notes = _build_helper_and_resident_messages(
                pair, off if pair.home_yes_at else "", off if pair.helper_yes_at else ""
            )
        else:
            notes = _build_helper_and_resident_messages(
                pair,
                _("%(helper)s以后不来了，约过的走访也取消了。有事请找社区。"),
                _("%(name)s家不用再去了，约过的走访也取消了。社工会跟您细说，谢谢您这些日子的照应。"),
            )
    private_notices.queue_personal_notes(notes, now=now)


def notify_stand_in_ended(pair: Pair, now: datetime) -> None:
    """Tell the substitute helper and the resident that the substitution is over."""
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        private_notices.queue_personal_notes(
            _build_helper_and_resident_messages(
                pair, _("%(helper)s替班结束了。"), _("%(name)s家的替班结束了，不用再去，谢谢您。")
            ),
            now=now,
        )


def notify_pair_resumed(pair: Pair, now: datetime) -> None:
    """Tell both sides that their pair continues after a mistake, a pause or an absence.

    If the helper is still away, the absence is announced again.
    """
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        private_notices.queue_personal_notes(
            _build_helper_and_resident_messages(
                pair, _("%(helper)s照旧来看您。"), _("您和%(name)s的结对照旧，请接着去。")
            ),
            now=now,
        )
    notify_helper_absence(pair, now)


def notify_pair_end_undone(pair: Pair, visits: Sequence[Visit], ended_at: datetime, now: datetime) -> int:
    """Send a correction to those already told of a pair's mistaken end, and return how many they are."""
    retracting.restore_lapsed_notifications(
        [build_notice_reference(pair), *map(build_notice_reference, visits)], ended_at
    )
    _notify_visits_planned_or_cancelled([visit for visit in visits if visit.began_at is None], SYSTEM, now, on=True)
    with override("zh-hans"):
        text = _("刚才社区按错了，对不起。%(helper)s照旧去看%(name)s，约过的走访也照旧。") % _get_pair_names(pair)
    return retracting.retract_notifications(
        retracting.list_notifications_created_at(build_notice_reference(pair), ended_at), text=text, now=now
    )


def notify_pair_not_resumed(pair: Pair, stayed: str, now: datetime) -> None:
    """Tell both sides that their pair cannot be restored although a death or move was recorded by mistake.

    `stayed` is the uuid of the person wrongly recorded.
    """
    if pair.began_at is None:
        return
    people = (pair.person, pair.helper.person)
    who = next(person.name for person in people if str(person.uuid) == stayed)
    with override("zh-hans"):
        text = _("社区登记错了，%(who)s一直住在这里，对不起。%(helper)s和%(name)s的结对没能接上，有事请找社区。")
    private_notices.queue_personal_notes(
        [
            PersonalNote(person, build_notice_reference(pair), text % (_get_pair_names(pair) | {"who": who}))
            for person in people
        ],
        now=now,
    )


def notify_helper_absence(pair: Pair, now: datetime, *, changed: bool = False) -> None:
    """Tell a resident the days on which the helper is away; with `changed` this replaces the earlier message."""
    first = pair.helper.away_from
    last = pair.helper.away_until
    if first is None or last is None or pair.last_on is not None:
        return
    with override("zh-hans"):
        facts = _get_pair_names(pair) | {"first": format_short_date(first), "last": format_short_date(last)}
        text = _("%(helper)s%(first)s到%(last)s请假，这些天有事请找社区。") % facts
        if changed:
            private_notices.cancel_pending_private_notices([build_notice_reference(pair)], now=now, kind=AWAY)
            text = _("请假的日子改了：%(news)s") % {"news": text}
    private_notices.queue_personal_notes(
        [PersonalNote(pair.person, build_notice_reference(pair), text, kind=AWAY, until=end_of_day(last))], now=now
    )


def notify_visits_paused(pair: Pair, now: datetime) -> None:
    """Tell a helper that the resident is not at home, without saying why."""
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        text = _("%(name)s这些天不在家，走访先停一停，约过的也取消了。恢复的时候社区会告诉您。")
        private_notices.queue_personal_notes(_build_helper_and_resident_messages(pair, "", text), now=now)


def notify_visits_planned(visits: Sequence[Visit], by: Viewer, now: datetime, *, rung: bool = False) -> None:
    """Tell helper and resident of planned visits; nobody is called if they just agreed by phone (`rung`)."""
    _notify_visits_planned_or_cancelled(visits, by, now, on=True)
    if rung:
        private_notices.mark_calls_as_made([build_notice_reference(visit) for visit in visits], by_ref=by.ref, now=now)


def notify_visit_cancelled(visit: Visit, by: Viewer, now: datetime) -> None:
    """Tell both sides that a visit is cancelled."""
    _notify_visits_planned_or_cancelled([visit], by, now, on=False)


def notify_visit_denied(visit: Visit, now: datetime) -> None:
    """Tell a helper that a visit could not be confirmed."""
    with override("zh-hans"):
        private_notices.queue_personal_notes(
            _build_helper_and_resident_messages(visit, "", _("%(when)s 去%(name)s家的走访没有核实上，社工会来问您。")),
            now=now,
        )


def notify_visit_reassigned(visit: Visit, now: datetime) -> None:
    """Tell a helper that a visit recorded under the wrong name was corrected."""
    with override("zh-hans"):
        private_notices.queue_personal_notes(
            _build_helper_and_resident_messages(
                visit, "", _("%(when)s 的走访记错了人，已经改正，时间照改好的重新算。")
            ),
            now=now,
        )


def notify_follow_up_done(visit: Visit, now: datetime) -> None:
    """Tell a helper that the problem reported on a visit was dealt with."""
    with override("zh-hans"):
        private_notices.queue_personal_notes(
            _build_helper_and_resident_messages(visit, "", _("您说的%(name)s家的情况，社区已经去办了，谢谢您。")),
            now=now,
        )


def notify_partner_erased(pair: Pair, person: int, now: datetime) -> None:
    """Tell the remaining side that a pair has ended, without naming the person whose data is being erased."""
    with override("zh-hans"):
        text = _("您有一对结对结束了，约过的走访也取消了。不清楚是哪一对，请问社区。")
        private_notices.queue_personal_notes(
            [note for note in _build_helper_and_resident_messages(pair, text, text) if note.person.pk != person],
            now=now,
        )
