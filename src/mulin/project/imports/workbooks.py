"""Imports of workbooks with a list on each of several sheets, often one per community.

Every sheet is a separate import, since sheets differ in headings, units and totals. In the browser the
upload holds the sheets still to be imported, and each is previewed as a copy of that upload.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.normal import build_name_key
from mulin.core.places.queries import list_communities
from mulin.project.imports import history, staging
from mulin.project.imports.personal_data import staged_lists

SHORTEST = 2  # characters of a community's name without 社区 or 村


class Offer(NamedTuple):
    """A sheet, the community that it is named after, and whether the user may import there."""

    name: str
    community: Place | None
    allowed: bool


def find_community(sheet: str, known: Sequence[Place] | None = None) -> Place | None:
    """Return the single community that a sheet is named after, as in 荷塘村, 荷塘, 2.荷塘村（312人） or its code."""
    key, places = build_name_key(sheet), list(list_communities()) if known is None else known
    bare = key.strip("0123456789、-_")
    found = [place for place in places if place.name_key in key]
    found = [place for place in found if not any(place.name_key in one.name_key for one in found if one != place)]
    for place in () if found else places:
        short = place.name_key.removesuffix("社区").removesuffix("村")
        if key == build_name_key(place.code) or (
            len(short) >= SHORTEST and bare.removesuffix("社区").removesuffix("村") == short
        ):
            found.append(place)
    return found[0] if len(found) == 1 else None


def offer_sheets(names: Sequence[str], *, by: Viewer, verb: str) -> list[Offer]:
    """List a workbook's sheets, each with its community and whether the user may import there."""
    known = list(list_communities())
    places = (find_community(name, known) for name in names)
    return [Offer(name, one, one is None or by.can(verb, one.path)) for name, one in zip(names, places, strict=True)]


def queue_sheets(upload: staging.Staged, offers: Sequence[Offer]) -> staging.Staged:
    """Return the upload with every sheet that the user may import queued as waiting."""
    waiting = [one.name for one in offers if one.allowed]
    by_community = any(one.community for one in offers)
    return replace(upload, waiting=waiting, digest=history.digest(upload.data), by_community=by_community)


def take_sheet(workbook: staging.Staged, name: str, *, now: datetime) -> staging.Staged:
    """Stage one waiting sheet as its own upload; the workbook's upload is deleted with the last sheet."""
    one = staging.keep(workbook.data, kind=workbook.kind, owner=workbook.owner, name=workbook.name, now=now)
    one = replace(one, sheet=name, digest=workbook.digest, by_community=workbook.by_community)
    staging.note(one)
    if waiting := [other for other in workbook.waiting if other != name]:
        staging.note(replace(workbook, waiting=waiting))
    else:
        staging.drop(workbook.uuid)
    return one


def find_waiting(digest: str, *, by: Viewer, now: datetime) -> staging.Staged | None:
    """Return the user's latest upload of a file that still has sheets waiting to be imported."""
    found = [one for one in staged_lists() if one.waiting and (one.digest, one.owner) == (digest, by.ref)]
    return found[-1] if found and now - datetime.fromisoformat(found[-1].at) < staging.KEPT else None


def choose_community(upload: staging.Staged, own: Sequence[str]) -> str:
    """Return the default community's code for rows that name none, from `own`; "" if the user must choose."""
    if place := find_community(upload.sheet) if upload.sheet else None:
        return place.code if place.code in own else ""
    return own[0] if len(own) == 1 and not upload.by_community else ""
