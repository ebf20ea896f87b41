"""Rewrite the reference pages; with `--check`, only show how they differ from the code."""

from __future__ import annotations

import difflib
import os
import sys
from pathlib import Path

import django

from tools.reference.markdown import ROOT


def render_pages() -> dict[str, str]:
    """Return the text of each page by its file name. Django must be set up."""
    from mulin.bench.report import format_stored_results_page
    from tools.reference import commands, entries, events, points, settings

    return {
        "benchmarks.md": format_stored_results_page(ROOT / "docs" / "benchmarks"),
        "commands.md": commands.render_page(),
        "events.md": events.render_page(),
        "register-entries.md": entries.render_page(),
        "registration-points.md": points.render_page(),
        "settings.md": settings.render_page(),
    }


def show_differences(pages: dict[str, str], folder: Path) -> int:
    """Print how the stored pages differ from these, and return 1 if any does."""
    status = 0
    for name, text in pages.items():
        path = folder / name
        stored_text = path.read_text(encoding="utf-8") if path.exists() else ""
        if stored_text == text:
            continue

        print(f"docs/{name} differs from the code; run `make reference`")
        print(*difflib.unified_diff(stored_text.splitlines(), text.splitlines(), lineterm="", n=0), sep="\n")
        status = 1
    return status


def main() -> int:
    # The pages must not depend on an installation that the shell describes.
    for name in list(os.environ):
        if name.startswith(("MULIN_", "DATABASE_URL")):
            del os.environ[name]
    os.environ["DJANGO_SETTINGS_MODULE"] = "mulin.project.settings"
    django.setup()

    pages = render_pages()
    if "--check" in sys.argv:
        return show_differences(pages, ROOT / "docs")

    for name, text in pages.items():
        (ROOT / "docs" / name).write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
