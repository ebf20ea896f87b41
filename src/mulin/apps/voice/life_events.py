"""The effect on voices when a person leaves, dies or is merged with another record."""

from mulin.core.people import life_events
from mulin.core.people.life_events import build_dormant_link, build_unchanged_link

life_events.register_person_links(
    "voice",
    build_dormant_link("voice.Voice.speaker", "her words stay and her case goes on; she is not rung up to assess it"),
    build_unchanged_link("voice.Voice.spoken_by", "it says who brought the words"),
)
