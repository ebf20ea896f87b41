"""The diary's part of the search index; writers can search only their own entries."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from django.utils.translation import gettext_lazy

from mulin.apps.diary.models import DiaryAddition, DiaryEntry, DiaryThing
from mulin.core.records import search
from mulin.core.records.search import SearchKind, SearchText

DIARY = "diary"


def get_author_search_tags(author: str) -> list[str]:
    """Return the index tags that limit a search to one writer's diary."""
    return [author]


def _list_diary_search_index_texts(keys: Sequence[int] | None) -> Iterator[SearchText]:
    entries = DiaryEntry.objects.order_by("pk")
    additions = DiaryAddition.objects.order_by("pk")
    issues = DiaryThing.objects.order_by("pk")
    if keys is not None:
        entries = entries.filter(pk__in=keys)
        additions = additions.filter(entry__in=keys)
        issues = issues.filter(entry__in=keys)

    extra_texts: dict[int, list[str]] = {}
    for entry_id, text in additions.values_list("entry_id", "text"):
        extra_texts.setdefault(entry_id, []).append(text)

    for entry_id, what, whom in issues.values_list("entry_id", "what", "whom"):
        extra_texts.setdefault(entry_id, []).extend(part for part in (what, whom) if part)

    for entry_id, author, text, door in entries.values_list("pk", "author", "text", "door").iterator(chunk_size=2000):
        parts = (door, text, *extra_texts.get(entry_id, ()))
        yield SearchText(entry_id, "\n".join(part for part in parts if part), get_author_search_tags(author))


def register_search() -> None:
    columns = ("door", "text", "additions__text", "things__what", "things__whom")
    search.register(
        SearchKind(DIARY, gettext_lazy("民情日记"), DiaryEntry.objects.count, _list_diary_search_index_texts, columns)
    )
