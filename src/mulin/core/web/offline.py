"""Pages that open without a connection: a service worker caches their shell, which holds no personal data.

What is typed there stays on the device until it is sent (`portal/static/js/kept.js`).
"""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any, cast

from django.conf import settings
from django.contrib.staticfiles import finders
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.template.loader import get_template
from django.templatetags.static import static
from django.urls import reverse

from mulin import __version__

_CACHE_VERSION_LENGTH = 16
SHARED_ASSETS = (
    "css/mulin.css",
    "css/components.css",
    "css/panels.css",
    "css/records.css",
    "css/charts.css",
    "css/forms.css",
    "css/desk.css",
    "css/public.css",
    "css/print.css",
    "icons/icons.svg",
    "icons/mark.svg",
    "js/polyfills.js",
    "js/kept.js",
)


@dataclass(frozen=True)
class OfflineShell:
    """The parts of an offline page that a device caches: its shell's URL, static files and templates.

    `pages` is the regular expression that the paths of the pages match.
    """

    name: str
    address: str
    pages: str
    files: tuple[str, ...]
    templates: tuple[str, ...]


def get_draft_owner(login_ref: str) -> str:
    """Return the uuid in a login's reference, which marks the drafts on a device that it may see and send."""
    return login_ref.removeprefix("login:")


@lru_cache(maxsize=8)
def _compute_cache_version(shell: OfflineShell) -> str:
    """Return a hash of all cached assets, so that any change replaces the device's old cache."""
    digest = hashlib.sha256(__version__.encode())
    for name in (*SHARED_ASSETS, *shell.files):
        digest.update(Path(cast("str", finders.find(name))).read_bytes())
    for name in ("frame/worker.js", "frame/offline.html", *shell.templates):
        digest.update(cast("Any", get_template(name)).template.source.encode())
    return digest.hexdigest()[:_CACHE_VERSION_LENGTH]


def serve_service_worker(request: HttpRequest, shell: OfflineShell) -> HttpResponse:
    """Return the service worker script of an offline shell; its URL limits it to the pages below."""
    if settings.DEBUG:
        _compute_cache_version.cache_clear()

    context = {
        "name": shell.name,
        "version": _compute_cache_version(shell),
        "pages": json.dumps(shell.pages),
        "shell": json.dumps(reverse(shell.address)),
        "files": json.dumps([static(name) for name in (*SHARED_ASSETS, *shell.files)]),
    }
    response = render(request, "frame/worker.js", context, content_type="text/javascript; charset=utf-8")
    response["Cache-Control"] = "no-cache"
    return response
