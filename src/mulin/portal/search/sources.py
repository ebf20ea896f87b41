"""The sources of search, other than the desk's own matters, voices and residents.

A new kind is one `SearchSource` in `FOR_ALL` or `FOR_STAFF`.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from django.db.models import BooleanField, ExpressionWrapper, Q, QuerySet, Value
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import Contact
from mulin.apps.collective.models import Contract
from mulin.apps.culture.models import Activity, Lesson
from mulin.apps.culture.queries import associations
from mulin.apps.culture.rules.kinds import KINDS
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.diary.search import DIARY, get_author_search_tags
from mulin.apps.mediation.models import Case
from mulin.apps.nearby.models import Errand, HomeService
from mulin.apps.press.models import Article, State
from mulin.apps.press.models import Kind as ArticleKind
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules import blocks
from mulin.apps.press.search import ARTICLE
from mulin.apps.sharing.queries import catalogue
from mulin.apps.surveys.models import Survey
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.search import MATTER
from mulin.core import gate
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind, Office
from mulin.core.groups.queries import filter_offices_held_on
from mulin.core.meetings.models import Meeting
from mulin.core.parsing import normalize_input
from mulin.core.people import phone as phones
from mulin.core.places.models import Facility, Need
from mulin.core.places.walking_network import build_in_force_filter
from mulin.core.records import search as index
from mulin.core.records.days import to_local_date
from mulin.core.records.models import Thread
from mulin.engines.text.query_parsing import broaden_search_question
from mulin.portal.public_pages import PAGES
from mulin.portal.search.query import Cells, SearchSource

NUMBER = "thread__number"
NUMBERS = (NUMBER, "number")  # columns in which no Chinese word need be looked for
_LATIN = re.compile("[0-9A-Za-z]")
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


def _match_words_or_phone(words: str, *columns: str, phone: str = "") -> Q:
    """Return a filter matching rows that have every word in some column, or the query as their telephone."""
    found = index.build_column_search_filter(
        words, [one for one in columns if one not in NUMBERS or _LATIN.search(normalize_input(words))] or columns
    )
    digits = phone and phones.parse_phone_search(words)
    return found | Q(bare__contains=digits) if digits else found


def _make_column_search(
    rows: Callable[[], QuerySet[Any]], *columns: str, phone: str = "", purpose: str = "search"
) -> Callable[[Viewer, str], QuerySet[Any]]:
    def find(viewer: Viewer, words: str) -> QuerySet[Any]:
        known = (
            rows().alias(bare=phones.build_phone_digits_expression(phone))
            if phone and phones.parse_phone_search(words)
            else rows()
        )
        return gate.filter_visible(
            known.filter(_match_words_or_phone(words, *columns, *filter(None, [phone]), phone=phone)), viewer, purpose
        )

    return find


def _build_valid_today_filter() -> Q:
    return build_in_force_filter(to_local_date(timezone.now()))


def _search_facilities(viewer: Viewer, words: str) -> QuerySet[Facility]:
    """Search facilities by name, telephone or the need they serve, such as a pharmacy."""
    needs = Need.objects.filter(_build_valid_today_filter(), _match_words_or_phone(words, "name", "name_en")).values(
        "code"
    )
    rows = Facility.objects.filter(_build_valid_today_filter()).alias(
        bare=phones.build_phone_digits_expression("phone")
    )
    named = _match_words_or_phone(words, "name", "name_en", "phone", phone="phone")
    return gate.filter_visible(rows.filter(named | Q(need__in=needs)), viewer, "search")


def _search_errands(viewer: Viewer, words: str) -> QuerySet[Errand]:
    there = gate.filter_visible(Facility.objects.filter(_build_valid_today_filter()), viewer, "search")
    return Errand.objects.filter(
        _match_words_or_phone(words, "name", "name_en", "papers", "papers_en"), facility__in=there
    )


def _search_contacts(viewer: Viewer, words: str) -> QuerySet[Contact]:
    """Search public contacts by name, telephone or role, such as grid worker."""
    roles = [code for code, name in Contact.Role.choices if str(name).lower() == words.lower()]
    rows = Contact.objects.filter(ends_on=None).alias(bare=phones.build_phone_digits_expression("phone"))
    return gate.filter_visible(
        rows.filter(_match_words_or_phone(words, "name", "phone", phone="phone") | Q(role__in=roles)), viewer, "search"
    )


def _search_diary(viewer: Viewer, words: str) -> QuerySet[DiaryEntry]:
    rows = gate.filter_visible(DiaryEntry.objects.all(), viewer, "search")
    return index.filter_by_search(rows, DIARY, words, marks=get_author_search_tags(viewer.ref))


def _search_matters(viewer: Viewer, words: str) -> QuerySet[Matter]:
    return gate.filter_visible(
        index.filter_by_search(Matter.objects.exclude(phase=Phase.MERGED), MATTER, words), viewer, "search"
    )


def _search_matters_elsewhere(viewer: Viewer, words: str) -> QuerySet[Matter]:
    """Search the public matters outside a staff member's own communities."""
    own = viewer.build_scope_filter("voice.read")
    return _search_matters(viewer, words).exclude(own) if own else Matter.objects.none()


