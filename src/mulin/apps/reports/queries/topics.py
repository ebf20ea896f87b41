"""Hot topics for reports that leave the office."""

from __future__ import annotations

from django.db.models import Count, OuterRef, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce

from mulin.apps.reports.models import Topic
from mulin.apps.voice.models import VoiceLink


def with_public_title(topics: QuerySet[Topic]) -> QuerySet[Topic]:
    """Annotate `public_title`: that of the matter which most of a topic's voices belong to; empty if none does.

    `Topic.words` are pieces of private words, so only those who read the voices may see them.
    """
    links = VoiceLink.objects.filter(voice__topics=OuterRef("pk"), undone_at=None, matter__merged_into="")
    ranked = links.values("matter", "matter__title").annotate(n=Count("pk")).order_by("-n", "matter")
    title = Coalesce(Subquery(ranked.values("matter__title")[:1]), Value(""))
    return topics.annotate(public_title=title)  # type: ignore[no-redef]  # the model declares only its type
