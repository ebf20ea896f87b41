"""Sending a circular, correcting it, and ending or withdrawing it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from uuid import UUID

from django.db import transaction
from django.db.models import Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.circulars import rules
from mulin.core.circulars.actions.files import set_files
from mulin.core.circulars.kinds import Delivery, Workload, get_circular_kind
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.policies import SEND_PERMISSION
from mulin.core.circulars.queries import SUBMITTED
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, is_community_alone
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require


@dataclass(frozen=True, kw_only=True)
class CircularTerms:
    """What the office says, to whom and by when. `file_uuids` name uploads or the files of any circular."""

    title: str
    communities: Sequence[Place]
    text: str = ""
    due_on: date | None = None
    file_uuids: Collection[UUID] = ()


def get_sending_place(viewer: Viewer) -> Place:
    """Return the sub-district if the viewer sends circulars for it; a community alone has nobody to send to."""
    subdistrict = find_subdistrict()
    if subdistrict is None or not viewer.can(SEND_PERMISSION, subdistrict.path) or is_community_alone():
        raise Http404
    return subdistrict


def lock_circular(circular: Circular, viewer: Viewer) -> Circular:
    """Lock and reload a circular that the viewer manages."""
    gate.require_permission(viewer, "steer", circular)
    return lock_row_or_404(Circular, pk=circular.pk)


def _create_answers(circular: Circular, communities: Sequence[Place], row_counts: Mapping[str, int]) -> None:
    Answer.objects.bulk_create(
        Answer(
            circular=circular,
            place=community,
            place_path=community.path,
            due_on=circular.due_on,
            first_row_count=row_counts.get(community.path, 0),
        )
        for community in communities
    )


def send_circular(
    *,
    kind: str,
    terms: CircularTerms,
    by: Viewer,
    now: datetime,
    workload: Workload | None = None,
    deliver: Delivery | None = None,
    key: str = "",
) -> Circular:
    """Send a circular. That of a form or a table comes with what it asks, and with what gives it to the communities."""
    subdistrict = get_sending_place(by)
    today = to_local_date(now)
    due_on = None if kind == Circular.Kind.NOTICE else terms.due_on
    require(terms.communities, _("请至少选择一个社区。"))
    if kind != Circular.Kind.NOTICE:
        rules.require_deadline(due_on, today)

    with transaction.atomic():
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return Circular.objects.get(uuid=earlier_uuid)

        circular = Circular.objects.create(
            place_path=subdistrict.path,
            kind=kind,
            title=terms.title,
            text=terms.text,
            due_on=due_on,
            last_day=rules.compute_last_day(due_on, today),
            filled_column_count=workload.filled_column_count if workload else 0,
            added_column_count=len(workload.added_columns) if workload else 0,
            sent_by=by.ref,
            sent_at=now,
        )
        _create_answers(circular, terms.communities, workload.row_counts if workload else {})
        set_files(circular, terms.file_uuids, by, now)
        if deliver:
            deliver(circular, terms.communities)
        idempotency.store_form_token_result(key, str(circular.uuid))
    return circular


def _move_deadline(circular: Circular, due_on: date) -> None:
    """Give all answers a new deadline; a returned one keeps the time that its return gave it."""
    has_own_later_day = Q(state=Answer.State.RETURNED, due_on__gt=max(due_on, circular.due_on or due_on))
    circular.answers.exclude(has_own_later_day).update(due_on=due_on, reminded_on=None)
    circular.due_on = due_on


def _change_communities(circular: Circular, communities: Sequence[Place], by: Viewer, now: datetime) -> None:
    kind = get_circular_kind(circular.kind)
    answers = list(circular.answers.select_related("place"))

    # A community that has been merged is no longer among those to choose from.
    excused_answers = [answer for answer in answers if not answer.place.ended_on and answer.place not in communities]
    for answer in excused_answers:
        require(not answer.is_submitted, _("%(place)s已报送，不能去掉。") % {"place": answer.place.title})

    asked_places = {answer.place for answer in answers}
    if new_communities := [community for community in communities if community not in asked_places]:
        kind.add_communities(circular, new_communities, by, now)
        _create_answers(circular, new_communities, {})

    kind.excuse_answers(excused_answers, by, now)
    circular.answers.filter(pk__in=[answer.pk for answer in excused_answers]).delete()


def update_circular(*, circular: Circular, terms: CircularTerms, by: Viewer, now: datetime) -> None:
    """Correct a circular, or change its deadline or its communities; one that has ended runs again.

    New words, new files or less time make it unread again for those who have yet to answer.
    """
    today = to_local_date(now)
    with transaction.atomic():
        stored = lock_circular(circular, by)
        rules.require_not_withdrawn(stored)
        require(terms.communities, _("请至少选择一个社区。"))

        is_news = set_files(stored, terms.file_uuids, by, now)
        is_news |= (terms.title, terms.text) != (stored.title, stored.text)
        is_reopened = not stored.is_running(today)
        if not stored.is_notice and (terms.due_on != stored.due_on or is_reopened):
            rules.require_deadline(terms.due_on, today)
            due_on = terms.due_on or today
            is_news |= due_on < (stored.due_on or date.max)
            _move_deadline(stored, due_on)
            stored.last_day = rules.compute_last_day(due_on, today)
        elif is_reopened:
            stored.last_day = rules.compute_last_day(None, today)

        if is_news:
            stored.corrected_at = now
            stored.answers.filter(state=Answer.State.READ).update(state=Answer.State.UNREAD)
        stored.title = terms.title
        stored.text = terms.text
        stored.ended_at = None
        stored.save()
        _change_communities(stored, terms.communities, by, now)


def end_circular(*, circular: Circular, by: Viewer, now: datetime) -> None:
    """End a circular, whose rows then leave every 待办."""
    gate.require_permission(by, "steer", circular)
    Circular.objects.filter(pk=circular.pk, ended_at=None).update(ended_at=now)


def require_withdrawable(circular: Circular, today: date) -> None:
    """Refuse to withdraw what has ended or has been answered."""
    rules.require_running(circular, today)
    require(not circular.answers.filter(SUBMITTED).exists(), _("已有社区报送，不能撤销。可以修改内容，或者结束。"))


def withdraw_circular(*, circular: Circular, by: Viewer, now: datetime) -> None:
    """Withdraw a circular that was sent by mistake. The communities are shown that under 街道通知."""
    with transaction.atomic():
        stored = lock_circular(circular, by)
        require_withdrawable(stored, to_local_date(now))
        stored.ended_at = now
        stored.is_withdrawn = True
        stored.save(update_fields=["ended_at", "is_withdrawn"])
        get_circular_kind(stored.kind).excuse_answers(list(stored.answers.all()), by, now)


def record_joined_download(*, circular: Circular, by: Viewer, now: datetime) -> None:
    """Note that the office has the joined file, so that it can be told of later changes."""
    gate.require_permission(by, "steer", circular)
    Circular.objects.filter(pk=circular.pk).update(downloaded_at=now)
