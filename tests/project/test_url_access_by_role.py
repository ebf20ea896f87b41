"""Every address × every kind of visitor: who is let in, and planted words that nobody else may read."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from datetime import timedelta

import pytest
from django.http import HttpResponse, HttpResponseNotFound
from django.test import Client
from django.urls import URLPattern, URLResolver, get_resolver
from django.utils import timezone

from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.dates import to_local_date
from mulin.core.web.pages import PageAccess
from tests.browsers import read_logins_once, signed_in
from tests.world import World, build_world

CANARY = "只有社区能看的原话甲乙丙"
NAME = "王桂芳"
PHONE = "00000001001"
NOBODYS = "c0ffee00-0000-4000-8000-000000000000"  # a uuid under which there is nothing


def list_url_patterns(resolver: URLResolver, prefix: str = "") -> Iterator[tuple[str, URLPattern]]:
    for pattern in resolver.url_patterns:
        if isinstance(pattern, URLResolver):
            yield from list_url_patterns(pattern, prefix + str(pattern.pattern))
        else:
            yield prefix + str(pattern.pattern), pattern


def get_page_access(pattern: URLPattern) -> PageAccess | None:
    return getattr(pattern.callback, "admission", None)


ALL = list(list_url_patterns(get_resolver()))
VISITORS = ("passer-by", "worker", "worker elsewhere", "callback", "office", "unit", "other unit")


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def visitors(world: World) -> dict[str, Client]:
    clients = {
        "passer-by": Client(),
        "worker": signed_in("gh-worker", "worker", world.gh),
        "worker elsewhere": signed_in("yx-worker", "worker", world.yx),
        "callback": signed_in("callback", "callback", world.street),
        "office": signed_in("office-1", "office", world.street),
        "unit": signed_in("unit-gh-property", None, world.gh),
        "other unit": signed_in("unit-water", None, world.street),
    }

    assert tuple(clients) == VISITORS

    return clients


@pytest.fixture
def numbers(world: World) -> dict[str, str]:
    """A waiting voice, and a matter that a unit works on; both private words."""
    now = timezone.now()
    voice_numbers = []
    for words in (f"{CANARY}一", f"{CANARY}二"):
        slip = intake.record_voice(
            by=world.worker,
            now=now,
            words=words,
            channel="counter",
            place=world.door,
            speaker=Speaker(person=world.wang),
        )
        voice_numbers.append(slip.voice.thread.number)

    matters.open_matter(
        number=voice_numbers[1],
        title="楼道灯",
        description="坏了",
        category="shared",
        klass="ordinary",
        ask=world.property,
        by=world.worker,
        now=now,
    )
    due = to_local_date(now) + timedelta(days=2)
    unit_actions.make_commitment(number=voice_numbers[1], what="换灯", due=due, by=world.unit, now=now)
    unit_actions.request_call_to_reporting_resident(number=voice_numbers[1], text="在家吗", by=world.unit, now=now)
    return {"waiting": voice_numbers[0], "running": voice_numbers[1]}


def test_every_address_declares_who_may_see_it() -> None:
    undeclared_routes = [route for route, pattern in ALL if get_page_access(pattern) is None]
    assert undeclared_routes == []
    assert len(ALL) > 60


def build_url(route: str, pattern: URLPattern, world: World, number: str) -> str:
    """Fill a route's arguments with sample values; an argument without one gets a uuid that matches nothing."""
    values = {
        "number": number,
        "uuid": str(world.wang.uuid),
        "person": str(world.wang.uuid),
        "stack": NOBODYS,
        "group": str(world.property.uuid),
        "pk": "1",
        "order": "1",
        "what": "open",
        "name": "say",
        "value": "m",
        "kind": "staff",
        "role": "worker",
    }
    # A `path()` names its arguments in its converters, a `re_path()` in its groups.
    names = list(pattern.pattern.converters) or list(getattr(pattern.pattern.regex, "groupindex", {}))

    path = route.lstrip("^").rstrip("$")
    for name in names:
        value = values.get(name) or NOBODYS
        path = re.sub(rf"<(?:\w+:)?{name}>|\(\?P<{name}>[^)]*\)", value, path)

    return "/" + path.replace("\\", "")


def may_enter(rule: PageAccess, visitor: str, world: World) -> bool:
    viewer = {
        "worker": world.worker,
        "worker elsewhere": world.stranger,
        "callback": world.callback,
        "office": world.clerk,
        "unit": world.unit,
        "other unit": world.water_unit,
    }.get(visitor)
    if rule.everybody:
        return True

    return viewer is not None and rule.admits(viewer)


def check_response(
    response: HttpResponse, *, method: str, url: str, rule: PageAccess, visitor: str, enters: bool
) -> None:
    """Assert that a response is no server error and shows no more than the visitor may see."""
    label = f"{method} {url} as {visitor}: {response.status_code}"
    assert response.status_code < 500, label
    if method == "get":  # a program without its key may be told so
        assert response.status_code != 403, f"{label}: it would tell that there is something"

    if method.upper() not in rule.methods:
        assert response.status_code in {405, 404, 302}, label
    elif not enters:
        assert response.status_code in {302, 404}, label
        if response.status_code == 302:
            assert response.headers["Location"].startswith("/in/"), label

    body = b"" if response.streaming else response.content
    if visitor in {"passer-by", "worker elsewhere", "callback", "unit", "other unit"}:
        assert CANARY.encode() not in body, label
        assert NAME.encode() not in body, label

    # These pages show a telephone number, and log that they did.
    shows_phone = "/phone/" in url or (method == "post" and "/call/" in url)
    if not (enters and shows_phone):
        assert PHONE.encode() not in body, label


