"""Actions on a worker's saved list filters. They affect nobody else, so they write no register entry."""

from __future__ import annotations

from uuid import UUID

from django.db.models import QuerySet
from django.shortcuts import get_object_or_404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login, SavedView
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal

MOST_VIEWS = 10  # of one list: more tabs would not be read


def list_saved_views(viewer: Viewer, path: str) -> QuerySet[SavedView]:
    """Return the viewer's saved filters for the list at this path."""
    return gate.filter_visible(SavedView.objects.filter(path=path), viewer, "list").order_by("pk")


def create_saved_view(*, name: str, path: str, query: str, by: Viewer) -> SavedView:
    """Save a list's filters under a name, replacing the worker's saved view of the same name."""
    login = get_object_or_404(Login, uuid__in=parse_ref_uuids([by.ref], "login:"))
    if list_saved_views(by, path).exclude(name=name).count() >= MOST_VIEWS:
        raise Refusal(_("每个列表最多保存 %(n)s 个视图，请先删除不再使用的视图。") % {"n": MOST_VIEWS})
    saved_view, _created = SavedView.objects.update_or_create(
        login=login, path=path, name=name, defaults={"query": query}
    )
    return saved_view


def delete_saved_view(*, uuid: UUID, path: str, by: Viewer) -> None:
    """Delete one of the worker's saved list views, if it still exists."""
    list_saved_views(by, path).filter(uuid=uuid).delete()
