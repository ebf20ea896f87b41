"""The note inside another page."""

from __future__ import annotations

from typing import Any

from django import template

from mulin.apps.diary.desk.quick_notes import build_blank_note_form, build_note_context
from mulin.core.gate import Viewer

register = template.Library()


@register.inclusion_tag("diary/note_form.html")
def note_form(viewer: Viewer, *, private: bool = False, **known: object) -> dict[str, Any]:
    """Show the note with what the page knows."""
    return build_note_context(build_blank_note_form(viewer, known, private=private), viewer)
