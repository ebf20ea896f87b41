"""Trying every short history, breadth first. A savepoint branches, and a state that was met before is not continued."""

from __future__ import annotations

import traceback
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import groupby

from django.db.models import Q

from mulin.apps.voice.models import Dispatch
from mulin.core.records.models import Entry
from tests.apps.voice.histories.event import Event, History, Kind
from tests.apps.voice.histories.rules import find_violations
from tests.apps.voice.histories.scene import Scene
from tests.apps.voice.histories.sight import Sight
from tests.apps.voice.histories.unit_events import takes_back


@dataclass
class Findings:
    """What a search met. Each violation has the shortest history that shows it, and an account of that state."""

    states: set[Hashable] = field(default_factory=set)
    tried: set[History] = field(default_factory=set)
    histories: dict[str, list[str]] = field(default_factory=dict)
    accounts: dict[str, str] = field(default_factory=dict)

    def note(self, violation: str, history: History, account: str) -> None:
        self.histories.setdefault(violation, [event.name for event in history])
        self.accounts.setdefault(violation, account)

    def describe(self) -> str:
        return "\n\n".join(
            f"{violation}\n  after: {'; '.join(history)}\n{self.accounts[violation]}"
            for violation, history in self.histories.items()
        )


def _describe_state(scene: Scene, sight: Sight) -> str:
    lines = [f"  text to {text.reader or text.to}: {text.words}" for text in scene.record.texts if text.has_arrived]
    lines += [f"  call to her: {words}" for words in sight.calls_to_her]
    lines += [f"  task of {row.owner}: {row.words}" for row in sight.rows]
    return "\n".join(lines)


def _abstract_state(scene: Scene, sight: Sight, history: History) -> Hashable:
    """Return all that decides how a history can go on. Tasks go to whoever wrote last, so she is part of it."""
    record = scene.record
    staff = [viewer.ref for viewer in scene.cast.staff.values()]
    last_author = Entry.objects.filter(actor__in=staff).order_by("seq").values_list("actor", flat=True).last()
    return (
        record.now.replace(minute=0),
        tuple(scene.matters),
        tuple(sight.rows),
        last_author,
        tuple(Dispatch.objects.order_by("pk").values_list("unit", "proof", "failure", Q(opened_at=None))),
        frozenset(record.known_jobs.items()),
        frozenset((key, news) for key, news in record.unheard_news.items() if news),
        frozenset(record.links),
        record.her_beliefs[-1],
        takes_back.is_possible(scene, sight) and record.last_event,
        record.last_unit,
        frozenset(event for event in history if event.kind is not Kind.STEP),
    )


def _play_and_check(scene: Scene, history: History, findings: Findings) -> bool:
    """Let a history's last event happen and check the rules; return whether the state is sound and new."""
    findings.tried.add(history)
    try:
        history[-1].play(scene)
        sight = Sight(scene)
        violations = find_violations(scene, sight) if scene.matters else []
    except Exception as error:  # noqa: BLE001  it is reported with its history, like a violation
        findings.note(f"{history[-1].name}: {error!r}", history, traceback.format_exc(limit=-3))
        return False

    for violation in violations:
        findings.note(violation, history, _describe_state(scene, sight))

    state = _abstract_state(scene, sight, history)
    is_new = state not in findings.states
    findings.states.add(state)
    return is_new and not violations


def _revisit(scene: Scene, histories: Sequence[History], played: int) -> Iterator[History]:
    """Bring the scene to the end of each history in turn; they are equally long, and share their first events."""
    if len(histories[0]) == played:
        yield histories[0]
        return

    for event, continuations in groupby(histories, key=lambda history: history[played]):
        with scene.branch():
            event.play(scene)
            yield from _revisit(scene, list(continuations), played + 1)


def _list_next_events(scene: Scene, history: History, events: Sequence[Event]) -> list[Event]:
    spent_kinds = {event.kind for event in history} - {Kind.STEP}
    sight = Sight(scene)
    return [event for event in events if event.kind not in spent_kinds and event.is_possible(scene, sight)]


def search_histories(scene: Scene, start: History, events: Sequence[Event], *, depth: int) -> Findings:
    """Check the states of `start`, and those that up to `depth` more events lead to."""
    findings = Findings()
    for length in range(1, len(start) + 1):
        _play_and_check(scene, start[:length], findings)

    frontier = [] if findings.histories else [start]
    for _level in range(depth):
        histories = frontier
        frontier = []
        for history in _revisit(scene, histories, len(start)) if histories else ():
            for event in _list_next_events(scene, history, events):
                with scene.branch():
                    if _play_and_check(scene, (*history, event), findings):
                        frontier.append((*history, event))
    return findings
