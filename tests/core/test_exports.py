"""Every export declares whom it names, and each of them can read in the access log who exported it."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import connection
from django.http import HttpResponse
from django.test import Client, RequestFactory
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

import mulin
from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.core.access import actions as access
from mulin.core.access.actor_names import get_access_log_field_labels
from mulin.core.access.export_log import ExportLogMiddleware
from mulin.core.access.models import Login, Look
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.records import checks
from tests.browsers import signed_in
from tests.source_code import list_nodes
from tests.world import NOON, World, build_world

SOURCE = Path(mulin.__file__).parent


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture(scope="module")
def sources() -> dict[str, str]:
    return {path.relative_to(SOURCE).as_posix(): path.read_text(encoding="utf-8") for path in SOURCE.rglob("*.py")}


def find_calls(name: str, text: str) -> list[ast.Call]:
    if f"{name}(" not in text:
        return []
    return [node for node in list_nodes(text) if isinstance(node, ast.Call) and getattr(node.func, "id", "") == name]


def get_field_argument(call: ast.Call) -> ast.expr:
    """Return the second argument of `Disclosure(people, field, purpose)`, given by name or by position."""
    for keyword in call.keywords:
        if keyword.arg == "field":
            return keyword.value
    return call.args[1]


def list_logged_accesses() -> list[tuple[object, str, str]]:
    return list(Look.objects.order_by("pk").values_list("subject", "field", "purpose"))


def test_downloads_are_made_only_by_the_function_that_takes_a_declaration(sources: dict[str, str]) -> None:
    download_modules = {
        name for name, text in sources.items() if "Content-Disposition" in text or "as_attachment" in text
    }
    upload_module = "core/notifications/gateways/speech.py"  # the header names the parts of a request there
    assert download_modules == {"core/exports/disclosure.py", "core/access/export_log.py", upload_module}


def test_pages_to_print_are_rendered_only_with_a_declaration(sources: dict[str, str]) -> None:
    printouts = []
    for path in SOURCE.rglob("*.html"):
        if 'extends "plain.html"' in path.read_text(encoding="utf-8"):
            _app_folder, _templates, template_name = path.as_posix().rpartition("/templates/")
            printouts.append(template_name)

    assert "voice/slips.html" in printouts

    declaring_calls = " ".join(
        ast.unparse(call) for text in sources.values() for call in find_calls("render_printout", text)
    )
    all_source = " ".join(sources.values())

    # Every mention of a template is in such a call. `ast.unparse` writes strings in single quotes.
    for name in printouts:
        assert all_source.count(f'"{name}"') == declaring_calls.count(f"'{name}'"), name


def test_every_declared_field_has_a_name_that_residents_understand(sources: dict[str, str]) -> None:
    disclosures = [call for text in sources.values() for call in find_calls("Disclosure", text)]
    field_arguments = [get_field_argument(call) for call in disclosures]
    used_fields = {node.value for node in field_arguments if isinstance(node, ast.Constant)}

    assert "resident" in used_fields
    unlabelled_fields = used_fields - set(get_access_log_field_labels())
    assert unlabelled_fields == {""}  # the field of NOBODY, which is never logged


@pytest.mark.parametrize(
    "headers",
    [
        {"Content-Disposition": 'attachment; filename="people.txt"'},
        {"Content-Type": "application/pdf"},
        {"Content-Type": "text/csv; charset=utf-8"},
        {"Content-Type": "application/vnd.openxmlformats-officedocument.wordprocessingml.document"},
    ],
)
def test_a_download_that_declares_nothing_is_not_delivered(headers: dict[str, str], rf: RequestFactory) -> None:
    middleware = ExportLogMiddleware(lambda _request: HttpResponse("王桂芳", headers=headers))
    with pytest.raises(ImproperlyConfigured, match="must declare whom it names"):
        middleware(rf.get("/"))


def test_a_resident_reads_who_exported_the_list_with_her_name(world: World) -> None:
    # The list on screen, a HEAD request and another community's export do not name her.
    worker = signed_in("gh-worker", "worker", world.gh)
    worker.get("/desk/people/")
    worker.head("/desk/people/?save=csv")
    signed_in("yx-worker", "worker", world.yx).get("/desk/people/?save=csv")
    assert list_logged_accesses() == []

    export = worker.get("/desk/people/?q=王桂芳&save=csv")

    assert "李志强" not in export.text
    assert list_logged_accesses() == [(world.wang.uuid, "resident", "导出居民名单")]
    assert Look.objects.get().viewer == world.worker.ref

    resident_client = Client()
    card = access.issue_neighbour_card(world.wang, by=SYSTEM, now=timezone.now())
    resident_client.post("/card/", {"number": card.card.number, "pin": card.pin})
    assert "查看了姓名、门牌和出生年份，用途：导出居民名单" in resident_client.get("/in/looks/").text


def test_logging_an_export_takes_the_same_queries_for_any_number_of_rows(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    worker.get("/desk/people/")
    with CaptureQueriesContext(connection) as short_export:
        worker.get("/desk/people/?save=xlsx")

    query_count = len(short_export)
    Person.objects.bulk_create(
        Person(
            name=f"邻居{index}", name_key=f"邻居{index}", place=world.door, place_path=world.door.path, added_at=NOON
        )
        for index in range(450)
    )
    with CaptureQueriesContext(connection) as long_export:
        worker.get("/desk/people/?save=xlsx")
    assert len(long_export) == query_count
    assert Look.objects.count() == 2 + 452  # the residents in the first export, and in the second
    assert Look.objects.filter(subject=world.li.uuid).count() == 2


@pytest.mark.usefixtures("_unset_paper")
def test_exports_of_voices_name_their_speakers_once(world: World) -> None:
    by_and_now = {"by": world.worker, "now": timezone.now()}

    def record_voice(person: Person, words: str) -> str:
        speaker = intake.Speaker(person=person)
        slip = intake.record_voice(words=words, channel="counter", place=world.door, speaker=speaker, **by_and_now)
        return slip.voice.thread.number

    first_number = record_voice(world.wang, "灯不亮")
    second_number = record_voice(world.wang, "门坏了")
    judged_number = record_voice(world.li, "水管漏")

    wording = {"title": "维修", "description": "维修", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=judged_number, ask=world.property, **wording, **by_and_now)
    unit_actions.explain_why_matter_unsolvable(
        number=judged_number, text="等拆迁", ground="征收公告", by=world.unit, now=timezone.now()
    )

    wang_uuid = world.wang.uuid
    li_uuid = world.li.uuid
    worker = signed_in("gh-worker", "worker", world.gh)
    slips = {"number": [first_number, second_number], "key": "run"}
    # The path, the form to post (None for a GET), and the accesses that it logs as (person, field, purpose).
    cases = [
        ("/desk/voices/?save=csv", None, [(wang_uuid, "words", "导出等处理的民声")]),
        (f"/desk/voices/?n={first_number}&save=xlsx", None, [(wang_uuid, "words", "导出等处理的民声")]),
        (f"/desk/voices/?n={first_number}&do=print", None, [(wang_uuid, "words", "打印等处理的民声")]),
        ("/desk/calls/?save=csv", None, [(li_uuid, "address", "导出回访名单")]),
        ("/desk/slips/", slips, [(wang_uuid, "address", "打印民声回执")]),
        ("/desk/slips/", {**slips, "as": "pdf"}, [(wang_uuid, "address", "打印民声回执")]),
        ("/desk/matters/?save=csv", None, []),
        ("/desk/matters.json", None, []),
    ]
    for path, form_data, expected in cases:
        count_before = len(list_logged_accesses())
        response = worker.post(path, form_data) if form_data else worker.get(path)
        assert response.status_code == 200, path
        assert list_logged_accesses()[count_before:] == expected, path

    assert list(checks.run_integrity_checks()) == []


def test_staff_read_who_exported_the_list_of_logins(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    Login.objects.filter(username="gh-worker").update(place=world.gh)

    steward = signed_in("office-1", "steward", world.street)
    export = steward.get("/desk/logins/?save=csv")

    assert "gh-worker" in export.text
    assert "查看了登录名和角色，用途：导出登录名单" in worker.get("/in/looks/").text


def test_saving_the_waiting_voices_takes_the_same_queries_for_any_number_of_rows(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    query_counts = []
    for words in ("灯不亮", "门坏了", "水管漏"):
        intake.record_voice(by=world.worker, now=timezone.now(), words=words, channel="counter", place=world.door)
        with CaptureQueriesContext(connection) as queries:
            export = worker.get("/desk/voices/?save=csv")
        assert words in export.text
        query_counts.append(len(queries))

    assert query_counts[1] == query_counts[2]  # the first request also fills caches
