"""The permits of the places for which the viewer publishes."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import permits as actions
from mulin.apps.press.actions.issues import PUBLISH
from mulin.apps.press.forms.permits import PermitForm
from mulin.apps.press.models import Permit
from mulin.apps.press.rules.permits import PROVISIONS
from mulin.core import gate
from mulin.core.pages import Request, page
from mulin.core.places.queries import places_for
from mulin.core.submit import status, submit

ROWS = 50


@page(verb=PUBLISH, post=True)
def permits(request: Request) -> HttpResponse:
    """The permits, the rules, and the form for another."""
    viewer = request.viewer
    form = PermitForm(request.POST if request.method == "POST" else None, places=places_for(viewer, "press.publish"))
    if form.is_valid():
        with submit(form):
            actions.enter(permit=form.permit(), by=viewer, now=timezone.now(), key=form.cleaned_data["key"])
            messages.success(request, _("记下了。"))
            return redirect("press:permits")
    rows = gate.visible(Permit.objects.filter(retired_at=None).select_related("place"), viewer, "desk")
    context = {"form": form, "rows": rows.order_by("-ends_on", "-pk")[:ROWS], "provisions": PROVISIONS}
    return render(request, "press/permits.html", context, status=status(request))


@page(verb=PUBLISH, get=False, post=True)
def retire(request: Request, uuid: UUID) -> HttpResponse:
    """Stop using one."""
    actions.retire(uuid=uuid, by=request.viewer, now=timezone.now())
    messages.success(request, _("记下了。"))
    return redirect("press:permits")
