"""The manual keeps up with the menu, the commands and its own pages."""

from __future__ import annotations

import json
import re
import tomllib
from pathlib import Path
from urllib.parse import unquote

import pytest
from django.utils import translation

from mulin import __version__
from mulin.core.web import menu
from tests.test_architecture import ROOT, links, prose

DOCS = ROOT / "docs"


def test_the_index_lists_every_page() -> None:
    pages = {page.relative_to(DOCS).as_posix() for page in DOCS.rglob("*.md") if page.parent.name != "adr"}
    assert pages - set(links(DOCS / "README.md")) == {"README.md"}


def test_the_guides_name_every_menu_entry() -> None:
    guides = "".join(page.read_text(encoding="utf-8") for page in (DOCS / "guide").glob("*.md"))
    with translation.override("zh-hans"):
        assert not [str(entry.title) for entry in menu.list_menu_entries() if str(entry.title) not in guides]


def test_every_make_target_in_the_manual_exists() -> None:
    text = "".join(page.read_text(encoding="utf-8") for page in prose())
    named = set(re.findall(r"(?m)(?:^|`)make ([\w-]+)(?=`| +#|$)", text))
    assert (
        {"demo", "test", "test-full"}
        <= named
        <= set(re.findall(r"(?m)^([\w-]+):", (ROOT / "Makefile").read_text(encoding="utf-8")))
    )


def test_unreleased_changes_have_a_version_of_their_own() -> None:
    assert tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]["version"] == __version__
    released = f"## {__version__} " in (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    assert not (released and list((ROOT / "changelog.d").glob("*.md")))


def read_figures(benchmark: str) -> dict[str, float]:
    stored = json.loads((DOCS / "benchmarks" / f"{benchmark}-sqlite.json").read_text(encoding="utf-8"))
    return {figure["name"]: figure["value"] for figure in stored["figures"]}


@pytest.mark.parametrize(("readme", "unit"), [("README.md", "s"), ("README.zh-CN.md", "秒")])
def test_the_headline_figures_are_those_of_the_benchmarks(readme: str, unit: str) -> None:
    pages, backup = read_figures("pages"), read_figures("backup")
    expected = [f"{pages[f'{name}.anew_ms'] / 1000:.2f}" for name in ("desk", "search", "intake_post")]
    imported = re.search(r"95,000 residents \| (\d+) s", (DOCS / "performance.md").read_text(encoding="utf-8"))
    assert imported
    expected += [imported[1], f"{backup['backup.s']:.0f}", f"{backup['restore.s']:.0f}"]
    assert re.findall(rf"([\d.]+) {unit}\b", (ROOT / readme).read_text(encoding="utf-8")) == expected


def test_every_link_to_a_heading_finds_it() -> None:
    def list_anchors(page: Path) -> set[str]:
        headings = re.findall(r"(?m)^#+ (.*)", page.read_text(encoding="utf-8"))
        return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}

    found = [
        (page.parent / file if file else page, unquote(anchor))
        for page in prose()
        for file, anchor in re.findall(r"\]\(([\w./-]*)#([^)\s]+)\)", page.read_text(encoding="utf-8"))
    ]
    assert found
    assert not [(page.name, anchor) for page, anchor in found if anchor not in list_anchors(page)]


def test_every_screenshot_is_shown_with_alt_text_and_all_stay_small() -> None:
    guides = "".join(page.read_text(encoding="utf-8") for page in (DOCS / "guide").glob("*.md"))
    files = list((DOCS / "images" / "guide").iterdir())
    assert set(re.findall(r"!\[[^\]]+\]\(\.\./images/guide/([^)]+)\)", guides)) == {file.name for file in files}
    assert 0 < sum(file.stat().st_size for file in files) < 1_200_000
