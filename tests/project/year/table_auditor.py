"""An independent reader of the tables. It uses no rule, query or action of the apps; each check yields faults."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from django.apps import apps
from django.db.models import Q, QuerySet

LIVE = ~Q(phase__in=["closed", "merged"])
# What is not finished. Each row has the model, the condition under which a row of it is unfinished, and the column
# that holds the key by which it must be found on somebody's list of tasks.
OPEN = (
    ("meetings.Meeting", ~Q(state__in=["confirmed", "cancelled"]), "thread__number"),
    ("deliberation.Motion", Q(state="passed", resolution=None), "meeting__thread__number"),
    ("deliberation.Resolution", Q(state__in=["passed", "posted"]), "thread__number"),
    ("deliberation.ResolutionObjection", Q(answer=""), "resolution__thread__number"),
    ("deliberation.Duty", Q(number="", done_at=None, resolution__state="in_force"), "uuid"),
    ("voice.Matter", Q(phase__in=["done", "explained"]), "thread__number"),
    ("care.FollowUp", Q(done_at=None), "uuid"),
    ("care.Pair", Q(state="proposed"), "uuid"),
    # An ended visit waits to be confirmed. One at which nobody was met is not checked here; `_find_missing_next_steps`
    # requires a follow-up for it instead.
    ("care.Visit", Q(state="ended") & ~Q(outcome="nobody"), "uuid"),
    ("timebank.Help", Q(state__in=["asked", "given", "confirmed", "held"]), "uuid"),  # a favour in the time bank
    ("timebank.Application", Q(state="asked"), "uuid"),
    ("press.Article", Q(state="review") | Q(unreviewed_at__isnull=False), "thread__number"),
)
# News that is not about a commitment or a meeting: kind, model, column of the time, columns of the people, condition.
OTHER_NEWS = (
    ("answer", "deliberation.Opinion", "answered_at", ["seat__person"], Q()),
    ("objection", "deliberation.ResolutionObjection", "answered_at", ["person"], Q()),
    ("pair", "care.Pair", "began_at", ["person", "helper__person"], Q()),
    ("parting", "care.Pair", "ended_at", ["person", "helper__person"], ~Q(began_at=None)),
    ("visit", "care.Visit", "planned_at", ["pair__person", "pair__helper__person"], Q()),
    ("denial", "care.Visit", "confirmed_at", ["pair__helper__person"], Q(state="denied")),
    ("favour", "timebank.Help", "planned_at", ["served", "helper"], Q(requested=True)),
    ("application", "timebank.Application", "decided_at", ["person"], Q()),
)

# Anybody, a party too, may turn these down: that approves nothing.
TURNED_DOWN = {
    "care.Visit": Q(state="denied"),
    "timebank.Help": Q(state="refused"),
    "timebank.Application": Q(state="refused", kind="carry"),
    "press.Review": Q(verdict="returned"),
}


class News(NamedTuple):
    """An event that people must be told of."""

    kind: str
    at: datetime | None  # None while it has not happened
    person_ids: list[int]


def rows(model: str, *conditions: Q, **columns: Any) -> QuerySet[Any]:
    return apps.get_model(model).objects.filter(*conditions, **columns)


def _normalize_reference(reference: object) -> str:
    """Make a number, a UUID with or without hyphens, and an actor's "login:<uuid>" comparable."""
    return str(reference).removeprefix("login:").replace("-", "")


