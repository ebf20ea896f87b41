"""Whoever asks, no page shows a private word of a row that the gate does not let her see.

Every private column in the world of the samples gets a marker, a number of its own, in each row. Then every address is
asked, with rows that are there. Wherever a marker turns up, all twelve visitors ask, and the gate is asked about its
row. Paper is read before it is set, so that PDFs count too. All this reading must leave every table as it was.

`ground` is the sample data with its crawled pages. It is slow to build, so the mark `WALK` keeps its tests to the runs
on PostgreSQL and to soak. `PRIVATE` names the private columns by the label of their model. The fixture `_unset_paper`
replaces each PDF by its text.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest
from django.apps import apps
from django.core.cache import cache
from django.db.models import CharField, Model, Q, TextField
from django.http import HttpResponseNotFound
from django.test import Client
from django.urls import ResolverMatch, resolve
from django.utils import timezone

from mulin.apps.care.models import Emergency, Pair, Visit
from mulin.apps.culture.models import SignUp
from mulin.apps.sharing.models import Loan
from mulin.apps.timebank.models import Help
from mulin.apps.voice.dispatch_links import build_link_viewer
from mulin.apps.voice.models import Dispatch, Matter, Petition, Voice
from mulin.apps.voice.queries.petitions import list_sealed_letter_texts
from mulin.apps.voice.rules.attachment_roles import RESIDENT_PHOTO_ROLES
from mulin.core import gate
from mulin.core.access import actions as access
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications.bare_names import encode_name_only_recipient_number
from mulin.core.notifications.models import Notification
from mulin.core.people import personal_data
from mulin.core.people.models import Delegation, Person
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.records import fragment_cache
from mulin.core.records.writing import load_thread_entries
from tests.browsers import read_logins_once, signed_in
from tests.pages.samples_voice import NUMBERS
from tests.project.test_url_access_by_role import ALL, build_url
from tests.trust.crawler import SOAK, WALK, WRITTEN_BY_READING, Ground, compute_table_checksums, identify_page
from tests.trust.private_columns import MARKS, ONLY, OPEN, PHONES, PRIVATE

pytestmark = pytest.mark.django_db

THROUGH = {  # whoever may read the row in this field may read a row of the model
    "meetings.Invitation": "meeting",
    "rounds.Answer": "attempt",
    "rounds.Attempt": "row",
    "voice.Correction": "voice",
    "diary.DiaryAddition": "entry",
    "diary.DiaryThing": "entry",
    "voice.Evaluation": "voice",
    "voice.Posted": "voice",
    "voice.Transcript": "voice",
    "worklog.Note": "writeup",
}
# The visitors who open each page first, one of each kind. The sample rows concern this worker, unit and resident,
# so they are the likeliest to be shown a private word.
SCOUTS = {"colleague", "unit", "resident", "passer-by"}
MARKER = re.compile(rb"88123\d{6}")  # a number that `plant_markers` wrote


def _resolve_path(path: str) -> ResolverMatch:
    bare_path, _question_mark, _query = path.partition("?")
    return resolve(bare_path)


def _list_owners(text: Model) -> list[Model]:
    """Return the rows that refer to a sealed (erasable) text. Whoever may read one of them may read the text."""
    # A `SealKey` is only the text's key. A `Remark` shares its text with a voice, and the voice decides who reads it.
    labels_of_non_owners = {"records.SealKey", "deliberation.Remark"}
    owners: list[Model] = []
    for model in apps.get_models():
        if model._meta.label in labels_of_non_owners:
            continue
        for field in model._meta.concrete_fields:
            if field.related_model is type(text):
                owners += model._default_manager.filter(**{field.name: text})

    for petition in Petition.objects.all():  # only its entries point to its letters
        if text in list_sealed_letter_texts(load_thread_entries(petition.voice.thread)):
            owners.append(petition.voice)

    return owners


def _sees_her_care(person: Any, viewer: Viewer) -> bool:
    """Whether the viewer may see a pair, an emergency or a visit in which the person is cared for or helps."""
    her_pairs = Pair.objects.filter(Q(person=person) | Q(helper__person=person))
    her_emergencies = Emergency.objects.filter(person=person)
    her_visits = Visit.objects.filter(Q(pair__person=person) | Q(pair__helper__person=person))
    return (
        gate.filter_visible(her_pairs, viewer, "read").exists()
        or gate.filter_visible(her_emergencies, viewer, "read").exists()
        or gate.filter_visible(her_visits, viewer, "confirm").exists()
    )


def _deals_with_person(person: Any, viewer: Viewer) -> bool:
    """Whether the viewer knows the person from a row that she may read, or one of the two acts for the other."""
    # A report names its speaker, a favour both its sides, a sign-up its participant, and a loan its borrower.
    voices = gate.filter_visible(Voice.objects.filter(speaker=person), viewer, "read")
    helps = gate.filter_visible(Help.objects.filter(Q(helper=person) | Q(served=person)), viewer, "read")
    sign_ups = gate.filter_visible(SignUp.objects.filter(person=person), viewer, "read")
    loans = gate.filter_visible(Loan.objects.filter(person=person), viewer, "read")

    # In a delegation, the `delegate` acts for the `principal`. The viewer may be either of them.
    own_uuids = [viewer.person] if viewer.person else []
    own_record = Person.objects.filter(uuid__in=own_uuids)
    delegations = Delegation.objects.filter(
        Q(principal=person, delegate__in=own_record) | Q(delegate=person, principal__in=own_record)
    )
    return any(rows.exists() for rows in (voices, helps, sign_ups, loans, delegations))


def _may_read_indirectly(row: Any, viewer: Viewer) -> bool:  # noqa: PLR0911 - one for each model
    """What may be read of a row for another reason than its own policy."""
    match row._meta.label:
        case "people.Person":
            return _deals_with_person(row, viewer) or _sees_her_care(row, viewer)
        case "places.Place":  # a door is read with whoever lives or spoke there
            voices = gate.filter_visible(Voice.objects.filter(place=row), viewer, "read")
            return voices.exists() or any(may_read(person, viewer) for person in Person.objects.filter(place=row))
        case "care.VisitReport":  # the copy of her data has what a helper said of her
            return viewer.person == str(row.visit.pair.person.uuid)
        case "voice.CallRequest":
            voices = Voice.objects.filter(links__matter=row.matter)
            return str(row.unit.uuid) in viewer.groups or gate.filter_visible(voices, viewer, "read").exists()
        case "worklog.Writeup":
            # The only write-up in the samples is of a Party branch's meeting, which needs the permission to call one.
            return viewer.can("meeting.call", row.thread.place_path)
        case "surveys.SurveyWords":
            return viewer.can("voice.read", row.answer.place_path)
        case "meetings.Attendance":
            # Somebody who attends as the holder of an office, such as the secretary, is named in public.
            return row.office is not None
        case "meetings.Listed":
            # A line of a meeting's roll may be only a name, with no resident's record. A worker who has to pass on a
            # message to that person must read the name.
            messages = Notification.objects.filter(number=encode_name_only_recipient_number(row.uuid))
            return gate.filter_visible(messages, viewer, "read").exists()

    return False


def may_read(row: Any, viewer: Viewer) -> bool:
    """Whether a private word of that row may stand on a page for the viewer."""
    label = row._meta.label
    model = type(row)
    if label == "records.Sealed":
        # The text for the unit is also read by whoever works on the matter of its report.
        dispatched = Matter.objects.filter(links__voice__dispatch_text=row, links__undone_at=None)
        works_on_matter = any(gate.has_permission(viewer, "work", matter) for matter in dispatched)
        return works_on_matter or any(may_read(owner, viewer) for owner in _list_owners(row))

    # What somebody sent with her words is seen with them.
    if label == "records.Attachment" and row.role in RESIDENT_PHOTO_ROLES:
        return may_read(row.thread.voice, viewer)

    if label in THROUGH:
        return may_read(getattr(row, THROUGH[label]), viewer)

    person = getattr(row, "person", None)
    # Everybody may read her own login, whose private columns are her username and her stock phrases. A resident may
    # also read every row about her, because she can ask for a copy of all her data.
    is_own_login = label == "access.Login" and viewer.ref == f"login:{row.uuid}"
    is_about_viewer = bool(person) and str(person.uuid) == viewer.person
    if is_own_login or is_about_viewer:
        return True

    if model in gate.get_registered_policies():
        visible_rows = gate.filter_visible(model._default_manager.filter(pk=row.pk), viewer, "read")
        if visible_rows.exists():
            return True

    return _may_read_indirectly(row, viewer)


def may_read_location(voice: Voice, viewer: Viewer) -> bool:
    """Whether the viewer works on the matter, and the reporter was told that the unit reads its location."""
    matter = Matter.objects.filter(links__voice=voice, links__undone_at=None).first()
    return voice.for_unit and matter is not None and gate.has_permission(viewer, "work", matter)


def may_read_column(row: Any, column: str, viewer: Viewer) -> bool:
    if may_read(row, viewer):
        return True

    is_location_of_voice = column == "where"
    return is_location_of_voice and may_read_location(row, viewer)


def _add_marker(text: str, marker: str) -> str:
    """Return the marker in place of the text. In the JSON of a form's fields it goes at the end of the last value."""
    json_end = '"}'
    if text.endswith(json_end):
        return text.removesuffix(json_end) + marker + json_end
    return marker


