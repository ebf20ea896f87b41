"""Letting time pass with a gateway that writes files, and reading what left."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from django.utils import timezone

from mulin.core.jobs.running import run_next_job
from mulin.core.notifications import delivery

TakeMessages = Callable[[], list[tuple[str, str]]]


@pytest.fixture
def take_messages(settings: Any, tmp_path: Path) -> TakeMessages:
    """A function that sends what is due, and returns the address and the text of what left since its last call."""
    settings.HOME = tmp_path
    settings.MULIN_SMS = "file"
    settings.MULIN_EMAIL = "file"

    def take() -> list[tuple[str, str]]:
        delivery.schedule_delivery_if_due(timezone.now())
        while run_next_job(timezone.now):
            pass

        messages = []
        for path in tmp_path.glob("outbox/*/*.json"):
            message = json.loads(path.read_text(encoding="utf-8"))
            messages.append((message["to"], message["text"]))
            path.unlink()
        return sorted(messages)

    return take
