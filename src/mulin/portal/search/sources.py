"""The sources of search, other than the desk's own matters, voices and residents.

A new kind is one `SearchSource` in `FOR_ALL` or `FOR_STAFF`. Sources with the same `code` share one section of the
page; "staff" thus shows contacts, office holders and, to staff, their colleagues' logins. A source with a `verb` is
searched only for holders of that permission.

The positional arguments of `make_column_search_function` are the rows and the model fields to search. Its keyword
`purpose` is unrelated to the field of that name in a survey: it tells the model's access policy why the rows are read,
and so decides which of them the viewer may see. The default is "search".
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import Contact
from mulin.apps.collective.models import Contract
from mulin.apps.culture.models import Activity, Lesson
from mulin.apps.culture.queries import associations
from mulin.apps.culture.rules.kinds import KINDS
from mulin.apps.mediation.models import Case
from mulin.apps.nearby.models import HomeService
from mulin.apps.press.models import Article, State
from mulin.apps.press.models import Kind as ArticleKind
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules import blocks
from mulin.apps.press.search import ARTICLE
from mulin.apps.sharing.queries import catalogue
from mulin.apps.surveys.models import Survey
from mulin.core import gate
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Office
from mulin.core.groups.queries import filter_offices_held_on
from mulin.core.meetings.models import Meeting
from mulin.core.records import search as index
from mulin.portal.public_pages import PAGES
from mulin.portal.search.query import Cells, SearchSource
from mulin.portal.search.querysets import (
    NUMBER,
    build_valid_today_filter,
    list_threads_without_own_search,
    make_column_search_function,
    search_contacts,
    search_diary_entries,
    search_facilities,
    search_matters,
    search_matters_by_responsible_unit,
    search_matters_in_other_communities,
    search_notices_by_subject,
    search_public_units,
    search_services_at_facilities,
    search_units,
)


def _make_result_url_builder(url_name: str) -> Callable[[Cells], str]:
    return lambda row: reverse(url_name, args=[row["key"]])


def _build_community_url(row: Cells) -> str:
    """Return the URL of a result's community page, which lists contacts, or else of the home page."""
    codes_below_street = row["path"].split("/")[1:-1]  # "BG/GH/3/" gives GH, the community, and 3
    return reverse("community", args=[codes_below_street[0]]) if codes_below_street else reverse("home")


def _build_thread_page_url(row: Cells) -> str:
    """Return the URL of a thread's public page; the row's label is the thread's kind."""
    url_name, _title = PAGES[row["label"]]
    return reverse(url_name, args=[row["key"]])


def _build_held_matter_url(row: Cells) -> str:
    """Return the staff page of a matter in the viewer's own communities, and the public page of any other.

    `search_matters_by_responsible_unit` annotates each row with `own` to tell them apart.
    """
    url_name = "voice:matter_desk" if row["own"] else "voice:thread"
    return reverse(url_name, args=[row["key"]])


def _extract_article_text(written: str) -> str:
    return "\n".join(blocks.list_article_text_lines(blocks.load_article_blocks(written)))


# A source's `columns` map the parts of a result to model fields: `key` goes into its URL, `head` is its heading,
# `text` is excerpted below that, and `label` and `day` are shown beside it. These are the common sets.
_NAMED = {"head": "name", "head_en": "name_en", "path": "place_path", "phone": "phone"}
_TITLED = {"key": NUMBER, "head": "title", "path": "place_path"}
_ARTICLE = {**_TITLED, "head_en": "title_en", "text": "blocks"}
_SURVEY = {**_TITLED, "text": "purpose", "label": "state"}
_STAFF = _("工作人员")

