"""The button below the tour that fills in a higher authority's form from the demo's resident records."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone

from mulin.apps.sheets.actions.uploads import Upload, start_form_fill
from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.core.access.actions import sign_in_as_demo_user
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from mulin.core.web.pages import Request, declare_page_access
from mulin.demo.sheets import ALLOWANCE
from mulin.demo.start_page import get_built_demo_or_404, require_demo_mode


def _find_demo_form_and_worker() -> tuple[RememberedForm, Login, Place] | None:
    """Return the demo's form, its worker and the community; None if a visitor has removed one of them."""
    form = RememberedForm.objects.filter(title=ALLOWANCE).order_by("pk").first()
    login = Login.objects.filter(username="gh-worker", is_active=True).first()
    if login is None:
        return None

    first_fill = Fill.objects.filter(form=form, made_by=f"login:{login.uuid}").order_by("pk").first()
    if form is None or not form.blank or first_fill is None:
        return None
    return form, login, first_fill.place


@declare_page_access(everybody=True, post=True)
@require_demo_mode
def start_demo_form_fill(request: Request) -> HttpResponse:
    """Sign in as the demo's worker and start filling in the form; a GET only redirects to the tour."""
    if request.method != "POST":
        return redirect("tour")

    get_built_demo_or_404()
    form_and_worker = _find_demo_form_and_worker()
    if form_and_worker is None:
        raise Http404

    form, login, place = form_and_worker
    now = timezone.now()
    sign_in_as_demo_user(request, login)

    viewer = build_login_viewer(login, today=to_local_date(now))
    fill = start_form_fill(upload=Upload(form.file_name, bytes(form.blank)), place=place, by=viewer, now=now)
    return redirect("sheets:fill", fill.uuid)
