"""What the public reads of a problem's place and kind, and how staff and units tell equal titles apart."""

from __future__ import annotations

from django.utils import translation

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.categories import get_category_name
from mulin.apps.voice.queries.kinds import Problem, find_kind, get_matter_problem
from mulin.apps.voice.rules.titles import HOUSEHOLD_SUBJECT, format_standard_title
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_title
from mulin.core.places.table import COMPOUNDS

_INTIMATE_CATEGORIES = frozenset({"care", "health"})  # even their names would tell of somebody's illness or need


def name_estate(place: Place | None) -> str:
    """Return the stored name of the estate or hamlet that a place is or lies in, or ""."""
    if place is None:
        return ""
    if place.kind in COMPOUNDS:
        return place.name
    return place.area_name if place.is_house and place.is_in_estate else ""


def name_place(place: Place | None) -> str:
    """Return the stored name of a building with its estate, or of an estate; "" for anything wider."""
    return place.exported_address if place and place.kind == Kind.BUILDING else name_estate(place)


def _name_subject(problem: Problem) -> str:
    if problem.kind and not problem.is_private:
        return problem.kind.name
    if problem.kind or problem.in_home or problem.category in _INTIMATE_CATEGORIES:
        return HOUSEHOLD_SUBJECT
    return f"{get_category_name(problem.category).removesuffix('问题')}问题"


@translation.override("zh-hans")
def build_standard_title(problem: Problem, *, place: Place, where: str) -> str:
    """Return the title of a problem with the public location `where`; a private one names only its estate."""
    location = name_estate(place) if problem.is_private else where
    return format_standard_title(location or get_community_title(place.path), _name_subject(problem))


def build_matter_standard_title(matter: Matter, problem: Problem | None = None) -> str:
    """Return the standard title of a matter as it stands, or with another kind or category."""
    return build_standard_title(problem or get_matter_problem(matter), place=matter.place, where=matter.where)


def name_home_building(matter: Matter) -> str:
    """Return the building of a job inside a flat, which its units need and the public is not told; else ""."""
    is_known = matter.in_home and matter.place.kind == Kind.BUILDING
    return name_place(matter.place) if is_known else ""


def name_job(matter: Matter) -> str:
    """Return a matter's title for a message to a unit; a standard one, which several may share, with its number."""
    if not matter.has_standard_title:
        return matter.title.rstrip("。")

    kind = find_kind(matter.problem_kind)
    repair = f"{kind.name}，" if kind and matter.in_home and not kind.is_private else ""
    running_number = int(matter.thread.number.split("-")[-2])
    return f"{matter.title}（{repair}第{running_number}号）"
