"""Initial passwords for many logins at once, to be printed, cut apart and handed out."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX, Argon2PasswordHasher, make_password
from django.db.models import Exists, F, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce

from mulin.core.access import tokens
from mulin.core.access.actions.access_thread import open_access_register_transaction, require_permission_to_manage_login
from mulin.core.access.actions.passwords import INITIAL_PASSWORD_LIFETIME
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.refusals import ShownOnce
from mulin.core.gate import Viewer
from mulin.core.records.idempotency import claim_form_token

BATCH_SIZE = 200
NO_PASSWORD = Q(password__startswith=UNUSABLE_PASSWORD_PREFIX)


class _FastPasswordHasher(Argon2PasswordHasher):
    """A low-cost Argon2 hasher for random initial passwords.

    Eighty random bits cannot be guessed however fast the hash is, and at full cost a whole list would outlast
    its request. The usual hasher verifies these too, because the costs are stored in the hash.
    """

    time_cost = 1
    memory_cost = 4096
    parallelism = 1


def list_logins_without_password(by: Viewer) -> QuerySet[Login]:
    """Return the logins the actor manages whose owners have not chosen a password yet, by place.

    A unit's shared login is left out: it signs in by a link.
    """
    managed_grants = RoleGrant.objects.filter(by.build_scope_filter("access.manage", "place__path"))
    unmanaged_grants = RoleGrant.objects.filter(login=OuterRef("pk"), ended_at=None).exclude(pk__in=managed_grants)

    has_initial_password = Q(first_until__isnull=False)
    logins = Login.objects.filter(NO_PASSWORD | has_initial_password, ~Exists(unmanaged_grants), is_active=True)
    logins = logins.exclude(kind=Login.Kind.RESIDENT).exclude(username__startswith="unit-")

    # `at` is the path of the login's own place, or else of its unit's.
    logins = logins.annotate(at=Coalesce("place__path", "group__place_path"))
    logins = logins.filter(by.build_scope_filter("access.manage", "at"))
    return logins.select_related("place", "group").order_by("at", "kind", "pk")


def issue_initial_passwords(
    logins: Sequence[Login], *, by: Viewer, now: datetime, key: str = ""
) -> list[tuple[Login, str]]:
    """Issue each login a new initial password, shown once; a password chosen in the meantime is kept."""
    for login in logins:
        require_permission_to_manage_login(by, login)

    passwords = [tokens.generate_initial_password() for _login in logins]
    hashes = [make_password(password, hasher=_FastPasswordHasher()) for password in passwords]
    issued_passwords: list[tuple[Login, str]] = []
    if not logins:
        return issued_passwords

    with open_access_register_transaction(logins[0].home, by=by, now=now) as entries:
        if claim_form_token(key, now=now) is not None:
            raise ShownOnce

        for login, password, password_hash in zip(logins, passwords, hashes, strict=True):
            # Matching on the old hash skips a login whose owner chose a password since it was loaded.
            unchanged = Login.objects.filter(pk=login.pk, password=login.password)
            login.first_until = now + INITIAL_PASSWORD_LIFETIME
            # A new `epoch` ends the login's sessions.
            was_updated = unchanged.update(password=password_hash, first_until=login.first_until, epoch=F("epoch") + 1)
            if was_updated:
                entries.add_entry("password.first", login=str(login.uuid))
                issued_passwords.append((login, password))

    return issued_passwords
