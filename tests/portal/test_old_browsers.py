"""The files as they are served, against a table of what Chrome 69 or Safari 13 cannot read (docs/browsers.md)."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

import pytest
from django.test import Client

import mulin
from mulin.portal.styles.legacy_css import transpile_css

PACKAGE = Path(mulin.__file__).parent
CSS = {
    "layers": r"@layer|@scope|@property",
    ":where(), :is()": r"(?m)^(?!.*:has\().*:(where|is)\(",
    "a list in :not(); name what matches with :is()": r":not\([^()]*,",
    "logical properties": r"[{;]([a-z-]+-(inline|block)[a-z-]*|inset|(inline|block)-size):",
    "newer functions": r"\b(clamp|color-mix|oklch|oklab|light-dark)\(",
    "newer units": r"\d([dsl]v[hw]|cq[whib]|r?lh)\b",
    "ranges in media queries": r"@media[^{]*[<>]",
    "nesting, subgrid, single transforms": r"&|subgrid|[{;](translate|rotate|scale):",
}
JS = {
    "?. and ??": r"\?\.(?!\d)|\?\?",
    "logical assignment": r"\|\|=|&&=",
    "numeric separators, BigInt": r"\b\d+_\d|\b\d+n\b",
    "look-behind": r"\(\?<[=!]",
    "private fields": r"this\.#",
    "newer methods": r"\.(at|replaceAll|matchAll|findLast|toSorted|toReversed|hasOwn|groupBy|allSettled|showModal)\(",
    "newer globals": r"\b(structuredClone|globalThis|queueMicrotask|ResizeObserver|BroadcastChannel)",
    "newer selectors": r":(has|is|where)\(|:not\([^()]*,",
}


def find_unsupported_syntax(text: str, table: dict[str, str]) -> list[str]:
    """Return each match as the name of its feature with the text around it."""
    findings = []
    for name, pattern in table.items():
        for match in re.finditer(pattern, text):
            excerpt_start = max(0, match.start() - 40)
            findings.append(f"{name}: {text[excerpt_start : match.end() + 20]}")
    return findings


@pytest.mark.django_db
@pytest.mark.parametrize("file", sorted(PACKAGE.glob("**/static/**/*.css")), ids=lambda file: file.name)
def test_served_style_sheet_is_readable(file: Path, client: Client) -> None:
    _app_folder, _static, static_name = file.as_posix().rpartition("/static/")
    response = client.get(f"/static/{static_name}")

    assert response.status_code == 200
    assert not find_unsupported_syntax(response.getvalue().decode(), CSS)


@pytest.mark.parametrize("file", sorted(PACKAGE.rglob("*.js")), ids=lambda file: file.name)
def test_script_is_readable(file: Path) -> None:
    code_without_comments = re.sub(r"(?m)(^|\s)// .*", "", file.read_text(encoding="utf-8"))
    code_without_guards = code_without_comments.replace("typeof globalThis?globalThis:", "")  # Leaflet asks first
    assert not find_unsupported_syntax(code_without_guards, JS)


def test_htmx_is_the_published_file_of_2_0_4() -> None:
    digest = hashlib.sha256((PACKAGE / "portal/static/vendor/htmx.min.js").read_bytes()).hexdigest()
    assert digest == "e209dda5c8235479f3166defc7750e1dbcd5a5c1808b7792fc2e6733768fb447"


def test_leaflet_is_the_published_file_of_1_9_4_without_its_source_map() -> None:
    digest = hashlib.sha256((PACKAGE / "portal/static/vendor/leaflet.min.js").read_bytes()).hexdigest()
    assert digest == "dc71f8a6880bc3ca1bd9fa8dc5f1af48c702dc510b0a78240a07c5feed7ce935"


def test_tables_find_what_is_too_new() -> None:
    # ?., ||=, 1_000 and .at() are too new; `? .5` is not.
    assert len(find_unsupported_syntax("a?.b; c ||= 1_000; d.at(-1); e ? .5 : 1", JS)) == 4

    # The list in :not(), and dvh.
    css = transpile_css("p:not(.a, .b) { height: 100dvh }")
    assert len(find_unsupported_syntax(css, CSS)) == 2


@pytest.mark.parametrize(
    ("source", "built"),
    [
        # Old browsers have no layers, so a layer's rank becomes specificity. `:not(#_)` matches everything and counts
        # as an id. It is added never for "base", once for "layout", and five times for rules outside any layer, which
        # must win over all layers.
        ("@layer a, b; @layer layout { p::before { top: 0 } }", "p:not(#_)::before{top:0}"),
        ("p { top: 0 }", "p" + ":not(#_)" * 5 + "{top:0}"),
        ("@layer base { :is(a, b) > :is(i, u) { top: 0 } }", "a > i,a > u,b > i,b > u{top:0}"),
        ("@layer base { a, b:has(i), u { top: 0 } }", "a,u{top:0}b:has(i){top:0}"),
        ("@layer base { a { margin-block: calc(1px + 2%) 0 } }", "a{margin-top:calc(1px + 2%);margin-bottom:0}"),
        ("@layer base { a { inset: auto 1px 0 } }", "a{top:auto;right:1px;bottom:0;left:1px}"),
        ("@layer base { a { inset-inline: 0 !important } }", "a{left:0 !important;right:0 !important}"),
        ("""@layer base { /* it's { */ a { content: "}; /*  */" } }""", 'a{content:"}; /*  */"}'),
        ("@keyframes k { to { top: 0 } }", "@keyframes k{to { top: 0 }}"),
        (
            "@layer base { a { top: max(1rem, var(--b)) } }",
            "a{top:max(1rem, var(--b))}@supports not (width:max(1px,2px)){a{top:1rem}}",
        ),
    ],
)
def test_css_is_transpiled_for_old_browsers(source: str, built: str) -> None:
    assert transpile_css(source).replace("\n", "") == built


def test_unclosed_block_is_refused() -> None:
    with pytest.raises(ValueError, match="unbalanced"):
        transpile_css("a { top: 0")
