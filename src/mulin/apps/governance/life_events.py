"""The effect of a person's departure or merge on signatures and ratings."""

from mulin.core.people import life_events
from mulin.core.people.life_events import OnMerge, build_dormant_link, build_unchanged_link

life_events.register_person_links(
    "governance",
    build_dormant_link("governance.Signature.person", "a demand counts only signers who live here", OnMerge.ONE),
    build_unchanged_link("governance.Rating.person", "it was given while she lived here"),
)
