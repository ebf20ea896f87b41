"""Spreadsheet exports of logins and data requests."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.people.models import DataRequest


def get_role_name(code: str) -> str:
    """Return a role's display name, or its code if the role is unknown."""
    return str(ROLES[code].name) if code in ROLES else code


def get_workplace_name(login: Login) -> str:
    """Return the name of the unit or place that a login belongs to."""
    workplace = login.group or login.place
    return workplace.title if workplace else ""


def describe_login_roles(login: Login) -> list[str]:
    """Return each of a login's roles with its place, as text."""
    return [
        _("%(role)s（%(place)s）") % {"role": get_role_name(grant.role), "place": grant.place.title}
        for grant in login.role_grants.all()
    ]


def build_login_export_rows(rows: QuerySet[Login]) -> Iterator[tuple[object, ...]]:
    """Yield the heading and one row per login for a spreadsheet."""
    yield "姓名", "登录名", "什么人", "哪里的", "角色", "能不能进门"
    for login in rows.iterator(chunk_size=500):
        yield (
            login.display_name,
            login.username,
            login.get_kind_display(),
            get_workplace_name(login),
            "、".join(describe_login_roles(login)),
            "能" if login.is_active else "停用了",
        )


def build_data_request_export_rows(rows: QuerySet[DataRequest]) -> Iterator[tuple[object, ...]]:
    """Yield the heading and one row per data subject request, with its deadline and state."""
    yield "号码", "谁", "要什么", "哪天申请", "哪天前答复", "办得怎样"
    for data_request in rows:
        person_name = data_request.person.name if data_request.person else "已删除"
        yield (
            data_request.thread.number,
            person_name,
            data_request.get_kind_display(),
            to_local_date(data_request.asked_at),
            data_request.due_on,
            data_request.get_state_display(),
        )
