"""The templates on offer."""

from __future__ import annotations

from typing import NamedTuple

from django.http import QueryDict
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import Text


class Tile(NamedTuple):
    """The link that starts a table from a template."""

    label: Text
    url: str
    icon: str


def list_tiles(request: Request, residents_query: QueryDict | None = None) -> list[Tile]:
    """Return the ready-made templates; with the query of a list of residents, those that can take it."""
    query = dict(residents_query.lists()) if residents_query else {}

    tiles = [
        Tile(template.name, reverse("rounds:new", args=[str(slug)], query=query), template.icon)
        for slug, template in TEMPLATES.items()
        if template.icon and not (query and template.target == Table.Target.FREE)
    ]

    if query:
        tiles.append(Tile(_("新建空白表"), reverse("rounds:new", args=[Table.Kind.TABLE.value], query=query), "plus"))

    # A superior's form starts its table from its own page.
    upload_url = reverse("sheets:forms", query={"do": "upload"})
    if not query and get_feature_switches().should_show_link(upload_url, request):
        tiles.append(Tile(Table.Kind.FORM.label, upload_url, "upload"))

    return tiles
