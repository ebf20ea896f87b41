"""The cards on which residents see matters in the list 大家的事. They hold only public facts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import ngettext

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.kinds import is_matter_private
from mulin.apps.voice.queries.me_too import can_be_joined
from mulin.apps.voice.queries.past_places import select_place_at
from mulin.apps.voice.queries.public_photos import list_released_photos
from mulin.apps.voice.queries.standing import Standing, map_matter_standings, name_unit_briefly
from mulin.apps.voice.results import map_matter_stories
from mulin.apps.voice.rules.news_text import MatterStory, Stage
from mulin.apps.voice.rules.state import LIVE, Outcome, Phase
from mulin.core import gate
from mulin.core.gate import ANONYMOUS
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import get_community_title
from mulin.core.publications.news import NewsPeriod
from mulin.core.publications.result_states import describe_work
from mulin.core.publications.results import build_public_scope, map_printable_texts
from mulin.core.records.models import Attachment


class CardPhoto(NamedTuple):
    """A public photo's address and caption."""

    url: str
    caption: str = ""


@dataclass(frozen=True)
class MatterCard:
    """A matter as a card shows it. A private one has neither `news` nor photos."""

    matter: Matter
    title: str
    community: str  # "" where the whole list lies in one
    former_community: str
    standing: Standing
    news: str  # what the unit last reported
    days_taken: int
    before: CardPhoto | None
    after: CardPhoto | None

    @property
    def number(self) -> str:
        return self.matter.thread.number

    @property
    def is_joinable(self) -> bool:
        return can_be_joined(self.matter)

    @property
    def photo(self) -> CardPhoto | None:
        """The one photo of a card that has no pair."""
        return None if self.before and self.after else self.after or self.before

    @property
    def handling(self) -> str:
        """Who handled a matter that has ended and, if it was solved, how long that took."""
        unit = name_unit_briefly(self.matter.holder)
        if self.matter.outcome != Outcome.SOLVED:
            return "" if self.matter.outcome == Outcome.WITHDRAWN else unit

        sentence = ngettext("%(unit)s，用了%(n)s天", "%(unit)s，用了%(n)s天", self.days_taken)
        return sentence % {"unit": unit, "n": self.days_taken}


def _map_public_photos(matters: Sequence[Matter]) -> dict[int, list[Attachment]]:
    photos = Attachment.objects.filter(thread__in=[matter.thread_id for matter in matters], content_type="image/jpeg")
    photos_by_thread = defaultdict(list)
    for photo in gate.filter_visible(photos, ANONYMOUS, "read").order_by("pk"):
        photos_by_thread[photo.thread_id].append(photo)
    return photos_by_thread


def _choose_photos(
    matter: Matter, story: MatterStory, photos: Sequence[Attachment]
) -> tuple[CardPhoto | None, CardPhoto | None]:
    """Return the first photo of the problem and the last of the finished work, of those that no correction removed."""
    standing_digests = {digest for line in story.lines for digest in line.payload.get("photos", ())}
    standing = [photo for photo in photos if photo.sha256 in standing_digests]

    def find_first(role: str, candidates: Iterable[Attachment]) -> CardPhoto | None:
        photo = next((photo for photo in candidates if photo.role == role), None)
        return CardPhoto(reverse("photo", args=[photo.uuid]), photo.caption) if photo else None

    is_at_work = matter.phase in LIVE  # the "after" of a reopened matter shows work that did not solve it
    return find_first("before", standing), None if is_at_work else find_first("after", reversed(standing))


def _get_news(matter: Matter, story: MatterStory) -> str:
    if matter.phase == Phase.PLANNED and story.stage == Stage.PLANNED:
        return describe_work(story.build_milestone(matter.due_at), story.last_day)
    return story.progress if matter.phase in LIVE else story.work


def _remove_estate_name(title: str, estate: str) -> str:
    return title.removeprefix(estate).lstrip() or title


def build_matter_cards(
    matters: QuerySet[Matter], *, now: datetime, estate: str = "", names_community: bool = False
) -> list[MatterCard]:
    """Build the cards of some matters; their titles do without `estate`, the name that heads their list."""
    rows = matters.select_related("thread", "holder")
    loaded = list(rows.annotate(shown_path=select_place_at("closed_at"), opening_path=select_place_at("opened_at")))
    if not loaded:
        return []

    standings = map_matter_standings(loaded, now)
    stories = map_matter_stories(loaded, build_public_scope(NewsPeriod("", now, now)))
    printable = map_printable_texts(_get_news(matter, story) for matter, story in stories.items())
    photos = _map_public_photos([matter for matter in loaded if not is_matter_private(matter)])

    residents_photos = {
        photo.thread_id: CardPhoto(reverse("voice:her_photo", args=[photo.uuid]))
        for photo in list_released_photos(loaded).reverse()  # so that each report's first one stays
    }

    cards = []
    for matter in loaded:
        story = stories[matter]
        before, after = _choose_photos(matter, story, photos[matter.thread_id])
        has_moved = get_community_path(matter.opening_path) != get_community_path(matter.shown_path)
        cards.append(
            MatterCard(
                matter=matter,
                title=_remove_estate_name(matter.title, estate),
                community=get_community_title(matter.shown_path) if names_community else "",
                former_community=get_community_title(matter.opening_path) if has_moved else "",
                standing=standings[matter.pk],
                news="" if is_matter_private(matter) else printable[_get_news(matter, story)],
                days_taken=story.days,
                before=before or residents_photos.get(matter.thread_id),
                after=after,
            )
        )
    return cards
