"""The effect of a person's departure or merge on objections to resolutions."""

from mulin.core.people import life_events
from mulin.core.people.life_events import build_unchanged_link

life_events.register_person_links(
    "deliberation",
    build_unchanged_link("deliberation.ResolutionObjection.person", "it must still be answered"),
)
