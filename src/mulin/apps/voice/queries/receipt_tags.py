"""Tags: short proofs that a phone has held a report's receipt or its link. Neither reveals the receipt's secret."""

from __future__ import annotations

import hashlib

from django.conf import settings
from django.urls import reverse
from django.utils.crypto import constant_time_compare, salted_hmac

from mulin.apps.voice.models import Voice

TAG_LENGTH = 20  # hexadecimal digits


def compute_receipt_tag(slip_mac: str) -> str:
    """Return the tag of one issue of a receipt; empty if the report has no valid receipt."""
    return hashlib.sha256(slip_mac.encode()).hexdigest()[:TAG_LENGTH] if slip_mac else ""


def _compute_link_tag(voice: Voice, secret: str | None = None) -> str:
    # Bound to the recipient too: a link that went to a wrong telephone or person ends with the correction.
    recipient = f"{voice.thread.number}\n{voice.slip_mac}\n{voice.speaker_phone}\n{voice.speaker_id}"
    return salted_hmac("mulin.voice.link", recipient, secret, algorithm="sha256").hexdigest()[:TAG_LENGTH]


def build_speaker_link(voice: Voice) -> str:
    """Return the path that puts a report on the list of whichever phone opens it."""
    return reverse("voice:slip_link", args=[voice.thread.number]) + f"?t={_compute_link_tag(voice)}"


def is_link_tag_valid(voice: Voice, tag: str) -> bool:
    """Return whether a tag is that of a report's link, under the server's current key or a former one."""
    if not (voice.slip_mac or voice.speaker_id or voice.speaker_phone):
        return False  # erased: nothing is left that the link was bound to
    secrets = (settings.SECRET_KEY, *map(str, settings.SECRET_KEY_FALLBACKS))
    return any(constant_time_compare(tag, _compute_link_tag(voice, secret)) for secret in secrets)


def is_tag_valid(voice: Voice, tag: str) -> bool:
    """Return whether a tag from a phone's signed cookie still stands for a report's receipt or link."""
    if not tag:
        return False
    return tag == compute_receipt_tag(voice.slip_mac) or is_link_tag_valid(voice, tag)
