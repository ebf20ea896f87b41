"""The image under the marks of 标注地图. A picture goes only to those who may edit its community's map."""

from __future__ import annotations

import base64
import io

from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from PIL import Image

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.drawing.window import Window, parse_window
from mulin.apps.nearby.rules.map_layout import SIZE, Frame
from mulin.core import gate, storage
from mulin.core.gate import Viewer
from mulin.core.places.drawn_map import select_pictures_in_use
from mulin.core.places.models import MapPicture
from mulin.core.places.walking_network import WalkingMap, load_walking_map
from mulin.core.web.pages import Request, declare_page_access

HEADERS = {"Cache-Control": "private, no-store"}
BACKDROP = (
    '<image width="1" height="1" preserveAspectRatio="none" transform="matrix({})" href="data:image/jpeg;base64,{}"/>'
)


def _render_picture(picture: MapPicture, window: Window | None) -> bytes:
    """Return a picture, or a window of it, as JPEG; it is blank once its file is deleted."""
    content = storage.read_file(picture.file.path) if picture.file else None
    if content and window is None:
        return content

    image: Image.Image = Image.new("RGB", (1, 1), "white")
    if content and window:
        box = (*window.to_spot((0, 0)), *window.to_spot((SIZE, SIZE)))
        with Image.open(io.BytesIO(content)) as whole:
            image = whole.transform(
                (SIZE, SIZE), Image.Transform.EXTENT, box, Image.Resampling.BILINEAR, fillcolor="white"
            )

    output = io.BytesIO()
    image.save(output, "JPEG", quality=85)
    return output.getvalue()


def draw_backdrop(walking_map: WalkingMap, frame: Frame, viewer: Viewer) -> list[SafeString]:
    """Draw the viewer's own pictures for the clickable map of a staff form; an SVG image cannot link to them."""
    layers = []
    for picture in gate.filter_visible(select_pictures_in_use().exclude(file=None), viewer, "read"):
        corners = [
            frame.to_drawing_units(map_svg.project_to_metres(walking_map, *point)) for point in picture.frame.corners
        ]
        xs, ys = zip(*corners, strict=True)
        if max(xs) < 0 or min(xs) > SIZE or max(ys) < 0 or min(ys) > SIZE:
            continue

        (x, y), (right_x, right_y), _bottom_right, (bottom_x, bottom_y) = corners
        matrix = f"{right_x - x} {right_y - y} {bottom_x - x} {bottom_y - y} {x} {y}"
        content = base64.b64encode(_render_picture(picture, window=None)).decode()
        layers.append(format_html(BACKDROP, matrix, content))

    return layers


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def serve_ground_image(request: Request) -> HttpResponse:
    """Serve the picture that the address names, or else a window of the imported streets."""
    window = parse_window(request.GET)
    if "picture" in request.GET:
        pictures = gate.filter_visible(MapPicture.objects.all(), request.viewer, "read")
        picture = next((picture for picture in pictures if str(picture.uuid) == request.GET["picture"]), None)
        if picture is None:
            raise Http404
        return HttpResponse(_render_picture(picture, window), content_type="image/jpeg", headers=HEADERS)

    walking_map = load_walking_map(timezone.now()) if window else None
    if window is None or walking_map is None:
        raise Http404

    x, y = window.centre
    svg = map_svg.draw_picker_map(walking_map, Frame(x, -y, window.half_width), [], label=_("地图"))
    return HttpResponse(svg, content_type="image/svg+xml", headers=HEADERS)
