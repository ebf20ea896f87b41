"""The link from a resident's profile page to the one-person forms, and the filled ones in her history."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history, profile
from mulin.core.people.models import Person
from mulin.core.workbench import Link


def _build_resident_profile_section(person: Person, viewer: Viewer, now: datetime) -> profile.ProfileSection:
    link = Link(_("填申请表"), reverse("sheets:for_person", args=[person.uuid]), "file-text", _("档案"), frequent=True)
    links = [link] if viewer.can(FILL_PERMISSION, person.place_path) else []
    return profile.ProfileSection(links=links)


def _list_filled_forms(person: Person, viewer: Viewer, limit: int) -> Iterator[history.HistoryItem]:
    """Yield the papers made out for a resident, such as 居住证明; monthly lists would bury the rest."""
    is_hers_alone = Q(form__one_person=True) | Q(form=None, rows=1)
    fills = Fill.objects.filter(is_hers_alone, listed__person=person, done_at__isnull=False)
    for fill in (
        gate.filter_visible(fills, viewer, "list").only("title", "done_at", "made_at").order_by("-done_at")[:limit]
    ):
        yield history.HistoryItem(fill.done_at or fill.made_at, _("出具材料"), fill.title)


def register_resident_profile_section() -> None:
    profile.register("sheets", _build_resident_profile_section)
    history.register("sheets", _list_filled_forms)
