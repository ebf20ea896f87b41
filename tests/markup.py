"""Reading a page's markup regardless of how its template is indented."""

from __future__ import annotations

import re


def compact_markup(html: str) -> str:
    r"""Remove the line breaks and indentation beside tags, and turn the others into one space.

    >>> compact_markup("<p>\n  任期到\n  2031\n</p>\n<p><b>甲</b> 乙</p>")
    '<p>任期到 2031</p><p><b>甲</b> 乙</p>'
    """
    one_line = re.sub(r"[ \n]*\n[ \n]*", "\n", html)
    return one_line.replace(">\n", ">").replace("\n<", "<").replace("\n", " ")