def plant_markers() -> dict[bytes, tuple[Model, str]]:
    """Write a marker of its own into each private column of each row; return the row and column of each marker."""
    planted: dict[bytes, tuple[Model, str]] = {}
    for label, columns in PRIVATE.items():
        model = apps.get_model(label)
        private_rows = model._default_manager.filter(ONLY.get(label, Q()))  # of some tables, only certain rows
        for row in private_rows:
            for column in columns:
                marker = f"88123{len(planted):06}"
                marked_text = _add_marker(getattr(row, column), marker)
                model._default_manager.filter(pk=row.pk).update(**{column: marked_text})
                planted[marker.encode()] = (row, column)

    return planted


def _sign_in_by_card(name: str) -> Client:
    client = Client()
    issued = access.issue_neighbour_card(Person.objects.get(name=name), by=SYSTEM, now=timezone.now())
    response = client.post("/card/", {"number": issued.card.number, "pin": issued.pin})

    assert response.status_code == 302
    return client


def _sign_in_by_slip(number: str) -> Client:
    client = Client()
    session = client.session
    session[RECEIPTS_SESSION_KEY] = [number]
    session.save()
    return client


def sign_in_visitors() -> dict[str, Client]:
    """One of each kind, two residents and two units among them; who may see most stands first."""
    street, gh, yx = (Place.objects.get(path=path) for path in ("BG/", "BG/GH/", "BG/YX/"))
    return {
        "office": signed_in("office-1", "office", street),
        "colleague": signed_in("gh-colleague", "worker", gh),
        "worker": signed_in("gh-worker", "worker", gh),
        "callback": signed_in("callback", "callback", street),
        "steward": signed_in("page.steward", "steward", street),
        "worker elsewhere": signed_in("yx-worker", "worker", yx),
        "unit": signed_in("unit-gh-property", None, gh),
        "other unit": signed_in("unit-water", None, street),
        "resident": _sign_in_by_card("王桂芳"),
        "neighbour": _sign_in_by_card("李志强"),
        "slip": _sign_in_by_slip(NUMBERS["waiting"]),
        "passer-by": Client(),
    }


