"""The effect on filled lists when a person leaves or two person records are merged."""

from mulin.core.people import life_events
from mulin.core.people.life_events import build_unchanged_link

life_events.register_person_links(
    "sheets", build_unchanged_link("sheets.Listed.person", "the next fill says that she has gone")
)
