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
    rows = DiaryEntry.objects.order_by("pk")
    added = DiaryAddition.objects.order_by("pk")
    things = DiaryThing.objects.order_by("pk")
    if keys is not None:
        rows = rows.filter(pk__in=keys)
        added = added.filter(entry__in=keys)
        things = things.filter(entry__in=keys)
    later: dict[int, list[str]] = {}
    for entry, text in added.values_list("entry_id", "text"):
        later.setdefault(entry, []).append(text)
    for entry, what, whom in things.values_list("entry_id", "what", "whom"):
        later.setdefault(entry, []).extend(part for part in (what, whom) if part)
    for pk, author, text, door in rows.values_list("pk", "author", "text", "door").iterator(chunk_size=2000):
        yield SearchText(
            pk, "\n".join(part for part in (door, text, *later.get(pk, ())) if part), get_author_search_tags(author)
        )


def register_search() -> None:
    columns = ("door", "text", "additions__text", "things__what", "things__whom")
    search.register(
        SearchKind(DIARY, gettext_lazy("民情日记"), DiaryEntry.objects.count, _list_diary_search_index_texts, columns)
    )
