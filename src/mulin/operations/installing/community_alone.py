"""Setting up an installation that one community runs by itself, with no sub-district office."""

from __future__ import annotations

from datetime import datetime

from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.groups.committees import build_committee_name
from mulin.core.groups.models import GroupKind
from mulin.core.places.actions import add_place
from mulin.core.places.codes import suggest_place_code
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import clear_community_cache
from mulin.operations.create_admin import get_or_create_street


def create_community_alone(name: str, kind: Kind, code: str, now: datetime) -> Place:
    """Create a community with its committee, below a top of the tree that bears the same name."""
    root_place = get_or_create_street(name, suggest_place_code(name, {code}), now)
    community = add_place(parent=root_place, kind=kind, code=code, name=name, by=SYSTEM, now=now)
    create_group(
        key=f"{code}:committee",
        kind=GroupKind.COMMITTEE,
        name=build_committee_name(community),
        place=community,
        by=SYSTEM,
        now=now,
    )
    clear_community_cache()
    return community
