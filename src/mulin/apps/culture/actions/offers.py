"""Offering free places to people on an activity's waiting list.

The time to answer starts when the first person of a party has been told of the offer.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db.models import F, Max, Min, OuterRef, Subquery
from django.urls import reverse

from mulin.apps.culture.actions.holding import ActivityTransaction, activity_transaction, spoken
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries import lists
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications import deadlines, kinds, personal
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.short_forms import ShortMessage, TemplateKind, format_brief_time
from mulin.core.places.open_days import OpenDays
from mulin.core.records.days import end_of_day, start_of_day, to_local_date

State = SignUp.State
KIND = "culture.offer"
TO_ANSWER = deadlines.TimeAllowance(days=1, working_days=1, hourly=True)
NOON, BEFORE_START = timedelta(hours=12), timedelta(hours=3)
TO_GIVE = timedelta(hours=2)  # a worker who has just kept a place has somebody in mind


def about(row: SignUp) -> str:
    """Return the reference under which notifications about a sign-up are stored."""
    return personal.format_arrangement_reference("BM", row.uuid)


def find_last_start(activity: Activity) -> datetime | None:
    """Return when an activity's last date begins, after which a place is of no use."""
    last: datetime | None = activity.occasions.filter(cancelled=False).aggregate(at=Max("starts_at"))["at"]
    return last


def _set(rows: Sequence[SignUp], **values: object) -> None:
    SignUp.objects.filter(pk__in=[row.pk for row in rows]).update(**values)


def _word(activity: Activity, until: datetime) -> MessageWording:
    text = f"空出了名额，轮到您了。要来的话，请在{spoken(until)}以前回个话，打电话或者到窗口都行。"
    short = ShortMessage(
        f"轮到您了，{format_brief_time(until)}前回话", TemplateKind.ANSWER, activity.title, "有名额了", until
    )
    return MessageWording(f"“{activity.title}”：{text}", short)


def _find_head(party: Sequence[SignUp]) -> SignUp | None:
    return next((row for row in party if row.person_id), None)


def _announce(held: ActivityTransaction, rows: Sequence[SignUp], until: datetime) -> None:
    wording, link = _word(held.activity, until), reverse("culture:activity", args=[held.activity.number])
    personal.withdraw_pending_notes([about(row) for row in rows], now=held.writer.now)
    notes = [
        personal.PersonalNote(row.person, about(row), wording.text, kind=KIND, short=wording.short, link=link)
        for row in rows
        if row.person
    ]
    personal.queue_personal_notes(notes, now=held.writer.now)


def _list_open_offers() -> list[SignUp]:
    """Return the rows of every open offer, each with the `last_start` of its activity."""
    dates = Occasion.objects.filter(activity=OuterRef("activity"), cancelled=False).order_by("-starts_at")
    rows = SignUp.objects.filter(state=State.OFFERED).annotate(last_start=Subquery(dates.values("starts_at")[:1]))
    return list(rows.select_related("activity").order_by("pk"))


