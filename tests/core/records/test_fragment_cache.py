"""What looks the same to everybody is built once, until somebody writes."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.core.cache import cache
from django.utils import translation
from django.utils.safestring import SafeString

from mulin.core.gate import SYSTEM
from mulin.core.records import fragment_cache
from mulin.core.records.writing import write_to_register
from tests.world import NOON

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _enable_cache(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    cache.clear()
    yield
    cache.clear()


def test_built_once_for_each_language_until_somebody_writes() -> None:
    build_languages: list[str] = []

    def build_fragment() -> SafeString:
        build_languages.append(translation.get_language() or "")
        return SafeString(f"<p>{len(build_languages)}</p>")

    assert fragment_cache.get_cached_fragment("a", build_fragment) == "<p>1</p>"
    assert fragment_cache.get_cached_fragment("a", build_fragment) == "<p>1</p>"
    assert fragment_cache.get_cached_fragment("b", build_fragment) == "<p>2</p>"

    with translation.override("en"):
        assert fragment_cache.get_cached_fragment("a", build_fragment) == "<p>3</p>"

    with write_to_register(by=SYSTEM, now=NOON) as writer:
        thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        writer.add_entry(thread, "said", {"n": 1})
    assert fragment_cache.get_cached_fragment("a", build_fragment) == "<p>4</p>"
    assert build_languages == ["zh-hans", "zh-hans", "en", "zh-hans"]
