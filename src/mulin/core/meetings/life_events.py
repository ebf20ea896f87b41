"""The effect of residents' departures and merges on meeting rolls and attendance."""

from mulin.core.people import life_events
from mulin.core.people.life_events import OnMerge, build_unchanged_link

life_events.register_person_links(
    "meetings",
    build_unchanged_link("meetings.Attendance.person", "it says who was there", OnMerge.ONE),
    build_unchanged_link(
        "meetings.Listed.person", "it sets the quorum, so the convener gets a task to remove it", OnMerge.ONE
    ),
)
