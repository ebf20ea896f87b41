"""The querysets behind the search sources: the rows of each model that match the typed words."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from django.db.models import BooleanField, ExpressionWrapper, Q, QuerySet, Value
from django.utils import timezone

from mulin.apps.care.models import Contact
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.diary.search import DIARY, get_author_search_tags
from mulin.apps.nearby.models import Errand
from mulin.apps.press.models import Article
from mulin.apps.press.models import Kind as ArticleKind
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.search import ARTICLE
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.search import MATTER
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.parsing import normalize_input
from mulin.core.people.rules import phone as phones
from mulin.core.places.models import Facility, Need
from mulin.core.places.walking_network import build_in_force_filter
from mulin.core.records import search as index
from mulin.core.records.models import Thread
from mulin.engines.text.query_parsing import broaden_search_question
from mulin.portal.public_pages import PAGES
from mulin.portal.search.question import list_subject_words, parse_everyday_words

NUMBER = "thread__number"
NUMBERS = (NUMBER, "number")  # the columns of register numbers, which consist of Latin letters, digits and hyphens
_LATIN_LETTER_OR_DIGIT = re.compile("[0-9A-Za-z]")
SHORTEST_TELLING_WORD = 3  # a shorter word appears in many texts that are about something else
MOST_UNITS = 3  # words that fit more units name a kind of unit, not a firm
KINDS_WITH_OWN_SOURCE = (
    "voice",
    "matter",
    "survey",
    "meeting",
    "activity",
    "contract",
    "article",
    "association",
    "lesson",
)


def _build_words_or_phone_filter(words: str, *columns: str, by_phone_digits: bool = False) -> Q:
    """Return a filter matching rows that have every word in some column, or the query as their telephone.

    With `by_phone_digits`, a query that looks like a telephone is also compared with `bare`. The caller must add that
    alias to its queryset: the digits of the stored telephone, without spaces or hyphens.
    """
    # A query without Latin letters or digits cannot be a register number, so those columns are skipped,
    # unless there are no others. Four digits end a telephone number or are a year, and would match many by chance.
    text = normalize_input(words)
    may_be_number = _LATIN_LETTER_OR_DIGIT.search(text) and not re.fullmatch("[0-9]{4}", text)
    useful_columns = [column for column in columns if may_be_number or column not in NUMBERS]
    has_words = index.build_column_search_filter(words, useful_columns or columns)

    digits = phones.parse_phone_search(words) if by_phone_digits else ""
    if not digits:
        return has_words
    return has_words | Q(bare__contains=digits)


def make_column_search_function(
    rows: Callable[[], QuerySet[Any]], *columns: str, phone: str = "", purpose: str = "search"
) -> Callable[[Viewer, str], QuerySet[Any]]:
    """Return a search function that looks for the typed words in the given columns of `rows`.

    `phone` names the telephone column, if any. `purpose` tells the model's access policy why the rows are read.
    """

    def search_columns(viewer: Viewer, words: str) -> QuerySet[Any]:
        candidates = rows()
        if phone and phones.parse_phone_search(words):
            candidates = candidates.alias(bare=phones.build_phone_digits_expression(phone))

        searched_columns = (*columns, phone) if phone else columns
        matches = candidates.filter(_build_words_or_phone_filter(words, *searched_columns, by_phone_digits=bool(phone)))
        return gate.filter_visible(matches, viewer, purpose)

    return search_columns


def build_valid_today_filter() -> Q:
    return build_in_force_filter(to_local_date(timezone.now()))


def search_facilities(viewer: Viewer, words: str) -> QuerySet[Facility]:
    """Search facilities by name, telephone or the need they serve, such as a pharmacy."""
    need_codes = Need.objects.filter(
        build_valid_today_filter(), _build_words_or_phone_filter(words, "name", "name_en")
    ).values("code")
    facilities = Facility.objects.filter(build_valid_today_filter()).alias(
        bare=phones.build_phone_digits_expression("phone")
    )
    matches_name_or_phone = _build_words_or_phone_filter(words, "name", "name_en", "phone", by_phone_digits=True)
    return gate.filter_visible(facilities.filter(matches_name_or_phone | Q(need__in=need_codes)), viewer, "search")


def search_services_at_facilities(viewer: Viewer, words: str) -> QuerySet[Errand]:
    facilities = gate.filter_visible(Facility.objects.filter(build_valid_today_filter()), viewer, "search")
    return Errand.objects.filter(
        _build_words_or_phone_filter(words, "name", "name_en", "other_names", "papers", "papers_en"),
        facility__in=facilities,
    )


def search_notices_by_subject(_viewer: Viewer, words: str) -> QuerySet[Article]:
    """Search the published notices for what a question is about, whatever else it says.

    That is its subjects, by any of their everyday words, or without a subject its keywords.
    """
    question = parse_everyday_words(words)
    notices = list_published_articles(place="", now=timezone.now(), kinds=[ArticleKind.NOTICE])
    if not question.subjects:
        keywords = " ".join(question.keywords)
        return index.filter_by_search(notices, ARTICLE, keywords) if keywords else notices.none()

    for subject in question.subjects:
        mentions = Q(pk__in=[])  # matches nothing
        for word in list_subject_words(subject):
            mentions |= Q(title__contains=word)
            if len(word) >= SHORTEST_TELLING_WORD or word in question.keywords:
                mentions |= Q(deck__contains=word) | Q(blocks__contains=word)
        notices = notices.filter(mentions)
    return notices


def search_contacts(viewer: Viewer, words: str) -> QuerySet[Contact]:
    """Search public contacts by name, telephone or role, such as grid worker."""
    roles = [code for code, name in Contact.Role.choices if str(name).lower() == words.lower()]
    contacts = Contact.objects.filter(ends_on=None).alias(bare=phones.build_phone_digits_expression("phone"))
    matches_name_or_phone = _build_words_or_phone_filter(words, "name", "phone", by_phone_digits=True)
    return gate.filter_visible(contacts.filter(matches_name_or_phone | Q(role__in=roles)), viewer, "search")


def search_diary_entries(viewer: Viewer, words: str) -> QuerySet[DiaryEntry]:
    entries = gate.filter_visible(DiaryEntry.objects.all(), viewer, "search")
    return index.filter_by_search(entries, DIARY, words, marks=get_author_search_tags(viewer.ref))


def search_matters(viewer: Viewer, words: str) -> QuerySet[Matter]:
    matters = index.filter_by_search(Matter.objects.exclude(phase=Phase.MERGED), MATTER, words)
    return gate.filter_visible(matters, viewer, "search")


def search_matters_in_other_communities(viewer: Viewer, words: str) -> QuerySet[Matter]:
    """Search the public matters outside a staff member's own communities."""
    own_scope = viewer.build_scope_filter("voice.read")
    if not own_scope:  # an empty Q: every community is the viewer's own
        return Matter.objects.none()
    return search_matters(viewer, words).exclude(own_scope)


