"""The search can fail: with one mechanism broken, it names the rule and the shortest history that breaks it."""

from __future__ import annotations

from typing import Any

import pytest

from mulin.apps.voice.rules import unit_news
from mulin.apps.voice.rules.state import MatterState
from tests.apps.voice.histories.event import Event
from tests.apps.voice.histories.scene import Scene
from tests.apps.voice.histories.search import search_histories
from tests.apps.voice.histories.speaker_events import adds_words, withdraws
from tests.apps.voice.histories.staff_events import corrects_place, urges
from tests.apps.voice.histories.starts import for_committee, for_firm
from tests.apps.voice.histories.time_events import time_passes
from tests.apps.voice.histories.unit_events import commits, opens

pytestmark = pytest.mark.full

VOICE = "mulin.apps.voice"
ACCEPTED = "her report is accepted for 桂花新村物业"


def do_nothing(*_args: Any, **_kwargs: Any) -> tuple[()]:
    return ()


def search(scene: Scene, *events: Event, start: Event = for_firm, depth: int = 1) -> dict[str, list[str]]:
    return search_histories(scene, (start,), events, depth=depth).histories


def test_a_matter_without_stored_steps_is_nobodys(scene: Scene, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(f"{VOICE}.actions.consequences.save_next_steps", do_nothing)

    found = search(scene, start=for_committee)

    violation = "rule 1: it is 桂花新村居委会's own, and on the list of none of its staff"
    assert found[violation] == ["her report is accepted for 桂花新村居委会"]


def test_a_reconciler_that_overlooks_the_place_leaves_the_unit_at_the_old_one(
    scene: Scene, monkeypatch: pytest.MonkeyPatch
) -> None:
    def list_other_news(known: unit_news.UnitFacts, present: unit_news.UnitFacts) -> set[unit_news.News]:
        return unit_news.list_news(known, present) - {unit_news.News.PLACE}

    monkeypatch.setattr(f"{VOICE}.actions.dispatch_news.list_news", list_other_news)

    found = search(scene, commits, corrects_place, depth=2)

    assert found == {"rule 2: 桂花新村物业 is not told: place": [ACCEPTED, "the place is corrected"]}


def test_a_speaker_must_hear_of_a_missed_deadline(scene: Scene, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(f"{VOICE}.actions.resident_dates._tell_overdue", do_nothing)

    assert search(scene, time_passes) == {"rule 3: she is not told that it is overdue": [ACCEPTED, "time passes"]}


def test_uncleaned_words_give_her_away(scene: Scene, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        f"{VOICE}.queries.speaker_input.clean_texts_for_unit", lambda texts: [spoken.text for spoken in texts]
    )

    violation = "rule 4: the page of 桂花新村物业 holds 吴桂珍, 幢402, 13800000101"
    assert search(scene, adds_words) == {violation: [ACCEPTED, "she adds words"]}


def test_a_report_to_the_office_needs_a_task_there(scene: Scene, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(f"{VOICE}.rules.next_steps._iter_oversight", do_nothing)

    violation = "rule 5: it is said to be reported to 街道办事处, where nobody has a task"
    assert search(scene, time_passes, depth=2) == {violation: [ACCEPTED, "time passes", "time passes"]}


def test_a_withdrawn_matter_that_is_not_held_back_is_still_work(scene: Scene, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(MatterState, "is_held_back", False)

    found = search(scene, withdraws, start=for_committee)

    violation = "rule 6: somebody is asked to work on a matter that she has withdrawn"
    assert found[violation] == ["her report is accepted for 桂花新村居委会", "she withdraws"]


def test_a_state_that_was_met_before_is_not_continued(scene: Scene) -> None:
    findings = search_histories(scene, (for_firm,), (opens,), depth=5)

    assert findings.tried == {(for_firm,), (for_firm, opens), (for_firm, opens, opens)}


def test_who_wrote_last_tells_two_states_apart(scene: Scene) -> None:
    findings = search_histories(scene, (for_firm,), (urges,), depth=5)

    assert findings.tried == {(for_firm,), (for_firm, urges), (for_firm, urges, urges)}
