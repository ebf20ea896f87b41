import pytest

from mulin.core.places.normalization import build_name_key, collapse_whitespace


@pytest.mark.parametrize("dot", ["·", "•", "‧", "・", "･", ".", " ", "．", "∙", " · "])
def test_name_key_drops_the_dots_of_minority_names(dot):
    assert build_name_key(f"阿依古丽{dot}买买提") == "阿依古丽买买提"


@pytest.mark.parametrize("name", ["𠮷野", "𣑊", "\U00030000", "\U000323af", "〇", "㐀"])
def test_rare_characters_survive(name):
    assert build_name_key(name) == name
    assert collapse_whitespace(f" {name} ") == name


def test_width_case_and_whitespace_are_normalized():
    assert build_name_key(" Ｌｉ　Ming ") == "liming"
    assert len(build_name_key("长" * 500)) == 120
    assert collapse_whitespace("a\x00b\ud800c\n d") == "abc d"