def search_units(viewer: Viewer, words: str) -> QuerySet[Group]:
    """Search units by telephone or name, also in shortened form (桂花物业) or with a legal form added."""
    units = (
        Group.objects.filter(ended_on=None)
        .exclude(kind=GroupKind.ASSOCIATION)
        .alias(bare=phones.build_phone_digits_expression("phone"))
    )
    matches_name_or_phone = _build_words_or_phone_filter(words, "name", "name_en", "phone", by_phone_digits=True)
    matches_broadened_name = _build_words_or_phone_filter(broaden_search_question(words), "name")
    return gate.filter_visible(units.filter(matches_name_or_phone | matches_broadened_name), viewer, "search")


def search_public_units(viewer: Viewer, words: str) -> QuerySet[Group]:
    return search_units(viewer, words).filter(Q(answers=True) | ~Q(phone=""))


def search_matters_by_responsible_unit(viewer: Viewer, words: str) -> QuerySet[Matter]:
    """Search the matters of the units that the words name; `own` marks those in the viewer's communities."""
    # One more than the limit is read, to notice that there are too many.
    unit_ids = list(search_public_units(viewer, words).values_list("pk", flat=True)[: MOST_UNITS + 1])
    if len(unit_ids) > MOST_UNITS:
        unit_ids = []
    matters = Matter.objects.exclude(phase=Phase.MERGED).filter(holder__in=unit_ids)

    own_scope = viewer.build_scope_filter("voice.read")  # an empty Q if every community is the viewer's own
    is_own = ExpressionWrapper(own_scope or Value(value=True), output_field=BooleanField())
    return gate.filter_visible(matters, viewer, "search").annotate(own=is_own)


def list_threads_without_own_search() -> QuerySet[Thread]:
    """Return the public threads of the kinds that have no dedicated search of their own.

    They are few, and the subquery uses the index on kind; asked for the newest, SQLite would scan all threads.
    """
    return Thread.objects.filter(
        pk__in=Thread.objects.filter(kind__in=PAGES.keys() - KINDS_WITH_OWN_SOURCE), public=True
    )
