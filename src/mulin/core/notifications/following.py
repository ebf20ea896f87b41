"""Following a matter or a meeting: a follower is notified of each step but has no say in the assessment.

Writes no register entry.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.db.models import Q, QuerySet
from django.http import Http404

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications.models import Follow, build_recipient_filter
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.records.models import Thread

_FOLLOWERS = Follow.objects.values_list("person_id", flat=True)


def _require_self_or_worker(by: Viewer, person: Person) -> None:
    if str(person.uuid) != by.person and not by.can("people.edit", person.place_path):
        raise Http404


def follow_thread(*, thread: Thread, person: Person, by: Viewer, now: datetime, comes: bool = False) -> None:
    """Subscribe a resident to a public thread's notifications; a worker may do so on the resident's behalf.

    For a meeting, `comes` is the promise to attend.
    """
    _require_self_or_worker(by, person)
    if not thread.public:
        raise Http404
    require_not_departed(person)

    columns = {"comes": comes, "at": now, "recorded_by": by.ref}
    Follow.objects.update_or_create(thread=thread, person=person, defaults=columns)


def unfollow_thread(*, thread: Thread, person: Person, by: Viewer) -> bool:
    """Stop notifying a resident about a thread; return whether the resident had followed it."""
    _require_self_or_worker(by, person)
    deleted_count, _counts_by_model = list_thread_subscriptions([thread.number]).filter(person=person).delete()
    return deleted_count > 0


def list_thread_subscriptions(numbers: Collection[str], *, gone_too: bool = False) -> QuerySet[Follow]:
    """List the subscriptions to these threads and those merged into them; `gone_too` includes departed people."""
    follows = Follow.objects.filter(Q(thread__number__in=numbers) | Q(thread__continues_in__in=numbers))
    if not gone_too:
        follows = follows.filter(build_recipient_filter())
    return follows.select_related("person", "thread").order_by("pk")


def list_thread_followers(number: str) -> list[Person]:
    """List the residents who follow one thread; their ids are queried first, as most threads have none."""
    person_ids = list(_FOLLOWERS.filter(Q(thread__number=number) | Q(thread__continues_in=number)))
    if not person_ids:
        return []
    return list(Person.objects.filter(pk__in=person_ids, left_on=None).order_by("pk"))


def list_threads_followed_by_viewer(viewer: Viewer) -> QuerySet[Follow]:
    """List the threads that the viewer follows, most recently changed first."""
    follows = gate.filter_visible(
        Follow.objects.filter(person__uuid=viewer.person, thread__public=True), viewer, "list"
    )
    return follows.select_related("thread").order_by("-thread__changed_at", "-pk")
