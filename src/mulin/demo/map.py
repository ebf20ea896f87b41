"""The map of the demo town as one small SVG."""

from __future__ import annotations

from functools import cache

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from mulin.demo.layout import Ring, Spot, Town, generate_town_layout

SCALE = 4  # metres for one unit of the drawing
COLOURS = {"city": "#f3e2c4", "mixed": "#f0d3bd", "estate": "#dfe6d2", "village": "#d2e3cf"}


def _format_svg_point(town: Town, spot: Spot) -> str:
    x, y = spot
    _width, height = town.size
    return f"{x / SCALE:.0f},{(height - y) / SCALE:.0f}"


def _format_svg_points(town: Town, ring: Ring) -> str:
    return " ".join(_format_svg_point(town, spot) for spot in ring)


def _format_building_path(town: Town) -> str:
    """Return an SVG path with a small rectangle for each building."""
    compounds = [compound for area in town.areas for compound in area.parts]
    corners = [_format_svg_point(town, building.at) for compound in compounds for building in compound.buildings]
    return "".join(f"M{corner.replace(',', ' ')}h6v4h-6z" for corner in corners)


@cache
def render_town_svg(seed: int, label: str, *, english: bool = False) -> SafeString:
    """Render the demo town as an SVG map, with `label` as its text for screen readers."""
    town = generate_town_layout(seed)
    areas = format_html_join(
        "",
        '<polygon points="{}" fill="{}" stroke="#fffdf8" stroke-width="4"/>',
        ((_format_svg_points(town, area.outline), COLOURS[area.plan.kind]) for area in town.areas),
    )
    houses = format_html('<path d="{}" fill="#a5764d"/>', _format_building_path(town))
    roads = format_html_join(
        "",
        '<polyline points="{}" fill="none" stroke="#fffdf8" stroke-width="5"/>',
        ((_format_svg_points(town, line),) for _name, line in town.roads),
    )
    bridges = format_html_join(
        "",
        '<polyline points="{}" stroke="#7b5535" stroke-width="7"/>',
        ((_format_svg_points(town, line),) for _name, line in town.bridges),
    )

    name_arguments = []
    for area in town.areas:
        x, y = _format_svg_point(town, area.middle).split(",")
        if english:
            font_size = 17
            name = area.plan.name_en.replace(" Community", "")
        else:
            font_size = 24
            name = area.plan.name.replace("社区", "")
        name_arguments.append((x, y, font_size, name))
    names = format_html_join(
        "",
        '<text x="{}" y="{}" text-anchor="middle" font-size="{}" fill="#21302d" stroke="#faf6ef" stroke-width="5" '
        'paint-order="stroke">{}</text>',
        name_arguments,
    )

    width, height = (value // SCALE for value in town.size)
    return format_html(
        '<svg class="town" role="img" aria-label="{}" viewBox="-10 -10 {} {}">{}{}'
        '<polygon points="{}" fill="#86aeaa"/>{}{}{}</svg>',
        label,
        width + 20,
        height + 20,
        areas,
        roads,
        _format_svg_points(town, town.canal),
        bridges,
        houses,
        names,
    )