def _search_units(viewer: Viewer, words: str) -> QuerySet[Group]:
    """Search units by telephone or name, also in shortened form (桂花物业) or with a legal form added."""
    rows = (
        Group.objects.filter(ended_on=None)
        .exclude(kind=GroupKind.ASSOCIATION)
        .alias(bare=phones.build_phone_digits_expression("phone"))
    )
    named = _match_words_or_phone(words, "name", "name_en", "phone", phone="phone") | _match_words_or_phone(
        broaden_search_question(words), "name"
    )
    return gate.filter_visible(rows.filter(named), viewer, "search")


def _search_public_units(viewer: Viewer, words: str) -> QuerySet[Group]:
    return _search_units(viewer, words).filter(Q(answers=True) | ~Q(phone=""))


def _search_matters_by_unit(viewer: Viewer, words: str) -> QuerySet[Matter]:
    units = list(_search_public_units(viewer, words).values_list("pk", flat=True)[: MOST_UNITS + 1])
    rows = Matter.objects.exclude(phase=Phase.MERGED).filter(holder__in=units if len(units) <= MOST_UNITS else [])
    own = ExpressionWrapper(viewer.build_scope_filter("voice.read") or Value(value=True), output_field=BooleanField())
    return gate.filter_visible(rows, viewer, "search").annotate(own=own)


def _list_other_public_threads() -> QuerySet[Thread]:
    """Return the public threads of kinds that have no search source of their own.

    They are few, and the subquery uses the index on kind; asked for the newest, SQLite would scan all threads.
    """
    return Thread.objects.filter(
        pk__in=Thread.objects.filter(kind__in=PAGES.keys() - KINDS_WITH_OWN_SOURCE), public=True
    )


def _make_url_builder(name: str) -> Callable[[Cells], str]:
    return lambda row: reverse(name, args=[row["key"]])


def _build_community_url(row: Cells) -> str:
    """Return the URL of a result's community page, which lists contacts, or else of the home page."""
    codes = row["path"].split("/")[1:-1]
    return reverse("community", args=[codes[0]]) if codes else reverse("home")


def _extract_article_text(written: str) -> str:
    return "\n".join(blocks.list_text_lines(blocks.load_blocks(written)))


_NAMED = {"head": "name", "head_en": "name_en", "path": "place_path", "phone": "phone"}
_TITLED = {"key": NUMBER, "head": "title", "path": "place_path"}
_ARTICLE = {**_TITLED, "head_en": "title_en", "text": "blocks"}
_SURVEY = {**_TITLED, "text": "purpose", "label": "state"}
_STAFF = _("工作人员")

