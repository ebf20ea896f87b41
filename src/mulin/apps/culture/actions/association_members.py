"""What an association's officers do about its members: admit them, take a slip back, and hand the lead to one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from django.db import transaction
from django.db.models import QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.associations import (
    LEADER,
    create_memberships,
    lock_association,
    replace_leader,
    require_association_not_closed,
)
from mulin.apps.culture.actions.date_notices import drop_date_notices_for_leavers
from mulin.apps.culture.actions.locking import activity_transaction
from mulin.apps.culture.models import Activity, Association
from mulin.apps.culture.queries import associations as queries
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups import member_actions
from mulin.core.groups.models import Membership
from mulin.core.groups.queries import list_office_holders
from mulin.core.notifications.models import Notification
from mulin.core.people.guests import GuestDetails, create_guest
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.core.records.references import find_referenced_rows
from mulin.core.refusals import CONFIRMATION_PREFIX, Refusal, Unconfirmed, require

_NAMESAKES_CONFIRMED = f"{CONFIRMATION_PREFIX}namesakes"


def _require_no_member_so_named(association: Association, newcomers: Sequence[GuestDetails], by: Viewer) -> None:
    """Ask about a name that the association has already, because nothing else tells its officer of a double."""
    known_keys = set(queries.list_current_memberships(association).values_list("person__name_key", flat=True))
    repeated_names = []
    for newcomer in newcomers:
        name_key = build_name_key(newcomer.name)
        if name_key in known_keys:
            repeated_names.append(newcomer.name)
        known_keys.add(name_key)

    if repeated_names and _NAMESAKES_CONFIRMED not in by.confirmations:
        message = _("名单里已经有%(names)s。如是同一个人，请删去这一行；如是同名的另一位，请勾选后再提交。")
        raise Unconfirmed(message % {"names": _("、").join(repeated_names)}, (_NAMESAKES_CONFIRMED,))


def admit_association_members(
    *, number: str, newcomers: Sequence[Person | GuestDetails], by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Add members for an officer, who must not learn from any answer or list who is on the roll.

    A `Person` is the holder of a card that she was shown. Everybody else becomes a new guest, whom the workers' task
    for namesakes then joins to a resident's record.
    """
    with transaction.atomic():
        association = lock_association(number, by)
        require_association_not_closed(association)
        require(newcomers, _("请填写新成员的姓名。"))
        card_holders = [newcomer for newcomer in newcomers if isinstance(newcomer, Person)]
        named_people = [newcomer for newcomer in newcomers if isinstance(newcomer, GuestDetails)]
        require(not any(holder.has_stopped_taking_part for holder in card_holders), _("该邻里卡已停用，请改填姓名。"))

        create_memberships(association, card_holders, now, on=on)
        _require_no_member_so_named(association, named_people, by)
        new_guests = [
            create_guest(name=named.name, phone=named.phone, place_path=association.group.place_path, now=now)
            for named in named_people
        ]
        create_memberships(association, new_guests, now, on=on)


def _drop_unsent_date_notices(association: Association, person: Person, now: datetime) -> None:
    """Spare somebody who is no longer a member the pending messages about the association's dates."""
    pending_numbers = Notification.objects.filter(person=person, done_at=None).values("about")
    activities = Activity.objects.filter(group=association.group, thread__number__in=pending_numbers)
    for number in activities.order_by("pk").values_list("thread__number", flat=True):
        with activity_transaction(number, by=SYSTEM, now=now) as locked:
            drop_date_notices_for_leavers(locked, [person])


def _get_recent_membership(memberships: QuerySet[Membership], person: Person) -> Membership:
    membership = memberships.filter(person=person).select_related("group", "person").first()
    if membership is None:
        raise Refusal(_("这条登记已经不能撤销，请刷新页面。"))
    return membership


def undo_association_admission(*, number: str, person: Person, by: Viewer, now: datetime) -> None:
    """Delete a membership that was lately entered by mistake, with a guest's record that has no other use."""
    with transaction.atomic():
        association = lock_association(number, by)
        require_association_not_closed(association)
        membership = _get_recent_membership(queries.list_recent_admissions(association, now), person)
        member_actions.delete_mistaken_membership(membership=membership, by=SYSTEM, now=now)
        _drop_unsent_date_notices(association, person, now)

        if person.guest and not find_referenced_rows([person], but=("notifications.Notification",)):
            person.delete()


def undo_association_leaving(*, number: str, person: Person, by: Viewer, now: datetime) -> None:
    """Let a membership go on whose end was lately entered by mistake."""
    with transaction.atomic():
        association = lock_association(number, by)
        require_association_not_closed(association)
        membership = _get_recent_membership(queries.list_recent_leavings(association, now), person)
        membership.ends_on = None
        membership.end_recorded_at = None
        membership.save(update_fields=["ends_on", "end_recorded_at"])


def may_hand_over_association(association: Association, by: Viewer, today: date) -> bool:
    """Return whether the viewer is the association's leader, which she still is on the day that she hands it over."""
    if not by.person:
        return False
    return list_office_holders(association.group, today).filter(title=LEADER, person__uuid=by.person).exists()


def hand_over_association(*, number: str, leader: Person, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Let an association's leader pass it to a member who can sign in to run it."""
    with transaction.atomic():
        association = lock_association(number, by)
        if not may_hand_over_association(association, by, to_local_date(now)):
            raise Http404

        require_association_not_closed(association)
        is_member = queries.list_current_memberships(association).filter(person=leader).exists()
        require(is_member, _("只能交给本社团的成员。"))
        is_resident = not leader.guest and leader.left_on is None
        require(
            is_resident and leader.cards.filter(revoked_at=None).exists(),
            _("%(name)s还不能凭邻里卡登录管理社团。请到社区窗口办卡，或请社工办理交接。") % {"name": leader.name},
        )
        replace_leader(association, leader, by, now, on)
