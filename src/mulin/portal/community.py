"""A community's home page, and the sections it shares with the sub-district's home page.

It lives in the portal because it draws on every app.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime
from itertools import groupby
from typing import Any, NamedTuple
from urllib.parse import urlencode

from django.db.models import FilteredRelation, Q, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.care.models import Contact
from mulin.apps.election.queries.public import list_elected_officers
from mulin.apps.press.models import Article, Permit
from mulin.apps.press.models.issues import Issue
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.queries.branding import find_home_photo
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.cached_counts import count_closed_matters_by_outcome
from mulin.apps.voice.queries.matters import (
    ROW_FIELDS,
    MatterFilters,
    build_matter_rows,
    count_matters_by_state,
    list_visible_matters,
)
from mulin.apps.voice.queries.pagination import slice_by_primary_keys
from mulin.apps.voice.queries.past_places import match_matters_of_place
from mulin.apps.voice.rules.matter import Outcome
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.models import Group, GroupKind
from mulin.core.i18n.language import choose_localized_name, is_english_active
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.queries import (
    CommunitySummary,
    find_subdistrict,
    get_community_or_404,
    get_community_phone,
    get_current_community_code,
)
from mulin.core.places.walking_network import has_walking_network
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.calendar import list_upcoming_events
from mulin.portal.home_news import render_latest_news
from mulin.portal.home_outcomes import count_recent_matter_ratings, list_success_stories
from mulin.portal.page_cache import cache_public_page, get_cached_rows

MAX_SECTION_ROWS = 5
MAX_RUNNING_MATTERS = 3
CONTACT_GROUP_KINDS = (GroupKind.COMMITTEE, GroupKind.PROPERTY, GroupKind.BRANCH, GroupKind.UNIT)


@dataclass(frozen=True)
class PhoneContact:
    """One public telephone number with its owner, hours, and the people and roles behind it."""

    name: str
    phone: str
    hours: str
    people: list[tuple[str, str]]  # name and role; the name is "" for a bare role or another organisation


class _OfficeRow(NamedTuple):
    """An organisation with one of its current offices; the office's fields are None if it has none."""

    group_id: int
    name: str
    name_en: str
    phone: str
    hours: str
    office: str
    holder: str | None
    holder_left_on: date | None
    holder_merged_into: object


def _list_organisations_with_phones(path: str, today: date) -> QuerySet[Group, Any]:
    """Return the values of `_OfficeRow`: one row for each current office, or one for an organisation with none."""
    is_current_office = Q(offices__starts_on__lte=today) & (Q(offices__ends_on=None) | Q(offices__ends_on__gte=today))
    groups = Group.objects.filter(place_path=path, ended_on=None, kind__in=CONTACT_GROUP_KINDS).exclude(phone="")
    groups = groups.annotate(held=FilteredRelation("offices", condition=is_current_office)).order_by(
        "kind", "pk", "held__pk"
    )
    office_fields = ("held__title", "held__holder_name", "held__person__left_on", "held__person__merged_into")
    return groups.values_list("pk", "name", "name_en", "phone", "hours", *office_fields)


def _list_place_contacts(path: str) -> QuerySet[Contact]:
    return Contact.objects.filter(place_path=path, ends_on=None).order_by("role", "pk")[:MAX_SECTION_ROWS]


def list_public_phone_contacts(path: str, today: date) -> list[PhoneContact]:
    """List a place's public contacts, the committee first; those sharing a telephone are grouped."""
    contacts_by_phone: dict[str, PhoneContact] = {}
    rows = [_OfficeRow(*values) for values in _list_organisations_with_phones(path, today)]
    for _group_id, group_rows in groupby(rows, key=lambda row: row.group_id):
        office_rows = list(group_rows)
        people = [
            (row.holder, _(row.office))
            for row in office_rows
            if row.holder and not row.holder_left_on and not row.holder_merged_into
        ]

        group = office_rows[0]  # each row repeats the organisation's fields
        title = choose_localized_name(group.name, group.name_en)
        if group.phone in contacts_by_phone:
            contacts_by_phone[group.phone].people.extend([("", title), *people])
        else:
            contacts_by_phone[group.phone] = PhoneContact(title, group.phone, group.hours, people)

    for contact in _list_place_contacts(path):
        role = str(contact.get_role_display())
        if contact.phone in contacts_by_phone:
            contacts_by_phone[contact.phone].people.append((contact.name, role))
        else:
            contacts_by_phone[contact.phone] = PhoneContact(contact.name, contact.phone, contact.hours, [("", role)])

    return list(contacts_by_phone.values())


def _list_compounds_and_hamlets(path: str) -> QuerySet[Place]:
    return (
        Place.objects.standing()
        .filter(parent__path=path, kind__in=(PlaceKind.COMPOUND, PlaceKind.HAMLET))
        .order_by("path")
    )


def _list_public_matters_in_progress(now: datetime, *, within: str) -> QuerySet[Matter, tuple[object, ...]]:
    matters = list_visible_matters(ANONYMOUS, MatterFilters(state="running", place_path=within), now=now)
    return slice_by_primary_keys(matters, 0, MAX_RUNNING_MATTERS).values_list(*ROW_FIELDS)


def list_latest_articles(now: datetime, *, within: str) -> QuerySet[Article]:
    """List the latest published articles for a place's residents."""
    # The default joins are dropped, because `only` cannot defer a relation that is joined.
    articles = list_published_articles(within, now, above=True).select_related(None).select_related("thread")
    return articles.only("kind", "title", "title_en", "publish_at", "thread__number")[:MAX_SECTION_ROWS]


