"""Undoing the end of a pair.

A pair is marked `parted` when one side chose to end it, which bars the two people from being paired again.

A stand-in visits a resident while the regular helper is away. Only a stand-in's pair has `last_on` (its last day)
and `covers` (the regular pair). It is `extra` if the stand-in's capacity was raised by one to make room for it.
"""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.pair_ending import restore_cancelled_visits
from mulin.apps.care.actions.pairing import HELPER, HOME, close_pair, lock_pair, require_may_act_for_side
from mulin.apps.care.models import OPEN, Assessment, FollowUp, Helper, Pair
from mulin.apps.care.queries.matching import list_barred_pairings
from mulin.apps.care.rules.participants import is_actor_among_people
from mulin.core.gate import Viewer
from mulin.core.records import undo_window
from mulin.core.refusals import require


def find_voluntary_pair_end_time(pair: Pair) -> datetime | None:
    """Return when one side ended an active pair; None for any other end, such as a ban or withdrawn consent."""
    is_voluntary = pair.parted and pair.began_at and pair.end in {Pair.End.HELPER, Pair.End.HOME}
    return pair.ended_at if is_voluntary else None


def undo_pair_end(*, pair: Pair, by: Viewer, now: datetime) -> int:
    """Restore an ended pair with its visits; return how many people had been told and get a correction."""
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        side = HELPER if locked_pair.end == Pair.End.HELPER else HOME
        require_may_act_for_side(by, locked_pair, side)
        ended_at = undo_window.require_undo_window(find_voluntary_pair_end_time(locked_pair), now)
        other_person = locked_pair.person if side == HELPER else locked_pair.helper.person
        require(not is_actor_among_people(by, other_person.uuid), _("您是该结对的一方，另一方的意见须由同事征求。"))

        _prepare_pair_restore(locked_pair, ended_at, now)  # may set `locked_pair.extra`, which is saved below
        locked_pair.state = Pair.State.ACTIVE
        locked_pair.end = ""
        locked_pair.ended_at = None
        locked_pair.parted = False
        locked_pair.save(update_fields=["state", "end", "ended_at", "parted", "extra"])

        cancelled_visits = list(locked_pair.visits.filter(pair_ended_at=ended_at))
        restored_visits = restore_cancelled_visits(locked_pair, ended_at, now)
        corrected_count = notices.notify_pair_end_undone(locked_pair, restored_visits, ended_at, now)
        # The correction tells both sides that their booked visits will take place after all. A visit that could
        # not be restored is an exception to that, so its cancellation is announced again.
        for visit in cancelled_visits:
            if visit not in restored_visits:
                notices.notify_visit_cancelled(visit, by, now)

        closed_count = follow_ups.close_obsolete_follow_ups(
            locked_pair.follow_ups.filter(kind=FollowUp.Kind.ENDED), now
        )
        if not closed_count:  # a worker has already passed the wrong news on
            follow_ups.create_follow_up(FollowUp.Kind.RESUMED, locked_pair, now)

    return corrected_count


def _prepare_pair_restore(pair: Pair, ended_at: datetime, now: datetime) -> None:
    """Refuse if an ended pair can no longer be restored; otherwise make room for it.

    Making room may raise the helper's capacity and set `pair.extra`, which the caller saves. Pairs that were
    proposed in its place are withdrawn.
    """
    helper = Helper.objects.select_for_update(no_key=True).get(pk=pair.helper_id)
    both_remain = helper.left_at is None and pair.helper.person.left_on is None and pair.person.left_on is None
    needs_help = Assessment.objects.filter(person=pair.person_id, ended_at=None).exists()
    require(both_remain and needs_help, _("其中一方已退出帮扶，无法撤销。"))

    # A ban bars two people, and so does any `parted` pair of theirs. This pair's own parting is what is being
    # undone, so it is cleared before the check. A refusal rolls the change back.
    Pair.objects.filter(pk=pair.pk).update(parted=False)
    require((str(helper.uuid), pair.person_id) not in list_barred_pairings([pair.person_id]), _("两人已设置回避。"))

    resident_pairs = Pair.objects.filter(person=pair.person_id, state__in=OPEN)
    require(not resident_pairs.filter(began_at__gte=ended_at).exists(), _("该户已由其他帮扶人接手，无法撤销。"))

    _make_room_for_pair(pair, helper, ended_at)

    # A successor was proposed after the end for the same role: as the regular helper (`covers` is None for both)
    # or as the stand-in for the same regular pair.
    is_successor = Q(made_at__gte=ended_at, covers=pair.covers_id)
    is_duplicate = Q(helper=helper)  # two people can have only one open pair
    for proposed_pair in resident_pairs.filter(is_successor | is_duplicate, state=Pair.State.PROPOSED):
        close_pair(proposed_pair, Pair.End.WITHDRAWN, now)


def _make_room_for_pair(pair: Pair, helper: Helper, ended_at: datetime) -> None:
    """Refuse if the helper is at full capacity, unless the pair was `extra`; then raise the capacity again."""
    active_pairs = helper.pairs.filter(state=Pair.State.ACTIVE)
    if active_pairs.count() < helper.capacity:
        return

    # Ending an `extra` pair clears the flag and lowers the capacity, so the flag has to be inferred. A stand-in who
    # is full although no pair has begun since the end can only have had room for this pair as an extra one.
    is_stand_in = pair.last_on is not None
    was_extra_stand_in = is_stand_in and not active_pairs.filter(began_at__gte=ended_at).exists()
    require(was_extra_stand_in, _("帮扶人已另行结对且户数已满，无法撤销。"))

    pair.extra = True
    helper.capacity += 1
    helper.save(update_fields=["capacity"])
