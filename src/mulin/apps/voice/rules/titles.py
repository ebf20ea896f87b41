"""A matter's standard title, which is made of its place and its kind and never of a resident's words."""

from __future__ import annotations

LONGEST_TITLE = 60  # characters
HOUSEHOLD_SUBJECT = "住户家中的事"


def format_standard_title(place: str, subject: str) -> str:
    """Join a place and what is wrong there; a long place is cut, so that the subject stays whole.

    >>> format_standard_title("桂花北院3幢", "下水道堵塞")
    '桂花北院3幢 下水道堵塞'
    """
    room = LONGEST_TITLE - len(subject) - 1
    fitting_place = place if len(place) <= room else place[: room - 1] + "…"
    return f"{fitting_place} {subject}".strip()
