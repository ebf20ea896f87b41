"""Choosing a community's logo and colours."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.press.actions.branding_thread import branding_transaction
from mulin.apps.press.models import Identity
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Changed, Refusal
from mulin.engines import identity

PUBLISH_PERMISSION = "press.publish"


def build_logo_payload(logo: Identity) -> dict[str, Any]:
    """Return a logo's name, colour, motif and version as a register entry records them."""
    return {name: getattr(logo, name) for name in ("name", "name_en", "hue", "motif", "version")}


def choose_logo(
    *,
    place: Place,
    name: str,
    name_en: str,
    hue: int,
    motif: str,
    by: Viewer,
    now: datetime,
    based_on: int | None = None,
) -> Identity:
    """Set a community's name, English name, hue and motif; unchanged choices do nothing.

    `based_on` is the version the form showed, 0 if there was no logo yet. None skips the conflict check,
    where nobody else can have chosen.
    """
    require_permission_at(by, PUBLISH_PERMISSION, place.path)
    try:
        face = identity.Face(name=" ".join(name.split()), name_en=" ".join(name_en.split()), hue=hue % 360, motif=motif)
    except identity.BadFace as error:
        raise Refusal(f"{error}。") from error

    with branding_transaction(place.path, by=by, now=now) as writer:
        logo = Identity.objects.filter(place=place).first() or Identity(place=place, place_path=place.path, version=0)
        if based_on is not None and based_on != logo.version:
            raise Changed(_("标识已被同事更换，请查看后再启用。"))
        if logo.version and logo.face == face:
            return logo

        # Residents must be able to tell communities apart, so a similar colour with the same motif is refused.
        for other_logo in Identity.objects.filter(motif=face.motif).exclude(place=place).order_by("pk"):
            if identity.alike(face, other_logo.face):
                raise Refusal(
                    _("%(name)s已使用相同的图案和相近的颜色，请更换图案或颜色以便区分。") % {"name": other_logo.name}
                )

        logo.name = face.name
        logo.name_en = face.name_en
        logo.hue = face.hue
        logo.motif = face.motif
        logo.version = logo.version + 1
        logo.chosen_by = by.ref
        logo.chosen_at = now
        logo.save()
        writer.add_entry("face_chosen", **build_logo_payload(logo))

    return logo