def find_ownerless_steps(task_keys: Iterable[str], now: datetime) -> Iterator[str]:
    """Yield each unfinished thing that is on nobody's list, or that has no next step.

    `task_keys` has the keys of everything that stands, with a day, on anybody's list.
    """
    listed_keys = set(map(_normalize_reference, task_keys))
    today = now.date()
    paired_people = rows("care.Pair", ~Q(state="ended")).values("person")
    # These rows have the form of `OPEN`. They need an owner only from a certain day, or while nobody is paired.
    overdue = (
        # A promise whose day has come, and that was neither kept nor dropped.
        ("voice.Commitment", Q(delivered_at=None, dropped_at=None, due_on__lte=today), "matter__thread__number"),
        # A favour whose planned time is over, and that was not recorded as given.
        ("timebank.Help", Q(state="planned", planned_until__lt=now), "uuid"),
        # A visit that should have ended more than two days ago.
        ("care.Visit", Q(state__in=["planned", "begun"], ends_at__lt=now - timedelta(days=2)), "uuid"),
        # A resident who is assessed as needing care, and has no helper.
        (
            "care.Assessment",
            Q(ended_at=None, person__left_on=None, expires_on__gte=today) & ~Q(person__in=paired_people),
            "uuid",
        ),
    )
    for model, condition, column in (*OPEN, *overdue):
        for key in rows(model, condition).values_list(column, flat=True):
            if _normalize_reference(key) not in listed_keys:
                yield f"{model} {key} is on nobody's list"

    yield from _find_missing_next_steps()


def _find_missing_next_steps() -> Iterator[str]:
    for matter in rows("voice.Matter", LIVE, due_at=None, window_ends=None):
        yield f"matter {matter.pk} has no day"

    # A duty's `number` is that of its matter, if it has one.
    for duty in rows("deliberation.Duty", ~Q(number=""), resolution__state="in_force"):
        if not rows("voice.Commitment", matter__thread__number=duty.number, owner=duty.owner_id).exists():
            yield f"duty {duty.pk} became no promise"

    for item in rows("meetings.AgendaItem", postponed=True):
        if not rows("meetings.AgendaItem", title=item.title, meeting__state="wanted", pk__gt=item.pk).exists():
            yield f"item {item.pk} did not come back"

    for visit in rows("care.Visit", Q(state="denied") | ~Q(outcome__in=["", "well"])):
        follows_visit = Q(visit=visit)
        if visit.outcome == "nobody":  # a search that is under way serves a second shut door too
            is_unfinished = Q(done_at=None) | Q(done_at__gte=visit.ended_at)
            follows_visit |= Q(is_unfinished, pair=visit.pair_id, kind__in=["nobody", "missing"])
        if not rows("care.FollowUp", follows_visit, owner__isnull=False).exists():
            yield f"nobody follows visit {visit.pk} up"

    for pair in rows("care.Pair", state="active", next_due=None):
        yield f"pair {pair.pk} has no next day"


def _list_news() -> Iterator[News]:
    """Yield every event that somebody must be told of. A matter's speaker is the resident who reported it."""
    speaker_by_matter = dict(rows("voice.VoiceLink").values_list("matter__thread__number", "voice__speaker"))
    for commitment in rows("voice.Commitment").select_related("matter__thread"):
        speaker = speaker_by_matter[commitment.matter.thread.number]
        yield News("promise", commitment.promised_at, [speaker])
        yield News("delivery", commitment.delivered_at, [speaker])

    for meeting in rows("meetings.Meeting", starts_at__isnull=False):
        items_about_matters = rows("meetings.AgendaItem", ~Q(about=""), meeting=meeting)  # `about` is a matter's number
        reporters = [speaker_by_matter[item.about] for item in items_about_matters]
        yield from _list_meeting_news(meeting, reporters)

    for kind, model, time_column, person_columns, condition in OTHER_NEWS:
        for at, *person_ids in rows(model, condition).values_list(time_column, *person_columns):
            yield News(kind, at, person_ids)


def _list_meeting_news(meeting: Any, reporters: list[int]) -> Iterator[News]:
    """Yield the events of a meeting and its resolutions. `reporters` raised the matters on its agenda."""
    roll = list(meeting.roll.values_list("person", flat=True))
    everybody = reporters + roll
    entries = rows("records.Entry", thread=meeting.thread_id).order_by("seq")
    for index, entry in enumerate(entries.filter(verb__in=["called", "cancelled"])):
        # The simulation calls a meeting first and adds people to its roll afterwards, so they miss the first call.
        is_first_call = index == 0
        yield News(entry.verb, entry.at, reporters if is_first_call else everybody)

    if last_enlisting := entries.filter(verb="enlisted").last():  # people were added to the roll
        # Reporters were told when the meeting was called. The committee's members belong to it by their office.
        invited = meeting.roll.exclude(Q(capacity="committee") | Q(person__in=reporters))
        yield News("invitation", last_enlisting.at, list(invited.values_list("person", flat=True)))

    if first_decision := entries.filter(verb="disposed").first():
        yield News("decision", first_decision.at, everybody)

    for resolution in rows("deliberation.Resolution", meeting=meeting):
        yield News("posting", resolution.posted_at, everybody)
        yield News("in force", resolution.in_force_at, everybody)
        for duty in resolution.duties.all():
            yield News("due day", duty.reminded_at, everybody)


