"""The effect of a person's departure or merge on the import journal."""

from mulin.core.people import life_events
from mulin.core.people.life_events import OnMerge, build_unchanged_link

life_events.register_person_links(
    "imports",
    build_unchanged_link("imports.Changed.person", "it is undone on the row it was made on", OnMerge.STAYS),
)
