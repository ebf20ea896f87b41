"""Public titles of hot topics, for reports that leave the office."""

from __future__ import annotations

from django.db.models import Count, Exists, OuterRef, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce

from mulin.apps.reports.models import Topic
from mulin.apps.voice.models import Matter, VoiceLink


def annotate_public_title(topics: QuerySet[Topic], among: QuerySet[Matter] | None = None) -> QuerySet[Topic]:
    """Annotate each hot topic with the title of the matter that has most of its residents' reports, or "".

    `Topic.words` are fragments of private texts, so only those who may read the voices may see them. With
    `among`, only those matters lend their titles.
    """
    links = VoiceLink.objects.filter(voice__topics=OuterRef("pk"), undone_at=None, matter__merged_into="")
    if among is not None:
        links = links.filter(Exists(among.filter(pk=OuterRef("matter"))))
    matters_by_report_count = links.values("matter", "matter__title").annotate(n=Count("pk")).order_by("-n", "matter")
    title = Coalesce(Subquery(matters_by_report_count.values("matter__title")[:1]), Value(""))
    return topics.annotate(public_title=title)  # type: ignore[no-redef]  # the model declares only its type
