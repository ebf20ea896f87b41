"""The receipt (回执): a public number for reading, and a secret for evaluating, supplementing and withdrawing.

The secret is eight base-32 characters, stored only as an HMAC. It is derived from the form token and the
server's key, so submitting twice shows the same secret and a new form makes a new one.
"""

from __future__ import annotations

import hashlib
import hmac
import secrets
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime

from django.conf import settings

from mulin import canon
from mulin.apps.voice.actions import speakers
from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records.models import Thread
from mulin.core.records.writing import RegisterWriter, write_to_register

SECRET_LENGTH = 8


@dataclass(frozen=True)
class Receipt:
    """A voice with its plain receipt secret, which is shown or printed only once."""

    voice: Voice
    secret: str


def _compute_hmac(purpose: str, text: str, server_key: str = "") -> bytes:
    secret_key = server_key or settings.SECRET_KEY
    return hmac.new(secret_key.encode(), f"{purpose}\n{text}".encode(), hashlib.sha256).digest()


def derive_receipt_secret(number: str, key: str) -> str:
    """Return the receipt secret for a voice number and form token, or a random one without a token.

    Written in two groups of four (`8K3Q-7M2D`).
    """
    seed = _compute_hmac("slip-secret", f"{number}\n{key}").hex() if key else secrets.token_hex(32)
    return canon.compute_check_code(seed, SECRET_LENGTH, group=4)


def compute_secret_hmac(number: str, secret: str, key: str = "") -> str:
    """Return the stored HMAC of a receipt secret, under the server's current key or a given former one."""
    return _compute_hmac("slip-mac", f"{number}\n{canon.normalize_typed_code(secret)}", key).hex()


def is_receipt_secret_valid(voice: Voice, secret: str) -> bool:
    """Return whether a secret opens a voice, under the current or a former key; compares in constant time."""
    # Former keys are tried too, so that printed receipts survive a key rotation.
    number = voice.thread.number
    server_keys = (settings.SECRET_KEY, *map(str, settings.SECRET_KEY_FALLBACKS))
    macs = [compute_secret_hmac(number, secret, server_key) for server_key in server_keys]
    return bool(voice.slip_mac) and any(hmac.compare_digest(voice.slip_mac, mac) for mac in macs)


def issue_receipt(writer: RegisterWriter, voice: Voice, *, key: str, reason: str = "") -> Receipt:
    """Issue a receipt secret for a voice in the caller's transaction, invalidating any earlier one.

    `key` is the form token: the same token gives the same secret, and then no further entry is written.
    """
    secret = derive_receipt_secret(voice.thread.number, key)
    mac = compute_secret_hmac(voice.thread.number, secret)
    if mac != voice.slip_mac:
        had_receipt = bool(voice.slip_mac)
        writer.add_entry(voice.thread, "slip_issued", {"again": had_receipt, "reason": reason}, on_behalf_of="")

    voice.slip_mac = mac
    voice.slip_printed_at = writer.now
    voice.save(update_fields=["slip_mac", "slip_printed_at"])
    return Receipt(voice, secret)


def issue_receipts_for_printing(
    *, numbers: Iterable[str], by: Viewer, now: datetime, key: str, reason: str = ""
) -> list[Receipt]:
    """Issue the receipts of one print run, in the order of the given numbers.

    The same token gives the same secrets: a jammed printer loses nothing. Numbers the worker may not record for are
    left out.
    """
    with write_to_register(by=by, now=now) as writer:
        unique_numbers = list(dict.fromkeys(numbers))
        # Evaluated only to take the locks, in the order of the primary keys.
        list(Thread.objects.select_for_update().filter(number__in=unique_numbers).order_by("pk"))

        voices = Voice.objects.filter(thread__number__in=unique_numbers).select_related("thread", "place", "words")
        voices_by_number = {
            voice.thread.number: voice for voice in voices if gate.has_permission(by, "voice.record", voice)
        }

        receipts = [
            issue_receipt(writer, voices_by_number[number], key=key, reason=reason)
            for number in unique_numbers
            if number in voices_by_number
        ]
        # A worker hands the receipt over in person, which verifies the speaker.
        speakers.promote_followers_to_evaluators([receipt.voice for receipt in receipts], writer)
        return receipts