MATTERS = SearchSource(
    code="matters",
    title=_("大家的事"),
    find=search_matters,
    url=_make_result_url_builder("voice:thread"),
    columns={
        **_TITLED,
        "text": "description",
        "day": "opened_at",
        "label": "holder__name",
        "label_en": "holder__name_en",
    },
)
UNITS = SearchSource(
    code="units",
    title=_("单位"),
    find=search_public_units,
    url=_build_community_url,
    columns={**_NAMED, "text": "hours"},
    order=("place_path", "pk"),
    own_community_first=True,
)
HELD = replace(MATTERS, code="held", title=_("该单位办理的事"), find=search_matters_by_responsible_unit)
SURVEYS = SearchSource(
    code="surveys",
    title=_("问卷"),
    find=make_column_search_function(Survey.objects.all, "title", "purpose", NUMBER),
    url=_make_result_url_builder("surveys:survey"),
    columns=_SURVEY,
    labels=dict(Survey.State.choices),
)
FOR_ALL = (
    SearchSource(
        code="errands",
        title=_("办事指南"),
        find=search_services_at_facilities,
        url=_make_result_url_builder("nearby:facility"),
        columns={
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
        own_community_first=True,
        read=lambda papers: gettext("、").join(line for line in papers.splitlines() if line.strip()),
    ),
    SearchSource(
        code="places",
        title=_("办事地点"),
        find=search_facilities,
        url=_make_result_url_builder("nearby:facility"),
        columns={**_NAMED, "key": "uuid"},
        order=("name", "pk"),
        own_community_first=True,
    ),
    SearchSource(
        code="coming",
        title=_("上门服务"),
        find=make_column_search_function(
            lambda: HomeService.objects.filter(build_valid_today_filter()),
            "name",
            "name_en",
            "does",
            "does_en",
            phone="phone",
        ),
        url=lambda _row: reverse("nearby:where"),
        columns={**_NAMED, "text": "does", "text_en": "does_en", "label": "fee"},
        own_community_first=True,
    ),
    SearchSource(
        code="staff",
        title=_STAFF,
        find=search_contacts,
        url=_build_community_url,
        columns={"head": "name", "path": "place_path", "phone": "phone", "label": "role"},
        labels=dict(Contact.Role.choices),
        own_community_first=True,
    ),
    SearchSource(
        code="staff",
        title=_STAFF,
        find=make_column_search_function(
            lambda: filter_offices_held_on(Office.objects.all(), to_local_date(timezone.now())), "holder_name", "title"
        ),
        url=_build_community_url,
        columns={
            "head": "holder_name",
            "text": "title",
            "path": "group__place_path",
            "phone": "group__phone",
            "label": "group__name",
            "label_en": "group__name_en",
        },
        own_community_first=True,
    ),
    SearchSource(
        code="articles",
        title=_("公告和文章"),
        find=lambda _viewer, words: index.filter_by_search(list_published_articles("", timezone.now()), ARTICLE, words),
        url=_make_result_url_builder("press:article"),
        columns={**_ARTICLE, "day": "publish_at", "label": "kind"},
        labels=dict(ArticleKind.choices),
        read=_extract_article_text,
    ),
    SearchSource(
        code="activities",
        title=_("活动和课程"),
        find=make_column_search_function(Activity.objects.all, "title", "text", NUMBER),
        url=_make_result_url_builder("culture:activity"),
        columns={**_TITLED, "text": "text", "label": "kind"},
        labels={code: kind.title for code, kind in KINDS.items()},
    ),
    SearchSource(
        code="meetings",
        title=pgettext_lazy("tab", "会议"),
        find=make_column_search_function(Meeting.objects.all, "title", "notice", NUMBER),
        url=_make_result_url_builder("deliberation:meeting"),
        columns={**_TITLED, "text": "notice", "day": "starts_at", "label": "state"},
        labels=dict(Meeting.State.choices),
        order=("-starts_at", "-pk"),
    ),
    SURVEYS,
    SearchSource(
        code="contracts",
        title=_("集体资产"),
        find=make_column_search_function(
            lambda: Contract.objects.exclude(state=Contract.State.DROPPED), "what", "tenant", NUMBER
        ),
        url=_make_result_url_builder("collective:contract"),
        columns={**_TITLED, "head": "what", "text": "tenant", "label": NUMBER},
        order=("-ends_on", "-pk"),
    ),
    MATTERS,
    SearchSource(
        code="others",
        title=_("决议、建议及其他"),
        find=make_column_search_function(list_threads_without_own_search, "title", "number"),
        url=_build_thread_page_url,
        columns={**_TITLED, "key": "number", "day": "opened_at", "label": "kind"},
        labels={kind: title for kind, (_page, title) in PAGES.items()},
    ),
    SearchSource(
        code="clubs",
        title=_("社团"),
        find=lambda viewer, words: associations.list_visible_associations(viewer, "search", words=words),
        url=_make_result_url_builder("culture:association"),
        columns={
            "key": NUMBER,
            "head": "group__name",
            "head_en": "group__name_en",
            "text": "purpose",
            "path": "group__place_path",
        },
        order=("group__place_path", "kind", "pk"),
    ),
    SearchSource(
        code="lessons",
        title=_("空中课堂"),
        find=make_column_search_function(Lesson.objects.all, "title", "text", NUMBER),
        url=_make_result_url_builder("culture:lesson"),
        columns={"key": NUMBER, "head": "title", "text": "text"},
        read=lambda text: "\n".join(line for _heading, line in Lesson(text=text).parts),
    ),
    SearchSource(
        code="items",
        title=_("可借图书和物品"),
        find=lambda viewer, words: gate.filter_visible(catalogue.search_catalogue(words), viewer, "search"),
        url=_make_result_url_builder("sharing:item"),
        columns={"key": "uuid", "head": "title", "text": "about", "label": "author"},
    ),
    UNITS,
    HELD,
)
NOTICES_BY_SUBJECT = replace(
    next(source for source in FOR_ALL if source.code == "articles"), find=search_notices_by_subject
)
FOR_STAFF = (
    replace(
        UNITS,
        find=search_units,
        url=_make_result_url_builder("group"),
        columns={**UNITS.columns, "key": "uuid"},
        verb="people.read",
    ),
    replace(
        HELD,
        title=_("该单位承办的事项"),
        url=_build_held_matter_url,
        columns={**HELD.columns, "own": "own"},
    ),
    *(source for source in FOR_ALL if source not in (MATTERS, UNITS, HELD)),
    replace(MATTERS, code="elsewhere", title=_("其他社区的事项"), find=search_matters_in_other_communities),
    SearchSource(
        code="staff",
        title=_STAFF,
        # The purpose "name" lets any staff member find the active staff logins.
        find=make_column_search_function(Login.objects.all, "display_name", purpose="name"),
        url=_build_community_url,
        columns={"head": "display_name", "path": "place__path"},
    ),
    SearchSource(
        code="surveys",
        title=SURVEYS.title,
        # The purpose "desk" is that of the staff pages, which also show unpublished rows.
        find=make_column_search_function(
            lambda: Survey.objects.filter(thread__public=False), "title", "purpose", NUMBER, purpose="desk"
        ),
        url=_make_result_url_builder("surveys:desk"),
        columns=_SURVEY,
        labels=SURVEYS.labels,
    ),
    SearchSource(
        code="drafts",
        title=_("未发布的稿件"),
        find=make_column_search_function(
            lambda: Article.objects.filter(state__in=[State.DRAFT, State.REVIEW]),
            "title",
            "blocks",
            NUMBER,
            purpose="desk",
        ),
        url=_make_result_url_builder("press:write"),
        columns={**_ARTICLE, "day": "made_at", "label": "state"},
        labels=dict(State.choices),
        read=_extract_article_text,
        verb="press.write",
    ),
    SearchSource(
        code="mediations",
        title=_("调解"),
        # The purpose "work" finds only the cases that the viewer handles, not those to which the viewer is a party.
        find=make_column_search_function(Case.objects.all, NUMBER, purpose="work"),
        url=_make_result_url_builder("mediation:case"),
        columns={"key": NUMBER, "head": NUMBER},
        verb="matter.open",
    ),
    SearchSource(
        code="diary",
        title=_("民情日记"),
        find=search_diary_entries,
        url=_make_result_url_builder("diary:entry"),
        columns={"key": "uuid", "head": "door", "text": "text", "day": "heard_at"},
    ),
)
