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
    """Return when one side's end of an active pair was typed; None for any other end, such as a ban."""
    is_voluntary = pair.parted and pair.began_at and pair.end in {Pair.End.HELPER, Pair.End.HOME}
    return (pair.end_recorded_at or pair.ended_at) if is_voluntary else None


def undo_pair_end(*, pair: Pair, by: Viewer, now: datetime) -> int:
    """Restore an ended pair with its visits; return how many people had been told and get a correction."""
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        side = HELPER if locked_pair.end == Pair.End.HELPER else HOME
        require_may_act_for_side(by, locked_pair, side)
        ended_at = undo_window.require_undo_window(find_voluntary_pair_end_time(locked_pair), now)
        # The actor speaks for the side that ended the pair. A care worker who is the pair's other side may not do so.
        other_person = locked_pair.person if side == HELPER else locked_pair.helper.person
        require(not is_actor_among_people(by, other_person), _("您是结对的一方，请由同事征求另一方的意见。"))

        return restore_ended_pair(locked_pair, ended_at, by, now)


def restore_ended_pair(pair: Pair, ended_at: datetime, by: Viewer, now: datetime) -> int:
    """Put a locked pair back as it was before the end typed at `ended_at`; return how many get a correction."""
    helper = Helper.objects.select_for_update(no_key=True).get(pk=pair.helper_id)
    _require_pair_restorable(pair, helper, ended_at)
    if pair.began_at is None:
        Pair.objects.filter(pk=pair.pk).update(state=Pair.State.PROPOSED, end="", ended_at=None, end_recorded_at=None)
        notices.withdraw_pending_notices([pair], now)
        return 0

    is_helper_full = helper.pairs.filter(state=Pair.State.ACTIVE).count() >= helper.capacity
    if is_helper_full:
        require(_was_extra_pair(pair, helper, ended_at), _("帮扶人已另行结对且户数已满，无法撤销。"))
        _raise_capacity_for_stand_in(helper)
        pair.extra = True
    _withdraw_replacement_proposals(pair, helper, ended_at, now)

    pair.state = Pair.State.ACTIVE
    pair.end = ""
    pair.ended_at = None
    pair.end_recorded_at = None
    pair.parted = False
    pair.save(update_fields=["state", "end", "ended_at", "end_recorded_at", "parted", "extra"])

    cancelled_visits = list(pair.visits.filter(pair_ended_at=ended_at))
    restored_visits = restore_cancelled_visits(pair, ended_at, now)
    corrected_count = notices.notify_pair_end_undone(pair, restored_visits, ended_at, now)
    # The correction tells both sides that their booked visits will take place after all. A visit that could
    # not be restored is an exception to that, so its cancellation is announced again.
    for visit in cancelled_visits:
        if visit not in restored_visits:
            notices.notify_visit_cancelled(visit, by, now)

    _correct_follow_up_about_end(pair, now)

    return corrected_count


def _correct_follow_up_about_end(pair: Pair, now: datetime) -> None:
    """Close the ENDED follow-up, which is the task that a worker got at the end: to tell both sides about it.

    If the worker has already done that task, a RESUMED follow-up asks to tell them that the pair goes on.
    """
    closed_count = follow_ups.close_obsolete_follow_ups(pair.follow_ups.filter(kind=FollowUp.Kind.ENDED), now)
    if not closed_count:
        follow_ups.create_follow_up(FollowUp.Kind.RESUMED, pair, now)


def _require_pair_restorable(pair: Pair, helper: Helper, ended_at: datetime) -> None:
    """Refuse if either side has left care, the two are barred, or another helper has taken over.

    This also clears the pair's `parted` flag in the database, so it must run inside the caller's transaction.
    """
    helper_remains = helper.left_at is None and not pair.helper.person.has_stopped_taking_part
    both_remain = helper_remains and pair.person.left_on is None
    needs_help = Assessment.objects.filter(person=pair.person_id, ended_at=None).exists()
    require(both_remain and needs_help, _("其中一方已退出帮扶，无法撤销。"))

    # A ban bars two people, and so does any `parted` pair of theirs. This pair's own parting is what is being
    # undone, so it is cleared before the check. A refusal rolls the change back.
    Pair.objects.filter(pk=pair.pk).update(parted=False)
    require((str(helper.uuid), pair.person_id) not in list_barred_pairings([pair.person_id]), _("两人已设置回避。"))

    resident_pairs = Pair.objects.filter(person=pair.person_id, state__in=OPEN)
    # An entered pair may have begun long before it was typed.
    successors = resident_pairs.filter(Q(began_at__gte=ended_at) | Q(made_at__gte=ended_at, pinned=True))
    is_asked_again = pair.began_at is None and resident_pairs.filter(made_at__gt=ended_at).exists()
    require(not successors.exists() and not is_asked_again, _("该户已由其他帮扶人接手，无法撤销。"))


def _withdraw_replacement_proposals(pair: Pair, helper: Helper, ended_at: datetime, now: datetime) -> None:
    # A successor was proposed after the end for the same role: as the regular helper (`covers` is None for both)
    # or as the stand-in for the same regular pair.
    is_successor = Q(made_at__gte=ended_at, covers=pair.covers_id)
    is_duplicate = Q(helper=helper)  # two people can have only one open pair
    proposed_pairs = Pair.objects.filter(person=pair.person_id, state=Pair.State.PROPOSED)
    for proposed_pair in proposed_pairs.filter(is_successor | is_duplicate):
        close_pair(proposed_pair, Pair.End.WITHDRAWN, now)


def _was_extra_pair(pair: Pair, full_helper: Helper, ended_at: datetime) -> bool:
    """Return whether a full helper's ended pair was `extra`. The flag cannot tell, because the end has cleared it.

    For example, a helper has capacity 2 and two active pairs. If both began before this pair ended, this pair was a
    third one, and so an extra. If one began afterwards, it is taken to have filled the place that this pair left.
    """
    is_stand_in = pair.last_on is not None
    pairs_begun_after_end = full_helper.pairs.filter(state=Pair.State.ACTIVE, began_at__gte=ended_at)
    return is_stand_in and not pairs_begun_after_end.exists()


def _raise_capacity_for_stand_in(helper: Helper) -> None:
    helper.capacity += 1
    helper.save(update_fields=["capacity"])
