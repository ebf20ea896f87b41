"""The short link with which a unit opens one matter without a login (派单链接).

Its token is derived from the dispatch with the server's secret key, so that it can be sent or copied again. As for a
sign-in link, only a MAC of it is stored.
"""

from __future__ import annotations

import string
from itertools import product

from django.conf import settings
from django.urls import reverse

from mulin.apps.voice.models import Dispatch
from mulin.core.access import tokens
from mulin.core.access.actor_names import LINK_HOLDER
from mulin.core.gate import Viewer
from mulin.core.records.restores import count_skipped_numbers
from mulin.core.web.public_links import to_public_url

# 47 bits. The token must fit a variable of an SMS template, so guessing is held back by a rate limit too.
TOKEN_LENGTH = 8
_FORMER_ALPHABET = string.ascii_letters + string.digits  # of links that may still be in use
_ALPHABET = "".join(character for character in _FORMER_ALPHABET if character not in "Il1O0")  # it may be typed
_MAC_PURPOSE = "dispatch-link"
_SKIPPED_NUMBERS_PER_SERIAL = 400  # a restore skips at least 25 serials, and their column ends at 32,767


def _derive_token(dispatch: Dispatch, secret: str | bytes | None = None, alphabet: str = _ALPHABET) -> str:
    derived = tokens.derive_secret_bytes("dispatch-token", f"{dispatch.uuid}/{dispatch.link_serial}", secret)
    remainder = int.from_bytes(derived, "big")

    token = ""
    for _position in range(TOKEN_LENGTH):
        remainder, index = divmod(remainder, len(alphabet))
        token += alphabet[index]
    return token


def compute_link_mac(dispatch: Dispatch) -> str:
    """Return the value for `link_mac` that makes the link of a dispatch's present `link_serial` work."""
    return tokens.compute_mac(_MAC_PURPOSE, _derive_token(dispatch))


def replace_dispatch_link(dispatch: Dispatch) -> None:
    """Give a dispatch of a locked matter a new link, which ends the old one."""
    # A link that was made in a restore's lost hours may have gone to somebody else.
    last_lost_serial = count_skipped_numbers() // _SKIPPED_NUMBERS_PER_SERIAL
    dispatch.link_serial = max(dispatch.link_serial, last_lost_serial) + 1
    dispatch.link_mac = compute_link_mac(dispatch)
    dispatch.link_revoked_at = None
    dispatch.save(update_fields=["link_serial", "link_mac", "link_revoked_at"])


def is_link_alive(dispatch: Dispatch) -> bool:
    """Return whether the unit still has the matter, and no worker has stopped its link."""
    return dispatch.ended_at is None and dispatch.link_revoked_at is None


def get_dispatch_token(dispatch: Dispatch) -> str:
    """Return the end of a dispatch's link; "" if the link is dead, or was made with a secret key that is gone."""
    if not is_link_alive(dispatch):
        return ""

    secrets = (settings.SECRET_KEY, *settings.SECRET_KEY_FALLBACKS)
    for secret, alphabet in product(secrets, (_ALPHABET, _FORMER_ALPHABET)):
        token = _derive_token(dispatch, secret, alphabet)
        if dispatch.link_mac in tokens.compute_macs_for_all_keys(_MAC_PURPOSE, token):
            return token
    return ""


def build_dispatch_url(dispatch: Dispatch) -> str:
    """Return a dispatch's link; "" if it is dead or the installation has no address that a unit can open."""
    token = get_dispatch_token(dispatch)
    if not token:
        return ""
    return to_public_url(settings.MULIN_ORIGIN + reverse("voice:job", args=[token]))


def find_dispatch_by_token(token: str) -> Dispatch | None:
    """Return the dispatch that a token was made for, even if its link is dead."""
    dispatches = Dispatch.objects.filter(link_mac__in=tokens.compute_macs_for_all_keys(_MAC_PURPOSE, token))
    return dispatches.select_related("unit", "matter__thread", "matter__holder", "matter__place").first()


def build_link_viewer(dispatch: Dispatch) -> Viewer:
    """Build the viewer as whom a link's holder acts. It stands for the whole unit, so use it on this matter only."""
    unit = str(dispatch.unit.uuid)
    return Viewer(ref=f"{LINK_HOLDER}{unit}", name=dispatch.unit.name, groups=frozenset({unit}))
