"""The public part of a matter's page, identical on the public, receipt, staff and unit pages."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.matters import MatterPage, build_matter_page
from mulin.core.records.fragment_cache import get_cached_fragment


def render_matter_body(matter: Matter, voices: Sequence[Voice] | None = None) -> SafeString:
    """Render a matter's status, commitments, photos and history; pass `voices` if they are already loaded."""
    now = timezone.now()
    return render_loaded_matter_body(build_matter_page(matter, now=now, voices=voices), now=now)


def render_loaded_matter_body(shown: MatterPage, *, now: datetime) -> SafeString:
    """Render the public part of a matter from an already loaded `MatterPage`."""
    return render_to_string("voice/matter_body.html", {"matter_page": shown, "now": now})


def get_cached_matter_body(matter: Matter, voices: Sequence[Voice] | None = None) -> SafeString:
    """Return a matter's rendered public part from the cache, for pages with many visitors."""
    return get_cached_fragment(f"matter.{matter.thread.number}", lambda: render_matter_body(matter, voices))
