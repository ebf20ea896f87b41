"""Who takes a step that checks another: a colleague, the office, or somebody to whom it is handed."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple
from uuid import UUID

from django.db.models import Exists, F, OuterRef, TextField, Value
from django.db.models.functions import Cast, Replace
from django.db.models.lookups import Contains, StartsWith
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _

from mulin.core.access.absences import load_absences
from mulin.core.access.capabilities import ROLES, SUPERVISOR, Role
from mulin.core.access.handed_steps import can_be_handed_over, list_takers
from mulin.core.access.models import RoleGrant
from mulin.core.access.viewers import HeldRole, Staff, list_role_verbs, load_staff
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.refusals import Refusal


class _Holder(NamedTuple):
    """Somebody who holds a permission, and the role that gives it."""

    viewer: Viewer
    role: Role | None  # None: she has it only if the step is handed to her


def strip_hyphens(column: F) -> Replace:
    """Return a column as text without hyphens, in which a uuid reads the same on both databases."""
    return Replace(Cast(column, TextField()), Value("-"), Value(""), output_field=TextField())


def match_secretarys_step(actors_column: str, place_column: str) -> Exists:
    """Return the condition that a column of actor references names a secretary of the row's community.

    A secretary checks her colleagues' work, so the check of her own falls to any of them.
    """
    grants = RoleGrant.objects.current(timezone.localdate()).filter(
        Contains(strip_hyphens(OuterRef(actors_column)), strip_hyphens(F("login__uuid"))),
        StartsWith(Cast(OuterRef(place_column), TextField()), F("place__path")),
        role="secretary",
    )
    return Exists(grants)


def _list_holders(staff: Staff, permission: str, path: str, *, hands_over: bool) -> list[_Holder]:
    """Return who holds a permission at a place, or anywhere if `path` is empty, in the order of being asked."""
    absences = load_absences(timezone.localdate())

    def rank_role(role: HeldRole) -> tuple[bool, int, int]:
        is_away = absences.find_colleague_at_work(role.ref) != role.ref
        return is_away, -len(role.path), -len(ROLES[role.code].verbs)

    roles = [role for role in staff.roles if permission in list_role_verbs(role.code)]
    if path:
        roles = [role for role in roles if path.startswith(role.path)]
    holders = [_Holder(staff.viewers[role.ref], ROLES[role.code]) for role in sorted(roles, key=rank_role)]
    if not hands_over:
        return holders

    takers = [_Holder(taker.with_grant(permission, path), None) for taker in list_takers(staff, permission, path)]
    return holders + takers


def _choose_role_to_grant(permission: str, *, hands_over: bool) -> Role:
    if hands_over and can_be_handed_over(permission) and permission != "marks.approve":
        return ROLES[SUPERVISOR]
    return min((role for role in ROLES.values() if permission in role.verbs), key=lambda role: len(role.verbs))


def _describe_holder(holder: _Holder | None, staff: Staff, permission: str, *, hands_over: bool = True) -> str:
    if holder and holder.role:
        return _("可由%(name)s（%(role)s）办理。") % {"name": holder.viewer.name, "role": holder.role.name}
    if holder:
        return _("可通过“交给他人办理”交给%(name)s。") % {"name": holder.viewer.name}

    administrators = (staff.viewers[role.ref].name for role in staff.roles if role.code == "steward")
    message = _("目前无人可以办理。请管理员%(name)s为未经手此事的人授予“%(role)s”角色。")
    role = _choose_role_to_grant(permission, hands_over=hands_over)
    return message % {"name": next(administrators, ""), "role": role.name}


def describe_second_person(
    permission: str, path: str, is_barred: Callable[[Viewer], object], *, hands_over: bool = True, way_out: str = ""
) -> str:
    """Return a sentence that names who can take a step, or says how to appoint somebody.

    `hands_over` is false for a step that cannot be handed over, though others of its permission can.
    `way_out` is said in place of how to appoint somebody.
    """
    staff = load_staff(timezone.localdate())
    holders = _list_holders(staff, permission, path, hands_over=hands_over)
    free_holder = next((holder for holder in holders if not is_barred(holder.viewer)), None)
    if way_out and not free_holder:
        return way_out
    return _describe_holder(free_holder, staff, permission, hands_over=hands_over)


def describe_task_taker(type_name: str, key: str | UUID, path: str = "", *, hands_over: bool = True) -> str:
    """Return that sentence for an open task, whose own query knows who must stand aside."""
    kind = next(kind for kind in tasks.list_task_types() if kind.name == type_name)
    today = timezone.localdate()
    staff = load_staff(today)
    holders = _list_holders(staff, kind.verb, path, hands_over=hands_over)

    spellings = (str(key), key.hex) if isinstance(key, UUID) else (key,)  # PostgreSQL's and SQLite's
    wanted_tasks = [tasks.Task(kind, text="", key=spelling, due=today, stored_key=spelling) for spelling in spellings]
    pairs = [(holder.viewer, task) for holder in holders for task in wanted_tasks]
    free_refs = {viewer.ref for viewer, _task in tasks.find_listed_tasks(pairs, now=timezone.now())}

    free_holders = (holder for holder in holders if holder.viewer.ref in free_refs)
    return _describe_holder(next(free_holders, None), staff, kind.verb, hands_over=hands_over)


def require_second_person(
    by: Viewer,
    permission: str,
    path: str,
    *,
    is_barred: Callable[[Viewer], object],
    why: str | Promise,
    hands_over: bool = True,
) -> None:
    """Refuse an actor who must stand aside, and say who can act instead."""
    if is_barred(by):
        raise Refusal(f"{why} {describe_second_person(permission, path, is_barred, hands_over=hands_over)}")
