"""The exceptions that core's own models make for take-downs.

A take-down replaces words in a public record, such as a resident's name, by a placeholder. By default it reaches every
free-text field of the public rows that belong to that record.
"""

from __future__ import annotations

from mulin.core.takedowns import registry


def register_public_texts() -> None:
    registry.register(
        "core",
        registry.PublicTexts(
            # Models and fields that a take-down never changes.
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
            # Texts that are themselves a meeting's decision. A take-down must leave at least half of such a text
            # readable, and all its dates, counts and verdicts.
            decisions=("meetings.AgendaItem.disposition", "meetings.Minutes.text"),
        ),
    )
