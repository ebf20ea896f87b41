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
from mulin.core.places.queries import get_current_community_code, list_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message


@declare_page_access(everybody=True)
def show_community_contacts(request: Request) -> HttpResponse:
    """Show the contacts of a chosen community or the viewer's own, with the viewer's helpers and contacts first."""
    communities = list(list_communities())
    viewer = request.viewer
    code = get_current_community_code(request.GET.get("community"))
    community = next((place for place in communities if place.code == code), None)
    if community is None:
        community = next((place for place in communities if place.path == viewer.home), None)

    is_own_community = community and community.path == viewer.home
    resident = Person.objects.filter(uuid=viewer.person).first() if is_own_community else None
    home_path = resident.place_path if resident else ""

    contacts = list(queries.select_community_contacts(community.path)) if community else []
    if resident:
        contacts.sort(key=lambda contact: not home_path.startswith(contact.place_path))  # the resident's own first

    context = {
        "chosen": community,
        "every": communities,
        "helpers": list_current_helpers(resident) if resident else [],
        "grids": queries.list_grid_workers(community, home_path) if community else [],
        "contacts": contacts,
        "measured": queries.compute_contact_coverage(communities, timezone.now()),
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
        messages.success(
            request, _("已收到，%(name)s会在一天内联系您。节假日顺延，急事请直接打电话。") % {"name": contact.name}
        )
    return redirect("care:mine")
