"""Every form there is, with and without its token, filled in well, badly and with hostility; never a fault of ours.

`ground` is the sample data after a crawl: its `pages`, and its distinct `forms`, each with the cookies of a visitor who
saw it. `TYPED` are the kinds of field that take free text, and `ALL` is the route and the pattern of every URL.
The fixture `_unset_paper` replaces each PDF with its text, so that nothing has to be typeset.
"""

from __future__ import annotations

import html
import traceback
from collections.abc import Iterator
from itertools import product
from types import SimpleNamespace
from typing import Any, NamedTuple
from urllib.parse import quote, urlencode, urlsplit

import pytest
from django.db import transaction
from django.http import HttpResponse
from django.urls import resolve
from hypothesis import HealthCheck, given
from hypothesis import settings as tries
from hypothesis import strategies as st

from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.portal.errors import SECRET_NAMES
from tests.fast_hasher import use_quick_hasher
from tests.pages.samples_voice import NUMBERS
from tests.project.test_url_access_by_role import ALL, build_url, get_page_access
from tests.trust.crawler import (
    SOAK,
    TYPED,
    WALK,
    Cookies,
    Form,
    Ground,
    build_client,
    build_form_values,
    compute_table_checksums,
    identify_page,
    submit_crawled_form,
)

pytestmark = [pytest.mark.django_db, WALK]


@pytest.fixture(autouse=True)
def _quick_passwords(settings: Any) -> None:
    use_quick_hasher(settings)


EXTENSION_B = "𠮷𣑊𠀀"
HOSTILE = {
    "nul": "话\x00话",
    "surrogate": "话\ud83d话",
    "very long": "长" * 500 + "x" * 100_000,  # Latin letters need no decoding, which took most of the time
    "five hundred": "王" * 500,
    "emoji": "🏮👵🏽‍🦳🇨🇳" + EXTENSION_B,
    "marks": "\u202e\u200b\ufeff\u0301",
    "blank": " \u3000\t\r\n",
    "markup": "<script>alert(1)</script>{{ 7*7 }}{% now 'Y' %}",
    "quotes": "'; DROP TABLE records_entry; --\\",
    "long ago": "1899-01-01",
    "far away": "2999-12-31",
    "last day": "9999-12-31T23:59",
    "first day": "0001-01-01",
    "no day": "2026-02-30",
    "huge": "9" * 40,
    "negative": "-1",
    "big integer": str(2**63),
    "not a number": "NaN",
    "endless": "1e999",
    "full width": "１２３",
    "uuid": "00000000-0000-0000-0000-000000000000",
}


def describe_server_error(response: HttpResponse) -> str:
    return f"answers {response.status_code}" if response.status_code >= 500 else ""


def attempt_form(ground: Ground, form: Form, sent: dict[str, object]) -> tuple[HttpResponse | None, str]:
    """Send the form and roll back; return the response and a description of any server fault."""
    with ground.undone():
        try:
            response = submit_crawled_form(form, sent)
        except Exception as fault:  # noqa: BLE001 - whatever it is, it is the finding
            frame = traceback.extract_tb(fault.__traceback__)[-1]
            return None, f"{fault!r:.200} at {frame.filename}:{frame.lineno}"
    return response, describe_server_error(response)


def list_text_field_names(form: Form) -> list[str]:
    return [
        field.name for field in form.fields.values() if field.kind != "file" and field.name != "csrfmiddlewaretoken"
    ]


def resolve_route(path: str) -> str:
    return resolve(urlsplit(path).path).route


def accepts_post(pattern: Any) -> bool:
    rule = get_page_access(pattern)
    return bool(rule) and "POST" in rule.methods


def test_most_post_addresses_have_a_form_on_some_page(ground: Ground) -> None:
    """The crawl must find a form for more than two thirds of the routes that accept POST.

    Only those routes can be sent their own fields; the others get no more than a blind request in a test below.
    """
    offered_routes = {resolve_route(form.action) for form in ground.posts()}
    post_routes = {route for route, pattern in ALL if accepts_post(pattern)}

    assert len(offered_routes) > 50
    assert len(post_routes - offered_routes) < len(post_routes) / 3


