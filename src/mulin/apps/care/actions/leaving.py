"""Ending pairs: a helper leaves, help is no longer needed, two people are kept apart, or consent is withdrawn."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.acts import acting
from mulin.apps.care.actions.faces import drop
from mulin.apps.care.actions.needing import VERB
from mulin.apps.care.actions.pairing import close, held, need_side, propose
from mulin.apps.care.models import OPEN, Assessment, Ban, FollowUp, Helper, Pair, Run, Visit
from mulin.apps.care.queries.matching import kept_apart
from mulin.apps.care.queries.walking import TOO_FAR_S, building, find_unmeasured, seconds
from mulin.apps.care.rules.people import among
from mulin.core import gate
from mulin.core.events import ConsentWithdrawn, PeopleMoved, PersonLeft, PersonStayed, subscribe
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.availability import BusyPeriod, require_helpers_available
from mulin.core.people.models import Person, Purpose
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records.sealed import store_sealed_text
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require

LONGEST = 500


def end_pair(*, pair: Pair, side: str, by: Viewer, now: datetime) -> None:
    """End a pair at one side's wish; the two people are not proposed to each other again."""
    with transaction.atomic():
        row = held(pair)
        need_side(by, row, side)
        require(row.state in OPEN, _("这一对已经结束了。"))
        close(row, Pair.End.HELPER if side == "helper" else Pair.End.HOME, now, parted=True)


def withdraw(*, pair: Pair, by: Viewer, now: datetime) -> None:
    """Withdraw a proposed pair, as when nobody answers or the helper is full; it may be proposed again."""
    with transaction.atomic():
        row = held(pair)
        gate.require_permission(by, VERB, row)
        require(row.state == Pair.State.PROPOSED, _("这一对已经不在等答复了。"))
        close(row, Pair.End.WITHDRAWN, now)


def allow_again(*, pair: Pair, by: Viewer, now: datetime) -> None:  # noqa: ARG001 - as every action
    """Let two people who parted be paired again, after a change of mind or a mistake. A ban stays in force."""
    gate.require_permission(by, VERB, pair)
    own = among(by, pair.person.uuid, pair.helper.person.uuid)
    require(not own, _("您是这一对里的一方，另一方愿不愿意，要请同事去问。"))
    Pair.objects.filter(helper=pair.helper_id, person=pair.person_id).update(parted=False)


def needs_nobody(*, person: Person, by: Viewer, now: datetime) -> None:
    """Record that a resident no longer needs a helper, ending the assessment and the pairs."""
    require_permission_at(by, VERB, person.place_path)
    with transaction.atomic():
        stop_needing(person=person, end=Pair.End.HOME, now=now)


def leave(*, helper: Helper, by: Viewer, now: datetime) -> Run | None:
    """Retire a helper and end the pairs at once; return the pairing run that proposes successors, or None."""
    require_permission_at(by, VERB, helper.person.place_path)
    with write_to_register(by=by, now=now):  # without pairs nothing is entered, so no thread may be opened
        row = Helper.objects.select_for_update().get(pk=helper.pk)
        require(row.left_at is None, _("已经不做帮扶人了。"))
        pairs = list(row.pairs.filter(state__in=OPEN).select_related("person"))
        homes = {get_community_path(pair.person.place_path) for pair in pairs}
        # Households in several communities need a run for the whole sub-district.
        path = homes.pop() if len(homes) == 1 else helper.person.place_path.partition("/")[0] + "/"
        run = propose(path=path, by=by, now=now, leaves=row) if pairs and by.can(VERB, path) else None
        for pair in pairs:
            close(pair, Pair.End.HELPER, now)
        drop(row=row, by=by, now=now)
        row.left_at = now
        row.save(update_fields=["left_at"])
    return run


def keep_apart(*, helper: Helper, person: Person, side: str, reason: str, by: Viewer, now: datetime) -> Ban:
    """Ban a helper and a resident from being paired; the reason is sealed, even from the care workers."""
    require_permission_at(by, VERB, person.place_path)
    words = reason.strip()
    require(words and len(words) <= LONGEST, _("请写明理由，最多 500 个字。只有书记看得到。"))
    require(side in Ban.Side.values, _("请选是谁提出来的。"))
    with acting(person.place_path, by=by, now=now) as acts:
        require(not Ban.objects.filter(helper=helper, person=person).exists(), _("这两位已经分开了。"))
        sealed, told = store_sealed_text(words)
        row = Ban.objects.create(helper=helper, person=person, side=side, reason=sealed, set_at=now, set_by=by.ref)
        for pair in Pair.objects.filter(helper=helper, person=person, state__in=OPEN):
            close(pair, Pair.End.BANNED, now)
        acts.add_entry("kept_apart", **told)
    return row


def keep_people_apart(*, one: Person, other: Person, side: str, reason: str, by: Viewer, now: datetime) -> list[Ban]:
    """Ban two people from being paired in advance, whichever of them is the helper."""
    require(one != other, _("这是同一个人。"))
    helpers = Helper.objects.filter(person__in=[one, other], left_at=None).select_related("person").order_by("pk")
    require(helpers, _("这两位都不是帮扶人，不会配到一起。"))
    with transaction.atomic():
        return [
            keep_apart(helper=row, person=other if row.person == one else one, side=side, reason=reason, by=by, now=now)
            for row in helpers
        ]


