"""Erasable personal texts stored outside the hash chain: an entry holds only a MAC, under a key per text."""

from __future__ import annotations

import hashlib
import hmac
import secrets
from collections.abc import Callable, Iterable
from datetime import datetime
from typing import Any

from mulin.core.gate import Viewer
from mulin.core.records.models import Sealed, SealKey, Thread
from mulin.core.records.writing import write_to_register
from mulin.core.registry import Registry

_listeners: Registry[object, Callable[[Sealed], None]] = Registry()


def register_erasure_listener(heard: Callable[[Sealed], None]) -> None:
    """Register a function to call, in the same transaction, with each sealed text that is erased."""
    _listeners.add(heard, heard)


def compute_text_mac(key: bytes, text: str) -> str:
    """Return the HMAC-SHA-256 of a text, in hexadecimal."""
    return hmac.new(key, text.encode("utf-8"), hashlib.sha256).hexdigest()


def store_sealed_text(text: str) -> tuple[Sealed, dict[str, Any]]:
    """Store a personal text with a new key; return its row and the uuid and MAC to put in an entry."""
    row = Sealed.objects.create(text=text)
    key = secrets.token_bytes(32)
    SealKey.objects.create(sealed=row, secret=key)
    return row, {"sealed": str(row.uuid), "mac": compute_text_mac(key, text)}


def erase_sealed_text(row: Sealed, *, now: datetime) -> None:
    """Erase a sealed text and its key; the caller writes the redaction entry in the same transaction."""
    SealKey.objects.filter(sealed=row).delete()
    row.text = ""
    row.shredded_at = now
    row.save(update_fields=["text", "shredded_at"])

    for listener in _listeners.values():
        listener(row)


def redact_sealed_texts(found: Iterable[tuple[Thread, Sealed]], *, by: Viewer, now: datetime) -> int:
    """Erase sealed texts, writing one redaction entry per thread, and return how many were erased."""
    texts_by_thread: dict[int, tuple[Thread, list[Sealed]]] = {}
    for thread, sealed in found:
        if sealed.shredded_at is None:
            _thread, texts = texts_by_thread.setdefault(thread.pk, (thread, []))
            texts.append(sealed)

    with write_to_register(by=by, now=now) as writer:
        for _thread_id, (thread, texts) in sorted(texts_by_thread.items()):
            writer.add_entry(thread, "redacted", {"sealed": [str(sealed.uuid) for sealed in texts]})
            for sealed in texts:
                erase_sealed_text(sealed, now=now)
    return sum(len(texts) for _thread, texts in texts_by_thread.values())