@pytest.mark.usefixtures("_unset_paper")
def test_who_means_well_gets_through_and_nobody_without_the_token(ground: Ground) -> None:
    """Each form is sent by the visitor who saw it, first without her CSRF token and then with it."""
    # Without the token, it is refused with a page that says that her input is not lost, and nothing is written.
    before = compute_table_checksums()
    one_form_by_route = {resolve_route(form.action): form for form in ground.posts()}
    for form in one_form_by_route.values():
        client = build_client(form.cookies, enforce_csrf_checks=True)
        values = {name: value for name, value in build_form_values(form).items() if name != "csrfmiddlewaretoken"}
        response = client.post(form.action, values)
        assert response.status_code == 403, form
        assert "您填写的内容没有丢失" in response.content.decode(), form

    assert compute_table_checksums() == before

    # With the token: `ground.accepted` sends each form with plausible values, asserts that none gets a 403, and
    # returns those that succeed. Most must, or the other tests of this file would exercise only the forms' validation.
    accepted_forms = ground.accepted
    assert len(accepted_forms) > len(ground.posts()) * 0.6, "the walks below would stop at the first check"


def assign_hostile_texts(names: list[str], shift: int) -> dict[str, str]:
    """Give each field another hostile text. A different `shift` starts elsewhere in `HOSTILE`.

    Only one is very long: a request that is too large is refused before anybody reads its fields.
    """
    texts = list(HOSTILE.values())
    stride = 5  # has no factor in common with the 21 texts, so none is repeated before all are used
    values = {name: texts[(index * stride + shift) % len(texts)] for index, name in enumerate(names)}

    long_fields = [name for name, text in values.items() if text == HOSTILE["very long"]]
    for name in long_fields[1:]:  # all but the first
        values[name] = HOSTILE["five hundred"]
    return values


class HostileRequest(NamedTuple):
    form_number: int  # the position in `Ground.forms`
    variant: int  # each variant puts other texts into the fields
    only_typed_fields: bool  # the other fields, such as choices, keep good values


def check_hostile_texts(ground: Ground, requests: list[HostileRequest]) -> None:
    """Send each request, and assert that none ends in a server fault."""
    faults = []
    for request in requests:
        form = ground.forms[request.form_number]
        shift = request.variant * 8 + request.form_number  # each form and each variant starts elsewhere in `HOSTILE`
        hostile_values = assign_hostile_texts(list_text_field_names(form), shift)
        if request.only_typed_fields:
            hostile_values = {name: text for name, text in hostile_values.items() if form.fields[name].kind in TYPED}

        _response, fault = attempt_form(ground, form, build_form_values(form, **hostile_values))
        if fault:
            excerpts = {name: text[:20] for name, text in hostile_values.items()}
            faults.append(f"{form.action} {excerpts} {fault}")

    assert len(requests) > 100
    assert not faults, "\n".join(faults)


def test_no_hostile_text_is_our_fault(ground: Ground) -> None:
    """Every form once: its texts hostile and its choices good, or all hostile where nothing is typed.

    Hostile choices may stop a form before its texts are read, so every fourth form gets them in a second request.
    """
    requests = []
    for number, form in enumerate(ground.forms):
        has_typed_field = any(field.kind in TYPED for field in form.fields.values())
        if has_typed_field:
            requests.append(HostileRequest(number, variant=0, only_typed_fields=True))
        if not has_typed_field or number % 4 == 1:
            requests.append(HostileRequest(number, variant=1, only_typed_fields=False))

    check_hostile_texts(ground, requests)


@pytest.mark.soak
def test_no_hostile_text_in_any_field(ground: Ground) -> None:
    form_numbers = range(len(ground.forms))
    variants = range(2 * len(HOSTILE))
    requests = [
        HostileRequest(number, variant, only_typed_fields=variant % 2 == 0)
        for number, variant in product(form_numbers, variants)
    ]

    check_hostile_texts(ground, requests)


