"""SVG rendering of the community map, with names, figures and numbered marks and no inline styles.

A mark is not a link: with the largest text on a small phone it would be too small a target. Its
number refers to the list of topics.
"""

from __future__ import annotations

from html import escape

from django.utils.safestring import SafeString, mark_safe

from mulin.apps.reports.rules.map_drawing import RADIUS, WIDTH, DrawnArea, MapLayout


def _render_area_polygon(area: DrawnArea) -> str:
    shape = f'<polygon points="{area.points}" fill="{area.colour}" stroke="#fffdf8" stroke-width="5"/>'
    return f'<a href="{escape(area.link)}" aria-label="{escape(area.name)} {area.n}">{shape}</a>'


def _render_area_label(area: DrawnArea) -> str:
    lines = "".join(f'<text x="{area.x}" y="{y}">{escape(text)}</text>' for text, y in area.lines)
    return f'{lines}<text class="map__n" x="{area.x}" y="{area.y}">{area.n}</text>'


def render_map_svg(layout: MapLayout, label: str) -> SafeString:
    """Render the community map as SVG with `label` for screen readers; empty if no community has a shape."""
    if not layout.areas:
        return SafeString()

    marks = "".join(
        f'<circle class="map__mark" cx="{mark.x}" cy="{mark.y}" r="{RADIUS}"/>'
        f'<text class="map__digit" x="{mark.x}" y="{mark.y}" dy="14">{mark.number}</text>'
        for mark in layout.marks
    )
    polygons = "".join(map(_render_area_polygon, layout.areas))
    labels = "".join(map(_render_area_label, layout.areas))
    return mark_safe(
        f'<svg class="map" role="group" aria-label="{escape(label)}" viewBox="0 0 {WIDTH} {layout.height}">'
        f'{polygons}<g class="map__names" aria-hidden="true">{labels}{marks}</g></svg>'
    )
