"""The catalogue's public texts, registered so that they can be taken down."""

from __future__ import annotations

from mulin.apps.sharing.actions.stations import KIND
from mulin.core.takedowns import registry

CATALOGUE = registry.Directory(
    "sharing.Item",
    ("title", "author", "publisher", "about"),
    thread_kind=KIND,
    pages=("sharing:item", "sharing:edit"),
)


def register_public_texts() -> None:
    registry.register("sharing", registry.PublicTexts(directories=(CATALOGUE,)))
