"""Actions that create and revoke the API keys of other programs, and record their use."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

from django.db.models import F
from django.utils.translation import gettext as _

from mulin.core.access import tokens
from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.access.models import ApiKey
from mulin.core.access.refusals import BadLogin, ShownOnce
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.idempotency import claim_form_token


@dataclass(frozen=True)
class IssuedApiKey:
    """A new API key with its token, which is shown once and not stored."""

    row: ApiKey
    token: str = field(repr=False)


def create_api_key(street: Place, *, name: str, scope: str, by: Viewer, now: datetime, key: str = "") -> IssuedApiKey:
    """Create an API key for the named program and return it with its token.

    Raises
    ------
    BadLogin
        It has no name.
    """
    require_permission_at(by, "access.manage", street.path)
    name = " ".join(name.split())
    if not name:
        raise BadLogin(_("请填写单位和系统名称。"))

    token = tokens.generate_token()
    with open_access_register_transaction(street.path, by=by, now=now) as entries:
        if claim_form_token(key, now=now) is not None:
            raise ShownOnce
        api_key = ApiKey.objects.create(
            name=name[:80], scope=scope, token_mac=tokens.compute_mac("api", token), made_at=now
        )
        entries.add_entry("key.made", key=str(api_key.uuid), scope=scope)

    return IssuedApiKey(api_key, token)


def revoke_api_key(api_key: ApiKey, street: Place, *, by: Viewer, now: datetime) -> None:
    """Revoke an API key from the next request on; data submitted with it stays."""
    require_permission_at(by, "access.manage", street.path)
    with open_access_register_transaction(street.path, by=by, now=now) as entries:
        if ApiKey.objects.filter(pk=api_key.pk, revoked_at=None).update(revoked_at=now):
            entries.add_entry("key.revoked", key=str(api_key.uuid))


def record_api_key_use(api_key: ApiKey, *, address: str, now: datetime) -> None:
    """Count a request made with an API key, and store its time and network address."""
    ApiKey.objects.filter(pk=api_key.pk).update(uses=F("uses") + 1, used_at=now, used_from=address[:45])
