"""Each promise is broken on purpose, and the simulation must notice. A check that cannot fail would pass every seed."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import timedelta
from random import Random
from typing import Any
from uuid import uuid4

import pytest
from django.core.cache import cache
from django.core.exceptions import ValidationError
from django.db.models import F
from django.http import Http404, HttpResponse

from mulin.apps.rounds.sealing import seal_value
from mulin.apps.timebank.queries.totals import HoursTotal, add_up_totals
from mulin.core.people.models import Person
from mulin.core.workbench.list_export import build_export_table
from tests.mission.installation import SECRETARY, WORKER
from tests.simulation import audits, life_events, quantities, recipes, sending
from tests.simulation.community import Community
from tests.simulation.faults import Fault, Promise
from tests.simulation.life import Simulation
from tests.simulation.reading import follow_link
from tests.simulation.shortening import describe_fault
from tests.simulation.tables import filter_rows


@pytest.fixture
def community(simulation: Simulation) -> Iterator[Community]:
    with simulation.begin(1) as community:
        community.dice = Random(1)
        yield community


def raise_error(error: Exception) -> Callable[..., None]:
    def fail(*_arguments: object, **_options: object) -> None:
        raise error

    return fail


def follow(community: Community, url: str, label: str) -> None:
    page = community.request(SECRETARY, url)
    follow_link(community, page, next(link for link in page.list_links(page.main) if link.label == label))


def test_a_page_that_fails_or_is_refused(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    for error in (Http404(), KeyError("planted")):
        monkeypatch.setattr("mulin.core.places.building_list.serve_list", raise_error(error))
        follow(community, "/desk/", "查看楼栋")

    assert community.faults == [
        Fault(Promise.OFFERED, "places:buildings from desk"),
        Fault(Promise.WORKS, "places:buildings"),
    ]


def press_main_button(community: Community, url: str, **typed: str) -> None:
    page = community.request(SECRETARY, url)
    form, button = next((form, button) for form, button in page.list_presses() if button.is_main)
    press = sending.Press(page, form, button, {name: [value] for name, value in typed.items()})
    sending.send_and_check(community, press, is_fresh=True)
    assert press.writes, press.answer.errors


def test_a_text_that_is_dropped(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("mulin.apps.voice.forms.fields.WordsField.clean", lambda _field, _text: "别的话")
    press_main_button(community, "/desk/say/", words="路灯qzabcdef")

    assert community.faults == [Fault(Promise.STORED, "voice:intake words")]


def test_a_secret_cell_counts_as_stored_only_with_its_text(
    community: Community, monkeypatch: pytest.MonkeyPatch
) -> None:
    press_main_button(community, "/desk/rounds/new/table/", title="补贴发放", purpose="发放补贴", target="free")
    table = filter_rows("rounds.Table").get(title="补贴发放")
    press_main_button(community, f"/desk/rounds/{table.uuid}/column/", label="账户", kind="text", secret="on")
    table.refresh_from_db()
    cell = f"cell_{table.columns[-1].key}"

    press_main_button(community, f"/desk/rounds/{table.uuid}/row/", **{cell: "账户qzabcdef"})
    assert community.faults == []

    monkeypatch.setattr("mulin.apps.rounds.secret_cells.seal_value", lambda _value: seal_value(["别的话"]))
    press_main_button(community, f"/desk/rounds/{table.uuid}/row/", **{cell: "账户qzghijkl"})
    assert [fault.promise for fault in community.faults] == [Promise.STORED]


def test_a_refused_form_that_loses_a_text(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("mulin.apps.voice.forms.fields.WordsField.clean", raise_error(ValidationError("不行")))
    monkeypatch.setattr("mulin.apps.voice.forms.fields.WordsField.bound_data", lambda *_arguments: "")
    page = community.request(SECRETARY, "/desk/say/")
    form, button = next((form, button) for form, button in page.list_presses() if button.is_main)

    sending.send_and_check(community, sending.Press(page, form, button, {"words": ["路灯qzabcdef"]}), is_fresh=True)

    assert community.faults == [Fault(Promise.KEPT, "voice:intake words")]


def test_a_page_with_a_placeholder_and_a_query_per_row(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    def serve_careless_list(*_arguments: object, **_options: object) -> HttpResponse:
        doors = [person.place.name for person in Person.objects.all()]
        return HttpResponse(f"<p>{len(doors)}</p><p>None</p>")

    monkeypatch.setattr("mulin.core.places.building_list.serve_list", serve_careless_list)
    community.request(SECRETARY, "/desk/buildings/")

    assert community.faults == [Fault(Promise.TRUE, "places:buildings"), Fault(Promise.FEW_QUERIES, "places:buildings")]


def test_a_form_that_stores_twice(community: Community, monkeypatch: pytest.MonkeyPatch, settings: Any) -> None:
    settings.MIDDLEWARE = [name for name in settings.MIDDLEWARE if "RepeatedForm" not in name]
    monkeypatch.setattr(sending, "TWICE_CHANCE", 1)
    monkeypatch.setattr("mulin.core.forms.fields.TokenField.clean", lambda _field, _token: uuid4().hex)
    press_main_button(community, "/desk/say/", words="路灯不亮")

    assert community.faults == [Fault(Promise.ONCE, "voice:intake")]


def test_a_dead_resident_who_takes_part(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    life_events.register_death(community)
    community.wait(1)
    Person.objects.filter(name="姜伯年").update(left_on=None)
    press_main_button(community, "/desk/mediation/new/", first="姜伯年", second="贺敏", text="漏水", mediator=SECRETARY)

    assert community.faults == [Fault(Promise.DEAD, "mediation:new")]


def test_a_name_that_outlasts_its_erasure(community: Community) -> None:
    filter_rows("access.Login", username=WORKER).update(muted_suggestions="姜伯年")
    life_events.erase_resident(community)

    assert Fault(Promise.ERASED, "access_login.muted_suggestions") in community.faults


def test_a_private_note_that_a_colleague_reads(community: Community) -> None:
    life_events.write_private_note(community)
    community.request(WORKER, "/desk/diary/")
    assert community.faults == []

    filter_rows("diary.DiaryEntry").update(is_shared=True)
    community.request(SECRETARY, "/desk/diary/shared/")
    assert community.faults == [Fault(Promise.PRIVATE, "a private note on diary:shared")]


def test_work_on_nobodys_list(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    life_events.report_danger(community)
    life_events.raise_alarm(community)
    assert community.faults == []

    monkeypatch.setattr("mulin.portal.tasks.list_task_items", lambda *_arguments, **_options: [])
    audits.audit_open_work(community)
    assert community.faults == [Fault(Promise.LISTED, "a report"), Fault(Promise.LISTED, "an alarm")]


def test_an_export_that_differs_from_its_list(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    def build_short_table(*arguments: Any) -> list[object]:
        return list(build_export_table(*arguments))[:-1]

    monkeypatch.setattr("mulin.core.workbench.list_export.build_export_table", build_short_table)
    follow(community, "/desk/buildings/", "CSV")

    assert community.faults == [Fault(Promise.SAME, "places:buildings csv")]


def test_a_quantity_that_differs_between_pages(community: Community, monkeypatch: pytest.MonkeyPatch) -> None:
    recipes.credit_hours(community)
    life_events.report_in_private(community)
    report = community.open(f"/desk/voice/{community.account.numbers[-1]}/", WORKER)
    report.follow("受理").press("受理", title="修楼道灯", category="other", ask="安和物业")

    readings = {quantity.name: list(values.values()) for quantity, values in quantities.read_quantities(community)}
    assert readings == {
        "reports of the first month": [1, 1, 1, 1, 1],
        "matters of the first month": [1, 1, 1, 1, 1],
        "residents": [40, 40, 40],
        "volunteer hours": [15, 15, 15, 15],
    }

    monkeypatch.setattr(
        "mulin.apps.timebank.queries.totals.add_up_totals",
        lambda totals: add_up_totals(totals | {(0, ""): HoursTotal(minutes=120)}),
    )
    cache.clear()
    quantities.audit_quantities(community)
    assert set(community.faults) == {Fault(Promise.SAME, "volunteer hours")}


def test_a_closed_month_that_changes_and_a_register_that_differs(community: Community) -> None:
    life_events.report_in_private(community)
    community.wait(20)
    month_before = audits.read_closed_month(community)

    filter_rows("voice.Voice").update(heard_at=F("heard_at") + timedelta(days=19))
    filter_rows("records.Sealed").update(text="改过的话")
    life_events.report_in_private(community)  # the report's figures are cached until the register's next entry
    audits.compare_closed_month(community, month_before, "planted")
    audits.audit_installation(community)

    assert {fault.promise for fault in community.faults} == {Promise.CLOSED, Promise.VERIFIED}


@pytest.mark.soak  # it lives a seed, whose way changes with every page
def test_a_seed_lives_the_same_life_again_and_a_fault_gets_a_short_way(
    simulation: Simulation, monkeypatch: pytest.MonkeyPatch
) -> None:
    def report_and_break_register(community: Community) -> None:
        life_events.report_in_private(community)
        filter_rows("records.Sealed").update(text="改过的话")

    events = (
        (life_events.register_birth, 0, 0, 1),
        (report_and_break_register, 0.1, 0.1, 1),
        (life_events.write_private_note, 0.5, 0.5, 1),
        (audits.audit_installation, 1, 1, 1),
    )
    monkeypatch.setattr("tests.simulation.life.EVENTS", events)
    life = simulation.live(1, 12)
    again = simulation.live(1, 12)

    assert [record.urls for record in again.records] == [record.urls for record in life.records]
    description = describe_fault(simulation, life, next(iter(life.faults)))
    assert description.splitlines()[1:] == [
        "  Seed 1 (make simulate SEED=1 STEPS=12). On a new installation:",
        "    report and break register",
        "    audit installation",
    ]