def list_kinds_of_news() -> set[str]:
    return {kind for kind, at, people in _list_news() if at and people}


def find_unnotified_people(absent: set[tuple[int, Any]]) -> Iterator[str]:
    """Yield each event of which somebody concerned got no notification.

    An action stamps its notifications with its own time, and each action of the simulation has a time of its own. So a
    person was told of an event if she has a notification with exactly the event's time.

    `absent` has people and the days on which they counted as dead or gone; they need not be told on those days. Nor
    need staff, who know what they did themselves.
    """
    notifications = set(rows("notifications.Notification").values_list("person", "at"))
    staff = set(rows("access.Login", kind="staff").values_list("person", flat=True))
    for kind, at, people in _list_news():
        if not at:
            continue
        for person in set(people) - staff:
            was_told = (person, at) in notifications
            if not was_told and (person, at.date()) not in absent:
                yield f"person {person} was not told of the {kind} at {at}"


def find_self_approvals() -> Iterator[str]:
    """Yield each check that was made by a party to it. A login and the resident it belongs to are one person."""
    logins = rows("access.Login", ~Q(person=None)).values_list("uuid", "person__uuid")
    person_by_login = {_normalize_reference(login): _normalize_reference(person) for login, person in logins}

    def identify(reference: object) -> str:
        key = _normalize_reference(reference)
        return person_by_login.get(key, key)

    for check, checker, parties in _list_checks():
        party_keys = [identify(party) for party in parties]
        if checker and identify(checker) in party_keys:
            yield f"one person on both sides: {check}"


def _list_checks() -> Iterator[tuple[str, str, Iterable[object]]]:
    """Yield each check as its name, who made it, and the parties who may not have made it."""
    yield from _list_checks_in_columns()
    yield from _list_checks_in_entries()


def _list_checks_in_columns() -> Iterator[tuple[str, str, Iterable[object]]]:
    """Yield the checks for which one row names both the checker and the parties."""
    for model, checker_column, party_columns in (
        ("care.Visit", "confirmer", ["recorder", "began_by", "pair__helper__person__uuid"]),
        ("timebank.Help", "approver", ["recorder", "helper__uuid", "served__uuid"]),
        ("timebank.Help", "confirmer", ["recorder", "helper__uuid"]),
        ("timebank.Application", "decided_by", ["entered_by", "person__uuid"]),
        ("press.Review", "by", ["article__made_by"]),
    ):
        for checker, *parties in rows(model, ~TURNED_DOWN[model]).values_list(checker_column, *party_columns):
            yield f"{model}.{checker_column}", checker, parties

    # Whoever arranged help may approve it only if a colleague recorded it.
    staff = {_normalize_reference(uuid) for uuid in rows("access.Login", kind="staff").values_list("uuid", flat=True)}
    approved_help = rows("timebank.Help", ~TURNED_DOWN["timebank.Help"])
    for approver, arranger, recorder in approved_help.values_list("approver", "arranger", "recorder"):
        if _normalize_reference(recorder) not in staff:
            yield "timebank.Help.approver", approver, [arranger]


def _list_checks_in_entries() -> Iterator[tuple[str, str, Iterable[object]]]:
    """Yield the checks that are entries of a thread. The parties took the earlier steps that it checks."""
    answers = rows("records.Entry", verb__in=["accepted", "delivered"])
    for entry in rows("records.Entry", verb="judged"):
        checked_entries = answers.filter(thread=entry.thread_id, pk__lt=entry.pk)
        yield entry.verb, entry.actor, checked_entries.values_list("actor", flat=True)
