"""Password actions: signing in, choosing a password, and issuing a printed initial password.

A login's `first_until` is when its initial password expires, or None once its owner has chosen one.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from django.contrib.auth import authenticate, password_validation
from django.contrib.auth.hashers import make_password
from django.core.exceptions import ValidationError
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.access import rate_limits, tokens
from mulin.core.access.actions.access_thread import open_access_register_transaction, require_permission_to_manage_login
from mulin.core.access.actions.logins import end_sessions
from mulin.core.access.models import Login
from mulin.core.access.refusals import (
    BadLogin,
    FirstPasswordExpired,
    ShownOnce,
    TooManyTries,
    WeakPassword,
    WrongPassword,
)
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records.idempotency import claim_form_token

WINDOW = timedelta(minutes=15)
TRIES = 10  # for one login from one address
TRIES_ANYWHERE = 100  # for one login from all addresses: guessing from many machines
INITIAL_PASSWORD_LIFETIME = timedelta(days=7)
LONGEST = 512


def sign_in_by_password(*, username: str, password: str, address: str, now: datetime) -> Login:
    """Return the login with this name and password; a second factor is checked later. Writes no entry.

    Raises
    ------
    TooManyTries
        The eleventh try in a quarter of an hour, also a right one.
    WrongPassword
        The name or the password is wrong, or the login is disabled.
    FirstPasswordExpired
        The password is correct, but it is an initial password that has expired.

    """
    compact_name = "".join(username.split()).casefold()
    # All spellings of a name share its tries.
    normalized_name = Login.normalize_username(compact_name)
    address_bucket = f"password:{normalized_name}@{address}"
    if not rate_limits.consume_rate_limit_attempt(address_bucket, limit=TRIES, window=WINDOW, now=now):
        raise TooManyTries
    login_bucket = f"password-anywhere:{normalized_name}"
    if not rate_limits.consume_rate_limit_attempt(login_bucket, limit=TRIES_ANYWHERE, window=WINDOW, now=now):
        raise TooManyTries

    login = authenticate(username=normalized_name, password=password[:LONGEST])
    if login is None:
        raise WrongPassword

    rate_limits.reset_rate_limit(address_bucket)
    if login.first_until is not None and login.first_until <= now:
        raise FirstPasswordExpired

    return login


def set_password(login: Login, *, password: str, by: Viewer) -> None:
    """Set a login's own new password and end all its sessions. Writes no register entry.

    Raises
    ------
    WeakPassword
        Shorter than ten characters, too common, too like the name, or the first password again.

    """
    if by.ref not in {SYSTEM.ref, f"login:{login.uuid}"}:
        raise Http404
    if login.kind == Login.Kind.RESIDENT:
        raise BadLogin(_("居民使用邻里卡登录，无需设置账号密码。"))
    if len(password) > LONGEST:
        raise WeakPassword(_("密码不能超过 %(most)d 个字符。") % {"most": LONGEST})

    try:
        password_validation.validate_password(password, login)
    except ValidationError as error:
        raise WeakPassword(" ".join(error.messages)) from error

    if login.first_until is not None and login.check_password(password):
        raise WeakPassword(_("新密码不能与初始密码相同。"))

    login.set_password(password)
    login.first_until = None
    login.save(update_fields=["password", "first_until"])
    rate_limits.reset_rate_limit(f"password-anywhere:{login.username}")
    end_sessions(login)


def require_password_login(login: Login) -> None:
    """Refuse a password for a resident, who signs in with her card."""
    if login.kind == Login.Kind.RESIDENT:
        raise BadLogin(_("居民使用邻里卡登录，无需设置账号密码。"))


def issue_initial_password(login: Login, *, by: Viewer, now: datetime, key: str = "") -> str:
    """Issue an initial password to print: shown once, valid for a week, and changed at first use.

    This also resets a forgotten password. Every session of the login ends.
    """
    require_permission_to_manage_login(by, login)
    require_password_login(login)

    password = tokens.generate_initial_password()
    password_hash = make_password(password)  # slow on purpose, so before the transaction
    with open_access_register_transaction(login.home, by=by, now=now) as entries:
        if claim_form_token(key, now=now) is not None:
            raise ShownOnce
        login.password = password_hash
        login.first_until = now + INITIAL_PASSWORD_LIFETIME
        login.save(update_fields=["password", "first_until"])
        end_sessions(login)
        entries.add_entry("password.first", login=str(login.uuid))

    return password