def list_all_paths(ground: Ground) -> Iterator[str]:
    """Every page of the walk, and each further address once."""
    reached_routes = set()
    for page in ground.pages:
        reached_routes.add(_resolve_path(page.path).route)
        yield page.path

    sample_world = SimpleNamespace(
        wang=Person.objects.get(name="王桂芳"), property=Group.objects.get(key="GH:property")
    )
    for route, pattern in ALL:
        if route not in reached_routes:
            yield build_url(route, pattern, sample_world, NUMBERS["running"])  # type: ignore[arg-type]


def list_admitted(path: str, viewers: dict[str, Viewer], *, method: str) -> list[str]:
    """Those who get as far as the view; that the others learn nothing is `tests/project/test_url_access_by_role.py`."""
    rule = vars(_resolve_path(path).func)["admission"]
    return [visitor for visitor, viewer in viewers.items() if method in rule.methods and rule.admits(viewer)]


def _read_markers(client: Client, path: str, fields: dict[str, object] | None) -> set[bytes] | None:
    """The markers that stand on a page; None where she gets no page and no marker."""
    response = client.post(path, fields) if fields else client.get(path)
    assert response.status_code < 500, path
    assert response.status_code != 403, f"{path}: it would tell that there is something"

    body = b"".join(response) if response.streaming else response.content  # type: ignore[arg-type]
    markers = set(MARKER.findall(body))
    if not markers and response.status_code != 200:
        return None
    return markers


