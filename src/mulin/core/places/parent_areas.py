"""The names of the areas above the tree of places, from the province down, which only a user can tell.

They are kept with the community or the sub-district that was asked. A community without its own has the sub-district's.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import find_subdistrict, is_community_alone

STREET = "street"
AREA_LABELS = {"province": _("所属省"), "city": _("所属市"), "district": _("所属区县"), STREET: _("所属街道")}
LONGEST_AREA_NAME = 40


def list_askable_areas() -> list[str]:
    """List the keys of the areas that the tree lacks; a community that runs Mulin alone has no sub-district in it."""
    return [key for key in AREA_LABELS if key != STREET or is_community_alone()]


def build_area_names(place: Place, top: Place, *, is_alone: bool) -> dict[str, str | None]:
    """Return by key the name of each area above a place, or None; `top` is the top of its tree."""
    names = {key: getattr(place, f"{key}_name") or getattr(top, f"{key}_name") or None for key in AREA_LABELS}
    return names if is_alone else names | {STREET: top.name}


def get_area_names(place: Place) -> dict[str, str | None]:
    """Return by key the name of each area above a place, or None."""
    return build_area_names(place, find_subdistrict() or place, is_alone=is_community_alone())


def describe_unknown_areas(place: Place, wanted_keys: Collection[str]) -> str:
    """Ask for those of the wanted areas above a place whose names nobody has given; "" if there are none."""
    keys = [key for key in AREA_LABELS if key in wanted_keys]
    names = get_area_names(place) if keys else {}
    labels = gettext("、").join(str(AREA_LABELS[key]) for key in keys if not names[key])
    return gettext("表中要填%(areas)s，系统中还没有。填写一次，以后自动沿用。") % {"areas": labels} if labels else ""


def update_area_names(*, place: Place, names: Mapping[str, str], by: Viewer) -> None:
    """Keep what a user says about the areas above a community or the sub-district; an empty name removes one."""
    if not by.can("people.edit", place.path):  # whoever fills in the place's forms is the first to be asked
        require_permission_at(by, "places.edit", place.path)

    columns = {f"{key}_name": collapse_whitespace(names[key]) for key in list_askable_areas() if key in names}
    Place.objects.filter(pk=place.pk).update(**columns)
