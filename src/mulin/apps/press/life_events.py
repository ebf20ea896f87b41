"""The effect of a person's departure or merge on praise articles and photos."""

from mulin.core.people import life_events
from mulin.core.people.life_events import build_unchanged_link

life_events.register_person_links(
    "press",
    build_unchanged_link("press.Praise.person", "it was published with her consent"),
    build_unchanged_link("press.Photo_shown.person", "it was published with her consent"),
)