def _reword(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    offers, open_days = {about(row): row for row in _list_open_offers()}, OpenDays()
    worded: dict[int, MessageWording | None] = dict.fromkeys(message.pk for message in messages)
    for message in messages:
        if (row := offers.get(message.about)) and (latest := vars(row)["last_start"]):
            rung = deadlines.is_delivered_by_worker(message)
            until = deadlines.compute_response_deadline(TO_ANSWER, now, rung=rung, latest=latest, open_days=open_days)
            if row.offer_until and not row.untold:
                until = min(row.offer_until, latest)
            worded[message.pk] = _word(row.activity, until) if until > now else None
    return worded


def _start_clock(message: Notification, now: datetime) -> None:
    for party in lists.parties(_list_open_offers()):
        head = _find_head(party)
        if head and head.untold and about(head) == message.about:
            latest = vars(head)["last_start"]
            until = deadlines.compute_response_deadline(
                TO_ANSWER, now, rung=deadlines.is_delivered_by_worker(message), latest=latest
            )
            _set(party, untold=False, offer_until=until)
            Activity.objects.filter(pk=head.activity_id).update(look_at=now)


def record_told(*, number: str, code: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that an organiser told a party of its offer, which starts the time to answer."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        party = list(held.activity.sign_ups.filter(code=code, state=State.OFFERED, untold=True))
        if party:
            until = deadlines.compute_response_deadline(
                TO_ANSWER, now, rung=True, latest=find_last_start(held.activity)
            )
            _set(party, untold=False, offer_until=until)
            personal.mark_told_by_worker([about(row) for row in party], by=by, now=now)
            Activity.objects.filter(pk=held.activity.pk).update(look_at=now)


def take_back_all(held: ActivityTransaction) -> None:
    """Withdraw every open offer of an activity that no longer takes place.

    The people keep their turn in case the activity is reinstated.
    """
    _take_back(list(held.activity.sign_ups.filter(state=State.OFFERED)), held.writer.now)


def _take_back(rows: Sequence[SignUp], now: datetime) -> None:
    if rows:
        _set(rows, state=State.WAITING, untold=False)
        personal.withdraw_pending_notes([about(row) for row in rows], now=now)


def _review(held: ActivityTransaction, party: list[SignUp], latest: datetime, if_told_now: datetime) -> None:
    """Let an open offer lapse, or renew its deadline if the party is not yet told or the dates changed."""
    now, head, until = held.writer.now, _find_head(party), party[0].offer_until or latest
    if party[0].untold:
        if latest <= now:
            _take_back(party, now)
            return
        _set(party, offer_until=if_told_now)
        if head and (about(head), head.person_id) not in deadlines.list_undelivered_recipients(KIND):
            _announce(held, [head], if_told_now)
    elif latest <= now < until:  # the last dates were cancelled, and may be put back
        _take_back(party, now)
    elif until <= now:
        _set(party, state=State.LAPSED)
        personal.withdraw_pending_notes([about(row) for row in party], now=now)
        if latest > now:
            held.notify_people((row.person, about(row), "没有等到您回话，名额给了下一位。") for row in party)
    elif latest < until:
        _set(party, untold=True, offer_until=if_told_now)
        _announce(held, party, if_told_now)


def _compute_release(held: ActivityTransaction) -> datetime:
    """Return when unused reserved places go to the waiting list: noon on the working day before the start."""
    activity = held.activity
    first: datetime = activity.occasions.filter(cancelled=False).aggregate(at=Min("starts_at"))["at"]
    noon = start_of_day(OpenDays().calendar.subtract_working_days(to_local_date(first), 1)) + NOON
    if activity.closed_on:
        noon = max(noon, end_of_day(activity.closed_on) + NOON)
    changes = (line for line in held.writer.list_thread_entries(activity.thread) if line.verb == "places_changed")
    return max([min(noon, first - BEFORE_START), *(line.at + TO_GIVE for line in changes if line.actor != SYSTEM.ref)])


def _offer_free_places(held: ActivityTransaction, until: datetime) -> datetime | None:
    """Offer free places to the next parties that fit; return when reserved places will be released."""
    activity = held.activity
    waiting = activity.sign_ups.filter(state=State.WAITING).select_related("person")
    parties = lists.parties(waiting.order_by(F("rank").asc(nulls_last=True), "pk"))
    if not parties:
        return None
    free = left = lists.free(activity)
    empty = activity.kept and activity.kept - activity.sign_ups.filter(kept=True, state=State.IN).count()
    release = _compute_release(held) if empty else None
    if release and release <= held.writer.now:
        left, release = left + empty, None
    offered: list[SignUp] = []
    for party in parties:
        if len(party) <= left:
            left -= len(party)
            offered += party
    if len(offered) > max(free, 0):
        activity.kept -= len(offered) - free
        activity.save(update_fields=["kept"])
        held.writer.add_entry(activity.thread, "places_changed", {"places": activity.places, "kept": activity.kept})
    if offered:
        _set(offered, state=State.OFFERED, untold=True, offer_until=until)
        _announce(held, offered, until)
    return release


def pass_on(held: ActivityTransaction) -> datetime | None:
    """End expired offers and make new ones; return when the activity next needs processing."""
    activity, now = held.activity, held.writer.now
    offered = activity.sign_ups.filter(state=State.OFFERED)
    if not activity.sign_ups.filter(state__in=(State.OFFERED, State.WAITING)).exists():
        return None
    latest = find_last_start(activity)
    if latest is None:
        take_back_all(held)
        return None
    if_told_now = deadlines.compute_response_deadline(TO_ANSWER, now, rung=True, latest=latest)
    for party in lists.parties(offered.select_related("person").order_by("pk")):
        _review(held, party, latest, if_told_now)
    release = _offer_free_places(held, if_told_now) if latest > now else None
    tonight = end_of_day(to_local_date(now))
    ends = (min(until, tonight) if untold else until for until, untold in offered.values_list("offer_until", "untold"))  # type: ignore[type-var]
    return min(filter(None, (release, *ends)), default=None)


def register() -> None:
    """Register the offer notification, which is reworded on delivery and starts the time to answer."""
    kinds.register(kinds.NotificationKind(KIND, reword=_reword, on_told=_start_clock))
