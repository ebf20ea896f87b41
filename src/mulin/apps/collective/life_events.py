"""The effect on stakes when a person leaves or two person records are merged."""

from mulin.core.people import life_events
from mulin.core.people.life_events import OnMerge, build_unchanged_link

life_events.register_person_links(
    "collective",
    build_unchanged_link(
        "collective.Stake.person", "it is property: it is listed for review and passed on by a decision", OnMerge.ONE
    ),
)
