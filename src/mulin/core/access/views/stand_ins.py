"""The page of absences (请假代岗): who stands in for whom, with or without a lent role."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from functools import partial
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.access import absences, actions
from mulin.core.access.actions.absences import end_absence, record_absence
from mulin.core.access.actions.stand_ins import MANAGE
from mulin.core.access.capabilities import ROLES
from mulin.core.access.forms import AbsenceForm, StandInForm
from mulin.core.access.models import Absence, Login, RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Link, Listing, serve_list

LENDABLE_ROLES = [role.code for role in ROLES.values() if MANAGE not in role.verbs]
USUAL_ABSENCE = timedelta(days=7)


class StandInRow(NamedTuple):
    """An absence or a lent role as the list shows it; `end_url` is empty if the viewer may not end it."""

    absent: str
    stand_in: str
    starts_on: date
    ends_on: date | None
    lent_role: Cell
    end_url: str


def _list_roles_lendable_to_stand_in(viewer: Viewer) -> QuerySet[RoleGrant]:
    """Return the viewer's role grants that can be lent to a stand-in; a grant that `stands_for` one is itself lent."""
    grants = RoleGrant.objects.current(to_local_date(timezone.now())).filter(stands_for=None, role__in=LENDABLE_ROLES)
    own_grants = grants.filter(login__uuid=viewer.ref.removeprefix("login:"), place__successor=None)
    return own_grants.select_related("place", "login").order_by("pk")


def _list_colleagues(viewer: Viewer) -> QuerySet[Login]:
    """Return the staff of the viewer's sub-district, those of the same place first."""
    own_path = viewer.grants[0].path
    street_code, _slash, _rest = own_path.partition("/")
    working_logins = RoleGrant.objects.filter(place__path__startswith=f"{street_code}/", ended_at=None).values("login")
    colleagues = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True, pk__in=working_logins)

    grants_at_same_place = RoleGrant.objects.filter(login=OuterRef("pk"), place__path=own_path, ended_at=None)
    colleagues = colleagues.exclude(uuid=viewer.ref.removeprefix("login:")).annotate(here=Exists(grants_at_same_place))
    return colleagues.order_by("-here", "place__path", NaturalOrder("display_name"))


def _list_stand_in_rows(viewer: Viewer, today: date) -> list[StandInRow]:
    """Return the absences and lent roles that concern the viewer or the staff in her charge."""
    own_uuid = viewer.ref.removeprefix("login:")
    managed_login_ids = set(absences.list_staff_in_charge_of(viewer, today).values_list("pk", flat=True))
    rows = []

    coming_absences = Absence.objects.filter(
        Q(login__in=managed_login_ids) | Q(stand_in__uuid=own_uuid), ends_on__gte=today
    )
    for absence in coming_absences.select_related("login", "stand_in").order_by("pk"):
        end_url = reverse("access:back", args=[absence.uuid]) if absence.login_id in managed_login_ids else ""
        rows.append(
            StandInRow(
                absent=absence.login.display_name,
                stand_in=absence.stand_in.display_name,
                starts_on=absence.starts_on,
                ends_on=absence.ends_on,
                lent_role=Cell(),
                end_url=end_url,
            )
        )

    lent_grants = RoleGrant.objects.filter(Q(stands_for__login__in=managed_login_ids) | Q(login__uuid=own_uuid))
    lent_grants = lent_grants.filter(ended_at=None, ends_on__gte=today).select_related(
        "login", "place", "stands_for__login"
    )
    for grant in lent_grants.order_by("pk"):
        if grant.stands_for is None:
            continue
        lender = grant.stands_for.login
        role_cell = Cell(ROLES[grant.role].name, note=grant.place.title)
        end_url = reverse("access:back", args=[grant.uuid]) if str(lender.uuid) == own_uuid else ""
        rows.append(
            StandInRow(
                absent=lender.display_name,
                stand_in=grant.login.display_name,
                starts_on=grant.starts_on,
                ends_on=grant.ends_on,
                lent_role=role_cell,
                end_url=end_url,
            )
        )

    return sorted(rows, key=lambda row: row.starts_on)


