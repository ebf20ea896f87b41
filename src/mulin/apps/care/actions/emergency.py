"""Emergency access: a worker sees a household in another place for one day, and a second person reviews it."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta

from django.db import transaction
from django.http import Http404
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions.care_thread import KIND, care_transaction
from mulin.apps.care.models import Emergency
from mulin.apps.care.policies import match_emergencies_in_review_scope
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import RoleGrant
from mulin.core.access.second_person import describe_task_taker
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.contacts import Contact
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import (
    choose_duty_phone,
    find_community_of_path,
    find_subdistrict,
    get_community_path,
    list_path_prefixes,
)
from mulin.core.records.models import Thread
from mulin.core.refusals import Refusal, require

ACCESS_DURATION = timedelta(hours=24)  # also the time allowed for the review
TRUST = "care.trust"  # the permission to review an emergency access
# Emergency access has no permission of its own: whoever may confirm care visits in any place may open one.
EMERGENCY = "care.confirm"
REVIEWER_ROLES = [role.code for role in ROLES.values() if TRUST in role.verbs]


def open_emergency_access(*, person: Person, reason: str, by: Viewer, now: datetime) -> Emergency:
    """Give a worker from another place one day's access to a resident's address, telephone and needs.

    The public register records that it happened, and why. The community's trusted reviewer is telephoned and
    must review it.
    """
    if not by.can_somewhere(EMERGENCY):
        raise Http404

    require(reason in Emergency.Reason.values, _("请选择调阅事由。"))
    with care_transaction(person.place_path, by=by, now=now) as entries:
        emergency = Emergency.objects.create(
            person=person, reason=reason, opened_by=by.ref, opened_at=now, until=now + ACCESS_DURATION
        )
        entries.add_entry("glass_broken", why=reason)

        number = entries.thread.number
        community_path = get_community_path(person.place_path)
        message_values = {
            "who": by.name,
            "why": emergency.get_reason_display(),
            "hours": ACCESS_DURATION // timedelta(hours=1),
        }
        # An addressee without a `person` is looked up later by its `number`. For care threads, the notifications
        # app does that by calling `find_emergency_reviewers`, which is registered in `apps.py`.
        notifications.queue_notifications(
            app=KIND,
            about=number,
            text=_("%(who)s紧急调阅了一户居民的资料：%(why)s。请在 %(hours)s 小时内复核。") % message_values,
            drafts=[notifications.Addressee(number, person=None, place_path=community_path, phone=True)],
            now=now,
        )

    return emergency


def require_not_own_access(emergency: Emergency, by: Viewer) -> None:
    """Refuse to let a worker review an emergency access that she opened herself."""
    if by.ref == emergency.opened_by:
        why = _("不能复核自己的调阅，请交由他人复核。")
        reviewer = describe_task_taker("care.emergency", emergency.uuid, emergency.person.place_path, hands_over=False)
        raise Refusal(f"{why} {reviewer}")


def review_emergency_access(*, emergency: Emergency, by: Viewer, now: datetime) -> None:
    """Record that a second person has reviewed the reason for an emergency access."""
    place_path = emergency.person.place_path
    if not Emergency.objects.filter(match_emergencies_in_review_scope(by), pk=emergency.pk).exists():
        require_permission_at(by, TRUST, place_path)
    require_not_own_access(emergency, by)

    with transaction.atomic():
        Emergency.objects.filter(pk=emergency.pk, seen_at=None).update(seen_by=by.ref, seen_at=now)
        community_path = get_community_path(place_path)
        # A community's emergencies share one thread, so its calls lapse only after the last review.
        if not Emergency.objects.filter(person__place_path__startswith=community_path, seen_at=None).exists():
            for number in Thread.objects.filter(kind=KIND, place_path=community_path).values_list("number", flat=True):
                notifications.cancel_notifications_about(number=number, about=number, now=now)


def find_emergency_reviewers(numbers: Iterable[str]) -> dict[str, Contact]:
    """Return the worker who reviews emergency access and can be telephoned, keyed by care thread number."""
    reviewers = {}
    for thread in Thread.objects.filter(kind=KIND, number__in=list(numbers)):
        community = find_community_of_path(thread.place_path)
        grants = RoleGrant.objects.current(to_local_date(timezone.now())).filter(
            role__in=REVIEWER_ROLES, place__path__in=list_path_prefixes(thread.place_path)
        )
        # The nearest place first; there the latest grant, since a stand-in is appointed after the person replaced.
        grant = grants.select_related("login").order_by("-place__path", "-pk").first()
        if community is not None and grant is not None:
            phone = choose_duty_phone(community, find_subdistrict())
            reviewers[thread.number] = Contact(
                name=grant.login.display_name,
                door=community.title,
                phone=phone,
                subject=grant.login.uuid,
                page=reverse("care:glass"),
            )

    return reviewers
