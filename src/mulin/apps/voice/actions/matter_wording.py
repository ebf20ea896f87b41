"""Changing what a matter is called, where it is and what it is about; a standard title follows the other two."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions.location import MAX_LOCATION_LENGTH
from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Matter, Round
from mulin.apps.voice.queries.kinds import Problem, find_kind
from mulin.apps.voice.queries.titles import build_matter_standard_title
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.apps.voice.rules.titles import LONGEST_TITLE
from mulin.core.notifications import retracting
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.records import search as search_index
from mulin.core.refusals import require


def move_matter(locked: MatterTransaction, place: Place) -> None:
    """Put a matter at another estate or building of its community; its unit stays."""
    matter = locked.matter
    is_in_community = get_community_path(place.path) == get_community_path(matter.place_path)
    require(is_in_community, _("只能改为本社区的小区或楼栋。"))

    Round.objects.filter(matter=matter, place_path=matter.place_path).update(place_path=place.path)
    locked.writer.update_thread(matter.thread, place_path=place.path)
    matter.place = place
    matter.place_path = place.path
    matter.save(update_fields=["place", "place_path"])


def reword_matter(locked: MatterTransaction, *, title: str, description: str, where: str | None = None) -> None:
    """Write a matter's wording into the register; an empty title is the standard one. The caller saves the matter."""
    matter = locked.matter
    payload: dict[str, Any] = {"description": description}
    if where is not None:
        payload["where"] = clean_limited_text(where, MAX_LOCATION_LENGTH)
        matter.where = payload["where"]
        matter.save(update_fields=["where"])

    state = locked.state
    standard_title = build_matter_standard_title(
        matter, Problem(state.category, find_kind(state.problem_kind), state.in_home)
    )
    payload["title"] = title[:LONGEST_TITLE] or standard_title
    if payload["title"] == standard_title:
        payload["standard_title"] = True
    if payload["title"] != matter.title:
        retracting.retitle_notifications(matter.thread.number, old_title=matter.title, title=payload["title"])

    # The entry changes only the title in the matter's state. `save_and_notify` saves that state to the row, and the
    # `description` attribute with it. It does not save `where`, which was therefore saved above.
    locked.apply_entry("edited", payload)
    matter.description = description


def save_reworded_matter(locked: MatterTransaction) -> Matter:
    """Save a matter whose wording may have changed, and index it for search again."""
    matter = locked.save_and_notify()
    search_index.index_search_texts(search.MATTER, [search.build_matter_search_text(matter)])
    return matter
