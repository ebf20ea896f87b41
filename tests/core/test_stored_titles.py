"""Titles that Mulin stored in Chinese are translated to English; what people typed is left alone."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from django.utils import translation

import mulin
from mulin.core.i18n import stored_titles
from mulin.core.i18n.stored_titles import translate_stored_text


@pytest.mark.parametrize(
    ("written", "english"),
    [
        ("荷塘合作社的账（2019年7月1日至9月30日）", "Accounts of 荷塘合作社, 1 Jul 2019 to 30 Sep 2019"),
        ("西鱼塘，2019年3月2日起的租金，由老周代交", "Rent for 西鱼塘 from 2 Mar 2019, paid by 老周"),
        ("100%的合同", "Contract for 100%"),
        ("一年一问：住在这里怎么样", "Yearly survey: what is it like to live here?"),
        ("成员名单", "List of members"),
        ("西鱼塘，2019年2月31日起的租金", "西鱼塘，2019年2月31日起的租金"),
        ("电梯", "电梯"),
    ],
)
def test_stored_title_is_translated_only_in_english(written: str, english: str) -> None:
    with translation.override("en"):
        assert translate_stored_text(written) == english
    with translation.override("zh-hans"):
        assert translate_stored_text(written) == written


def test_every_known_phrase_still_occurs_in_the_source() -> None:
    root = Path(mulin.__file__).parent
    paths = [*root.glob("*/*/actions/*.py"), *root.glob("apps/*/actions.py"), *root.glob("apps/*/models.py")]
    source = "".join(path.read_text("utf-8") for path in paths)
    phrases = (*stored_titles.PHRASE_TEMPLATES, *stored_titles.FIXED_PHRASES)
    literal_parts = {part for phrase in phrases for part in re.split(r"%\(\w+\)s", phrase)}
    # The source joins a rent's period and its payer from two strings, so this part never stands there in one piece.
    expected_parts = {part for part in literal_parts if not part.startswith("起的租金，")}

    assert [part for part in expected_parts if part not in source] == []
