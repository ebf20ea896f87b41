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
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.notifications import appointments, direct_recipients, private_notices, retracting
from mulin.core.notifications.appointments import AppointmentSubject, DateChange, DateChangeNotice
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.notifications.private_notices import PersonalNote

AWAY = "care.away"

# The sentences for a new, a moved and a cancelled visit, each in a long and a short form. In them, `{place}` and
# `{old_place}` hold the name of the other person. With `agreed`, a cancellation is sent even if the visit was never
# announced, as the two may have agreed it themselves. `digits` writes 14:00 instead of 下午2点, and `names_end=False`
# leaves out the time at which the visit ends.
TO_HOME = DateWordingStyle(
    "visit.home",
    new=Phrase("{place}将于{when}上门看望您。", "{when}{place}来看您"),
    moved=Phrase("原定{was}的走访已改期，{place}将于{when}来看您。", "改为{when}{place}来看您"),
    off=Phrase("{old_place}原定{was}的走访已取消。", "{was}{old_place}不来了"),
    agreed=True,
    digits=True,
    names_end=False,
)
TO_HELPER = DateWordingStyle(
    "visit.helper",
    new=Phrase("已约好走访，请您{when}去{place}家。", "{when}去{place}家"),
    moved=Phrase("原定{was}的走访已改期，请您{when}去{place}家。", "改为{when}去{place}家"),
    off=Phrase("原定{was}去{old_place}家的走访已取消。", "{was}不用去{old_place}家"),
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
    starts_at = visit.starts_at
    when = f"{format_short_date(to_local_date(starts_at))} {starts_at.astimezone(ZONE):%H:%M}"
    return _get_pair_names(visit.pair) | {"when": when}


def _build_helper_and_resident_messages(row: Pair | Visit, to_home: str, to_helper: str) -> list[PersonalNote]:
    """Build a note for the resident and one for the helper; a side whose text is empty gets none."""
    if isinstance(row, Pair):
        pair = row
        placeholders = _get_pair_names(row)
    else:
        pair = row.pair
        placeholders = _get_visit_placeholders(row)

    texts = ((pair.person, to_home), (pair.helper.person, to_helper))
    return [PersonalNote(person, build_notice_reference(row), text % placeholders) for person, text in texts if text]


def withdraw_pending_notices(rows: Iterable[Pair | Visit], now: datetime) -> None:
    """Withdraw the unsent notifications and appointment reminders about these pairs or visits."""
    is_visit_by_reference = {build_notice_reference(row): isinstance(row, Visit) for row in rows}
    private_notices.cancel_pending_private_notices(list(is_visit_by_reference), now=now)

    visit_references = [reference for reference, is_visit in is_visit_by_reference.items() if is_visit]
    if visit_references:
        appointments.cancel_pending_date_messages(visit_references, now=now)


def _notify_visits_planned_or_cancelled(visits: Iterable[Visit], by: Viewer, now: datetime, *, planned: bool) -> None:
    """Tell helper and resident that visits are planned, or else that they are cancelled."""
    notices = []
    for visit in visits:
        resident = visit.pair.person
        helper = visit.pair.helper.person
        for person, style, other_person in ((resident, TO_HOME, helper), (helper, TO_HELPER, resident)):
            slot = Slot(starts=visit.starts_at, ends=visit.ends_at, place=other_person.name)
            if planned:
                change = DateChange("visit", before=None, after=slot)
            else:
                change = DateChange("visit", before=slot, after=None)
            addressee = direct_recipients.build_person_addressee(person)
            subject = AppointmentSubject(build_notice_reference(visit), style)
            notices.append(DateChangeNotice(addressee, subject, change))

    appointments.announce_date_changes(notices, now=now, by=by)


def notify_visits_called_off(visits: Iterable[Visit], now: datetime) -> None:
    """Tell both sides that their visits are cancelled because the pair ends or pauses.

    Later notifications about the pair do not replace this one.
    """
    _notify_visits_planned_or_cancelled(visits, SYSTEM, now, planned=False)


def record_pair_notified_in_person(pair: Pair, by: Viewer, now: datetime) -> None:
    """Record that a worker personally told helper and resident the news about their pair."""
    private_notices.mark_notifications_told_in_person([build_notice_reference(pair)], by=by, now=now)


def notify_pairs_begun(pairs: Sequence[Pair], now: datetime) -> None:
    """Tell the helper and the resident of each new care pair who the other is."""
    notes = []
    with override("zh-hans"):
        for pair in pairs:
            if pair.first_on and pair.last_on:  # a stand-in's pair; it `covers` that of the absent helper
                days = {"first": format_short_date(pair.first_on), "last": format_short_date(pair.last_on)}
                text = _("%(first)s至%(last)s，由%(helper)s替班看望%(name)s。") % (_get_pair_names(pair) | days)
                people = [pair.person, pair.helper.person]
                if pair.covers:
                    people.append(pair.covers.helper.person)
                notes += [PersonalNote(person, build_notice_reference(pair), text) for person in people]
            else:
                notes += _build_helper_and_resident_messages(
                    pair,
                    _("今后由%(helper)s上门看望您，来之前会先和您约时间。"),
                    _("您已与%(name)s结对，请约时间上门看望。"),
                )

    private_notices.queue_personal_notes(notes, now=now)


def notify_pair_ended(pair: Pair, now: datetime) -> None:
    """Tell both sides that their pair has ended, without saying which side wanted it."""
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        if pair.began_at is None:
            # The pair never began, so only a side that had said yes is told.
            text = _("上次征求您意见的结对未能安排，感谢您的支持。")
            to_home = text if pair.home_yes_at else ""
            to_helper = text if pair.helper_yes_at else ""
            notes = _build_helper_and_resident_messages(pair, to_home, to_helper)
        else:
            notes = _build_helper_and_resident_messages(
                pair,
                _("%(helper)s今后不再上门，已约的走访已取消。如有需要请联系社区。"),
                _("您不用再去%(name)s家了，已约的走访已取消，社工会向您说明。感谢您的付出。"),
            )

    private_notices.queue_personal_notes(notes, now=now)


def notify_stand_in_ended(pair: Pair, now: datetime) -> None:
    """Tell the substitute helper and the resident that the substitution is over."""
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        notes = _build_helper_and_resident_messages(
            pair, to_home=_("%(helper)s的替班已结束。"), to_helper=_("%(name)s家的替班已结束，您不用再上门了，谢谢。")
        )
        private_notices.queue_personal_notes(notes, now=now)


def notify_pair_resumed(pair: Pair, now: datetime) -> None:
    """Tell both sides that their pair continues after a mistake, a pause or an absence.

    If the helper is still away, the absence is announced again.
    """
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        notes = _build_helper_and_resident_messages(
            pair, to_home=_("%(helper)s会继续上门看望您。"), to_helper=_("您与%(name)s的结对已恢复，请继续上门看望。")
        )
        private_notices.queue_personal_notes(notes, now=now)

    notify_helper_absence(pair, now)


def notify_pair_end_undone(pair: Pair, visits: Sequence[Visit], ended_at: datetime, now: datetime) -> int:
    """Send a correction to those already told of a pair's mistaken end, and return how many they are."""
    references = [build_notice_reference(pair), *map(build_notice_reference, visits)]
    # Ending the pair withdrew the messages that were still unsent, so they are queued again. Messages about dates
    # are not restored that way, so the visits, which the end had called off, are announced anew.
    retracting.restore_lapsed_notifications(references, ended_at)
    planned_visits = [visit for visit in visits if visit.began_at is None]
    _notify_visits_planned_or_cancelled(planned_visits, SYSTEM, now, planned=True)

    with override("zh-hans"):
        text = _("抱歉，刚才社区操作有误。%(helper)s会继续看望%(name)s，已约的走访不变。") % _get_pair_names(pair)

    # The notifications created at the very moment `ended_at` are those that announced the end.
    wrong_notifications = retracting.list_notifications_created_at(build_notice_reference(pair), ended_at)
    return retracting.retract_notifications(wrong_notifications, text=text, now=now)


def notify_pair_not_resumed(pair: Pair, stayed: str, now: datetime) -> None:
    """Tell both sides that their pair cannot be restored although a death or move was recorded by mistake.

    `stayed` is the uuid of the person wrongly recorded.
    """
    if pair.began_at is None:
        return

    people = (pair.person, pair.helper.person)
    stayed_name = next(person.name for person in people if str(person.uuid) == stayed)
    with override("zh-hans"):
        text = _("抱歉，社区登记有误，%(who)s仍住在本社区。%(helper)s与%(name)s的结对未能恢复，如有需要请联系社区。")

    placeholders = _get_pair_names(pair) | {"who": stayed_name}
    notes = [PersonalNote(person, build_notice_reference(pair), text % placeholders) for person in people]
    private_notices.queue_personal_notes(notes, now=now)


def notify_helper_absence(pair: Pair, now: datetime, *, changed: bool = False) -> None:
    """Tell a resident the days on which the helper is away; with `changed` this replaces the earlier message."""
    first_on = pair.helper.away_from
    last_on = pair.helper.away_until
    is_stand_in = pair.last_on is not None
    if first_on is None or last_on is None or is_stand_in:
        return

    with override("zh-hans"):
        placeholders = _get_pair_names(pair) | {
            "first": format_short_date(first_on),
            "last": format_short_date(last_on),
        }
        text = _("%(helper)s%(first)s至%(last)s请假，期间如有需要请联系社区。") % placeholders
        if changed:
            private_notices.cancel_pending_private_notices([build_notice_reference(pair)], now=now, kind=AWAY)
            text = _("请假时间有变：%(news)s") % {"news": text}

    note = PersonalNote(pair.person, build_notice_reference(pair), text, kind=AWAY, until=end_of_day(last_on))
    private_notices.queue_personal_notes([note], now=now)


def _notify_helper_only(row: Pair | Visit, text: str, now: datetime) -> None:
    notes = _build_helper_and_resident_messages(row, to_home="", to_helper=text)
    private_notices.queue_personal_notes(notes, now=now)


def notify_visits_paused(pair: Pair, now: datetime) -> None:
    """Tell a helper that the resident is not at home, without saying why."""
    withdraw_pending_notices([pair], now)
    with override("zh-hans"):
        _notify_helper_only(pair, _("%(name)s近期不在家，走访暂停，已约的走访已取消。恢复时社区会通知您。"), now)


def notify_visits_planned(visits: Sequence[Visit], by: Viewer, now: datetime, *, rung: bool = False) -> None:
    """Tell helper and resident of planned visits; nobody is called if they just agreed by phone (`rung`)."""
    _notify_visits_planned_or_cancelled(visits, by, now, planned=True)
    if rung:
        private_notices.mark_calls_as_made([build_notice_reference(visit) for visit in visits], by_ref=by.ref, now=now)


def notify_visit_cancelled(visit: Visit, by: Viewer, now: datetime) -> None:
    """Tell both sides that a visit is cancelled."""
    _notify_visits_planned_or_cancelled([visit], by, now, planned=False)


def notify_visit_denied(visit: Visit, now: datetime) -> None:
    """Tell a helper that a visit could not be confirmed."""
    with override("zh-hans"):
        _notify_helper_only(visit, _("您 %(when)s 到%(name)s家的走访未通过核实，社工会向您了解情况。"), now)


def notify_visit_reassigned(visit: Visit, now: datetime) -> None:
    """Tell a helper that a visit recorded under the wrong name was corrected."""
    with override("zh-hans"):
        _notify_helper_only(visit, _("%(when)s 的走访人员登记有误，现已更正，服务时长将重新计算。"), now)


def notify_follow_up_done(visit: Visit, now: datetime) -> None:
    """Tell a helper that the problem reported on a visit was dealt with."""
    with override("zh-hans"):
        _notify_helper_only(visit, _("您反映的%(name)s家的情况，社区已处理，谢谢您。"), now)


def notify_follow_up_reopened(visit: Visit, now: datetime) -> None:
    """Correct the message that a reported problem was dealt with."""
    with override("zh-hans"):
        _notify_helper_only(visit, _("更正：您反映的%(name)s家的情况，社区仍在处理。"), now)


def notify_partner_erased(pair: Pair, person: int, now: datetime) -> None:
    """Tell the remaining side that a pair has ended, without naming the person whose data is being erased."""
    with override("zh-hans"):
        text = _("您的一个结对已结束，已约的走访已取消。详情请咨询社区。")
        notes = _build_helper_and_resident_messages(pair, text, text)
        private_notices.queue_personal_notes([note for note in notes if note.person.pk != person], now=now)
