"""Who may open each address, written out in `pages.ini`, and that its view turns everybody else away.

`pages.ini` gives each URL name an audience. Most audiences are a permission, and `AUDIENCES` lists the roles of the
test town that belong to each. `parse_roles` splits such a list into words and expands those in capitals:

    STAFF          worker, secretary and office
    OTHER_STAFF    other_worker and other_secretary, who work in another community
    STEWARDS       steward and local_steward, the administrators
    EVERYBODY      all of `ROLES`, including passer_by and slip_holder, who are not signed in
"""

from __future__ import annotations

from collections.abc import Iterator
from configparser import ConfigParser
from pathlib import Path

import pytest
from django.http import Http404, HttpRequest
from django.test import RequestFactory
from django.urls import URLResolver, get_resolver

from mulin.core.web.pages import View, declare_page_access, may_open_url
from tests.access.tables import parse_roles
from tests.access.town import ROLES, Town

EVERY_STAFF = "STAFF OTHER_STAFF"
HEADS = "secretary other_secretary office"
AUDIENCES = {
    "everybody": "EVERYBODY",
    "program": "EVERYBODY",  # sessions and form tokens do not count; a key says what may be done
    "signed in": " ".join(ROLES.keys() - {"passer_by", "slip_holder"}),
    "unit": "unit other_unit",
    "access.manage": "STEWARDS",
    "activity.run": EVERY_STAFF,
    "brief.write": "office deputy",
    "card.issue": EVERY_STAFF,
    "care.confirm": f"{EVERY_STAFF} caller",
    "care.work": EVERY_STAFF,
    "collective.keep": HEADS,
    "community.see": HEADS,
    "data.export": HEADS,
    "election.run": HEADS,
    "hours.keep": EVERY_STAFF,
    "map.edit": EVERY_STAFF,
    "map.edit or access.manage": f"{EVERY_STAFF} STEWARDS",
    "matter.open": EVERY_STAFF,
    "matter.steer": "office",
    "meeting.call": HEADS,
    "office.see": "office",
    "office.see or system.run": "office STEWARDS",
    "people.edit": EVERY_STAFF,
    "people.edit or access.manage": f"{EVERY_STAFF} STEWARDS",
    "people.read": f"{EVERY_STAFF} STEWARDS",
    "people.sensitive": EVERY_STAFF,
    "places.edit": f"{HEADS} STEWARDS",
    "places.edit or collective.keep": f"{HEADS} STEWARDS",
    "press.publish": HEADS,
    "press.write": EVERY_STAFF,
    "rules.set": "office STEWARDS",
    "survey.run": HEADS,
    "system.run": "STEWARDS",
    "things.lend": EVERY_STAFF,
    "voice.judge": f"{EVERY_STAFF} caller",
    "voice.read": EVERY_STAFF,
    "voice.record": EVERY_STAFF,
}


def read_expected_audiences() -> dict[str, str]:
    """The audience of each URL name."""
    table = ConfigParser()
    table.read(Path(__file__).with_name("pages.ini"), encoding="utf-8")
    audience_by_url_name = {}
    for namespace in table.sections():
        for audience, names in table[namespace].items():
            for name in names.split():
                url_name = f"{namespace}:{name}"
                assert url_name not in audience_by_url_name, "a name has two lines"
                audience_by_url_name[url_name] = audience

    return audience_by_url_name


def find_views(resolver: URLResolver, namespace: str = "portal") -> Iterator[tuple[str, View]]:
    for pattern in resolver.url_patterns:
        if isinstance(pattern, URLResolver):
            yield from find_views(pattern, pattern.namespace or namespace)
        else:
            yield f"{namespace}:{pattern.name}", pattern.callback


def describe_audience(view: View) -> str:
    """The audience that a view declares, in the words of the table."""
    admission = view.admission
    flags = {"everybody": admission.everybody, "signed in": admission.signed_in, "unit": admission.unit}
    words = [word for word, is_set in flags.items() if is_set]
    words += [verb for verb in (admission.verb, admission.or_verb) if verb]

    audience = " or ".join(words)
    if not view.csrf_exempt:
        return audience
    if audience == "everybody":
        return "program"
    return f"program of {audience}"


def test_every_address_declares_the_audience_of_its_line():
    declared = {(name, describe_audience(view)) for name, view in find_views(get_resolver())}
    expected = set(read_expected_audiences().items())

    assert not declared - expected, "these addresses need a line in pages.ini, or declare another audience"
    assert not expected - declared, "these lines of pages.ini have no such address"


def get_redirect_or_404(view: View, request: HttpRequest) -> str:
    """Call the view and return where it redirects, or "404"."""
    try:
        return view(request).headers["Location"]
    except Http404:
        return "404"


def test_every_view_admits_its_audience_and_turns_away_the_others(db):
    """A visitor who is not signed in is sent to the sign-in page; everybody else, and every form, gets 404."""
    viewers = Town().viewers
    expected = read_expected_audiences()
    requests = {"GET": RequestFactory().get("/"), "POST": RequestFactory().post("/")}
    for name, view in find_views(get_resolver()):
        audience = expected.get(name, describe_audience(view))
        admitted_roles = parse_roles(AUDIENCES[audience])

        assert {role for role, viewer in viewers.items() if view.admission.admits(viewer)} == admitted_roles, name

        for method in requests.keys() & view.admission.methods:
            for role in ROLES.keys() - admitted_roles:
                request = requests[method]
                request.viewer = viewers[role]
                location = get_redirect_or_404(view, request)

                goes_to_sign_in = method == "GET" and role in {"passer_by", "slip_holder"}
                expected_location = "/in/?next=/" if goes_to_sign_in else "404"
                assert location == expected_location, (name, method, role)


def test_a_link_is_offered_only_to_whom_its_page_admits(db):
    admitted = {role for role, viewer in Town().viewers.items() if may_open_url("/desk/logins/?kind=unit", viewer)}
    assert admitted == {"steward", "local_steward"}


def test_a_page_that_names_no_audience_admits_nobody(db):
    @declare_page_access()
    def view(_request):
        pytest.fail("the view ran")

    request = RequestFactory().get("/")
    request.viewer = Town().viewers["office"]

    with pytest.raises(Http404):
        view(request)
