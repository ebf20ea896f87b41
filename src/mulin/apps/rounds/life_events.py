"""The effect of departures and merges on rounds."""

from mulin.core.people import life_events
from mulin.core.people.life_events import OnMerge, build_dormant_link

life_events.register_person_links(
    "rounds",
    build_dormant_link("rounds.Stop.person", "an open stop leaves its round, and one with answers stays", OnMerge.ONE),
)
