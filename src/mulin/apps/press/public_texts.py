"""What take-downs must know of articles and the newspaper."""

from __future__ import annotations

from mulin.apps.press.actions.redaction import rewrite_newspaper_issues
from mulin.core.takedowns import registry


def register_public_texts() -> None:
    registry.register(
        "press",
        registry.PublicTexts(untouched=("press.Review", "press.Photo.names"), rewrite_copies=rewrite_newspaper_issues),
    )
