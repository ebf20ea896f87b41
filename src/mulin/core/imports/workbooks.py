"""Imports of workbooks with a list on each of several sheets, often one per community.

Every sheet is a separate import, since sheets differ in headings, units and totals. In the browser the
upload holds the sheets still to be imported, and each is previewed as a copy of that upload.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from mulin.core.gate import Viewer
from mulin.core.imports import history, staging
from mulin.core.imports.personal_data import list_pending_uploads
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import list_communities

MIN_SHORT_NAME_LENGTH = 2  # characters of a community's name without 社区 or 村


class SheetChoice(NamedTuple):
    """A sheet, the community that it is named after, and whether the user may import there."""

    name: str
    community: Place | None
    allowed: bool


def _strip_community_ending(name_key: str) -> str:
    return name_key.removesuffix("社区").removesuffix("村")


def match_full_names(text: str, places: Sequence[Place]) -> list[Place]:
    """Return the places whose full name stands in a text; of two names that contain each other, the longer."""
    key = build_name_key(text)
    named = [place for place in places if place.name_key in key]
    return [place for place in named if not any(place.name_key in other.name_key for other in named if other != place)]


def _match_short_names_and_codes(sheet_key: str, places: Sequence[Place]) -> list[Place]:
    """Return the places whose code, or whose name without 社区 or 村, is a sheet's name."""
    short_sheet_key = _strip_community_ending(sheet_key.strip("0123456789、-_"))
    matches = []
    for place in places:
        short_name = _strip_community_ending(place.name_key)
        has_short_name = len(short_name) >= MIN_SHORT_NAME_LENGTH and short_sheet_key == short_name
        if sheet_key == build_name_key(place.code) or has_short_name:
            matches.append(place)
    return matches


def find_community_by_worksheet_name(sheet: str, known: Sequence[Place] | None = None) -> Place | None:
    """Return the single community that a sheet is named after, as in 荷塘村, 荷塘, 2.荷塘村（312人） or its code."""
    sheet_key = build_name_key(sheet)
    places = list(list_communities()) if known is None else known
    matches = match_full_names(sheet, places) or _match_short_names_and_codes(sheet_key, places)
    return matches[0] if len(matches) == 1 else None


def list_sheet_choices(names: Sequence[str], *, by: Viewer, verb: str) -> list[SheetChoice]:
    """List a workbook's sheets, each with its community and whether the user may import there."""
    communities = list(list_communities())

    choices = []
    for name in names:
        place = find_community_by_worksheet_name(name, communities)
        is_allowed = place is None or by.can(verb, place.path)
        choices.append(SheetChoice(name, place, is_allowed))
    return choices


def queue_worksheets_for_import(upload: staging.StagedUpload, offers: Sequence[SheetChoice]) -> staging.StagedUpload:
    """Return the upload with every sheet that the user may import queued as waiting."""
    waiting = [offer.name for offer in offers if offer.allowed]
    by_community = any(offer.community for offer in offers)
    return replace(upload, waiting=waiting, digest=history.hash_import_file(upload.data), by_community=by_community)


def stage_queued_worksheet_as_upload(
    workbook: staging.StagedUpload, name: str, *, now: datetime
) -> staging.StagedUpload:
    """Stage one waiting sheet as its own upload; the workbook's upload is deleted with the last sheet."""
    sheet_upload = staging.stage_upload(
        workbook.data, kind=workbook.kind, owner=workbook.owner, name=workbook.name, now=now
    )
    sheet_upload = replace(sheet_upload, sheet=name, digest=workbook.digest, by_community=workbook.by_community)
    staging.save_upload_metadata(sheet_upload)

    waiting_names = [other_name for other_name in workbook.waiting if other_name != name]
    if waiting_names:
        staging.save_upload_metadata(replace(workbook, waiting=waiting_names))
    else:
        staging.delete_staged_upload(workbook.uuid)
    return sheet_upload


def find_unfinished_workbook(digest: str, *, by: Viewer, now: datetime) -> staging.StagedUpload | None:
    """Return the user's latest upload of a file that still has sheets waiting to be imported."""
    uploads = [
        upload
        for upload in list_pending_uploads()
        if upload.waiting and upload.digest == digest and upload.owner == by.ref
    ]
    return staging.find_staged_upload(UUID(uploads[-1].uuid), owner=by.ref, now=now) if uploads else None


def choose_default_community(upload: staging.StagedUpload, own_codes: Sequence[str]) -> str:
    """Return the default community's code for rows that name none, from `own_codes`; "" if the user must choose."""
    place = find_community_by_worksheet_name(upload.sheet) if upload.sheet else None
    if place:
        return place.code if place.code in own_codes else ""
    if len(own_codes) == 1 and not upload.by_community:
        return own_codes[0]
    return ""
