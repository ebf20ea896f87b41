"""The effect of a person's departure or merge on survey answers."""

from mulin.core.people import life_events
from mulin.core.people.life_events import OnMerge, build_unchanged_link

life_events.register_person_links(
    "surveys",
    build_unchanged_link("surveys.SurveyAnswer.person", "she lived here when she answered", OnMerge.ONE),
)
