"""What take-downs must know of the named contacts."""

from __future__ import annotations

from mulin.apps.care.actions.care_thread import KIND
from mulin.core.takedowns import registry

CONTACTS = registry.Directory("care.Contact", ("name", "phone", "hours"), thread_kind=KIND, pages=("care:near",))


def register_public_texts() -> None:
    registry.register("care", registry.PublicTexts(directories=(CONTACTS,)))
