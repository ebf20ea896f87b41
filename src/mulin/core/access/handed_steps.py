"""Steps that can be handed to somebody who lacks their permission. It then holds for that one record only."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from django.db.models import Q, QuerySet
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.core.access.capabilities import SUPERVISOR
from mulin.core.access.models import Login, RoleGrant, TakenTask
from mulin.core.access.viewers import Staff
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.records import tasks
from mulin.core.web.routes import resolve_route

_PERIOD = timedelta(days=14)
_TAKERS_ROLES = ("secretary", "worker", SUPERVISOR)  # in the order of being asked


@dataclass(frozen=True)
class Step:
    """What the taker of a step may do on a record's page; the action "" is a form that names none."""

    title: str | Promise
    permission: str
    actions: tuple[str, ...]
    views: tuple[str, ...] = ()  # further pages with the record's number
    roll_views: tuple[str, ...] = ()  # the same, only for a taker who may look residents up anyway
    has_several_forms: bool = False  # it ends when it is handed back, not with the first form
    is_list: bool = False  # all communities share its address, and each may have its own taker


# By the name of the record's page.
STEPS = {
    "timebank:help": Step(
        _("审核服务时长"), "hours.keep", ("next", "confirm", "approve", "new", "refuse", "right", "wrong", "answer")
    ),
    "timebank:application": Step(_("审核用卡申请"), "hours.keep", ("agree", "decline")),
    "timebank:account": Step(_("冲正"), "hours.keep", ("undo",)),
    "care:confirming": Step(_("核实走访"), "care.confirm", ("", "confirm"), has_several_forms=True, is_list=True),
    "care:follow_up": Step(_("跟进帮扶"), "care.work", ("uphold", "again")),
    "voice:judge_desk": Step(_("回访"), "voice.judge", ("", "correct_day"), views=("voice:phone",)),
    "meetings:keep": Step(
        _("登记表决结果"),
        "meeting.call",
        ("vote", "ratings"),
        views=("deliberation:count", "governance:rate"),
        roll_views=(
            "deliberation:room",
            "deliberation:room_who",
            "deliberation:room_act",
            "deliberation:wrong_seat",
            "worklog:event",
            "worklog:record",
            "worklog:file",
        ),
        has_several_forms=True,
    ),
    "deliberation:resolution_desk": Step(_("答复异议"), "meeting.call", ("answer",), has_several_forms=True),
    "collective:contract": Step(
        _("登记租金和合同变动"),
        "collective.keep",
        ("sign", "rent", "counter", "remit", "amend", "end", "call_off", "refund", "arrears", "correct_day"),
        has_several_forms=True,
    ),
    "people:mark_kind": Step(_("审核自设标签"), "marks.approve", ("approve", "retire")),
    "archives-list": Step(_("审批档案销毁清单"), "rules.set", ("agree", "refuse", "spare")),
    "data_protection:sheet": Step(_("处理评估表"), "rules.set", ("decide",)),
}


def can_be_handed_over(permission: str) -> bool:
    return any(step.permission == permission for step in STEPS.values())


def list_takers(staff: Staff, permission: str, path: str) -> list[Viewer]:
    """Return those who work at, above or below a place and could take a step only if it were handed to them."""
    if not can_be_handed_over(permission):
        return []

    nearby_roles = [role for role in staff.roles if path.startswith(role.path) or role.path.startswith(path)]
    refs = dict.fromkeys(role.ref for code in _TAKERS_ROLES for role in nearby_roles if role.code == code)
    takers = [staff.viewers[ref] for ref in refs if not staff.viewers[ref].can_somewhere(permission)]
    if permission == "marks.approve":  # a tag's page is only for those who see tags
        return [taker for taker in takers if taker.can_somewhere("people.sensitive")]
    return takers


def select_handed_steps(now: datetime) -> QuerySet[TakenTask]:
    """Return the handed steps that have not lapsed."""
    return TakenTask.objects.exclude(page="").filter(at__gte=start_of_day(to_local_date(now) - _PERIOD))


def select_own_steps(viewer: Viewer, now: datetime) -> QuerySet[TakenTask]:
    """Return the steps handed to the viewer, as long as she has a role."""
    login_uuid = parse_uuid(viewer.ref.removeprefix("login:"))
    if not (login_uuid and viewer.grants):
        return TakenTask.objects.none()
    return select_handed_steps(now).filter(login__uuid=login_uuid)


def _is_list(page: str) -> bool:
    return STEPS[resolve_route(page).view_name].is_list


def select_page_steps(page: str, viewer: Viewer, now: datetime) -> QuerySet[TakenTask]:
    """Return a page's handed steps; of a list, only those whose taker or giver works where the viewer does."""
    steps = select_handed_steps(now).filter(page=page)
    if not _is_list(page):
        return steps

    paths = {grant.path for grant in viewer.grants}
    nearby_logins = RoleGrant.objects.filter(place__path__in=paths, ended_at=None).values("login")
    return steps.filter(Q(login__in=nearby_logins) | Q(assigned_by__in=nearby_logins))


def store_handed_step(page: str, taker: Login, giver: Login | None, now: datetime) -> None:
    """Give a page's step to one taker; without a `giver`, Mulin passed it on as nobody else may take it."""
    subject = f"{page}{taker.uuid}" if _is_list(page) else page
    mark = hashlib.sha256(subject.encode()).hexdigest()
    TakenTask.objects.update_or_create(
        mark=mark, defaults={"page": page, "login": taker, "assigned_by": giver, "at": now}
    )


def _name_step(task: tasks.Task, _today: date) -> tasks.Task:
    route = resolve_route(task.key)
    return replace(task, text=f"{STEPS[route.view_name].title} {route.arguments.get('number', '')}".strip())


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="steps.handed",
            title=_("代办回避事项"),
            verb="",
            rows=select_own_steps,
            day="at",
            due=lambda day: day + timedelta(days=3),
            text="page",
            key="page",
            url=str,
            refine=_name_step,
            whose="viewer",
            icon="scale",
        )
    )
