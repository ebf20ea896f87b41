"""The public page of a community's household contacts (干群零距离)."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions.contacts import create_contact_request
from mulin.apps.care.queries import contacts as queries
from mulin.apps.care.queries.my_care import list_current_helpers
from mulin.core.people.models import Person
from mulin.core.people.queries import get_signed_in_resident
from mulin.core.places.queries import list_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message


@declare_page_access(everybody=True)
def show_community_contacts(request: Request) -> HttpResponse:
    """Show the contacts of a chosen community or the viewer's own, with the viewer's helpers and contacts first."""
    every = list(list_communities())
    viewer = request.viewer
    chosen = next((place for place in every if place.code == request.GET.get("community")), None)
    chosen = chosen or next((place for place in every if place.path == viewer.home), None)
    me = Person.objects.filter(uuid=viewer.person).first() if chosen and chosen.path == viewer.home else None
    contacts = list(queries.select_community_contacts(chosen.path)) if chosen else []
    context = {
        "chosen": chosen,
        "every": every,
        "helpers": list_current_helpers(me) if me else [],
        "grids": queries.list_grid_workers(chosen, me.place_path if me else "") if chosen else [],
        "contacts": sorted(contacts, key=lambda one: not (me and me.place_path.startswith(one.place_path))),
        "measured": queries.compute_contact_coverage(every, timezone.now()),
    }
    return render(request, "care/near.html", context)


@declare_page_access(signed_in=True, get=False, post=True)
def request_contact(request: Request, uuid: UUID) -> HttpResponse:
    """Let the signed-in resident ask a contact to get in touch."""
    viewer = request.viewer
    person = get_signed_in_resident(viewer)
    contact = queries.get_contact_or_404(uuid, person, viewer)
    with refusal_as_message(request, messages.WARNING):
        create_contact_request(contact=contact, person=person, by=viewer, now=timezone.now())
        messages.success(request, _("已收到，%(name)s会在一天内联系您。") % {"name": contact.name})
    return redirect("care:mine")
