"""A community's colours as CSS custom properties for its pages."""

from __future__ import annotations

from mulin.engines.identity.branding import Face
from mulin.engines.identity.colour import format_hex_colour


def theme(face: Face) -> str:
    """Return a style sheet that overrides only the portal's colour tokens with a community's colours.

    Warnings, states and the party's red keep their colours, since they mean something.

    Examples
    --------
    >>> print(theme(Face("荷塘村", "Hetang Village", 255, "lotus")).splitlines()[3].strip())
    --brand: #184c89;

    """
    colours = face.palette
    tokens = {
        "brand": colours.main,
        "brand-deep": colours.deep,
        "brand-tint": colours.tint,
        "brand-line": colours.line,
        "on-brand-soft": colours.soft,
        "mark": colours.gold,
        "on-mark": colours.ink,
    }
    lines = "\n".join(f"  --{name}: {format_hex_colour(colour)};" for name, colour in tokens.items())
    return f"/* Link this after the other style sheets. */\n:root {{\n  color-scheme: light;\n{lines}\n}}\n"