def read_markers_by_visitor(
    path: str, clients: dict[str, Client], sent: dict[str, object] | None
) -> dict[str, set[bytes] | None]:
    """Return the markers that each visitor sees at this path, or None for one who gets no page.

    An empty set means that she got the page and it had no marker. To save time, the `SCOUTS` ask first, except in
    soak. If their pages had no marker and everybody would get the same page, the other visitors are left out.
    """
    markers: dict[str, set[bytes] | None] = {}
    if not SOAK:
        markers = {visitor: _read_markers(clients[visitor], path, sent) for visitor in clients if visitor in SCOUTS}
        if _is_harmless_page(path, scout_markers=markers):
            return markers

    for visitor, client in clients.items():
        if visitor not in markers:
            markers[visitor] = _read_markers(client, path, sent)
    return markers


def _is_harmless_page(path: str, scout_markers: dict[str, set[bytes] | None]) -> bool:
    """Whether a scout got the page, no scout saw a marker, and the other visitors would get the same page."""
    match = _resolve_path(path)
    is_public = vars(match.func)["admission"].everybody
    if not is_public and not match.kwargs:
        return False  # such a page, like Today, is another page for each visitor

    markers_on_pages = [markers for markers in scout_markers.values() if markers is not None]
    some_scout_got_the_page = bool(markers_on_pages)
    some_scout_saw_a_marker = any(markers_on_pages)
    return some_scout_got_the_page and not some_scout_saw_a_marker


def build_suggestion_requests() -> dict[str, dict[str, object]]:
    """Return the read-only POSTs that suggest matters to somebody who fills in a form."""
    matter = Matter.objects.get(thread__number=NUMBERS["running"])
    home = Place.objects.get(path=get_community_path(matter.place_path))
    fields = {"words": f"{matter.title} {matter.description}", "community": home.pk}
    return {"/say/alike/": {"place": matter.place_path}, "/desk/alike/": {**fields, "community": home.path}}


