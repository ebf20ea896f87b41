"""The start and end of the setup period, during which the administrator lands on the checklist."""

from __future__ import annotations

from datetime import datetime

from django.conf import settings
from django.http import Http404
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.checklist.models import Setup
from mulin.checklist.steps import list_setup_steps
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.events import FirstAdminCreated
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict
from mulin.core.workbench import Link

SETUP_PERMISSION = "access.manage"


def begin_installation_setup(*, now: datetime) -> None:
    """Mark a new installation as being set up; do nothing on a second call or on a district server."""
    if not (getattr(settings, "MULIN_DISTRICT", False) or Setup.objects.exists()):
        Setup.objects.create(begun_at=now)


def on_first_admin_created(event: FirstAdminCreated) -> None:
    """Begin the setup period."""
    begin_installation_setup(now=event.at)


def end_installation_setup(now: datetime) -> None:
    """End the setup period: the checklist stops being the landing page but stays in the menu."""
    Setup.objects.filter(ended_at=None).update(ended_at=now)


def is_setup_in_progress() -> bool:
    """Return whether the installation's setup has begun and not ended."""
    return Setup.objects.filter(ended_at=None).exists()


def may_manage_street(viewer: Viewer) -> bool:
    """Return whether the viewer administers the whole sub-district rather than one community."""
    # The sub-district's path has one slash ("BG/"), a community's two.
    return any(grant.verb == SETUP_PERMISSION and grant.path.count("/") <= 1 for grant in viewer.grants)


def get_managed_street_or_404(viewer: Viewer) -> Place:
    """Return the sub-district if the viewer administers it; otherwise raise Http404."""
    street = find_subdistrict()
    if street is None or not viewer.can(SETUP_PERMISSION, street.path):
        raise Http404
    return street


def choose_landing_page(login: Login) -> str:
    """Return the checklist's URL for an administrator with steps left; end the setup once all are done."""
    if login.kind != Login.Kind.STAFF or not is_setup_in_progress():
        return ""

    now = timezone.now()
    viewer = build_login_viewer(login, today=to_local_date(now))
    if not may_manage_street(viewer):
        return ""

    steps = list_setup_steps(get_managed_street_or_404(viewer), viewer, now)
    if all(step.done for step in steps):
        end_installation_setup(now)
        return ""

    return reverse("checklist:steps")


def find_checklist_link(viewer: Viewer) -> Link | None:
    """Return the link back to the checklist for an administrator who is still setting up."""
    if may_manage_street(viewer) and is_setup_in_progress():
        return Link(_("返回开通清单"), reverse("checklist:steps"))
    return None
