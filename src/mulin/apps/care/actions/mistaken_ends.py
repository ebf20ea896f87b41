"""Taking back a ban, a helper's retirement or the end of a resident's care, with the pairs that it ended.

A pair that can no longer come back stays ended. Each action returns the reasons for those.
"""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.db.models import Q, QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.care.actions.assessments import lock_people_for_care
from mulin.apps.care.actions.care_thread import KIND
from mulin.apps.care.actions.pair_resuming import restore_ended_pair
from mulin.apps.care.actions.pairing import discard_pairing_run, lock_pair
from mulin.apps.care.models import Assessment, Ban, Helper, Pair, Run
from mulin.apps.care.policies import CARE_PERMISSION, TRUST
from mulin.apps.care.rules.participants import is_actor_among_people
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Thread
from mulin.core.records.sealed_texts import redact_sealed_texts
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require


def _restore_pairs(pairs: QuerySet[Pair], typed_at: datetime, by: Viewer, now: datetime) -> list[str]:
    was_ended_then = Q(ended_at=typed_at) | Q(end_recorded_at=typed_at)
    obstacles = []
    for pair in pairs.filter(was_ended_then, parted=False).exclude(last_on__lt=to_local_date(now)).order_by("pk"):
        locked_pair = lock_pair(pair)
        try:
            with transaction.atomic():
                _require_uninvolved(by, locked_pair.person, locked_pair.helper.person)
                restore_ended_pair(locked_pair, typed_at, by, now)
        except Refusal as refusal:
            obstacles.append(str(refusal))
    return obstacles


def _require_uninvolved(by: Viewer, *people: Person) -> None:
    require(not is_actor_among_people(by, *people), _("此事与您本人有关，请交由同事办理。"))


def may_lift_ban(viewer: Viewer, ban: Ban) -> bool:
    """Return whether the viewer knows a ban's reason: she may read it, or has written it."""
    path = ban.person.place_path
    return viewer.can(TRUST, path) or (ban.set_by == viewer.ref and viewer.can(CARE_PERMISSION, path))


def lift_ban(*, ban: Ban, was_mistaken: bool, by: Viewer, now: datetime) -> list[str]:
    """Delete a ban and its reason; a mistaken one gives back the pair that it ended."""
    if not may_lift_ban(by, ban):
        raise Http404
    _require_uninvolved(by, ban.person, ban.helper.person)

    with write_to_register(by=by, now=now) as writer:
        lock_row_or_404(Ban, pk=ban.pk).delete()
        # The resident may have moved to another community since.
        thread = Thread.objects.get(
            kind=KIND, entries__verb="kept_apart", entries__payload__contains=str(ban.reason.uuid)
        )
        writer.add_entry(thread, "ban_lifted", {})
        redact_sealed_texts([(thread, ban.reason)], by=by, now=now)

        pairs = Pair.objects.filter(helper=ban.helper, person=ban.person, end=Pair.End.BANNED)
        return _restore_pairs(pairs, ban.set_at, by, now) if was_mistaken else []


def require_retirement_undoable(helper: Helper | None, person: Person) -> None:
    """Refuse unless the person was retired as a helper and still lives here."""
    if helper is None or helper.end_recorded_at is None:
        raise Refusal(_("无法撤回：该操作已撤回，或已有后续操作。"))
    require_not_departed(helper=person)


def undo_helper_retirement(*, person: Person, by: Viewer, now: datetime) -> list[str]:
    """Make a retired helper one again, and drop the plan for successors that is still under review."""
    with write_to_register(by=by, now=now):
        lock_people_for_care([person], by=by)
        helper = lock_row_or_404(Helper, person=person)
        require_retirement_undoable(helper, person)
        assert helper.end_recorded_at  # noqa: S101 - checked above; narrows the type

        Helper.objects.filter(pk=helper.pk).update(left_at=None, end_recorded_at=None)
        for run in gate.filter_visible(Run.objects.filter(left=helper, state=Run.State.PROPOSED), by, "list"):
            discard_pairing_run(run=run, by=by, now=now)
        return _restore_pairs(helper.pairs.filter(end=Pair.End.HELPER), helper.end_recorded_at, by, now)


def require_care_resumable(person: Person, last_assessment: Assessment | None, now: datetime) -> Assessment:
    """Return the assessment with which a person's care ended; refuse if it has not, or she has left or withdrawn."""
    if last_assessment is None or last_assessment.end_recorded_at is None or person.assessments.filter(ended_at=None):
        raise Refusal(_("无法撤回：该操作已撤回，或已有后续操作。"))
    require_not_departed(person)
    require(has_consented(person, Purpose.CARE, now=now), _("本人已撤回同意，须重新征得同意后登记。"))
    return last_assessment


def undo_end_of_care(*, person: Person, by: Viewer, now: datetime) -> list[str]:
    """Put a resident's last assessment in force again, unless she has withdrawn her consent."""
    with transaction.atomic():
        lock_people_for_care([person], by=by)
        assessment = require_care_resumable(person, person.assessments.order_by("pk").last(), now)

        person.assessments.filter(pk=assessment.pk).update(ended_at=None, end_recorded_at=None)
        pairs = person.care_pairs.filter(end__in=[Pair.End.HOME, Pair.End.CONSENT])
        return _restore_pairs(pairs, assessment.end_recorded_at or now, by, now)
