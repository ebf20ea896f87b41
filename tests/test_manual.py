"""The manual keeps up with the code, the menu, the commands and its own pages."""

from __future__ import annotations

import json
import re
import tomllib
from pathlib import Path
from urllib.parse import unquote

import pytest
from django.utils import translation

from mulin import __version__
from mulin.core.records import numbering
from mulin.core.web import menu
from tests.test_architecture import ROOT, SOURCE, list_file_links, list_prose_pages

DOCS = ROOT / "docs"
COMPOUND_NAME = re.compile(r"_?[a-z][a-z0-9]*(_[a-z0-9]+)+|([A-Z][a-z0-9]+){2,}")  # snake_case or CamelCase
CODE_SUFFIXES = frozenset(["", ".css", ".html", ".ini", ".js", ".json", ".py", ".service", ".sh", ".toml", ".typ"])
FOREIGN_NAMES = {"MaxRetentionSec"}  # a setting of journald


def split_words(text: str) -> set[str]:
    return set(re.findall(r"\w+", text, re.ASCII))


def read_code_words() -> set[str]:
    """Return every word of the code and its file names, except where old names are kept on purpose."""
    words: set[str] = set()
    for folder in ("src/mulin", "tests", "tools", "deploy", "docs/benchmarks"):
        for path in (ROOT / folder).rglob("*"):
            keeps_old_names = path.name in {"former.toml", "outside_app.py"} or path.parent.name == "released"
            words.add(path.stem)
            if path.suffix in CODE_SUFFIXES and path.is_file() and not keeps_old_names:
                words |= split_words(path.read_text(encoding="utf-8", errors="replace"))
    return words


def list_quoted_names(text: str) -> set[str]:
    """Return the compound names in backticks and Python blocks, without those that the page's examples define."""
    blocks = "".join(re.findall(r"(?s)```python\n(.*?)```", text))
    spans = re.findall(r"`([^`]+)`", re.sub(r"(?s)```.*?```", "", text))
    defined_names = re.findall(r"(?:def|class) (\w+)", blocks)
    words = split_words(" ".join([blocks, *spans]))
    return {word for word in words if COMPOUND_NAME.fullmatch(word)} - set(defined_names)


def test_every_name_in_the_manual_occurs_in_the_code() -> None:
    # The changelog tells of earlier versions, and test_tutorial.py runs the tutorial's code.
    pages = [page for page in list_prose_pages() if page.name not in {"CHANGELOG.md", "tutorial.md"}]
    quoted_names = {(page.name, name) for page in pages for name in list_quoted_names(page.read_text(encoding="utf-8"))}
    words = read_code_words() | FOREIGN_NAMES

    assert len(quoted_names) > 500
    assert not sorted((page, name) for page, name in quoted_names if name not in words)


def test_the_sample_number_has_the_right_check_digit() -> None:
    sources = [SOURCE / "core/records/numbering.py", SOURCE / "apps/voice/forms/intake.py"]
    texts = [path.read_text(encoding="utf-8") for path in [*list_prose_pages(), *sources]]
    numbers = {match[0] for text in texts for match in numbering.PATTERN.finditer(text)}

    assert "GH-2026-000123-4" in numbers
    for number in numbers:
        stem, _dash, check_digit = number.rpartition("-")
        assert numbering.compute_check_digit(stem) == check_digit, number


def test_names_are_found_in_backticks_and_python_blocks() -> None:
    page = "`a.b_c(DeFg, h)` i_j\n```python\ndef k_l(): m_n()\n```\n```sh\no_p\n```\n`q_r`"
    assert list_quoted_names(page) == {"b_c", "DeFg", "m_n", "q_r"}


def test_the_index_lists_every_page() -> None:
    pages = {page.relative_to(DOCS).as_posix() for page in DOCS.rglob("*.md") if page.parent.name != "adr"}
    assert pages - set(list_file_links(DOCS / "README.md")) == {"README.md"}


def test_the_guides_name_every_menu_entry() -> None:
    guides = "".join(page.read_text(encoding="utf-8") for page in (DOCS / "guide").glob("*.md"))
    with translation.override("zh-hans"):
        assert not [str(entry.title) for entry in menu.list_menu_entries() if str(entry.title) not in guides]


def test_every_make_target_in_the_manual_exists() -> None:
    text = "".join(page.read_text(encoding="utf-8") for page in list_prose_pages())
    # `make x` in backticks or on a line of its own, where a comment may follow it.
    named_targets = set(re.findall(r"(?m)(?:^|`)make ([\w-]+)(?=`| +#|$)", text))

    makefile = (ROOT / "Makefile").read_text(encoding="utf-8")
    defined_targets = set(re.findall(r"(?m)^([\w-]+):", makefile))

    assert {"demo", "test", "test-full"} <= named_targets <= defined_targets


def test_unreleased_changes_have_a_version_of_their_own() -> None:
    pyproject = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    assert pyproject["project"]["version"] == __version__

    is_released = f"## {__version__} " in (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    if is_released:
        unreleased_changes = list((ROOT / "changelog.d").glob("*.md"))
        assert not unreleased_changes


def read_figures(benchmark: str) -> dict[str, float]:
    report = json.loads((DOCS / "benchmarks" / f"{benchmark}-sqlite.json").read_text(encoding="utf-8"))
    return {figure["name"]: figure["value"] for figure in report["figures"]}


@pytest.mark.parametrize(("readme", "unit"), [("README.md", "s"), ("README.zh-CN.md", "秒")])
def test_the_headline_figures_are_those_of_the_benchmarks(readme: str, unit: str) -> None:
    pages = read_figures("pages")
    backup = read_figures("backup")
    headline_pages = ("desk", "desk_first_visit", "search", "intake_post", "formulas_count", "year_summary")
    page_seconds = [pages[f"{name}.anew_ms"] / 1000 for name in headline_pages]
    expected = [f"{seconds:.2f}" for seconds in page_seconds]
    expected += [f"{backup['backup.s']:.0f}", f"{backup['restore.s']:.0f}"]

    stated_seconds = re.findall(rf"([\d.]+) {unit}\b", (ROOT / readme).read_text(encoding="utf-8"))
    assert stated_seconds == expected


def list_anchors(page: Path) -> set[str]:
    """Return the anchor of each heading: "## What's new" gives "whats-new"."""
    headings = re.findall(r"(?m)^#+ (.*)", page.read_text(encoding="utf-8"))
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def test_every_link_to_a_heading_finds_it() -> None:
    heading_links = []
    for page in list_prose_pages():
        # [words](other.md#anchor), or [words](#anchor) within the page
        for file, anchor in re.findall(r"\]\(([\w./-]*)#([^)\s]+)\)", page.read_text(encoding="utf-8")):
            target = page.parent / file if file else page
            heading_links.append((target, unquote(anchor)))

    assert heading_links
    assert not [(page.name, anchor) for page, anchor in heading_links if anchor not in list_anchors(page)]


def test_every_screenshot_is_shown_with_alt_text_and_all_stay_small() -> None:
    guides = "".join(page.read_text(encoding="utf-8") for page in (DOCS / "guide").glob("*.md"))
    files = list((DOCS / "images" / "guide").iterdir())

    # ![alt text](../images/guide/name.webp)
    shown_with_alt_text = set(re.findall(r"!\[[^\]]+\]\(\.\./images/guide/([^)]+)\)", guides))
    assert shown_with_alt_text == {file.name for file in files}
    assert 0 < sum(file.stat().st_size for file in files) < 1_200_000
