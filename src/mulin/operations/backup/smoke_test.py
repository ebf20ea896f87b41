"""The smoke test of a restored copy: signs in and opens one page of every app, in a process of its own.

The copy is thrown away afterwards, so a password may be set in it; the live installation is never touched.
"""

from __future__ import annotations

import json
import os
import secrets
import sys
from collections.abc import Iterator
from typing import Any


def _list_parameterless_urls(resolver: Any, prefix: str = "/") -> Iterator[tuple[str, str]]:
    """Yield (app, URL) for every URL pattern without parameters."""
    from django.urls import URLResolver  # settings first

    for pattern in resolver.url_patterns:
        route = str(pattern.pattern)
        if "<" in route or "^" in route:
            continue
        if isinstance(pattern, URLResolver):
            yield from _list_parameterless_urls(pattern, prefix + route)
        elif pattern.callback.__module__.startswith("mulin."):
            _mulin, *package_parts = pattern.callback.__module__.split(".")
            owner = ".".join(package_parts[:2])  # such as apps.voice
            yield owner, prefix + route


def _sign_in_as_staff(client: Any) -> str:
    """Sign in a staff account with password and one-time code; return its uuid, or "" if none can sign in."""
    from django.db.models import Count  # settings first
    from django_otp.oath import TOTP

    from mulin.core.access.models import Login, SecondFactor

    staff = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True).annotate(roles=Count("role_grants"))
    login = staff.filter(roles__gt=0).order_by("-roles", "pk").first()  # the one with the most roles
    if login is None:
        return ""

    password = secrets.token_urlsafe(16)
    login.set_password(password)
    login.first_until = None  # so that it does not count as an initial password
    login.save()

    response = client.post("/in/staff/", {"username": login.username, "password": password})
    if response.status_code == 302 and response.url.endswith("/in/second/"):
        device = SecondFactor.objects.filter(user=login).order_by("-confirmed", "pk").first()
        if device is None:
            return ""
        totp = TOTP(device.bin_key, device.step, device.t0, device.digits, device.drift)
        client.post("/in/second/", {"code": f"{totp.token():0{device.digits}d}"})

    return str(login.uuid) if "_auth_user_id" in client.session else ""


def _open_one_page_per_app(client: Any) -> tuple[dict[str, str], list[str]]:
    """Try each app's pages until one opens; return that page's address by app, and the server errors met."""
    from django.urls import get_resolver  # settings first

    opened_pages: dict[str, str] = {}
    problems = []
    for owner, address in _list_parameterless_urls(get_resolver()):
        if owner in opened_pages or "/out/" in address or "/demo/" in address:  # /out/ is the sign-out
            continue
        status = client.get(address).status_code
        if status == 200:
            opened_pages[owner] = address
        elif status >= 500:
            problems.append(f"{address} 出错（{status}）。 The page returned an error.")

    return opened_pages, problems


def run_smoke_test() -> dict[str, Any]:
    """Sign in and open one page per app; return whether sign-in worked, the pages opened and the errors."""
    from django.conf import settings  # settings first
    from django.test import Client

    from mulin.core.access.models import Login

    host = next((name.lstrip(".") for name in settings.ALLOWED_HOSTS if name != "*"), "testserver")
    client = Client(raise_request_exception=False, SERVER_NAME=host)
    client.defaults["wsgi.url_scheme"] = "https" if settings.HTTPS else "http"
    if settings.HTTPS:
        client.defaults["HTTP_X_FORWARDED_PROTO"] = "https"

    problems: list[str] = []
    if client.get("/").status_code != 200:
        problems.append("首页无法打开。 The home page could not be opened.")

    login_uuid = _sign_in_as_staff(client)
    staff_with_roles = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True, role_grants__isnull=False)
    if not login_uuid and staff_with_roles.exists():
        problems.append("工作人员无法登录。 Staff cannot sign in.")

    opened_pages, page_problems = _open_one_page_per_app(client)
    return {"signed_in": bool(login_uuid), "pages": opened_pages, "wrong": problems + page_problems}


def main() -> int:
    """Run the smoke test and print its result as JSON."""
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "mulin.project.settings")
    import django
    from django.conf import settings

    settings.STORAGES = {
        **settings.STORAGES,
        "staticfiles": {"BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"},
    }
    django.setup()
    sys.stdout.write(json.dumps(run_smoke_test(), ensure_ascii=False))
    return 0


if __name__ == "__main__":
    raise SystemExit(main())
