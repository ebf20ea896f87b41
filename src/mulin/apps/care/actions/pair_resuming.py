"""Undoing the end of a pair."""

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
    wished = pair.parted and pair.began_at and pair.end in {Pair.End.HELPER, Pair.End.HOME}
    return pair.ended_at if wished else None


def undo_pair_end(*, pair: Pair, by: Viewer, now: datetime) -> int:
    """Restore an ended pair with its visits; return how many people had been told and get a correction."""
    with transaction.atomic():
        row = lock_pair(pair)
        side = HELPER if row.end == Pair.End.HELPER else HOME
        require_may_act_for_side(by, row, side)
        ended_at = undo_window.require_undo_window(find_voluntary_pair_end_time(row), now)
        other = row.person if side == HELPER else row.helper.person
        require(not is_actor_among_people(by, other.uuid), _("您是该结对的一方，另一方的意见须由同事征求。"))
        _prepare_pair_restore(row, ended_at, now)
        row.state = Pair.State.ACTIVE
        row.end = ""
        row.ended_at = None
        row.parted = False
        row.save(update_fields=["state", "end", "ended_at", "parted", "extra"])
        cancelled = list(row.visits.filter(pair_ended_at=ended_at))
        back = restore_cancelled_visits(row, ended_at, now)
        heard = notices.notify_pair_end_undone(row, back, ended_at, now)
        for visit in cancelled:
            if visit not in back:
                notices.notify_visit_cancelled(visit, by, now)
        if not follow_ups.close_obsolete_follow_ups(row.follow_ups.filter(kind=FollowUp.Kind.ENDED), now):
            follow_ups.create_follow_up(FollowUp.Kind.RESUMED, row, now)  # a worker has passed the wrong news on
    return heard


def _prepare_pair_restore(row: Pair, ended_at: datetime, now: datetime) -> None:
    """Refuse if an ended pair can no longer be restored; otherwise withdraw its proposed successors."""
    helper = Helper.objects.select_for_update(no_key=True).get(pk=row.helper_id)
    here = helper.left_at is None and row.helper.person.left_on is None and row.person.left_on is None
    wanted = Assessment.objects.filter(person=row.person_id, ended_at=None).exists()
    require(here and wanted, _("其中一方已退出帮扶，无法撤销。"))
    # Clear this pair's own parting first, or the next check would count it as keeping the two apart.
    Pair.objects.filter(pk=row.pk).update(parted=False)
    require((str(helper.uuid), row.person_id) not in list_barred_pairings([row.person_id]), _("两人已设置回避。"))
    others = Pair.objects.filter(person=row.person_id, state__in=OPEN)
    require(not others.filter(began_at__gte=ended_at).exists(), _("该户已由其他帮扶人接手，无法撤销。"))
    running = helper.pairs.filter(state=Pair.State.ACTIVE)
    if running.count() >= helper.capacity:
        stood_in = row.last_on and not running.filter(began_at__gte=ended_at).exists()
        require(stood_in, _("帮扶人已另行结对且户数已满，无法撤销。"))
        # the end had taken her extra household away
        row.extra = True
        helper.capacity = helper.capacity + 1
        helper.save(update_fields=["capacity"])
    successors = Q(made_at__gte=ended_at, covers=row.covers_id) | Q(helper=helper)
    for asked in others.filter(successors, state=Pair.State.PROPOSED):
        close_pair(asked, Pair.End.WITHDRAWN, now)