def _build_absence_action(request: Request, now: datetime) -> Action:
    viewer = request.viewer
    today = to_local_date(now)

    def build_form(*args: Any) -> AbsenceForm:
        staff = absences.list_staff_in_charge_of(viewer, today)
        stand_ins = absences.list_possible_stand_ins(staff.values_list("pk", flat=True), today)
        default_dates = {"starts_on": today, "ends_on": today + USUAL_ABSENCE}
        return AbsenceForm(*args, staff=staff, stand_ins=stand_ins, initial=default_dates)

    def save_absence(form: AbsenceForm) -> None:
        absence = record_absence(**form.cleaned_data, by=viewer, now=now)
        stand_in_absences = Absence.objects.filter(login=absence.stand_in, ends_on__gte=max(today, absence.starts_on))
        if stand_in_absences.filter(starts_on__lte=absence.ends_on).exists():
            warning = _(
                "%(name)s在此期间也要请假，届时待办将转给下一位代岗人。如代岗人都不在岗，则转给其他有权限的同事。"
            )
            messages.warning(request, warning % {"name": absence.stand_in.display_name})

    return Action(
        _("安排代岗"),
        save_absence,
        build_form,
        note=_("请假期间，待办将转给代岗人，假期结束后自动转回。代岗人的权限不变，其无权办理的待办会转给其他同事。"),
        success=_("已安排代岗。"),
        icon="plus",
    )


def _build_role_lending_action(viewer: Viewer, now: datetime) -> Action:
    today = to_local_date(now)
    own_roles = _list_roles_lendable_to_stand_in(viewer)
    default_dates = {"starts_on": today, "ends_on": today + USUAL_ABSENCE}
    return Action(
        _("代岗并授予权限"),
        lambda form: actions.appoint_stand_in(by=viewer, now=now, **form.cleaned_data),
        partial(StandInForm, grants=own_roles, colleagues=_list_colleagues(viewer), initial=default_dates),
        offered=own_roles.exists(),
        note=_("代岗期间，该同事可以查看和办理您的工作，到期后权限自动失效。您也可以提前结束代岗。"),
        success=_("已安排代岗。"),
    )


@declare_page_access(signed_in=True, post=True)
def list_stand_ins(request: Request) -> HttpResponse:
    """List who stands in for whom, with forms to name a stand-in and to lend her one's own role."""
    viewer = request.viewer
    if not viewer.grants:
        raise Http404

    now = timezone.now()
    rows = _list_stand_in_rows(viewer, to_local_date(now))
    listing = Listing(
        title=_("请假代岗"),
        parent=Link(_("待办"), reverse("desk")),
        rows=rows,
        columns=[
            Column(_("请假人"), "absent"),
            Column(_("代岗人"), lambda row: _("由%(name)s代岗") % {"name": row.stand_in}),
            Column(_("代行角色"), "lent_role", shown=any(row.lent_role.text for row in rows)),
            Column(_("开始日期"), "starts_on", sort="starts_on"),
            Column(_("结束日期"), "ends_on", sort="ends_on"),
            Column(_("操作"), lambda row: Cell(_("结束代岗"), post=row.end_url) if row.end_url else Cell()),
        ],
        export=None,
        actions={"absence": _build_absence_action(request, now), "ask": _build_role_lending_action(viewer, now)},
        primary="absence",
        default_post="ask",
        empty=_("暂无代岗安排"),
    )
    return serve_list(request, listing)


@declare_page_access(signed_in=True, get=False, post=True)
def end_stand_in_early(request: Request, grant: UUID) -> HttpResponse:
    """End the lent role or the absence with this uuid before its last day; the called action checks the permission."""
    lent_roles = RoleGrant.objects.select_related("place", "login", "stands_for__login", "stands_for__place")
    lent_role = lent_roles.filter(uuid=grant).first()
    if lent_role:
        actions.end_stand_in(grant=lent_role, by=request.viewer, now=timezone.now())
    else:
        end_absence(absence=get_object_or_404(Absence, uuid=grant), by=request.viewer, now=timezone.now())

    messages.success(request, _("代岗已结束。"))
    return redirect("access:away")
