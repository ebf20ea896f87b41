"""Pages for one's own access log and for naming a stand-in."""

from __future__ import annotations

from datetime import timedelta
from functools import partial
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access import access_log_pdf, actions, queries
from mulin.core.access.actions.stand_ins import MANAGE
from mulin.core.access.actor_names import get_access_log_field_labels, get_actor_names_for_data_subject
from mulin.core.access.capabilities import ROLES
from mulin.core.access.forms import StandInForm
from mulin.core.access.models import Login, RoleGrant
from mulin.core.gate import Viewer
from mulin.core.people.data_handovers import describe_handover, list_own_handovers
from mulin.core.people.models import Person
from mulin.core.people.queries import get_signed_in_resident
from mulin.core.people.sensitive_reads import may_see_sensitive_data
from mulin.core.records.days import to_local_date
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Listing, serve_list

PAGE = 20
LENDABLE_ROLES = [role.code for role in ROLES.values() if MANAGE not in role.verbs]


@declare_page_access(signed_in=True)
def show_my_access_log(request: Request) -> HttpResponse:
    """Show who read the signed-in user's personal data, when and why, and its handovers to other bodies."""
    rows = Paginator(queries.list_own_access_log(request.viewer), PAGE).get_page(request.GET.get("page"))
    named = get_actor_names_for_data_subject(row.viewer for row in rows)
    told = get_access_log_field_labels()
    lines = [(row.at, named.get(row.viewer, ""), told.get(row.field, row.field), gettext(row.purpose)) for row in rows]
    own_handovers = list(list_own_handovers(request.viewer)) if rows.number == 1 else []
    givers = get_actor_names_for_data_subject(row.made_by for row in own_handovers)
    handovers = [(row.made_at, givers.get(row.made_by, ""), describe_handover(row)) for row in own_handovers]
    return render(request, "access/looks.html", {"page": rows, "lines": lines, "handovers": handovers})


@declare_page_access(signed_in=True)
def download_my_access_log(request: Request) -> HttpResponse:
    """Download the signed-in resident's access log as a large-print PDF."""
    viewer = request.viewer
    person = get_signed_in_resident(viewer)
    return access_log_pdf.render_access_log_pdf(person, now=timezone.now())


@declare_page_access(verb="people.read")
def download_resident_access_log(request: Request, uuid: UUID) -> HttpResponse:
    """Download a resident's access log as a PDF, to print at the counter for a person without a phone."""
    viewer, now = request.viewer, timezone.now()
    person = gate.get_visible_or_404(Person.objects.all(), viewer, "read", uuid=uuid)
    return access_log_pdf.render_access_log_pdf(
        person, now=now, complete=may_see_sensitive_data(request.viewer, person)
    )


def _list_roles_lendable_to_stand_in(viewer: Viewer) -> QuerySet[RoleGrant]:
    """Return the viewer's role grants that can be lent to a stand-in."""
    rows = RoleGrant.objects.current(to_local_date(timezone.now())).filter(stands_for=None, role__in=LENDABLE_ROLES)
    return rows.filter(login__uuid=viewer.ref.removeprefix("login:")).select_related("place", "login").order_by("pk")


def _list_colleagues(viewer: Viewer) -> QuerySet[Login]:
    """Return the staff of the viewer's sub-district, those of the same place first."""
    root = f"{viewer.grants[0].path.partition('/')[0]}/"
    working = RoleGrant.objects.filter(place__path__startswith=root, ended_at=None).values("login")
    rows = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True, pk__in=working)
    here = RoleGrant.objects.filter(login=OuterRef("pk"), place__path=viewer.grants[0].path, ended_at=None)
    rows = rows.exclude(uuid=viewer.ref.removeprefix("login:")).annotate(here=Exists(here))
    return rows.order_by("-here", "place__path", "display_name")


@declare_page_access(signed_in=True, post=True)
def list_stand_ins(request: Request) -> HttpResponse:
    """List who stands in for the viewer and whom the viewer stands in for, with a form to add a stand-in."""
    viewer, now = request.viewer, timezone.now()
    if not viewer.grants:
        raise Http404
    today, own = to_local_date(now), _list_roles_lendable_to_stand_in(viewer)
    given = {"starts_on": today, "ends_on": today + timedelta(days=7)}
    standing = RoleGrant.objects.filter(ended_at=None, ends_on__gte=today).exclude(stands_for=None)
    me = viewer.ref.removeprefix("login:")
    standing = standing.filter(Q(stands_for__login__uuid=me) | Q(login__uuid=me))
    ask = Action(
        _("请同事代岗"),
        lambda form: actions.appoint_stand_in(by=viewer, now=now, **form.cleaned_data),
        partial(StandInForm, grants=own, colleagues=_list_colleagues(viewer), initial=given),
        offered=own.exists(),
        note=_("那几天这位同事看得到、办得了您的事，过后什么也看不到。可以提前结束。"),
        success=_("已安排代岗。"),
        icon="plus",
    )
    listing = Listing(
        title=_("请假代岗"),
        rows=standing.select_related("login", "place", "stands_for__login").order_by("starts_on", "pk"),
        columns=[
            Column(_("代岗人"), "login__display_name"),
            Column(_("请假人"), "stands_for__login__display_name"),
            Column(_("角色"), lambda row: Cell(ROLES[row.role].name, note=row.place.title)),
            Column(_("开始日期"), "starts_on", sort="starts_on"),
            Column(_("结束日期"), "ends_on", sort="ends_on"),
            Column(_("操作"), partial(_build_end_stand_in_button, me=me)),
        ],
        export=None,
        actions={"ask": ask},
        primary="ask",
        default_post="ask",
        empty=_("现在没有代岗。休假、开会、生病时，可以请一位同事代几天。"),
    )
    return serve_list(request, listing)


def _build_end_stand_in_button(row: RoleGrant, me: str) -> Cell:
    if row.stands_for is None or str(row.stands_for.login.uuid) != me:
        return Cell()
    return Cell(_("结束代岗"), post=reverse("access:back", args=[row.uuid]))


@declare_page_access(signed_in=True, get=False, post=True)
def end_stand_in_early(request: Request, grant: UUID) -> HttpResponse:
    """End a colleague's stand-in period before its last day; the called action checks the permission."""
    rows = RoleGrant.objects.select_related("place", "login", "stands_for__login", "stands_for__place")
    actions.end_stand_in(grant=get_object_or_404(rows, uuid=grant), by=request.viewer, now=timezone.now())
    messages.success(request, _("代岗已结束。"))
    return redirect("access:away")
