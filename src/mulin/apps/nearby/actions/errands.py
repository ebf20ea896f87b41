"""Editing a facility's photos and errands (what can be done there and which papers to bring).

None of this changes the walking map, so its transactions pass `moves=False` and the map keeps its version.
"""

from __future__ import annotations

from datetime import datetime

from django.db.models import Max
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.models import Errand, Picture
from mulin.core.gate import Viewer
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Facility
from mulin.core.places.permission import require_permission_at
from mulin.core.records import attachments, idempotency
from mulin.core.records.models import Attachment
from mulin.core.refusals import Refusal

MAP_EDIT_PERMISSION = "map.edit"
MAX_PAPERS_LENGTH = 1000


def add_facility_errand(
    *,
    facility: Facility,
    name: str,
    papers: str,
    by: Viewer,
    now: datetime,
    name_en: str = "",
    papers_en: str = "",
    other_names: str = "",
    key: str = "",
) -> None:
    """Add an errand that can be done at a facility, with the papers to bring, one a line."""
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    errand_name = clean_place_name(name)
    with map_transaction(facility.place_path, by=by, now=now, moves=False) as entry_writer:
        if idempotency.claim_form_token(key, now=now) is not None:
            return  # the form was already submitted

        last_order = Errand.objects.filter(facility=facility).aggregate(last=Max("order"))["last"]
        # Texts are cut to the lengths of their columns.
        Errand.objects.create(
            facility=facility,
            name=errand_name,
            name_en=name_en[:120],
            other_names=other_names.strip()[:200],
            papers=papers.strip()[:MAX_PAPERS_LENGTH],
            papers_en=papers_en.strip()[:MAX_PAPERS_LENGTH],
            order=0 if last_order is None else last_order + 1,
        )
        entry_writer.add_entry("errand_listed", place=str(facility.uuid), name=facility.name, errand=errand_name)


def remove_facility_errand(*, errand: Errand, by: Viewer, now: datetime) -> None:
    """Remove an errand from a facility."""
    facility = errand.facility
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    with map_transaction(facility.place_path, by=by, now=now, moves=False) as entry_writer:
        deleted_count, _counts_by_model = Errand.objects.filter(pk=errand.pk).delete()
        if deleted_count:
            entry_writer.add_entry("errand_dropped", place=str(facility.uuid), name=facility.name, errand=errand.name)


def add_facility_photo(*, facility: Facility, data: bytes, caption: str, by: Viewer, now: datetime) -> None:
    """Add a public photo of a facility, such as its entrance and steps."""
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    with map_transaction(facility.place_path, by=by, now=now, moves=False) as entry_writer:
        attachment = attachments.create_attachment(
            entry_writer.thread, data, role="facility", audience=Attachment.PUBLIC, caption=caption[:200], now=now
        )
        if attachment.content_type != "image/jpeg":
            raise Refusal(_("只能上传照片。"))
        Picture.objects.create(facility=facility, file=attachment)
        entry_writer.add_entry(
            "place_photographed", place=str(facility.uuid), name=facility.name, files=[attachment.sha256]
        )


def remove_facility_photo(*, picture: Picture, by: Viewer, now: datetime) -> None:
    """Remove a facility's photo and its file."""
    require_permission_at(by, MAP_EDIT_PERMISSION, picture.facility.place_path)
    attachments.delete_attachment(picture.file, by=by, now=now)