def choose_admitted_visitors(pattern: Any, visitors: list[tuple[Cookies, Viewer]], *, start: int) -> list[Cookies]:
    """Return the cookies of two visitors who are let in at this URL (in soak, of all), going round from `start`."""
    rule = get_page_access(pattern)
    admitted = [cookies for cookies, viewer in visitors if rule.admits(viewer)]
    if not admitted:
        admitted = [{}]  # a passer-by

    turn_count = len(admitted) if SOAK else 2
    return [admitted[(start + turn) % len(admitted)] for turn in range(turn_count)]


def test_no_hostile_post_to_an_address_that_no_page_offers_is_our_fault(ground: Ground) -> None:
    """No form shows which fields these addresses read, so each is sent the field names of all forms together.

    Two visitors who are let in send them, each with other hostile texts.
    """
    names = sorted({name for form in ground.posts() for name in list_text_field_names(form)})
    offered_routes = {resolve_route(form.action) for form in ground.posts()}
    # `build_url` fills a route's arguments with a register number and with the uuids of a world's `wang` (a person)
    # and `property` (a group). All three are taken from the sample data, so that the addresses name real records.
    running_matter_number = NUMBERS["running"]
    sample_world = SimpleNamespace(
        wang=Person.objects.get(name="王桂芳"), property=Group.objects.get(key="GH:property")
    )
    visitors = [(cookies, build_client(cookies).get("/").wsgi_request.viewer) for cookies in ground.visitors()]

    faults = []
    for route_index, (route, pattern) in enumerate(ALL):
        if not accepts_post(pattern) or route in offered_routes:
            continue

        url = build_url(route, pattern, sample_world, running_matter_number)  # type: ignore[arg-type]
        # Starting at `route_index` spreads the addresses over all visitors, instead of always using the first two.
        senders = choose_admitted_visitors(pattern, visitors, start=route_index)
        for turn, cookies in enumerate(senders):
            form = Form(page=url, action=url, method="post", multipart=False, cookies=cookies)
            response, fault = attempt_form(ground, form, assign_hostile_texts(names, shift=turn))
            if response is not None:
                assert response.status_code != 413, url  # too large a request is refused unread
            if fault:
                faults.append(f"{url} {fault}")

    assert not faults, "\n".join(faults)


def build_hostile_query(names: list[str], shift: int) -> str:
    """Return a query string that gives each parameter the first 200 bytes of a hostile text."""
    texts = assign_hostile_texts(names, shift)
    return urlencode({name: text.encode("utf-8", "surrogatepass")[:200] for name, text in texts.items()})


def list_hostile_paths(path: str, kinds: tuple[str, ...]) -> Iterator[str]:
    """Yield the path with each of its arguments in turn replaced by these kinds of `HOSTILE` text."""
    for value in resolve(path).kwargs.values():
        if str(value) not in path:
            continue
        for kind in kinds:
            hostile_path = path.replace(str(value), quote(HOSTILE[kind]))
            if identify_page(hostile_path):  # else it reaches no view
                yield hostile_path


def list_hostile_urls(ground: Ground) -> Iterator[tuple[str, Cookies]]:
    """Each view with hostile arguments, in the path and behind the question mark."""
    get_forms = [form for form in ground.forms if form.method == "get"]
    field_names = {name for form in get_forms for name in form.fields}
    parameter_names = sorted(field_names | {"page", "next"})
    # The pages are reversed, so that the first page of a route is the one that stays in the dict.
    first_page_by_route = {resolve_route(page.path): page for page in reversed(ground.pages)}
    for number, page in enumerate(first_page_by_route.values()):
        path, _question_mark, _query = page.path.partition("?")
        yield f"{path}?{build_hostile_query(parameter_names, shift=number)}", page.cookies

        # `declare_page_access` refuses a NUL for every view alike, so every eighth view is enough.
        tries_nul = SOAK or number % 8 == 0
        kinds = ("nul", "huge") if tries_nul else ("huge",)
        for hostile_path in list_hostile_paths(path, kinds):
            yield hostile_path, page.cookies


@pytest.mark.usefixtures("_unset_paper")
def test_no_hostile_address_is_our_fault(ground: Ground) -> None:
    faults = []
    request_count = 0
    for path, cookies in list_hostile_urls(ground):
        request_count += 1
        try:
            with transaction.atomic():
                response = build_client(cookies).get(path)
            fault = describe_server_error(response)
        except Exception as error:  # noqa: BLE001 - whatever it is, it is the finding
            fault = f"{error!r:.200}"
        if fault:
            faults.append(f"{path[:150]} {fault}")

    assert request_count > 150
    assert not faults, "\n".join(faults)


