"""Outcomes of residents' matters for the home pages: a few solved examples, and recent counts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from urllib.parse import urlencode

from django.db.models import Case, Exists, OuterRef, Q, QuerySet, Value, When
from django.db.models.functions import Coalesce
from django.template.loader import render_to_string
from django.utils.safestring import SafeString

from mulin.apps.voice.models import Evaluation, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.act_days import match_done_after
from mulin.apps.voice.queries.cached_counts import count_closed_matters_by_outcome
from mulin.apps.voice.queries.kinds import match_private_matters
from mulin.apps.voice.queries.matters import count_matters_by_state
from mulin.apps.voice.queries.past_places import match_matters_of_place
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.results import IN_OWN_HOME, map_matter_stories
from mulin.apps.voice.rules.matter import Outcome, Phase
from mulin.core import gate
from mulin.core.gate import ANONYMOUS
from mulin.core.places.queries import CommunitySummary
from mulin.core.publications.news import NewsPeriod
from mulin.core.publications.results import TAKEN_DOWN, build_public_scope, map_printable_texts
from mulin.core.records.models import Attachment, Entry

STORIES = 3
RECENT = timedelta(days=30)
MAX_STORY_AGE = timedelta(days=365)


@dataclass(frozen=True)
class SuccessStory:
    """A matter that its reporters rated as solved; it has a quote and photos only if one agreed to be quoted."""

    matter: Matter
    days: int
    work: str
    quote: str
    before: Attachment | None
    after: Attachment | None


def _list_voices_with_public_text() -> QuerySet[Voice]:
    return Voice.objects.filter(Voice.match_shown_words())


def _list_public_photos() -> QuerySet[Attachment]:
    return gate.filter_visible(Attachment.objects.filter(content_type="image/jpeg"), ANONYMOUS, "read")


def _build_solved_matter_story(
    matter: Matter, days: int, work: str, quote: str, photos: list[Attachment]
) -> SuccessStory:
    """Build a solved matter's story with its first "before" and last "after" photo; never "before" alone."""
    own_photos = [photo for photo in photos if photo.thread_id == matter.thread_id] if quote else []
    after_photos = [photo for photo in own_photos if photo.role == "after"]
    before_photos = [photo for photo in own_photos if photo.role == "before"]

    before = after = None
    if after_photos:
        after = after_photos[-1]
        before = before_photos[0] if before_photos else None

    return SuccessStory(matter, days, work, quote, before, after)


def list_solved_examples(is_local: Q, *, now: datetime) -> list[Matter]:
    """Return a place's latest solved matters that are not private, preferring those with a quote and photos."""
    solved_matters = Matter.objects.filter(
        is_local, phase=Phase.CLOSED, outcome=Outcome.SOLVED, closed_at__gte=now - MAX_STORY_AGE
    )
    is_in_a_home = Exists(VoiceLink.objects.filter(IN_OWN_HOME, matter=OuterRef("pk"), undone_at=None))
    solved_matters = solved_matters.exclude(is_in_a_home).exclude(match_private_matters())
    solved_matters = solved_matters.exclude(title__contains=TAKEN_DOWN)

    has_quote = Exists(
        _list_voices_with_public_text().filter(links__matter=OuterRef("pk"), links__undone_at__isnull=True)
    )
    has_before_photo = Exists(_list_public_photos().filter(thread=OuterRef("thread"), role="before"))
    ranked_matters = gate.filter_visible(solved_matters, ANONYMOUS, "list").alias(
        quoted=has_quote, paired=has_before_photo
    )
    ranked_matters = ranked_matters.order_by("-quoted", "-paired", "-closed_at", "-pk")
    return list(ranked_matters.select_related("thread", "holder")[:STORIES])


def list_success_stories(matters: Sequence[Matter], *, now: datetime) -> list[SuccessStory]:
    """List solved examples with what was done."""
    voices = _list_voices_with_public_text().filter(links__matter__in=matters, links__undone_at__isnull=True)
    # The earliest voice comes last, so its text wins.
    public_words = Coalesce("shortened_words__text", "words__text")
    quotes = dict(voices.order_by("-pk").values_list("links__matter", public_words))
    photos = list(_list_public_photos().filter(thread__in=[matter.thread_id for matter in matters]).order_by("pk"))
    stories = map_matter_stories(matters, build_public_scope(NewsPeriod("", now - MAX_STORY_AGE, now)))
    printable = map_printable_texts(story.work for story in stories.values())
    return [
        _build_solved_matter_story(matter, story.days, printable[story.work], quotes.get(matter.pk, ""), photos)
        for matter, story in stories.items()
    ]


def count_recent_matter_ratings(within: str, *, now: datetime) -> dict[str, int]:
    """Count the matters that residents rated solved or unsolved, or left unrated, in the last thirty days.

    A matter counts as unsolved, unless it ends up solved, in any of three cases:

    - It was closed as `EXPLAINED`, which means that the unit only explained why it cannot be done.
    - A resident rated it "not solved". That counts from the moment it is said, although the matter then goes on.
    - It was reopened, unless that was undone because the resident took their rating back.
    """
    since = now - RECENT
    rated_unsolved = Exists(Evaluation.objects.filter(matter=OuterRef("pk"), solved=False, at__gte=since))
    reopenings = Entry.objects.filter(match_done_after(since), thread=OuterRef("thread"), verb="reopened")
    reopened = Exists(exclude_undone_verdicts(reopenings))

    open_phases = [phase for phase in Phase if phase not in {Phase.CLOSED, Phase.MERGED}]
    matters = Matter.objects.filter(Q(phase=Phase.CLOSED, closed_at__gte=since) | Q(phase__in=open_phases))
    rating = Case(
        When(outcome=Outcome.SOLVED, then=Value("solved")),
        When(Q(outcome=Outcome.EXPLAINED) | Q(rated_unsolved) | Q(reopened), then=Value("unsolved")),
        When(outcome=Outcome.UNJUDGED, then=Value("unjudged")),
    )
    counts = Counter(matters.filter(match_matters_of_place(within)).values_list(rating, flat=True))
    return {name: counts[name] for name in ("solved", "unsolved", "unjudged")}


def has_solved_matter(within: str) -> bool:
    """Return whether a place has its first result."""
    return Matter.objects.filter(place_path__startswith=within, outcome=Outcome.SOLVED).exists()


def render_results(place: CommunitySummary | None, examples: Sequence[Matter], now: datetime) -> SafeString:
    """Render a place's solved examples and figures, which are the same for all visitors."""
    within = place.path if place else ""
    is_local = match_matters_of_place(within)
    context = {
        "place": place,
        "filter": urlencode({"place": within}) if within else "",
        "stories": list_success_stories(examples, now=now),
        "figures": count_matters_by_state(is_local, "solved", "unsolved", "judging", "running", "late", now=now),
        "unjudged": count_closed_matters_by_outcome(is_local).get(Outcome.UNJUDGED, 0),
        "recent": count_recent_matter_ratings(within, now=now),
    }
    return render_to_string("portal/home_results.html", context)
