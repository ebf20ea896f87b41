"""Records that one worker could have made alone, as she sees the PIN of every neighbour card that she issues."""

from __future__ import annotations

from typing import Any

from django.db.models import Exists, F, OuterRef, Q, QuerySet, Subquery
from django.db.models.lookups import Contains, Exact

from mulin.apps.timebank.rules.participants import list_viewer_actor_ids
from mulin.core.access.models import Card, Login
from mulin.core.access.second_person import strip_hyphens
from mulin.core.gate import Viewer
from mulin.core.records.models import Entry


def select_cards_with_issuer() -> QuerySet[Any]:
    """Return the neighbour cards, each with the actor reference of its `issuer` from the register."""
    names_card = Contains(strip_hyphens(F("payload")), strip_hyphens(OuterRef("uuid")))
    entries = Entry.objects.filter(names_card, verb="card.issued", at=OuterRef("issued_at"))
    return Card.objects.annotate(issuer=Subquery(entries.values("actor")[:1]))


def _match_uuid(actor_column: F, uuid_column: str) -> Q:
    return Q(Exact(strip_hyphens(F(uuid_column)), strip_hyphens(actor_column)))


def _match_staff_member(actor_column: str) -> Exists:
    actor = OuterRef(actor_column)
    is_her_record = _match_uuid(actor, "resident__uuid") | _match_uuid(actor, "resident__merged_into__uuid")
    is_actor = _match_uuid(actor, "uuid") | Q(is_her_record, is_active=True)
    return Exists(Login.objects.filter(is_actor, kind=Login.Kind.STAFF))


def match_earlier_part(viewer: Viewer) -> Q:
    """Return the condition that the viewer is listed in a help's `earlier`."""
    is_listed = Q(pk__in=[])
    for actor_id in sorted(list_viewer_actor_ids(viewer) - {""}):
        is_listed |= Q(earlier__contains=actor_id)
    return is_listed


def match_unwitnessed_help(viewer: Viewer) -> Q:
    """Return the condition for help in which the viewer had a part, and that no colleague recorded or arranged."""
    is_helpers_record = Q(_match_uuid(F("recorder"), "helper__uuid"), helper__isnull=False)
    is_residents_record = is_helpers_record | ~_match_staff_member("recorder")
    arranged_last = Q(arranger__in=list_viewer_actor_ids(viewer))
    had_only_part = match_earlier_part(viewer) & ~_match_staff_member("arranger")
    return is_residents_record & (arranged_last | had_only_part)


def match_unwitnessed_application(viewer: Viewer) -> Q:
    """Return the condition for an application that was made with a neighbour card that the viewer issued."""
    cards = select_cards_with_issuer().filter(
        Q(revoked_at=None) | Q(revoked_at__gte=OuterRef("asked_at")),
        issued_at__lte=OuterRef("asked_at"),
        person=OuterRef("person"),
        issuer=viewer.ref,
    )
    return Q(_match_uuid(F("entered_by"), "person__uuid"), Exists(cards), ~_match_staff_member("entered_by"))
