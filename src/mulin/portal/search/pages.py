"""The staff search's pages, actions, lists and templates, also those of features that are switched off."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace
from functools import cache, partial
from typing import NamedTuple
from urllib.parse import parse_qs, urlsplit
from uuid import UUID

from django.conf import settings
from django.db.models import QuerySet
from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.rounds.actions.tables import LONGEST_TITLE
from mulin.apps.rounds.models import TABLE_PERMISSION, Table
from mulin.apps.rounds.rules.columns import translate_wording
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.gate import Viewer
from mulin.core.people.desk.cells import describe_age
from mulin.core.people.desk.list_columns import DEFAULT_COLUMN_NAMES
from mulin.core.people.desk.resident_list import list_more_resident_views
from mulin.core.people.models import Person
from mulin.core.people.queries import search_people
from mulin.core.people.rules.choices import HukouArea, HukouKind
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.queries import find_subdistrict
from mulin.core.practices.actions import VERB
from mulin.core.practices.registry import Practice, find_owning_feature
from mulin.core.practices.requests import ASKED, ASKING_VERB, DECLINED, map_last_request_entries
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.models import Entry
from mulin.core.records.search.columns import build_code_regex
from mulin.core.web.menu import MenuGroup, list_menu_entries
from mulin.engines.text.excerpts import ExcerptPart
from mulin.portal.navigation import HEADINGS, get_page_access_rule, is_menu_entry_permitted
from mulin.portal.search import page_names
from mulin.portal.search.hits import HitButton, Search, SearchHit, StaffSearchSection
from mulin.portal.search.name_matching import Fit, NameMatch, match_names, rank_nearest_pages, remove_name
from mulin.portal.search.page_names import RESIDENT_ACTIONS, Destination
from mulin.portal.search.question import Intent, parse_everyday_words

FOR = "for"  # the parameter with the action for which a resident is being chosen
MOST_NEAREST_PAGES = 3
ANYBODY = UUID(int=0)
DUTY_PHONE = Destination("home", gettext_lazy("值班电话"), icon="phone")


class PageMatch(NamedTuple):
    """A destination, with the name by which it was found or the resident for whom it is meant."""

    destination: Destination
    name_match: NameMatch | None = None
    person: Person | None = None


def _split_names(destination: Destination) -> list[str]:
    other_names = re.split("、|, ", str(destination.other_names))
    return [str(destination.title), *filter(None, other_names)]


def _list_names(destinations: list[Destination]) -> list[list[str]]:
    """List each destination's names in the reader's language, and in Chinese, which her colleagues speak."""
    own_names = [_split_names(destination) for destination in destinations]
    if translation.get_language() == settings.LANGUAGE_CODE:
        return own_names

    with translation.override(settings.LANGUAGE_CODE):
        return [names + _split_names(destination) for names, destination in zip(own_names, destinations, strict=True)]


def _get_resident_action_key(destination: Destination) -> str:
    return next((key for key, action in RESIDENT_ACTIONS.items() if action is destination), "")


def _may_open(viewer: Viewer, destination: Destination) -> bool:
    if destination.verb and not viewer.can_somewhere(destination.verb):
        return False

    args = (str(ANYBODY),) if _get_resident_action_key(destination) else destination.args
    return get_page_access_rule(reverse(destination.url_name, args=args)).admits(viewer)


def _is_enabled(viewer: Viewer, destination: Destination) -> bool:
    return get_feature_switches().is_enabled_for(destination.url_name, viewer)


def _match_destinations(search: Search, destinations: list[Destination]) -> list[PageMatch]:
    """Return the destinations that the words name and that the viewer may open, the best first."""
    if search.is_single_character:
        return []

    matches = []
    for destination, names in zip(destinations, _list_names(destinations), strict=True):
        name_match = match_names(search.words, names)
        if name_match and _may_open(search.viewer, destination):
            matches.append((destination, name_match))

    matches.sort(key=lambda match: match[1][:-1])
    return [PageMatch(*match) for match in matches]


def _list_menu_destinations(viewer: Viewer) -> Iterable[Destination]:
    for entry in list_menu_entries():
        repeats_other_entry = entry.group in {MenuGroup.BOTTOM_BAR, MenuGroup.SHORTCUTS}
        if not repeats_other_entry and is_menu_entry_permitted(entry, viewer):
            heading, icon = HEADINGS.get(entry.group, ("", entry.icon))
            names = page_names.MENU_NAMES.get(entry.url_name, "")
            query = parse_qs(entry.query.removeprefix("?"))
            yield Destination(entry.url_name, entry.title, names, query=query, icon=icon, note=heading)


def _list_declared_destinations() -> list[Destination]:
    inner_pages = [Destination(name, title, icon="file-text") for name, title in page_names.INNER_PAGES.items()]
    return [*page_names.ACTIONS, *RESIDENT_ACTIONS.values(), *inner_pages]


def _search_editable_people(viewer: Viewer, words: str, *, departed: bool) -> QuerySet[Person]:
    people = search_people(words, viewer=viewer, include_departed=departed)
    return people.filter(viewer.build_scope_filter("people.edit"), left_on__isnull=not departed)


def _find_pages(search: Search, most: int) -> list[PageMatch]:
    viewer = search.viewer
    resident_actions = list(RESIDENT_ACTIONS.values())

    @cache
    def list_people(words: str, *, departed: bool) -> list[Person]:
        return list(_search_editable_people(viewer, words, departed=departed)[:most])

    matches = []
    for action, names in zip(resident_actions, _list_names(resident_actions), strict=True):
        other_words = remove_name(search.words, names)
        if len(other_words) > 1 and _may_open(viewer, action):
            people = list_people(other_words, departed=action.is_for_departed)
            matches += [PageMatch(action, person=person) for person in people]
    if matches:
        return [match for match in matches if _is_enabled(viewer, match.destination)] or matches

    street = find_subdistrict()
    phone_lines = [replace(DUTY_PHONE, note=street.phone)] if street and street.phone else []
    destinations = [*_list_menu_destinations(viewer), *_list_declared_destinations(), *phone_lines]
    return _match_destinations(search, destinations)


def _list_resident_lists(search: Search) -> list[Destination]:
    """List what 居民档案 can show: its tags, its kinds of 户籍 and its views."""
    build_list = partial(Destination, "people:list")
    this_year = {"from": search.today.replace(month=1, day=1).isoformat(), "to": search.today.isoformat()}
    lists = [page_names.OLDEST_RESIDENTS, replace(page_names.DEATHS, query={**page_names.DEATHS.query, **this_year})]

    for code, kind in search.mark_kinds.items():
        query = {"mark": [code]} if kind.is_flag else {"cols": [*DEFAULT_COLUMN_NAMES, f"mark.{code}"]}
        lists.append(build_list(kind.title, page_names.MARK_NAMES.get(code, ""), query=query))

    lists += [build_list(label, query={"hukou": code}) for code, label in HukouKind.choices]
    lists += [build_list(label, query={"hukou_area": code}) for code, label in HukouArea.choices]

    for view in list_more_resident_views(search.viewer):
        if query := parse_qs(urlsplit(view.href).query):  # the others are pages of their own
            lists.append(build_list(view.label, query=query))
    return [replace(page, icon="users-round", note=_("居民档案")) for page in lists]


def _find_lists(search: Search, _most: int) -> list[PageMatch]:
    return _match_destinations(search, _list_resident_lists(search))


def _list_templates(search: Search) -> list[Destination]:
    build_destination = partial(Destination, "rounds:new", icon="plus")
    templates = []
    for slug, template in TEMPLATES.items():
        if template.icon:
            names = page_names.TEMPLATE_NAMES.get(slug, "")
            purpose = translate_wording(template.purpose)
            templates.append(build_destination(template.name, names, args=(str(slug),), note=purpose))
    return templates


def _label_as_template(page: Destination) -> Destination:
    return replace(page, title=_("使用模板：%(name)s") % {"name": page.title})


def _find_templates(search: Search, _most: int) -> list[PageMatch]:
    matches = _match_destinations(search, _list_templates(search))
    return [PageMatch(_label_as_template(match.destination), match.name_match) for match in matches]


def _describe_menu_page(page: Destination) -> str:
    """Return what a feature is for, for its main pages; one that is always on is too broad to describe any."""
    is_main_page = page.url_name in page_names.MENU_NAMES
    feature = find_owning_feature(page.url_name)
    return f"{feature.title} {feature.purpose}" if is_main_page and feature and not feature.always else ""


def _find_nearest_pages(search: Search, _most: int) -> list[PageMatch]:
    """Find the pages that the words resemble without naming them."""
    viewer = search.viewer
    menu_pages = list(_list_menu_destinations(viewer))
    templates = _list_templates(search) if viewer.can_somewhere(TABLE_PERMISSION) else []
    other_pages = [*_list_declared_destinations(), *_list_resident_lists(search), *templates]

    pages = menu_pages + other_pages
    names = _list_names(pages)
    descriptions = [*map(_describe_menu_page, menu_pages), *(str(page.note) for page in other_pages)]
    positions = rank_nearest_pages(search.words, list(zip(names, descriptions, strict=True)))
    if Intent.TROUBLE in parse_everyday_words(search.words).intents:  # she typed what a resident complains of
        positions = [position for position, page in enumerate(pages) if page.url_name == "voice:intake"] + positions

    matches = []
    for position in dict.fromkeys(positions):
        page = pages[position]
        if _may_open(viewer, page):
            matches.append(PageMatch(_label_as_template(page) if page in templates else page))
    return matches[:MOST_NEAREST_PAGES]


def list_meant_template_titles(search: Search) -> list[str]:
    """List the templates that have the words as another name, so that 盖章 finds the table 用印登记 too."""
    templates = [Destination("", TEMPLATES[slug].name, names) for slug, names in page_names.TEMPLATE_NAMES.items()]
    return [str(template.title) for template in templates if search.words.lower() in _split_names(template)]


def _build_resident_action_hit(search: Search, action: Destination, person: Person) -> SearchHit:
    title = _("为%(name)s%(action)s") % {"name": person.name, "action": action.title}
    return SearchHit(
        url=reverse(action.url_name, args=[person.uuid], query=dict(action.query)),
        head=search.highlight(title, person.name),
        text=search.highlight(describe_age(person, search.today)),
        details=(person.place,),
        icon=action.icon,
        is_named=True,
        is_resident_action=True,
    )


def _build_page_hit(search: Search, match: PageMatch) -> SearchHit:
    destination, name_match, person = match
    if person:
        return _build_resident_action_hit(search, destination, person)

    note = destination.note
    if key := _get_resident_action_key(destination):
        url = reverse("search", query={FOR: key})
        note = note or _("先选择居民")
    else:
        url = reverse(destination.url_name, args=destination.args, query=dict(destination.query))

    name = name_match.name if name_match else ""
    is_named = name_match is not None and name_match.fit < Fit.HOLDS_NAME
    held_name = "" if is_named else name
    reason = "" if name.lower() in str(destination.title).lower() else _("也可搜“%(name)s”") % {"name": name}
    remark = f" · {note}" if reason and note else str(note)
    is_phone = destination.title is DUTY_PHONE.title
    return SearchHit(
        url=url,
        head=search.highlight(destination.title, held_name),
        text=[*search.highlight(reason, held_name), ExcerptPart(remark, found=False)],
        icon=destination.icon,
        button=HitButton(_("拨打"), f"tel:{extract_phone_digits(str(note))}", "phone") if is_phone else None,
        is_named=is_named,
    )


def _lock_hit(search: Search, hit: SearchHit, feature: Practice, last_request: Entry | None) -> SearchHit:
    """Turn a hit of a switched-off feature into the way to have it switched on."""
    viewer = search.viewer
    fields = {"practice": feature.code, "q": search.words}
    url = ""
    button = None
    text = _("属于“%(name)s”，书记可以启用")

    if viewer.can_somewhere(VERB):
        url = reverse("practices", query={"do": "on", **fields})
        button = HitButton(_("启用"), url)
        text = _("属于“%(name)s”")
    elif last_request and last_request.verb == ASKED:
        text = _("已申请启用“%(name)s”，等待书记处理")
        button = HitButton(_("撤回申请"), reverse("practice-request"), posted={**fields, "do": "withdraw"})
    elif viewer.can_somewhere(ASKING_VERB):
        button = HitButton(_("申请启用"), reverse("practice-request"), posted=fields)
        if last_request and last_request.verb == DECLINED:
            text = _("属于“%(name)s”，上次申请未获同意")

    excerpt = [ExcerptPart(text % {"name": feature.title}, found=False)]
    return replace(hit, url=url, text=excerpt, icon="lock", tag=_("未启用"), button=button)


def _show_pages(search: Search, matches: list[PageMatch]) -> list[SearchHit]:
    load_requests = cache(partial(map_last_request_entries, search.viewer))
    hits = []
    for match in matches:
        hit = _build_page_hit(search, match)
        feature = find_owning_feature(match.destination.url_name)
        if feature and not _is_enabled(search.viewer, match.destination):
            hit = _lock_hit(search, hit, feature, load_requests().get(feature.code))
        hits.append(hit)
    return hits


def find_resident_chooser(viewer: Viewer, key: str) -> StaffSearchSection | None:
    """Return the section whose residents lead to the action with this key, or None if the viewer has no such action."""
    action = RESIDENT_ACTIONS.get(key)
    if action is None or not _may_open(viewer, action):
        return None

    return StaffSearchSection(
        key,
        action.title,
        "",
        lambda search, _most: _search_editable_people(viewer, search.words, departed=action.is_for_departed),
        lambda search, people: [_build_resident_action_hit(search, action, person) for person in people],
    )


def list_new_table_hits(search: Search) -> list[SearchHit]:
    """Offer a table for work that Mulin knows nothing of; a number or a plate is no name for one."""
    title = search.words[:LONGEST_TITLE]
    page = Destination("rounds:new", _("新建登记表“%(name)s”") % {"name": title}, args=(Table.Kind.TABLE.value,))
    is_code = not title[-1].isalpha() or (title[-1].isascii() and build_code_regex(title))
    if is_code or not (_may_open(search.viewer, page) and _is_enabled(search.viewer, page)):
        return []

    return [
        SearchHit(
            url=reverse(page.url_name, args=page.args, query={"title": title}),
            head=[ExcerptPart(str(page.title), found=False)],
            text=[ExcerptPart(_("从空白开始，或导入现有表格"), found=False)],
            icon="plus",
            button=HitButton(_("导入表格"), reverse("rounds:import")),
        )
    ]


PAGES = StaffSearchSection("pages", pgettext_lazy("search", "办理"), "", _find_pages, _show_pages)
LISTS = StaffSearchSection("lists", pgettext_lazy("search", "名单"), "people.read", _find_lists, _show_pages)
NEW_TABLES = StaffSearchSection("templates", gettext_lazy("新建登记表"), TABLE_PERMISSION, _find_templates, _show_pages)
NEAREST_PAGES = StaffSearchSection("nearest", gettext_lazy("您可能要找"), "", _find_nearest_pages, _show_pages)