REFUSAL_MARKS = ('id="errors"', 'aria-invalid="true"', "data-refusal>")  # a form's summary, a field, the drawn map


def build_empty_values(form: Form) -> dict[str, object]:
    """As its page shows it to somebody who types nothing and chooses nothing."""
    return {field.name: field.value if field.kind == "hidden" else "" for field in form.fields.values()}


def send_and_check_refusal(ground: Ground, form: Form, typed: dict[str, str]) -> bool:
    """Send these texts and nothing else, and return whether the form was refused.

    Assert that a refusal says in Chinese what is missing, and shows every text again.
    """
    response, fault = attempt_form(ground, form, build_empty_values(form) | typed)

    assert not fault, f"{form} {fault}"
    assert response is not None
    assert response.status_code in {200, 302, 404, 422}, form

    if response.status_code != 422:
        return False

    page = response.content.decode()
    assert "This field" not in page, form
    assert any(mark in page for mark in REFUSAL_MARKS), form

    lost_fields = {name for name, text in typed.items() if html.escape(text) not in page}
    if urlsplit(form.action).path == "/say/":
        lost_fields -= {"place_words", "place_door"}  # the picker's answers count only after 选好了
    assert not lost_fields, form

    return True


@pytest.mark.soak
@pytest.mark.usefixtures("_unset_paper")
def test_what_was_typed_is_still_there_when_something_is_wrong(ground: Ground) -> None:
    """Texts are typed, everything else is left empty. A form that wants no more than that is sent quite empty too."""
    refused_count = 0
    for form in ground.posts():
        text_fields = [
            field.name for field in form.fields.values() if field.kind in TYPED and not SECRET_NAMES.search(field.name)
        ]
        typed_texts = {name: f"记号{name}甲乙<丙>" for name in text_fields}
        was_refused = False
        if typed_texts:
            was_refused = send_and_check_refusal(ground, form, typed_texts)

        if was_refused:
            refused_count += 1
        else:
            send_and_check_refusal(ground, form, typed={})  # an empty form may be refused or accepted

    assert refused_count > 15


def test_who_reads_an_old_version_does_not_overwrite_a_new_one(ground: Ground) -> None:
    """Every form that knows its version: the second of two editors is told, and has her words before her."""
    checked_forms = []
    for form in ground.posts():
        text_fields = [field.name for field in form.fields.values() if field.kind in TYPED and field.value]
        knows_its_version = "based_on" in form.fields
        if not knows_its_version or not text_fields:
            continue

        name = text_fields[0]
        first_edit = f"{form.fields[name].value}一"
        second_edit = f"{form.fields[name].value}二"
        with ground.undone():
            first_response = submit_crawled_form(form, build_form_values(form, **{name: first_edit}))
            if first_response.status_code != 302:
                continue
            second_response = submit_crawled_form(form, build_form_values(form, **{name: second_edit}))
        assert second_response.status_code == 422, form
        assert second_edit in second_response.content.decode(), form

        checked_forms.append(form)

    assert len(checked_forms) >= 3


LETTERS = st.text(st.characters(codec="utf-8"), max_size=60) | st.sampled_from(sorted(HOSTILE.values()))


@tries(max_examples=60, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(st.data())
def test_whatever_is_typed_is_no_fault_of_ours(ground: Ground, data: st.DataObject) -> None:
    form = data.draw(st.sampled_from(ground.forms))
    names = list_text_field_names(form)
    if not names:
        return

    changed_values = data.draw(st.dictionaries(st.sampled_from(names), LETTERS, min_size=1, max_size=3))
    omitted_names = data.draw(st.sets(st.sampled_from(names), max_size=1))
    all_values = build_form_values(form, **changed_values)
    values = {name: value for name, value in all_values.items() if name not in omitted_names}
    _response, fault = attempt_form(ground, form, values)

    assert not fault, f"{form} {fault}"