@pytest.fixture
def _less_repeated(monkeypatch: pytest.MonkeyPatch) -> None:
    """Read each login and its roles once, and send a bare 404: most responses are 404, and its page is slow."""
    read_logins_once(monkeypatch)
    monkeypatch.setattr("mulin.project.urls.handler404", lambda _request, exception: HttpResponseNotFound())


def choose_visitors(method: str, pattern: URLPattern, url: str, world: World, *, turn: int) -> Sequence[str]:
    """Choose who sends a request. Where one response stands for several visitors, they take turns, except in soak.

    `turn` is the address's position in `ALL`, so that neighbouring addresses are tried by different visitors.
    """
    rule = get_page_access(pattern)

    assert rule is not None

    if os.environ.get("MULIN_SOAK"):
        return VISITORS
    if method.upper() not in rule.methods:  # refused before anybody asks who it is
        return [VISITORS[turn % len(VISITORS)]]

    admitted = [visitor for visitor in VISITORS if may_enter(rule, visitor, world)]
    # `declare_page_access` refuses these before the view runs, so they all meet the same code and one is enough.
    refused = [visitor for visitor in VISITORS if visitor not in admitted]
    refused_turn = turn + 1 if method == "post" else turn  # so that the POST comes from the next visitor after the GET
    return [*narrow_admitted(admitted, method, pattern, url, turn=turn), *pick_by_turn(refused, refused_turn)]


def narrow_admitted(admitted: list[str], method: str, pattern: URLPattern, url: str, *, turn: int) -> list[str]:
    """Return those of the admitted visitors who have to send a request: all of them, with two exceptions."""
    argument_count = pattern.pattern.regex.groups

    # The other visitors read an address without arguments in tests/trust/test_every_private_word.py.
    if method == "get" and argument_count == 0:
        return ["office"] if "office" in admitted else admitted[:1]

    # If every argument is a uuid that matches nothing, there is no row that only some of them may see.
    has_only_unknown_uuids = argument_count > 0 and url.count(NOBODYS) == argument_count
    if has_only_unknown_uuids:
        return pick_by_turn(admitted, turn)

    return admitted


def pick_by_turn(visitors: list[str], turn: int) -> list[str]:
    return [visitors[turn % len(visitors)]] if visitors else []


def list_requests(urls: list[str]) -> Iterator[tuple[str, str]]:
    """Yield the method and URL of a GET and a POST for each distinct URL."""
    for url in dict.fromkeys(urls):
        yield "get", url
        # A POST to /in/out/ would sign the visitor out. The pages of the demo and its tour are only read too.
        if not url.startswith(("/in/out/", "/tour", "/demo")):
            yield "post", url


@pytest.mark.usefixtures("_less_repeated", "_unset_paper")
@pytest.mark.parametrize("visitor", VISITORS)
@pytest.mark.full
def test_the_whole_map_for_every_visitor(
    visitor: str, world: World, visitors: dict[str, Client], numbers: dict[str, str]
) -> None:
    """Whoever is not admitted gets 404 or the sign-in page; nobody gets a 500 or sees private words.

    `_unset_paper` replaces each PDF by the text that it would show, so that it can be searched for private words.
    """
    request_count = 0
    for turn, (route, pattern) in enumerate(ALL):
        rule = get_page_access(pattern)

        assert rule is not None

        enters = may_enter(rule, visitor, world)
        # Somebody who is refused never reaches the view that looks the number up, so one number is enough.
        thread_numbers = numbers.values() if enters else [numbers["running"]]
        urls = [build_url(route, pattern, world, number) for number in thread_numbers]
        for method, url in list_requests(urls):
            if visitor in choose_visitors(method, pattern, url, world, turn=turn):
                response = getattr(visitors[visitor], method)(url)
                check_response(response, method=method, url=url, rule=rule, visitor=visitor, enters=enters)
                request_count += 1

    assert request_count > 200


def test_post_without_a_token_is_refused(world: World, numbers: dict[str, str]) -> None:
    client = Client(enforce_csrf_checks=True)
    for route, pattern in ALL:
        rule = get_page_access(pattern)
        assert rule is not None
        if "POST" in rule.methods:
            url = build_url(route, pattern, world, numbers["running"])
            # An endpoint for other programs takes no CSRF token, and may instead answer 401 for the missing key.
            refusal_statuses = {401, 403, 404} if rule.program else {403, 404}
            response = client.post(url)
            assert response.status_code in refusal_statuses, url


def test_a_slip_opens_only_its_own_voice(world: World, numbers: dict[str, str]) -> None:
    client = Client()
    session = client.session
    session[RECEIPTS_SESSION_KEY] = [numbers["waiting"]]
    session.save()

    assert CANARY in client.get(f"/slip/{numbers['waiting']}/").content.decode()
    assert client.get(f"/slip/{numbers['running']}/").status_code == 404

    withdrawal = client.post(f"/slip/{numbers['running']}/withdraw/")
    assert withdrawal.status_code == 404
