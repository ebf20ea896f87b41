"""The WeChat official account that residents write to and sign in with, enabled by `MULIN_WECHAT_TOKEN`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol, runtime_checkable

from django.http import Http404

from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel

if TYPE_CHECKING:
    from mulin.core.notifications.wechat_messages import WeChatEnvelope


@runtime_checkable
class TwoWayAccount(Protocol):
    """A WeChat gateway that also receives messages."""

    envelope: WeChatEnvelope | None

    def authorize_url(self, redirect_url: str, state: str = "") -> str:
        """Return the OAuth URL that redirects the visitor to `redirect_url` with a `code` and the `state`."""

    def openid(self, code: str) -> str:
        """Exchange an OAuth code for the user's openid, or raise OSError."""

    def fetch_media(self, media_id: str) -> bytes:
        """Download a message's file, or raise OSError; `UndeliverableError` if retrying is useless."""


def find_official_account() -> TwoWayAccount | None:
    """Return the WeChat official account, or None if the settings do not enable receiving."""
    backend = backends.load_backend(Channel.WECHAT)
    if isinstance(backend, TwoWayAccount) and backend.envelope:
        return backend
    return None


def get_official_account_or_404() -> TwoWayAccount:
    """Return the WeChat official account; raise 404 if it is not enabled."""
    account = find_official_account()
    if account is None:
        raise Http404
    return account


def find_sign_in_account() -> TwoWayAccount | None:
    """Return the official account if residents can sign in with it.

    An account without a message template only receives, and is taken to be a subscription account (订阅号). WeChat
    offers no sign-in (OAuth) for those. Unlike `load_backend`, `find_channel_backend` returns None for such an account.
    """
    sending_backend = backends.find_channel_backend(Channel.WECHAT)
    return find_official_account() if sending_backend else None


def get_sign_in_account_or_404() -> TwoWayAccount:
    """Return the official account with which residents sign in; raise 404 if there is none."""
    account = find_sign_in_account()
    if account is None:
        raise Http404
    return account
