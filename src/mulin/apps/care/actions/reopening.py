"""Taking back the result of a follow-up or a call back, by itself or with the note that gave it."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.care.actions import alarms, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.contact_notices import reconcile_contact_notice
from mulin.apps.care.actions.follow_ups import URGENT_REPORTS, is_involved_in_follow_up
from mulin.apps.care.models import URGENT, Ask, FollowUp, Pair, Visit
from mulin.core import gate
from mulin.core.events import ContactsChanged
from mulin.core.gate import Viewer
from mulin.core.people.note_parts import RetractedNote
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require

Kind = FollowUp.Kind
Result = FollowUp.Result
_REACHED_RESULTS = (Result.SPOKE, Result.WENT)
# The other results follow from a record of their own, or have left a further follow-up open.
_REVERSIBLE_RESULTS = (*_REACHED_RESULTS, Result.FAMILY, Result.RESCUE, Result.ARRANGED)


def can_reopen_follow_up(follow_up: FollowUp) -> bool:
    """Return whether a worker's word alone has closed a follow-up whose cause still stands."""
    if follow_up.result not in _REVERSIBLE_RESULTS:
        return False

    if follow_up.visit and follow_up.kind == Kind.DENIED:
        return follow_up.visit.state == Visit.State.DENIED
    if follow_up.visit and follow_up.kind == Kind.LEFT_OPEN:
        return follow_up.visit.left_open
    if follow_up.pair and follow_up.kind == Kind.ENDED:
        return follow_up.pair.state == Pair.State.ENDED
    if follow_up.pair and follow_up.kind == Kind.RESUMED:
        return follow_up.pair.state != Pair.State.ENDED
    return True


def _clear_result(follow_up: FollowUp, now: datetime) -> None:
    Visit.objects.filter(follow_ups=follow_up, asked_at=follow_up.done_at).update(asked_at=None)
    FollowUp.objects.filter(pk=follow_up.pk).update(done_at=None, done_on=None, done_by="", result="")

    # A search ends again at once if somebody has reached the resident meanwhile.
    alarms.on_contacts_changed(ContactsChanged((str(follow_up.person.uuid),), now))
    follow_up.refresh_from_db()

    if follow_up.done_at is None and follow_up.visit and follow_up.kind in URGENT_REPORTS:
        notices.notify_follow_up_reopened(follow_up.visit, now)


def require_follow_up_reopenable(follow_up: FollowUp, by: Viewer) -> None:
    """Refuse to undo a result that is final, or for somebody whom the follow-up concerns."""
    require(not is_involved_in_follow_up(follow_up, by), _("该记录由您登记或与您有关，请交由其他同事处理。"))
    require(can_reopen_follow_up(follow_up), _("该记录已被处理，请刷新页面。"))


def reopen_follow_up(*, row: FollowUp, by: Viewer, now: datetime) -> None:
    """Take back a follow-up's mistaken result."""
    with transaction.atomic():
        follow_up = lock_row_or_404(FollowUp, pk=row.pk)
        gate.require_permission(by, CARE_PERMISSION, follow_up)
        require_follow_up_reopenable(follow_up, by)
        _clear_result(follow_up, now)


def reopen_noted_follow_ups(note: RetractedNote, **_signal: object) -> None:
    """Reopen what a deleted note had closed; after a correction, only the alarms that rested on reaching her."""
    is_theirs = Q(pair__person__in=note.person_ids) | Q(contact__person__in=note.person_ids)
    if note.is_deleted:
        is_affected = is_theirs | Q(pair__helper__person__in=note.person_ids)
    else:
        is_affected = is_theirs & Q(kind__in=URGENT, result__in=_REACHED_RESULTS)

    for follow_up in FollowUp.objects.filter(is_affected, done_at=note.saved_at).order_by("pk"):
        if can_reopen_follow_up(follow_up):
            _clear_result(follow_up, note.now)


def reopen_noted_call_backs(note: RetractedNote, **_signal: object) -> None:
    """Let the residents whose requests a note had answered wait for their call again."""
    saved_with_note = Q(answered_at=note.saved_at) | Q(answer_recorded_at=note.saved_at)
    for ask in Ask.objects.filter(saved_with_note, person__in=note.person_ids):
        same_asks = Ask.objects.filter(person=ask.person_id, contact=ask.contact_id)
        if not same_asks.filter(answered_at=None).exists():  # she may have asked again
            same_asks.filter(pk=ask.pk).update(answered_at=None, answer_recorded_at=None, answered_by="")
            reconcile_contact_notice(ask.pk, actor=ask.answered_by, now=note.now)
