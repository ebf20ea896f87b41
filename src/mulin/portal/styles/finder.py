"""A static files finder that serves style sheets rewritten for old browsers, to `collectstatic` and the demo."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import lru_cache
from pathlib import Path
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.contrib.staticfiles.finders import AppDirectoriesFinder
from django.core.files.storage import FileSystemStorage

from mulin.operating_system import replace_path
from mulin.portal.styles.legacy_css import transpile_css

_transpile_cached = lru_cache(maxsize=64)(transpile_css)


def _write_transpiled_stylesheet(source: str) -> Path:
    """Write a style sheet rewritten for old browsers into the home folder, unless it is up to date."""
    css = _transpile_cached(Path(source).read_text(encoding="utf-8")).encode()
    _app_folder, _separator, static_path = Path(source).as_posix().rpartition("/static/")
    target = Path(settings.MULIN_STYLES, static_path)
    if not target.is_file() or target.read_bytes() != css:
        target.parent.mkdir(parents=True, exist_ok=True)
        draft = target.with_suffix(f".{uuid4().hex}")  # another process may be serving the target
        draft.write_bytes(css)
        replace_path(draft, target)
    return target


class LoweringFinder(AppDirectoriesFinder):
    """Django's finder for `static/` folders, with built style sheets in place of their sources."""

    def find_in_app(self, app: str, path: str) -> str | None:
        """Return the file to serve for a path: the rewritten copy for a style sheet, else the source."""
        source = super().find_in_app(app, path)
        if source and path.endswith(".css"):
            return str(_write_transpiled_stylesheet(source))
        return source

    def list(self, ignore_patterns: Iterable[str] | None) -> Iterator[tuple[str, Any]]:
        """Yield every static file with its storage, building the rewritten style sheets on the way."""
        built_storage = FileSystemStorage(settings.MULIN_STYLES)
        seen_paths = set()
        for path, storage in super().list(ignore_patterns):
            if not path.endswith(".css"):
                yield path, storage
            elif path not in seen_paths:  # the first app wins, as for every other file
                seen_paths.add(path)
                _write_transpiled_stylesheet(storage.path(path))
                yield path, built_storage
