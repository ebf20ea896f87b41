from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from mulin.core.records import tasks
from mulin.operations import nightly
from tests.apps.voice.histories.cast import build_cast
from tests.apps.voice.histories.scene import Carrier, Scene
from tests.apps.voice.histories.sight import CALL_MEETING
from tests.world import NOON


@pytest.fixture
def scene(db: None, time_machine: Any, settings: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[Scene]:
    """An installation with an SMS gateway and no matter yet. It makes no backups, and lists only matters' tasks."""
    time_machine.move_to(NOON, tick=False)
    settings.MULIN_ORIGIN = "https://baiguo.example"
    settings.MULIN_SMS = f"{Carrier.__module__}:Carrier"
    monkeypatch.setattr(nightly, "queue_due_nightly_jobs", lambda _now: None)

    scene = Scene(build_cast(), time_machine)
    monkeypatch.setattr(Carrier, "scene", scene, raising=False)
    task_types = {kind.name: kind for kind in tasks.list_task_types() if kind.name.startswith(("voice.", CALL_MEETING))}
    with tasks._KINDS.override(task_types, clear=True):
        yield scene
