"""Colleagues who help, teach or join a club without living here.

Such a worker gets a guest record the first time she is named. `Login.resident` points to it, so that she cannot
confirm or approve what she did herself. Nothing here checks a permission to write: the caller does.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.db import transaction
from django.db.models import Q, QuerySet

from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.people.guests import create_guest
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path, list_path_prefixes


def list_colleagues_without_record(viewer: Viewer) -> QuerySet[Login]:
    """Return the active staff of the viewer's communities and of the office above them who have no record yet."""
    works_nearby = Q(pk__in=[])
    for path in {grant.path for grant in viewer.grants if grant.verb == "people.read"}:
        works_nearby |= Q(place__path__startswith=get_community_path(path) or path)
        works_nearby |= Q(place__path__in=list_path_prefixes(path))

    staff = Login.objects.filter(works_nearby, kind=Login.Kind.STAFF, is_active=True)
    return staff.filter(person=None, resident=None).select_related("place").order_by("pk")


def map_colleagues_by_name(viewer: Viewer) -> dict[str, list[Login]]:
    """Return the viewer's colleagues who have no record yet, by the key of their name."""
    colleagues_by_name: dict[str, list[Login]] = {}
    for login in list_colleagues_without_record(viewer):
        colleagues_by_name.setdefault(build_name_key(login.display_name), []).append(login)
    return colleagues_by_name


def describe_colleague(login: Login) -> str:
    """Return the text that tells a colleague from her namesakes."""
    return f"{login.display_name} · {login.get_kind_display()} · {login.place}"


def get_or_create_colleague_record(login: Login, *, place_path: str, now: datetime, phone: str = "") -> Person:
    """Return the record under which a worker takes part; a new one is a guest of the community of `place_path`."""
    with transaction.atomic():
        locked_login = Login.objects.select_for_update(no_key=True).get(pk=login.pk)
        if record := locked_login.owner or locked_login.guest_record:
            return record

        record = create_guest(name=locked_login.display_name, phone=phone, place_path=place_path, now=now)
        locked_login.resident = record
        locked_login.save(update_fields=["resident"])

    return record


def list_colleague_record_ids(_since: datetime) -> QuerySet[Any, Any]:
    """Return the keys of workers' records. They never expire, as erasing one also takes the name off her login."""
    return Login.objects.exclude(resident=None).values("resident")