MATTERS = SearchSource(
    "matters",
    _("大家的事"),
    _search_matters,
    _make_url_builder("voice:thread"),
    {**_TITLED, "text": "description", "day": "opened_at", "label": "holder__name", "label_en": "holder__name_en"},
)
UNITS = SearchSource(
    "units",
    _("单位"),
    _search_public_units,
    _build_community_url,
    {**_NAMED, "text": "hours"},
    order=("place_path", "pk"),
    near=True,
)
HELD = replace(MATTERS, code="held", title=_("这个单位办的事"), find=_search_matters_by_unit)
SURVEYS = SearchSource(
    "surveys",
    _("问卷"),
    _make_column_search(Survey.objects.all, "title", "purpose", NUMBER),
    _make_url_builder("surveys:survey"),
    _SURVEY,
    dict(Survey.State.choices),
)
FOR_ALL = (
    SearchSource(
        "errands",
        _("办事要带什么"),
        _search_errands,
        _make_url_builder("nearby:facility"),
        {
            **_NAMED,
            "key": "facility__uuid",
            "path": "facility__place_path",
            "phone": "facility__phone",
            "label": "facility__name",
            "label_en": "facility__name_en",
            "text": "papers",
            "text_en": "papers_en",
        },
        order=("name", "pk"),
        near=True,
        read=lambda papers: gettext("、").join(line for line in papers.splitlines() if line.strip()),
    ),
    SearchSource(
        "places",
        _("去哪里办"),
        _search_facilities,
        _make_url_builder("nearby:facility"),
        {**_NAMED, "key": "uuid"},
        order=("name", "pk"),
        near=True,
    ),
    SearchSource(
        "coming",
        _("可以上门来的"),
        _make_column_search(
            lambda: HomeService.objects.filter(_build_valid_today_filter()),
            "name",
            "name_en",
            "does",
            "does_en",
            phone="phone",
        ),
        lambda _row: reverse("nearby:where"),
        {**_NAMED, "text": "does", "text_en": "does_en", "label": "fee"},
        near=True,
    ),
    SearchSource(
        "staff",
        _STAFF,
        _search_contacts,
        _build_community_url,
        {"head": "name", "path": "place_path", "phone": "phone", "label": "role"},
        dict(Contact.Role.choices),
        near=True,
    ),
    SearchSource(
        "staff",
        _STAFF,
        _make_column_search(
            lambda: filter_offices_held_on(Office.objects.all(), to_local_date(timezone.now())), "holder_name", "title"
        ),
        _build_community_url,
        {
            "head": "holder_name",
            "text": "title",
            "path": "group__place_path",
            "phone": "group__phone",
            "label": "group__name",
            "label_en": "group__name_en",
        },
        near=True,
    ),
    SearchSource(
        "articles",
        _("公告和文章"),
        lambda _viewer, words: index.filter_by_search(list_published_articles("", timezone.now()), ARTICLE, words),
        _make_url_builder("press:article"),
        {**_ARTICLE, "day": "publish_at", "label": "kind"},
        dict(ArticleKind.choices),
        read=_extract_article_text,
    ),
    SearchSource(
        "activities",
        _("活动和课程"),
        _make_column_search(Activity.objects.all, "title", "text", NUMBER),
        _make_url_builder("culture:activity"),
        {**_TITLED, "text": "text", "label": "kind"},
        {code: kind.title for code, kind in KINDS.items()},
    ),
    SearchSource(
        "meetings",
        pgettext_lazy("tab", "会议"),
        _make_column_search(Meeting.objects.all, "title", "notice", NUMBER),
        _make_url_builder("deliberation:meeting"),
        {**_TITLED, "text": "notice", "day": "starts_at", "label": "state"},
        dict(Meeting.State.choices),
        order=("-starts_at", "-pk"),
    ),
    SURVEYS,
    SearchSource(
        "contracts",
        _("集体资产"),
        _make_column_search(lambda: Contract.objects.exclude(state=Contract.State.DROPPED), "what", "tenant", NUMBER),
        _make_url_builder("collective:contract"),
        {**_TITLED, "head": "what", "text": "tenant", "label": NUMBER},
        order=("-ends_on", "-pk"),
    ),
    MATTERS,
    SearchSource(
        "others",
        _("决议、建议和别的"),
        _make_column_search(_list_other_public_threads, "title", "number"),
        lambda row: reverse(PAGES[row["label"]][0], args=[row["key"]]),
        {**_TITLED, "key": "number", "day": "opened_at", "label": "kind"},
        {kind: called for kind, (_page, called) in PAGES.items()},
    ),
    SearchSource(
        "clubs",
        _("社团"),
        lambda viewer, words: associations.list_visible_associations(viewer, "search", words=words),
        _make_url_builder("culture:association"),
        {"key": NUMBER, "head": "group__name", "head_en": "group__name_en", "text": "purpose"}
        | {"path": "group__place_path"},
        order=("group__place_path", "kind", "pk"),
    ),
    SearchSource(
        "lessons",
        _("空中课堂"),
        _make_column_search(Lesson.objects.all, "title", "text", NUMBER),
        _make_url_builder("culture:lesson"),
        {"key": NUMBER, "head": "title", "text": "text"},
        read=lambda text: "\n".join(line for _heading, line in Lesson(text=text).parts),
    ),
    SearchSource(
        "items",
        _("能借的书和东西"),
        lambda viewer, words: gate.filter_visible(catalogue.search_catalogue(words), viewer, "search"),
        _make_url_builder("sharing:item"),
        {"key": "uuid", "head": "title", "text": "about", "label": "author"},
    ),
    UNITS,
    HELD,
)
FOR_STAFF = (
    replace(
        UNITS,
        find=_search_units,
        url=_make_url_builder("group"),
        columns={**UNITS.columns, "key": "uuid"},
        verb="people.read",
    ),
    replace(
        HELD,
        title=_("该单位承办的事项"),
        url=lambda row: reverse("voice:matter_desk" if row["own"] else "voice:thread", args=[row["key"]]),
        columns={**HELD.columns, "own": "own"},
    ),
    *(source for source in FOR_ALL if source not in (MATTERS, UNITS, HELD)),
    replace(MATTERS, code="elsewhere", title=_("其他社区的事项"), find=_search_matters_elsewhere),
    SearchSource(
        "staff",
        _STAFF,
        _make_column_search(Login.objects.all, "display_name", purpose="name"),
        _build_community_url,
        {"head": "display_name", "path": "place__path"},
    ),
    SearchSource(
        "surveys",
        SURVEYS.title,
        _make_column_search(
            lambda: Survey.objects.filter(thread__public=False), "title", "purpose", NUMBER, purpose="desk"
        ),
        _make_url_builder("surveys:desk"),
        _SURVEY,
        SURVEYS.labels,
    ),
    SearchSource(
        "drafts",
        _("还没发布的稿子"),
        _make_column_search(
            lambda: Article.objects.filter(state__in=[State.DRAFT, State.REVIEW]),
            *("title", "blocks", NUMBER),
            purpose="desk",
        ),
        _make_url_builder("press:write"),
        {**_ARTICLE, "day": "made_at", "label": "state"},
        dict(State.choices),
        read=_extract_article_text,
        verb="press.write",
    ),
    SearchSource(
        "mediations",
        _("调解"),
        _make_column_search(Case.objects.all, NUMBER, purpose="work"),
        _make_url_builder("mediation:case"),
        {"key": NUMBER, "head": NUMBER},
        verb="matter.open",
    ),
    SearchSource(
        "diary",
        _("民情日记"),
        _search_diary,
        _make_url_builder("diary:entry"),
        {"key": "uuid", "head": "door", "text": "text", "day": "heard_at"},
    ),
)
