"""What a resident may mean besides her exact words: a page of 全部服务, or a title that shares a word with them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.core.places.queries import CommunitySummary
from mulin.engines.text.tokens import normal
from mulin.portal.search.hits import Search, SearchHit, SectionResults
from mulin.portal.service_list import Service, list_offered_services

# What residents can attend, borrow or read up on. The title of a matter or a meeting shares a word too easily.
OFFERING_SECTIONS = ("articles", "activities", "lessons", "items", "clubs")
MAX_PIECES = 8  # each is a search of its own
MAX_HITS = 3
_SHORTEST_WORD = 2


def split_into_pieces(keywords: Sequence[str]) -> list[str]:
    """Cut keywords into all their runs of two characters, among which are most of their words.

    >>> split_into_pieces(["借个轮椅", "wifi"])
    ['借个', '个轮', '轮椅', 'wifi']
    """
    pieces = []
    for keyword in keywords:
        if keyword.isascii():
            pieces.append(keyword)
        else:
            pieces += [keyword[start : start + _SHORTEST_WORD] for start in range(len(keyword) - 1)]
    return list(dict.fromkeys(pieces))[-MAX_PIECES:]  # a Chinese sentence ends in what it is about


def find_titles_sharing_a_word(
    keywords: Sequence[str], search_titles: Callable[[str], list[SectionResults]]
) -> list[SectionResults]:
    """Return the hits whose titles hold the most pieces of the keywords; `search_titles` finds those of one piece."""
    sections: dict[str, SectionResults] = {}
    hits_by_url: dict[str, tuple[str, SearchHit]] = {}
    piece_counts: Counter[str] = Counter()
    for piece in split_into_pieces(keywords):
        for results in search_titles(piece):
            sections.setdefault(results.code, results)
            for hit in results.hits:
                hits_by_url.setdefault(hit.url, (results.code, hit))
                piece_counts[hit.url] += 1

    best_hits = [hits_by_url[url] for url, _count in piece_counts.most_common(MAX_HITS)]
    return [
        replace(sections[code], hits=[hit for hit_code, hit in best_hits if hit_code == code], has_more=False)
        for code in dict.fromkeys(code for code, _hit in best_hits)
    ]


def _is_service_named(service: Service, words: str) -> bool:
    names = [normal(name) for name in (str(service.title), *service.other_names.split())]
    return any(name in words or (len(words) >= _SHORTEST_WORD and words in name) for name in names)


def find_named_services(search: Search, community: CommunitySummary | None) -> list[SectionResults]:
    """Return the pages of 全部服务 that the words name, as one section or none."""
    words = normal(search.words)
    hits = [
        SearchHit(service.build_url(community), search.highlight(str(service.title)))
        for service in list_offered_services(search.viewer, community)
        if _is_service_named(service, words)
    ]
    return [SectionResults("services", _("相关服务"), hits[:MAX_HITS], words=search.words)] if hits else []
