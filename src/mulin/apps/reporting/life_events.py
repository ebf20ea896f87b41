"""Effects of departures and merges on mandatory reports."""

from mulin.core.people import life_events
from mulin.core.people.life_events import build_unchanged_link

life_events.register_person_links(
    "reporting",
    build_unchanged_link("reporting.Report.person", "the duty to report does not end"),
)