def stop_needing(*, person: Person, end: str, now: datetime) -> None:
    """End a resident's needs assessment and all of the resident's open pairs."""
    Assessment.objects.filter(person=person, ended_at=None).update(ended_at=now)
    for pair in Pair.objects.filter(person=person, state__in=OPEN):
        close(pair, end, now)


def part(*, now: datetime) -> int:
    """End the pairs in which either side has moved away or died, and return how many.

    Called when the departure is recorded, and by the scheduler for departures that came from an import.
    """
    gone = Q(person__left_on__isnull=False) | Q(helper__person__left_on__isnull=False)
    pairs = list(Pair.objects.filter(gone, state__in=OPEN).select_related("person"))
    if not pairs:
        return 0
    with transaction.atomic():
        for pair in pairs:
            close(pair, Pair.End.HELPER if pair.person.left_on is None else Pair.End.HOME, now)
    return len(pairs)


def _withdrawn(event: ConsentWithdrawn) -> None:
    if event.purpose == Purpose.CARE:
        stop_needing(person=Person.objects.get(uuid=event.person), end=Pair.End.CONSENT, now=event.at)


def _left(event: PersonLeft) -> None:
    part(now=event.at)


def _stayed(event: PersonStayed) -> None:
    """Restore the pairs that a mistaken departure ended, and their visits where the helper is still free."""
    # Her death closed an urgent follow-up, so nobody has seen her yet.
    closed = FollowUp.objects.filter(pair__person__uuid=event.person, result=FollowUp.Result.DIED)
    closed.update(done_at=None, done_by="", result="")
    hers = Q(person__uuid=event.person) | Q(helper__person__uuid=event.person)
    gone = (
        Q(person__left_on__isnull=False) | Q(helper__person__left_on__isnull=False) | Q(helper__left_at__isnull=False)
    )
    ended = Pair.objects.filter(
        hers, state=Pair.State.ENDED, ended_at=event.left_at, end__in=[Pair.End.HELPER, Pair.End.HOME]
    )
    for pair in ended.exclude(gone).select_related("helper__person", "person").order_by("pk"):
        if not _can_go_on(pair, event.left_at):
            notices.not_resumed(pair, event.person, event.at)
            continue
        pair.state = Pair.State.ACTIVE if pair.began_at else Pair.State.PROPOSED
        pair.end, pair.ended_at = "", None
        pair.save(update_fields=["state", "end", "ended_at"])
        if pair.began_at is None:
            notices.outdated([pair], event.at)
            continue
        notices.resumed(pair, event.at)
        if not follow_ups.drop(pair.follow_ups.filter(kind=FollowUp.Kind.ENDED), event.at):
            follow_ups.start(FollowUp.Kind.RESUMED, pair, event.at)  # a worker has passed the wrong news on
        back = visit_again(pair, event.left_at, event.at)
        notices.planned([visit for visit in back if visit.began_at is None], SYSTEM, event.at)


def _can_go_on(pair: Pair, since: datetime) -> bool:
    """Return whether the resident still wants help, nobody has taken over, and the helper has capacity."""
    standing = Pair.objects.filter(state__in=OPEN)
    taken_over = Q(helper=pair.helper_id) | Q(began_at__gt=since)
    return (
        standing.filter(helper=pair.helper_id).count() < pair.helper.capacity
        and not standing.filter(taken_over, person=pair.person_id).exists()
        and Assessment.objects.filter(person=pair.person_id, ended_at=None).exists()
        and (str(pair.helper.uuid), pair.person_id) not in kept_apart([pair.person_id])
    )


def visit_again(pair: Pair, ended_at: datetime, now: datetime) -> list[Visit]:
    """Restore the visits that a pair's end cancelled; a visit that somebody called off stays cancelled."""
    back = []
    for visit in pair.visits.filter(pair_ended_at=ended_at, ends_at__gt=now, ended_at=None).order_by("starts_at"):
        with suppress(Refusal):
            require_helpers_available([BusyPeriod(pair.helper.person_id, visit.starts_at, visit.ends_at)])
            visit.state, visit.pair_ended_at = Visit.State.BEGUN if visit.began_at else Visit.State.PLANNED, None
            visit.save(update_fields=["state", "pair_ended_at"])
            back.append(visit)
    return back


def _moved(event: PeopleMoved) -> None:
    """Recompute the walking time of pairs after a move, so that workers see which now live too far apart."""
    hers = Q(person__uuid__in=event.people) | Q(helper__person__uuid__in=event.people)
    for pair in Pair.objects.filter(hers, state__in=OPEN).select_related("person__place", "helper__person__place"):
        home, start = building(pair.person.place), building(pair.helper.person.place)
        walk = int(seconds([home], [start], event.at)[0, 0])
        pair.walk = walk if walk >= 0 else TOO_FAR_S
        pair.walk_guessed = bool(find_unmeasured([home, start], event.at))
        pair.save(update_fields=["walk", "walk_guessed"])


def register() -> None:
    """Subscribe to withdrawn consents, moves, departures and deaths, and to corrections of those."""
    subscribe(ConsentWithdrawn, _withdrawn)
    subscribe(PersonLeft, _left)
    subscribe(PersonStayed, _stayed)
    subscribe(PeopleMoved, _moved)
