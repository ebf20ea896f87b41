"""The effect of departures and merges on the diary."""

from mulin.core.people import life_events
from mulin.core.people.life_events import build_unchanged_link

life_events.register_person_links(
    "diary",
    build_unchanged_link("diary.DiaryEntry_people.person", "it says whom a worker met"),
)
