"""What happens to a person's cards and logins when she departs, that is, moves away or dies.

Her cards and her resident login end in either case. A work login is disabled only by her death; after a move it
stays active, and an administrator (the role "steward") gets a task to review it.
"""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from django.db.models import Q, QuerySet
from django.urls import reverse

from mulin.core.access.actions.logins import disable_login, enable_login, end_sessions
from mulin.core.access.models import Card, Login
from mulin.core.access.refusals import LastSteward
from mulin.core.gate import SYSTEM
from mulin.core.people.life_events import DepartureContext, DepartureUndoContext


def list_active_cards(_now: datetime) -> QuerySet[Card]:
    return Card.objects.filter(revoked_at=None)


def list_active_resident_logins(_now: datetime) -> QuerySet[Login]:
    return Login.objects.filter(kind=Login.Kind.RESIDENT, is_active=True)


def end_cards_and_logins(work: DepartureContext) -> None:
    work.update_rows(list_active_cards(work.now).filter(person=work.person), revoked_at=work.now)
    resident_logins = list_active_resident_logins(work.now).filter(person=work.person)
    for login in resident_logins:
        end_sessions(login)
    work.update_rows(resident_logins, is_active=False)

    # A work login is linked to its owner by `person` if her card also opens it, and otherwise by `resident`.
    work_logins = Login.objects.filter(Q(person=work.person) | Q(resident=work.person), is_active=True)
    for login in work_logins.order_by("pk"):
        _hand_over_work_login(work, login)


def _hand_over_work_login(work: DepartureContext, login: Login) -> None:
    """Ask an administrator who takes over a departed person's work account; after a death, disable it first."""
    if work.died:
        with suppress(LastSteward):  # the last administrator stays, or nobody could manage logins
            disable_login(login, by=SYSTEM, now=work.now)
            work.add_undo_note(login.pk)

    task_text = "工作账号，请核实是否停用、由谁接手" if login.is_active else "工作账号已停用，请安排他人接手"
    work.open_vacancy(
        f"login:{login.uuid}",
        task_text,
        place_path=login.home or work.person.place_path,
        url=reverse("access:login", args=[login.uuid]),
        url_verb="access.manage",
        verb="access.manage",
        concerns=work.person,
    )


def restore_cards_and_logins(work: DepartureUndoContext) -> None:
    work.restore_updated_rows()
    for login in Login.objects.filter(pk__in=work.notes).order_by("pk"):  # the work accounts that were disabled
        enable_login(login, by=SYSTEM, now=work.now)


def list_logins_that_death_must_end(_now: datetime) -> QuerySet[Login]:
    """Return the active logins that `mulin verify` reports if their owner has died.

    The last administrator's login stays active after her death. This query does not work out who was the last,
    so it leaves out every login that has ever been granted that role.
    """
    return Login.objects.filter(is_active=True).exclude(role_grants__role="steward")
