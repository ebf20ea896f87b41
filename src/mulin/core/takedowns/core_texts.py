"""The exceptions that core's own models make for take-downs."""

from __future__ import annotations

from mulin.core.takedowns import registry


def register_public_texts() -> None:
    registry.register(
        "core",
        registry.PublicTexts(
            untouched=(
                "records.Thread.holder",
                "records.Attachment.content_type",
                "records.Attachment.path",
                "records.EntryMask",
                "takedowns.Takedown",
                "takedowns.TextReview",
                "meetings.Listed",
                "meetings.Meeting.procedure",
            ),
            decisions=("meetings.AgendaItem.disposition", "meetings.Minutes.text"),
        ),
    )
