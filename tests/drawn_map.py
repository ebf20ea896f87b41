"""A community's picture for tests: 1000 by 800 pixels, each a metre unless the test says otherwise."""

from __future__ import annotations

import io

from django.core.files.base import ContentFile
from django.utils import timezone
from PIL import Image

from mulin.apps.nearby.actions import pictures
from mulin.core.gate import SYSTEM
from mulin.core.places.models import MapPicture, Place


def build_picture_file(width: int = 1000, height: int = 800) -> ContentFile[bytes]:
    content = io.BytesIO()
    Image.new("L", (width, height), "white").save(content, "PNG")
    return ContentFile(content.getvalue(), "底图.png")


def add_scaled_picture(community: Place, metres_wide: float = 1000) -> MapPicture:
    now = timezone.now()
    picture = pictures.add_picture(community=community, file=build_picture_file(), by=SYSTEM, now=now)
    return pictures.set_picture_scale(
        picture=picture, pixels=((0, 0), (1000, 0)), metres=metres_wide, by=SYSTEM, now=now
    )