@pytest.fixture
def _less_repeated(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Save time: logins and their roles are read once, as reading changes no table, and the 404 page is empty.

    Parts of pages are cached as in production, so what was built for one visitor may reach the next.
    """
    read_logins_once(monkeypatch)
    monkeypatch.setattr("mulin.project.urls.handler404", lambda _request, exception: HttpResponseNotFound())
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    yield
    cache.clear()


def collect_sightings(
    paths: list[str], posts: dict[str, dict[str, object]], clients: dict[str, Client], viewers: dict[str, Viewer]
) -> dict[tuple[bytes, str], str]:
    """GET the paths and send the `posts`. Return, by marker and visitor, the first path at which she saw it."""
    sightings: dict[tuple[bytes, str], str] = {}
    for path in (*paths, *posts):
        method = "POST" if path in posts else "GET"
        admitted_clients = {visitor: clients[visitor] for visitor in list_admitted(path, viewers, method=method)}
        markers_by_visitor = read_markers_by_visitor(path, admitted_clients, sent=posts.get(path))
        for visitor, markers in markers_by_visitor.items():
            if markers is None:
                continue
            for marker in markers:
                sightings.setdefault((marker, visitor), path)

    return sightings


@WALK
@pytest.mark.usefixtures("_unset_paper", "_less_repeated")
def test_no_page_shows_a_private_word_to_whom_the_gate_hides_its_row(ground: Ground) -> None:
    # `identify_page` is None for a path that no URL pattern matches.
    paths = [path for path in dict.fromkeys(list_all_paths(ground)) if identify_page(path)]
    all_clients = sign_in_visitors()
    suggestion_requests = build_suggestion_requests()
    planted = plant_markers()
    cache.clear()
    before = compute_table_checksums()

    # Everybody reads every page, and that changes nothing.
    viewers = {visitor: client.get("/").wsgi_request.viewer for visitor, client in all_clients.items()}
    link_paths = [path for path in paths if _resolve_path(path).view_name in {"voice:job", "voice:job_photo"}]
    other_paths = [path for path in paths if path not in link_paths]
    sightings = collect_sightings(other_paths, posts=suggestion_requests, clients=all_clients, viewers=viewers)

    # Whoever holds a unit's link reads as that unit, signed in or not.
    link_holder = {"link": build_link_viewer(Dispatch.objects.get(matter__thread__number=NUMBERS["running"]))}
    sightings |= collect_sightings(link_paths, posts={}, clients={"link": Client()}, viewers=link_holder)
    viewers |= link_holder

    changed_tables = {table for table, value in compute_table_checksums().items() if value != before[table]}
    assert changed_tables <= WRITTEN_BY_READING

    # Each visitor may read what she saw.
    readers_by_column: dict[str, set[str]] = {}
    leaks: dict[str, str] = {}
    for (marker, visitor), path in sightings.items():
        if marker not in planted:  # some other number that looks like a marker
            continue
        row, column = planted[marker]
        column_label = f"{row._meta.label}.{column}"
        readers_by_column.setdefault(column_label, set()).add(visitor)
        if not may_read_column(row, column, viewers[visitor]):
            leaks.setdefault(f"{column_label} to {visitor}", path)

    assert not leaks, "\n".join(f"{column_label}: {path}" for column_label, path in leaks.items())

    # The scan did reach private words, and those who should read them did.
    assert len(paths) > 400
    assert len(readers_by_column) > 15, "a scan that sees nothing proves nothing"
    assert {"worker", "office", "resident", "unit"} <= readers_by_column["voice.CallRequest.text"]
    assert "worker" in readers_by_column["places.Place.name"]
    # A passer-by sees no private column at all, except sealed texts and captions ("records.") that belong to a public
    # row. For those, `may_read` has decided above.
    for column_label, readers in readers_by_column.items():
        if not column_label.startswith("records."):
            assert "passer-by" not in readers, column_label


def test_every_column_with_words_about_people_is_planted_or_has_a_reason() -> None:
    """A new table joins by being part of somebody's copy (`personal_data.register`)."""
    text_columns = set()
    for store in personal_data.list_personal_data_stores():
        for label in set(store.covers) - PHONES:  # those tables hold only the secrets of a second factor
            for column in apps.get_model(label)._meta.concrete_fields:
                is_free_text = isinstance(column, CharField | TextField) and not column.choices
                holds_a_code_or_reference = MARKS.fullmatch(column.name)
                if is_free_text and not holds_a_code_or_reference:
                    text_columns.add(f"{label}.{column.name}")
    planted = {f"{label}.{column}" for label, columns in PRIVATE.items() for column in columns}

    assert text_columns - planted == set(OPEN)  # `OPEN` gives the reason for each