def _query_latest_newspaper_issue(*, within: str) -> QuerySet[Issue]:
    subdistrict_segment, _slash, _rest = within.partition("/")
    in_place_or_subdistrict = Q(place_path__below=within) | Q(place_path=subdistrict_segment + "/")
    issues = (
        Issue.objects.filter(in_place_or_subdistrict, state=Issue.State.PRINTED)
        .exclude(permit__kind=Permit.Kind.INTERNAL)
        .select_related("place")
        .order_by("-day", "-pk")
    )
    return issues.only("name", "number", "day", "place__code")[:1]


def list_latest_printed_newspaper(within: str) -> list[Issue]:
    """Return a cached list of at most one item: the latest printed newspaper for a place that is not internal."""
    return get_cached_rows(f"printed.{within}", lambda: list(_query_latest_newspaper_issue(within=within)))


def list_latest_publications(now: datetime, *, within: str) -> list[Article | Issue]:
    """List a place's latest articles and its last newspaper together, newest first."""
    switches = get_feature_switches()
    publications: list[Article | Issue] = []
    if switches.is_on_within("notices", within):
        publications += list_latest_articles(now, within=within)
    if switches.is_on_within("newspaper", within):
        publications += list_latest_printed_newspaper(within)

    def get_publication_day(publication: Article | Issue) -> date:
        if isinstance(publication, Issue):
            return publication.day
        return to_local_date(publication.publish_at or now)

    return sorted(publications, key=get_publication_day, reverse=True)


def _render_common_home_page_sections(place: CommunitySummary | None, now: datetime, *, own_page: bool) -> SafeString:
    """Render the results, events and notices of a place's home page, which are the same for all visitors.

    `place` and `own_page` are as in `build_home_context`.
    """
    # The site's front page also lists the sub-district's own meetings when it is narrowed to a resident's community.
    with_subdistrict_meetings = not own_page
    within = place.path if place else ""
    is_local = match_matters_of_place(within)
    figures = count_matters_by_state(is_local, "solved", "unsolved", "judging", "running", "late", now=now)
    context = {
        "place": place,
        "filter": urlencode({"place": within}) if within else "",
        "stories": list_success_stories(is_local, now=now),
        "figures": figures,
        "unjudged": count_closed_matters_by_outcome(is_local).get(Outcome.UNJUDGED, 0),
        "recent": count_recent_matter_ratings(within, now=now),
        "happenings": list_upcoming_events(now, within=within, above=with_subdistrict_meetings),
        "latest": list_latest_publications(now, within=within)[:MAX_SECTION_ROWS],
        "running": build_matter_rows(_list_public_matters_in_progress(now, within=within), now=now),
        "now": now,
        "english": is_english_active(),
        "today": to_local_date(now),
    }
    return render_to_string("portal/home_shared.html", context)


def build_home_context(request: Request, place: CommunitySummary | None, *, own_page: bool) -> dict[str, Any]:
    """Build the context shared by the site's front page and a community's home page.

    `own_page` is True on a community's home page, where `place` is that community. It is False on the front page,
    which belongs to the sub-district. There `place` is the signed-in resident's community, to which the content is
    narrowed, or None for a visitor without one.
    """
    now = timezone.now()
    subdistrict = find_subdistrict()
    home_place = place or subdistrict
    path = home_place.path if home_place else ""

    photo = find_home_photo(path)
    photo_place = home_place
    is_residents_front_page = place is not None and not own_page
    if photo is None and is_residents_front_page and subdistrict:
        photo = find_home_photo(subdistrict.path)
        photo_place = subdistrict

    editable_photo_code = ""  # the code of the photo's place, if the viewer may change that photo
    if photo_place and request.viewer.can("press.publish", photo_place.path):
        editable_photo_code = photo_place.code

    own_phone = get_community_phone(place.path) if place else ""
    phone_contacts = list_public_phone_contacts(path, to_local_date(now)) if place else []
    [has_walks] = get_cached_rows("walks", lambda: [has_walking_network()])  # this cache holds only lists
    shared_parts = get_cached_fragment(
        f"home.{path}.{own_page}", lambda: _render_common_home_page_sections(place, now, own_page=own_page)
    )
    all_switched_on = all(
        get_feature_switches().is_on_within(code, path) for code in ("sharing", "meetings", "timebank")
    )

    context: dict[str, Any] = {
        "place": place,
        "photo": photo,
        "photo_editor": editable_photo_code,
        "desks": phone_contacts,
        "walks": has_walks,
        "shared_parts": shared_parts,
        "switched_off": not all_switched_on,
        "sealed_day": find_latest_day_with_checksum(),
        "now": now,
    }
    if own_phone:
        context["phone"] = own_phone
    return context


@declare_page_access(everybody=True)
@cache_public_page
def show_community_home(request: Request, code: str) -> HttpResponse:
    """Show a community's home page, with its elected officers and its latest decisions."""
    current_code = get_current_community_code(code)
    if current_code != code:
        return redirect("community", current_code)

    now = timezone.now()
    place = get_community_or_404(code)
    context = build_home_context(request, place, own_page=True) | {
        "estates": get_cached_rows(f"estates.{place.path}", lambda: list(_list_compounds_and_hamlets(place.path))),
        "holders": list_elected_officers(place.path, to_local_date(now)),
        "news": get_cached_fragment(f"news.{place.path}", lambda: render_latest_news(place.path, now)),
    }
    return render(request, "portal/community.html", context)
