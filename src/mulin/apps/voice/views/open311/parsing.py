"""Parsing Open311 queries and posts into plain values, reporting all of a post's errors at once."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import MAXYEAR, MINYEAR, datetime, timedelta

from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.open311_intake import Open311Request, compute_request_fingerprint
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.location import LocationMatch, resolve_location
from mulin.apps.voice.queries.service_requests import CLOSED, OPEN, ServiceRequestFilters, get_open311_service
from mulin.apps.voice.rules.open311_services import Open311Service, clean_service_attributes
from mulin.apps.voice.views.open311.responses import Wrong
from mulin.core.places.geometry import Point, parse_degrees
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal

MAX_DATE_RANGE = timedelta(days=90)
MAX_PAGE_SIZE = 1000  # requests in one answer, by the specification
_ATTRIBUTE = re.compile(r"attribute\[(?P<code>[^\[\]]{1,40})\](?:\[\d*\])?")  # attribute[code] or attribute[code][]


def clean_parameter(text: str) -> str:
    """Return a parameter without NUL characters or surrounding whitespace."""
    return text.replace("\x00", "").strip()


def _split_comma_list(text: str) -> tuple[str, ...]:
    return tuple(part for part in map(str.strip, text.split(",")) if part)


def check_jurisdiction(jurisdiction_id: str, street: Place, host: str) -> None:
    """Require `jurisdiction_id` to be empty or this sub-district's code or host name.

    Raises
    ------
    Wrong
        404: it names another jurisdiction.
    """
    host_name, _colon, _port = host.partition(":")
    own_ids = {street.code.casefold(), host_name.casefold()}
    if jurisdiction_id and jurisdiction_id.casefold() not in own_ids:
        raise Wrong(404, _("jurisdiction_id 不存在：%(given)s") % {"given": jurisdiction_id[:80]})


def get_requested_service(code: str, *, ended: bool = False) -> Open311Service:
    """Return the service for a code; `ended` also accepts a retired one, for querying earlier requests.

    Raises
    ------
    Wrong
        400: none was given; 404: there is no such service.
    """
    if not code:
        raise Wrong(400, _("缺少 service_code。"))
    known_codes = categories.get_all_categories() if ended else categories.get_current_category_names()
    if code not in known_codes:
        raise Wrong(404, _("service_code 不存在：%(given)s") % {"given": code[:80]})
    return get_open311_service(code)


def parse_aware_datetime(name: str, text: str) -> datetime | None:
    """Parse an ISO datetime with a time zone; return None for an empty parameter.

    Raises
    ------
    Wrong
        400: the text is not such a datetime.
    """
    if not text:
        return None
    try:  # a plus that was not encoded arrives as a blank
        moment = datetime.fromisoformat(text.replace(" ", "+"))
    except ValueError:
        moment = None
    if moment is None or moment.tzinfo is None or not MINYEAR < moment.year < MAXYEAR:
        raise Wrong(400, _("%(name)s 的格式应为 2026-11-24T08:00:00+08:00，须含时区。") % {"name": name})
    return moment


def parse_request_filters(get: QueryDict, *, now: datetime) -> ServiceRequestFilters:
    """Parse the filters of an Open311 query for service requests.

    Raises
    ------
    Wrong
        400: a bad date or status, too long a span, or too many numbers; 404: an unknown service.
    """
    numbers = _split_comma_list(clean_parameter(get.get("service_request_id", "")))
    if len(numbers) > MAX_PAGE_SIZE:
        raise Wrong(400, _("每次最多查询 %(most)s 个编号。") % {"most": MAX_PAGE_SIZE})

    services = _split_comma_list(get.get("service_code", ""))
    for code in services:
        get_requested_service(code, ended=True)  # called only to refuse an unknown code
    statuses = _split_comma_list(get.get("status", ""))
    if not set(statuses) <= {OPEN, CLOSED}:
        raise Wrong(400, _("status 只能是 open 或 closed。"))

    start = parse_aware_datetime("start_date", get.get("start_date", ""))
    end = parse_aware_datetime("end_date", get.get("end_date", ""))
    after = parse_aware_datetime("updated_after", get.get("updated_after", ""))
    before = parse_aware_datetime("updated_before", get.get("updated_before", ""))
    if numbers:  # they override everything else
        return ServiceRequestFilters(numbers=numbers)

    filters = ServiceRequestFilters(services=services, statuses=statuses, updated_after=after, updated_before=before)
    if (after or before) and not (start or end):  # no default range, so an old request that changed lately is found
        return filters

    if start is None:
        start = (end or now) - MAX_DATE_RANGE
    if end is None:
        end = start + MAX_DATE_RANGE
    if end - start > MAX_DATE_RANGE:
        raise Wrong(400, _("start_date 与 end_date 的间隔不能超过 90 天。"))
    return replace(filters, start=start, end=end)


def parse_page_range(get: QueryDict) -> tuple[int, int]:
    """Return the start and stop index for `page` and `page_size`, the usual Open311 extension.

    Raises
    ------
    Wrong
        400: no number, or out of range.
    """
    page = _parse_positive_integer(get, "page", default=1, maximum=100_000)
    size = _parse_positive_integer(get, "page_size", default=MAX_PAGE_SIZE, maximum=MAX_PAGE_SIZE)
    return (page - 1) * size, page * size


def _parse_positive_integer(get: QueryDict, name: str, *, default: int, maximum: int) -> int:
    text = get.get(name, "") or str(default)
    digits = text.lstrip("0")[:9]  # zero becomes empty, and nine digits are already out of range
    if not (digits.isascii() and digits.isdigit() and int(digits) <= maximum):
        raise Wrong(400, _("%(name)s 须为 1 到 %(most)s 的整数。") % {"name": name, "most": maximum})
    return int(digits)


def _parse_posted_coordinates(post: QueryDict, errors: list[str]) -> Point | None:
    """Return the posted longitude and latitude, or None; what is wrong with them is added to `errors`."""
    lat = clean_parameter(post.get("lat", ""))
    lon = clean_parameter(post.get("long", ""))
    if not lat and not lon:
        return None
    if not lat or not lon:
        errors.append(_("lat 和 long 须同时提供。"))
        return None
    try:
        return parse_degrees(lon, limit=180), parse_degrees(lat, limit=90)
    except Refusal as refusal:
        errors.append(str(refusal))
        return None


def _parse_posted_attributes(post: QueryDict) -> Mapping[str, Sequence[str]]:
    answers: dict[str, list[str]] = {}
    for name, values in post.lists():
        match = _ATTRIBUTE.fullmatch(name)
        if match:
            answers.setdefault(match["code"], []).extend(clean_parameter(str(value)) for value in values)
    return answers


def _join_first_and_last_name(post: QueryDict) -> str:
    """Join the posted names, family name first unless they are written in Latin letters."""
    first = clean_parameter(post.get("first_name", ""))
    last = clean_parameter(post.get("last_name", ""))
    if first.isascii() and last.isascii():
        return f"{first} {last}".strip()
    return f"{last}{first}"


def parse_open311_post(post: QueryDict, street: Place) -> tuple[Open311Request, LocationMatch]:
    """Validate a posted service request and return it with how its place was matched.

    Raises
    ------
    Wrong
        400 with everything that is wrong; 404: an unknown service.
    """
    service = get_requested_service(clean_parameter(post.get("service_code", "")))
    errors: list[str] = []
    point = _parse_posted_coordinates(post, errors)
    address = clean_parameter(post.get("address_string", ""))
    address_id = clean_parameter(post.get("address_id", ""))
    has_no_location = point is None and not address and not address_id
    if has_no_location and not errors:  # faulty coordinates have their own message
        errors.append(_("请提供位置：lat 和 long、address_string 或 address_id。"))

    answers, faults = clean_service_attributes(service, _parse_posted_attributes(post))
    errors += faults
    if errors:
        raise Wrong(400, *errors)

    place, location_match = resolve_location(street, point=point, address=address, address_id=address_id)
    submission = Open311Request(
        service_code=service.code,
        words=post.get("description", ""),
        place=place,
        point=point,
        address=address or address_id,
        name=_join_first_and_last_name(post),
        phone=clean_parameter(post.get("phone", "")),
        email=clean_parameter(post.get("email", "")),
        media_url=clean_parameter(post.get("media_url", "")),
        answers=answers,
        print=compute_request_fingerprint({name: values for name, values in post.lists() if name != "api_key"}),
    )
    return submission, location_match
