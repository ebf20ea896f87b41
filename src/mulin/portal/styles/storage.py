"""The storage of static files outside production, where they are served from the packages."""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from django.contrib.staticfiles.storage import StaticFilesStorage


class UrlCachingStorage(StaticFilesStorage):
    """Django's storage, which builds each file's URL only once: a page asks for about twenty, and one for each icon."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._build_url = lru_cache(maxsize=256)(super().url)

    def url(self, name: str | None) -> str:
        """Return the URL of a static file."""
        return self._build_url(name)
